import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyReport
import EddyRun
import EddySweeps

/// The steps after the seeds of a sweep: write its reports, replay its failures, and report the verdict.
final class SweepEnding {
  /// The most runs that are stored so that the sweep's report can link to them.
  static let storedRunLimit = 20

  private let sweep: SeedSweep
  /// The seeds of this shard, and those of all shards.
  private let part: SeedRanges
  private let whole: SeedRanges
  /// The warnings on the findings file from which the sweep has resumed.
  private let warnings: [Diagnostic]
  private let printer: FindingPrinter
  private let session: SimulationSession
  private var reportFile: SweepReportFile
  /// The seed whose run has been shown. The last lines leave out its failures.
  private var shownSeed: UInt64?
  /// The directory of a smaller run with that seed's failure.
  private var smallerRun: String?

  init(
    of sweep: SeedSweep, part: SeedRanges, among whole: SeedRanges, warnings: [Diagnostic],
    _ printer: FindingPrinter, _ session: SimulationSession
  ) {
    precondition(session.isSweep, "only the sweep reports a verdict")
    (self.sweep, self.part, self.whole) = (sweep, part, whole)
    (self.warnings, self.printer, self.session) = (warnings, printer, session)
    reportFile = SweepReportFile(store: session.request.store, seeds: part.bounds, summary: sweep.summary)
    for (seed, run) in sweep.keptRuns { reportFile.link(seed, to: run.directory) }
  }

  private var request: TestRequest { session.request }
  private var observer: any TestObserver { session.observer }

  func conclude() throws -> TestResult {
    var conclusion: SweepConclusion = makeConclusion()
    request.reports.write([conclusion.table], observer)
    let isStopped: Bool = sweep.interruption != nil || sweep.abortReason != nil
    let first: UInt64? = isStopped || conclusion.verdict == .valid ? nil : sweep.first
    // A suite's replay must find the files that its baseline has found.
    let waitsForReplay: Bool = first != nil && request.project.suite != nil && session.isStoreMounted
    var written: ReportOutcome? = waitsForReplay ? nil : reportFile.write(conclusion.report)
    showRemarks(of: conclusion, replayed: first)

    // An error of a replay waits until the verdict has been reported.
    var replayed: Result<TestVerdict?, any Error> = .success(nil)
    if let first {
      replayed = Result { try replayFailures(first: first, of: conclusion) }
      conclusion = makeConclusion()
      written = reportFile.write(conclusion.report)
      request.reports.replaceable.write([conclusion.table], observer)
    } else if isStopped {
      showStop()
    } else if let note = noteOnFailingRun {
      observer.report(note)
    }

    let directory: String? = first.flatMap { reportFile.directories[$0] }
    // A sweep that ends at its first failure has nothing to add to the report of that run.
    if let directory, conclusion.verdict == .invalid, request.sweep.endsAtFailure || part.count == 1 {
      written = .written("\(smallerRun ?? directory)/index.html")
    }
    showResult(conclusion, reportLine: written?.announce(in: request.store))
    let verdict: TestVerdict = verdict(of: conclusion.verdict, replayed: try replayed.get())
    return TestResult(verdict, findings: sweep.allFindings, directory: directory)
  }

  /// - Parameter replayed: The verdict of the first failing seed when it was replayed.
  private func verdict(of validity: Validity, replayed: TestVerdict?) -> TestVerdict {
    if let signal = sweep.interruption { return .interrupted(signal) }
    if sweep.abortReason != nil { return .aborted }
    if let replayed, replayed.endsSweep { return replayed }
    let isConfirmed: Bool = replayed != nil && replayed != .valid
    return TestVerdict(
      validity, isComplete: sweep.isComplete, isAborted: isConfirmed && sweep.beginsWithAbort)
  }

  private func makeConclusion() -> SweepConclusion {
    var conclusion: SweepConclusion = sweep.conclusion(
      isWhole: part == whole, areDrawn: request.isDrawn, requiresSeen: request.sweep.requiresSeen)
    conclusion.table.title = ThisProgram.command(request.arguments)
    conclusion.table.arguments = request.arguments
    conclusion.table.warnings += warnings.map(\.line)
    conclusion.hasFixedFlags = request.hasFixedFlags
    conclusion.faultNames = session.test.source.faultNames
    if request.project.suiteFaults.isEmpty || request.sweep.seeds != nil {
      conclusion.omissions = session.test.source.omissions { whole.contains($0) || sweep.seeds.contains($0) }
    }
    return conclusion
  }

