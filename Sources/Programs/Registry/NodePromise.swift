/// Which faults nodes survive and which consistency they keep, depending on their flags.
///
/// A run that demands more can be invalid although the nodes are correct, so the workbench warns about it.
package struct NodePromise: Sendable, Equatable {
  /// Which acknowledged values are lost when a node is killed, in a sentence or two, with the flag that
  /// prevents it; nil if no value is lost that the workload's checker demands.
  package var lossWhenKilled: String?
  /// The strongest consistency model that transactions keep under all faults, by its name in Maelstrom; nil
  /// if the workload has no transactions.
  package var consistencyModel: String?

  /// Whether a node keeps on its disk what it promises, if it has one: it takes `--data-dir`, and swarms give it
  /// disks.
  package var isDurable: Bool

  /// Whether durable nodes get a disk only if a run asks for one. Otherwise they get one whenever they are killed.
  package var isDiskOptional = false

  /// Whether an acknowledgement waits for a second node, so that a node that is left alone gives none.
  package var waitsForReplica = false

  /// Whether nodes do only what the challenges ask: no long values, lasting faults or restarts.
  package var isMinimal = false

  /// Whether nodes get disks in every run that kills them.
  package var needsDiskWhenKilled: Bool { isDurable && !isDiskOptional }

  /// Whether nodes that are killed without their disks make the others wait at most, and never make them wrong.
  /// A swarm then also crashes them without a disk.
  package var isSafeWithoutDisk = false

  /// By default, the promise to survive every fault, without transactions and without a disk.
  package init(lossWhenKilled: String? = nil, consistencyModel: String? = nil, isDurable: Bool = false) {
    self.isDurable = isDurable
    self.lossWhenKilled = lossWhenKilled
    self.consistencyModel = consistencyModel
  }
}
