import EddyNode
import EddyTiming

/// A part of the text of a message that is longer than a line, such as one that names very many origins.
///
///     {"type": "gossip", "incarnation": 81726, "fragment": [12, 0, 3], "data": "ImluY2FybmF0aW9uIjo4"}
///
/// `fragment` has the number of the message, ``index`` and ``count``. `data` is in base64.
struct Fragment {
  /// The bytes of a fragment's fields beside its data, at most.
  static let overhead = 80

  /// The message that a fragment belongs to.
  struct Whole: Hashable {
    var sender: Origin
    var number: Int
    /// The number of its fragments.
    var count: Int
  }

  var whole: Whole
  var index: Int
  var data: [UInt8]

  /// Cuts the text of a message's fields into fragments whose data takes at most `room` bytes.
  static func cut(_ text: [UInt8], room: Int, sender: Origin, number: Int) -> [Fragment] {
    let length = max(1, room / 4) * 3
    let whole = Whole(sender: sender, number: number, count: (text.count + length - 1) / length)
    return (0..<whole.count).map {
      Fragment(whole: whole, index: $0, data: Array(text.dropFirst($0 * length).prefix(length)))
    }
  }
}

extension Fragment {
  init(_ message: Message, from peer: Int) throws(RPCError) {
    let numbers = try message.integers("fragment", in: Array(repeating: GossipLog.numbers, count: 3))
    guard numbers[1] < numbers[2], let data = [UInt8](base64: try message.string("data")) else {
      throw .malformedRequest("a fragment must be one of those of its message, with data in base64")
    }
    let sender = Origin(
      node: peer, incarnation: try message.integer("incarnation", in: GossipMessage.incarnations))
    self.init(
      whole: Whole(sender: sender, number: numbers[0], count: numbers[2]), index: numbers[1], data: data)
  }

  func write(to body: inout JSONWriter) {
    body.field("incarnation", whole.sender.incarnation)
    body.field("fragment", [whole.number, index, whole.count])
    body.field("data", data.base64)
  }
}

/// The fragments of messages that are not whole yet. A message of which one is lost is lost.
struct FragmentBuffer {
  /// The time for which a message waits for its next fragment.
  private static let lifetime = Duration.seconds(10)

  private var messages: [Fragment.Whole: (parts: [Int: [UInt8]], lastHeard: Instant)] = [:]

  /// Takes a fragment. Returns the text of its message if it was the last one missing.
  mutating func add(_ fragment: Fragment, at now: Instant) -> [UInt8]? {
    var parts = messages.removeValue(forKey: fragment.whole)?.parts ?? [:]
    parts[fragment.index] = fragment.data
    guard parts.count < fragment.whole.count else { return (0..<parts.count).flatMap { parts[$0] ?? [] } }
    messages[fragment.whole] = (parts, now)
    return nil
  }

  /// Drops the messages whose fragments have stopped coming.
  mutating func expire(at now: Instant) {
    guard !messages.isEmpty else { return }
    messages = messages.filter { now - $0.value.lastHeard <= Self.lifetime }
  }
}
