import EddyCheckers
import EddyHistory
package import EddyRun
import EddyServices
package import EddySimulatedRuns
import EddyText
import EddyWire

/// Runs the seeds of `--suite`. Seed 0 is the baseline, and each other seed selects a fault from the baseline's list.
package final class SuiteRunner {
  private let test: ServiceTest
  private let runner: Runner
  private let bytecode: SuiteBytecode?
  /// Whether scouting has found a write that hides an error.
  package private(set) var hasSuspects: Bool = false
  package let cache = SuiteCache()
  /// Nil until the suite has run without faults, and if there is no fault to try.
  package private(set) var baseline: SuiteBaseline?
  /// The signs of a bug that leave the baseline unknown. A sweep lacks that run, so its seeds carry them.
  private var baselineGaps: [Evidence.Item] = []

  /// Says which tests fail in the baseline and are not known; nil if there are none.
  private var newFailures: String?
  package var hasBaselineInSweep: Bool = false
  /// Whether connections within the suite's own service cross the network, because it calls no other.
  private var exposesLoopback: Bool
  /// Whether the sweep has the default seeds, to which it adds those that they lead to.
  private var learns: Bool = false
  /// The reaction in the last run of a fault inside the suite.
  private var lastReaction: (seed: Int, reaction: Reaction)?
  /// The scouting that is left, and the seed after which it goes on.
  private var laterScouting: (seed: Int, scout: Scout)?

  /// Nil if the runner's target has no suite.
  package init?(_ runner: Runner) {
    guard let test = runner.target.project?.test, test.composition.suite != nil else { return nil }
    self.test = test
    self.runner = runner
    exposesLoopback = test.composition.services.count == 1
    bytecode =
      runner.target.project?.sharesBytecode == true ? BytecodeDirectory().map(SuiteBytecode.init) : nil
  }

  package func run(_ plan: SimulationPlan, _ settings: RunSettings) throws(Runner.Problem)
    -> SimulationOutcome
  {
    let outcome: SimulationOutcome =
      try plan.options.seed == 0 ? runBaseline(plan, settings) : runFault(plan, settings)
    if outcome.failure == nil, outcome.results.validity == .valid { settings.keptData?.discard() }
    return outcome
  }

  private func play(_ scene: SuiteScene, _ original: SimulationPlan, _ settings: RunSettings)
    throws(Runner.Problem) -> SimulationOutcome
  {
    func run(_ scene: SuiteScene, _ settings: RunSettings) throws(Runner.Problem) -> SimulationOutcome {
      var plan: SimulationPlan = original
      plan.options.suite = scene
      plan.options.suite?.failingTests = Set(baseline?.failingTests ?? [])
      plan.options.suite?.exposesLoopback = exposesLoopback
      return try runner.run(plan, settings)
    }
    guard let bytecode else { return try run(scene, settings) }
    return try bytecode.play(scene, settings, by: run)
  }

  // MARK: - The baseline

  private func runBaseline(_ plan: SimulationPlan, _ settings: RunSettings) throws(Runner.Problem)
    -> SimulationOutcome
  {
    var outcome: SimulationOutcome = try play(SuiteScene(), plan, settings)
    guard outcome.interruption == nil else { return outcome }
    let first: CommandRun? = outcome.run.testRecord.commands.first
    let found = SuiteBaseline(outcome, test)
    // Nothing excuses this failure, so it counts like that of any test command.
    if first?.failure != nil { outcome.amendCommand(0) { $0.pass = nil } }
    let failures: [String] = outcome.verdict(known: test.composition.knownFailures).newNames
    let ownName: String? = first.map { FailureName.command(title: $0.title(among: plan.options.nodes)).text }
    guard first?.isPassed == true, outcome.failure == nil, failures.allSatisfy({ $0 == ownName }) else {
      return outcome.withoutFaults(
        because:
          "the run without faults fails. Eddy can go on only if the runner finishes, and names the failed tests."
      )
    }
    // A run that lacks them would have other messages.
    if let need = outcome.plan.options.controlNeeds.first(where: { !plan.options.controlNeeds.contains($0) })
    {
      return outcome.withoutFaults(
        because: "the suite calls eddy-ctl. Add --ctl-needs \(need), or use --run.")
    }
    if found.calls.isEmpty, !exposesLoopback {
      exposesLoopback = true
      settings.keptData?.discard()
      if settings.log != nil {
        settings.willStartAgain?("The suite calls no service. Starting again, to watch its own servers.")
      }
      return try runBaseline(plan, settings)
    }
    outcome.warn(found.warnings)
    guard !found.faults.isEmpty else {
      return outcome.withoutFaults(
        because:
          "the suite calls no service that a fault can hit. Check that it runs tests, and that they call a server over TCP."
      )
    }
    baseline = found
    if let failure = outcome.verdict(known: test.composition.knownFailures).newFailures.first {
      let text: String =
        "a test fails without faults (seed 0). Fix it, or add --known-failure \(failure.title.shellQuoted)."
      newFailures = text
      outcome.warn([.warning(.missingEvidence, text, about: "suite", "new-failures")])
    }
    baselineGaps = outcome.results.evidence.items.filter { $0.need == .everyRun && $0.leavesRunUnknown }
    outcome.notes.append(
      .note(.suiteFault, "seed 0 has no fault. Seeds 1..\(found.faults.count) have one each."))
    return outcome
  }

  // MARK: - Scouting

  /// Fewer kinds of reset are quicker to try than to scout.
  private static let leastToScout: Int = 7
  /// The seeds that run before a long scouting run.
  private static let seedsBeforeScouting: Int = 10

  /// The seeds of a sweep, in the order in which to try them. Scouts briefly first, unless that can change nothing.
  ///
  /// - Parameters:
  ///   - requested: Nil for the default seeds.
  ///   - mayStopEarly: Whether the sweep may end before its last seed.
  package func order(
    _ requested: [Int]?, mayStopEarly: Bool, _ plan: SimulationPlan, _ settings: RunSettings
  ) throws(Runner.Problem) -> [Int] {
    guard let baseline else { preconditionFailure("a sweep begins after a baseline that has passed") }
    learns = requested == nil
    let plain: [Int] = baseline.order(requested, suspects: [])
    let faults: [SuiteFault] = requested?.map { baseline.faults[$0 - 1] } ?? baseline.faults
    let scout = Scout(faults, client: baseline.client)
    let isCovered: Bool = scout.untried.isSubset(
      of: plain.compactMap { baseline.faults[$0 - 1].probe?.place })
    guard !isCovered || mayStopEarly && scout.untried.count >= Self.leastToScout else { return plain }
    try play(scout, isBrief: true, plan, settings)
    if scout.isUnfinished, !isCovered {
      laterScouting = (plain[min(Self.seedsBeforeScouting, plain.count) - 1], scout)
    }
    hasSuspects = !scout.suspects.isEmpty
    return baseline.order(requested, suspects: scout.suspects)
  }

  /// Whether the default seeds may lead to others.
  package var mayAddSeeds: Bool {
    learns && (laterScouting != nil || baseline?.ownKinds.probes.isEmpty == false)
  }

  /// The seeds that a sweep should add because of the reaction in the run that has just ended.
  package func seeds(afterReactionIn seed: Int) -> [Int] {
    guard learns, let baseline, let last = lastReaction, last.seed == seed else { return [] }
    return baseline.ownKinds.faults(after: seed - 1, last.reaction).map { $0 + 1 }
  }

  /// Finishes the scouting if that is due after a plan's seed, and returns the suspect seeds.
  package func suspects(after plan: SimulationPlan, _ settings: RunSettings) throws(Runner.Problem) -> [Int] {
    guard let baseline, let later = laterScouting, later.seed == plan.options.seed else { return [] }
    try play(later.scout, isBrief: false, plan, settings)
    return baseline.suspectedSeeds(among: nil, at: later.scout.suspects)
  }

  private func play(_ scout: Scout, isBrief: Bool, _ plan: SimulationPlan, _ settings: RunSettings)
    throws(Runner.Problem)
  {
    let fault: SuiteFault? = baseline?.faults.first { $0.family == .service }
    guard let scene = fault?.makeScene(.scouting(scout.scouting(isBrief: isBrief))) else {
      return
    }
    _ = try play(scene.withoutRecovery, plan, settings.withOnlyProgress)
  }

  // MARK: - Faults

  private func runFault(_ plan: SimulationPlan, _ settings: RunSettings) throws(Runner.Problem)
    -> SimulationOutcome
  {
    guard let baseline else {
      throw Runner.Problem(
        description: "the suite no longer passes without faults. To see why, run it with --seed 0")
    }
    let number = Int(clamping: plan.options.seed)
    guard number <= baseline.faults.count else {
      throw Runner.Problem(description: "there is no seed \(number): \(baseline.seedsInWords)")
    }
    let fault: SuiteFault = baseline.faults[number - 1]
    var outcome: SimulationOutcome = try play(fault.scene, plan, settings)
    guard outcome.interruption == nil, settings.debugSession == nil else { return outcome }
    outcome.warn(baseline.warnings)

    let run = SuiteRun(outcome, client: baseline.client, healthChecks: baseline.healthChecks)
    // Such a run is also the control of its twin.
    if !fault.scene.testsRecovery {
      _ = cache.control(of: fault.scene) { SuiteControl(run, fault.scene, of: fault, baseline) }
    }

    var problem: Runner.Problem?
    var interruption: Int32?
    func runControl(_ scene: SuiteScene) -> SuiteControl? {
      guard problem == nil, interruption == nil else { return nil }
      do throws(Runner.Problem) {
        let other: SimulationOutcome = try play(scene, plan, settings.withOnlyProgress)
        interruption = other.interruption
        guard interruption == nil else { return nil }
        let run = SuiteRun(other, client: baseline.client, healthChecks: baseline.healthChecks)
        var control = SuiteControl(run, scene, of: fault, baseline)
        control.senderStack = other.senderStack
        return control
      } catch {
        problem = error
        return nil
      }
    }
    let query: SuiteScene.SenderQuery? = fault.senderQuery(in: outcome)
    let control: SuiteControl.Source = { [cache] asked in
      var scene: SuiteScene = asked
      if asked == fault.senderScene { scene.senderQuery = query }
      return cache.control(of: scene) { runControl(scene) }
    }
    let findSender: () -> Sender? = { [test] in
      guard let query, let stack = control(fault.senderScene)?.senderStack else { return nil }
      return Sender(
        stack, verb: fault.write?.verb, files: ServiceSources(service: test.composition.services[query.node]))
    }
    let verdicts: [SuiteVerdict] = baseline.check(run, of: fault, sender: findSender, control: control)
    if let signs = run.tests.first.flatMap({ ReactionSigns(of: fault, in: $0, baseline) }) {
      let isRaised: Bool = verdicts.contains { if case .raised = $0 { true } else { false } }
      lastReaction = (number, isRaised ? .raised : signs.isRetried(control) ? .retried : .carriedOn)
    }
    let exitCode: Evidence.Item? = ExitCodeCheck(baseline: baseline, run: run, fault: fault).evidence(control)
    if let problem { throw problem }
    outcome.interruption = interruption
    guard interruption == nil else { return outcome }
    if let exitCode { outcome.add(exitCode) }
    if let newFailures, !hasBaselineInSweep {
      outcome.add(
        Evidence.Item(
          option: "suite", value: "without faults", count: 0, need: .everyRun, ifNever: newFailures))
    }
    for gap in baselineGaps { outcome.add(gap) }
    if let gap = baseline.recoveryGap, fault.peer == nil {
      outcome.add(Evidence.Item(.checker, "recovery", count: 0, need: .run, gap: gap))
    }
    outcome.take(verdicts, on: fault)
    return outcome
  }
}

extension SuiteBaseline {
  /// The clause for a message on a seed that selects no fault.
  package var seedsInWords: String {
    "this suite has \(faults.count.counted("fault")), which the seeds 1..\(faults.count) select"
  }
}

extension RunSettings {
  /// The settings of a run that is only compared with: it keeps no data, prints no log and stops for no debugger.
  var withOnlyProgress: RunSettings {
    var settings = RunSettings()
    settings.progress = progress
    settings.isInterruptible = isInterruptible
    return settings
  }
}
