// Explanations as lines: one line per sentence, and quoted output below the sentence that introduces it.

extension String {
  /// The prefix of a line that quotes a program's output or the user's input.
  package static let quotePrefix = "| "

  /// The text followed by quoted lines. The console indents them, and the HTML report shows them as code.
  package func quoting(_ lines: some Sequence<String>) -> String {
    let quoted = lines.flatMap { $0.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline) }
    return ([self] + quoted.map { Self.quotePrefix + $0 }).joined(separator: "\n")
  }
}

extension StringProtocol {
  /// Compares bytes, because a combining mark after the prefix would form one character with its space.
  fileprivate var isQuotedLine: Bool { utf8.starts(with: String.quotePrefix.utf8) }

  /// The sentences of a line. A period inside quotes, backticks or brackets belongs to the user's text and ends nothing.
  package var sentences: [String] {
    var sentences: [String] = []
    var sentence = ""
    var quote: Character?
    var depth = 0
    var isEscaped = false
    for character in self {
      if character == " ", quote == nil, depth == 0, sentence.last == "." || sentence.last == "?" {
        sentences.append(sentence)
        sentence = ""
        continue
      }
      sentence.append(character)
      if let open = quote {
        if character == open, !isEscaped { quote = nil }
        isEscaped = open == "\"" && character == "\\" && !isEscaped
      } else if character == "\"" || character == "`" {
        quote = character
      } else if "([{".contains(character) {
        depth += 1
      } else if ")]}".contains(character), depth > 0 {
        depth -= 1
      }
    }
    return sentence.isEmpty ? sentences : sentences + [sentence]
  }
}

extension String {
  /// The text as console lines, with one line per sentence.
  ///
  /// Only prose is split. A line that is quoted or indented, or that ends without punctuation, shows the user's text.
  package var factLines: [String] {
    split(separator: "\n").flatMap { line in
      let isProse = !line.isQuotedLine && line.first != " " && line.last.map(".:?".contains) == true
      return isProse ? line.sentences : [String(line)]
    }
  }

  /// The text followed by more sentences. They begin on a new line if the text ends with a quoted line.
  package func continued(with sentences: [String]) -> String {
    sentences.filter { !$0.isEmpty }.reduce(self) { text, sentence in
      let endsWithQuote = text.split(separator: "\n").last?.isQuotedLine ?? false
      return text + (endsWithQuote ? "\n" : text.isEmpty ? "" : " ") + sentence
    }
  }

  /// The text as a block for the console: its first fact after a label, and the other facts indented below.
  package func block(after label: String) -> [String] {
    let lines = factLines
    return [label + (lines.first ?? "")] + lines.dropFirst().map { "  \($0)" }
  }
}

extension String {
  /// The first line that is not a quote, for places that have room for only one line. A final sentence that
  /// only introduces the omitted lines, such as "Its last output:", is dropped.
  package var firstUnquotedLine: String {
    let line = String(split(whereSeparator: \.isNewline).first { !$0.isQuotedLine } ?? "")
    guard line != self, line.hasSuffix(":"), let end = line.ranges(of: ". ").last else { return line }
    return String(line[...end.lowerBound])
  }
}
