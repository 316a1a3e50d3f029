import EddyNode
import EddyRaft

/// Entries that travel in parts, as far as they have arrived.
///
/// No node accepts a command that is too long for a line. But a disk may hold one that was accepted when lines were
/// longer. Its append is sent once for each part. The parts of all attempts add up, so loss only delays it.
struct EntryParts {
  /// `"part": [index, count], "data": base64` of the entry's JSON.
  struct Part {
    var index: Int
    var count: Int
    var bytes: [UInt8]

    func write(to body: inout JSONWriter) {
      body.field("part", [index, count])
      body.field("data", bytes.base64)
    }
  }

  /// The leader of a term has one entry after a place.
  private struct Key: Equatable {
    var term: Int
    var previous: Position
    var route: RaftMessage.Route?
    var count: Int
  }

  /// The parts of each entry by their indices; the oldest entry first.
  private var begun: [(key: Key, parts: [Int: [UInt8]])] = []

  /// The maximum number of entries that are begun: several times what a leader has under way.
  private static let capacity = 32

  /// An entry in parts of at most `limit` bytes.
  static func cut(_ entry: Entry, limit: Int) -> [Part] {
    var writer = JSONWriter()
    writer.value(entry)
    let bytes = writer.bytes
    let count = (bytes.count - 1) / limit + 1
    return (0..<count).map {
      Part(index: $0, count: count, bytes: Array(bytes[($0 * limit)...].prefix(limit)))
    }
  }

  /// Takes a part that has come with an append. If it is the last one missing, gives the append its entry and returns true.
  mutating func complete(_ message: inout RaftMessage, with part: Part) throws(RPCError) -> Bool {
    guard case .append(var append) = message.body else { return false }
    let key = Key(term: message.term, previous: append.previous, route: message.route, count: part.count)
    if !begun.contains(where: { $0.key == key }) {
      if begun.count == Self.capacity { begun.removeFirst() }
      begun.append((key, [:]))
    }
    let place = begun.firstIndex { $0.key == key }!
    begun[place].parts[part.index] = part.bytes
    guard begun[place].parts.count == part.count else { return false }
    let whole = begun.remove(at: place).parts
    var reader = JSONReader((0..<part.count).flatMap { whole[$0]! })
    do throws(JSONError) {
      append.entries = [try Entry(reading: &reader)]
      try reader.finish()
    } catch {
      throw .malformedRequest("the parts are no entry: \(error)")
    }
    message.body = .append(append)
    return true
  }
}

extension EntryParts.Part {
  init(_ message: Message) throws(RPCError) {
    let numbers = try message.integers("part", in: [0..<Int.max, 1..<Int.max])
    guard numbers[0] < numbers[1], let bytes = [UInt8](base64: try message.string("data")) else {
      throw .malformedRequest("a part has an index below its count, and data in base64")
    }
    self.init(index: numbers[0], count: numbers[1], bytes: bytes)
  }
}
