package import EddyNode

/// Checks the invariants of ``Gossip``, by number, between any two events of a simulated cluster. Only a
/// simulation sees the state of all nodes.
package final class GossipInvariants {
  /// Every incarnation that ever ran. One that was killed keeps its last state.
  private var watched: [Gossip] = []

  package init() {}

  /// Watches a node from its start, if it gossips. Returns the handler.
  package func watch(_ handler: any Handler) -> any Handler {
    if let gossip = (handler as? any GossipingHandler)?.gossip { watched.append(gossip) }
    return handler
  }

  /// The invariants that do not hold now, a sentence each. O(nodes² · origins).
  package func violations() -> [String] {
    let all = watched.filter { !$0.log.origins.isEmpty }
    let processes = Dictionary(grouping: all, by: \.local.index)
    return all.flatMap { node in all.flatMap { violations(at: node, from: $0, processes) } }
  }

  private func violations(at node: Gossip, from source: Gossip, _ processes: [Int: [Gossip]]) -> [String] {
    let origin = source.log.origins[source.local.origin]
    guard let index = node.log.origins.firstIndex(of: origin) else { return [] }
    func count(_ process: Gossip) -> Int {
      process.log.origins.firstIndex(of: origin).map { process.log.versions[$0] } ?? 0
    }

    var found: [String] = []
    if count(node) > count(source) { found.append("1: has \(count(node)) of \(count(source))") }
    var mostElsewhere = 0
    let isSettled = node.isSettled
    for peer in node.delegation.ranked {
      guard let others = processes[peer.index], let most = others.map(count).max() else { continue }
      mostElsewhere = max(mostElsewhere, most)
      if others.contains(where: { $0.local.incarnation == peer.incarnation && count($0) < peer.has[index] }) {
        found.append("2: n\(peer.index) has fewer than \(peer.has[index])")
      }
      if isSettled, peer.health != .silent, most < count(node) {
        found.append("4: has no work with \(count(node)), but n\(peer.index) has had only \(most)")
      }
    }
    if let replicated = node.replicas?.confirmed[index], replicated > mostElsewhere {
      found.append("3: reports \(replicated) as replicated, but others have \(mostElsewhere)")
    }
    if node !== source, index == node.local.origin { found.append("5: has the same origin") }
    return found.map { "n\(node.local.index), entries of n\(source.local.index): \($0)" }
  }
}
