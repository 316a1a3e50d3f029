import EddyNode
import EddyTiming

/// Cuts a message that is longer than a line into parts, and joins them. If a part is lost, so is the message.
struct Parts {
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

  let budget: LineBudget
  private var lastID: Int
  private var incoming: [Key: Assembly] = [:]

  /// - Parameter firstID: A random number, which tells these parts from those of another process.
  init(budget: LineBudget = LineBudget(), firstID: Int = 0) { (self.budget, lastID) = (budget, firstID) }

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

  mutating func cut(_ text: [UInt8]) -> [Part] {
    lastID += 1
    let count: Int = (text.count + length - 1) / length
    return (0..<count).map {
      Part(id: lastID, index: $0, count: count, data: Array(text[($0 * length)...].prefix(length)))
    }
  }

  /// Takes a part. Returns the text of its message if no other part is missing.
  mutating func add(_ part: Part, from peer: Int, at now: Instant) -> [UInt8]? {
    let key = Key(peer: peer, id: part.id)
    incoming[key, default: Assembly(lastProgress: now)].add(part, at: now)
    guard let text = incoming[key]?.text else { return nil }
    incoming[key] = nil
    return text
  }

  mutating func expire(at now: Instant) {
    if !incoming.isEmpty { incoming = incoming.filter { now - $1.lastProgress <= Self.lifetime } }
  }
}

/// The parts of one text that have arrived.
struct Assembly {
  private(set) var parts: [Int: [UInt8]] = [:]
  private(set) var count: Int?
  /// In a ``LegacyPull``: the number of parts that the peer is known to have sent.
  private(set) var end = 0
  private(set) var lastProgress: Instant

  /// Nil while a part is missing.
  var text: [UInt8]? { parts.count == count ? (0..<parts.count).flatMap { parts[$0] ?? [] } : nil }

  /// Returns whether the part is new and completes a burst of a ``LegacyPull``.
  @discardableResult
  mutating func add(_ part: Part, at now: Instant) -> Bool {
    guard part.count == count ?? part.count, parts[part.index] == nil else { return false }
    (count, lastProgress) = (part.count, now)
    parts[part.index] = part.data
    end = max(end, part.end ?? 0)
    return parts.count == end
  }
}
