import EddyHistory
import EddyVerdicts

/// Finds the faults that an anomaly needs, by rerunning the seed without them.
///
/// Faults are given by their indices in the history.
struct FaultAttribution {
  /// Candidates sorted by what the reruns have shown, each list in the order of the candidates.
  struct Findings {
    /// Without any single one of these faults the anomaly disappears.
    var needed: [Int] = []
    /// No rerun has tested these faults.
    var untested: [Int] = []
  }

  let faults: [FaultInterval]
  let trials: Trials
  let example: Anomaly.Example
  /// The name of the anomaly.
  let name: String

  /// Whether the anomaly disappears without all faults; nil if that is not known.
  var needsAnyFault: Bool? { needs(Set(faults.indices)) }

  /// Whether the anomaly disappears without these faults; nil if that is not known.
  func needs(_ faults: Set<Int>) -> Bool? {
    trials.withoutFaults(faults).map { !$0.contain(example, of: name) }
  }

  /// Whether the anomaly occurs in a variant of the run; nil if that is not known.
  func occurs(in variant: RunVariant) -> Bool? { trials.ofVariant(variant)?.contain(example, of: name) }

  /// The candidates that a rerun can leave out, unlike a node's exit after a disk error or an action of the test.
  func removable(_ candidates: [Int]) -> [Int] { candidates.filter { faults[$0].record.isInjected } }

  /// Finds a few candidates that are enough for the anomaly, which must need some fault.
  func bisect(_ candidates: [Int], favorites: [Int] = []) -> Bisection {
    Bisection(removable(candidates), favorites: favorites) { occurs(in: RunVariant(faults: $0)) }
  }

  /// Reruns the seed without each candidate in turn.
  func examine(_ candidates: [Int]) -> Findings {
    var findings = Findings()
    for fault in candidates {
      let isSkipped = !faults[fault].record.isInjected
      switch isSkipped ? nil : needs([fault]) {
      case true?: findings.needed.append(fault)
      case false?: break
      case nil: findings.untested.append(fault)
      }
    }
    return findings
  }
}
