import EddyTiming

/// Detects a network whose queue is full, from the latest two round trips to any peers.
///
/// The round-trip estimate for a single peer follows a growing queue too slowly, and most peers have none. Two samples are
/// needed, because a single long delay is usually bad luck.
struct CongestionEstimator {
  /// The delay beyond the usual from which the network counts as overloaded, unless the shortest round trip is half of that.
  private static let threshold = Duration.milliseconds(600)

  private var delays = (latest: Duration.zero, previous: Duration.zero)
  private(set) var shortestRoundTrip: Duration?
  private var measuredAt = Instant.zero

  mutating func add(roundTrip: Duration, at now: Instant) {
    let shortest = min(shortestRoundTrip ?? roundTrip, roundTrip)
    shortestRoundTrip = shortest
    delays = (roundTrip - shortest, delays.latest)
    measuredAt = now
  }

  /// The delay that the next answer may have. Unlike ``delay(at:)``, it follows a short queue and a single sample.
  func expectedDelay(at now: Instant) -> Duration {
    let recent = now - measuredAt < .seconds(2) ? max(delays.latest, delays.previous) : .zero
    return max(min(recent, Self.threshold), delay(at: now))
  }

  /// The delay in the queue; zero if the network is not overloaded, or if the queue may have drained since.
  func delay(at now: Instant) -> Duration {
    let delay = min(delays.latest, delays.previous)
    guard delay > Self.threshold, delay > (shortestRoundTrip ?? .zero) * 2 else { return .zero }
    // The next samples are still in the queue, which may have grown.
    return now - measuredAt <= delay * 2 + .seconds(4) ? delay : .zero
  }
}
