import EddyCheckers
import EddyHistory
import EddyProcess
import EddyReport
import EddyRun
import EddyRunner
import EddySimulatedRuns
import EddySweeps

/// The side of a sweep that runs in a batch process, and prints a line of JSON for everything that it finds.
struct SeedBatch {
  let test: PreparedTest
  /// The seeds whose plans its seeds may take; see ``SweepGuide``.
  var plans: [UInt64] = []
  /// The failures that the sweep has already found.
  var failures: Set<FailureSignature> = []
  /// Stores the runs that the sweep will show, unless the sweep has to replay them.
  var keep: ((SimulationOutcome, RunVerdict) -> KeptRun?)?

  private var endsAtFailure: Bool { test.request.sweep.endsAtFailure }

  /// All that a fork of a sweep does. The sweep takes its verdict from the messages, and not from the result.
  ///
  /// - Parameter isOnly: Whether the sweep has a single seed.
  static func runAndReport(_ batch: SeedSweep.Batch, isOnly: Bool, of session: SimulationSession)
    -> TestVerdict
  {
    session.runner.becomeJob(on: batch.processor)
    var own = SeedBatch(test: session.test, plans: batch.plans, failures: batch.failures)
    // Reruns, and flags that print more of the run, need a replay.
    own.keep = { (outcome: SimulationOutcome, verdict: RunVerdict) -> KeptRun? in
      let isExplained: Bool = outcome.failure?.isStorm ?? !session.test.source.searchesForCauses
      guard isExplained, !session.request.showsMoreOfRun else { return nil }
      return session.keep(outcome, verdict, after: batch.keptRuns, isOnly: isOnly)
    }
    do { return try own.run(batch.seeds) } catch {
      Job.send(.aborted(reason: "\(error)"))
      return .aborted
    }
  }

  /// Runs seeds one after the other, and prints each finding at once.
  ///
  /// Built-in nodes run in a further fork, because they can trap. Another fork then goes on after that seed.
  func run(_ seeds: ClosedRange<UInt64>) throws -> TestVerdict {
    let trapGuard: TrapGuard = test.runner.trapGuard
    var (next, verdict) = (seeds.lowerBound, TestVerdict.valid)
    while true {
      // The fork may end before it has begun a run.
      trapGuard.seed = next
      var fails = true
      switch try test.runner.inFork({ try runSeeds(next...seeds.upperBound).exitCode }) {
      // The nodes are programs, which need no further fork.
      case nil: return try runSeeds(next...seeds.upperBound) == .valid ? verdict : .invalid
      case .exited(let status): return status == 0 ? verdict : TestVerdict(.code(status))
      case .trapped(let trap):
        fails = try report(on: test.run(test.planner.plan(seed: trapGuard.seed), RunSettings(trap: trap)))
      case .crashed(_, let reason):
        let replay = try test.planner.plan(seed: trapGuard.seed).command
        let finding = SweepFinding(
          seed: trapGuard.seed, kind: .failing, text: "eddy crashed: \(reason)", command: replay)
        Job.send(.finding(finding))
      }
      Job.send(.ran(trapGuard.seed))
      if fails { verdict = .invalid }
      if trapGuard.seed == seeds.upperBound || fails && endsAtFailure { return verdict }
      next = trapGuard.seed + 1
    }
  }

  private func runSeeds(_ seeds: ClosedRange<UInt64>) throws -> TestVerdict {
    var verdict = TestVerdict.valid
    var check = StateCheck(test: test, confirmed: failures)
    for seed in seeds {
      test.runner.trapGuard.seed = seed
      do {
        let plan: SimulationPlan = try test.plan(of: seed, among: plans)
        if try report(on: check.run(plan, reportingProgress(of: seed))) { verdict = .invalid }
        if verdict == .valid || !endsAtFailure {
          let (suspects, others) = try test.source.seeds(following: plan, reportingProgress(of: seed))
          if !suspects.isEmpty { Job.send(.next(suspects, areUrgent: true)) }
          if !others.isEmpty { Job.send(.next(others, areUrgent: false)) }
        }
      } catch let error as UsageError {
        // The flags may not fit the plan that this seed draws.
        Job.send(.finding(SweepFinding(seed: seed, kind: .undecided, text: "not run: \(error).")))
      }
      Job.send(.ran(seed))
      if verdict != .valid, endsAtFailure { break }
    }
    return verdict
  }

  /// The sweep's progress line has room for either what a slow seed waits for, or how far it has come.
  private func reportingProgress(of seed: UInt64) -> RunSettings {
    var settings = RunSettings()
    settings.keptData = test.source.searchesForCauses || test.request.showsMoreOfRun ? nil : test.keptData
    var waiting: String?
    var isSlow = false
    let send: (String) -> Void = { progress in
      isSlow = true
      Job.send(.stage(.slow(progress: "seed \(seed): \(waiting ?? progress)")))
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
    for message in report.messages(with: evidence(of: outcome)) { Job.send(message) }
    if let run = keep?(outcome, report.verdict) { Job.send(.kept(run)) }
    test.keptData.discard()
    return report.verdict.validity == .invalid
  }
}
