import TestSupport
import Testing

@testable import EddyWorkloads

@Suite(.threaded) struct RoundTripEstimatorTests {
  /// RFC 6298, section 2.
  @Test func firstSampleSetsHalfOfItselfAsVariation() {
    var estimator = RoundTripEstimator()
    expectEqual(estimator.timeout, .seconds(1))
    estimator.add(.milliseconds(200))
    expectEqual(estimator.smoothed, .milliseconds(200))
    expectEqual(estimator.variation, .milliseconds(100))
    expectEqual(estimator.timeout, .milliseconds(600))
  }

  @Test func steadySamplesBringTheTimeoutDownToAFloor() {
    var estimator = RoundTripEstimator()
    for _ in 0..<60 { estimator.add(.milliseconds(200)) }
    expectEqual(estimator.timeout, .milliseconds(250))
  }

  @Test func samplesFromThePastAreIgnored() {
    var estimator = RoundTripEstimator()
    estimator.add(.milliseconds(-5))
    expectEqual(estimator.smoothed, nil)
  }
}
