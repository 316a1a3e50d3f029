import EddyTiming

/// The timeouts of a node's requests to Maelstrom services. They follow the measured round trips and back off.
struct ServiceTimeouts {
  /// A request that was sent to a service.
  struct Attempt {
    let service: String
    let callID: Int
    let sentAt: Instant
    /// The time that it waits for a reply.
    let timeout: Duration
    /// The longest round trip that its reply can measure.
    let longestSample: Duration
  }

  private struct Estimate {
    /// The latest two round trips. The shorter counts, because a single long one may come from a pause of this node.
    var samples: (latest: Duration, previous: Duration)?
    /// The timeout after requests without a reply; zero after a reply.
    var backoff = Duration.zero
  }

  /// The limit of the backoff. A service that is back is noticed within this time.
  private static let longestBackoff = Duration.seconds(4)
  private static let longestTimeout = Duration.seconds(60)
  /// The number of requests whose late replies are still measured.
  private static let expiredLimit = 64

  private var estimates: [String: Estimate] = [:]
  private var expired: [Attempt] = []

  /// The timeout of the next request without backoff: twice the round trip, and at least `minimum`.
  func expected(of service: String, atLeast minimum: Duration) -> Duration {
    let roundTrip = estimates[service]?.samples.map { min($0.latest, $0.previous) } ?? .zero
    return max(minimum, min(roundTrip * 2, Self.longestTimeout))
  }

  func attempt(_ callID: Int, to service: String, atLeast minimum: Duration, at now: Instant) -> Attempt {
    Attempt(
      service: service, callID: callID, sentAt: now,
      timeout: max(expected(of: service, atLeast: minimum), estimates[service]?.backoff ?? .zero),
      longestSample: expected(of: service, atLeast: .seconds(1)) * 2)
  }

  /// Measures a round trip. One pause of this node, however long, raises the timeout by a bounded factor.
  mutating func noteReply(to attempt: Attempt, at now: Instant) {
    let sample = min(now - attempt.sentAt, attempt.longestSample)
    let previous = estimates[attempt.service]?.samples?.latest ?? sample
    estimates[attempt.service] = Estimate(samples: (sample, previous))
  }

  mutating func noteTimeout(of attempt: Attempt) {
    estimates[attempt.service, default: Estimate()].backoff = min(attempt.timeout * 2, Self.longestBackoff)
    if expired.count == Self.expiredLimit { expired.removeFirst() }
    expired.append(attempt)
  }

  /// Measures a reply that came after its timeout. Without it, a round trip longer than the backoff would never be learned.
  mutating func noteLateReply(to callID: Int, at now: Instant) {
    guard let index = expired.firstIndex(where: { $0.callID == callID }) else { return }
    noteReply(to: expired.remove(at: index), at: now)
  }
}
