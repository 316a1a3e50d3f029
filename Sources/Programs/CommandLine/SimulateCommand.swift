import ArgumentParser
import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyNetwork
import EddyNode
import EddyProcess
import EddyProcessCluster
import EddyRegistry
import EddyRun
import EddyServices
import EddySimulation
import EddyStore
import EddyTiming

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
      "The real time after which a node without --bin fails if its code has not returned.",
      valueName: "seconds"),
    transform: FlagValue.positive)
  var stepTimeout = 10

  @OptionGroup var reports: ReportFlags

  @OptionGroup var coverage: CoverageFlags

  /// The seeds whose plans the seeds of a batch may take; see ``SweepGuide``.
  @Option(help: .hidden) var keptPlan: [UInt64] = []

  var guardian: TrapGuard { .shared }

  func validate() throws {
    if flags.simulation.seeds != nil, flags.run.seed != nil {
      throw ValidationError("--seed names one run and --seeds a range of them; give only one of the two")
    }
    if flags.simulation.seeds != nil, repetition.testCount > 1 {
      Console().print("Note: --test-count has no effect beside --seeds, which says how many runs there are.")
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
    try checkNodes()
  }

  /// Refuses nodes that do not exist, and flags that they do not take.
  private func checkNodes() throws {
    let plan = try flags.plan()
    guard flags.composePath == nil else { return }
    guard let program = try flags.simulator()?.program else {
      _ = try factory(plan.options.workload)
      return
    }
    // A swarm draws the nodes, and a shrunk run has fewer than were named.
    if let problem = program.problem(for: plan.options.nodes), !flags.simulation.isDrawn {
      if plan.options.nodes.contains(where: { program.program(of: $0) == nil }) {
        throw ValidationError("--bin: \(problem)")
      }
      Console().print("Note: --bin: \(problem)")
    }
  }

  /// Makes the nodes' handlers, as the nodes' flags say.
  private func factory(_ workload: String) throws -> () -> any Handler {
    do {
      if let make = try HandlerRegistry.factory(workload, arguments: flags.nodeArguments) { return make }
    } catch {
      throw ValidationError("the nodes' flags: \(error)")
    }
    throw ValidationError("there are no nodes for \(workload) here; name their program with --bin")
  }

  func run() throws {
    try checkNodes()
    if !flags.hasPrograms { guardian.prepare() }
    // The sweep or grade that has started a batch has made this check.
    if flags.hasPrograms, !logs.batch { try ProgramSimulator.checkMachine() }
    let console = Console()
    if let remark = ignored.remark { console.print(remark) }
    try reports.prepare(sparing: [flags.simulation.findings].compactMap(\.self))
    if let seeds = flags.simulation.seeds { try runSweep(seeds, console) } else { try runInTurn() }
  }

  /// Runs a plan.
  ///
  /// - Parameters:
  ///   - recordsStates: Whether to record what Eddy's own nodes know after each step: for a page.
  ///   - trap: The call into a node's code that is known to trap.
  func carryOut(
    _ plan: SimulationPlan, recordsStates: Bool = false, trap: NodeCalls.Trap? = nil
  ) throws -> SimulationOutcome {
    let outcome: SimulationOutcome?
    if let nodes = try flags.simulator() {
      outcome = nodes.carryOut(plan, on: recordsStates && !logs.quiet ? Console() : nil)
    } else {
      let makeHandler = try factory(plan.options.workload)
      let calls = guardian.calls(trap: trap, planted: flags.simulation.plantedTrap, timeout: stepTimeout)
      outcome = plan.run(recordsStates: recordsStates, calls: calls) { _ in makeHandler() }
    }
    guard let outcome else {
      throw ValidationError("there is no workload \(plan.options.workload)")
    }
    return outcome
  }

  /// Carries out as many runs as are asked for, up to the first that is not valid.
  private func runInTurn() throws {
    if flags.hasPrograms { System.announceInterruptions() }
    let first = try flags.plan()
    for run in 0..<UInt64(repetition.testCount) {
      do {
        try runOnce(run == 0 ? first : flags.plan(seed: first.options.seed &+ run))
      } catch let code as ExitCode where code == .success {}
    }
  }

  func runOnce(_ plan: SimulationPlan) throws {
    switch try inFork(isQuiet: false, { try runHere(plan).rawValue }) {
    case nil: throw try runHere(plan)
    case .exited(let code): throw ExitCode(code)
    case .trapped(let found) where found.reason == TrapGuard.endlessStep: throw try runHere(plan, trap: found)
    case .trapped(let found): throw try runHere(plan, trap: trap(of: plan) ?? found)
    case .crashed(let signal, _):
      Console().print("The run was interrupted by signal \(signal).")
      throw ExitCode(interruptedBy: signal)
    }
  }

  private func runHere(_ plan: SimulationPlan, trap: NodeCalls.Trap? = nil) throws -> ExitCode {
    let console = Console()
    var outcome = try logs.timing { try carryOut(plan, recordsStates: true, trap: trap) }
    if flags.simulation.shrink {
      // Many smaller runs have the step that does not end, and each takes its time-out.
      var shrinking = self
      if trap?.reason == TrapGuard.endlessStep { shrinking.stepTimeout = 1 }
      outcome = try logs.timing { try shrinking.shrink(outcome, console) }
    }
    logs.show(outcome, on: console)
    if flags.simulation.seeds == nil { reports.write(outcome, console) }
    if flags.simulation.transcript {
      console.report(outcome.run.network.journal.transcript(log: outcome.log))
    }
    if !outcome.run.hasNotStarted {
      console.report("replay: \(outcome.plan.command)")
      // Equal digests mean equal histories.
      console.report("digest: \(outcome.digest)")
    }
    let name = try flags.readProject()?.test.composition.name ?? plan.options.workload
    let directory: RunDirectory
    do throws(StoreError) {
      directory = try RunDirectory(
        store: store, workload: name, time: System.wallClockNow)
    } catch {
      return concludeWithoutFiles(outcome, error, console)
    }
    defer {
      if logs.batch {
        console.pass(RunReceipt(directory: directory.path, command: outcome.plan.command).json)
      }
    }
    return RunConclusion(
      simulated: outcome, directory: directory, store: store, console: console,
      project: try flags.readProject()?.test.composition.name,
      notes: notes(on: outcome.plan) + outcome.notes + outcome.unusedChanges
        + [noteOnUnusedWithout(outcome)].compactMap(\.self),
      isCheckedForDefault: flags.hasPrograms && flags.run.consistencyModels == nil,
      writesEDN: flags.run.edn,
      trials: trials(of: outcome, console)
    ).conclude(outcome)
  }

  /// Repetitions without some of the faults. With programs they take as long as the run, so they are announced.
  private func trials(of outcome: SimulationOutcome, _ console: Console) -> FaultTrials {
    var isAnnounced = !flags.hasPrograms
    return FaultTrials(of: outcome) { plan in
      if !isAnnounced {
        console.print(
          "Repeating the run without some of its faults, to see which of them its anomalies need.")
        let explanation = outcome.results.summary.explanation ?? "The run is not valid."
        logs.pass(.repeating(.init(explanation: explanation, command: outcome.plan.command)))
      }
      isAnnounced = true
      return logs.timing { try? carryOut(plan) }
    }
  }

  /// Reports a run whose directory cannot be made: the verdict does not depend on files. Returns the exit code.
  private func concludeWithoutFiles(
    _ outcome: SimulationOutcome, _ error: StoreError, _ console: Console
  ) -> ExitCode {
    let complaint = "This run has no files: \(error)"
    if let failure = outcome.failure {
      console.print((["\(failure)"] + (outcome.reproducibility?.notes ?? [])).joined(separator: "\n"))
      console.print(complaint)
      return .notCarriedOut
    }
    console.report(String(outcome.results.consoleText.dropLast()))
    console.report(complaint)
    return ExitCode(outcome.results.validity)
  }

  /// Notes on what the run requires beyond the guarantees of the built-in nodes.
  private func notes(on plan: SimulationPlan) -> [String] {
    if let project = try? flags.readProject() {
      return project.notes(on: plan, isDrawn: flags.simulation.isDrawn)
    }
    guard !flags.hasPrograms else { return [] }
    let promise = flags.promise(of: plan.options.workload)
    return promise.notes(on: plan, areModelsGiven: flags.run.consistencyModels != nil)
  }

  /// A note on the numbers given with --without that no operation of the run has; nil if there are none.
  private func noteOnUnusedWithout(_ outcome: SimulationOutcome) -> String? {
    guard flags.simulation.without != nil, outcome.results.clients != nil else { return nil }
    let invoked = outcome.run.progress.invoked
    var plan = outcome.plan
    // Of the operations before a number that was reached, all but those left out were invoked.
    let unused = plan.options.skippedOperations.sorted().enumerated().filter {
      $0.element - $0.offset > invoked
    }
    plan.options.skippedOperations = Set(unused.map(\.element))
    return PlanOption.without.text(plan).map {
      "--without \($0) has no effect: only \(invoked.counted("operation")) ran."
    }
  }

  /// Returns the smallest run found that fails in the same way.
  private func shrink(_ outcome: SimulationOutcome, _ console: Console) throws -> SimulationOutcome {
    guard let symptom = outcome.symptom else {
      console.report("--shrink: nothing to shrink: the run does not fail")
      return outcome
    }
    let reason = trap(of: outcome.plan)?.reason
    let session = ShrinkSession(of: outcome, console)
    // A run of programs takes tens of times as long.
    var shrinker = Shrinker(attempts: !flags.hasPrograms ? 2_000 : 400) { plan in
      session.fails { candidate(plan, session, trap: reason) }
    }
    let plan = shrinker.shrink(outcome.plan)
    let interruption = session.end()
    let smallest = try carryOut(plan, recordsStates: true, trap: trap(of: plan))
    console.report("shrunk: from \(outcome.size) to \(smallest.size), with the same symptom: \(symptom)")
    if let interruption {
      console.report("The shrink was interrupted by signal \(interruption); this is its best result so far.")
    } else if outcome.plan.options.has(.powerLoss), reason == nil {
      console.report(comparisonWithKills(of: plan, session))
    }
    return smallest
  }

  /// A sentence that says whether the failure of a shrunk run needs its losses of power.
  private func comparisonWithKills(of plan: SimulationPlan, _ session: ShrinkSession) -> String {
    guard plan.losesPower else { return "It fails without any loss of power too." }
    var other: Symptom?
    let kills = plan.keepingPower
    // A run that traps is not carried out here.
    if trap(of: kills) == nil, let outcome = try? carryOut(kills) {
      guard let symptom = outcome.symptom else {
        return "With kills in place of its losses of power it does not fail: it needs what the disks lose."
      }
      if session.isLike(outcome) {
        return "With kills in place of its losses of power it fails in the same way."
      }
      other = symptom
    }
    return "With kills in place of its losses of power it fails in another way"
      + (other.map { ": \($0)" } ?? ".")
  }
}

