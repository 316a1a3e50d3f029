import EddyNode
import EddyTiming

/// Rule 6: cuts a message that is longer than a line into parts, and joins them. If a part is lost, so is the message.
struct Parts {
  /// A node that reads a message does nothing else meanwhile.
  private static let largestPart = 256 << 10
  /// The bytes of a line beside the names and the fields of its body, with what a network may add.
  private static let frame = 96
  /// The time for which a message waits for its next part.
  private static let lifetime = Duration.seconds(10)

  private struct Key: Hashable {
    let peer: Int
    let id: Int
  }

  var budget = LineBudget()
  private var lastID = 0
  private var incoming: [Key: Assembly] = [:]

  /// The bytes of entries that a peer gets without pulling them.
  var entryRoom: Int { min(budget.line * 2, Self.largestPart) }

  /// The bytes of a part before base64 adds a third.
  var length: Int { max(1, min(budget.room(beside: Self.frame + Part.overhead), Self.largestPart) / 4) * 3 }

  /// Whether fields fit into a line, even if the network puts a space behind each comma and colon.
  func fits(_ text: [UInt8]) -> Bool {
    let room = budget.room(beside: Self.frame) - text.count
    return room >= text.count || room >= text.count { $0 == UInt8(ascii: ",") || $0 == UInt8(ascii: ":") }
  }

  func count(in text: [UInt8]) -> Int { (text.count + length - 1) / length }

  func part(_ index: Int, of text: [UInt8], id: Int, end: Int? = nil) -> Part {
    let data = Array(text[(index * length)...].prefix(length))
    return Part(id: id, index: index, count: count(in: text), end: end, data: data)
  }

  mutating func cut(_ text: [UInt8], at now: Instant) -> [Part] {
    // The time tells these parts from those of an earlier process.
    lastID = max(lastID + 1, now.microseconds)
    return (0..<count(in: text)).map { part($0, of: text, id: lastID) }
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
  /// Of a backlog: the number of parts that the peer is known to have sent.
  private(set) var end = 0
  private(set) var lastProgress: Instant

  /// Nil while a part is missing.
  var text: [UInt8]? { parts.count == count ? (0..<parts.count).flatMap { parts[$0] ?? [] } : nil }

  /// Returns whether the part is new and completes a burst of a backlog.
  @discardableResult
  mutating func add(_ part: Part, at now: Instant) -> Bool {
    guard part.count == count ?? part.count, parts[part.index] == nil else { return false }
    (count, lastProgress) = (part.count, now)
    parts[part.index] = part.data
    end = max(end, part.end ?? 0)
    return parts.count == end
  }
}
