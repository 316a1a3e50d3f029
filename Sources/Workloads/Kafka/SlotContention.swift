import EddyNode
import EddyTiming

/// Keeps a writer from starving when it cannot reach another writer.
///
/// The loser of a slot must read before it writes again, so against a busy writer it would lose every slot. It therefore
/// leaves its segment under its own key in lin-kv, its mailbox. A busy writer reads the mailboxes of silent nodes, and writes
/// their records too. Records count only once, so nobody has to empty a mailbox.
struct SlotContention {
  /// A pause of this many round trips lets another node catch up and write.
  private static let sufficientPause = 4
  private static let writesPerRead = 3

  /// Whether this node's latest write found its slot taken.
  private(set) var hasLost = false
  private var writeStart = Instant.zero
  private var busyUntil = Instant.zero
  /// The number of writes that have followed another without a sufficient pause.
  private var busyWrites = 0

  /// Returns whether to read the mailboxes.
  mutating func beginWrite(at now: Instant) -> Bool {
    writeStart = now
    guard now < busyUntil || hasLost else { return false }
    busyWrites += 1
    return busyWrites.isMultiple(of: Self.writesPerRead)
  }

  mutating func endWrite(hasLost: Bool, at now: Instant) {
    self.hasLost = hasLost
    busyUntil = now + (now - writeStart) * Self.sufficientPause
  }
}

extension Kafka {
  /// A node that was heard within this time can forward its records.
  private static let silence = Duration.seconds(1)

  private static func mailbox(of index: Int) -> String { "kafka/mailbox/\(index)" }

  func fillMailbox(with segment: KafkaSegment, on node: Node) {
    KeyValueStore.linearizable.write(Self.mailbox(of: node.index), segment, on: node) { _, _ in }
  }

  func readMailboxes(on node: Node) {
    for peer in node.cluster.indices where peer != node.index {
      if let heard = audience.lastHeard(peer), node.now - heard < Self.silence { continue }
      KeyValueStore.linearizable.read(Self.mailbox(of: peer), as: KafkaSegment.self, attempts: 1, on: node) {
        [unowned self] result, node in
        guard case .success(let segment?) = result, isOwner(node) else { return }
        let batches = segment.batches.filter { node.cluster.indices.contains($0.origin.node) }
        if adopt(batches, segment.commits, on: node) { flushIfDue(on: node) }
      }
    }
  }
}
