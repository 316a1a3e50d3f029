/// `struct timespec` or `struct timeval`.
struct TimeValue {
  var seconds: Int
  /// Nanoseconds in a `timespec`, and microseconds in a `timeval`.
  var fraction: Int

  /// The longest wait in nanoseconds, about 36 years. The limit keeps sums from overflowing.
  static let longest = 1 << 60

  /// The latest time in nanoseconds since 1970, in the year 2116.
  static let latest = 1 << 62

  /// The value of a `timespec`, at most ``latest``. Nil if the struct is invalid.
  var nanoseconds: Int? { nanoseconds(perUnit: 1) }

  /// The value of a `timeval`, at most ``latest``. Nil if the struct is invalid.
  var timevalNanoseconds: Int? { nanoseconds(perUnit: 1000) }

  private func nanoseconds(perUnit: Int) -> Int? {
    guard seconds >= 0, (0..<1_000_000_000 / perUnit).contains(fraction) else { return nil }
    guard seconds < Self.latest / 1_000_000_000 else { return Self.latest }
    return seconds * 1_000_000_000 + fraction * perUnit
  }

  /// A `timespec`.
  init(nanoseconds: Int) {
    seconds = nanoseconds / 1_000_000_000
    fraction = nanoseconds % 1_000_000_000
  }

  /// A `timespec` for a time that may be before 1970.
  init(since1970 nanoseconds: Int) {
    self.init(nanoseconds: nanoseconds)
    if fraction < 0 {
      seconds -= 1
      fraction += 1_000_000_000
    }
  }

  /// A `timeval`.
  init(timevalOf nanoseconds: Int) {
    seconds = nanoseconds / 1_000_000_000
    fraction = nanoseconds % 1_000_000_000 / 1000
  }
}

/// `struct itimerspec` or `struct itimerval`.
struct IntervalTimerValue {
  var interval: TimeValue
  var value: TimeValue
}

extension HostKernel {
  /// Reads a `timespec` as nanoseconds.
  func timespec(at address: UInt64, of process: VirtualProcess) throws(ErrorNumber) -> Int {
    guard let time = load(TimeValue.self, at: address, of: process) else { throw .EFAULT }
    guard let nanoseconds = time.nanoseconds else { throw .EINVAL }
    return nanoseconds
  }
}
