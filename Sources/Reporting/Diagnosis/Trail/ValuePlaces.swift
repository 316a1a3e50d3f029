import EddyHistory
package import EddyNetwork
import EddyTiming
import EddyTraffic
package import EddyWire

/// Learns from a run which fields of the messages between nodes hold the values that clients add, and which hold other
/// numbers, such as the number of the message.
///
/// Only fields with a single number or text can be told apart; what is in an array or is a key counts as a value. A field
/// holds something else
/// - if a node sent in it what it could not know as a value: no client had told it, and no message, or
/// - if a type of message has a place for values, and this field is not where a node puts a new one.
///
/// In a workload with keys, a place is a pair of paths: that of a key, and that of a value. It holds values only if it has
/// told a node something new, unlike an offset in an acknowledgment.
package struct ValuePlaces {
  package struct Place: Hashable {
    var type: String
    /// The keys that lead to the field; nil for what is in an array or is a key.
    package var path: String?
  }

  package enum Meaning {
    case value, other
    /// It is no value, and no place is known that has values.
    case unclear
  }

  /// The keys that clients write; nil in a workload without keys.
  let keys: Set<String>?
  private var others: Set<Place> = []
  /// The places in which a message had a value that its receiver did not know.
  private var informative: Set<Place> = []
  /// The types of messages with a place where nodes put new values.
  private var typesWithValues: Set<String> = []

  /// The number of messages and of their bytes that are read.
  private static let limit = (messages: 2_000, bytes: 512 << 10)
  private static let passLimit = 5

  /// - Complexity: O(operations). It reads only the first messages.
  package init(_ recording: Recording, isKeyed: Bool = false) {
    let lesson = Lesson(recording, isKeyed: isKeyed, messages: Self.limit.messages, bytes: Self.limit.bytes)
    keys = lesson.keys
    // Fields found to hold no values do not count as a source of knowledge in the next pass, which may then find
    // others.
    for _ in 0..<Self.passLimit {
      let before = others.count
      study(lesson)
      if others.count == before { break }
    }
  }

  static func text(of value: String, key: String?) -> String { key.map { "\($0) \(value)" } ?? value }

  package func meaning(of place: Place) -> Meaning {
    if keys != nil {
      return others.contains(place) ? .other : informative.contains(place) ? .value : .unclear
    }
    if !others.contains(place) { return .value }
    return typesWithValues.isEmpty ? .unclear : .other
  }

  private mutating func study(_ lesson: Lesson) {
    var known: [String: Set<String>] = [:]
    /// By node and type: the values that the node has learnt since it last sent a message of the type.
    var news: [String: [String: Set<String>]] = [:]
    /// By type: the number of messages that were the first of their type after a node had learnt something; by place:
    /// the number of these that had something new there.
    var (chances, hits) = ([String: Int](), [Place: Int]())
    func learn(_ text: String, _ node: String) {
      guard known[node, default: []].insert(text).inserted else { return }
      for type in lesson.types { news[node, default: [:]][type, default: []].insert(text) }
    }
    for event in lesson.events {
      switch event.kind {
      case .told(let text): learn(text, event.node)
      case .received(let message):
        for (place, text) in lesson.texts[message] where !others.contains(place) { learn(text, event.node) }
      case .sent(let message, let receiver):
        let type = lesson.messageTypes[message]
        for (place, text) in lesson.texts[message]
        where place.path != nil && known[event.node]?.contains(text) != true { others.insert(place) }
        for (place, text) in lesson.texts[message] where known[receiver]?.contains(text) != true {
          informative.insert(place)
        }
        guard let new = news[event.node]?[type], !new.isEmpty else { continue }
        news[event.node]?[type] = []
        chances[type, default: 0] += 1
        for place in Set(lesson.texts[message].filter { new.contains($0.text) }.map(\.place)) {
          hits[place, default: 0] += 1
        }
      }
    }
    if keys == nil { judge(lesson, chances, hits) }
  }

  /// Three chances at least, because a small number may be a value by accident.
  private mutating func judge(_ lesson: Lesson, _ chances: [String: Int], _ hits: [Place: Int]) {
    typesWithValues = []
    // Any order: each place adds its own type.
    for (place, count) in hits
    where !others.contains(place) && count >= 3 && 2 * count >= chances[place.type]! {
      typesWithValues.insert(place.type)
    }
    // Any order: what is found is a set.
    for place in lesson.places where place.path != nil && typesWithValues.contains(place.type) {
      if 4 * (hits[place] ?? 0) < chances[place.type]! { others.insert(place) }
    }
  }
}

/// The first messages of a run and the values in them, with the events that show when nodes learnt the values.
private struct Lesson {
  struct Event {
    enum Kind {
      /// A client's request had this text as its value.
      case told(String)
      case received(Int)
      case sent(Int, receiver: String)

      /// The order at one instant: a node sends what it has just learnt.
      var rank: Int { if case .sent = self { 1 } else { 0 } }
    }

    var time: Instant
    var node: String
    var kind: Kind
  }

  private(set) var events: [Event] = []
  /// By message: its texts with their places.
  private(set) var texts: [[(place: ValuePlaces.Place, text: String)]] = []
  private(set) var messageTypes: [String] = []
  let types: [String]
  let places: Set<ValuePlaces.Place>
  let keys: Set<String>?

