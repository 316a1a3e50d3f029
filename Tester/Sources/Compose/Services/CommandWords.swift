/// A command that is written as a string, split into words as Docker Compose splits it.
///
/// That differs from a shell. Outside of single quotes, a backslash escapes any character, and `\n` and `\t` are a line
/// break and a tab. `$(…)` and backticks stay in their word. The command ends at an unquoted shell operator.
package struct CommandWords {
  package private(set) var words: [String] = []
  /// The operator at which the command ends early.
  package private(set) var shellOperator: Unicode.Scalar?

  private var word: String.UnicodeScalarView?

  /// Nil if a quote is not closed.
  package init?(_ text: String) {
    var rest = text.unicodeScalars[...]
    // The character that ends the current quotation or substitution.
    var closer: Unicode.Scalar?
    while let next = rest.popFirst() {
      switch (next, closer) {
      case ("\\", _) where closer != "'":
        guard let escaped = rest.popFirst() else { return nil }
        append(escaped == "n" ? "\n" : escaped == "t" ? "\t" : escaped)
      case ("'", "'"), ("\"", "\""): closer = nil
      case ("'", nil), ("\"", nil):
        closer = next
        word = word ?? String.UnicodeScalarView()
      case ("`", "`"), (")", ")"):
        closer = nil
        append(next)
      case ("`", nil):
        closer = next
        append(next)
      case ("(", nil) where word?.last == "$":
        closer = ")"
        append(next)
      case (" ", nil), ("\t", nil), ("\n", nil), ("\r", nil): endWord()
      case (";", nil), ("&", nil), ("|", nil), ("<", nil), (">", nil):
        // The 2 of `2>file` belongs to the operator.
        if next == ">", word?.allSatisfy({ $0 >= "0" && $0 <= "9" }) == true { word = nil }
        shellOperator = next
        rest.removeAll()
      default: append(next)
      }
    }
    guard closer == nil else { return nil }
    endWord()
  }

  private mutating func append(_ character: Unicode.Scalar) {
    if word == nil { word = String.UnicodeScalarView() }
    word?.append(character)
  }

  private mutating func endWord() { if let word = word.take() { words.append(String(word)) } }
}
