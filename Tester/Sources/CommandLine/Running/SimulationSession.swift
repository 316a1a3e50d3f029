import ArgumentParser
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
import EddyWire

/// The runs of one `eddy simulate`, with their console output and their files.
struct SimulationSession {
  let test: PreparedTest
  let console: Console
  /// The warnings on the plan that the flags describe, while a smaller plan is run instead.
  private(set) var unshrunkWarnings: [Diagnostic]?
  /// The stored run that this session runs again.
  var replay: Replay?
  /// The seeds to run in place of that of the flags.
  var selectedSeeds: [UInt64]?
  /// Called with the directory of each run that is stored.
  var didStore: (RunDirectory) -> Void = { _ in }
  /// Called with the causes of each run that is stored.
  var didExplain: ([FailureExplanation]) -> Void = { _ in }
  /// Whether the runs are those of a sweep, which writes the reports and decides the exit code.
  var isSweep = false
  let interruption = SearchInterruption()

  /// Whether a signal or `--budget` has ended a search by reruns. No further run may start then.
  var isSearchInterrupted: Bool { interruption.signal != nil || interruption.isOutOfTime }
  var command: SimulateCommand { test.command }
  var planner: Planner { test.planner }
  var runner: Runner { test.runner }
  var flags: PlanFlags { command.flags }
  var logs: LogFlags { command.logs }
  var hasPrograms: Bool { test.hasPrograms }
  /// Whether reruns look for the cause of a failure.
  var hasReruns: Bool { !flags.simulation.noReruns && test.seeds.searchesForCauses }

  /// Does as many runs as were requested, up to the first that is not valid.
  func runInTurn() throws {
    if hasPrograms { System.announceInterruptions() }
    let first = try planner.plan(seed: selectedSeeds?.first)
    try exitIfNoSeedCanRun()
    try test.seeds.check(first.seed)
    for run in 0..<(selectedSeeds?.count ?? command.repetition.testCount) {
      if let signal = interruption.signal { throw ExitCode(interruptedBy: signal) }
      do {
        let seed: UInt64 = selectedSeeds?[run] ?? first.seed &+ UInt64(run)
        try runOnce(run == 0 ? first : planner.plan(seed: seed))
      } catch let code as ExitCode where code == .success {}
    }
  }

  /// Shows and stores the run at which the preparation has ended, if there is one, and throws its exit code.
  func exitIfNoSeedCanRun() throws {
    guard let outcome = test.ending else { return }
    var single: SimulationSession = self
    single.isSweep = false
    try single.exitIfInterrupted(outcome)
    throw try single.finish(outcome, of: outcome.plan, trap: nil)
  }

  /// Runs a plan and stores its files. Always throws, usually the exit code.
  func runOnce(_ plan: SimulationPlan) throws {
    switch try runner.inFork(
      isQuiet: false, { try UnwrittenFiles.exitCode(insteadOf: runHere(plan)).rawValue })
    {
    case nil: throw try runHere(plan)
    case .exited(let code):
      // A second signal must not cost the exit code.
      if isSearchInterrupted { _ = interruption.begin() }
      throw ExitCode(code)
    case .trapped(let found) where found.reason == TrapGuard.endlessStep: throw try runHere(plan, trap: found)
    case .trapped(let found): throw try runHere(plan, trap: runner.trap(of: plan) ?? found)
    case .crashed(let signal, _):
      console.print("The run was interrupted by signal \(signal).")
      throw ExitCode(interruptedBy: signal)
    }
  }

  /// Runs a plan whose outcome is shown and stored.
  private func runForReport(_ plan: SimulationPlan, trap: NodeCalls.Trap?) throws -> SimulationOutcome {
    var settings: RunSettings = test.settingsForReport(on: plan.seed, console)
    settings.trap = trap
    if printsLogAtOnce { settings.log = { [console] line in console.print(line) } }
    if printsLogAtOnce { settings.willStartAgain = console.print }
    settings.isInterruptible = isSingleComposeRun && replay == nil
    defer { console.clear() }
    let outcome = try test.run(plan, settings, warnings: unshrunkWarnings)
    try exitIfInterrupted(outcome)
    return outcome
  }

  private var isSingleComposeRun: Bool {
    runner.target.kind.hasServices && !isSweep && !logs.batch
  }

