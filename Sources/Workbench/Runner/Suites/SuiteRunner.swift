import EddyCheckers
import EddyHistory
package import EddyRun
import EddyServices
package import EddySimulation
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

  /// Nil if the runner's target has no suite.
  package init?(_ runner: Runner) {
    guard let test = runner.target.project?.test, test.composition.suite != nil else { return nil }
    self.test = test
    self.runner = runner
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
    outcome.warn(found.warnings)
    guard !found.faults.isEmpty else {
      return outcome.withoutFaults(
        because:
          "the suite calls no service that a fault can hit. Check that it runs tests, and that they call the services over TCP."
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

  /// The seeds of a sweep, in the order in which to try them. Scouts first, unless that can change nothing.
  ///
  /// - Parameters:
  ///   - requested: Nil for the default seeds.
  ///   - mayStopEarly: Whether the sweep may end before its last seed.
  package func order(
    _ requested: [Int]?, mayStopEarly: Bool, _ plan: SimulationPlan, _ settings: RunSettings
  ) throws(Runner.Problem) -> [Int] {
    guard let baseline else { preconditionFailure("a sweep begins after a baseline that has passed") }
    let plain: [Int] = baseline.order(requested, suspects: [])
    let faults: [SuiteFault] = requested?.map { baseline.faults[$0 - 1] } ?? baseline.faults
    let scout = Scout(faults, client: baseline.client)
    let isCovered: Bool = scout.untried.isSubset(
      of: plain.compactMap { baseline.faults[$0 - 1].probe?.place })
    guard !isCovered || mayStopEarly && scout.untried.count >= Self.leastToScout else { return plain }
    _ = try play(
      faults[0].makeScene(.scouting(scout.scouting)).withoutRecovery, plan, settings.withOnlyProgress)
    hasSuspects = !scout.suspects.isEmpty
    return baseline.order(requested, suspects: scout.suspects)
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
        return SuiteControl(run, scene, of: fault, baseline)
      } catch {
        problem = error
        return nil
      }
    }
    let control: SuiteControl.Source = { [cache] scene in cache.control(of: scene) { runControl(scene) } }
    let verdicts: [SuiteVerdict] = baseline.check(run, of: fault, control: control)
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

extension SimulationOutcome {
  /// The baseline at which the test ends. Not even a known failure makes it valid.
  fileprivate func withoutFaults(because reason: String) -> SimulationOutcome {
    let gap = "no fault was tried, because \(reason)"
    var outcome: SimulationOutcome = self
    outcome.add(Evidence.Item(option: "suite", count: 0, need: .everyRun, ifNever: gap))
    // A failed run does not show its gaps.
    outcome.warn([.warning(.missingEvidence, gap)])
    return outcome
  }

  /// Puts the verdicts into the record and the evidence, where a check of the stored run finds them too.
  fileprivate mutating func take(_ verdicts: [SuiteVerdict], on fault: SuiteFault) {
    // Another failure, even a known one, explains why the rules do not apply.
    let hasOtherFailure: Bool = symptom != nil
    var coverage = SuiteCoverage(.full)
    var gap: String?
    var note: String? = "in this run, \(fault.title)."
    for verdict in verdicts {
      switch verdict {
      case .passed: break
      case .onlyRecovery:
        coverage = SuiteCoverage(.recovery)
        note = "in this run, \(fault.title). This tested only recovery."
      case .excused(let story):
        coverage = SuiteCoverage(.excused, excuse: story)
        note = "a failure of the suite was excused.\n\(story)"
      case .untested(let reason):
        coverage = SuiteCoverage(hasOtherFailure ? .full : .unchecked)
        gap = "the fault could not be checked: \(reason)."
      case .undecided(let suspicion, _) where hasOtherFailure:
        (coverage, note) = (SuiteCoverage(.full), "in this run, \(fault.title).")
        gap = "the fault could not be checked: \(suspicion.story.prefix { !$0.isNewline })"
      case .undecided(let suspicion, let pass):
        (coverage, note) = (SuiteCoverage(.unchecked), nil)
        amendCommand(pass) { $0.suspicion = $0.suspicion ?? suspicion }
      case .failed(let finding, let pass):
        (coverage, note, gap) = (SuiteCoverage(.full), nil, nil)
        amendCommand(pass) { $0.finding = finding }
      }
    }
    suiteCoverage = coverage
    if let note { notes.append(.note(.suiteFault, note)) }
    add(Evidence.Item(.suiteUnderFault, need: .run, gap: gap, cause: gap))
  }
}
