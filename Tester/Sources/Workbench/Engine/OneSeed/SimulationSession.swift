import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyNetwork
import EddyProcess
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns
import EddyStore
import EddySweeps
import EddyTiming
import EddyTraffic

/// The runs of a simulation that are shown and stored: single runs, and the failing seeds of a sweep.
struct SimulationSession {
  let test: PreparedTest
  let observer: any TestObserver
  /// Whether the runs are those of a sweep, which writes the reports and decides the verdict.
  var isSweep = false
  /// The warnings on the plan that the flags describe, while a smaller plan is run instead.
  private(set) var unshrunkWarnings: [Diagnostic]?
  /// Called with the causes of each run that is stored.
  var didExplain: ([FailureExplanation]) -> Void = { _ in }
  /// Called with the directory of a smaller run, whose page stands for the failure.
  var didShrink: (String) -> Void = { _ in }
  let interruption = SearchInterruption()

  /// Whether a signal or `--budget` has ended a search by reruns. No further run may start then.
  var isSearchInterrupted: Bool { interruption.signal != nil || interruption.isOutOfTime }
  var request: TestRequest { test.request }
  var planner: Planner { test.planner }
  var runner: Runner { test.runner }
  var logs: LogOptions { request.logs }
  var hasPrograms: Bool { test.hasPrograms }
  var replay: Replay? { request.replay }
  /// Whether the run of a sweep's first failure adds only its cause to what the sweep has printed.
  var showsBriefly: Bool { isSweep && !logs.verbose && !request.showsMoreOfRun }

  /// Does as many runs as were requested, up to the first that is not valid.
  func runInTurn() throws -> TestResult {
    if hasPrograms { System.announceInterruptions() }
    let first: SimulationPlan = try test.firstPlan()
    try test.source.check(first.seed)
    var result = TestResult(.valid)
    for run in 0..<(test.selectedSeeds?.count ?? request.testCount) {
      if let signal = interruption.signal { return TestResult(.interrupted(signal)) }
      let seed: UInt64 = test.selectedSeeds?[run] ?? first.seed &+ UInt64(run)
      result = try runOnce(run == 0 ? first : planner.plan(seed: seed))
      if result.verdict != .valid { break }
    }
    return result
  }

  /// Shows and stores the run at which the preparation has ended.
  func concludePreparation(_ outcome: SimulationOutcome) throws -> TestResult {
    try finish(outcome, of: outcome.plan, trap: nil)
  }

  /// Runs a plan and stores its files. Built-in nodes run in a fork; see ``TrapGuard``.
  func runOnce(_ plan: SimulationPlan) throws -> TestResult {
    guard !hasPrograms, let mailbox = try? ForkMailbox() else { return try runHere(plan) }
    let end = runner.inFork(isQuiet: false) { mailbox.send(reportingTo: observer) { try runHere(plan) } }
    switch end {
    case nil: return try runHere(plan)
    case .exited(let code):
      // A second signal must not cost the exit code.
      if isSearchInterrupted { _ = interruption.begin() }
      return mailbox.result(TestVerdict(.code(code)))
    case .trapped(let found) where found.reason == TrapGuard.endlessStep:
      return try runHere(plan, trap: found)
    case .trapped(let found): return try runHere(plan, trap: runner.trap(of: plan) ?? found)
    case .crashed(let signal, _):
      observer.print("The run was interrupted by signal \(signal).")
      return TestResult(.interrupted(signal))
    }
  }

  /// Runs a plan whose outcome is shown and stored.
  func runForReport(_ plan: SimulationPlan, trap: NodeCalls.Trap?) throws -> SimulationOutcome {
    var settings: RunSettings = test.settingsForReport(on: plan.seed, observer)
    settings.trap = trap
    if printsLogAtOnce { settings.log = { [observer] line in observer.print(line) } }
    if printsLogAtOnce { settings.willStartAgain = observer.print }
    settings.isInterruptible = isSingleComposeRun && replay == nil
    defer { observer.clear() }
    return try test.run(plan, settings, warnings: unshrunkWarnings)
  }

  private var isSingleComposeRun: Bool {
    runner.target.kind.hasServices && !isSweep && !request.isJob
  }

  /// Log lines that are merged with other lines, or are those of a shrunk run, have to wait for the end.
  private var printsLogAtOnce: Bool {
    let waits = logs.operations || logs.sentMessages || logs.receivedMessages || request.shrinks
    return logs.standardError && isSingleComposeRun && !waits && test.ending == nil
  }