  /// Log lines that are merged with other lines, or are those of a shrunk run, have to wait for the end.
  private var printsLogAtOnce: Bool {
    let waits = logs.logOps || logs.logNetSend || logs.logNetRecv || flags.simulation.shrink
    return logs.logStderr && isSingleComposeRun && !waits && test.ending == nil
  }

  /// If a signal has cut a run short, stores the run without a verdict and throws the exit code.
  private func exitIfInterrupted(_ outcome: SimulationOutcome) throws {
    guard let number = outcome.interruption else { return }
    let signal = Signal(rawValue: number)
    console.clear()
    let directory = try RunDirectory(
      store: command.store, workload: name(of: outcome.plan), time: System.wallClockNow)
    var partial = conclusion(
      of: outcome, in: .success(directory), console, interrupted: outcome.isTrial ? .trial : .run)
    partial.output.isOfSweep = false
    partial.nextSteps = ["To read the logs so far, run: eddy logs \(directory.path.shellQuoted)"]
    throw partial.conclude(.interrupted(signal))
  }

  private func runHere(_ plan: SimulationPlan, trap: NodeCalls.Trap? = nil) throws -> ExitCode {
    let outcome: SimulationOutcome = try logs.timing { try runForReport(plan, trap: trap) }
    return try finish(outcome, of: plan, trap: trap)
  }

  /// Shrinks, shows and stores a run. Returns the exit code.
  private func finish(_ original: SimulationOutcome, of plan: SimulationPlan, trap: NodeCalls.Trap?) throws
    -> ExitCode
  {
    var outcome: SimulationOutcome = original
    if let gap = replay?.gap(in: outcome, runner.target(of: outcome.plan)) { outcome.add(gap) }
    // A sweep and `eddy replay` need the run's own verdict. Shrinking may lose a failure, so it comes later.
    let listed: [String] = !isSweep && replay == nil ? test.knownFailures : []
    var verdict: RunVerdict = outcome.reportedVerdict(known: listed)
    if flags.simulation.shrink {
      // Many smaller runs have the step that does not end, and each waits for the timeout.
      var session = self
      session.unshrunkWarnings = planner.warnings(on: plan)
      if trap?.reason == TrapGuard.endlessStep { runner.stepTimeout = 1 }
      outcome = try logs.timing { try session.shrink(outcome) }
      verdict.takeChecks(of: outcome.reportedVerdict())
    }
    logs.show(outcome, on: console, hasPrintedLog: printsLogAtOnce)
    var explaining: SimulationSession = self
    if !isSweep {
      // The search for causes may be interrupted, so the reports do not wait for it.
      write(command.reports, verdict, of: outcome, causes: [])
      explaining.didExplain = { [verdict, outcome] in
        write(command.reports.replaceable, verdict, of: outcome, causes: $0)
      }
    }
    printOutput(of: outcome)
    let defersSignals: Bool = !logs.batch && outcome.symptom != nil && interruption.begin()
    defer { if defersSignals { interruption.end() } }
    explaining.storeAndExplain(outcome, of: plan, verdict)
    return ExitCode(verdict)
  }

  private func write(
    _ reports: ReportFlags, _ verdict: RunVerdict, of outcome: SimulationOutcome, causes: [FailureExplanation]
  ) {
    reports.write(
      verdict, causes: causes, warnings: outcome.results.warnings,
      notes: test.allNotes(on: outcome) + verdict.notes,
      seed: outcome.plan.seed, command: test.commandLine(of: outcome), console)
  }

  /// Prints the results of a run and writes its files.
  private func storeAndExplain(_ outcome: SimulationOutcome, of plan: SimulationPlan, _ verdict: RunVerdict) {
    let (name, time) = (name(of: plan), System.wallClockNow)
    // Otherwise the next replay would run the added commands again.
    let isLatest: Bool = replay?.addsCommands(to: plan) != true
    let directory = Result { () throws(StoreError) -> RunDirectory in
      try isLatest
        ? RunDirectory(store: command.store, workload: name, time: time)
        : RunDirectory(unlinkedIn: command.store, workload: name, time: time)
    }
    var conclusion = conclusion(of: outcome, in: directory, console)
    conclusion.search = search(for: outcome, console)
    conclusion.exactReplay = replay?.matches(outcome) == true ? replay : nil
    let isLast: Bool = selectedSeeds?.dropLast().contains(plan.seed) != true
    conclusion.lastNotes =
      (replay?.conclusion(of: outcome, runner.target(of: outcome.plan), isLast: isLast) ?? [])
      + verdict.notes.map(\.line)
    conclusion.conclude(outcome)
    if verdict.areAllKnown, let gap = verdict.gap { console.report("Unknown: \(gap.text)") }
    if outcome.run.hasFailedAtStart { logs.pass(.notStarted) }
    if logs.batch, case .success(let stored) = directory {
      console.send(.stored(directory: stored.path, command: outcome.plan.command))
    }
  }

