import EddyNode
import EddyRegistry
import EddyWire

/// What the daemon says of itself: help, version, and the files that `make install` makes.
enum Manual {
  private static let abstract =
    "Run one cluster node that speaks Maelstrom's protocol on standard input and output."
  private static let example = """
    Each workload is a subcommand. Without one, the node runs the workload of its
    test. To run a cluster of five nodes:

      eddy test -w broadcast --bin eddy-node --node-count 5
      maelstrom test -w broadcast --bin eddy-node --node-count 5
    """
  private static let general = [("--version", "Show the version."), ("-h, --help", "Show help information.")]

  /// The text that arguments ask for; nil if they are those of a node.
  static func answer(_ arguments: [String]) -> String? {
    let workload = HandlerRegistry.all.first { arguments.prefix(2).contains($0.workload) }
    guard let first = arguments.first, first != "help" else { return help(workload) }
    if arguments.contains("--help") || arguments.contains("-h") { return help(workload) }
    if arguments.contains("--version") {
      return EddyVersion.text(isOptimized: !_isDebugAssertConfiguration())
    }
    if first == "--experimental-dump-help" { return ToolDescription.json }
    let words = first.split(separator: "=", maxSplits: 1).map(String.init) + arguments.dropFirst()
    guard words.first == "--generate-completion-script" else { return nil }
    return CompletionScript(shell: words.dropFirst().first)?.text
  }

  static func usage(_ workload: (any WorkloadFlags.Type)?) -> String {
    guard let workload else { return "Usage: eddy-node [<subcommand>]" }
    let flags = (workload.flags + DaemonFlags.all).map { "[\($0.usage)]" }
    return "Usage: eddy-node \(workload.workload) \(flags.joined(separator: " "))"
  }

  private static func help(_ workload: (any WorkloadFlags.Type)?) -> String {
    let usage = "USAGE" + self.usage(workload).dropFirst("Usage".count)
    guard let workload else {
      let groups = HandlerRegistry.groups.map { group in
        section("\(group.title) subcommands", group.workloads.map { ($0.workload, $0.abstract) })
      }
      let parts = ["OVERVIEW: \(abstract)".wrapped(), example, usage, section("Options", general)] + groups
      return parts.joined(separator: "\n\n") + "\n\n  See 'eddy-node help <subcommand>' for detailed help."
    }
    let name = workload.workload
    let example = ["eddy-node", name, workload.example].filter { !$0.isEmpty }.joined(separator: " ")
    let sections = [("\(name) options", workload.flags), ("Common options", DaemonFlags.all)]
    let parts =
      ["OVERVIEW: \(workload.abstract)".wrapped(), "Example: \(example)", usage]
      + sections.filter { !$0.1.isEmpty }.map { title, flags in
        section(title, flags.map { ($0.usage, $0.description) })
      }
    return (parts + [section("Options", general)]).joined(separator: "\n\n")
  }

  /// A title and a line for each entry, or several: 80 columns, the texts from column 27 on.
  private static func section(_ title: String, _ entries: [(name: String, text: String)]) -> String {
    let lines = entries.map { name, text in
      let lines = text.wrapped(to: 54).split(separator: "\n")
      let first = "  \(name)" + String(repeating: " ", count: max(2, 24 - name.count))
      return first + lines.joined(separator: "\n" + String(repeating: " ", count: 26))
    }
    return ([title.uppercased() + ":"] + lines).joined(separator: "\n")
  }
}

extension NodeFlag {
  /// The help, with values and default.
  fileprivate var description: String {
    var notes: [String] = []
    if case .choice(let words) = value { notes.append("values: \(words.joined(separator: ", "))") }
    if let standard { notes.append("default: \(standard)") }
    return notes.isEmpty ? help : "\(help) (\(notes.joined(separator: "; ")))"
  }
}

extension String {
  /// The words in lines of at most `width` characters.
  fileprivate func wrapped(to width: Int = 80) -> String {
    var lines = [""]
    for word in split(separator: " ") {
      if lines[lines.count - 1].isEmpty {
        lines[lines.count - 1] = String(word)
      } else if lines[lines.count - 1].count + 1 + word.count <= width {
        lines[lines.count - 1] += " \(word)"
      } else {
        lines.append(String(word))
      }
    }
    return lines.joined(separator: "\n")
  }
}

/// The commands and flags in the form that `generate-manual` of swift-argument-parser makes manual pages of.
enum ToolDescription {
  static var json: String {
    let commands = HandlerRegistry.all.map { workload in
      command(workload.workload, workload.abstract, workload.flags + DaemonFlags.all, within: ["eddy-node"])
    }
    var root = command(
      "eddy-node", "Run one cluster node that speaks Maelstrom's protocol on standard input and output.", [],
      within: [])
    root["subcommands"] = .array(commands.map { .object($0) })
    return JSONValue.object(["serializationVersion": 0, "command": .object(root)]).description
  }

  private static func command(
    _ name: String, _ abstract: String, _ flags: [NodeFlag], within parents: [String]
  ) -> JSONObject {
    [
      "commandName": .string(name), "abstract": .string(abstract), "shouldDisplay": true,
      "superCommands": .array(parents.map { .string($0) }),
      "arguments": .array(flags.map { .object(argument($0)) }),
    ]
  }

  private static func argument(_ flag: NodeFlag) -> JSONObject {
    let name: JSONValue = ["kind": "long", "name": .string(flag.name)]
    var argument: JSONObject = [
      "kind": flag.valueName.isEmpty ? "flag" : "option", "shouldDisplay": true, "isOptional": true,
      "isRepeating": false,
      "parsingStrategy": "default", "names": [name], "preferredName": name, "abstract": .string(flag.help),
    ]
    if !flag.valueName.isEmpty { argument["valueName"] = .string(flag.valueName) }
    argument["defaultValue"] = flag.standard.map { .string($0) }
    return argument
  }
}
