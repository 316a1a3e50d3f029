import EddyCheckers
import EddyHistory

/// Which nodes must make progress after the time limit, and how a run checks that.
struct ProgressRule {
  /// Whether a node can only answer with the help of a majority. Custom workloads are assumed to need one.
  let needsMajority: Bool
  /// Whether the final reads show that connected nodes have exchanged their updates.
  let comparesFinalReads: Bool

  init(_ options: TestOptions) {
    switch options.workload {
    case BroadcastWorkload.name, GSetWorkload.name, GCounterWorkload.name, PNCounterWorkload.name:
      (needsMajority, comparesFinalReads) = (false, true)
    case TxnRWRegisterWorkload.name:
      // Stronger models cannot be kept while every component answers (Bailis et al., 2013).
      let isAvailable = options.consistencyModels.allSatisfy { $0.isImplied(by: .causalCerone) }
      (needsMajority, comparesFinalReads) = (!isAvailable, isAvailable)
    case EchoWorkload.name, UniqueIDsWorkload.name, KafkaWorkload.name:
      (needsMajority, comparesFinalReads) = (false, false)
    default: (needsMajority, comparesFinalReads) = (true, false)
    }
  }

  /// Whether any node must answer although these faults last.
  func allowsProgress(_ faults: LastingFaults) -> Bool {
    var faults = faults
    faults.needsMajority = needsMajority
    return faults.allowsProgress
  }

  /// The smallest cluster that can make progress under a fault.
  var fewestNodes: Int { needsMajority ? 3 : 2 }

  /// The indices of the nodes that must answer although these faults last.
  func requiredNodes(_ faults: LastingFaults, among nodes: [String]) -> [Int] {
    let required = Set(needsMajority ? faults.nearMajority : Array(faults.components.joined()))
    return nodes.indices.filter { required.contains(nodes[$0]) }
  }
}
