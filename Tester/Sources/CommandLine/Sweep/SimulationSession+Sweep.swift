import ArgumentParser
import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyProcessCluster
import EddyReport
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns
import EddyStore
import EddySweeps
import EddyTiming

/// A range of seeds: `--seeds`.
extension SimulationSession {
  /// Runs the seeds in forks. Then replays the first run that fails, and keeps its files.
  func runSweep() throws {
    try exitIfNoSeedCanRun()
    let (seeds, urgent): (SeedRanges, [UInt64]) = try test.seeds.select(for: test, console)
    try readInactiveServices()
    let part: SeedRanges = try part(of: seeds)
    test.seeds.beginSweep(of: part.count, console)
    let (recorder, warningsOnFindings) = try recorder(of: part, seeds)
    let printer = FindingPrinter(console)
    let sweep = try runBatches(of: part, among: seeds, first: urgent, recorder, printer)
    if let problem = recorder?.problem {
      console.print(UnwrittenFiles.error(.findingsNotWritten, "cannot write all findings: \(problem)"))
    }
    func conclude() -> SweepConclusion {
      var result = sweep.conclusion(
        isWhole: part == seeds, areDrawn: flags.simulation.isDrawn, requiresSeen: command.coverage.requireSeen
      )
      result.table.title = ThisProgram.command(ThisProgram.arguments)
      result.table.arguments = ThisProgram.arguments
      result.table.warnings += warningsOnFindings.map(\.line)
      result.faultNames = test.seeds.faultNames
      result.sites = planner.sites?.trials ?? []
      if flags.project.suiteFaults.isEmpty || flags.simulation.seeds != nil {
        result.omissions = test.seeds.omissions { seeds.contains($0) || sweep.seeds.contains($0) }
      }
      return result
    }
    var conclusion: SweepConclusion = conclude()
    var page = SweepPage(store: command.store, seeds: part.bounds, summary: sweep.summary)
    for (seed, run) in sweep.keptRuns { page.link(seed, to: run.directory) }
    command.reports.write([conclusion.table], console)
    let isStopped: Bool = sweep.interruption != nil || sweep.abortReason != nil
    let replayed: UInt64? = isStopped || conclusion.verdict == .valid ? nil : sweep.first
    // A suite's replay must find the files that its baseline has found.
    let waitsForReplay: Bool = replayed != nil && flags.project.suite != nil && isStoreMounted
    var written: PageOutcome? = waitsForReplay ? nil : page.write(conclusion.report)
    showRemarks(of: conclusion, warnings: warningsOnFindings, replayed: replayed)
    var shownSeed: UInt64?
    defer {
      // A sweep that ends at its first failure has nothing to add to the page of that run.
      let isOneRun: Bool =
        conclusion.verdict == .invalid && (flags.simulation.untilFailure || part.count == 1)
      let run: String? = isOneRun ? replayed.flatMap { page.directories[$0] } : nil
      let last: PageOutcome? = run.map { .written("\($0)/index.html") } ?? written
      showResult(conclusion, of: sweep, replayed: shownSeed, page: last?.announce(in: command.store))
    }
    try exitIfStopped(sweep)
    var isConfirmed: Bool = false
    if let replayed {
      defer {
        conclusion = conclude()
        written = page.write(conclusion.report)
        command.reports.replaceable.write([conclusion.table], console)
      }
      guard hasTimeToReplay(replayed, of: sweep) else {
        throw ExitCode(ofSweep: conclusion.verdict, isComplete: sweep.isComplete)
      }
      let headings: [String] = conclusion.report.headings(of: replayed)
      // The evidence above may be that of a seed that has failed earlier in the same way.
      let isAnnounced: Bool = showsBriefly && printer.hasShown(replayed)
      console.report("")
      for line in headings + (isAnnounced ? [] : ["Replaying seed \(replayed):"]) { console.report(line) }
      shownSeed = replayed
      isConfirmed = try storeFailures(of: sweep, first: replayed, conclusion.table, linkingFrom: &page)
    } else if let note = noteOnFailingRun {
      console.report(note)
    }
    throw ExitCode(
      ofSweep: conclusion.verdict, isComplete: sweep.isComplete,
      isAborted: isConfirmed && sweep.beginsWithAbort)
  }

  /// Whether the run of a sweep's first failure adds only its cause to what the sweep has printed.
  var showsBriefly: Bool {
    isSweep && !logs.verbose && noteOnFailingRun == nil && flags.programs.exec.isEmpty
  }

