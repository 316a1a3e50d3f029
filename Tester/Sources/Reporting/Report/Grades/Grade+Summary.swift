import EddyHistory

/// The table of points, followed by the reasons for lost points.
extension [Grade] {
  /// As for a comment on a pull request. Names and reasons contain students' text, so they are code spans: backslashes
  /// would prevent neither autolinks nor mentions.
  package var markdown: String {
    summary(
      literal: \.markdownLiteral,
      // Parsers disagree on whether a backslash before an escaped bar cancels the escape.
      cell: {
        $0.markdownLiteral.replacingBytes("\\|", with: "\\x5c|").replacingBytes("|", with: "\\|")
      })
  }

  /// The same without Markdown's escapes.
  package var consoleText: String { summary(literal: \.visibleOnOneLine, cell: \.visibleOnOneLine) }

  private func summary(literal: (String) -> String, cell: (String) -> String) -> String {
    let names = challenges
    let head = ["submission", "points"] + names.map(cell)
    let rows = map { grade in [cell(grade.submission), grade.score] + names.map { grade.tally(of: $0).text } }
    let table = ([head, head.map { _ in "---" }] + rows).map { "| \($0.joined(separator: " | ")) |" }
    let problems = flatMap { grade in
      // One failure can cost both parts of a Raft step, or all steps.
      var shown: Set<String?> = []
      let failed = grade.runs.filter {
        $0.problem != nil && ($0.seed != nil || shown.insert($0.problem).inserted)
      }
      return failed.prefix(10).map { run in
        let reason = (run.problem ?? "").withInlineReason.shortened(to: 400)
        return "- \(literal(grade.submission)), \(literal(run.title)): \(literal(reason))"
      }
    }
    return (table + (problems.isEmpty ? [] : [""] + problems)).joined(separator: "\n") + "\n"
  }
}

// These work on bytes and scalars, because a combining mark after punctuation would form one character with it.
extension String {
  /// The text with control characters written out, such as `\u{1b}`. Line feeds stay, and tabs become spaces.
  var visible: String {
    unicodeScalars.reduce(into: "") { text, scalar in
      let isControl =
        [.control, .lineSeparator, .paragraphSeparator].contains(scalar.properties.generalCategory)
        || scalar.changesDirection
      if isControl, scalar != "\n" {
        text += scalar == "\t" ? " " : "\\u{\(String(scalar.value, radix: 16))}"
      } else {
        text.unicodeScalars.append(scalar)
      }
    }
  }

  var visibleOnOneLine: String { visible.replacingBytes("\n", with: " ") }

  func replacingBytes(_ old: String, with new: String) -> String {
    String(decoding: Array(utf8).replacing(old.utf8, with: new.utf8), as: UTF8.self)
  }

  /// Markdown that shows the text as it is: plain words, or else a code span.
  fileprivate var markdownLiteral: String {
    let text = visibleOnOneLine
    let isPlain = text.unicodeScalars.enumerated().allSatisfy { index, scalar in
      scalar.properties.isAlphabetic || ("0"..."9").contains(scalar)
        || index > 0 && " ,-".unicodeScalars.contains(scalar)
    }
    if isPlain { return text }
    let longestRun = text.utf8.split { $0 != UInt8(ascii: "`") }.map(\.count).max() ?? 0
    let fence = String(repeating: "`", count: longestRun + 1)
    return longestRun == 0 ? "`\(text)`" : "\(fence) \(text) \(fence)"
  }
}
