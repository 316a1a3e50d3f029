import EddyTiming

/// Decides when a node contacts its neighbours in the configured tree although it has nothing to send them:
/// - once after its start, because it may have been restarted and have everything to learn,
/// - and after it has left its configured parent, to return to that parent.
struct RejoinProbes {
  /// The longest time between two attempts to return, in intervals.
  private static let longestBackoff = 16

  private let interval: Duration
  /// The time of the introduction; nil once it has been sent. It waits an interval, because other nodes may still be starting.
  private var introduction: Instant?
  /// The time at which the introduction was sent; nil before that, and after its answers have been checked.
  private var introducedAt: Instant?
  private var nextReturn: Instant
  private var backoff = Backoff()

  init(interval: Duration, at now: Instant) {
    (self.interval, introduction, nextReturn) = (interval, now + interval, now + interval)
  }

  /// Whether to introduce this node now. True once.
  mutating func takeIntroduction(at now: Instant) -> Bool {
    guard let due = introduction, due <= now else { return false }
    (introduction, introducedAt) = (nil, now)
    return true
  }

  /// Whether the neighbours should have answered the introduction by now. True once.
  mutating func takeIntroductionDeadline(at now: Instant, timeout: Duration) -> Bool {
    guard let introducedAt, now - introducedAt >= timeout else { return false }
    self.introducedAt = nil
    return true
  }

  /// Whether to try the configured parent now. If so, plans the next attempt.
  mutating func takeReturn(at now: Instant) -> Bool {
    guard nextReturn <= now else { return false }
    nextReturn = now + backoff.next(timeout: interval, longest: interval * Self.longestBackoff)
    return true
  }

  /// Starts the attempts to return again.
  ///
  /// - Parameter atOnce: Whether the configured parent is likely to be reachable now.
  mutating func restart(at now: Instant, atOnce: Bool) {
    backoff.reset()
    nextReturn = atOnce ? now : now + interval
  }
}
