import EddyHistory
import EddyNetwork
import EddyTraffic
import EddyWire

/// Gives each number and string of a message a place that is the same in all messages of its type, such as the `seq` of
/// any element of `updates`.
///
/// The elements of a list share one place, and each position of a tuple has its own. The lengths of the arrays in sample
/// messages tell the two apart.
final class MessageLayout {
  struct Place: Hashable {
    let type: String
    fileprivate let path: Int
    /// In a workload with keys, the path of the key that stands beside the value or above it.
    fileprivate var keyPath: Int?
  }

  private enum Step: Hashable {
    case field(String)
    /// A word that says what the rest of an object or a tuple means, such as the message's type.
    case tag(String)
    /// The keys of a map, and their content.
    case key, entry
    case position(Int)
    /// The scalars of a list, and its objects and arrays.
    case element, item
    /// A position in the tuples that a flat list consists of, as in `[seq, value, seq, value]`.
    case column(Int)
  }

  private struct Edge: Hashable {
    let parent: Int?
    let step: Step
  }

  /// The lengths that an array has had, other than 0.
  private struct Lengths {
    private(set) var range: ClosedRange<Int>
    private var commonDivisor: Int

    init(_ length: Int) { (range, commonDivisor) = (length...length, length) }

    mutating func add(_ length: Int) {
      range = min(range.lowerBound, length)...max(range.upperBound, length)
      var rest: Int = length
      while rest > 0 { (commonDivisor, rest) = (rest, commonDivisor % rest) }
    }

    /// The number of columns; nil if the array is no flat list of tuples.
    var width: Int? { range.count > 1 && (2...tupleLimit).contains(commonDivisor) ? commonDivisor : nil }

    /// The number of positions with a place of their own. A list may begin with some, as in `[origin, seq, value, value]`.
    var head: Int {
      guard range.lowerBound <= tupleLimit, width == nil else { return 0 }
      return range.count == 1 && range.lowerBound > 1 ? range.lowerBound : range.lowerBound - 1
    }
  }

  private typealias Key = (path: Int, text: String)
  private typealias Visitor = (_ path: Int, _ key: Key?, _ scalar: JSONValue) -> Void

  private static let tupleLimit: Int = 8
  private static let tagNames: [String] = ["type", "kind", "op"]
  /// Deeper in a body the same names may hold values.
  static let protocolKeys: Set<String> = ["type", "msg_id", "in_reply_to"]

  /// The keys that clients write; nil in a workload without keys.
  private let keys: Set<String>?
  /// The values that clients write, which are data also where they are the names of fields.
  private let values: Set<String>
  /// A path is an index in this array.
  private var edges: [Edge] = []
  private var paths: [Edge: Int] = [:]
  /// Those of the sample's arrays, by path.
  private var lengths: [Int: Lengths] = [:]
  private var isLearning: Bool = true

  init(samples: [MessageRecord], values: Set<String> = [], keys: Set<String>? = nil) {
    (self.values, self.keys) = (values, keys)
    for message in samples { visit(message) { _, _, _ in } }
    isLearning = false
  }

  /// Visits the numbers, the strings and the keys of maps in a body, except the protocol's. In a workload with keys, it
  /// visits each of them once for each key that it may belong to.
  func visit(_ message: MessageRecord, _ body: (Place, _ key: String?, _ scalar: JSONValue) -> Void) {
    guard case .object(let fields) = message.parsed.body else { return }
    let own: [(String, JSONValue)] = fields.filter { !Self.protocolKeys.contains($0.key) }.map {
      ($0.key, $0.value)
    }
    visit(fields: own, at: path(nil, .tag(message.type)), []) { path, key, scalar in
      body(Place(type: message.type, path: path, keyPath: key?.path), key?.text, scalar)
    }
  }

  /// Whether the place is that of the elements of a list.
  func isList(_ place: Place) -> Bool { edges[place.path].step == .element }

  /// Whether a place is a single field of the record that has the other place, or of a record around that one.
  func isField(_ place: Place, beside other: Place) -> Bool {
    ancestry(of: other.path).contains(record(around: place.path))
  }

  private func ancestry(of path: Int) -> some Sequence<Int> {
    sequence(first: path) { self.edges[$0].parent }
  }

