import ArgumentParser
import EddyEngine
import EddyRun
import EddyServices
import EddyStore

final class SimulateCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "simulate",
    abstract: "Run a test in virtual time. The same seed gives the same run.",
    discussion: """
      You can test a Compose project, a program that speaks the Maelstrom protocol (--bin), or Eddy's \
      built-in nodes (-w without --bin). Eddy controls the clocks, the network, the disks and the thread \
      schedule, so a failure can be replayed exactly.

      The defaults of a Compose test also apply to --bin with --check. Times take units, as in 500ms, 30s or 1m30s.

        eddy simulate --suite 'pytest'
        eddy simulate --run 'pytest -k test_flaky' --swarm --seeds 1..100
        eddy simulate compose.yaml --test client:test --swarm --seeds 1..100
        eddy simulate -w broadcast --bin ./node.py --swarm --seeds 1..100 --shrink
      """)

  @OptionGroup private var runFlags: RunFlags
  @OptionGroup private var simulationFlags: SimulationFlags
  @OptionGroup private var programFlags: ProgramFlags
  @OptionGroup private var projectFlags: ProjectFlags
  @OptionGroup private var checkerFlags: CheckerFlags

  @Argument(
    help: ArgumentHelp(
      """
      A Compose file, or the arguments for the nodes. Without -w and --bin, Eddy looks for a Compose file in \
      the working directory. Put -- before node arguments that begin with a dash. With --bin, {dir} stands \
      for the node's data directory, which survives a restart.
      """, valueName: "file-or-arguments"))
  private var nodeArguments: [String] = []

  @OptionGroup var logs: LogFlags

  // These flags do nothing, so the help does not list them.
  @OptionGroup(visibility: .hidden) var ignored: IgnoredFlags

  /// Nodes in virtual time always have hosts of their own.
  @Flag(help: .hidden) var hosts = false

  @OptionGroup var repetition: RepetitionFlags

  @Option(
    help: ArgumentHelp(
      "The results directory, in which each run gets a subdirectory. (default: store)", valueName: "directory"
    ),
    transform: FlagValue.path)
  var store: String = ResultsDirectory.standard

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "Fail a built-in node whose handler runs for this long in real time. (default: 10)",
      valueName: "seconds"),
    transform: { try FlagValue.wholeTime($0, of: .seconds(1)) })
  var stepTimeout: Int?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      """
      The size limit, in MiB, for the nodes' files stored with a run that is not valid. 0 keeps none. \
      (default: 256)
      """, valueName: "size"),
    transform: FlagValue.mebibytes)
  var keepData = 256 << 20

  @OptionGroup var reports: ReportFlags

  @OptionGroup var coverage: CoverageFlags

  @Option(
    help: ArgumentHelp(
      """
      Report this failure, such as the anomaly 'lost', without failing the command. Can be repeated. Adds to the \
      known_failures of a Compose file.
      """, valueName: "name"))
  var knownFailure: [String] = []

  /// Whether a service reports the end of its setup. Without it, a trial run finds that out.
  @Option(help: .hidden) var awaitsSetup: Bool?

  /// A stored run of `eddy crash` has these.
  @Flag(help: .hidden) private var crash: Bool = false
  @OptionGroup(visibility: .private) private var crashFlags: CrashFlags

  func validate() throws {
    if !crash, let flag = crashFlags.options.words.first {
      throw ValidationError("\(flag) is a flag of eddy crash")
    }
    if simulationFlags.seeds != nil, runFlags.seed != nil {
      throw ValidationError("--seed and --seeds cannot be used together")
    }
    // A swarm may turn out to have the seeds of a single store.
    if case let own = try request(arguments: []), !own.isSweep, !simulationFlags.swarm,
      let flag = own.sweep.firstFlag
    {
      throw ValidationError("\(flag) requires --seeds")
    }
    let ofTrials: [(name: String, isGiven: Bool)] = [
      ("--seed", runFlags.seed != nil), ("--seeds", simulationFlags.seeds != nil),
      ("--suite-fault", !projectFlags.suiteFaults.isEmpty), ("--part", simulationFlags.part != nil),
      ("--findings", simulationFlags.findings != nil), ("--junit", reports.junit != nil),
      ("--sarif", reports.sarif != nil),
    ]
    if projectFlags.listFaults, projectFlags.suite == nil, !simulationFlags.swarm {
      throw ValidationError("--list-faults requires --suite or --swarm")
    }
    if projectFlags.listFaults, let flag = ofTrials.first(where: { $0.isGiven }) {
      throw ValidationError("--list-faults tries no fault, so it takes no \(flag.name)")
    }
  }

  func request(arguments: [String]) throws -> TestRequest {
    let others: [String: String] = PlanArgument.texts(of: simulationFlags).merging(checkerFlags.texts) {
      first, _ in first
    }
    var request = TestRequest(try runFlags.texts().merging(others) { first, _ in first })
    request.arguments = arguments
    request.nodeArguments = nodeArguments
    request.programs = programFlags.options
    request.project = projectFlags.options
    request.project.crash = crash ? crashFlags.options : nil
    request.swarmMode = simulationFlags.swarmMode
    request.skippedSites = simulationFlags.skipSites
    request.knownFailures = knownFailure

    request.sweep.seeds = simulationFlags.seeds
    request.sweep.endsAtFailure = simulationFlags.untilFailure
    request.sweep.budget = simulationFlags.budget
    request.sweep.part = simulationFlags.part
    request.sweep.findings = simulationFlags.findings
    request.sweep.requiresSeen = coverage.requireSeen
    request.testCount = repetition.testCount
    request.jobs = simulationFlags.jobs
    request.shrinks = simulationFlags.shrink
    request.skipsReruns = simulationFlags.noReruns
    request.listsFaults = projectFlags.listFaults
    request.stepTimeout = stepTimeout
    request.awaitsSetup = awaitsSetup
    request.plantedTrap = simulationFlags.plantedTrap

    request.logs = logs.options
    request.logs.transcript = simulationFlags.transcript
    request.store = store
    request.reports = reports.files
    request.keptDataLimit = keepData
    request.writesEDN = runFlags.edn
    request.ignoredFlags = ignored.names
    return request
  }

  func run() throws {
    try TestEngine.run(request(arguments: typedArguments), observer: Console()).verdict.exitUnlessValid()
  }
}
