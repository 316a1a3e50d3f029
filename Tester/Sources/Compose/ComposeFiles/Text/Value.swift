import EddyText

/// A node of a YAML file. A scalar is the text that is written: no number and no truth value is converted.
struct Value {
  enum Content {
    case null
    case text(String)
    case list([Value])
    /// In the order of the file. Each has a ``Value/key`` of its own.
    case map([Value])
  }

  var content: Content
  var place: Place
  /// The key that it stands under, or that its list stands under.
  var key = "the file"
  var keyPlace: Place
  /// Whether it takes the place of what it would be merged with: the tags `!override` and `!reset`.
  var replaces = false

  init(_ content: Content, at place: Place) { (self.content, self.place, keyPlace) = (content, place, place) }

  func with(_ content: Content) -> Value {
    var value = self
    value.content = content
    return value
  }

  func named(_ key: String) -> Value {
    var value = self
    value.key = key
    return value
  }

  var isNull: Bool { if case .null = content { true } else { false } }
  var isReset: Bool { replaces && isNull }
  var isList: Bool { if case .list = content { true } else { false } }
  var isMap: Bool { if case .map = content { true } else { false } }
  var scalar: String? { if case .text(let text) = content { text } else { nil } }

  /// The entry of a map, unless it is null. O(n).
  subscript(key: String) -> Value? {
    guard case .map(let entries) = content else { return nil }
    return entries.first { $0.key == key && !$0.isNull }
  }

  /// A problem with the value.
  func problem(_ sentence: String) -> Problem { place.problem(sentence) }

  func mismatch(_ expected: String) -> Problem {
    let found =
      switch content {
      case .null: "empty"
      case .text(let text): text.quoted
      case .list: "a list"
      case .map: "a map"
      }
    return (scalar == nil ? keyPlace : place).problem("\(key) must be \(expected), but is \(found)")
  }

  func text() throws -> String {
    guard let scalar else { throw mismatch(isMap ? "a string (quote it if it contains \": \")" : "a string") }
    return scalar
  }

  func flag() throws -> Bool {
    switch scalar?.lowercased() {
    case "true", "yes", "y", "on": true
    case "false", "no", "n", "off": false
    default: throw mismatch("true or false")
    }
  }

  func count() throws -> Int {
    guard let count = scalar.flatMap({ Int32($0) }), count >= 0 else {
      throw mismatch("a non-negative integer")
    }
    return Int(count)
  }

  /// The same map without an entry.
  func removing(_ key: String) -> Value {
    guard case .map(let entries) = content else { return self }
    return with(.map(entries.filter { $0.key != key }))
  }

  /// The same map with an entry in place of the entry that has its key.
  func setting(_ entry: Value) throws -> Value { with(.map(try removing(entry.key).entries() + [entry])) }

  /// A map entry at the same place.
  func entry(_ key: String, _ text: String) -> Value {
    var entry = with(.text(text)).named(key)
    entry.replaces = false
    return entry
  }

  /// The elements of a list; none if it is null.
  func items() throws -> [Value] {
    if isNull { return [] }
    guard case .list(let items) = content else { throw mismatch("a list") }
    return items.map { $0.named("an entry of \(key)") }
  }

  /// The elements of a list, or the value itself if it is text.
  func oneOrMore() throws -> [Value] { scalar == nil ? try items() : [self] }

  /// The entries of a map; none if it is null.
  func entries() throws -> [Value] {
    if isNull { return [] }
    guard case .map(let entries) = content else { throw mismatch("a map") }
    return entries
  }

  /// The entries of a map, or those that a list writes as `NAME=VALUE` or `NAME`. A later one of a name counts.
  func pairs() throws -> [Value] {
    if isNull || isMap { return try entries() }
    guard case .list = content else { throw mismatch("a map or a list") }
    return try items().map { item in
      let (name, value) = try item.text().cut(at: "=")
      return item.with(value.map(Content.text) ?? .null).named(name)
    }
  }

  /// Rejects the keys that are neither in `known` nor extensions.
  func allow(_ known: [String]) throws {
    let unknown = try entries().filter { !known.contains($0.key) && !$0.key.hasPrefix("x-") }.prefix(50).map {
      $0.keyPlace.problem(
        "unknown key \($0.key.quoted) in \(key)\(Spelling.advice(for: $0.key, among: known))")
    }
    guard var first = unknown.first else { return }
    first.others = Array(unknown.dropFirst())
    throw first
  }

  /// The entry that a map must have.
  func required(_ name: String) throws -> Value {
    guard let value = self[name] else { throw keyPlace.problem("\(key) is missing the required key \(name)") }
    return value
  }

  /// The refusal of a key that Compose has.
  func unsupported(_ reason: String) -> Problem { keyPlace.problem("\(key) is not supported: \(reason)") }
}

extension String {
  /// In quotes, on one line and not too long for a message.
  var quoted: String {
    let scalars = unicodeScalars.prefix(80).map { $0.value < 32 ? $0.escaped(asASCII: true) : String($0) }
    return "\"\(scalars.joined())\(unicodeScalars.dropFirst(80).isEmpty ? "" : "…")\""
  }

  /// What is before the first `separator`, and what is after it if there is one.
  func cut(at separator: Unicode.Scalar) -> (head: String, tail: String?) {
    guard let index = unicodeScalars.firstIndex(of: separator) else { return (self, nil) }
    return (String(unicodeScalars[..<index]), String(unicodeScalars[index...].dropFirst()))
  }

  /// Whether it can be the name of a host and of a file: letters, digits, `_`, `.` and `-`, first a letter or a digit.
  var isPlainName: Bool {
    guard let first = utf8.first, first.isLetter || first.isDigit else { return false }
    return utf8.count <= 200 && utf8.allSatisfy { $0.isInName || ".-".utf8.contains($0) }
  }
}

extension UInt8 {
  /// Whether it can be in the name of a variable.
  var isInName: Bool { isLetter || isDigit || self == UInt8(ascii: "_") }
  var isBlank: Bool { self == 32 || self == 9 }
}

extension [String] {
  /// The first few for a message.
  var listed: String { prefix(12).joined(separator: ", ") + (count > 12 ? " and \(count - 12) more" : "") }
}
