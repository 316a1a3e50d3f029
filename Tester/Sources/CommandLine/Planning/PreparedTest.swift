import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns
import EddyStore
import EddySweeps
import EddyTiming

/// All that `eddy simulate` finds out before its first seed: the target, the result of the trial run, and a suite's timing or
/// baseline, and a swarm's sites. Batches and reruns are forks that inherit it, so every seed tests the same project.
final class PreparedTest {
  let command: SimulateCommand
  private(set) var planner: Planner
  let runner: Runner
  let seeds: any SeedSource
  let keptData: KeptData = KeptData()
  /// The run after which no seed can run: one that was interrupted, or a baseline that leaves no fault to try.
  private(set) var ending: SimulationOutcome?

  private var flags: PlanFlags { command.flags }
  private var logs: LogFlags { command.logs }
  var hasPrograms: Bool { runner.target.kind.runsPrograms }
  /// The names of the failures that do not count for the exit code.
  var knownFailures: [String] {
    let ofProject: [String] = runner.target.project?.test.composition.knownFailures ?? []
    return (ofProject + command.knownFailure).uniqued().sorted()
  }

  /// - Parameter original: The directory of the stored run that is replayed.
  init(_ command: SimulateCommand, _ planner: Planner, original: String?, _ console: Console) throws {
    self.command = command
    self.planner = planner
    runner = Runner(planner.target)
    if let original, Self.inputs(of: original)?.sharesBytecode != true { runner.forgoBytecode() }
    let suite: SuiteRunner? = SuiteRunner(runner)
    seeds = suite ?? PlannedSeeds(runner: runner)
    suite?.cache.path = command.suiteCache
    runner.stepTimeout = command.stepTimeout ?? runner.stepTimeout
    runner.deadline = flags.simulation.budget.map { System.monotonicNow + $0 }
    runner.plantedTrap = flags.simulation.plantedTrap
    defer { console.clear() }
    let plan: SimulationPlan = try planner.plan()
    // An interrupted run must not replace the run that is being debugged as the latest one.
    let isInterruptible: Bool = !logs.batch && original == nil
    ending = try runTrial(of: plan, original: original, isInterruptible: isInterruptible, console)
    guard ending == nil else { return }
    if planner.fitsFaultsToSuite { self.planner.suiteTiming = try timeSuite(of: plan, console) }
    // The first seed is random whatever the sites are.
    if flags.isSweep || flags.project.listFaults || plan.seed > 1 || command.repetition.testCount > 1 {
      self.planner.sites = try findSites(console)
      if flags.isSweep, !logs.batch, self.planner.sites?.trials.isEmpty == true {
        console.print(SiteWalk.failureNote)
      }
    }
    // The baseline is seed 0.
    guard let suite, flags.isSweep || plan.options.seed > 0 else { return }
    var settings: RunSettings = settingsForReport(on: 0, console)
    settings.isInterruptible = isInterruptible
    let outcome: SimulationOutcome = try run(planner.plan(seed: 0), settings)
    if suite.baseline == nil { ending = outcome }
  }

  /// Finds out whether a service reports the end of its setup. Returns the trial run, if a signal has interrupted it.
  private func runTrial(of plan: SimulationPlan, original: String?, isInterruptible: Bool, _ console: Console)
    throws
    -> SimulationOutcome?
  {
    if planner.target.kind.hasServices, !logs.quiet { console.show("preparing the services") }
    let replayed: [String] = original.map { [$0] } ?? []
    let earlier: [SetupTrial] = setupTrials(of: planner.target, replayed: replayed)
    var settings = RunSettings()
    settings.isInterruptible = isInterruptible
    if !logs.quiet, !logs.batch {
      settings.progress = { [logs] in
        console.progress("\($0) (trial run)", isVerbose: logs.verbose, isPreparing: true)
      }
      settings.status = { waiting in console.show(waiting ?? "preparing the services") }
    }
    if logs.logStderr, !flags.isSweep { settings.log = { line in console.print("(trial run) \(line)") } }
    // A replay waits as the stored run did. A run that did not store this had a trial run.
    let stored: Bool? = original == nil ? nil : earlier.first?.isReported
    // A sweep must know in advance whether to wait for the setup, so that its batches agree. A suite's baseline shows that.
    return try runner.prepare(
      for: plan, awaitsSetup: planner.hasNoServices ? false : command.awaitsSetup ?? stored,
      maySkipTrial: (!flags.isSweep || flags.project.suite != nil) && original == nil
        && !planner.fitsFaultsToSuite,
      earlier: earlier, outputs: command.outputs + replayed, trialSettings: settings)
  }

  /// The results of trial runs that the replayed run, or else the latest runs, have stored.
  private func setupTrials(of target: Target, replayed: [String]) -> [SetupTrial] {
    guard command.awaitsSetup == nil, let name = target.project?.test.composition.name else { return [] }
    let directories: [String] =
      replayed.isEmpty ? ["\(command.store)/latest", "\(command.store)/\(name)/latest"] : replayed
    return directories.compactMap { Self.inputs(of: $0)?.setupTrial }
  }