  private func showRemarks(of conclusion: SweepConclusion, warnings: [Diagnostic], replayed: UInt64?) {
    for note in conclusion.notes(withRoutine: logs.verbose, replayed: replayed) { console.print(note) }
    for warning in conclusion.warnings + warnings.map(\.line) { console.report(warning) }
    if logs.verbose || conclusion.verdict == .unknown {
      for line in conclusion.table.lines(rest: "the sweep report") { console.report(line) }
    }
    for line in planner.linesOnDefaultTarget { console.report(line) }
  }

  /// Prints the last lines. Scripts expect those of a valid sweep to begin with its counts and its verdict.
  private func showResult(
    _ conclusion: SweepConclusion, of sweep: SeedSweep, replayed: UInt64?, page: String?
  ) {
    let report: SweepReport = conclusion.report
    let failures: [String] = report.failureLines(besides: replayed, rest: "the sweep report")
    let details: [String] =
      (failures.last == "" ? [""] : []) + failures + report.blindSpots(isVerbose: logs.verbose)
      + [page].compactMap(\.self)
    // A challenge that is not solved says so itself, unless its run has no results.
    let isSilent: Bool =
      ThisProgram.challenge != nil && conclusion.verdict == .invalid && !sweep.beginsWithAbort
    let verdict: [String] = [sweep.summary] + (isSilent ? [] : report.verdictLines)
    let isValid: Bool = conclusion.verdict == .valid && sweep.isComplete
    for line in isValid ? verdict + details : details + verdict { console.report(line) }
  }

  /// Reads the services that a seed may start with `eddy-ctl`, before the project's files can change.
  private func readInactiveServices() throws {
    guard let project = runner.target.project, !project.test.composition.inactiveGroups.isEmpty else {
      return
    }
    if let pipe = project.words.first(where: { FileSystem.info(of: $0)?.kind == .fifo }) {
      throw FileProblem(
        "--seeds cannot read a project with inactive profiles from a pipe (\(pipe)). Save it to a file first."
      )
    }
    // An error matters only to a seed that needs them.
    _ = try? runner.wholeTarget()
  }

  /// If a signal or a problem of the machine has ended the batches, says so and throws the exit code.
  private func exitIfStopped(_ sweep: SeedSweep) throws {
    if let signal = sweep.interruption {
      console.print("The sweep was interrupted by signal \(signal).")
      if hasPrograms, let seed = sweep.stopped?.seed, let line = sweep.command(seed, sweep.plans(for: seed)) {
        console.print("Seed \(seed) was still running. To see its progress and keep its logs, run it alone:")
        console.print("  \(line)")
      }
      throw ExitCode(interruptedBy: signal)
    }
    if let reason = sweep.abortReason {
      console.print(.error(.sweepAborted, reason))
      throw ExitCode.notCarriedOut
    }
  }

  /// Runs the seeds in forks, and prints their findings meanwhile.
  private func runBatches(
    of seeds: SeedRanges, among whole: SeedRanges, first: [UInt64], _ recorder: SweepRecorder?,
    _ printer: FindingPrinter
  ) throws
    -> SeedSweep
  {
    let sweep = SeedSweep(
      seeds: seeds, of: whole, mayGrow: test.seeds.mayAddSeeds,
      jobs: flags.simulation.jobs ?? System.processorCount, isPinned: hasPrograms,
      isGuided: flags.simulation.search && hasPrograms, recorder: recorder
    ) { batch in SeedBatch.runInFork(batch, isOnly: seeds.count == 1, of: self).rawValue }
    sweep.endsAtFailure = flags.simulation.untilFailure
    sweep.runsFirstAlone = sweep.endsAtFailure && test.seeds.hasSuspects
    sweep.pace.deadline = runner.deadline.take()
    sweep.urgent = first[...]
    sweep.knownFailures = test.knownFailures
    sweep.command = { try? test.plan(of: $0, among: $1).command }
    var progress = ProgressLine(console, isQuiet: logs.quiet)
    sweep.changed = { sweep in
      for finding in sweep.takeFindings() { printer.show(finding) }
      progress.update("sweeping: \(sweep.progress)")
    }
    defer { console.clear() }
    do { try sweep.run() } catch let error as JobQueue.NotStarted {
      console.print(.error(.jobNotStarted, "\(error)"))
    }
    return sweep
  }

