import EddyCheckers

/// Answers each rerun with the results that a test chooses.
final class FakeReruns: Reruns {
  let conditionNames: [String]
  var delays = DelaySummary()
  var diskCondition: Int? { conditionNames.firstIndex(of: "disk") }
  private let answer: (RunVariant) -> Rerun?

  init(conditions: [String] = [], results: @escaping (RunVariant) -> Results?) {
    conditionNames = conditions
    answer = { results($0).map { Rerun($0) } }
  }

  init(signatures: @escaping (RunVariant) -> [FailureSignature]?, conditions: [String]) {
    conditionNames = conditions
    answer = { signatures($0).map(Rerun.init(signatures:)) }
  }

  init(conditions: [String], reruns: @escaping (RunVariant) -> Rerun?) {
    (conditionNames, answer) = (conditions, reruns)
  }

  func flags(of variant: RunVariant) -> String? { nil }

  func rerun(_ variant: RunVariant, next: [RunVariant]) -> Rerun? {
    answer(variant).map { Rerun(json: $0.json) }
  }
}
