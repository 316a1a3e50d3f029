import ArgumentParser
import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyProcessCluster
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns
import EddyStore
import EddySweeps
import EddyTiming
import EddyVirtualProcesses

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

  var flags: PlanFlags {
    PlanFlags(
      run: runFlags, simulation: simulationFlags, programs: programFlags, project: projectFlags,
      checker: checkerFlags, nodeArguments: nodeArguments, knownFailures: knownFailure,
      controlNeeds: simulationFlags.ctlNeeds.map(\.text), outputs: outputs)
  }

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

  /// The seeds whose plans the seeds of a batch may take; see ``SweepGuide``.
  @Option(help: .hidden) var keptPlan: [UInt64] = []

  /// Whether a service reports the end of its setup. Without it, a trial run finds that out.
  @Option(help: .hidden) var awaitsSetup: Bool?

  /// The directory in which processes share the results of the controls of `--suite`.
  @Option(help: .hidden) var suiteCache: String?

  /// The result of resolving the flags, if ``validate()`` could do that.
  private var resolved = Unparsed<Result<Planner, FileProblem>>()

  func validate() throws {
    if flags.simulation.seeds != nil, flags.run.seed != nil {
      throw ValidationError("--seed and --seeds cannot be used together")
    }
    if !flags.isSweep, flags.simulation.part != nil || flags.simulation.findings != nil {
      throw ValidationError("--part and --findings require --seeds")
    }
    if !flags.isSweep, flags.simulation.budget != nil { throw ValidationError("--budget requires --seeds") }
    if !flags.isSweep, coverage.requireSeen {
      throw ValidationError("--require-seen requires --seeds")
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
    // The value of a flag that does not exist is taken for an argument of the nodes. The parser names the flag after
    // this, so that the nodes' own complaint has to wait.
    if let first = flags.nodeArguments.first, !first.hasPrefix("-") { return }
    do {
      resolved.value = .success(try resolve())
    } catch let problem as FileProblem {
      // The parser would hide the type of this error, which decides the exit code.
      resolved.value = .failure(problem)
    }
  }

  /// Resolves the target, and rejects flags that do not fit it.
  private func resolve() throws -> Planner {
    let planner = try Planner(flags, isBatch: logs.batch)
    do { return try checked(planner) } catch {
      // A flag may name a service of an inactive profile, or rely on its volume.
      guard let other = addingInactiveServices(to: planner) else { throw error }
      return other
    }
  }

  /// Nil if there are none, or if the flags do not fit them.
  private func addingInactiveServices(to planner: Planner) -> Planner? {
    guard planner.target.project?.test.composition.inactiveGroups.isEmpty == false else { return nil }
    var flags = flags
    flags.controlNeeds.append("profiles")
    return try? checked(Planner(flags))
  }

  private func checked(_ planner: Planner) throws -> Planner {
    try planner.rejectFlagsBesideSuite()
    // No program runs yet, so the flags that need its data are checked later.
    var hopeful: Planner = planner
    hopeful.writesData = planner.needsDataTrial
    let nodes = try hopeful.plan().options.nodes
    // A swarm chooses the nodes, and a shrunk run has fewer than were named.
    if let program = planner.target.program, !flags.simulation.isDrawn,
      let problem = program.problem(for: nodes),
      nodes.contains(where: { program.program(of: $0) == nil })
    {
      throw ValidationError("--bin: \(problem)")
    }
    if !flags.simulation.isDrawn || planner.target.kind.hasServices,
      let exec = planner.target.settings?.execs.first(where: { !nodes.contains($0.node) })
    {
      throw ValidationError(
        "--exec: \(exec.node) is not one of \(nodes.enumerated(limit: 30, conjunction: "or"))")
    }
    return planner
  }

  func run() throws {
    let console = Console()
    if logs.batchNodes { console.startReportingOnNodes() }
    do {
      let session = try prepare(console)
      if let warning = flags.simulation.seeds?.warning, !logs.batch { console.print(warning) }
      if flags.project.listFaults {
        return try flags.simulation.swarm ? session.listSites() : session.listFaults()
      }
      if logs.batch, let list = flags.simulation.seeds {
        throw try SeedBatch(test: session.test, plans: keptPlan).run(list.seeds.bounds)
      }
      try flags.isSweep && !logs.batch ? session.runSweep() : session.runInTurn()
    } catch let problem as Runner.Problem where problem.isOutOfTime {
      throw concludeWithoutSeeds(.unknown, "\(problem)", console)
    } catch let problem as Runner.Problem where logs.batch && flags.simulation.seeds != nil {
      console.send(.aborted(reason: "\(problem)"))
      throw ExitCode.notCarriedOut
    }
  }

  /// Does what precedes the first run, and prints what is tested.
  ///
  /// - Parameter original: The directory of the stored run that is replayed, which had `nodes`.
  func prepare(_ console: Console, original: String? = nil, nodes: [String] = []) throws -> SimulationSession
  {
    var planner = try resolved.value?.get() ?? resolve()
    // Runs of earlier versions have the services of inactive profiles without a flag.
    if let services = planner.target.project?.test.composition.services,
      !Set(nodes).isSubset(of: services.map(\.name))
    {
      planner = addingInactiveServices(to: planner) ?? planner
    }
    // The grade that has started a batch has made this check.
    if planner.target.kind.runsPrograms, !logs.batch { try Runner.checkMachine() }
    var notes: [Diagnostic] = []
    if planner.needsDataTrial {
      let writes: Bool? = try planner.target.writesData(in: SimulationPlan(planner.texts))
      // If the program fails without faults, the run should report that, and not the flags.
      planner.writesData = writes ?? !flags.simulation.isDrawn
      if writes == false, flags.run.nemesis == nil, flags.run.fault.isEmpty {
        notes = [Planner.noteOnNoCrashes]
      }
    }
    let plan = try planner.plan()
    if original == nil { try planner.rejectIdleFlags(of: plan) }
    try reports.prepare(sparing: [flags.simulation.findings].compactMap(\.self))
    // A step of the Raft lab has its own heading.
    let isRaftStep: Bool = ThisProgram.challenge?.dropFirst().first?.hasPrefix("raft-") == true
    if !logs.batch, original == nil, !isRaftStep { console.print(planner.heading(plan)) }
    for note in logs.batch ? [] : notesOnFlags(planner.target) + notes { console.print(note) }
    let test = try PreparedTest(self, planner, original: original, console)
    var session = SimulationSession(test: test, console: console)
    session.isSweep = flags.isSweep
    return session
  }

  /// The files and directories that this command writes.
  var outputs: [String] {
    let paths: [String?] = [store, simulationFlags.findings, reports.junit, reports.sarif]
    return paths.compactMap(\.self)
  }

  /// Notes on the flags that are not part of a plan and have no effect.
  private func notesOnFlags(_ target: Target) -> [Diagnostic] {
    let isSweep: Bool = flags.isSweep
    let unused: [(Bool, String)] = [
      (
        isSweep && repetition.testCount > 1,
        "--test-count has no effect with --seeds, which sets the number of runs."
      ),
      (
        !isSweep && repetition.testCount > 1 && (reports.junit ?? reports.sarif) != nil,
        "with --test-count, --junit and --sarif report only the last run. Use --seeds for a report on all runs."
      ),
      (
        flags.project.asGiven && target.project?.test.composition.isOneCommand != true,
        "--as-given has no effect: it applies only to --run without services."
      ),
      (!isSweep && flags.simulation.untilFailure, "--until-failure has no effect without --seeds."),
      (
        target.kind.runsPrograms && stepTimeout != nil,
        "--step-timeout has no effect: it applies only to the built-in nodes."
      ),
    ]
    let notes = unused.filter(\.0).map(\.1)
    return notes.map { Diagnostic.warning(.unusedFlag, $0) } + [ignored.remark].compactMap(\.self)
  }
}

/// A property of a command that is no argument. The parser decodes every property, and leaves this one empty.
private struct Unparsed<Value>: Decodable {
  var value: Value?

  init() {}
  init(from decoder: any Decoder) {}
}
