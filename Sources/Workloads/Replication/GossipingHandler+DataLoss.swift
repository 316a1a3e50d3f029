import EddyNode

extension GossipingHandler {
  /// A node with a disk acknowledges only what it has stored.
  public func wouldLoseData(on node: Node) -> Bool { node.storage == nil && gossip.holdsLastCopy }
}

extension Gossip {
  /// Whether the node was stopped with an acknowledged entry that no staying peer is known to have.
  var holdsLastCopy: Bool {
    guard let handOver else { return false }
    let staying = tree.peersByRank.filter { !peers[$0].isLeaving }
    // With `--ack replicated`, an entry that no peer has confirmed is not acknowledged.
    guard replicated == nil else { return staying.isEmpty }
    let confirmed = staying.reduce(into: VersionVector()) { $0.merge(peers[$1].progress.acknowledged) }
    return !confirmed.covers(handOver.versions) && !staying.contains(where: hasEverything)
  }
}
