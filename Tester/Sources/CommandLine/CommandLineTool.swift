import ArgumentParser
import EddyEngine
import EddyEventLoop
public import EddyNode
import EddyProcess
import EddyRegistry
public import EddyRun
import EddyRunner
import EddyText

/// The command line of `eddy`, as the `main` of a program.
public enum CommandLineTool {
  /// Runs `eddy`.
  public static func main() {
    if CommandLine.arguments.dropFirst().first == Confinement.word {
      runConfined(Array(CommandLine.arguments.dropFirst(2)))
    }
    run(EddyCommand.self)
  }

  /// Runs a custom workload with the flags of `eddy`: `--rate`, `--seeds`, `--shrink`, and all others.
  ///
  ///     @main enum Main {
  ///       static func main() { CommandLineTool.main(TicketWorkload.self) { _ in TicketNode() } }
  ///     }
  ///
  /// Without a command the program simulates: `tickets --seeds 1..100 --shrink`. `tickets test --bin ./node` runs
  /// processes; `check`, `open`, `diagram` and `compare` are there, too. The workload's initializer gets the options of the
  /// flags.
  ///
  /// - Parameters:
  ///   - workload: The workload.
  ///   - makeHandler: Makes the handler of a node in virtual time, with the arguments after `--`. Without it, `--bin` names
  ///     the program of the nodes.
  public static func main(
    _ workload: any Workload.Type, nodes makeHandler: (([String]) -> any Handler)? = nil
  ) {
    ThisProgram.workloads = [workload]
    ThisProgram.name = CommandLine.arguments[0]
    HandlerRegistry.own = makeHandler.map { (workload.name, $0) }
    run(OwnWorkloadCommand.self)
  }

  private static func runConfined(_ arguments: [String]) -> Never {
    do { try Confinement.run(arguments) } catch {
      Console().print(.error(.commandFailed, "\(error)"))
      // As a shell does for a command that it cannot run.
      System.exit(126)
    }
  }

  /// Like the parser's `main`, but with Maelstrom's exit codes.
  private static func run(_ program: any ParsableCommand.Type) {
    // A run does not end because its output is no longer read, as in `eddy test … | head -1`.
    System.ignoreBrokenPipes()
    // Nor because a file has become too long: the others are written, and the verdict is given.
    System.ignoreFileLimits()
    // Foundation, for one, starts programs from threads that block them.
    SignalQueue.unblock([.interrupt, .terminate, .hangUp])
    Secrets.known = Secrets(ofProcessWith: typedArguments)
    do {
      try UnknownCommand.refuse(typedArguments, of: program)
      var command: any ParsableCommand = try parse(typedArguments, of: program)
      try command.run()
    } catch let code as ExitCode {
      program.exit(withError: code)
    } catch let error as UsageError {
      exit(after: ValidationError(error.description), of: program)
    } catch {
      exit(after: error, of: program)
    }
    program.exit(withError: ExitCode(UnwrittenFiles.verdict(insteadOf: .valid)))
  }

  /// Prints the help, the version or the error for which the parser or a command has thrown.
  private static func exit(after thrown: any Error, of program: any ParsableCommand.Type) -> Never {
    let code: ExitCode = program.exitCode(for: thrown)
    if code.isSuccess {
      // Help and version go to standard output.
      guard
        let help = HelpText(for: typedArguments, of: program, parserOutput: program.fullMessage(for: thrown))
      else {
        program.exit(withError: thrown)
      }
      Console().pass(help.text)
      program.exit(withError: code)
    }
    var error: any Error = thrown
    if code == .validationFailure {
      error = MistakenFlag.error(in: typedArguments, message: program.message(for: thrown)) ?? thrown
    }
    let isOfArguments = code == .validationFailure || error is FileProblem
    let message: String = program.fullMessage(for: error)
    Console().print(errorText(message, code: isOfArguments ? .badArguments : .commandFailed, of: program))
    ReportFiles.replaceEarlierReports(in: typedArguments, because: program.message(for: error), Console())
    program.exit(withError: ExitCode(isOfArguments ? .rejected : .aborted))
  }

