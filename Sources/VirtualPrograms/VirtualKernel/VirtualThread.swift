package import EddyTiming

/// A thread of a program in virtual time.
package final class VirtualThread {
  /// The machine's id of the thread.
  package let id: Int32
  package let process: VirtualProcess

  /// The address at which the kernel writes zero when the thread ends, and wakes the threads that wait there.
  var clearAddress: UInt64 = 0
  /// Arguments of the clone(2) that it is making: the flags, and the address at which the new thread's id is cleared.
  var cloning = (flags: UInt64(0), clearAddress: UInt64(0))

  /// Its priority, if the order of threads follows from priorities.
  var priority: Int?

  /// Whether it waits for its turn.
  package var isQueued = false
  /// The way in which it goes on at its next turn; nil if it has stopped between two calls.
  package var resumption: Kernel.Resumption?

  /// The call that holds the thread; nil while it runs or may run.
  package internal(set) var hold: Hold?
  /// The number of calls in a row that returned without having found anything.
  var fruitlessCalls = 0
  /// Whether the last decision may rest on a look at a descriptor.
  var hasFoundReady = false
  /// The number of times in a row that it was found waiting in the real kernel.
  package var kernelWaits = 0
  /// Whether its present call reads statistics of a process in /proc.
  var readsStatistics = false
  /// The last calls, for a report.
  package internal(set) var lastCalls = RecentCalls()

  init(id: Int32, process: VirtualProcess) {
    self.id = id
    self.process = process
  }

  func outranks(_ other: VirtualThread) -> Bool { (priority ?? 0) > (other.priority ?? 0) }
}

/// A call that waits.
package struct Hold {
  enum Cause: Equatable {
    case sleep
    case futex(FutexKey)
    /// The readiness of descriptors, which only the real kernel knows.
    case descriptors
    /// The answer of another host to connect(2).
    case connection
    /// Something that other threads do, and that only another attempt shows.
    case others
    /// The end of a child process.
    case child
    /// A signal, unless it is in the set.
    case signal(blocked: UInt64?)
    /// The program found nothing so often that time must go on; then the call returns this.
    case fruitless(Int)
  }

  /// The call as it was made.
  package var call: Call
  var cause: Cause
  /// The virtual time at which it ends by itself.
  package var deadline: Instant?
  /// The wall time of the deadline in nanoseconds, if the call waits for that. A jump of the clock moves the deadline.
  var wallReading: Int?
  /// The signals that are blocked while it waits, if the call names them; otherwise those of its thread.
  var signalMask: UInt64?
  /// The number of bytes moved so far by a call that goes on until all are moved.
  var movedCount = 0
  /// The number of bytes or messages that attempts move before the call returns.
  var wantedCount = 0
  /// The reading of the clock at which the timeout of recvmmsg(2) ends.
  var batchEnd: Int?
  /// Whether an attempt has failed, and whether no thread of the node has run since the last one.
  var isContending = false
  var isUnprompted = false
  /// Whether any deadline of the call has come. A last attempt follows.
  var hasTimedOut = false
  /// The deadline in the queue of events.
  var timer: TimerID?
  /// Whether the deadline has come.
  var isOver = false
}

/// The last calls of a thread, as many as help to see what it was doing.
package struct RecentCalls: Sendable {
  private static let capacity = 8
  private var calls: [SystemCall] = []
  private var next = 0

  package init() {}

  mutating func add(_ call: SystemCall) {
    if calls.count < Self.capacity {
      calls.append(call)
    } else {
      calls[next] = call
      next = (next + 1) % Self.capacity
    }
  }

  package var last: SystemCall? { next == 0 ? calls.last : calls[next - 1] }

  /// From the oldest to the newest.
  package var list: [SystemCall] { Array(calls[next...] + calls[..<next]) }
}
