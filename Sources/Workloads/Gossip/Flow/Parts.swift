import EddyNode
import EddyTiming

/// Cuts a message into parts, and joins them: one that is longer than a line, or has an entry that would keep a narrow link
/// silent for long.
///
/// The parts that arrive of several attempts add up, because their ID is a hash of the entries. Otherwise a message of hundreds
/// of parts would never cross a link that loses some.
struct Parts {
  /// An entry with more bytes travels in parts of that size, so that ``Senders`` can tell a narrow link from a dead one.
  static let longEntry = 4 << 10
  /// A node that reads a message does nothing else meanwhile.
  private static let largestPart = 256 << 10
  /// The bytes of a line beside the names and the fields of its body, with what a network may add.
  private static let frame = 96
  /// The time for which a message waits for its next part.
  private static let lifetime = Duration.seconds(30)

  private struct Key: Hashable {
    let peer: Int
    let id: Int
  }

  /// The parts of one text that have arrived.
  private struct Assembly {
    let count: Int
    var parts: [Int: [UInt8]] = [:]
    var lastArrival: Instant = .zero
  }

  let budget: LineBudget
  private var incoming: [Key: Assembly] = [:]

  init(budget: LineBudget = LineBudget()) { self.budget = budget }

  /// The bytes of entries that fit into a line beside a node's state. If that is too few, a longer message in parts costs less.
  func entryRoom(beside state: Int) -> Int {
    let room: Int = budget.room(beside: Self.frame + state) / 4 * 3
    return room >= 3 * state ? room : 8 * state
  }

  /// The bytes of a part before base64 adds a third.
  private var length: Int {
    max(1, min(budget.room(beside: Self.frame + Part.overhead), Self.largestPart) / 4) * 3
  }

  /// Whether fields fit into a line, even if the network puts a space behind each comma and colon.
  func fits(_ text: [UInt8]) -> Bool {
    let room = budget.room(beside: Self.frame) - text.count
    return room >= text.count || room >= text.count { $0 == UInt8(ascii: ",") || $0 == UInt8(ascii: ":") }
  }

  /// The other fields differ between attempts, so they come last. Any attempt's last part completes a message that was sent.
  func cut(_ entries: [GossipLog.Run], _ fields: (inout JSONWriter) -> Void, hasLongEntry: Bool) -> [Part] {
    let length: Int = hasLongEntry ? min(length, Self.longEntry) : length
    var writer = JSONWriter()
    entries.write(to: &writer)
    let endOfEntries: Int = writer.count
    fields(&writer)
    let text: [UInt8] = writer.bytes
    let shared: Int = text.count - endOfEntries <= length ? endOfEntries : text.count
    // FNV-1a.
    let hash: UInt64 = text[..<shared].reduce(0xCBF2_9CE4_8422_2325 ^ UInt64(length)) {
      ($0 ^ UInt64($1)) &* 0x100_0000_01B3
    }
    let id = Int(truncatingIfNeeded: (hash ^ hash >> 32) % UInt64(GossipLog.numbers.upperBound))
    let starts: [Int] = stride(from: 0, to: shared, by: length) + (shared < text.count ? [shared] : [])
    return zip(starts, starts.dropFirst() + [text.count]).enumerated().map { index, bounds in
      Part(id: id, index: index, count: starts.count, data: Array(text[bounds.0..<bounds.1]))
    }
  }

  /// Takes a part. Returns the text of its message if no other part is missing.
  mutating func add(_ part: Part, from peer: Int, at now: Instant) -> [UInt8]? {
    let key = Key(peer: peer, id: part.id)
    var assembly: Assembly = incoming.removeValue(forKey: key) ?? Assembly(count: part.count)
    if part.count == assembly.count { (assembly.parts[part.index], assembly.lastArrival) = (part.data, now) }
    guard assembly.parts.count < assembly.count else {
      return (0..<assembly.count).flatMap { assembly.parts[$0] ?? [] }
    }
    incoming[key] = assembly
    return nil
  }

  mutating func expire(at now: Instant) {
    if !incoming.isEmpty { incoming = incoming.filter { now - $1.lastArrival <= Self.lifetime } }
  }
}
