package import EddyNode
import EddyWorkloads

/// The flags of `eddy-node lin-kv`.
package struct LinKVFlags: WorkloadFlags {
  package static let workload = "lin-kv"
  package static let abstract = "Run a linearizable key-value store, replicated with Raft."
  package static let example = "--data-dir /var/lib/eddy"

  package static let flags = ConsensusFlags.flags

  private let consensus: ConsensusFlags

  package init(_ values: FlagValues) { consensus = ConsensusFlags(values) }
  package var promise: NodePromise { consensus.promise() }
  package func makeHandler() -> any Handler { LinKV(consensus.options) }
}

/// The flags of `eddy-node txn-list-append`.
package struct TxnListAppendFlags: WorkloadFlags {
  package static let workload = "txn-list-append"
  package static let abstract = "Run strict serializable list transactions, replicated with Raft."
  package static let example = "--data-dir /var/lib/eddy"

  package static let flags = ConsensusFlags.flags

  private let consensus: ConsensusFlags

  package init(_ values: FlagValues) { consensus = ConsensusFlags(values) }
  package var promise: NodePromise {
    consensus.promise(consistencyModel: "strict-serializable")
  }
  package func makeHandler() -> any Handler { TxnListAppend(consensus.options) }
}

/// The flags of both replicated state machines.
struct ConsensusFlags {
  private static let standard = ConsensusOptions()

  private static let window = NodeFlag.milliseconds(
    "window", standard: standard.window,
    help: """
      Time to batch operations into one replication round, in milliseconds. A round starts early if all \
      active clients are waiting.
      """)
  private static let patience = NodeFlag.milliseconds(
    "patience", standard: standard.patience,
    help:
      """
      Time to wait for a leader to accept a request, in milliseconds. The request then fails with error 11.
      """
  )
  private static let rejoin = NodeFlag(
    "rejoin", "", .none,
    help: """
      The node was a member of this cluster before. If its data directory is empty, it does not vote until it \
      has caught up. Use this after replacing a disk, while a majority of the nodes still have theirs.
      """)
  static let flags = [window, patience, rejoin]

  private(set) var options: ConsensusOptions

  init(_ values: FlagValues) {
    options = ConsensusOptions(
      window: values.duration(Self.window) ?? Self.standard.window,
      patience: values.duration(Self.patience) ?? Self.standard.patience)
    options.rejoins = values.isOn(Self.rejoin)
  }

  func promise(consistencyModel: String? = nil) -> NodePromise {
    var promise = NodePromise(consistencyModel: consistencyModel, isDurable: true)
    promise.isSafeWithoutDisk = true
    promise.effectOfNoDisk =
      "Without a disk, a killed node loses its vote. If a majority is killed, no leader is elected."
    promise.effectOfWipe =
      "A wiped node votes again only when a leader reaches all nodes. That requires a majority with intact disks."
    return promise
  }
}
