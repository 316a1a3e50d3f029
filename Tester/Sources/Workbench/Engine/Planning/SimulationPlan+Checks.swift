import EddyHistory
import EddyRun
import EddyVerdicts

extension SimulationPlan {
  /// Rejects scripted faults that the plan's cluster cannot have, and options that could have no effect.
  func checkOptions() throws {
    if let conflict = options.conflict { throw UsageError("--fault \(conflict)") }
    for name in options.excludedFaults.compactMap(\.service)
    where !target.hasServices || !options.nodes.contains(name) {
      let advice: String =
        target.hasServices
        ? "Choose from \(options.nodes.enumerated(limit: 10))" : "Only a Compose test has services"
      throw UsageError("--exclude-faults: there is no service \"\(name)\". \(advice)")
    }
    for kept in conditions.disks?.keptWrites ?? [] where !options.nodes.contains(where: kept.applies) {
      throw UsageError(
        "--keep-writes: there is no node or service \(kept.node). Choose from \(options.nodes.enumerated(limit: 10))"
      )
    }
    guard options.readOnlyNodes > 0 else { return }
    guard PlanOption.readOnlyNodes.matters(to: self) else {
      throw UsageError("--read-only-nodes is not supported for the workload \(options.workload)")
    }
    guard options.readOnlyNodes < options.nodes.count else {
      throw UsageError(
        "--read-only-nodes must be less than the number of nodes (\(options.nodes.count)), so that some client writes"
      )
    }
  }
}
