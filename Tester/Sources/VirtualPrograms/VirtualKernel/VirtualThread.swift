package import EddyTiming

/// A thread of a traced program.
package final class VirtualThread {
  /// The thread ID in the tracer's PID namespace.
  package let id: Int32
  package let process: VirtualProcess
  /// Counts the threads of its process from 1, in the order of their creation.
  package internal(set) var number: Int = 1

  /// `clear_child_tid`: when the thread exits, Linux writes 0 to this address and wakes the futex there.
  var clearChildTID: UInt64 = 0
  /// The arguments of the clone(2) call that the thread is making.
  var cloning = CloneArguments()

  /// The thread's priority under `--thread-priorities`.
  var priority: Int?
  /// Whether the thread is runnable and waits for its turn.
  package var isQueued = false
  /// How the thread continues at its next turn. Nil if the thread has stopped between two calls.
  package var resumption: Resumption?

  /// The call in which the thread is blocked. A resumed thread keeps the call until the call is decided again.
  package internal(set) var blocked: BlockedCall?
  /// The number of consecutive calls that polled and found nothing.
  var spinCount = 0
  /// Whether the last decision may depend on a descriptor being ready.
  var hasSeenReadiness = false
  /// The number of consecutive times that the tracer found the thread sleeping in Linux.
  package var hostSleepCount = 0
  /// The number of times that the thread has executed `rdtsc` since its last system call.
  var counterReadCount = 0
  package var spinWait = SpinWait()
  /// The number of calls since the scheduler last compared the node's CPU budget with the clock.
  package var unbilledCallCount = 0
  /// A hash of the thread's last call at which a fault could start.
  package var lastFaultPoint: UInt64 = 0
  /// Whether the thread's next call is one that a delay has made it repeat.
  package var repeatsCall = false
  package var logBudget: LogBudget = LogBudget()
  /// The time before which the thread gets no turn.
  package var stallEnd: Instant?
  /// The call in which the thread was blocked until its next turn, and whether its time ran out.
  package var endedWait: (call: Syscall, isTimeout: Bool)?
  /// The address of the breakpoint at which the thread is delayed.
  package var delayedAt: UInt64?
  /// The call that was decided last.
  package internal(set) var currentCall: SyscallNumber?
  package internal(set) var recentCalls = RecentCalls()

  init(id: Int32, process: VirtualProcess) {
    self.id = id
    self.process = process
  }

  func outranks(_ other: VirtualThread) -> Bool { (priority ?? 0) > (other.priority ?? 0) }

  /// Whether the timeout of the call that is being decided again has expired.
  var isExpired: Bool { blocked?.isExpired ?? false }

  /// The number of bytes or messages that the call being decided again has transferred so far.
  var transferredCount: Int { blocked?.transferredCount ?? 0 }
}

/// The state of a system call that blocks.
package struct BlockedCall {
  /// What the call waits for.
  enum Cause: Equatable {
    case sleep
    case futex(FutexKey)
    /// The readiness of descriptors, which only Linux knows.
    case descriptors
    /// The peer's answer to connect(2).
    case connection
    /// Something that no descriptor shows, such as a file lock. The call is retried after another thread has run.
    case retry
    /// The end of the pause between two parts of a write to a terminal.
    case terminal
    /// The exit, stop or continuation of a child process.
    case child
    /// The reply to `eddy-ctl`.
    case control
    /// A signal that is not in the mask.
    case signal(mask: UInt64)
    /// The end of the pause after a poll that found nothing. The call then returns the result.
    case spinning(result: Int)

    /// Whether the program has asked to wait for an event or a time.
    var isWait: Bool {
      switch self {
      case .sleep, .futex, .descriptors, .signal: true
      case .connection, .retry, .terminal, .child, .control, .spinning: false
      }
    }
  }

  /// The call as the program made it.
  package var call: Syscall
  var cause: Cause
  var start: Instant = .zero
  package var deadline: Instant?
  /// The deadline in nanoseconds since 1970, if the call waits for `CLOCK_REALTIME`. A clock jump then moves the deadline.
  var wallDeadline: Int?
  /// A terminal takes nothing while a signal is pending, so such a write is attempted with `O_NONBLOCK`.
  package var writesToTerminal: Bool = false
  /// The signal mask that the call itself specifies, as ppoll(2) does.
  var signalMask: UInt64?
  /// The number of bytes or messages transferred so far, and the number at which the call returns.
  var transferredCount = 0
  var requestedCount = 0
  /// The reading of the monotonic clock at which the timeout of recvmmsg(2) expires.
  var batchDeadline: Int?
  /// Whether the thread is in ``Kernel/retryWaiters``.
  var isRetryWaiter = false
  /// Whether no simulated thread has run since the last attempt.
  var isRetryUnprompted = false
  var timer: TimerID?
  /// Whether the current deadline has passed, and whether any deadline of the call has passed.
  var isExpired = false
  var hasEverExpired = false
}

/// The last system calls of a thread, which reports show.
package struct RecentCalls: Sendable {
  private static let capacity = 8
  private var calls: [SyscallNumber] = []
  private var next = 0

  mutating func add(_ call: SyscallNumber) {
    if calls.count < Self.capacity {
      calls.append(call)
    } else {
      calls[next] = call
      next = (next + 1) % Self.capacity
    }
  }

  package var last: SyscallNumber? { next == 0 ? calls.last : calls[next - 1] }

  /// From the oldest to the newest.
  package var list: [SyscallNumber] { Array(calls[next...] + calls[..<next]) }
}
