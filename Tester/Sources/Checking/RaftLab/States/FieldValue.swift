import EddyText

/// Finds where the value of a field ends in a state line, as different languages print values.
enum FieldValue {
  typealias Text = ArraySlice<UInt8>

  /// A quote inside a JSON message.
  private static let escapedQuote: Text = ArraySlice(#"\""#.utf8)

  /// A value in quotes or brackets, or else up to the next separator. A comma before a digit continues a list.
  static func plain(atStartOf text: Text, isList: Bool) -> Text {
    // As Rust prints an optional value.
    let text = text.starts(with: "Some(".utf8) ? text.dropFirst(5) : text
    if text.first == UInt8(ascii: "[") { return text.dropFirst().prefix { $0 != UInt8(ascii: "]") } }
    if text.first?.isQuote == true {
      // The quote ends the JSON string that holds the fields.
      if text.dropFirst().first.map("},".utf8.contains) ?? true { return text.prefix(0) }
      return text[..<closingQuote(of: text)].dropFirst()
    }
    if text.starts(with: escapedQuote) { return text[..<closingEscapedQuote(of: text)].dropFirst(2) }
    var end = text.startIndex
    while end < text.endIndex, !text[end].endsValue {
      if text[end] == UInt8(ascii: ",") {
        let next = text[(end + 1)...].drop { $0 == UInt8(ascii: " ") }
        guard isList, next.first?.isDigit == true else { break }
        end = next.startIndex
      }
      end += 1
    }
    // The value may end a sentence or a prefix.
    if end > text.startIndex, ":.".utf8.contains(text[end - 1]) { end -= 1 }
    return text[..<end]
  }

  /// Whether the text starts with a collection, such as `{"k": [1, 2]}`, `map[k:1]` or `Store { k: 1 }`.
  static func isCollection(_ text: Text) -> Bool { brackets(in: text).first?.opensBracket == true }

  /// The collection with its type's name; nil if the text ends before the collection does.
  static func collection(atStartOf text: Text) -> Text? {
    let brackets = brackets(in: text)
    // Go prints strings without quotes, so an apostrophe may have no partner.
    let end = end(ofBrackets: brackets, skipsStrings: true) ?? end(ofBrackets: brackets, skipsStrings: false)
    return end.map { text[..<$0] }
  }

  /// The text after the name of a type.
  private static func brackets(in text: Text) -> Text {
    let name = text.prefix { $0.isInName || "&%".utf8.contains($0) }
    let afterName = text[name.endIndex...]
    // Rust and Node.js print a space after the type, as in `Store { k: 1 }` and `Map(1) { 1 => 2 }`.
    let isType = name.first?.isUppercase == true && !isUppercaseChecksum(name)
    let bareObject = "[Object: null prototype]".utf8
    let body =
      text.starts(with: bareObject)
      ? text.dropFirst(bareObject.count)
      : isType ? afterName.drop { $0.isDigit || "()".utf8.contains($0) } : []
    // A long collection continues on the next line, whose line break is escaped in a JSON message.
    let isWrapped = body.elementsEqual(" {".utf8) || body.starts(with: #" {\n"#.utf8)
    return body.starts(with: " { ".utf8) || isWrapped ? body.dropFirst() : afterName
  }

  /// Whether a word is a checksum, such as `AB12` or `FA`, and not a type, such as `KV` or `FSM`.
  private static func isUppercaseChecksum(_ word: Text) -> Bool {
    guard word.allSatisfy({ $0.isUppercase || !$0.isLetter }) else { return false }
    return word.contains(where: \.isDigit) || word.allSatisfy("ABCDEF".utf8.contains)
  }

  /// The index after the bracket that closes the first byte.
  private static func end(ofBrackets text: Text, skipsStrings: Bool) -> Int? {
    var (index, depth) = (text.startIndex, 0)
    while index < text.endIndex {
      if text[index].opensBracket { depth += 1 }
      if text[index].closesBracket { depth -= 1 }
      if depth == 0 { return index + 1 }
      if skipsStrings, text[index].isQuote { index = closingQuote(of: text[index...]) }
      if skipsStrings, text[index...].starts(with: escapedQuote) {
        index = closingEscapedQuote(of: text[index...])
      }
      index += text[index...].first == UInt8(ascii: "\\") ? 2 : 1
    }
    return nil
  }

  /// The index of the quote that closes the first byte, or else the end of the text. A backslash escapes a quote.
  private static func closingQuote(of text: Text) -> Int {
    var index = text.startIndex + 1
    while index < text.endIndex, text[index] != text.first {
      index += text[index] == UInt8(ascii: "\\") ? 2 : 1
    }
    return min(index, text.endIndex)
  }

  /// Like ``closingQuote(of:)``, for a string inside a JSON message, in which every quote and backslash is escaped.
  private static func closingEscapedQuote(of text: Text) -> Int {
    var rest = text.dropFirst(2)
    func dropCharacter() { rest = rest.dropFirst(rest.first == UInt8(ascii: "\\") ? 2 : 1) }
    while !rest.isEmpty, !rest.starts(with: escapedQuote) {
      if rest.starts(with: #"\\"#.utf8) { dropCharacter() }
      dropCharacter()
    }
    return rest.startIndex
  }
}

extension UInt8 {
  fileprivate var isUppercase: Bool { self &- UInt8(ascii: "A") < 26 }
  fileprivate var isQuote: Bool { "\"'".utf8.contains(self) }
  fileprivate var opensBracket: Bool { "{[(".utf8.contains(self) }
  fileprivate var closesBracket: Bool { "}])".utf8.contains(self) }

  fileprivate var endsValue: Bool {
    !isLetter && !isDigit && (self <= UInt8(ascii: " ") || "\"';)]}|\\".utf8.contains(self))
  }
}