  /// Starts at the subcommand where possible. From the root, the parser would collect its flags twice as often.
  private static func parse(_ arguments: [String], of program: any ParsableCommand.Type) throws
    -> any ParsableCommand
  {
    let flagsOfRoot: [String] = ["--version", "--experimental-dump-help", "---completion"]
    // Without arguments, the parser would add the whole help to an error.
    let needsRoot: Bool =
      arguments.count == 1 || arguments.contains { flagsOfRoot.contains(where: $0.hasPrefix) }
    // `errorText` corrects only the usage of listed commands.
    guard !needsRoot, let command = program.subcommand(named: arguments.first),
      command.configuration.shouldDisplay, command.configuration.subcommands.isEmpty
    else { return try program.parseAsRoot(arguments) }
    return try command.parseAsRoot(Array(arguments.dropFirst()))
  }

  /// The parser's error message, with the label of Eddy's other errors and the usage of the command that was run.
  ///
  /// The parser shows the usage of the whole program for an error that a command finds while it runs.
  private static func errorText(
    _ message: String, code: Diagnostic.Code, of program: any ParsableCommand.Type
  ) -> String {
    let text =
      message.hasPrefix("Error: ")
      ? Diagnostic.error(code, String(message.dropFirst("Error: ".count))).line : message
    guard text.hasSuffix("--help' for more information."), let usage = text.ranges(of: "\nUsage: ").last,
      let command = CommandInfo(selectedBy: typedArguments, of: program), command.isListed
    else { return text }
    let name = command.path.joined(separator: " ")
    return "\(text[..<usage.upperBound])\(command.usage)\n  See '\(name) --help' for more information."
  }
}

/// The commands of a program with a workload of its own.
struct OwnWorkloadCommand: ParsableCommand {
  static var configuration: CommandConfiguration {
    CommandConfiguration(
      commandName: String(ThisProgram.name.split(separator: "/").last ?? ""),
      abstract: "Test a cluster of nodes with the \(WorkloadRegistry.standard) workload.",
      discussion: "Without a command, the program runs 'simulate'.",
      subcommands: [
        SimulateCommand.self, TestCommand.self, CheckCommand.self, OpenCommand.self, DiagramCommand.self,
        CompareCommand.self, LogsCommand.self, ReplayCommand.self, DebugCommand.self,
      ])
  }
}

struct EddyCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "eddy",
    abstract: "Test distributed systems with fault injection and deterministic simulation.",
    discussion: """
      Eddy runs your Maelstrom node, an unmodified server or a Compose project on one Linux machine. It \
      injects crashes, network partitions and power losses, checks the results, and explains each failure.

      A test exits with one of these codes:
        0    Valid: the checks passed, and the requested faults were tested
        1    Invalid: a check failed
        2    Unknown: a check could not decide, or a requested fault never happened
        254  usage error
        255  the run was aborted, for example because a node crashed

      Set NO_COLOR=1 to turn colors off.

        eddy simulate -w broadcast --nemesis partition
        eddy simulate compose.yaml --test client:test --swarm --seeds 1..100
        eddy open
      """,
    version: EddyVersion.text(isOptimized: !_isDebugAssertConfiguration()),
    subcommands: [
      TestCommand.self, SimulateCommand.self, CrashCommand.self, CheckCommand.self, OpenCommand.self,
      DiagramCommand.self,
      CompareCommand.self, LogsCommand.self, ReplayCommand.self, DebugCommand.self, SummaryCommand.self,
      NewCommand.self, ChallengeCommand.self,
      ChallengesCommand.self,
      GradeCommand.self, ImageCommand.self, DoctorCommand.self,
      // Commands that Maelstrom has and Eddy does not.
      ServeCommand.self, DemoCommand.self, DocCommand.self, AnalyzeCommand.self,
    ])
}
