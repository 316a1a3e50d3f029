import ArgumentParser
import EddyEngine
import EddyRun
import EddyServices
import EddyStore

final class CrashCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "crash",
    abstract: "Crash a command at each step, and check the files that it leaves.",
    discussion: """
      Eddy runs the command on private copies of your files, and checks each state that a kill or a power loss \
      can leave. Without --after, a crash must not destroy a file that exists both before and after the command.

        eddy crash 'black app.py'
        eddy crash 'git commit -m x' --setup 'git add .' --after 'git fsck'
      """)

  @Argument(help: "The command to crash, in quotes.") private var command: String

  @OptionGroup private var steps: CrashFlags

  @Option(
    help: ArgumentHelp(
      "With strict, a power loss keeps only what POSIX guarantees. (default: what ext4 keeps)",
      valueName: "list"))
  private var diskFaults: String?

  @Option(
    help: ArgumentHelp(
      "Leave out kinds of crash: kill, power-loss, or tear for power losses that keep some writes.",
      valueName: "list"))
  private var excludeFaults: String?

  @Option(help: ArgumentHelp("Try only this crash, as a replay command does.", valueName: "fault"))
  private var fault: String?

  /// Explanations cite these for their reruns.
  @Option(help: .hidden) private var keepWrites: [String] = []
  @Option(help: .hidden) private var withoutFaults: String?
  @Option(help: .hidden) private var faults: String?

  @Flag(help: "List the crashes, and try none.") private var listFaults: Bool = false

  @Option(
    help: ArgumentHelp(
      "Try only the crashes with these numbers of --list-faults, such as 1..100.", valueName: "range"),
    transform: SeedList.argument)
  private var seeds: SeedList?

  @Flag(help: "Stop at the first crash that fails.") private var untilFailure: Bool = false

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("Stop after this much real time, such as 10m.", valueName: "seconds"),
    transform: FlagValue.duration)
  private var budget: Duration?

  @Option(
    name: .shortAndLong, parsing: .unconditional,
    help: ArgumentHelp(
      "The number of crashes to check in parallel. (default: the number of CPUs)", valueName: "number"),
    transform: FlagValue.positive)
  private var jobs: Int?

  @Flag(help: "Do not rerun a failing crash to find its cause.") private var noReruns: Bool = false

  @Option(
    help: ArgumentHelp(
      "Set an environment variable for the commands. A name alone copies your value. Can be repeated.",
      valueName: "name=value"))
  private var env: [String] = []

  @Option(
    help: ArgumentHelp(
      "The results directory, in which each run gets a subdirectory. (default: store)", valueName: "directory"
    ),
    transform: FlagValue.path)
  private var store: String = ResultsDirectory.standard

  @OptionGroup private var reports: ReportFlags
  @Flag(name: [.short, .long], help: "Do not show progress.") private var quiet: Bool = false
  @Flag(help: LogFlags.verboseHelp) private var verbose: Bool = false

  func validate() throws {
    try ProgramFlags.checkEnvironment(env)
    if let other = diskFaults?.split(separator: ",").first(where: {
      !["strict", "tear", "lose"].contains($0)
    }) {
      throw ValidationError(
        "--disk-faults \(other) is not a crash. eddy crash takes only strict, and always tears writes")
    }
    if fault != nil, listFaults || budget != nil || seeds != nil {
      throw ValidationError("--fault selects one crash, so it takes no --list-faults, --budget or --seeds")
    }
  }

  private func planTexts() throws -> [String: String] {
    let isStrict: Bool = diskFaults?.contains("strict") == true
    let given: [(PlanOption, String?)] = [
      (.seed, "1"), (.timeLimit, "3600"), (.disk, PlanOption.disk.choices[0]), (.fault, fault),
      (.diskFaults, isStrict ? "strict" : nil), (.excludeFaults, excludeFaults),
      (.keepWrites, keepWrites.isEmpty ? nil : keepWrites.joined(separator: ";")),
      (.withoutFaults, withoutFaults), (.faults, faults),
    ]
    var texts: [String: String] = [:]
    for case (let option, let text?) in given {
      do { try option.check(text) } catch { throw ValidationError("--\(option.name) \(text): \(error)") }
      texts[option.name] = text
    }
    return texts
  }

  func run() throws {
    var request = TestRequest(try planTexts())
    request.arguments = typedArguments
    (request.project.run, request.project.crash, request.project.asGiven) = (command, steps.options, true)
    request.programs.env = env
    (request.sweep.checksAllStates, request.sweep.seeds) = (fault == nil && !listFaults, seeds)
    (request.sweep.endsAtFailure, request.sweep.budget, request.jobs) = (untilFailure, budget, jobs)
    (request.listsFaults, request.skipsReruns) = (listFaults, noReruns)
    (request.logs.quiet, request.logs.verbose) = (quiet, verbose)
    (request.store, request.reports) = (store, reports.files)
    try TestEngine.run(request, observer: Console()).verdict.exitUnlessValid()
  }
}

/// The commands around that of `eddy crash`.
struct CrashFlags: ParsableArguments {
  @Option(
    help: ArgumentHelp("A command that prepares the files. What it writes is durable.", valueName: "command"))
  var setup: String?

  @Option(
    help: ArgumentHelp(
      """
      A command that checks the files after each crash, and exits with 0 if they are fine. The file \
      $EDDY_OUTPUT holds what the crashed command had printed.
      """, valueName: "command"))
  var after: String?

  @Option(
    help: ArgumentHelp(
      "A file or directory that a crash may destroy, such as '*.log'. Can be repeated.", valueName: "pattern")
  )
  var ignore: [String] = []

  var options: CrashOptions { CrashOptions(setup: setup, check: after, ignoredFiles: ignore) }

  func validate() throws {
    if after != nil, !ignore.isEmpty {
      throw ValidationError(
        "--ignore cannot be combined with --after, because only your check then looks at files")
    }
    if ignore.contains(where: { $0.allSatisfy { $0 == "/" } }) {
      throw ValidationError("--ignore requires a name")
    }
  }
}
