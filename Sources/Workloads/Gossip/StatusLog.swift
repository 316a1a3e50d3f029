import EddyNode
import EddyTiming

/// The log lines for an operator, one for each change.
struct StatusLog {
  /// The time for which a peer must be silent. A few lost messages are not worth a line.
  private static let delay: Duration = .seconds(1)

  private var silent: [Peer] = []
  /// Whether the node has started, or a peer is back, and the node may not have its peers' entries yet.
  private(set) var isCatchingUp: Bool = true

  mutating func noteTick(_ star: Star, on node: Node) {
    // A link that is catching up does not know yet whom it reaches.
    func isBack(_ peer: Peer) -> Bool {
      peer.wasHeard(after: node.now - Self.delay) || !star.isCutOff(peer) && !peer.route.status.isCatchingUp
    }
    for peer in silent where !peer.isSilent && isBack(peer) {
      node.log(.info, "a peer is back", ["peer": node.cluster[peer.index]])
      silent.removeAll { $0 === peer }
      if peer.isLink { isCatchingUp = true }
    }
    for peer in star.contacts where peer.isSilent && !silent.contains(where: { $0 === peer }) {
      guard peer.retransmit.timeWithoutAnswer(at: node.now) >= Self.delay else { continue }
      node.log(.warning, "a peer is silent", ["peer": node.cluster[peer.index]])
      silent.append(peer)
    }

    guard isCatchingUp else { return }
    let answering: [Peer] = star.contacts.filter { !$0.isSilent }
    let isParentCatchingUp: Bool = answering.contains { $0 === star.parent && $0.status.isCatchingUp }
    guard !answering.isEmpty, answering.allSatisfy(\.wasCaughtUpWith), !isParentCatchingUp else { return }
    node.log(.info, "has caught up")
    isCatchingUp = false
  }
}
