import EddyText

/// Splits the code of a POSIX shell or of Bash into words and operators. It drops comments, redirections and here-documents.
struct ShellLexer {
  enum Token: Equatable {
    /// Without its quotes. A substitution stays as it is written.
    case word(String)
    /// A newline is `;`.
    case symbol(String)
  }

  private static let symbols: [String] = ["&&", "||", ";;", "|&", ";", "|", "&", "(", ")"]
  private static let redirections: [String] = [
    "<<<", "<<-", "<<", "&>>", "&>", ">>", ">&", "<&", ">|", "<>", ">", "<",
  ]

  private var rest: ArraySlice<UInt8>
  /// The words that end the here-documents of the current line.
  private var delimiters: [String] = []

  /// O(length).
  static func tokens(of text: String) -> [Token] {
    var lexer: ShellLexer = ShellLexer(rest: Array(text.utf8)[...])
    var tokens: [Token] = []
    while !lexer.rest.isEmpty {
      if let token = lexer.next() { tokens.append(token) }
    }
    return tokens
  }

  /// Nil after skipping something else.
  private mutating func next() -> Token? {
    if skip(" ") || skip("\t") || skip("\r") || skip("\\\n") { return nil }
    if skip("\n") {
      skipDocuments()
      return .symbol(";")
    }
    if has("#") {
      rest = rest.drop { $0 != 0x0A }
      return nil
    }
    if has("((") || has("<(") || has(">(") { return .word(takeWord()) }
    let afterDescriptor: ArraySlice<UInt8> = rest.drop(while: \.isDigit)
    if let symbol = Self.redirections.first(where: { afterDescriptor.starts(with: $0.utf8) }) {
      rest = afterDescriptor.dropFirst(symbol.utf8.count).drop { $0 == 0x20 }
      let target: String = takeWord()
      if symbol == "<<" || symbol == "<<-" { delimiters.append(target) }
      return nil
    }
    for symbol in Self.symbols where skip(symbol) { return .symbol(symbol == "|&" ? "|" : symbol) }
    return .word(takeWord())
  }

  private func has(_ text: String) -> Bool { rest.starts(with: text.utf8) }

  private mutating func skip(_ text: String) -> Bool {
    guard has(text) else { return false }
    rest = rest.dropFirst(text.utf8.count)
    return true
  }

  private mutating func skipDocuments() {
    for delimiter in delimiters {
      while !rest.isEmpty {
        let line: ArraySlice<UInt8> = rest.prefix { $0 != 0x0A }
        rest = rest.dropFirst(line.count + 1)
        if line.drop(while: { $0 == 0x09 }).elementsEqual(delimiter.utf8) { break }
      }
    }
    delimiters = []
  }

  private mutating func takeWord() -> String {
    var word: [UInt8] = has("<(") || has(">(") ? [rest.removeFirst()] : []
    var isQuoted: Bool = false
    while let byte = rest.first {
      // Parentheses belong to a substitution, to arithmetic or to an array.
      let opensGroup: Bool = word.last.map { (isQuoted ? "$" : "$=<>").utf8.contains($0) } ?? has("((")
      if has("("), opensGroup {
        word += takeGroup()
      } else if skip("\\") {
        guard let escaped = rest.popFirst(), escaped != 0x0A else { continue }
        word += isQuoted && !#"$`"\"#.utf8.contains(escaped) ? [byte, escaped] : [escaped]
      } else if skip("\"") {
        isQuoted.toggle()
      } else if byte == UInt8(ascii: "`") || byte == UInt8(ascii: "'") && !isQuoted {
        let inside: ArraySlice<UInt8> = rest.dropFirst().prefix { $0 != byte }
        rest = rest.dropFirst(inside.count + 2)
        word += byte == UInt8(ascii: "`") ? "$(".utf8 + Array(inside) + ")".utf8 : Array(inside)
      } else if isQuoted || !" \t\r\n;&|()<>".utf8.contains(byte) {
        word.append(rest.removeFirst())
      } else {
        break
      }
    }
    return String(decoding: word, as: UTF8.self)
  }

  private mutating func takeGroup() -> ArraySlice<UInt8> {
    var depth: Int = 0
    let end: Int? = rest.firstIndex { (byte: UInt8) -> Bool in
      depth += byte == UInt8(ascii: "(") ? 1 : byte == UInt8(ascii: ")") ? -1 : 0
      return depth == 0
    }
    let group: ArraySlice<UInt8> = rest[...(end ?? rest.endIndex - 1)]
    rest = rest.dropFirst(group.count)
    return group
  }
}