// MARK: - Traps

extension SimulateCommand {
  /// See ``TrapGuard/run(isQuiet:_:)``. Programs need no fork.
  func inFork(isQuiet: Bool = true, _ body: () throws -> Int32) rethrows -> TrapGuard.End? {
    !flags.hasPrograms ? try guardian.run(isQuiet: isQuiet, body) : nil
  }

  /// The call of a run that traps; nil if none does.
  private func trap(of plan: SimulationPlan) -> NodeCalls.Trap? {
    let end = inFork { (try? carryOut(plan, recordsStates: true)) == nil ? 1 : 0 }
    return if case .trapped(let trap) = end { trap } else { nil }
  }

  /// The outcome of a smaller run; nil if it does not fail in the way of the session's run, or by another trap.
  ///
  /// A fork carries it out first, because it may trap.
  private func candidate(_ plan: SimulationPlan, _ session: ShrinkSession, trap: String?)
    -> SimulationOutcome?
  {
    switch inFork({ (try? carryOut(plan)).map(session.isLike) == true ? 1 : 0 }) {
    case nil: return try? carryOut(plan)
    case .exited(let code): return code == 1 ? try? carryOut(plan) : nil
    case .trapped(let found): return found.reason == trap ? try? carryOut(plan, trap: found) : nil
    case .crashed: return nil
    }
  }
}

extension TestRun {
  /// Whether a node's program could not be started.
  var hasNotStarted: Bool {
    guard case .failed(let failure) = phase, case .notStarted = failure.cause else { return false }
    return true
  }
}
