package import EddyNode
import EddyWorkloads

/// The flags of `eddy-node lin-kv`.
package struct LinKVFlags: WorkloadFlags {
  package static let workload = "lin-kv"
  package static let abstract = "Linearizable key-value store, replicated by Raft."
  package static let example = "--data-dir /var/lib/eddy"

  package static let flags = ConsensusFlags.flags

  private let consensus: ConsensusFlags

  package init(_ values: FlagValues) { consensus = ConsensusFlags(values) }
  package var promise: NodePromise { consensus.promise(Self.workload) }
  package func makeHandler() -> any Handler { LinKV(consensus.options) }
}

/// The flags of `eddy-node txn-list-append`.
package struct TxnListAppendFlags: WorkloadFlags {
  package static let workload = "txn-list-append"
  package static let abstract = "Strict serializable transactions on lists, replicated by Raft."
  package static let example = "--data-dir /var/lib/eddy"

  package static let flags = ConsensusFlags.flags

  private let consensus: ConsensusFlags

  package init(_ values: FlagValues) { consensus = ConsensusFlags(values) }
  package var promise: NodePromise {
    consensus.promise(Self.workload, consistencyModel: "strict-serializable")
  }
  package func makeHandler() -> any Handler { TxnListAppend(consensus.options) }
}

/// The flags of both replicated state machines.
struct ConsensusFlags {
  private static let standard = ConsensusOptions()

  private static let window = NodeFlag.milliseconds(
    "window", standard: standard.window,
    help: """
      Least time between two rounds of the leader, in milliseconds. A round starts earlier once every known client \
      waits for it.
      """)
  private static let patience = NodeFlag.milliseconds(
    "patience", standard: standard.patience,
    help: "Time after which a request that no leader has taken is answered with error 11, in milliseconds.")
  static let flags = [window, patience]

  let options: ConsensusOptions

  init(_ values: FlagValues) {
    options = ConsensusOptions(
      window: values.duration(Self.window) ?? Self.standard.window,
      patience: values.duration(Self.patience) ?? Self.standard.patience)
  }

  func promise(_ workload: String, consistencyModel: String? = nil) -> NodePromise {
    var promise = NodePromise(
      lossWhenKilled: """
        without --data-dir a node of \(workload) loses its vote when it is killed. It takes part as a learner: \
        nothing is committed once half of the nodes have been killed.
        """, consistencyModel: consistencyModel, isDurable: true)
    promise.isSafeWithoutDisk = true
    return promise
  }
}
