import EddyCheckers
import EddyHistory
import EddyWire

/// The offsets that the clients of one run have tried to commit. All of them share it.
final class KafkaCommits {
  private struct Key {
    var lowest: Int
    var highest: Int
    /// The node that got all commits; nil if there were several.
    var soleNode: String?
    var isAcknowledged = false
  }

  /// With fewer keys, all offsets may be stale by chance. With more, a node that reads one at a time may time out.
  private static let listingSize = 4...8

  private var keys: [String: Key] = [:]
  /// In the order of their first acknowledged commits.
  private var acknowledged: [String] = []
  /// By key: the offsets of the acknowledged records above all commits.
  private var uncommitted: [String: [Int]] = [:]

  func noteRecord(at offset: Int, of name: String) {
    if offset > keys[name]?.highest ?? .min { uncommitted[name, default: []].append(offset) }
  }

  func noteRequest(_ offsets: [String: Int], to node: String) {
    for (name, offset) in offsets {
      var key = keys[name] ?? Key(lowest: offset, highest: offset, soleNode: node)
      key.lowest = min(key.lowest, offset)
      key.highest = max(key.highest, offset)
      if key.soleNode != node { key.soleNode = nil }
      keys[name] = key
      uncommitted[name]?.removeAll { $0 <= offset }
    }
  }

  func noteAcknowledgement(_ offsets: [String: Int]) {
    for name in offsets.keys.filter({ keys[$0]?.isAcknowledged == false }).sorted() {
      keys[name]?.isAcknowledged = true
      acknowledged.append(name)
    }
  }

  /// The error for a listed offset that skips an uncommitted record. A node may list the offset after a commit, as Apache
  /// Kafka does, and offsets may be sparse.
  func error(in listed: [String: Int]) -> OperationError? {
    for (name, offset) in listed.sorted(by: { $0.key < $1.key }) {
      guard let skipped = uncommitted[name]?.min(), skipped < offset else { continue }
      return OperationError(
        name: KafkaListings.uncommitted,
        text:
          "key \(name) has the offset \(offset), but no client had committed the record at offset \(skipped)")
    }
    return nil
  }

  /// The final operations that ask a node for the oldest commits that only another node got, and then for its own.
  func listings(on node: String) -> [Invocation] {
    var (foreign, own) = ([String](), [String]())
    for name in acknowledged {
      // A node may keep the latest commit instead of the highest, and 0 cannot be told from no commit.
      guard let key = keys[name], key.lowest > 0, let soleNode = key.soleNode else { continue }
      if soleNode == node { own.append(name) } else { foreign.append(name) }
    }
    return [foreign, own].filter { $0.count >= Self.listingSize.lowerBound }.map { names -> Invocation in
      let oldest = Array(names.prefix(Self.listingSize.upperBound))
      return Invocation(KafkaListings.function, RawJSON(encoding: oldest), isFinal: true)
    }
  }
}
