package import EddyTiming
import EddyWire

/// A process of a node: the node's program, a descendant, or a command that runs in the node.
package final class VirtualProcess {
  /// The process ID in the tracer's PID namespace.
  package let id: Int32
  /// The process ID in the node's PID namespace, which getpid(2) returns.
  package let innerID: Int32
  package let parent: VirtualProcess?

  /// The number of the address space. The child of vfork(2) shares its parent's address space until it calls exec.
  package internal(set) var addressSpace: Int
  /// In the order of their creation.
  package internal(set) var threads: [VirtualThread] = []
  var createdThreadCount: Int = 0
  var children: [VirtualProcess] = []
  /// Whether the process has exited, and its parent has not waited for it.
  var isZombie = false
  /// Whether a signal has stopped the process.
  package internal(set) var isStopped = false
  /// `WUNTRACED` or `WCONTINUED` if the parent has not waited for that change, and otherwise 0.
  var unreportedChange: Int32 = 0
  /// Nil unless the process is `eddy-ctl`.
  var control: PendingControl?
  /// More than one only for Go. See ``GoRuntime``.
  var cpuCount: Int = 1
  package var isParallelGo: Bool { cpuCount > 1 }
  package var isNodeJS: Bool = false

  /// The number of signals that a redirected `rdtsc` would have saved.
  package var counterFaultCount = 0
  /// The number of stops that a redirected stat(2) could have saved.
  package var statusStopCount = 0
  package var hasClockPage = false
  /// The clock page, if the tracer can access it without a system call.
  package var sharedClock: SharedClock?
  /// The virtual time that the clock page was last set to.
  package var clockUpdateTime: Instant?
  /// The clock of a process that has no clock page.
  package var clock = ClockPage()
  /// When the process, or the ancestor that it was forked from, called exec.
  var execTime: Instant
  /// When the process was created, in nanoseconds of the node's monotonic clock.
  var startTime = 0
  /// When the process was last found reading the clock in a loop, or when the resulting sleep ends.
  var clockLoopTime: Instant?
  /// The fictitious CPU time in nanoseconds.
  var cpuTime = 0
  /// By their signals.
  var cpuTimers: [Int32: CPUTimer] = [:]
  var hasWaitedForChild: Bool = false
  /// The simulated files of `/proc` that it has begun to read, by descriptor.
  var procFiles: [Int32: (path: String, bytes: [UInt8])] = [:]

  package var random: RandomSource
  /// The signals whose handlers have `SA_RESTART`.
  var restartingSignals: UInt64 = 0
  /// The actions that the program has set for the signals that the tracer provokes, `SIGSEGV` and `SIGTRAP`.
  package var faultActions: [Int32: SignalAction] = [:]
  /// Whether the process may have a signalfd.
  package internal(set) var hasSignalfd = false

  var alarm = IntervalTimer()
  var posixTimers: [Int32: PosixTimer] = [:]
  var nextPosixTimer: Int32 = 0
  var timerfds: [Int32: Timerfd] = [:]

  init(
    id: Int32, innerID: Int32, parent: VirtualProcess?, addressSpace: Int, execTime: Instant,
    random: SeededGenerator
  ) {
    self.id = id
    self.innerID = innerID
    self.parent = parent
    self.addressSpace = addressSpace
    self.execTime = execTime
    self.random = RandomSource(random)
  }

  /// Removes a thread that has exited together with its process.
  package func drop(_ thread: VirtualThread) { threads.removeAll { $0 === thread } }
}

/// A clock page in memory that a process shares with the tracer. A forked child uses its parent's page until it calls exec.
package final class SharedClock {
  package let page: UnsafeMutablePointer<ClockPage>
  private let free: () -> Void

  /// - Parameter free: Called when no process uses the page any more.
  package init(_ page: UnsafeMutablePointer<ClockPage>, free: @escaping () -> Void) {
    self.page = page
    self.free = free
  }

  deinit { free() }
}
