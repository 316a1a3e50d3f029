/// Which faults nodes survive and which consistency they keep, depending on their flags.
///
/// A run that demands more can be invalid although the nodes are correct, so the workbench warns about it.
package struct NodePromise: Sendable, Equatable {
  /// Why a kill loses acknowledged data, in a sentence or two; nil if it loses none.
  package var lossWhenKilled: String?
  /// What the loss of a disk costs, in a sentence or two; nil if no check can notice it.
  package var effectOfWipe: String?
  /// The strongest consistency model that transactions keep under all faults, by its name in Maelstrom; nil
  /// if the workload has no transactions.
  package var consistencyModel: String?

  /// Whether a node stores what it acknowledges in a data directory. A simulation that can crash it gives it a disk.
  package var isDurable: Bool

  /// Whether an acknowledgement waits for a second node, so that a node that is left alone gives none.
  package var waitsForReplica = false

  /// Whether nodes do only what the challenges ask: no long values, lasting faults or restarts.
  package var isMinimal = false

  /// Whether nodes that are killed without their disks make the others wait at most, and never make them wrong.
  /// A swarm then also crashes them without a disk.
  package var isSafeWithoutDisk = false
  /// What a kill costs such nodes if they have no disk.
  package var effectOfNoDisk: String?

  /// By default, the promise to survive every fault, without transactions and without a disk.
  package init(lossWhenKilled: String? = nil, consistencyModel: String? = nil, isDurable: Bool = false) {
    self.isDurable = isDurable
    self.lossWhenKilled = lossWhenKilled
    self.consistencyModel = consistencyModel
  }
}
