import EddyNode

/// A graceful stop: the node stays until a peer that is not stopping has all of its entries.
extension Gossip {
  /// The bytes up to which a node at the end of its input sends its whole log.
  private static let longLog: Int = 4 << 20

  /// The entries that staying peers have confirmed.
  private var confirmed: VersionVector {
    star.peers.filter { !$0.status.isLeaving }.reduce(into: VersionVector()) { $0.merge($1.has) }
  }

  func stop(on node: Node) {
    // Even a node with nothing to hand over must say `leaving` in its answers, or a peer could leave its entries to it.
    entriesAtStop = log.versions.filter(log.keepsEntries)
    guard entriesAtStop?.isEmpty == false else { return }
    journal?.store(log, on: node)
    guard node.awaitsAnswers else { return sendLastWill(on: node) }
    // If these do not answer, the next ticks ask the other peers.
    for peer in star.contacts { ask(peer, on: node) }
  }

  /// At the end of its input, a node gets no answers, and cannot know who has restarted. So three peers get its whole log in
  /// one message, or what they are likely to lack if that is long.
  private func sendLastWill(on node: Node) {
    func doubt(_ peer: Peer) -> Int { peer.isSilent ? 2 : peer.status.isLeaving ? 1 : 0 }
    let whole: GossipLog.Slice = log.slice(beyond: VersionVector(), room: Self.longLog)
    for peer in star.peers.sorted(by: { doubt($0) < doubt($1) }).prefix(3) {
      let slice: GossipLog.Slice =
        whole.isComplete ? whole : log.slice(beyond: peer.isLink ? peer.has : confirmed)
      peer.reintroduce()
      peer.sent = slice.reach
      send(slice.runs, to: peer, on: node)
    }
  }

  /// Whether a staying peer has confirmed the entries, or the whole cluster is stopping.
  var isHandedOver: Bool {
    guard let entriesAtStop, !entriesAtStop.isEmpty else { return true }
    let answered: [Peer] = star.peers.filter(\.knowsOfStop)
    return answered.count(where: \.status.isLeaving) == star.peers.count
      || answered.contains { !$0.status.isLeaving && $0.has.covers(entriesAtStop) }
  }

  /// Whether the node was stopped with an acknowledged entry that no staying peer is known to have.
  var holdsLastCopy: Bool {
    guard let entriesAtStop else { return false }
    return log.slice(beyond: confirmed).runs.contains { run in
      let source: Int = log.index(of: run.origin)
      let isAcknowledged: Bool = source != origin || run.first < replicas?.confirmed[source] ?? .max
      return !run.isForgotten && run.first < entriesAtStop[source] && isAcknowledged
    }
  }
}
