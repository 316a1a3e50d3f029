package import EddyNode

/// Checks the invariants of ``Gossip``, by number, between any two events of a simulated cluster.
package final class GossipInvariants {
  /// Every process that ever ran. One that was killed keeps its last state.
  private var watched: [Gossip] = []

  package init() {}

  /// Watches a node from its start, if it gossips. Returns the handler.
  package func watch(_ handler: any Handler) -> any Handler {
    if let gossip = (handler as? any GossipingHandler)?.gossip { watched.append(gossip) }
    return handler
  }

  /// The invariants that do not hold now, a sentence each. O(nodes² · origins).
  package func violations() -> [String] {
    let all: [Gossip] = watched.filter { !$0.log.origins.isEmpty }
    return all.flatMap { node in all.flatMap { violations(at: node, from: $0, among: all) } }
  }

  private func violations(at node: Gossip, from source: Gossip, among all: [Gossip]) -> [String] {
    let origin: Origin = source.log.origins[source.origin]
    guard let index = node.log.origins.firstIndex(of: origin) else { return [] }
    func count(_ process: Gossip) -> Int {
      process.log.origins.firstIndex(of: origin).map { process.log.versions[$0] } ?? 0
    }
    var found: [String] = count(node) > count(source) ? ["1: has \(count(node)) of \(count(source))"] : []
    var mostElsewhere: Int = 0
    for peer in node.star.peers {
      let processes: [Gossip] = all.filter { $0.log.origins[$0.origin].node == peer.index }
      let most: Int = processes.map(count).max() ?? 0
      mostElsewhere = max(mostElsewhere, most)
      if processes.contains(where: { $0.incarnation == peer.incarnation && count($0) < peer.has[index] }) {
        found.append("2: n\(peer.index) has fewer than \(peer.has[index])")
      }
      if node.isSettled, !peer.isSilent, node.log.keepsEntries(of: index), most < count(node) {
        found.append("4: waits for nothing with \(count(node)), but n\(peer.index) has had only \(most)")
      }
    }
    if node.replicas?.confirmed[index] ?? 0 > mostElsewhere {
      found.append("3: others have only \(mostElsewhere)")
    }
    return found.map { "n\(node.log.origins[node.origin].node), entries of n\(origin.node): \($0)" }
  }
}
