import EddyNode

/// Cuts a message that is longer than a line into parts, and joins those of a peer.
struct Parts {
  /// The bytes of a line beside the names and the fields of its body, with what a network may add.
  private static let frame: Int = 96
  private static let mostIncomplete: Int = 8

  /// The messages of which parts have arrived, the one with the latest part last.
  private var incomplete: [(key: [Int], parts: [Int: [UInt8]])] = []

  /// Whether fields fit into a line, even if the network puts a space behind each comma and colon.
  static func fits(_ text: [UInt8], _ budget: LineBudget) -> Bool {
    let room: Int = budget.room(beside: frame) - text.count
    return room >= text.count || room >= text.count(where: ",:".utf8.contains)
  }

  /// The fields of each line.
  static func lines(of text: [UInt8], id: Int, from incarnation: Int, _ budget: LineBudget) -> [[UInt8]] {
    if fits(text, budget) { return [text] }
    // The other fields take up to 100 bytes, and base64 adds a third.
    let length: Int = max(1, budget.room(beside: frame + 100) / 4) * 3
    let count: Int = (text.count + length - 1) / length
    return (0..<count).map { index in
      var body = JSONWriter()
      body.field("from", incarnation)
      body.field("part", [id, index, count])
      body.field("data", Array(text[(index * length)...].prefix(length)).base64)
      return body.bytes
    }
  }

  /// Takes a part. Returns its message if no other part is missing.
  mutating func add(_ part: Message) throws(RPCError) -> Message? {
    let numbers: [Int] = try part.integers("part", in: [GossipMessage.times, 0..<Int.max, 1..<Int.max])
    let (key, index, count) = ([try part.integer("from"), numbers[0], numbers[2]], numbers[1], numbers[2])
    guard index < count, let data = [UInt8](base64: try part.string("data")) else {
      throw .malformedRequest("a part has an index below its count, and data in base64")
    }
    var parts = incomplete.firstIndex { $0.key == key }.map { incomplete.remove(at: $0).parts } ?? [:]
    parts[index] = data
    guard parts.count < count else {
      return try Message(fields: (0..<count).flatMap { parts[$0] ?? [] }, of: "a message in parts")
    }
    incomplete = incomplete.suffix(Self.mostIncomplete - 1) + [(key, parts)]
    return nil
  }
}