  /// Runs a plan and stores it, without output. `latest` stays as it is. A run that a signal has cut short is not stored.
  func storeQuietly(_ plan: SimulationPlan, withReruns: Bool) throws {
    var settings = RunSettings(trap: runner.trap(of: plan))
    settings.keptData = test.keptData
    let defersSignals: Bool = interruption.begin()
    defer { if defersSignals { interruption.end() } }
    let outcome = try test.run(plan, settings, warnings: unshrunkWarnings)
    guard outcome.interruption == nil else { return }
    let directory = try RunDirectory(
      unlinkedIn: command.store, workload: name(of: plan), time: System.wallClockNow)
    var quiet = conclusion(of: outcome, in: .success(directory), .silent)
    if withReruns { quiet.search = search(for: outcome, .silent) }
    quiet.conclude(outcome)
  }

  /// The name under which a plan's runs are stored.
  func name(of plan: SimulationPlan) -> String {
    runner.target.project?.test.composition.name ?? plan.options.workload
  }

  /// Returns what prints a run's verdict and writes its files.
  func conclusion(
    of outcome: SimulationOutcome, in directory: Result<RunDirectory, StoreError>, _ console: Console,
    interrupted: RunInputs.Stage? = nil
  )
    -> RunConclusion
  {
    if case .success(let stored) = directory { didStore(stored) }
    let digest = String(outcome.digest)
    let writeOwnFiles: (inout RunFiles, RunDirectory) -> [String] = { files, directory in
      var inputs = RunInputs(
        of: runner.target(of: outcome.plan), outcome, digest: digest, storedAt: directory.path,
        ignoring: command.outputs)
      inputs.interrupted = interrupted
      // If the directory cannot be written, the conclusion reports that.
      try? directory.write(inputs.json.prettyPrinted + "\n", to: RunInputs.fileName)
      let data = test.keptData.copy(to: directory.nodeData, limit: command.keepData)
      if data.fileCount > 0 { files.facts["data"] = JSONValue.string(directory.nodeData) }
      return data.lines(directory: showsBriefly ? nil : directory.nodeData)
    }
    let plan = outcome.plan
    var facts: JSONObject = ["replay": .string(outcome.command)]
    facts["project"] = runner.target.project.map { .string($0.test.composition.name) }
    let fault: String? = test.seeds.faultName(of: plan.seed)
    facts[SuiteRunner.faultOption] = fault.map { .string($0) }
    for (key, value) in plan.json where plan.options.json[key] != value { facts[key] = value }
    let secrets: [String] = (plan.programFlags + plan.nodeArguments).flatMap(Secrets.known.variables)
    if !secrets.isEmpty {
      for field in Replay.commandFields {
        guard let words = plan.json[field]?.strings else { continue }
        facts[field] = JSONValue(strings: words.map { Secrets.known.mask($0, .command) })
      }
      facts[Replay.secretsOption] = JSONValue(strings: secrets.uniqued())
    }
    var output = RunOutput(console, store: command.store, logs: logs)
    output.isOfSweep = isSweep
    if isSweep { output.detail = showsBriefly ? .onlyCauses : .full }
    if case .failure = directory { output.hasPage = false }
    var line: ReplayCommandLine = test.commandLine(of: outcome)
    if let stored = replay?.storedCommand(of: outcome) {
      line = ReplayCommandLine(line.words, line: stored, expanded: outcome.command)
    }
    // Equal digests mean equal histories.
    let steps: [String?] = [
      ReplayLabel.replay.line(line.line), logs.verbose ? line.expanded.map { "all flags: \($0)" } : nil,
      ReplayLabel.digest.line(digest),
    ]
    // The failed start of a sweep may depend on its seed.
    let shownSteps: ArraySlice<String?> = steps.prefix(!outcome.run.hasNotStarted ? .max : isSweep ? 1 : 0)
    return RunConclusion(
      run: outcome.run, checker: outcome.checker, directory: directory, output: output, store: command.store,
      facts: facts, command: line, notes: test.notes(on: outcome),
      isCheckedForDefault: hasPrograms && flags.run.consistencyModels == nil, writesEDN: flags.run.edn,
      records: .inMemory(log: outcome.log, states: outcome.states), outcome: outcome,
      nextSteps: (isSweep ? [] : planner.linesOnDefaultTarget) + shownSteps.compactMap(\.self),
      writeOwnFiles: writeOwnFiles, didExplain: { didExplain($0.causes) })
  }