  init(_ recording: Recording, isKeyed: Bool, messages limit: Int, bytes: Int) {
    var written: Set<String> = []
    for operation in recording.history.clientEntries
    where operation.kind == .invoke && operation.function != "poll" {
      guard let node = operation.node else { continue }
      let items: [Accesses.Item] = isKeyed ? Accesses(operation.index, recording.history).writes : []
      written.formUnion(items.map(\.key))
      for case let text? in items.map({ ValuePlaces.text(of: $0.value, key: $0.key) }) + [
        operation.value?.plainText
      ] {
        events.append(Event(time: operation.time, node: node, kind: .told(text)))
      }
    }
    keys = isKeyed ? written : nil
    let nodes = Set(recording.nodes)
    var rest = bytes
    for message in recording.messages
    where nodes.contains(message.source) && nodes.contains(message.destination) {
      guard texts.count < limit, rest > 0 else { break }
      rest -= message.line.count
      events.append(
        Event(
          time: message.sent, node: message.source, kind: .sent(texts.count, receiver: message.destination)))
      for time in message.received {
        events.append(Event(time: time, node: message.destination, kind: .received(texts.count)))
      }
      messageTypes.append(message.type)
      var found: [(ValuePlaces.Place, String)] = []
      message.visitValues(ofKeys: keys) { found.append(($0, $1)) }
      texts.append(found)
    }
    types = messageTypes.uniqued()
    places = Set(texts.lazy.joined().map(\.place))
    events = events.enumerated().sorted { a, b in
      (a.element.time, a.element.kind.rank, a.offset) < (b.element.time, b.element.kind.rank, b.offset)
    }.map(\.element)
  }
}

// MARK: - Texts of messages

extension MessageRecord {
  /// Visits what may be a value, or a value of one of the keys.
  func visitValues(ofKeys keys: Set<String>?, _ body: (ValuePlaces.Place, String) -> Void) {
    guard let keys else { return visitPlainTexts(body) }
    parsed.body.visitItems(of: keys) {
      body(ValuePlaces.Place(type: type, path: $0), ValuePlaces.text(of: $1.value, key: $1.key))
    }
  }

  /// The numbers and strings in the fields of the body, without those of the protocol and of arrays.
  var fieldTexts: [String] {
    var texts: [String] = []
    visitPlainTexts { place, text in if place.path != nil { texts.append(text) } }
    return texts
  }

  /// Calls `body` with the plain text of every number, string and key of the body, and its place, except under the keys
  /// of the protocol.
  ///
  /// - Parameter takeArray: See ``JSONReader/visitPlainTexts(path:skipping:takingArrays:_:)``.
  package func visitPlainTexts(
    takingArrays takeArray: (inout JSONReader) -> Bool = { _ in false },
    _ body: (ValuePlaces.Place, String) -> Void
  ) {
    var reader = JSONReader(line)
    try? reader.visitBody(takingArrays: takeArray) { body(ValuePlaces.Place(type: type, path: $0), $1) }
  }
}

extension RawJSON {
  /// The content of a string or the text of a number; nil for other values, which are too common or too large
  /// to search for.
  var plainText: String? {
    switch reader.peek() {
    case .string: if case .string(let text) = decoded() { text } else { nil }
    case .number: description
    default: nil
    }
  }
}

extension JSONReader {
  /// The keys of a body that are the protocol's. Deeper in it the same names may hold values.
  static let protocolKeys: Set = ["type", "msg_id", "in_reply_to"]

  /// Reads a message's line, and visits the plain texts of its body.
  fileprivate mutating func visitBody(
    takingArrays takeArray: (inout JSONReader) -> Bool, _ body: (String?, String) -> Void
  ) throws(JSONError) {
    try beginObject()
    while let key = try nextKey() {
      guard key == "body" else {
        _ = try readRaw()
        continue
      }
      try visitPlainTexts(skipping: Self.protocolKeys, takingArrays: takeArray, body)
    }
  }

  /// Calls `body` with the plain text of every number, string and key, and with the keys that lead there: nil for a key and
  /// within an array.
  ///
  /// - Parameters:
  ///   - skipped: Keys of the outermost object that are left out with their values.
  ///   - takeArray: Called before each array that is in no other one. It may read the array and return true.
  mutating func visitPlainTexts(
    path: String? = "", skipping skipped: Set<String> = [],
    takingArrays takeArray: (inout JSONReader) -> Bool = { _ in false },
    _ body: (String?, String) -> Void
  ) throws(JSONError) {
    switch peek() {
    case .array:
      if path != nil, takeArray(&self) { return }
      try beginArray()
      while try nextElement() { try visitPlainTexts(path: nil, body) }
    case .object:
      try beginObject()
      while let key = try nextKey() {
        if skipped.contains(key) {
          _ = try readRaw()
        } else {
          body(nil, key)
          try visitPlainTexts(path: path.map { "\($0).\(key)" }, takingArrays: takeArray, body)
        }
      }
    case .string: body(path, try readString())
    case .number: body(path, try readRaw().description)
    case .null, .bool, nil: _ = try readRaw()
    }
  }
}
