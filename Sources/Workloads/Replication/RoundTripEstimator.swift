import EddyTiming

/// The round-trip time to a peer and how much it varies, from samples.
///
/// Jacobson's estimator as in RFC 6298, section 2.
struct RoundTripEstimator {
  /// RFC 6298's alpha: the weight of a sample in the smoothed round trip.
  private static let sampleWeight = Ratio(1, 8)
  /// RFC 6298's beta: the weight of a sample's deviation in the variation.
  private static let deviationWeight = Ratio(1, 4)
  /// RFC 6298's K: the margin of the timeout above the smoothed round trip, in variations.
  private static let variationsInMargin = 4
  /// The minimum margin: a busy machine must not look like a broken network.
  private static let minimumMargin = Duration.milliseconds(50)
  /// The maximum margin of a short round trip, so that one pause of a peer does not lead to long waits.
  private static let maximumMargin = Duration.seconds(1)
  /// The maximum value of a sample, in timeouts.
  private static let maximumSampleInTimeouts = 2

  /// The timeout before the first sample; one second in RFC 6298, rule 2.1.
  var initialTimeout = Duration.seconds(1)
  /// The variation after the first sample, as a part of that sample; a half in RFC 6298.
  var initialVariation = Ratio(1, 2)
  /// The smoothed round-trip time; nil before the first sample.
  private(set) var smoothed: Duration?
  private(set) var variation = Duration.zero

  /// The time after a round trip at which an answer is overdue: four variations, at least 50 ms, and at most
  /// one second or another round trip, whichever is longer.
  var retransmissionMargin: Duration {
    min(
      max(variation * Self.variationsInMargin, Self.minimumMargin), max(smoothed ?? .zero, Self.maximumMargin)
    )
  }

  /// The time to wait for an answer.
  var timeout: Duration { smoothed.map { $0 + retransmissionMargin } ?? initialTimeout }

  /// Takes a sample; ignores a negative one.
  ///
  /// A sample far above the estimate counts as twice the timeout. A paused process says nothing about the
  /// network, and a network that has become slow is still learned in a few steps.
  mutating func add(_ sample: Duration) {
    guard sample >= .zero else { return }
    let sample = min(sample, timeout * Self.maximumSampleInTimeouts)
    guard let previous = smoothed else {
      smoothed = sample
      variation = sample * initialVariation
      return
    }
    let deviation = previous > sample ? previous - sample : sample - previous
    variation = variation * Self.deviationWeight.complement + deviation * Self.deviationWeight
    smoothed = previous * Self.sampleWeight.complement + sample * Self.sampleWeight
  }
}
