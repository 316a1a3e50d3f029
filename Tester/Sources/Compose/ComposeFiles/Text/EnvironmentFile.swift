/// Reads `.env` and the files of `env_file`.
struct EnvironmentFile {
  private var rest: ArraySlice<UInt8>
  private var place: Place

  /// Adds the variables of a file to `values`. In its values `variables` count first, then `values` so far.
  ///
  /// - Parameter isRaw: Whether a value is all of its line, with quotes and dollar signs.
  static func read(
    _ path: String, namedAt origin: Place?, isRaw: Bool = false, variables: Variables,
    into values: inout [String: String]
  ) throws {
    let text = try variables.budget.text(of: path, namedAt: origin)
    // A line may end in CRLF or in CR.
    let lines = text.indices.compactMap { index -> UInt8? in
      text[index] != 13 ? text[index] : index + 1 < text.count && text[index + 1] == 10 ? nil : 10
    }
    var file = EnvironmentFile(rest: lines[...], place: Place(file: path, folder: "."))
    while let name = try file.name() {
      let place = file.place
      guard let sign = file.rest.first, sign != 10, sign != UInt8(ascii: "#") else {
        if let value = variables.use(name) { values[name] = value }
        continue
      }
      file.rest.removeFirst()
      let value =
        isRaw
        ? String(decoding: file.take { $0 != 10 }, as: UTF8.self)
        : try variables.substitute(file.template(), at: place, fallback: values)
      values[name] = value
      variables.notes.variables.append((name, value))
    }
  }

  @discardableResult
  private mutating func take(while condition: (UInt8) -> Bool) -> ArraySlice<UInt8> {
    let taken = rest.prefix(while: condition)
    rest.removeFirst(taken.count)
    place.line += taken.count { $0 == 10 }
    return taken
  }

  /// Reads up to the `=` of the next variable, or to the end of its line.
  private mutating func name() throws -> String? {
    take { $0.isBlank || $0 == 10 }
    while rest.first == UInt8(ascii: "#") {
      take { $0 != 10 }
      take { $0.isBlank || $0 == 10 }
    }
    guard !rest.isEmpty else { return nil }
    if rest.starts(with: "export".utf8), rest.dropFirst(6).first?.isBlank == true {
      rest.removeFirst(6)
      take(while: \.isBlank)
    }
    let name = take { $0.isInName || ".-[]".utf8.contains($0) }
    take(while: \.isBlank)
    guard !name.isEmpty, "=:#\n".utf8.contains(rest.first ?? 10) else {
      throw place.problem(
        "expected NAME=VALUE, where NAME contains only letters, digits, underscores, periods and hyphens")
    }
    return String(decoding: name, as: UTF8.self)
  }

  /// Reads a value, in which `$$` then stands for a dollar sign that is meant as it is.
  private mutating func template() throws -> String {
    take(while: \.isBlank)
    if let quote = rest.first, "\"'".utf8.contains(quote) { return try quoted(by: quote) }
    var line = take { $0 != 10 }
    let comment = line.indices.dropFirst().first {
      line[$0] == UInt8(ascii: "#") && line[$0 - 1] == UInt8(ascii: " ")
    }
    if let comment { line = line[..<comment] }
    while line.last?.isBlank == true { line.removeLast() }
    return String(decoding: line, as: UTF8.self)
  }

  private static let escapes: [Unicode.Scalar: String] = [
    "n": "\n", "r": "\r", "t": "\t", "a": "\u{7}", "b": "\u{8}", "f": "\u{C}", "v": "\u{B}", "\\": "\\",
    "$": "$$",
  ]

  private mutating func quoted(by quote: UInt8) throws -> String {
    let start = place
    let isLiteral = quote == UInt8(ascii: "'")
    var text: [UInt8] = []
    rest.removeFirst()
    while let byte = rest.popFirst() {
      // As in Docker Compose, the next variable may follow on the same line.
      if byte == quote { return String(decoding: text, as: UTF8.self) }
      if byte == 10 { place.line += 1 }
      let escaped = byte == UInt8(ascii: "\\") ? rest.first : nil
      if escaped == quote {
        text.append(rest.removeFirst())
      } else if let escaped, isLiteral, escaped == byte {
        text += [byte, rest.removeFirst()]
      } else if let escaped, !isLiteral, let meaning = Self.escapes[Unicode.Scalar(escaped)] {
        rest.removeFirst()
        text += meaning.utf8
      } else {
        text += isLiteral && byte == UInt8(ascii: "$") ? [byte, byte] : [byte]
      }
    }
    throw start.problem("unclosed quote")
  }
}
