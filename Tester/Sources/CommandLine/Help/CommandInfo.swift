import ArgumentParser
import EddyHistory
import EddyWire

/// What the argument parser knows of a command: the visible parts of the description that manual pages are made from.
struct CommandInfo {
  struct Argument {
    /// Such as `--workload`; nil for a positional argument.
    var flag: String?
    /// Such as `-w, --workload <name>` or `<file>...`.
    var synopsis: String
    var isOptional: Bool
    var help: String
  }

  /// Such as `["eddy", "image", "import"]`.
  var path: [String]
  var abstract: String
  var discussion: String
  var arguments: [Argument]
  var subcommands: [CommandInfo]
  /// Whether the help of the parent command lists this command.
  var isListed: Bool

  var name: String { path[path.count - 1] }

  /// Such as `eddy check [options] <path> [<file>...]`.
  var usage: String {
    let options = arguments.contains { $0.flag != nil } ? ["[options]"] : []
    let required = arguments.filter { $0.flag != nil && !$0.isOptional }.map(\.synopsis)
    let positional = arguments.filter { $0.flag == nil }.map {
      $0.isOptional ? "[\($0.synopsis)]" : $0.synopsis
    }
    let subcommand = subcommands.isEmpty ? [] : ["<command>"]
    return [path, required, options, positional, subcommand].joined().joined(separator: " ")
  }
}

extension ParsableCommand {
  /// The subcommand with this name or alias.
  static func subcommand(named word: String?) -> (any ParsableCommand.Type)? {
    guard let word else { return nil }
    return configuration.subcommands.first {
      $0._commandName == word || $0.configuration.aliases.contains(word)
    }
  }
}

extension CommandInfo {
  /// The command of a program that a command line selects, or asks for help on.
  init?(selectedBy arguments: [String], of program: any ParsableCommand.Type) {
    var command: any ParsableCommand.Type = program
    var parents: [String] = []
    for word in arguments where word != "help" && !word.hasPrefix("-") {
      guard let subcommand = command.subcommand(named: word) else { break }
      parents.append(command._commandName)
      command = subcommand
    }
    self.init(command, parents: parents)
  }

  /// Returns nil if the parser's description has a format that this version does not know.
  init?(_ type: any ParsableCommand.Type, parents: [String] = []) {
    guard let description = try? JSONValue(parsing: type._dumpHelp()),
      description["serializationVersion"] == 0, let command = description["command"]
    else { return nil }
    self.init(command, parents: parents)
  }

  private init(_ json: JSONValue, parents: [String]) {
    let path = parents + [json["commandName"]?.text ?? ""]
    let arguments = (json["arguments"]?.elements ?? []).filter { $0["shouldDisplay"] != false }
    let subcommands = (json["subcommands"]?.elements ?? []).map { CommandInfo($0, parents: path) }
    self.init(
      path: path, abstract: json["abstract"]?.text ?? "",
      discussion: json["discussion"]?.text ?? "",
      arguments: arguments.map(Argument.init).filter { !["--help", "--version"].contains($0.flag) },
      subcommands: subcommands.filter { $0.name != "help" }, isListed: json["shouldDisplay"] != false)
  }
}

extension CommandInfo.Argument {
  fileprivate init(_ json: JSONValue) {
    let names = (json["names"]?.elements ?? []).map { name in
      (name["kind"] == "long" ? "--" : "-") + (name["name"]?.text ?? "")
    }.sorted { $0.count < $1.count }
    let value = json["kind"] == "flag" ? [] : ["<\(json["valueName"]?.text ?? "value")>"]
    let isList = names.isEmpty && json["isRepeating"] == true
    let words = (names.isEmpty ? [] : [names.joined(separator: ", ")]) + value
    let notes = [
      json["allValues"]?.strings.map { "values: \($0.joined(separator: ", "))" },
      json["defaultValue"]?.text.map { "default: \($0)" },
    ].compactMap(\.self)
    let abstract = json["abstract"]?.text ?? ""
    self.init(
      flag: names.last, synopsis: words.joined(separator: " ") + (isList ? "..." : ""),
      isOptional: json["isOptional"] == true,
      help: abstract + (notes.isEmpty ? "" : " (\(notes.joined(separator: "; ")))"))
  }
}
