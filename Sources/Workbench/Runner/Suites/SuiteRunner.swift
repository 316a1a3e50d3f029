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
  package let cache = SuiteCache()
  /// Nil until the suite has passed without faults, and if there is no fault to try.
  package private(set) var baseline: SuiteBaseline?

  /// Nil if the runner's target has no suite.
  package init?(_ runner: Runner) {
    guard let test = runner.target.project?.test, test.composition.suite != nil else { return nil }
    self.test = test
    self.runner = runner
  }

  package func run(_ plan: SimulationPlan, _ settings: RunSettings) throws(Runner.Problem)
    -> SimulationOutcome
  {
    var outcome: SimulationOutcome
    if plan.options.seed == 0 {
      outcome = try runBaseline(plan, settings)
    } else {
      outcome = try runFault(plan, settings)
    }
    outcome.checkExitCodes(of: test.composition.suite?.arguments ?? [])
    if outcome.failure == nil, outcome.results.validity == .valid { settings.keptData?.discard() }
    return outcome
  }

  private func play(_ scene: SuiteScene, _ original: SimulationPlan, _ settings: RunSettings)
    throws(Runner.Problem) -> SimulationOutcome
  {
    var plan: SimulationPlan = original
    plan.options.suite = scene
    return try runner.run(plan, settings)
  }

  // MARK: - The baseline

  private func runBaseline(_ plan: SimulationPlan, _ settings: RunSettings) throws(Runner.Problem)
    -> SimulationOutcome
  {
    var outcome: SimulationOutcome = try play(SuiteScene(), plan, settings)
    guard outcome.interruption == nil else { return outcome }
    let first: CommandRun? = outcome.run.testRecord.commands.first
    // Nothing excuses this failure, so it counts like that of any test command.
    if first?.failure != nil { outcome.amendCommand(0) { $0.pass = nil } }
    let failures: [String] = outcome.verdict(known: test.composition.knownFailures).newNames
    guard first?.ending == CommandRun.Ending.exited(code: 0), outcome.failure == nil, failures.isEmpty else {
      return outcome.withoutFaults(because: "the run without faults does not pass. Fix that first.")
    }
    // A run that lacks them would have other messages.
    if let need = outcome.plan.options.controlNeeds.first(where: { !plan.options.controlNeeds.contains($0) })
    {
      return outcome.withoutFaults(
        because: "the suite calls eddy-ctl. Add --ctl-needs \(need), or use --run.")
    }
    let found = SuiteBaseline(outcome, test)
    outcome.warn(found.warnings)
    guard !found.faults.isEmpty else {
      return outcome.withoutFaults(
        because:
          "the suite calls no service that a fault can hit. Check that it runs tests, and that they call the services over TCP."
      )
    }
    baseline = found
    outcome.notes.append(
      .note(.suiteFault, "seed 0 has no fault. Seeds 1..\(found.faults.count) have one each."))
    return outcome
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

    var problem: Runner.Problem?
    var interruption: Int32?
    func runControl(_ scene: SuiteScene) -> JSONValue? {
      guard problem == nil, interruption == nil else { return nil }
      do throws(Runner.Problem) {
        let other: SimulationOutcome = try play(scene, plan, settings.withOnlyProgress)
        interruption = other.interruption
        guard interruption == nil else { return nil }
        return baseline.control(from: other).json
      } catch {
        problem = error
        return nil
      }
    }
    let verdict: SuiteVerdict = baseline.judge(outcome, of: fault) { (scene: SuiteScene) -> SuiteControl? in
      let json: JSONValue? = cache.value(for: "\(scene)") { runControl(scene) }
      return json.flatMap { SuiteControl(json: $0) }
    }
    if let problem { throw problem }
    outcome.interruption = interruption
    if interruption == nil { outcome.take(verdict, on: fault) }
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
  fileprivate var withOnlyProgress: RunSettings {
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

  /// Notices a command that hides failed tests, such as `pytest | tee log`.
  fileprivate mutating func checkExitCodes(of arguments: [String]) {
    let passed: [CommandRun] = run.testRecord.commands.filter { $0.ending == .exited(code: 0) }
    guard passed.contains(where: { !FailedTests($0.output).tests.isEmpty }) else { return }
    let gap: String =
      "the suite printed a failed test but exited with code 0, so bugs may be missed. "
      + "Check that no pipe or later command hides its exit code."
    // A test runner may also have retried the test with success.
    guard arguments.joined().contains(where: { $0 == "|" || $0 == ";" }) else {
      return warn([.warning(.missingEvidence, gap, about: "suite", "exit-code")])
    }
    add(Evidence.Item(.checker, "the suite's exit code", count: 0, need: .everyRun, gap: gap, cause: gap))
  }

  /// Puts a verdict into the record and the evidence, where a check of the stored run finds it too.
  fileprivate mutating func take(_ verdict: SuiteVerdict, on fault: SuiteFault) {
    var coverage = SuiteCoverage.full
    var gap: String?
    var need: Evidence.Need = .run
    var note: String? = "in this run, \(fault.title)."
    switch verdict {
    case .passed: break
    case .onlyRecovery:
      coverage = .recovery
      note = "in this run, \(fault.title). This tested only recovery."
    case .untested(let reason), .undecided(let reason):
      // If something else failed, even a known failure, that explains why the rules do not apply.
      if case .undecided = verdict, symptom == nil { need = .everyRun }
      if symptom == nil { coverage = .unchecked }
      gap = "the fault could not be checked: \(reason)."
    case .failed(let anomaly):
      let example: Anomaly.Example = anomaly.examples[0]
      guard case .command(let number)? = example.sighting else {
        preconditionFailure("a finding has a failed pass")
      }
      let finding = CommandRun.Finding(
        name: anomaly.name, detail: anomaly.signatures[0].message, story: example.explanation,
        messages: example.messages)
      amendCommand(number) { $0.finding = finding }
      note = nil
    }
    suiteCoverage = coverage
    if let note { notes.append(.note(.suiteFault, note)) }
    let count: Int = gap == nil ? 1 : 0
    add(Evidence.Item(.checker, "the suite under a fault", count: count, need: need, gap: gap, cause: gap))
  }
}
