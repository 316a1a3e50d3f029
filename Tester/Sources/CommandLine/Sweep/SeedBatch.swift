import ArgumentParser
import EddyCheckers
import EddyHistory
import EddyReport
import EddyRun
import EddyRunner
import EddySimulatedRuns
import EddySweeps

/// The side of a sweep that runs in a batch process, and prints a line of JSON for everything that it finds.
struct SeedBatch {
  let test: PreparedTest
  /// The seeds whose plans its seeds may take; see ``SweepGuide``.
  let plans: [UInt64]
  /// Stores the runs that the sweep will show; nil if the sweep replays them.
  var keep: ((SimulationOutcome, RunVerdict) -> KeptRun?)?
  private let console: Console = Console()

  private var endsAtFailure: Bool { test.command.flags.simulation.untilFailure }

  /// All that a fork of a sweep does.
  ///
  /// - Parameter isOnly: Whether the sweep has a single seed.
  static func runInFork(_ batch: SeedSweep.Batch, isOnly: Bool, of session: SimulationSession) -> ExitCode {
    session.runner.becomeJob(on: batch.processor)
    var own = SeedBatch(test: session.test, plans: batch.plans)
    if session.storesInBatches { own.keep = { session.keep($0, $1, after: batch.keptRuns, isOnly: isOnly) } }
    do { return try own.run(batch.seeds) } catch {
      Console().send(.aborted(reason: "\(error)"))
      return .notCarriedOut
    }
  }

  /// Runs seeds one after the other, and prints each finding at once. Returns the exit code.
  ///
  /// A fork runs them. If a seed ends it, another fork goes on behind that seed.
  func run(_ seeds: ClosedRange<UInt64>) throws -> ExitCode {
    let trapGuard: TrapGuard = test.runner.trapGuard
    var (next, code) = (seeds.lowerBound, ExitCode.success)
    while true {
      // The fork may end before it has begun a run.
      trapGuard.seed = next
      var fails = true
      switch try test.runner.inFork({ try sweep(next...seeds.upperBound).rawValue }) {
      case nil: return try sweep(next...seeds.upperBound) == .success ? code : ExitCode(1)
      case .exited(let status): return status == 0 ? code : ExitCode(status)
      case .trapped(let trap):
        fails = try report(on: test.run(test.planner.plan(seed: trapGuard.seed), RunSettings(trap: trap)))
      case .crashed(_, let reason):
        let replay = try test.planner.plan(seed: trapGuard.seed).command
        let finding = SweepFinding(
          seed: trapGuard.seed, kind: .failing, text: "eddy crashed: \(reason)", command: replay)
        console.send(.finding(finding))
      }
      console.send(.ran(trapGuard.seed))
      if fails { code = ExitCode(1) }
      if trapGuard.seed == seeds.upperBound || fails && endsAtFailure { return code }
      next = trapGuard.seed + 1
    }
  }

  private func sweep(_ seeds: ClosedRange<UInt64>) throws -> ExitCode {
    var code = ExitCode.success
    for seed in seeds {
      test.runner.trapGuard.seed = seed
      do {
        let plan: SimulationPlan = try test.plan(of: seed, among: plans)
        if try report(on: test.run(plan, reportingProgress(of: seed))) { code = ExitCode(1) }
        if code == .success || !endsAtFailure {
          let (suspects, others) = try test.seeds.seeds(following: plan, reportingProgress(of: seed))
          if !suspects.isEmpty { console.send(.next(suspects, areUrgent: true)) }
          if !others.isEmpty { console.send(.next(others, areUrgent: false)) }
        }
      } catch let error as ValidationError {
        // The flags may not fit the plan that this seed draws.
        console.send(.finding(SweepFinding(seed: seed, kind: .undecided, text: "not run: \(error).")))
      }
      console.send(.ran(seed))
      if code != .success, endsAtFailure { break }
    }
    return code
  }

  /// The sweep's progress line has room for either what a slow seed waits for, or how far it has come.
  private func reportingProgress(of seed: UInt64) -> RunSettings {
    var settings = RunSettings()
    settings.keptData = keep == nil ? nil : test.keptData
    var waiting: String?
    var isSlow = false
    let send: (String) -> Void = { [console] progress in
      isSlow = true
      console.send(.stage(.slow(progress: "seed \(seed): \(waiting ?? progress)")))
    }
    settings.progress = send
    settings.status = { status in
      waiting = status
      if isSlow { send("running") }
    }
    return settings
  }

  /// What the sweep adds up of a run. Faults that only the seed has chosen are not required of the sweep.
  private func evidence(of outcome: SimulationOutcome) -> SeedEvidence {
    func isRequested(_ item: Evidence.Item) -> Bool {
      guard let option = item.option, item.name != test.swarmFlag else { return true }
      // A project requests failover in its Compose file.
      return test.planner.texts[option] != nil
        || option == PlanOption.noHeal.name && outcome.plan.target.hasServices
    }
    var results = outcome.results
    results.evidence.items.removeAll { !isRequested($0) && !$0.leavesRunUnknown }
    var evidence = Evidence()
    // An aborted run has not got to most of its items.
    evidence.warnings = outcome.failure == nil ? results.allWarnings : results.evidence.warnings
    evidence.items = results.evidence.items.filter {
      isRequested($0) && ($0.need != .optional || $0.gap != nil)
    }
    var remarks = results.validity == .valid ? results.remarksForSweep : []
    // A swarm leaves some seeds without faults on purpose.
    if let gap = evidence.items.first(where: { $0.name == test.swarmFlag && $0.need == .sweep })?.warning {
      evidence.warnings.removeAll { $0 == gap }
      remarks.append(.note(.seedWithoutFaults, gap.text, about: gap.key.subject.joined(separator: " ")))
    }
    // Which version ran when, and the fault of a suite, are true of one seed only.
    let shared: [Diagnostic] = test.allNotes(on: outcome).filter {
      $0.key.code != .versions && $0.key.code != .suiteFault
    }
    var faults: [String] = outcome.run.testedFaults.map(\.fault.rawValue)
    if outcome.delays.hasStalled { faults.append(Fault.stall.rawValue) }
    if outcome.clockJumpCount > 0 { faults.append("clock jumps") }
    for item in outcome.run.evidence.items where item.option == PlanOption.diskFaults.name && item.count > 0 {
      faults.append(item.name)
    }
    return SeedEvidence(
      seed: outcome.plan.seed, evidence: evidence, notes: shared + remarks,
      notVaried: outcome.notVaried, faults: faults.uniqued(), suite: outcome.suiteCoverage)
  }

  /// Prints the findings of a seed's run. Returns whether it has a failure that is not known.
  private func report(on outcome: SimulationOutcome) -> Bool {
    var report = SeedReport(outcome, known: test.knownFailures)
    report.planSeed = SweepGuide.planSeed(of: outcome.plan.seed, among: plans)
    // Most seeds pass, and need no command.
    if report.needsCommand { report.shortCommand = test.commandLine(of: outcome).line }
    if report.verdict.validity == .invalid { report.evidence = outcome.failureEvidence }
    for message in report.messages(with: evidence(of: outcome)) { console.send(message) }
    if let run = keep?(outcome, report.verdict) { console.send(.kept(run)) }
    test.keptData.discard()
    return report.verdict.validity == .invalid
  }
}
