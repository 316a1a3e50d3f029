package import EddyTiming
import EddyWire

/// A process of a node in virtual time: the program itself, or a child of it.
package final class VirtualProcess {
  /// The machine's id of the process.
  package let id: Int32
  /// The process's own id for itself.
  package let innerID: Int32
  package let parent: VirtualProcess?

  /// The address space, which a child made by vfork shares with its parent until it executes a program.
  var memory: Int
  /// Its threads, in the order of their starts.
  package internal(set) var threads: [VirtualThread] = []
  var children: [VirtualProcess] = []
  /// Whether it has ended. Its parent has not asked for that yet.
  var hasEnded = false

  /// Whether its clock page is mapped.
  package var hasClockPage = false
  /// The page, if it can be reached without a call.
  package var sharedClock: SharedClock?
  /// The virtual time that the page was last set to; nil if it has not been.
  package var synchronized: Instant?
  /// The clock, if there is no page.
  package var clock = ClockPage()
  var times: Times

  package var random: RandomSource
  /// The signals whose handlers do not interrupt a call.
  var restartingSignals: UInt64 = 0
  /// The program's action at SIGSEGV; nil if it has not set one.
  package var faultAction: SignalAction?
  /// Whether it may have descriptors of signalfd(2).
  package internal(set) var hasSignalDescriptors = false

  var alarm = RepeatingTimer()
  var timers: [Int32: PosixTimer] = [:]
  var nextTimer: Int32 = 0
  var timerDescriptors: [Int32: TimerDescriptor] = [:]

  init(
    id: Int32, innerID: Int32, parent: VirtualProcess?, memory: Int, start: Instant, random: SeededGenerator
  ) {
    self.id = id
    self.innerID = innerID
    self.parent = parent
    self.memory = memory
    times = Times(start: start)
    self.random = RandomSource(random)
  }
}

extension VirtualProcess {
  struct Times {
    /// The instant at which it executed its program.
    var start: Instant
    /// The instant at which it was last found reading the clock in a loop, or at which its wait for that ends; nil if it
    /// never was.
    var loopingSince: Instant?
    /// Nanoseconds of processor time, which are invented: each question costs something.
    var processor = 0
  }

  /// Removes a thread that has ended together with its process.
  package func drop(_ thread: VirtualThread) { threads.removeAll { $0 === thread } }
}

/// A clock page in memory that a program and this process have in common.
///
/// Children that execute no program have their parent's.
package final class SharedClock {
  package let page: UnsafeMutablePointer<ClockPage>
  private let free: () -> Void

  /// - Parameter free: Called when no process has the page any more.
  package init(_ page: UnsafeMutablePointer<ClockPage>, free: @escaping () -> Void) {
    self.page = page
    self.free = free
  }

  deinit { free() }
}

/// A time in the future, again and again if there is an interval.
struct RepeatingTimer {
  var deadline: Instant?
  /// The wall time of the deadline in nanoseconds, if the timer waits for a wall time.
  var wallReading: Int?
  var interval = Duration.zero
  var event: TimerID?
}

/// A timer made by timer_create.
struct PosixTimer {
  var timer = RepeatingTimer()
  /// Nil if it only counts.
  var signal: TimerSignal?
  var isWallClock = false
}

/// A timer made by timerfd_create and set.
struct TimerDescriptor {
  var timer = RepeatingTimer()
  /// Expirations that have not been read.
  var expirations: UInt64 = 0
  var isWallClock = false
}
