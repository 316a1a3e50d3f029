import EddyHistory
import EddyTiming

// A file may leave the order of its entries open. That matters only if another order gives another verdict.

extension AdaptedChecker {
  /// Why a definite result depends on ignoring the entries' times; nil if it does not.
  func reasonToDistrustTimes(_ result: CheckResult, in history: History) -> String? {
    guard result.validity != .unknown,
      let sentence = LineAmbiguity.contradictingTimes.sentences(in: history).first,
      case let other = adaptedResult(of: history.sortedByTime).validity, other != result.validity
    else { return nil }
    func word(_ validity: Validity) -> String {
      validity == .valid ? "consistent" : validity == .invalid ? "inconsistent" : "undecided"
    }
    return
      "the operations are \(word(result.validity)) in the order of \(sentence). In the order of \"time\", they "
      + "are \(word(other)). Give each operation a correct \"time\" and no \"index\", or remove all times."
  }

  /// Why the anomalies of a history may come from the order that Eddy gave the lines; nil if an anomaly does not.
  func reasonToDistrustOrder(in history: History) -> String? {
    if let sentence = LineAmbiguity.uncertainOrder.sentences(in: history).first {
      return "the operations are inconsistent in the order \(sentence)"
    }
    let times: [Instant] = LineAmbiguity.sameTime.entries(in: history).map(\.time)
    guard let first = times.first, adaptedResult(of: history.overlapping(at: Set(times))).validity != .invalid
    else { return nil }
    return
      """
      the operations are inconsistent in the order that Eddy assumed. Several have the same timestamp (first at \
      \(first.seconds)), so their real order may differ. Use a clock with a higher resolution.
      """
  }
}
