import EddyCheckers
import EddyHistory
import EddyRegistry
import EddyRun
import EddySimulatedRuns

// The nodes' promises in the terms of the workbench.

extension NodePromise {
  /// The consistency models that transactions are checked for by default; nil for nodes without transactions.
  var models: [ConsistencyModel]? {
    consistencyModel.flatMap { ConsistencyModel(rawValue: $0) }.map { [$0] }
  }

  /// Notes on where a run demands more than the nodes promise, and on the default consistency model.
  ///
  /// - Parameter areModelsGiven: Whether the flag for consistency models was given.
  func notes(on plan: SimulationPlan, areModelsGiven: Bool) -> [Diagnostic] {
    let options = plan.options
    var notes: [String] =
      plan.kills && (isMinimal || plan.disks == nil) ? [lossWhenKilled].compactMap(\.self) : []
    if let effectOfNoDisk, plan.kills, plan.disks == nil { notes.append(effectOfNoDisk) }
    if let effectOfWipe, Fault.all(with: .erasesDisk).contains(where: options.has) {
      notes.append(effectOfWipe)
    }
    if waitsForReplica, options.keepsFaults, options.livenessBound != nil {
      notes.append("With --ack replicated, an isolated node does not answer, so it fails --liveness.")
    }
    let onFaults: [Diagnostic] = notes.map { Diagnostic.fixedNote(.plan, $0) }
    guard let promised = models?.first else { return onFaults }
    let more = options.consistencyModels.filter { !$0.isImplied(by: promised) }.map(\.rawValue)
    if !more.isEmpty {
      let text: String =
        "The built-in nodes guarantee only \(promised.rawValue), but this run also checks \(more.joined(separator: ", "))."
      return onFaults + [Diagnostic.fixedNote(.plan, text)]
    }
    let text: String =
      "Transactions are checked for \(promised.rawValue), which the built-in nodes guarantee. "
      + "Use --consistency-models to check other models."
    return areModelsGiven ? onFaults : onFaults + [Diagnostic.fixedNote(.defaultModel, text)]
  }
}

extension TransactionChecker {
  /// A note on an invalid history that was checked for Maelstrom's default.
  static func noteOnDefault(_ history: History) -> String {
    let strongest = strongestModels(satisfiedBy: history).map(\.rawValue)
    let satisfied =
      strongest.isEmpty
      ? "This history satisfies none of the available models."
      : "The strongest models that this history satisfies: \(strongest.joined(separator: ", "))."
    return "The history was checked for strict-serializable, Maelstrom's default for --consistency-models. "
      + satisfied
  }
}