  /// Returns the verdict of the first seed's replay; nil if there is no time for it.
  private func replayFailures(first: UInt64, of conclusion: SweepConclusion) throws -> TestVerdict? {
    var session: SimulationSession = session
    session.didShrink = { self.smallerRun = $0 }
    let replays = FailureReplays(sweep: sweep, session: session) { self.reportFile.link($0, to: $1) }
    guard replays.hasTimeToReplay(first) else { return nil }
    // The evidence above may be that of a seed that has failed earlier in the same way.
    let isAnnounced: Bool = session.showsBriefly && printer.hasShown(first)
    observer.report("")
    for line in conclusion.report.headings(of: first) { observer.report(line) }
    let isKeptAbort: Bool = sweep.beginsWithAbort && sweep.keptRuns[first] != nil
    if !isAnnounced, !isKeptAbort { observer.report("Replaying seed \(first):") }
    shownSeed = first
    let verdict: TestVerdict = try replays.show(first)
    if !verdict.endsSweep { replays.storeOthers(in: conclusion.table, besides: first) }
    return verdict
  }

  // MARK: Output

  private func showRemarks(of conclusion: SweepConclusion, replayed: UInt64?) {
    let isVerbose: Bool = request.logs.verbose
    if let remark = sweep.remarkOnFirstSeeds { observer.report(remark) }
    for note in conclusion.notes(withRoutine: isVerbose, replayed: replayed) { observer.print(note) }
    for warning in conclusion.warnings + warnings.map(\.line) { observer.report(warning) }
    if isVerbose || conclusion.verdict == .unknown {
      for line in conclusion.table.lines(rest: "the sweep report") { observer.report(line) }
    }
    for line in session.planner.linesOnDefaultTarget { observer.report(line) }
  }

  /// Says which signal or problem of the machine has ended the batches.
  private func showStop() {
    if let signal = sweep.interruption {
      observer.print("The sweep was interrupted by signal \(signal).")
      guard session.hasPrograms, let seed = sweep.stopped?.seed,
        let line = sweep.command(seed, sweep.plans(for: seed))
      else { return }
      observer.print("Seed \(seed) was still running. To see its progress and keep its logs, run it alone:")
      observer.print("  \(line)")
    } else if let reason = sweep.abortReason {
      observer.print(.error(.sweepAborted, reason))
    }
  }

  /// For a sweep without a failing run, a note on the flags that need one; nil if none is given.
  private var noteOnFailingRun: Diagnostic? {
    let flags: String = request.flagsForFailingRun.joined(separator: " and ")
    guard !flags.isEmpty else { return nil }
    return .note(
      .unusedFlag, "\(flags) had no effect. A sweep replays only its first failing seed, and no seed failed.")
  }

  /// A flaky test that has passed may need a longer delay.
  private var adviceOnDelays: String? {
    guard session.planner.runsOneTest, request.isDrawn, sweep.hasVaried,
      session.planner.texts[PlanOption.maxDelay.name] == nil
    else { return nil }
    let limit: String = DelayPlan.usualLimit.short
    let advice: String = request.hasFixedFlags ? "" : " To outlast a sleep or timeout, add --max-delay 1000."
    return "No delay was longer than \(limit).\(advice)"
  }

  /// Reports the last lines. Scripts expect those of a valid sweep to begin with its counts and its verdict.
  private func showResult(_ conclusion: SweepConclusion, reportLine: String?) {
    let report: SweepReport = conclusion.report
    let failures: [String] = report.failureLines(besides: shownSeed, rest: "the sweep report")
    let details: [String] =
      (failures.last == "" ? [""] : []) + failures + report.blindSpots(isVerbose: request.logs.verbose)
      + [conclusion.verdict == .valid ? adviceOnDelays : nil, reportLine].compactMap(\.self)
    // A challenge that is not solved says so itself.
    let isSilent: Bool = request.challenge != nil && conclusion.verdict == .invalid
    let verdict: [String] = [sweep.summary] + (isSilent ? [] : report.verdictLines)
    let isValid: Bool = conclusion.verdict == .valid && sweep.isComplete
    for line in isValid ? verdict + details : details + verdict { observer.report(line) }
  }
}

extension TestVerdict {
  /// Whether a replay that ends in this way says nothing about its seed, and takes the place of the sweep's verdict.
  fileprivate var endsSweep: Bool {
    switch self {
    case .valid, .invalid, .unknown, .aborted: false
    case .rejected, .interrupted, .exited: true
    }
  }
}