  /// Sets the time at which `--budget` ends the replays.
  private func hasTimeToReplay(_ seed: UInt64, of sweep: SeedSweep) -> Bool {
    guard let deadline = sweep.pace.deadline, let budget = flags.simulation.budget else { return true }
    // The seeds have usually spent the whole budget. A run that starts must also have time to end.
    let grace: Int = max(budget.nanoseconds / 10, 10_000_000_000)
    interruption.deadline = deadline + Duration.nanoseconds(grace - sweep.pace.longest.nanoseconds)
    guard isSearchInterrupted, sweep.keptRuns[seed] == nil else { return true }
    console.print(.warning(.runNotStored, "--budget leaves no time to replay seed \(seed)."))
    return false
  }

  /// Replays the first failing seed, and stores a run for each other failure in the table. Adds their causes.
  ///
  /// - Returns: Whether the replay has confirmed the finding.
  private func storeFailures(
    of sweep: SeedSweep, first: UInt64, _ table: CheckTable, linkingFrom page: inout SweepPage
  ) throws -> Bool {
    func store(_ seed: UInt64, by body: (SimulationSession, SimulationPlan) throws -> Void) throws {
      let mailbox = try ForkMailbox()
      var session = self
      session.didStore = { mailbox.send(.stored(directory: $0.path, command: "")) }
      // The cause of a shrunk run is not that of the seed's own run.
      if seed != first || !flags.simulation.shrink {
        session.didExplain = {
          for (failure, text) in $0 { mailbox.send(.explained(seed: seed, failure: failure, cause: text)) }
        }
      }
      defer {
        for message in mailbox.messages {
          if case .stored(let directory, _) = message { page.link(seed, to: directory) }
          if case .explained = message { sweep.add(message) }
        }
      }
      try body(session, test.plan(of: seed, among: sweep.plans(for: seed)))
    }
    var isConfirmed: Bool = true
    if let run = sweep.keptRuns[first] {
      try show(run)
    } else {
      try store(first) { isConfirmed = try $0.repeatRun($1) }
    }
    for (index, other) in seedsToStore(for: table, besides: first).enumerated() where !isSearchInterrupted {
      // What has ended the process of a batch could end this one too.
      guard sweep.keptRuns[other] == nil, !sweep.hasEndedProcess(other) else { continue }
      let explains: Bool = index < Self.explainedRunLimit && hasReruns
      let action = explains ? "Explaining" : "Storing"
      if !logs.quiet {
        console.progress("\(action) seed \(other) for the sweep report.", isVerbose: logs.verbose)
      }
      do { try store(other) { try $0.storeQuietly($1, withReruns: explains) } } catch {
        console.print(.warning(.runNotStored, "seed \(other) was not stored: \(error)"))
      }
    }
    return isConfirmed
  }

  /// The most runs that are stored so that the sweep's report can link to them.
  static let storedRunLimit = 20
  /// How many of them are explained by reruns, which cost as much as several seeds each.
  private static let explainedRunLimit = 4

  /// The first seed of each failure in a table that is not known and can be replayed.
  private func seedsToStore(for table: CheckTable, besides first: UInt64) -> [UInt64] {
    guard !isSearchInterrupted else { return [] }
    let groups = table.failures.filter { !$0.isKnown && !$0.command.isEmpty }
    let firsts: [UInt64] = groups.map { $0.seeds[0] }
    let seeds = firsts.uniqued().filter { $0 != first }
    if seeds.count > Self.explainedRunLimit, hasReruns {
      console.print(
        .note(
          .storedRunLimit,
          "Eddy explains only \(Self.explainedRunLimit) more runs, and stores up to \(Self.storedRunLimit). "
            + "Replay the other failures with their commands.")
      )
    }
    return Array(seeds.prefix(Self.storedRunLimit))
  }

  /// Repeats the run of a seed that was not valid, and keeps its files. Returns false if it passes now.
  private func repeatRun(_ plan: SimulationPlan) throws -> Bool {
    do {
      try runOnce(plan)
    } catch let code as ExitCode where code == .success {
      console.report(
        .warning(
          .failureNotReplayed,
          """
          seed \(plan.seed) failed in the sweep, but passed when it was replayed.
            The run depends on more than its seed, for example on files that concurrent runs share.
            Try --jobs 1\(String.flagAdvice(", or find the source of nondeterminism with --verify")).
          """))
      return false
    } catch let code as ExitCode where code.rawValue <= Validity.unknown.exitCode || code == .notCarriedOut {}
    return true
  }

