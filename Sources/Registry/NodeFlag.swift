/// A flag of a node's command line.
///
/// The daemon parses its flags itself: a library would double its size and the time that it takes to start.
package struct NodeFlag: Sendable {
  /// What may follow the flag.
  package enum Value: Sendable {
    /// Nothing: it is on or off.
    case none
    /// A whole number in a range; the text says which, in an error.
    case integer(ClosedRange<Int>, String)
    /// A whole number of 64 bits, not negative.
    case unsigned
    /// One of these words.
    case choice([String])
    /// Any text but an empty one.
    case text
  }

  /// The name without dashes.
  package let name: String
  /// What stands for the value in the help.
  package let valueName: String
  /// What may follow.
  package let value: Value
  /// The default, as it would be given; nil if there is none, or the help explains it.
  package let standard: String?
  /// What it does, in sentences.
  package let help: String

  /// A flag of any kind.
  package init(
    _ name: String, _ valueName: String, _ value: Value, standard: String? = nil, help: String
  ) {
    (self.name, self.valueName, self.value, self.standard, self.help) = (
      name, valueName, value, standard, help
    )
  }

  /// A time in whole milliseconds, by default at most an hour.
  static func milliseconds(
    _ name: String, standard: Duration?, atMost maximum: Int = 3_600_000, help: String
  ) -> NodeFlag {
    NodeFlag(
      name, "ms", .integer(0...maximum, "from 0 to \(maximum) milliseconds"),
      standard: standard.map { "\(Int($0 / .milliseconds(1)))" }, help: help)
  }

  /// The flag as the help has it, such as `--window <ms>`.
  package var usage: String { "--\(name)" + (valueName.isEmpty ? "" : " <\(valueName)>") }

  /// Throws the reason if the flag does not take a value.
  func check(_ text: String) throws(FlagError) {
    let refusal = "The value '\(text)' is invalid for '\(usage)'"
    switch value {
    case .none: break
    case .integer(let range, let words):
      guard let number = Int(text) else { throw FlagError(refusal) }
      if !range.contains(number) { throw FlagError("--\(name) must be \(words)") }
    case .unsigned: if UInt64(text) == nil { throw FlagError(refusal) }
    case .choice(let words):
      if !words.contains(text) {
        throw FlagError("\(refusal). Please provide one of '\(words.joined(separator: "', '"))'.")
      }
    case .text: if text.isEmpty { throw FlagError("--\(name) requires a non-empty \(valueName) name") }
    }
  }
}

/// The reason why a command line is refused, in a sentence without a full stop.
package struct FlagError: Error, Equatable, CustomStringConvertible {
  package let description: String
  /// An error with this reason.
  package init(_ description: String) { self.description = description }
}

/// The values of a command line's flags.
package struct FlagValues: Sendable {
  private var texts: [String: String] = [:]

  /// Reads `--flag value` and `--flag=value`. Where a flag is given twice, the last one counts.
  package init(_ arguments: some Sequence<String>, of flags: [NodeFlag]) throws(FlagError) {
    var rest = Array(arguments)[...]
    // `--` ends the flags, and nothing may follow.
    if rest.last == "--" { rest.removeLast() }
    while let word = rest.popFirst() {
      guard word.hasPrefix("--") else { throw FlagError("Unexpected argument '\(word)'") }
      let parts = word.dropFirst(2).split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      guard let flag = flags.first(where: { $0.name == parts[0] }) else {
        let names = flags.map { "--\($0.name)" }.joined(separator: ", ")
        throw FlagError("Unknown option '--\(parts[0])'. Valid options: \(flags.isEmpty ? "none" : names).")
      }
      guard case .none = flag.value else {
        let isNext = rest.first?.hasPrefix("--") == false
        guard let text = parts.count == 2 ? String(parts[1]) : isNext ? rest.popFirst() : nil else {
          throw FlagError("Missing value for '\(flag.usage)'")
        }
        try flag.check(text)
        texts[flag.name] = text
        continue
      }
      if parts.count == 2 {
        throw FlagError("The option '--\(flag.name)' takes no value, but '\(parts[1])' was given")
      }
      texts[flag.name] = ""
    }
  }

  /// The text given for a flag, or else its default.
  package subscript(flag: NodeFlag) -> String? { texts[flag.name] ?? flag.standard }

  /// Whether a flag is given.
  package func isOn(_ flag: NodeFlag) -> Bool { texts[flag.name] != nil }

  /// A time; nil if it is not given and has no default.
  func duration(_ flag: NodeFlag) -> Duration? { self[flag].flatMap { Int($0) }.map { .milliseconds($0) } }
}
