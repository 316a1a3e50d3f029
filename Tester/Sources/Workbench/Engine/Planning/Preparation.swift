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
import EddyVirtualProcesses

/// The steps from a request to a ``PreparedTest``. Some of them run the programs, to learn what no file says.
package struct Preparation {
  private let request: TestRequest
  private let observer: any TestObserver

  package init(_ request: TestRequest, _ observer: any TestObserver) {
    precondition(!request.isRealTime, "only a simulation is prepared")
    self.request = request
    self.observer = observer
  }

  private var logs: LogOptions { request.logs }
  private var replay: Replay? { request.replay }
  /// An interrupted run must not replace the run that is being debugged as the latest one.
  private var isInterruptible: Bool { !request.isJob && replay == nil }

  /// Reports what is tested, and does all that precedes the first seed.
  package func run() throws -> PreparedTest {
    var test: PreparedTest
    do {
      test = try runTrials(with: makePlanner())
    } catch {
      // The project may have failed to load because it needs such a variable.
      for name in replay?.inputs?.unsetVariables ?? [] {
        observer.print("differs: the environment variable \(name) is not set")
      }
      throw error
    }
    if let replay, let suite = test.source as? SuiteRunner {
      test.selectedSeeds = try suite.seeds(of: replay.stored, plan: test.planner.plan(), observer)
    }
    return test
  }

  /// Finds the target, checks the options against it, and reports the heading.
  private func makePlanner() throws -> Planner {
    var planner: Planner = try replay?.planner(for: request) ?? Planner.resolve(request)
    // Whoever has started a job has made this check.
    if planner.target.kind.runsPrograms, !request.isJob { try Runner.checkMachine() }
    var notes: [Diagnostic] = []
    if planner.needsDataTrial {
      let writes: Bool? = try planner.target.writesData(in: SimulationPlan(planner.texts))
      // If the program fails without faults, the run should report that, and not the flags.
      planner.writesData = writes ?? !request.isDrawn
      if writes == false, !request.has(.nemesis), !request.has(.fault) { notes = [Planner.noteOnNoCrashes] }
    }
    if planner.checksAllStates { planner.request.sweep.checksAllStates = true }
    if !planner.request.isSweep, let flag = request.sweep.firstFlag {
      throw UsageError("\(flag) requires --seeds")
    }
    let plan: SimulationPlan = try planner.plan()
    if replay == nil { try planner.rejectIdleFlags(of: plan) }
    try request.reports.prepare(
      for: request.arguments, sparing: [request.sweep.findings].compactMap(\.self), observer)
    guard !request.isJob else { return planner }
    if replay == nil, !request.isRaftStep { observer.print(planner.heading(plan)) }
    for note in planner.request.warningsOnFlags(planner.target) + notes { observer.print(note) }
    return planner
  }

  /// Does the trial run, and finds a suite's timing or baseline, and a swarm's sites.
  private func runTrials(with planner: Planner) throws -> PreparedTest {
    var test = PreparedTest(planner)
    defer { observer.clear() }
    let plan: SimulationPlan = try planner.plan()
    test.ending = try runSetupTrial(of: plan, test)
    guard test.ending == nil else { return test }
    if planner.fitsFaultsToSuite {
      test.planner.suiteTiming = try test.runner.measureSuite(of: plan, settings(of: "timing the suite"))
    }
    if let options = request.project.crash {
      try CrashPreparation(options: options, observer: observer).run(&test)
    } else if test.request.isSweep || request.listsFaults || plan.seed > 1 || request.testCount > 1 {
      // The first seed is random whatever the sites are.
      try findSites(for: &test)
      if test.request.isSweep, !request.isJob, test.planner.sites?.trials.isEmpty == true {
        observer.print(SiteWalk.failureNote)
      }
    }
    if test.request.sweep.checksAllStates { test.planner.request.sweep.seeds = try seedsOfStates(in: test) }
    // The baseline is seed 0.
    guard let suite = test.source as? SuiteRunner, request.isSweep || plan.options.seed > 0 else {
      return test
    }
    var settings: RunSettings = test.settingsForReport(on: 0, observer)
    settings.isInterruptible = isInterruptible
    let outcome: SimulationOutcome = try test.run(planner.plan(seed: 0), settings)
    if suite.baseline == nil { test.ending = outcome }
    return test
  }

  /// The seeds of all sites, as far as `--seeds` includes them. Without sites, seed 1 runs as usual, and seed 2 shows a failure without faults.
  private func seedsOfStates(in test: PreparedTest) throws -> SeedList {
    let all: [UInt64] = test.planner.sites.map { $0.trials.isEmpty ? [2] : $0.trials.map(\.seed) } ?? [1]
    let seeds: [UInt64] = all.filter { request.sweep.seeds?.seeds.contains($0) ?? true }
    guard !seeds.isEmpty else {
      throw UsageError("--seeds: there are only \(all.count.counted("crash state"))")
    }
    return SeedList(SeedRanges(seeds.map { $0...$0 }))
  }

  /// Finds out whether a service reports the end of its setup. Returns the trial run, if a signal has interrupted it.
  private func runSetupTrial(of plan: SimulationPlan, _ test: PreparedTest) throws -> SimulationOutcome? {
    let planner: Planner = test.planner
    if planner.target.kind.hasServices, !logs.quiet { observer.show("preparing the services") }
    let earlier: [SetupTrial] = storedTrials(of: planner.target)
    var settings: RunSettings = settings(of: "trial run")
    settings.isInterruptible = isInterruptible
    if !logs.quiet, !request.isJob { settings.status = { observer.show($0 ?? "preparing the services") } }
    if logs.standardError, !request.isSweep { settings.log = { observer.print("(trial run) \($0)") } }
    // A replay waits as the stored run did. A run that did not store this had a trial run.
    let stored: Bool? = replay == nil ? nil : earlier.first?.isReported
    // A sweep must know in advance whether to wait for the setup, so that its batches agree. A suite's baseline shows that.
    let maySkipTrial: Bool =
      (!request.isSweep || request.project.suite != nil) && replay == nil && !planner.fitsFaultsToSuite
    return try test.runner.prepare(
      for: plan, awaitsSetup: planner.hasNoServices ? false : request.awaitsSetup ?? stored,
      maySkipTrial: maySkipTrial, earlier: earlier,
      outputs: request.outputs + [replay?.path].compactMap(\.self),
      trialSettings: settings)
  }

  /// The results of trial runs that the replayed run, or else the latest runs, have stored.
  private func storedTrials(of target: Target) -> [SetupTrial] {
    guard request.awaitsSetup == nil, let name = target.project?.test.composition.name else { return [] }
    if let replay { return [replay.inputs?.setupTrial].compactMap(\.self) }
    return ["\(request.store)/latest", "\(request.store)/\(name)/latest"].compactMap { (directory: String) in
      guard let json = try? StoredFile("\(directory)/\(RunInputs.fileName)")?.json() else { return nil }
      return RunInputs(json)?.setupTrial
    }
  }

  private func findSites(for test: inout PreparedTest) throws {
    guard let rules = try test.planner.siteRules() else { return }
    let recording: NodeRecording? = rules.isOfSingleStore ? try Runner.makeRecording() : nil
    let sites = try SiteWalk(rules, hasFirstStart: request.skippedSites == nil) { (plan: SimulationPlan) in
      var settings: RunSettings = test.settings(showing: "looking for the sites of the programs", observer)
      (settings.keptData, settings.willStartAgain) = (nil, nil)
      settings.recording = plan.options.census?.states == .all ? recording : nil
      let outcome: SimulationOutcome = try test.runner.run(plan, settings)
      if let reason = outcome.run.census.inexactness { throw NothingToTest(reason: reason) }
      return outcome.verdict(known: test.knownFailures).validity == .invalid ? nil : outcome.run.census
    }
    (test.planner.sites, test.recording) = (sites, recording)
  }

  /// The settings of a run that only prepares others.
  private func settings(of purpose: String) -> RunSettings {
    var settings = RunSettings()
    guard !logs.quiet, !request.isJob else { return settings }
    settings.progress = {
      observer.progress("\($0) (\(purpose))", isVerbose: logs.verbose, isPreparing: true)
    }
    return settings
  }
}
