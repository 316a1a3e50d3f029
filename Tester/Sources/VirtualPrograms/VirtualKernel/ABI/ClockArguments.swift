/// The kinds of clock of clock_gettime(2).
enum ClockID {
  case realtime, monotonic, cpuTime

  /// Nil if Linux has no such clock.
  init?(_ number: Int32) {
    switch number {
    case CLOCK_REALTIME, CLOCK_REALTIME_COARSE, CLOCK_REALTIME_ALARM, CLOCK_TAI: self = .realtime
    case CLOCK_MONOTONIC, CLOCK_MONOTONIC_RAW, CLOCK_MONOTONIC_COARSE, CLOCK_BOOTTIME, CLOCK_BOOTTIME_ALARM:
      self = .monotonic
    // A negative number stands for the CPU time of another process or thread.
    case CLOCK_PROCESS_CPUTIME_ID, CLOCK_THREAD_CPUTIME_ID, ..<0: self = .cpuTime
    default: return nil
    }
  }
}

/// The arguments of clock_gettime(2), clock_getres(2), gettimeofday(2) and time(2).
struct ClockArguments {
  let clock: ClockID?
  /// The address of the result.
  let result: UInt64
  /// The address of the `struct timezone` of gettimeofday(2).
  let timezone: UInt64

  init(_ call: Syscall) {
    let namesClock = call.number == .clock_gettime || call.number == .clock_getres
    clock = namesClock ? ClockID(call.int(0)) : .realtime
    result = call.arguments[namesClock ? 1 : 0]
    timezone = call.number == .gettimeofday ? call.arguments[1] : 0
  }
}

/// The arguments of nanosleep(2) and clock_nanosleep(2).
struct SleepArguments {
  let clock: ClockID?
  /// `TIMER_ABSTIME`.
  let isAbsolute: Bool
  let request: UInt64
  let remain: UInt64

  init(_ call: Syscall) {
    let namesClock = call.number == .clock_nanosleep
    clock = namesClock ? ClockID(call.int(0)) : .monotonic
    isAbsolute = namesClock && call.int(1) & TIMER_ABSTIME != 0
    request = call.arguments[namesClock ? 2 : 0]
    remain = call.arguments[namesClock ? 3 : 1]
  }
}

/// The arguments of the calls that set or read a timer: setitimer(2), timer_settime(2), timerfd_settime(2) and their getters.
struct TimerArguments {
  /// `which`, `timerid` or `fd`.
  let timer: Int32
  /// `TIMER_ABSTIME`, or `TFD_TIMER_ABSTIME`, which has the same value.
  var isAbsolute = false
  var newValue: UInt64 = 0
  /// `old_value` of a setter, or `curr_value` of a getter.
  let oldValue: UInt64

  init(_ call: Syscall) {
    timer = call.int(0)
    switch call.number {
    case .setitimer:
      newValue = call.arguments[1]
      oldValue = call.arguments[2]
    case .timer_settime, .timerfd_settime:
      isAbsolute = call.int(1) & TIMER_ABSTIME != 0
      newValue = call.arguments[2]
      oldValue = call.arguments[3]
    default: oldValue = call.arguments[1]
    }
  }
}

/// The arguments of timer_create(2). timerfd_create(2) has only the clock.
struct TimerCreationArguments {
  /// The beginning of `struct sigevent`.
  struct SignalEvent {
    var value: UInt64
    var signal: Int32
    var notify: Int32
    var thread: Int32
  }

  let clock: ClockID?
  let sevp: UInt64
  let timerid: UInt64

  init(_ call: Syscall) {
    clock = ClockID(call.int(0))
    sevp = call.arguments[1]
    timerid = call.arguments[2]
  }
}

extension Syscall {
  /// The argument of alarm(2).
  var alarmSeconds: Int { Int(UInt32(truncatingIfNeeded: arguments[0])) }
}
