import EddyHistory

/// Consecutive lines of a text that are either all quoted program output or all Eddy's own words.
struct TextBlock: Equatable {
  /// The lines, without `String.quotePrefix`.
  var text: String
  var isQuote: Bool

  /// Splits a text into blocks.
  ///
  /// - Complexity: O(length).
  static func all(in text: String) -> [TextBlock] {
    // Bytes are compared because a combining mark after the prefix would form one character with its space.
    let prefix = Array(String.quotePrefix.utf8)
    let bytes = Array(text.utf8)
    var blocks: [TextBlock] = []
    for line in bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false) {
      let isQuote = line.starts(with: prefix)
      let content = String(decoding: line.dropFirst(isQuote ? prefix.count : 0), as: UTF8.self)
      if let last = blocks.indices.last, blocks[last].isQuote == isQuote {
        blocks[last].text += "\n" + content
      } else if isQuote || !content.isEmpty {
        blocks.append(TextBlock(text: content, isQuote: isQuote))
      }
    }
    return blocks
  }

  /// The panic or exception in a quote, or else its last lines.
  func crashReason(orLast count: Int) -> [String] {
    let lines: [String] = text.split(separator: "\n").map(String.init)
    return CrashLogLines.reason(inQuote: lines) ?? lines.suffix(count)
  }
}

extension String {
  /// The text without the lines that quote a program's output.
  var withoutQuotedLines: String {
    TextBlock.all(in: self).filter { !$0.isQuote }.map(\.text).joined(separator: "\n")
  }

  /// Whether the quoted lines are the table of a finding on Raft, which follows a question, and not a program's output.
  private var quotesRaftTable: Bool {
    let sentences = TextBlock.all(in: self).first { !$0.isQuote }?.text.factLines ?? []
    return sentences.last?.hasSuffix(":") == false && sentences.suffix(2).contains { $0.hasSuffix("?") }
  }

  /// The panic or exception in the first quote, or else its last line; nil if there is no quote.
  private var quotedReason: String? {
    guard !quotesRaftTable else { return nil }
    let quote = TextBlock.all(in: self).first(where: \.isQuote)
    let lines: [String] = quote?.crashReason(orLast: 1) ?? []
    return lines.isEmpty
      ? nil : "Output: " + lines.map { $0.drop(while: \.isWhitespace) }.joined(separator: " ")
  }

  /// ``firstUnquotedLine`` with the reason that the quoted output gives, for the summary of a CI system.
  var headline: String { quotedReason.map { "\(firstUnquotedLine.asSentence) \($0)" } ?? firstUnquotedLine }

  private var asSentence: String { hasSuffix(".") || hasSuffix(":") ? self : self + "." }

  /// All of Eddy's sentences on one line, with the reason that the quoted output gives instead of the quotes.
  var withInlineReason: String {
    guard let quotedReason else { return quotesRaftTable ? withoutQuotedLines : self }
    let sentences = withoutQuotedLines.factLines.filter { !$0.hasSuffix(":") }
    return (sentences.map(\.asSentence) + [quotedReason]).joined(separator: " ")
  }
}

extension Markup {
  /// Writes a text as paragraphs, and its quoted lines as preformatted blocks.
  ///
  /// - Parameters:
  ///   - attributes: The attributes of each paragraph.
  ///   - label: Bold text at the start of the first paragraph.
  ///   - hasLinks: Whether references such as "operation 17" become links. They never do in quoted lines.
  mutating func paragraphs(
    _ text: String, _ attributes: Attributes = [:], label: String? = nil, hasLinks: Bool = false
  ) {
    var blocks = TextBlock.all(in: text)
    if label != nil, blocks.first?.isQuote != false {
      blocks.insert(TextBlock(text: "", isQuote: false), at: 0)
    }
    for (index, block) in blocks.enumerated() {
      if block.isQuote {
        writeBlock(block, hasLinks: false)
        continue
      }
      element("p", attributes) { paragraph in
        if index == 0, let label { paragraph.element("b", text: label) }
        paragraph.writeBlock(block, hasLinks: hasLinks)
      }
    }
  }

  /// Writes a text directly into the current element, and its quoted lines as preformatted blocks.
  mutating func lines(_ text: String, hasLinks: Bool) {
    for block in TextBlock.all(in: text) { writeBlock(block, hasLinks: hasLinks) }
  }

  private mutating func writeBlock(_ block: TextBlock, hasLinks: Bool) {
    if block.isQuote {
      element("pre", ["class": "quote"], text: block.text)
    } else if hasLinks {
      ReferenceText(block.text).write(to: &self)
    } else {
      text(block.text)
    }
  }
}
