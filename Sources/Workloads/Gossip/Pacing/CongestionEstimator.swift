import EddyTiming

/// Detects a network whose queue is full, from the latest two delays of any peers' messages.
///
/// The round-trip estimate for a single peer follows a growing queue too slowly, and most peers have none. Two samples are
/// needed, because a single long delay is usually bad luck.
struct CongestionEstimator {
  /// The delay beyond the usual from which the network counts as overloaded, unless the shortest round trip is half of that.
  private static let threshold = Duration.milliseconds(600)

  private var delays = (latest: Duration.zero, previous: Duration.zero)
  private var shortestRoundTrip: Duration?
  private var measuredAt = Instant.zero

  mutating func add(roundTrip: Duration, at now: Instant) {
    let shortest = min(shortestRoundTrip ?? roundTrip, roundTrip)
    shortestRoundTrip = shortest
    add(delay: roundTrip - shortest, at: now)
  }

  /// Takes the time by which a message took longer than the fastest one.
  mutating func add(delay: Duration, at now: Instant) { (delays, measuredAt) = ((delay, delays.latest), now) }

  /// The delay in the queue; zero if the network is not overloaded, or if the queue may have drained since.
  func delay(at now: Instant) -> Duration {
    let delay = min(delays.latest, delays.previous)
    guard delay > Self.threshold, delay > (shortestRoundTrip ?? .zero) * 2 else { return .zero }
    // The next samples are still in the queue, which may have grown.
    return now - measuredAt <= delay * 2 + .seconds(4) ? delay : .zero
  }
}

/// Measures how much longer than its fastest message a peer's messages take, without synchronized clocks (as LEDBAT does,
/// RFC 6817). Unlike a round trip, that shows a full queue with the first message that has passed it.
struct OneWayDelay {
  /// The difference of the two clocks' speeds that is tolerated.
  private static let drift = Ratio(1, 32)

  /// The smallest difference between the arrival and the stamp of a message, and when it was seen.
  private var fastest: (offset: Duration, at: Instant)?

  /// Returns nil for the first message.
  mutating func measure(_ stamp: Timestamp, at now: Instant) -> Duration? {
    let offset = now - stamp.instant
    let delay = fastest.map { offset - $0.offset - (now - $0.at) * Self.drift }
    if delay ?? .zero <= .zero { fastest = (offset, now) }
    return delay.map { max($0, .zero) }
  }
}
