import EddyNode

/// With `--ack replicated`: what waits until another node has an entry.
final class Replicas {
  /// The entries that have come from a peer, or that a staying peer has confirmed. It may have lost them since.
  private(set) var confirmed = VersionVector()
  private var waiting: [(entry: EntryID, action: (Node) -> Void)] = []

  /// Runs `action` when a peer next confirms the entry. Actions for one entry keep their order.
  func wait(for entry: EntryID, _ action: @escaping (Node) -> Void) { waiting.append((entry, action)) }

  /// Notes new entries from a peer, even those of this node's earlier processes. The peer may be stopping, so what waits
  /// still needs a confirmation.
  func noteReceived(_ origin: Int, upTo count: Int) { confirmed.raise(origin, to: count) }

  func isWaiting(for entries: VersionVector) -> Bool { waiting.contains { entries.includes($0.entry) } }

  func confirm(_ entries: VersionVector, on node: Node) {
    confirmed.merge(entries)
    let due = waiting.filter { entries.includes($0.entry) }
    waiting.removeAll { entries.includes($0.entry) }
    for (_, action) in due { action(node) }
  }
}
