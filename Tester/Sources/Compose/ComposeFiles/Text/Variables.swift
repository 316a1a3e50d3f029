import EddyText

/// The variables of a Compose file, and their substitution in text.
struct Variables {
  var values: [String: String]
  let budget: Budget
  let notes: Notes

  /// The value of a variable that the project depends on.
  func use(_ name: String) -> String? {
    notes.use(name)
    return values[name]
  }

  /// A value with all texts in it substituted. Keys stay as they are.
  func substitute(_ value: Value) throws -> Value {
    switch value.content {
    case .null: value
    case .text(let text):
      value.with(
        .text(
          try notes.problems.attempt(substituting: text) { try substitute(text, at: value.place) } ?? text))
    case .list(let items): value.with(.list(try items.map(substitute)))
    case .map(let entries): value.with(.map(try entries.map(substitute)))
    }
  }

  /// - Parameter fallback: Has the variables that ``values`` lacks.
  func substitute(_ text: String, at place: Place, fallback: [String: String] = [:]) throws -> String {
    guard text.utf8.contains(UInt8(ascii: "$")) else { return text }
    var substitution = Substitution(
      variables: self, fallback: fallback, place: place, rest: Array(text.utf8)[...])
    return String(decoding: try substitution.text(depth: 0, isUsed: true), as: UTF8.self)
  }
}

/// Reads a text once, from left to right.
private struct Substitution {
  let variables: Variables
  let fallback: [String: String]
  let place: Place
  var rest: ArraySlice<UInt8>

  private mutating func skip(_ character: Unicode.Scalar) -> Bool {
    guard rest.first == UInt8(ascii: character) else { return false }
    rest.removeFirst()
    return true
  }

  private mutating func name() -> String? {
    let name = rest.prefix(while: \.isInName)
    guard let first = name.first, !first.isDigit else { return nil }
    rest.removeFirst(name.count)
    return String(decoding: name, as: UTF8.self)
  }

  /// Reads to the end, or within `${`, to behind its `}`. A part that is not used misses no variable.
  mutating func text(depth: Int, isUsed: Bool) throws -> [UInt8] {
    guard depth <= Budget.depth else {
      throw place.problem("${…} is nested more than \(Budget.depth) levels deep")
    }
    var result: [UInt8] = []
    var braces = 0
    while let byte = rest.popFirst() {
      if byte != UInt8(ascii: "$") || skip("$") {
        if byte == UInt8(ascii: "{") {
          braces += 1
        } else if byte == UInt8(ascii: "}"), depth > 0 {
          if braces == 0 { return result }
          braces -= 1
        }
        result.append(byte)
      } else if skip("{") {
        result += try braced(depth: depth, isUsed: isUsed)
      } else if let name = name() {
        result += try plain(name, isUsed: isUsed)
      } else {
        result.append(byte)
      }
    }
    guard depth == 0 else { throw place.problem("${ has no closing }. Write $$ for a literal dollar sign") }
    return result
  }

  private func value(of name: String) -> String? { variables.use(name) ?? fallback[name] }

  private func plain(_ name: String, isUsed: Bool) throws -> [UInt8] {
    guard isUsed else { return [] }
    guard let value = value(of: name) else {
      variables.notes.miss(name, at: place)
      return []
    }
    try variables.budget.spend(value.utf8.count, at: place)
    return Array(value.utf8)
  }

  /// Reads what follows `${`.
  private mutating func braced(depth: Int, isUsed: Bool) throws -> [UInt8] {
    let written = rest
    let name = name()
    if let name, skip("}") { return try plain(name, isUsed: isUsed) }
    let needsText = skip(":")
    guard let name, let sign = rest.popFirst(), "-+?".utf8.contains(sign) else {
      let end = written.firstIndex(of: UInt8(ascii: "}")).map { $0 + 1 } ?? written.endIndex
      let form = "${" + String(decoding: written[..<end], as: UTF8.self)
      throw place.problem(
        "invalid variable substitution \(form.quoted). To pass it to a shell, write $$ instead of $")
    }
    let isSet = value(of: name).map { !needsText || !$0.isEmpty } ?? false
    let isAlternative = sign == UInt8(ascii: "+")
    let other = try text(depth: depth + 1, isUsed: isUsed && isSet == isAlternative)
    if isAlternative { return isSet ? other : [] }
    if isSet { return try plain(name, isUsed: isUsed) }
    guard isUsed, sign == UInt8(ascii: "?") else { return other }
    let reason = other.isEmpty ? "" : ": " + String(decoding: other, as: UTF8.self)
    throw place.problem(
      "environment variable \(name) is \(value(of: name) == nil ? "not set" : "empty")\(reason)")
  }
}
