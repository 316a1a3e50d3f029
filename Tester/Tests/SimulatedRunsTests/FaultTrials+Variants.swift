import EddyCheckers
import EddySimulatedRuns

extension FaultTrials {
  /// Whether a run with these faults and deliveries fails; nil if that is not known.
  func fails(withFaults faults: Set<Int>, delivering deliveries: Set<Int> = []) -> Bool? {
    var variant = RunVariant(faults: faults.sorted())
    variant.deliveries = deliveries
    return rerun(variant, next: []).map { !$0.signatures.isEmpty }
  }
}
