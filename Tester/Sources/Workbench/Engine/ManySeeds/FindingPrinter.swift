import EddyCheckers
import EddyRun
import EddySweeps

/// Prints a line for each seed of a sweep that fails, and each distinct failure when it first occurs.
final class FindingPrinter {
  private let observer: any TestObserver
  /// The seed whose evidence was shown for each failure.
  private var shown: [FailureSignature: UInt64] = [:]
  /// The seeds of which all evidence was shown.
  private var shownSeeds: Set<UInt64> = []

  private let sites: SiteWalk?
  /// What the lines of crash states have said.
  private var outcomesOfStates: Set<Set<FailureSignature>> = []
  /// Whether the evidence of a failure follows a line with its seed and command.
  private let namesSeeds: Bool

  init(_ observer: any TestObserver, sites: SiteWalk?, namesSeeds: Bool) {
    (self.observer, self.sites, self.namesSeeds) = (observer, sites, namesSeeds)
  }

  func show(_ finding: SweepFinding) {
    if sites?.isState(finding.seed) == true {
      // Hundreds of states may show one bug.
      let failures: [FailureSignature] = (finding.signatures ?? []) + (finding.knownSignatures ?? [])
      let outcome: [FailureSignature] =
        failures.map(\.finding) + [FailureSignature(name: finding.kind.rawValue)]
      guard outcomesOfStates.insert(Set(outcome)).inserted else { return }
    }
    if namesSeeds || finding.kind != .failing || finding.evidence.isEmpty { observer.report(finding.line) }
    for evidence in finding.evidence {
      let new: [FailureSignature] = evidence.signatures.map(\.finding).filter { shown[$0] == nil }
      guard !new.isEmpty else { continue }
      for signature in new { shown[signature] = finding.seed }
      observer.report(evidence.consoleText)
    }
    let isWhole: Bool = finding.evidence.allSatisfy {
      $0.signatures.contains { shown[$0.finding] == finding.seed }
    }
    if isWhole, !finding.evidence.isEmpty { shownSeeds.insert(finding.seed) }
  }

  func hasShown(_ seed: UInt64) -> Bool { shownSeeds.contains(seed) }
}
