package import EddyNode
import EddyWorkloads

/// The flags of `eddy-node txn-rw-register`.
package struct TxnRegisterFlags: WorkloadFlags {
  package static let workload = "txn-rw-register"
  package static let abstract = "Run register transactions that stay available during network partitions."
  package static let example = "--window 100"

  private static let window = GossipFlags.window(TxnRegister.defaultWindow)
  package static let flags = [window, GossipFlags.retransmit]

  private let gossip: Gossip.Options

  package init(_ values: FlagValues) {
    gossip = GossipFlags.options(values, window: Self.window, standard: TxnRegister.defaultWindow)
  }

  /// A write may be lost with its node's disk, which read-atomic allows. A stronger model is not possible
  /// while every node answers during a partition.
  package var promise: NodePromise {
    var promise = NodePromise(consistencyModel: "read-atomic", isDurable: true)
    promise.isSafeWithoutDisk = true
    return promise
  }

  package func makeHandler() -> any Handler { TxnRegister(gossip: gossip) }
}