  /// The path of the nearest map, list or tag above a path, or else the path itself if it may be part of a list.
  private func record(around path: Int) -> Int {
    guard let parent = edges[path].parent else { return path }
    switch edges[path].step {
    case .field: return record(around: parent)
    case .position: return lengths[parent]?.range.count == 1 ? record(around: parent) : path
    case .key, .entry: return parent
    case .tag, .element, .item, .column: return path
    }
  }

  private func path(_ parent: Int?, _ step: Step) -> Int {
    let edge = Edge(parent: parent, step: step)
    if let known = paths[edge] { return known }
    paths[edge] = edges.count
    edges.append(edge)
    return edges.count - 1
  }

  /// Whether a string is data, such as `"17"` or `"n2"`, and not a word of the program.
  private func isData(_ text: String) -> Bool {
    text.utf8.contains(where: \.isDigit) || values.contains(text)
      || keys?.contains(text) == true
  }

  private func tagged(_ parent: Int, with word: JSONValue?) -> Int {
    word?.text.flatMap { isData($0) ? nil : path(parent, .tag($0)) } ?? parent
  }

  private func key(_ value: JSONValue, at path: Int) -> Key? {
    guard let keys, let text = value.plainText, keys.contains(text) else { return nil }
    return (path, text)
  }

  private func visit(_ value: JSONValue, at path: Int, _ above: [Key], _ body: Visitor) {
    switch value {
    case .object(let fields): visit(fields: fields.map { ($0.key, $0.value) }, at: path, above, body)
    case .array(let elements): visit(elements: elements, at: path, above, body)
    case .null, .bool: break
    case .integer, .double, .string:
      if keys == nil { body(path, nil, value) }
      for key in above where key.path != path { body(path, key, value) }
    }
  }

  private func visit(fields: [(String, JSONValue)], at parent: Int, _ above: [Key], _ body: Visitor) {
    let object: Int = tagged(parent, with: fields.first { Self.tagNames.contains($0.0) }?.1)
    let paths: [Int] = fields.map { path(object, isData($0.0) ? .entry : .field($0.0)) }
    var context: [Key] = above
    for (field, path) in zip(fields, paths) where edges[path].step != .entry {
      if let key = key(field.1, at: path) { context.append(key) }
    }
    for ((name, value), child) in zip(fields, paths) {
      guard edges[child].step == .entry else {
        visit(value, at: child, context, body)
        continue
      }
      let namePath: Int = path(object, .key)
      visit(.string(name), at: namePath, context, body)
      visit(value, at: child, key(.string(name), at: namePath).map { context + [$0] } ?? context, body)
    }
  }

  private func visit(elements: [JSONValue], at parent: Int, _ above: [Key], _ body: Visitor) {
    guard let first = elements.first else { return }
    let array: Int = tagged(parent, with: first)
    if isLearning { lengths[array, default: Lengths(elements.count)].add(elements.count) }
    let seen: Lengths = lengths[array] ?? Lengths(elements.count)
    let (head, width): (Int, Int?) = (seen.head, seen.width)
    let (element, item): (Int, Int) = (path(array, .element), path(array, .item))
    func child(at index: Int) -> Int {
      // The arrays and objects in a list of them have no positions, which would depend on the sample.
      if elements[index].isContainer {
        return first.isContainer || index >= Self.tupleLimit ? item : path(array, .position(index))
      }
      if let width { return path(array, .column(index % width)) }
      return index < head ? path(array, .position(index)) : element
    }
    let context: [Key] =
      above + elements.indices.prefix(head).compactMap { key(elements[$0], at: child(at: $0)) }
    for index in elements.indices { visit(elements[index], at: child(at: index), context, body) }
  }
}

extension JSONValue {
  fileprivate var isContainer: Bool {
    switch self {
    case .array, .object: true
    default: false
    }
  }

  /// The content of a string or the text of a number; nil for other values.
  var plainText: String? {
    switch self {
    case .string(let text): text
    case .integer(let integer): String(integer)
    case .double: description
    default: nil
    }
  }

  /// The plain texts at any depth, in their order, without the names of fields.
  var plainTexts: [String] {
    switch self {
    case .array(let elements): elements.flatMap(\.plainTexts)
    case .object(let fields): fields.flatMap(\.value.plainTexts)
    default: plainText.map { [$0] } ?? []
    }
  }
}

extension RawJSON {
  /// The content of a string or the text of a number; nil for other values, which are too common or too large
  /// to search for.
  var plainText: String? {
    switch reader.peek() {
    case .string, .number: decoded().plainText
    default: nil
    }
  }
}
