import EddyCheckers
import EddySweeps

/// Prints a line for each seed of a sweep that fails, and each distinct failure when it first occurs.
final class FindingPrinter {
  private let observer: any TestObserver
  /// The seed whose evidence was shown for each failure.
  private var shown: [FailureSignature: UInt64] = [:]
  /// The seeds of which all evidence was shown.
  private var shownSeeds: Set<UInt64> = []

  init(_ observer: any TestObserver) { self.observer = observer }

  func show(_ finding: SweepFinding) {
    observer.report(finding.line)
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
