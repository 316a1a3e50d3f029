import EddyNode
import EddyTiming

/// The log lines for an operator, one for each change.
struct StatusLog {
  /// The time for which a state must last. A lost message or a long round is not worth a line.
  private static let delay: Duration = .seconds(1)

  /// The peers that were reported as silent, each with the latest time at which it was.
  private var silent: [(peer: Peer, time: Instant)] = []
  /// When the node last had all that its peers have; nil after a start or a fault.
  private var upToDate: Instant?

  /// Whether the node is catching up, and a link may have more. Its followers have then not caught up either.
  func isBehind(_ delegation: Delegation, _ log: GossipLog, _ senders: Senders, except peer: Peer? = nil)
    -> Bool
  {
    guard upToDate == nil else { return false }
    return !senders.isEmpty || delegation.hub?.isBehind == true
      || delegation.links.contains { $0 !== peer && $0.health != .silent && !$0.hasNothing(beyond: log) }
  }

  /// - Parameter isDelivering: Whether the workload has not got all entries of the log yet.
  mutating func noteTick(
    _ delegation: Delegation, _ log: GossipLog, _ senders: Senders, isDelivering: Bool, on node: Node
  ) {
    for index in delegation.unreached where !senders.contains(delegation.peers[index]) {
      noteSilence(of: delegation.peers[index], on: node)
    }
    if !silent.isEmpty { noteReturns(delegation, on: node) }
    guard senders.isEmpty, !isDelivering else {
      if let time = upToDate, node.now - time >= Self.delay { upToDate = nil }
      return
    }
    if upToDate == nil {
      guard delegation.unreached.count < delegation.links.count, !isBehind(delegation, log, senders) else {
        return
      }
      node.log(.info, "has caught up")
    }
    upToDate = node.now
  }

  private mutating func noteSilence(of peer: Peer, on node: Node) {
    // Questions wait behind a backlog, but its receiver still speaks.
    let isReceiving: Bool = peer.outflow.hasBulk && peer.heard.map { node.now - $0 < Self.delay } == true
    if let place = silent.firstIndex(where: { $0.peer === peer }) {
      silent[place].time = node.now
    } else if let asked = peer.questions?.lowerBound, node.now - asked >= Self.delay, !isReceiving {
      node.log(.warning, "a peer is silent", ["peer": node.cluster[peer.index]])
      silent.append((peer, node.now))
    }
  }

  /// A peer is back if it answers this node, or a delegate has stopped listing it as unreached.
  private mutating func noteReturns(_ delegation: Delegation, on node: Node) {
    let returned = silent.filter { peer, time in
      peer.health == .answering || node.now - time >= Self.delay && !delegation.links.contains { $0 === peer }
    }
    for (peer, _) in returned {
      node.log(.info, "a peer is back", ["peer": node.cluster[peer.index]])
      silent.removeAll { $0.peer === peer }
      if peer.health == .answering { upToDate = nil }
    }
  }
}
