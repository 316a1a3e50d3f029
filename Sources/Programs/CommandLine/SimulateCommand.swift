import ArgumentParser
import EddyHistory
import EddyProcessCluster
import EddyRun
import EddyRunner

struct SimulateCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "simulate",
    abstract: "Runs nodes in virtual time, from a seed: any program, a Compose file, or Eddy's own nodes.",
    discussion: """
      Network, clients, faults and checkers are those of 'eddy test', but the clock is virtual and everything follows \
      from the seed: the same flags give the same run, to the byte. For a program, the last line says whether the \
      run is reproducible.

        eddy simulate -w broadcast --bin ./node.py --seed 7
        eddy simulate -w broadcast --bin ./node.py --nemesis partition --seeds 1..100
        eddy simulate -w broadcast --node-count 25 --seed 7 -- --window 1550
        eddy simulate -w broadcast --swarm --seeds 1..1000
        eddy simulate -w broadcast --bin ./node.py --swarm --seeds 1..100 --shrink
        eddy simulate compose.yaml --test client:./test/v1/main --swarm --seeds 1..100
        eddy simulate --bin ./client.py --check lin-kv
      """)

  @OptionGroup var flags: PlanFlags

  @OptionGroup var logs: LogFlags

  // These flags do nothing, so the help does not list them.
  @OptionGroup(visibility: .hidden) var ignored: IgnoredFlags

  /// Nodes in virtual time always have hosts of their own.
  @Flag(help: .hidden) var hosts = false

  @OptionGroup var repetition: RepetitionFlags

  @Option(
    help: ArgumentHelp("Where the run's files go (default: store).", valueName: "directory"),
    transform: FlagValue.path)
  var store = "store"

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "The real time after which a node without --bin fails if its code has not returned (default: 10).",
      valueName: "seconds"),
    transform: FlagValue.positive)
  var stepTimeout: Int?

  @OptionGroup var reports: ReportFlags

  @OptionGroup var coverage: CoverageFlags

  /// The seeds whose plans the seeds of a batch may take; see ``SweepGuide``.
  @Option(help: .hidden) var keptPlan: [UInt64] = []

  /// Whether a service reports the end of its setup. A sweep finds that out once, and tells its batches.
  @Option(help: .hidden) var awaitsSetup: Bool?

  /// The result of resolving the flags, if ``validate()`` could do that.
  private var resolved = Unparsed<Planner>()

  mutating func validate() throws {
    if flags.simulation.seeds != nil, flags.run.seed != nil {
      throw ValidationError("--seed names one run and --seeds a range of them; give only one of the two")
    }
    if flags.simulation.seeds == nil, flags.simulation.part != nil || flags.simulation.findings != nil {
      throw ValidationError("--part and --findings are for a range of seeds: --seeds")
    }
    if flags.simulation.seeds == nil, coverage.requireSeen {
      throw ValidationError("--require-seen is for a range of seeds: --seeds")
    }
    // The value of a flag that does not exist is taken for an argument of the nodes. The parser names the flag after
    // this, so that the nodes' own complaint has to wait.
    if let first = flags.nodeArguments.first, !first.hasPrefix("-") { return }
    resolved.value = try resolve()
  }

  /// Resolves the target, and rejects flags that do not fit it.
  private func resolve() throws -> Planner {
    let planner = try Planner(flags)
    let nodes = try planner.plan().options.nodes
    // A swarm chooses the nodes, and a shrunk run has fewer than were named.
    if let program = planner.target.program, !flags.simulation.isDrawn,
      let problem = program.problem(for: nodes),
      nodes.contains(where: { program.program(of: $0) == nil })
    {
      throw ValidationError("--bin: \(problem)")
    }
    return planner
  }

  func run() throws {
    let planner = try resolved.value ?? resolve()
    let plan = try planner.plan()
    let console = Console()
    // The sweep or grade that has started a batch has made this check.
    if planner.target.kind != .builtIn, !logs.batch { try Runner.checkMachine() }
    try reports.prepare(sparing: [flags.simulation.findings].compactMap(\.self))
    if !logs.batch { console.print(planner.heading(plan)) }
    for note in logs.batch ? [] : notesOnFlags(planner.target, plan) { console.print(note) }
    var runner = Runner(planner.target)
    runner.stepTimeout = stepTimeout ?? runner.stepTimeout
    runner.plantedTrap = flags.simulation.plantedTrap
    do {
      try runner.prepare(for: plan, awaitsSetup: awaitsSetup)
      let session = SimulationSession(command: self, planner: planner, runner: runner, console: console)
      if let seeds = flags.simulation.seeds { try session.runSweep(seeds) } else { try session.runInTurn() }
    } catch let problem as Runner.Problem where logs.batch && flags.simulation.seeds != nil {
      console.pass(SeedSweep.abortion(because: "\(problem)"))
      throw ExitCode.notCarriedOut
    }
  }

  /// Notes on the flags that are not part of a plan and have no effect.
  private func notesOnFlags(_ target: Target, _ plan: SimulationPlan) -> [String] {
    let isSweep = flags.simulation.seeds != nil
    let unused = [
      (
        isSweep && repetition.testCount > 1,
        "--test-count has no effect beside --seeds, which says how many runs there are."
      ),
      (
        !isSweep && repetition.testCount > 1 && (reports.junit ?? reports.sarif) != nil,
        "with --test-count, --junit and --sarif report only the last run. Use --seeds for a report on all runs."
      ),
      (!isSweep && flags.simulation.jobs != nil, "--jobs has no effect without --seeds."),
      (!isSweep && flags.simulation.untilFailure, "--until-failure has no effect without --seeds."),
      (
        target.kind != .builtIn && stepTimeout != nil,
        "--step-timeout has no effect: it is for built-in nodes."
      ),
    ]
    let programs = flags.simulation.isDrawn ? nil : target.program?.problem(for: plan.options.nodes)
    let notes = unused.filter(\.0).map(\.1) + [programs.map { "--bin: \($0)" }].compactMap(\.self)
    return notes.map { "Note: \($0)" } + [ignored.remark].compactMap(\.self)
  }
}

/// A property of a command that is no argument. The parser decodes every property, and leaves this one empty.
private struct Unparsed<Value>: Decodable {
  var value: Value?

  init() {}
  init(from decoder: any Decoder) {}
}
