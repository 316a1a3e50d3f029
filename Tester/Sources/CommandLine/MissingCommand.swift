import ArgumentParser
import EddyEngine
import EddyHistory

/// A command that Maelstrom has and Eddy does not. It is rejected with advice.
protocol MissingCommand: ParsableCommand {
  static var name: String { get }
  /// A sentence on what to do instead.
  static var advice: String { get }
}

extension MissingCommand {
  static var configuration: CommandConfiguration {
    CommandConfiguration(commandName: name, abstract: advice, shouldDisplay: false)
  }

  func run() throws { throw ValidationError("eddy has no \(Self.name) command. \(Self.advice)") }
}

struct ServeCommand: MissingCommand {
  static let name = "serve"
  static let advice = """
    HTML reports need no server: run 'eddy open', or open store/latest/index.html in a browser. On a machine \
    without a browser, 'eddy open' explains how to view the report over SSH
    """
  @Argument(parsing: .captureForPassthrough) var rest: [String] = []
}

struct DemoCommand: MissingCommand {
  static let name = "demo"
  static let advice = """
    Run 'eddy simulate -w broadcast' to test the built-in nodes in virtual time, or 'make maelstrom-all' to \
    run all challenges with real processes.
    """
  @Argument(parsing: .captureForPassthrough) var rest: [String] = []
}

struct DocCommand: MissingCommand {
  static let name = "doc"
  static let advice =
    """
    See README.md and the docs directory for the workloads and the protocol. Run 'eddy help test' to list \
    the flags.
    """
  @Argument(parsing: .captureForPassthrough) var rest: [String] = []
}

struct AnalyzeCommand: MissingCommand {
  static let name = "analyze"
  static let advice = "Run 'eddy check store/latest' to check the history of a stored run."
  @Argument(parsing: .captureForPassthrough) var rest: [String] = []
}

/// What to say to a command that does not exist.
enum UnknownCommand {
  /// Refuses arguments whose first word, or whose word after `help`, is no command of a program.
  ///
  /// The parser would complain about the flags behind it.
  static func refuse(_ arguments: [String], of program: any ParsableCommand.Type) throws {
    let names = program.configuration.subcommands.compactMap { $0.configuration.commandName }
    let words = arguments.first == "help" ? arguments.dropFirst() : arguments[...]
    guard !names.isEmpty, let word = words.first, !word.hasPrefix("-"), word != "help", !names.contains(word)
    else {
      return
    }
    if word == "run" || word == "exec" {
      let rest: ArraySlice<String> = words.dropFirst()
      let command: [String] = Array(
        rest.first?.hasPrefix("-") == true ? rest.drop { $0 != "--" }.dropFirst() : rest)
      throw ValidationError("unknown command \(word).\n\(ProjectOptions.runAdvice(for: command))")
    }
    throw ValidationError("unknown command \(word)\(Spelling.advice(for: word, among: names))")
  }
}
