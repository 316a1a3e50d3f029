/// The verb and the table of an SQL statement. Of nested or several statements, the first with the greatest effect counts.
struct SQLStatement {
  private static let setup: [Substring] =
    "BEGIN CLOSE DEALLOCATE DISCARD RELEASE RESET SAVEPOINT SET SHOW START UNLISTEN".split(separator: " ")
  private static let reads: [Substring] = "COMMIT DECLARE END FETCH ROLLBACK SELECT".split(separator: " ")

  let verb: String
  let table: String?

  /// Such as `INSERT orders`.
  var label: String { table.map { "\(verb) \($0)" } ?? verb }
  var isCommit: Bool { verb == "COMMIT" || verb == "END" }
  /// Whether a commit changes anything depends on its transaction.
  var effect: TCPCall.Effect {
    Self.setup.contains(verb[...]) ? .setup : Self.reads.contains(verb[...]) ? .read : .change
  }

  /// Nil if the text has only comments.
  init?(_ text: String) {
    let all: [SQLStatement] = Self.words(in: Array(text.utf8)).split(separator: ";").map {
      SQLStatement(words: Array($0))
    }
    guard
      let main = all.first(where: { $0.effect == .change }) ?? all.first(where: \.isCommit)
        ?? all.first(where: { $0.effect == .read }) ?? all.first
    else { return nil }
    self = main
  }

  private init(words: [String]) {
    let first: String = words[0]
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

  /// The names, keywords and semicolons in lowercase, without comments and literals.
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
      if rest.first == UInt8(ascii: ";") { words.append(";") }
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
