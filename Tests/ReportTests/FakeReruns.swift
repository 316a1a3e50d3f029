import EddyCheckers

/// Answers each rerun with the results that a test chooses.
final class FakeReruns: Reruns {
  let conditionNames: [String]
  let delaySiteCount = 0
  private let results: (RunVariant) -> Results?

  init(conditions: [String] = [], results: @escaping (RunVariant) -> Results?) {
    conditionNames = conditions
    self.results = results
  }

  func flags(of variant: RunVariant) -> String? { nil }

  func rerun(_ variant: RunVariant, next: [RunVariant]) -> Rerun? {
    results(variant).map { Rerun(json: Rerun($0).json) }
  }
}
