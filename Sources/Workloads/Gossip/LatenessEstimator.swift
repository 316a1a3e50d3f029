import EddyTiming

/// Estimates the maximum lateness of an event that is expected at a known time: a parent's round, or this
/// node's timer.
///
/// It is a decaying maximum, because a mean would ignore the long tail of latencies. Suspecting a parent too
/// early costs messages; suspecting it slightly late costs little.
struct LatenessEstimator {
  /// The ratio of the tolerance to the maximum.
  private static let headroom = Ratio(5, 4)

  /// The fraction of the maximum that is left after another sample.
  let decay: Ratio
  private var maximum = Duration.zero

  init(decay: Ratio) { self.decay = decay }

  /// The maximum lateness to expect of the next event.
  var tolerance: Duration { maximum * Self.headroom }

  mutating func add(_ lateness: Duration) { maximum = max(lateness, maximum * decay) }
}

/// Estimates how much round trips deviate from their expected duration, over all peers.
///
/// The variation of a single peer begins at half of its first round trip (RFC 6298) and takes seconds to show
/// that a network is steady. A node that has lost its parent has known the next one for less time.
struct JitterEstimator {
  /// The weight of a sample in the mean deviation, as RFC 6298's alpha.
  private static let sampleWeight = Ratio(1, 8)
  /// The part of a round trip up to which the mean deviation counts as low.
  private static let lowDeviation = Ratio(1, 16)

  /// Nil before the first sample.
  private var mean: Duration?

  mutating func add(_ deviation: Duration) {
    mean = mean.map { $0 * Self.sampleWeight.complement + deviation * Self.sampleWeight } ?? deviation
  }

  /// Whether round trips hardly vary, so that a late message is probably lost.
  func isLow(beside roundTrip: RoundTripEstimator) -> Bool {
    guard let mean, let smoothed = roundTrip.smoothed else { return false }
    return mean <= smoothed * Self.lowDeviation
  }
}