  private static func inputs(of directory: String) -> RunInputs? {
    guard let file = StoredFile("\(directory)/\(RunInputs.fileName)"), let json = try? file.json() else {
      return nil
    }
    return RunInputs(json)
  }

  private func findSites(_ console: Console) throws -> SiteWalk? {
    guard let rules = try planner.siteRules() else { return nil }
    return try SiteWalk(rules, hasFirstStart: flags.simulation.skipSites == nil) { (plan: SimulationPlan) in
      var listing: SimulationPlan = plan
      listing.options.listsCalls = true
      var settings: RunSettings = settings(showing: "looking for the sites of the programs", console)
      (settings.keptData, settings.willStartAgain) = (nil, nil)
      let outcome: SimulationOutcome = try runner.run(listing, settings)
      return outcome.verdict(known: knownFailures).validity == .invalid ? nil : outcome.run.census
    }
  }

  private func timeSuite(of plan: SimulationPlan, _ console: Console) throws -> SuiteTiming? {
    var settings = RunSettings()
    if !logs.quiet, !logs.batch {
      settings.progress = { [logs] in
        console.progress("\($0) (timing the suite)", isVerbose: logs.verbose, isPreparing: true)
      }
    }
    return try SuiteTiming(nanoseconds: flags.project.runDuration) ?? runner.measureSuite(of: plan, settings)
  }
}

// MARK: - Runs

extension PreparedTest {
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
    var isOwnPlan: Bool = flags.project.suite != nil || outcome.plan == (try? planner.plan(seed: seed))
    // An edit changes the sites, and with them what each seed stands for.
    var selection: [String]?
    switch planner.sites?.turn(of: seed) {
    case .site?: isOwnPlan = false
    case .random(let other)? where other != seed: selection = ["--skip-sites", "all", "--seed", "\(other)"]
    default: break
    }
    return ReplayCommandLine(
      of: outcome, isOwnPlan: isOwnPlan, fault: seeds.faultName(of: seed), ownSelection: selection)
  }

  /// The settings of a run that may be shown and stored. Begins its progress line.
  func settingsForReport(on seed: UInt64, _ console: Console) -> RunSettings {
    settings(showing: seeds.title(of: seed), isPreparing: seed == 0 && flags.project.suite != nil, console)
  }

  func settings(showing title: String, isPreparing: Bool = true, _ console: Console) -> RunSettings {
    var settings = RunSettings(recordsStates: true)
    // A grade stores many failing runs, and needs none of their files.
    settings.keptData = logs.batch ? nil : keptData
    guard !logs.quiet else { return settings }
    console.show(title)
    settings.progress = { [logs] in
      console.progress(
        isPreparing ? "\($0) (\(title))" : $0, isVerbose: logs.verbose, isPreparing: isPreparing)
    }
    settings.status = { waiting in console.show(waiting ?? title) }
    settings.willStartAgain = console.print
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
  var swarmFlag: String { flags.simulation.search ? "--search" : "--swarm" }

  /// Runs a plan, and adds the warnings on its flags, or those that are given.
  func run(_ plan: SimulationPlan, _ settings: RunSettings, warnings: [Diagnostic]? = nil) throws
    -> SimulationOutcome
  {
    var outcome = try seeds.run(plan, settings)
    let awaitsSetup: Bool = runner.target.project?.test.awaitsSetup ?? true
    outcome.isSetupIgnored = outcome.isSetupSaid && !awaitsSetup && !outcome.isTrial
    let skips = flags.simulation.without == nil ? nil : outcome.unusedSkips
    let onFlags: [Diagnostic] = warnings ?? planner.warnings(on: plan)
    outcome.warn(onFlags + outcome.unusedNumbers + [skips].compactMap(\.self))
    if flags.simulation.isDrawn, plan.options.isSelfDriven, !plan.options.isOneCommand {
      outcome.add(swarmItem(of: outcome))
    }
    return outcome
  }

  /// Whether the swarm of a self-driven test has injected any fault.
  private func swarmItem(of outcome: SimulationOutcome) -> Evidence.Item {
    let options = outcome.plan.options
    let count = outcome.run.testedFaults.count + outcome.clockJumpCount
    let option = flags.simulation.search ? "search" : "swarm"
    // Each fault that was chosen and had no effect has its own gap.
    guard count == 0, options.faults.isEmpty, options.script.isEmpty, options.longPause == nil else {
      return Evidence.Item(option: option, count: count, need: .sweep, ifNever: nil)
    }
    let isPossible = [Fault.partition, .kill, .pause].contains(where: options.canHit)
    // A single run must have the verdict of its replay command, which has no --swarm.
    let isRequired = !isPossible && flags.isSweep
    let reason =
      isPossible
      ? "the seed varies only the timing and the thread order"
      : "the services are exempt from every fault that could hit them. Remove com.antithesis.exclude_from_faults"
    return Evidence.Item(
      option: option, count: 0, need: isRequired ? .run : .sweep,
      ifNever: "\(swarmFlag) injected no fault: \(reason).", cause: isPossible ? "not-chosen" : "exempt")
  }
}
