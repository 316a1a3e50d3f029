import EddyTiming

/// A timer that expires at a deadline, and then after each interval.
struct IntervalTimer {
  /// Nil if the timer is disarmed.
  var deadline: Instant?
  /// The deadline in nanoseconds since 1970, if the timer waits for a time of `CLOCK_REALTIME`.
  var wallDeadline: Int?
  /// Zero if the timer expires only once.
  var interval = Duration.zero
  var event: TimerID?
}

/// A timer of timer_create(2).
struct PosixTimer {
  var timer = IntervalTimer()
  /// Nil for `SIGEV_NONE`.
  var signal: TimerSignal?
  var isWallClock = false
}

/// A timer of timerfd_create(2).
struct Timerfd {
  var timer = IntervalTimer()
  /// The number of expirations that the program has not read.
  var expirations: UInt64 = 0
  var isWallClock = false
}
