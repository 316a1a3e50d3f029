/// The verb and the table of an SQL statement. Of nested or several statements, the first that changes rows counts.
struct SQLStatement {
  let verb: String
  let table: String?

  /// Such as `INSERT orders`.
  var label: String { table.map { "\(verb) \($0)" } ?? verb }

  /// Nil if the text has only comments.
  init?(_ text: String) {
    let words: [String] = Self.words(in: Array(text.utf8.prefix(8_000)))
    guard let first = words.first else { return nil }
    let change: Int? = words.indices.first { (index: Int) -> Bool in
      guard ["insert", "update", "delete", "merge"].contains(words[index]) else { return false }
      return index == 0 || !["for", "key", "on"].contains(words[index - 1])
    }
    let word: String = change.map { words[$0] } ?? (first == "with" ? "select" : first)
    var rest: ArraySlice<String> = words.dropFirst((change ?? 0) + 1)
    if change == nil { rest = word == "select" ? rest.drop(while: { $0 != "from" }) : [] }
    verb = word.uppercased()
    let name: String? = rest.first { !["into", "from", "only", "ignore"].contains($0) }
    table = name?.split(separator: ".").last.map { String($0) }
  }

  /// The names and keywords in lowercase, without comments and literals.
  private static func words(in bytes: [UInt8]) -> [String] {
    func isInName(_ byte: UInt8) -> Bool {
      let character = Character(Unicode.Scalar(byte))
      return byte >= 0x80 || character.isLetter || character.isNumber || "_.\"".utf8.contains(byte)
    }
    let brackets: [(open: String, close: String)] = [("--", "\n"), ("/*", "*/"), ("'", "'")]
    var words: [String] = []
    var rest: ArraySlice<UInt8> = bytes[...]
    while !rest.isEmpty {
      let name: ArraySlice<UInt8> = rest.prefix(while: isInName)
      let bracket = brackets.first { rest.starts(with: $0.open.utf8) }
      rest = rest.dropFirst(max(1, name.count))
      if let bracket {
        let end: Int = rest.firstRange(of: bracket.close.utf8)?.upperBound ?? rest.endIndex
        rest = rest[end...]
      } else if !name.isEmpty {
        let unquoted: [UInt8] = name.filter { $0 != 0x22 }
        words.append(String(decoding: unquoted, as: UTF8.self).lowercased())
      }
    }
    return words
  }
}