  private func printOutput(of outcome: SimulationOutcome) {
    let nodes = outcome.plan.options.nodes
    if flags.simulation.transcript {
      // A built-in node puts its name into its lines.
      let named = outcome.log.map {
        LogLine(time: $0.time, node: $0.node, text: "\(nodes[$0.node]): \($0.text)")
      }
      let journal: Journal = outcome.run.network.journal
      console.report(journal.transcript(log: hasPrograms ? named : outcome.log, lines: journal.maskedLines))
    }
    if planner.runsCommandAlone, !isSweep, !logs.batch, !logs.logStderr {
      for line in planner.commandOutput(of: outcome) { console.report(line) }
    }
    guard !flags.programs.exec.isEmpty else { return }
    for line in outcome.log where line.text.hasPrefix(SideProgram.execLabel) {
      let time = Instant.zero + (line.time - outcome.run.origin)
      console.report("\(time.seconds)  \(nodes[line.node]) | \(line.text)")
    }
  }

  private func search(for outcome: SimulationOutcome, _ console: Console) -> RerunSearch? {
    guard replay == nil, hasReruns else { return nil }
    return RerunSearch(outcome: outcome, session: self, console: console)
  }

  /// Returns the smallest run found that fails in the same way.
  private func shrink(_ outcome: SimulationOutcome) throws -> SimulationOutcome {
    guard let symptom = outcome.symptom else {
      console.report(
        .note(.nothingToShrink, "--shrink has nothing to shrink, because the run does not fail."))
      return outcome
    }
    let progress = ShrinkProgress(
      of: outcome, console, isQuiet: logs.quiet, printsFinds: hasPrograms || !logs.quiet)
    progress.search = interruption
    defer { if let signal = progress.end() { interruption.record(signal) } }
    // Standard output gets only one verdict, that of the smallest run.
    let abort: String? = outcome.decisiveFailure.map { "\(Anomaly.failureLabel)\($0)\n" }
    // A sweep has shown the failure.
    if !logs.batch, !isSweep {
      console.print(abort ?? outcome.results.failureEvidence.map { $0.consoleText + "\n" }.joined())
    }
    if !logs.quiet { console.print("shrinking: looking for a smaller run with the same failure") }
    let trials: FaultTrials = runner.trials(of: outcome)
    let pool = RerunPool(runner, jobs: 1)
    trials.execute = { progress.execute($0, in: pool) }
    let plan = FailureShrinker(outcome, of: runner.target, trials: trials).shrink(didFind: progress.show)
    let smallest = try runForReport(plan, trap: runner.trap(of: plan))
    console.report("shrunk: the smallest run found with the same failure: \(symptom)")
    console.report("  before: \(outcome.size)\n  after:  \(smallest.size)")
    if let signal = progress.interruption {
      console.report(
        "  Shrinking was interrupted by signal \(signal). This is the smallest run so far.")
    } else if interruption.isOutOfTime {
      console.report("  --budget ran out. This is the smallest run so far.")
    } else if outcome.plan.options.has(.powerLoss), outcome.plan.losesPower, !plan.losesPower {
      console.report("  The run also fails without any power loss.")
    }
    console.report("")
    return smallest
  }
}

extension KeptData.Summary {
  /// The console lines that say where the files are, and which files are missing.
  ///
  /// - Parameter directory: Nil if it need not be named.
  fileprivate func lines(directory: String?) -> [String] {
    func warning(_ names: [String], _ reason: String) -> [String] {
      guard !names.isEmpty else { return [] }
      return [
        Diagnostic.warning(
          .dataNotKept, "\(names.count.counted("data file")) \(reason): \(names.enumerated(limit: 3))"
        ).line
      ]
    }
    let place: String? = fileCount > 0 ? directory.map { "data: \($0) (the files that the run wrote)" } : nil
    return [place].compactMap(\.self)
      + warning(oversized, "did not fit into the limit of --keep-data")
      + warning(failed, "could not be copied")
  }
}
