/// Growing intervals between unanswered attempts: each is twice as long as the one before.
struct Backoff {
  /// The number of doublings after which the interval stays the same.
  private static let maximumDoublings = 4

  /// The number of unanswered attempts.
  private var attempts = 0

  /// The time until the next attempt.
  ///
  /// - Parameters:
  ///   - timeout: The first interval.
  ///   - longest: The longest interval.
  mutating func next(timeout: Duration, longest: Duration) -> Duration {
    defer { attempts += 1 }
    return min(timeout * (1 << min(attempts, Self.maximumDoublings)), longest)
  }

  mutating func reset() { attempts = 0 }
}
