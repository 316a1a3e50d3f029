import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyProcess
package import EddyRun
package import EddyRunner
import EddyServices
import EddySimulatedRuns
import EddySweeps
import EddyTiming
import EddyVirtualProcesses

/// All that a simulation finds out before its first seed: the target, the result of the trial run, and a suite's timing or
/// baseline, and a swarm's sites. Batches and reruns are forks that inherit it, so every seed tests the same project.
package struct PreparedTest {
  var planner: Planner
  let runner: Runner
  let source: any SeedSource
  let keptData: KeptData = KeptData()
  /// The run after which no seed can run: one that was interrupted, or a baseline that leaves no fault to try.
  var ending: SimulationOutcome?
  /// The run without faults of a single store or command, with its crash states.
  var recording: NodeRecording?
  /// The seeds that now have the fault of a replayed run of a suite. They run in place of that of the request.
  var selectedSeeds: [UInt64]? {
    didSet { assert(selectedSeeds?.isEmpty != true, "a fault that is gone ends the preparation") }
  }

  /// Runs nothing: ``Preparation`` fills in the rest.
  init(_ planner: Planner) {
    let request: TestRequest = planner.request
    self.planner = planner
    runner = Runner(planner.target)
    if request.replay?.sharesBytecode == false { runner.forgoBytecode() }
    runner.stepTimeout = request.stepTimeout ?? runner.stepTimeout
    runner.deadline = request.sweep.budget.map { System.monotonicNow + $0 }
    runner.plantedTrap = request.plantedTrap
    source = SuiteRunner(runner) ?? PlannedSeeds(runner: runner)
  }

  var request: TestRequest { planner.request }
  private var logs: LogOptions { request.logs }
  package var target: Target { runner.target }
  var hasPrograms: Bool { target.kind.runsPrograms }
  var knownFailures: [String] { planner.knownFailures }
  /// Whether reruns look for the cause of a failure.
  var hasReruns: Bool { !request.skipsReruns && source.searchesForCauses }

  /// The plan of the first run.
  package func firstPlan() throws -> SimulationPlan { try planner.plan(seed: selectedSeeds?.first) }

  /// Runs a plan for a debugger, which needs no outcome.
  package func inspect(_ plan: SimulationPlan, _ settings: RunSettings) throws {
    _ = try source.run(plan, settings)
  }

  /// The plan of a seed: its own, or one that is drawn from another of these seeds. See ``SweepGuide``.
  func plan(of seed: UInt64, among plans: [UInt64]) throws
    -> SimulationPlan
  {
    var plan = try planner.plan(seed: SweepGuide.planSeed(of: seed, among: plans))
    if plan.seed != seed { plan.options.seed = seed }
    return plan
  }

  func commandLine(of outcome: SimulationOutcome) -> ReplayCommandLine {
    let seed: UInt64 = outcome.plan.seed
    // A suite adds its scene to the plan of the flags.
    var isOwnPlan: Bool = request.project.suite != nil || outcome.plan == (try? planner.plan(seed: seed))
    // An edit changes the sites, and with them what each seed stands for.
    var selection: [String]?
    switch planner.sites?.turn(of: seed) {
    case .site?: isOwnPlan = false
    case .random(let other)? where other != seed: selection = ["--skip-sites", "all", "--seed", "\(other)"]
    default: break
    }
    return ReplayCommandLine(
      of: outcome, request, isOwnPlan: isOwnPlan, fault: source.faultName(of: seed), ownSelection: selection)
  }

  /// The settings of a run that may be shown and stored. Begins its progress line.
  func settingsForReport(on seed: UInt64, _ observer: any TestObserver) -> RunSettings {
    settings(
      showing: source.title(of: seed), isPreparing: seed == 0 && request.project.suite != nil, observer)
  }

  func settings(showing title: String, isPreparing: Bool = true, _ observer: any TestObserver) -> RunSettings
  {
    var settings = RunSettings(recordsStates: true)
    // A grade stores many failing runs, and needs none of their files.
    settings.keptData = request.isJob ? nil : keptData
    guard !logs.quiet else { return settings }
    observer.show(title)
    settings.progress = { [logs] in
      observer.progress(
        isPreparing ? "\($0) (\(title))" : $0, isVerbose: logs.verbose, isPreparing: isPreparing)
    }
    settings.status = { waiting in observer.show(waiting ?? title) }
    settings.willStartAgain = observer.print
    return settings
  }

  /// The notes on a run that do not come from its nodes.
  func notes(on outcome: SimulationOutcome) -> [Diagnostic] {
    planner.notes(on: outcome, of: runner.target(of: outcome.plan)) + outcome.notes
  }

  /// The notes on a run, with those on its nodes.
  func allNotes(on outcome: SimulationOutcome) -> [Diagnostic] {
    let warnings = outcome.results.allWarnings.map(\.text)
    let ofNodes = outcome.run.notes + (outcome.reproducibility?.notes ?? [])
    return (notes(on: outcome) + ofNodes).filter { !warnings.contains($0.text) }
  }

  /// The flag that makes each seed choose its faults.
  var swarmFlag: String { request.swarmMode == .search ? "--search" : "--swarm" }

  /// Runs a plan, and adds the warnings on its flags, or those that are given.
  func run(_ plan: SimulationPlan, _ settings: RunSettings, warnings: [Diagnostic]? = nil) throws
    -> SimulationOutcome
  {
    var outcome = try source.run(plan, settings)
    let awaitsSetup: Bool = runner.target.project?.test.awaitsSetup ?? true
    outcome.isSetupIgnored = outcome.isSetupSaid && !awaitsSetup && !outcome.isTrial
    let skips = request.texts[PlanOption.without.name] == nil ? nil : outcome.unusedSkips
    let onFlags: [Diagnostic] = warnings ?? planner.warnings(on: plan)
    outcome.warn(onFlags + outcome.unusedNumbers + [skips].compactMap(\.self))
    if request.isDrawn, plan.options.isSelfDriven, !plan.options.isOneCommand {
      outcome.add(swarmItem(of: outcome))
    }
    return outcome
  }

  /// Whether the swarm of a self-driven test has injected any fault.
  private func swarmItem(of outcome: SimulationOutcome) -> Evidence.Item {
    let options = outcome.plan.options
    let count = outcome.run.testedFaults.count + outcome.clockJumpCount
    let option = request.swarmMode == .search ? "search" : "swarm"
    // Each fault that was chosen and had no effect has its own gap.
    guard count == 0, options.faults.isEmpty, options.script.isEmpty, options.longPause == nil else {
      return Evidence.Item(option: option, count: count, need: .sweep, ifNever: nil)
    }
    let isPossible = [Fault.partition, .kill, .pause].contains(where: options.canHit)
    // A single run must have the verdict of its replay command, which has no --swarm.
    let isRequired = !isPossible && request.isSweep
    let reason =
      isPossible
      ? "the seed varies only the timing and the thread order"
      : "the services are exempt from every fault that could hit them. Remove com.antithesis.exclude_from_faults"
    return Evidence.Item(
      option: option, count: 0, need: isRequired ? .run : .sweep,
      ifNever: "\(swarmFlag) injected no fault: \(reason).", cause: isPossible ? "not-chosen" : "exempt")
  }
}