  /// The seeds that this process is to run. Throws if there are none.
  private func part(of seeds: SeedRanges) throws -> SeedRanges {
    guard let part = flags.simulation.part else { return seeds }
    guard let own = part.seeds(of: seeds) else {
      if let reason = test.seeds.reasonForEmptyShard {
        // `eddy summary` takes a file from each shard.
        _ = try recorder(of: SeedRanges(), seeds)
        throw command.concludeWithoutSeeds(.valid, reason, console)
      }
      throw ValidationError(
        "--part: part \(part.number)/\(part.count) is empty, because there are only \(seeds.count) seeds"
      )
    }
    return own
  }

  /// Opens the file of `--findings`. The warnings are on the results that it already has.
  private func recorder(of part: SeedRanges, _ seeds: SeedRanges) throws -> (
    SweepRecorder?, warnings: [Diagnostic]
  ) {
    guard let path = flags.simulation.findings else { return (nil, []) }
    let target: Target = try runner.wholeTarget()
    let inputs = Fingerprint(of: target, ignoring: command.outputs, isPortable: true)
    var title = SweepFile.Title(
      arguments: ReplayCommandLine.identityOfSweep, areDrawn: flags.simulation.isDrawn, seeds: seeds,
      part: part,
      inputs: inputs)
    title.identity =
      SweepIdentity(of: target, inputs: inputs, arguments: ReplayCommandLine.identityOfSweep).fingerprint
    title.knownFailures = test.knownFailures
    title.faultNames = test.seeds.faultNames
    title.sites = planner.sites?.trials ?? []
    title.omissions = test.seeds.omissions { $0 <= seeds.bounds.upperBound }
    let recorder: SweepRecorder
    do throws(SweepFile.Problem) { recorder = try SweepRecorder(path: path, title) } catch {
      throw FileProblem("--findings: \(error)")
    }
    guard let earlier = recorder.earlier, earlier.done.count > 0 else { return (recorder, []) }
    console.print(
      .note(
        .resuming, "resuming from \(path), which has the results of \(earlier.done.count.counted("seed")).")
    )
    var unchecked: [Diagnostic] = (title.inputs?.oversizedInputs ?? []).map {
      Diagnostic.warning(
        .oversizedInput,
        "\($0) has more than \(Fingerprint.entryLimit.grouped) files, so Eddy cannot tell whether it has changed."
      )
    }
    if target.project?.test.composition.hostCommand != nil {
      let text: String =
        "for a command on the host, Eddy compares only scripts and programs. "
        + "If other files or your shell's variables have changed, delete \(path)."
      unchecked.append(.warning(.oversizedInput, text, about: "host"))
    }
    return (recorder, unchecked + [hasPrograms ? earlier.warningOnAge : nil].compactMap(\.self))
  }

  /// Whether a batch stores a failing run itself. Reruns, and flags that print more of the run, need a replay.
  var storesInBatches: Bool {
    !test.seeds.searchesForCauses && noteOnFailingRun == nil && flags.programs.exec.isEmpty
  }

  /// A note on given flags that are for the first failing run of a sweep in which no run fails; nil without such
  /// flags.
  private var noteOnFailingRun: Diagnostic? {
    let given = [
      ("--transcript", flags.simulation.transcript), ("--edn", flags.run.edn), ("--log-ops", logs.logOps),
      ("--log-stderr", logs.logStderr), ("--log-net-send", logs.logNetSend),
      ("--log-net-recv", logs.logNetRecv), ("--shrink", flags.simulation.shrink),
    ].filter(\.1).map(\.0)
    guard !given.isEmpty else { return nil }
    return
      Diagnostic.note(
        .unusedFlag,
        "\(given.joined(separator: " and ")) had no effect. A sweep replays only its first failing seed, "
          + "and no seed failed.")
  }
}

extension SimulateCommand {
  /// Prints the verdict of a sweep that ends before its first seed, and writes its reports.
  func concludeWithoutSeeds(_ verdict: Validity, _ reason: String, _ console: Console) -> ExitCode {
    var table = CheckTable()
    (table.title, table.arguments) = (ThisProgram.command(ThisProgram.arguments), ThisProgram.arguments)
    table.add([CheckTally(judging: verdict, because: reason)], seed: 0, command: "")
    table.doubt = verdict == .valid ? nil : reason
    reports.write([table], console)
    console.report("0 seeds, 0 failing")
    for line in SweepReport(table, verdict: verdict, because: reason).verdictLines { console.report(line) }
    return ExitCode(verdict)
  }
}
