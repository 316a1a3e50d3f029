import EddyNode

/// With `--ack replicated`: the replies that wait until a peer's vector includes an entry.
final class Replicas {
  /// The entries that staying peers have confirmed. They may have lost them since.
  private(set) var confirmed = VersionVector()
  private var waiting: [(entry: EntryID, reply: (Node) -> Void)] = []

  /// Runs `reply` as soon as another node has the entry. Only the vectors of working links are up to date.
  func whenReplicated(_ entry: EntryID, links: [Peer], on node: Node, _ reply: @escaping (Node) -> Void) {
    let isReplicated: Bool = links.contains { $0.isUsable && !$0.isLeaving && $0.has.includes(entry) }
    if isReplicated || links.isEmpty { reply(node) } else { waiting.append((entry, reply)) }
  }

  func noteVector(of peer: Peer, on node: Node) {
    guard !peer.isLeaving else { return }
    confirmed.merge(peer.has)
    let due = waiting.filter { peer.has.includes($0.entry) }
    waiting.removeAll { peer.has.includes($0.entry) }
    for (_, reply) in due { reply(node) }
  }
}
