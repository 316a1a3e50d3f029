import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyRun
import EddyRunner
import EddySimulatedRuns
import EddyStore
import EddySweeps
import EddyTiming
import EddyWire

/// Smaller runs with the same failure: for `--shrink`, and for a failure that has no cause.
extension SimulationSession {
  /// Returns the smallest run found that fails in the same way.
  func shrink(_ outcome: SimulationOutcome) throws -> SimulationOutcome {
    guard let symptom = outcome.symptom else {
      observer.report(
        .note(.nothingToShrink, "--shrink has nothing to shrink, because the run does not fail."))
      return outcome
    }
    let progress = ShrinkProgress(
      of: outcome, observer, isQuiet: logs.quiet, printsFinds: hasPrograms || !logs.quiet)
    progress.search = interruption
    defer { if let signal = progress.end() { interruption.record(signal) } }
    // Standard output gets only one verdict, that of the smallest run.
    let abort: String? = outcome.decisiveFailure.map { "\(Anomaly.failureLabel)\($0)\n" }
    // A sweep has shown the failure.
    if !request.isJob, !isSweep {
      observer.print(abort ?? outcome.results.failureEvidence.map { $0.consoleText + "\n" }.joined())
    }
    if !logs.quiet { observer.print("shrinking: looking for a smaller run with the same failure") }
    let plan: SimulationPlan = shrinker(of: outcome, progress).shrink(didFind: progress.show)
    let smallest = try runForReport(plan, trap: runner.trap(of: plan))
    guard smallest.interruption == nil else { return smallest }
    observer.report("shrunk: the smallest run found with the same failure: \(symptom)")
    observer.report("  before: \(outcome.size)\n  after:  \(smallest.size)")
    if let signal = progress.interruption {
      observer.report(
        "  Shrinking was interrupted by signal \(signal). This is the smallest run so far.")
    } else if interruption.isOutOfTime {
      observer.report("  --budget ran out. This is the smallest run so far.")
    } else if outcome.plan.options.has(.powerLoss), outcome.plan.losesPower, !plan.losesPower {
      observer.report("  The run also fails without any power loss.")
    }
    for line in smallest.operationLines { observer.report(line) }
    observer.report("")
    return smallest
  }

  /// What follows a failure of a workload that has no cause: in a challenge, a smaller run; otherwise the command for one.
  func lead(to outcome: SimulationOutcome, _ results: Results) -> RunConclusion.Lead? {
    guard !request.shrinks, !request.isJob, !request.isRaftStep, replay == nil, !isSearchInterrupted,
      outcome.plan.target.hasWorkload, results.lacksCause,
      outcome.run.progress.invoked > SimulationOutcome.listedOperations
    else { return nil }
    guard request.challenge != nil else {
      let words: [String] = test.commandLine(of: outcome).words
      return RunConclusion.Lead(lines: [
        "For a smaller run: \(ThisProgram.command(words.adding(flags: ["--shrink"])))"
      ])
    }
    // A run without the drawn latency follows, and gets the lead.
    guard request.swarmMode != .timing || !Slowness.mayExplain(results.json) else { return nil }
    let progress = ShrinkProgress(of: outcome, observer, isQuiet: logs.quiet, printsFinds: false)
    progress.search = interruption
    let plan: SimulationPlan = shrinker(of: outcome, progress).shrinkBriefly(didFind: progress.show)
    if let signal = progress.end() { interruption.record(signal) }
    let origin: String = "This is a smaller version of the run of `\(test.commandLine(of: outcome).line)`."
    guard plan != outcome.plan,
      let (smaller, directory, found) = try? storeQuietly(plan, withReruns: false, note: origin),
      let explained = found.results, explained.validity == .invalid
    else { return nil }
    let lines: [String] =
      [
        "",
        "The smallest run found\(isSearchInterrupted ? " until the interruption" : "") that also fails has \(smaller.size):",
      ] + smaller.operationLines
      + explained.failureEvidence.prefix(1).map(\.consoleText)
      + (explained.lacksCause ? [] : found.causes.prefix(1).flatMap(\.text.causeLines))
      + ["To replay that run: \(smaller.command)", ""]
    return RunConclusion.Lead(lines: lines, directory: directory.path)
  }

  private func shrinker(of outcome: SimulationOutcome, _ progress: ShrinkProgress) -> FailureShrinker {
    let trials: FaultTrials = runner.trials(of: outcome)
    let pool = RerunPool(runner, jobs: 1)
    trials.execute = { progress.execute($0, in: pool) }
    return FailureShrinker(outcome, of: runner.target, trials: trials)
  }
}

extension Results {
  var lacksCause: Bool {
    validity == .invalid && likelyCauses.isEmpty && anomalies.allSatisfy { $0.examples[0].cause == nil }
  }
}

extension SimulationOutcome {
  fileprivate static let listedOperations: Int = 20

  /// A line for each operation and each fault of a small run of a workload.
  fileprivate var operationLines: [String] {
    guard plan.target.hasWorkload, run.progress.invoked <= Self.listedOperations else { return [] }
    let faults: [(time: Instant, text: String)] = run.history.faults.compactMap { (fault: FaultInterval) in
      let end: String = fault.end.map { " until \($0.seconds)" } ?? ""
      return fault.record.effect(on: []).map { (fault.start, $0 + end) }
    }
    let invocations: [Operation] = run.history.filter { $0.kind == .invoke && $0.process != .nemesis }
    let operations: [(time: Instant, text: String)] = invocations.map { (entry: Operation) in
      let summary: String = entry.summary(endingWith: run.history.completion(of: entry))
      return (entry.time, (entry.node ?? "").padded(to: 4) + summary.visible(limit: 160))
    }
    return (faults + operations).sorted { $0.time < $1.time }.map {
      "  \($0.time.seconds.padded(to: 10))\($0.text)"
    }
  }
}

extension Operation {
  /// Such as `add 3 → ok`, or `read → ok 3`.
  fileprivate func summary(endingWith end: Operation?) -> String {
    func text(_ value: RawJSON?) -> String {
      value.flatMap { $0.description == "null" ? nil : " \($0)" } ?? ""
    }
    let outcome: String = (end?.kind.rawValue ?? "no answer") + (end?.error.map { " \($0)" } ?? "")
    // The steps of a transaction include their results.
    if let steps = end?.transactionText ?? transactionText { return "\(steps) → \(outcome)" }
    return "\(function)\(text(value)) → \(outcome)\(end?.value == value ? "" : text(end?.value))"
  }
}
