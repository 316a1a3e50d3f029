import ArgumentParser
import EddyHistory
import EddyRun

/// The help of a command, grouped by task.
///
/// The argument parser has only one form of help and lists flags in the order of their declarations, so Eddy lays out
/// the parser's descriptions itself.
struct HelpText {
  /// `-h` has the common flags with one sentence each, `--help` omits rare flags, and `--help-hidden` has them all.
  enum Detail { case short, long, complete }

  let command: CommandInfo
  let detail: Detail
  var hasColor = false

  private static let width = 80
  /// The columns at which descriptions begin.
  private static let columns = (short: 26, subcommand: 14, long: 6)
  /// The length above which the short help leaves out a list of values.
  private static let noteLimit = 160

  var text: String {
    let discussion = command.discussion.split(separator: "\n\n").map(String.init)
    let examples = discussion.filter { $0.hasPrefix("  ") }
    let prose = isShort ? [] : discussion.filter { !$0.hasPrefix("  ") }
    let paragraphs =
      [Self.wrapped(command.abstract), ["\(heading("Usage")) \(command.usage)"]] + prose.map(Self.paragraph)
      + [section("Examples", examples)] + subcommandSections + argumentSections + [footer]
    return paragraphs.filter { !$0.isEmpty }.joined(separator: [""]).joined(separator: "\n")
  }

  private var isShort: Bool { detail == .short }
  private var name: String { command.path.joined(separator: " ") }

  private var footer: [String] {
    guard command.subcommands.isEmpty else {
      let version = command.path.count == 1 ? "\nRun '\(name) --version' for the version." : ""
      return ["Run '\(name) <command> -h' for a summary, or --help for details.\(version)"]
    }
    if isShort { return ["Run '\(name) --help' for more options and details."] }
    let hidesFlags: Bool =
      detail == .long && HelpTopic.topics(of: command.name).contains { !$0.hidden.isEmpty }
    return hidesFlags ? ["Run '\(name) --help-hidden' for more faults and other rare options."] : []
  }

  private var subcommandSections: [[String]] {
    let topics = command.path.count == 1 ? HelpTopic.ofSubcommands : []
    return grouped(command.subcommands.filter(\.isListed), by: topics, rest: "Commands", key: \.name).map {
      title, commands in
      section(title, commands.flatMap { Self.row($0.name, $0.abstract, column: Self.columns.subcommand) })
    }
  }

  private var argumentSections: [[String]] {
    let positional = command.arguments.filter { $0.flag == nil }
    let flags = command.arguments.filter { $0.flag != nil }
    let groups = grouped(flags, by: HelpTopic.topics(of: command.name), rest: "Options") { $0.flag ?? "" }
    return ([("Arguments", positional)] + groups).map { section($0, $1.flatMap(entry)) }
  }

  /// The items in the order of the topics. Items that no topic lists come last.
  private func grouped<Item>(
    _ items: [Item], by topics: [HelpTopic], rest: String, key: (Item) -> String
  ) -> [(String, [Item])] {
    let listed = Set(topics.flatMap { $0.entries(.complete) })
    let groups = topics.map { topic in
      let keys = topic.entries(detail)
      return (topic.title, keys.compactMap { name in items.first { key($0) == name } })
    }
    return groups + [(rest, items.filter { !listed.contains(key($0)) })]
  }

  private func entry(_ argument: CommandInfo.Argument) -> [String] {
    var (sentences, note) = Self.split(argument.help)
    let option = PlanOption.all.first { "--\($0.name)" == argument.flag }
    if command.name == "simulate" {
      sentences += [option?.scopeSentence].compactMap(\.self)
    } else if let otherDefault = option?.selfDrivenNote {
      note = note.replacing("; \(otherDefault)", with: "")
    }
    guard isShort else {
      let description: String = (sentences + [note]).joined(separator: " ")
      return ["  \(argument.synopsis)"] + Self.wrapped(description, indent: Self.columns.long)
    }
    let summary = sentences.prefix(1) + [Self.shortened(note)]
    return Self.row(argument.synopsis, summary.joined(separator: " "), column: Self.columns.short)
  }

  /// The sentences of a flag's help, and the note in parentheses on its values and its default.
  private static func split(_ help: String) -> (sentences: [String], note: String) {
    let sentences = help.sentences
    guard let last = sentences.last, last.hasPrefix("(") else { return (sentences, "") }
    return (sentences.dropLast(), last)
  }

  /// The note without its values, if the list is too long for the short help.
  private static func shortened(_ note: String) -> String {
    guard note.count > noteLimit, note.hasPrefix("(values: ") else { return note }
    return note.firstRange(of: "default: ").map { "(" + note[$0.lowerBound...] } ?? ""
  }

  private func heading(_ title: String) -> String {
    hasColor ? LineStyle.heading.apply(to: "\(title):") : "\(title):"
  }

  private func section(_ title: String, _ lines: [String]) -> [String] {
    lines.isEmpty ? [] : [heading(title)] + lines
  }

  /// A term with its description in a second column.
  private static func row(_ term: String, _ description: String, column: Int) -> [String] {
    let lines = wrapped(description, indent: column)
    let term = "  \(term)"
    guard term.count + 2 <= column, let first = lines.first else { return [term] + lines }
    return [term + first.dropFirst(term.count)] + lines.dropFirst()
  }

  /// A paragraph of the discussion. Indented lines, such as the rows of a table, stay as they are.
  private static func paragraph(_ text: String) -> [String] {
    text.split(separator: "\n").flatMap { $0.hasPrefix(" ") ? [String($0)] : wrapped(String($0)) }
  }

  private static func wrapped(_ text: String, indent: Int = 0) -> [String] {
    var lines: [String] = []
    for word in text.split(whereSeparator: \.isWhitespace) {
      if let last = lines.last, last.count + 1 + word.count <= width {
        lines[lines.count - 1] += " \(word)"
      } else {
        lines.append(String(repeating: " ", count: indent) + word)
      }
    }
    return lines
  }
}

extension HelpText {
  /// The help that a command line asks for; nil if the parser's own output is wanted, such as the version.
  ///
  /// - Parameter parserOutput: What the parser would print.
  init?(for arguments: [String], of program: any ParsableCommand.Type, parserOutput: String) {
    let words = arguments.prefix { $0 != "--" }
    guard parserOutput.hasPrefix("OVERVIEW:"),
      let command = CommandInfo(selectedBy: Array(words), of: program)
    else { return nil }
    let usual: Detail = words.contains("--help") || words.contains("help") ? .long : .short
    self.init(
      command: command, detail: words.contains("--help-hidden") ? .complete : usual,
      hasColor: LineStyle.isEnabled(for: 1))
  }
}

extension PlanOption {
  /// The part of the help's note with the default for a test that runs its own clients; nil if there is no such default.
  var selfDrivenNote: String? { selfDrivenDefault.map { "in a Compose test: \($0)" } }

  /// A sentence on the targets of `eddy simulate` that the option is not for; nil if it is for all of them.
  fileprivate var scopeSentence: String? {
    if scope.targets == [.builtIn] { return "Only for the built-in nodes." }
    if scope.targets == [.compose] { return "Only for Compose tests." }
    if !scope.targets.contains(.builtIn) { return "Not for the built-in nodes." }
    return scope.targets.contains(.compose) ? nil : "Not for Compose tests."
  }
}
