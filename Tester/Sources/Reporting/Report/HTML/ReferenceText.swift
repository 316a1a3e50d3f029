/// A sentence of an anomaly, with links to the operations, messages and faults that it names by their numbers:
/// "operation 17", "message 1042", "fault 0", and to losses of power. What stands in double quotes is a value, and names nothing.
struct ReferenceText {
  struct Part: Equatable {
    var text: String
    /// The link's target on the page, such as `#op-17`; nil for plain text.
    var target: String?
  }

  private static let targets = ["operation": "op", "message": "m", "fault": "fault"]
  /// The entries of a record, which are links only in parentheses: programs use these words too.
  /// Runs that earlier versions stored say "exit" for "record".
  private static let entries = ["event": "event", "command": "command", "record": "exit", "exit": "exit"]

  /// The words before the time of a loss of power.
  private static let lossPrefix = NodeDisk.lossPrefix

  private(set) var parts: [Part] = []

  /// - Complexity: O(length).
  init(_ text: String) {
    var plain = ""
    var rest = text[...]
    while !rest.isEmpty {
      if rest.first == "\"" {
        let quoted = Self.quotation(rest)
        plain += quoted
        rest = rest[quoted.endIndex...]
        continue
      }
      if let loss = Self.loss(rest) {
        parts += (plain.isEmpty ? [] : [Part(text: plain)]) + [loss]
        plain = ""
        rest = rest.dropFirst(loss.text.count)
        continue
      }
      let word = rest.prefix { $0.isLetter }
      guard !word.isEmpty else {
        plain.append(rest.removeFirst())
        continue
      }
      rest = rest.dropFirst(word.count)
      let number = rest.first == " " ? rest.dropFirst().prefix { $0.isASCII && $0.isNumber } : ""
      let isEnclosed = plain.last == "(" && rest.dropFirst(number.count + 1).first == ")"
      if let kind = Self.targets[String(word)] ?? (isEnclosed ? Self.entries[String(word)] : nil),
        !number.isEmpty
      {
        if !plain.isEmpty { parts.append(Part(text: plain)) }
        plain = ""
        parts.append(Part(text: "\(word) \(number)", target: "#\(kind)-\(number)"))
        rest = rest.dropFirst(number.count + 1)
      } else {
        plain += word
      }
    }
    if !plain.isEmpty { parts.append(Part(text: plain)) }
  }

  /// The loss of power with which a text begins; nil if there is none.
  private static func loss(_ text: Substring) -> Part? {
    guard text.hasPrefix(lossPrefix) else { return nil }
    let time = text.dropFirst(lossPrefix.count).prefix { $0.isNumber || $0 == "." }
    return text[time.endIndex...].hasPrefix(" s")
      ? Part(text: "\(lossPrefix)\(time) s", target: "#loss-\(time)") : nil
  }

  /// The string of JSON with which a text begins. One that was shortened ends with "…".
  private static func quotation(_ text: Substring) -> Substring {
    var isEscaped = false
    let end = text.dropFirst().firstIndex { character in
      defer { isEscaped = !isEscaped && character == "\\" }
      return !isEscaped && (character == "\"" || character == "…")
    }
    return end.map { text[...$0] } ?? text.prefix(1)
  }

  func write(to markup: inout Markup) {
    for part in parts {
      if let target = part.target {
        markup.element("a", ["href": target], text: part.text)
      } else {
        Self.writePlain(part.text, to: &markup)
      }
    }
  }

  /// Writes what stands between two backquotes as code.
  private static func writePlain(_ text: String, to markup: inout Markup) {
    let pieces = text.split(separator: "`", omittingEmptySubsequences: false).map(String.init)
    guard pieces.count % 2 == 1 else { return markup.text(text) }
    for (index, piece) in pieces.enumerated() {
      if index % 2 == 0 { markup.text(piece) } else { markup.element("code", text: piece) }
    }
  }
}