  /// Stores a run that a signal has cut short, without a verdict. Returns nil for any other run.
  private func concludeIfInterrupted(_ outcome: SimulationOutcome) throws -> TestResult? {
    guard let number = outcome.interruption else { return nil }
    let signal = Signal(rawValue: number)
    observer.clear()
    let directory = try RunDirectory(
      store: request.store, workload: name(of: outcome.plan), time: System.wallClockNow)
    var partial = conclusion(
      of: outcome, in: .success(directory), observer, interrupted: outcome.isTrial ? .trial : .run)
    partial.output.isOfSweep = false
    partial.nextSteps = ["To read the logs so far, run: eddy logs \(directory.path.shellQuoted)"]
    partial.conclude(.interrupted(signal))
    return TestResult(.interrupted(signal), directory: directory.path)
  }

  private func runHere(_ plan: SimulationPlan, trap: NodeCalls.Trap? = nil) throws -> TestResult {
    let outcome: SimulationOutcome = try observer.timing { try runForReport(plan, trap: trap) }
    return try finish(outcome, of: plan, trap: trap)
  }

  /// Shrinks, shows and stores a run.
  private func finish(_ original: SimulationOutcome, of plan: SimulationPlan, trap: NodeCalls.Trap?) throws
    -> TestResult
  {
    if let result = try concludeIfInterrupted(original) { return result }
    var outcome: SimulationOutcome = original
    if let gap = replay?.gap(in: outcome, runner.target(of: outcome.plan)) { outcome.add(gap) }
    // A sweep and `eddy replay` need the run's own verdict. Shrinking may lose a failure, so it comes later.
    let listed: [String] = !isSweep && replay == nil ? test.knownFailures : []
    var verdict: RunVerdict = outcome.reportedVerdict(known: listed)
    if request.shrinks {
      // Many smaller runs have the step that does not end, and each waits for the timeout.
      var session = self
      session.unshrunkWarnings = planner.warnings(on: plan)
      if trap?.reason == TrapGuard.endlessStep { runner.stepTimeout = 1 }
      outcome = try observer.timing { try session.shrink(outcome) }
      if let result = try concludeIfInterrupted(outcome) { return result }
      verdict.takeChecks(of: outcome.reportedVerdict())
    }
    logs.show(outcome, on: observer, hasPrintedLog: printsLogAtOnce)
    var explaining: SimulationSession = self
    if !isSweep {
      // The search for causes may be interrupted, so the reports do not wait for it.
      write(request.reports, verdict, of: outcome, causes: [])
      explaining.didExplain = { [verdict, outcome] in
        write(request.reports.replaceable, verdict, of: outcome, causes: $0)
      }
    }
    printOutput(of: outcome)
    let defersSignals: Bool = !request.isJob && outcome.symptom != nil && interruption.begin()
    defer { if defersSignals { interruption.end() } }
    let directory: RunDirectory? = explaining.storeAndExplain(outcome, of: plan, verdict)
    let findings: [SweepFinding] = verdict.findings(seed: plan.seed, command: outcome.command)
    return TestResult(TestVerdict(verdict), findings: findings, directory: directory?.path)
  }

  private func write(
    _ reports: ReportFiles, _ verdict: RunVerdict, of outcome: SimulationOutcome, causes: [FailureExplanation]
  ) {
    reports.write(
      verdict, causes: causes, warnings: outcome.results.warnings,
      notes: test.allNotes(on: outcome) + verdict.notes,
      seed: outcome.plan.seed, command: test.commandLine(of: outcome), observer)
  }

  private func printOutput(of outcome: SimulationOutcome) {
    let nodes = outcome.plan.options.nodes
    if request.logs.transcript {
      // A built-in node puts its name into its lines.
      let named = outcome.log.map {
        LogLine(time: $0.time, node: $0.node, text: "\(nodes[$0.node]): \($0.text)")
      }
      let journal: Journal = outcome.run.network.journal
      observer.report(journal.transcript(log: hasPrograms ? named : outcome.log, lines: journal.maskedLines))
    }
    if planner.runsCommandAlone, !isSweep, !request.isJob, !logs.standardError {
      for line in planner.commandOutput(of: outcome) { observer.report(line) }
    }
    guard !request.programs.exec.isEmpty else { return }
    for line in outcome.log where line.text.hasPrefix(SideProgram.execLabel) {
      let time = Instant.zero + (line.time - outcome.run.origin)
      observer.report("\(time.seconds)  \(nodes[line.node]) | \(line.text)")
    }
  }
}
