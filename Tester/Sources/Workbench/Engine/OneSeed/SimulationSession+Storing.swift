import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns
import EddyStore
import EddySweeps
import EddyWire

/// Hands a simulated run to ``RunConclusion``, with the files that only a simulation has.
extension SimulationSession {
  /// Prints the results of a run and writes its files. Returns nil if it has no directory.
  func storeAndExplain(_ outcome: SimulationOutcome, of plan: SimulationPlan, _ verdict: RunVerdict)
    -> RunDirectory?
  {
    let (name, time) = (name(of: plan), System.wallClockNow)
    // Otherwise the next replay would run the added commands again.
    let isLatest: Bool = replay?.addsCommands(to: plan) != true
    let directory = Result { () throws(StoreError) -> RunDirectory in
      try isLatest
        ? RunDirectory(store: request.store, workload: name, time: time)
        : RunDirectory(unlinkedIn: request.store, workload: name, time: time)
    }
    var conclusion = conclusion(of: outcome, in: directory, observer)
    conclusion.search = search(for: outcome, observer)
    conclusion.findLead = { (results: Results) -> RunConclusion.Lead? in
      let lead: RunConclusion.Lead? = self.lead(to: outcome, results)
      if let directory = lead?.directory { didShrink(directory) }
      return lead
    }
    conclusion.exactReplay = replay?.matches(outcome) == true ? replay : nil
    let isLast: Bool = test.selectedSeeds?.dropLast().contains(plan.seed) != true
    conclusion.lastNotes =
      (replay?.conclusion(of: outcome, runner.target(of: outcome.plan), isLast: isLast) ?? [])
      + verdict.notes.map(\.line)
    conclusion.conclude(outcome)
    if verdict.areAllKnown, let gap = verdict.gap { observer.report("Unknown: \(gap.text)") }
    if outcome.run.hasFailedAtStart { observer.handle(.stage(.notStarted)) }
    guard case .success(let stored) = directory else { return nil }
    observer.handle(.stored(directory: stored.path, command: outcome.plan.command))
    return stored
  }

  /// Runs a plan and stores it, without output. `latest` stays as it is. A run that a signal has cut short is not stored.
  func storeQuietly(_ plan: SimulationPlan, withReruns: Bool, note: String? = nil) throws
    -> (outcome: SimulationOutcome, directory: RunDirectory, found: RunConclusion.Explanation)?
  {
    var settings = RunSettings(trap: runner.trap(of: plan))
    settings.keptData = test.keptData
    let defersSignals: Bool = interruption.begin()
    defer { if defersSignals { interruption.end() } }
    let outcome = try test.run(plan, settings, warnings: unshrunkWarnings)
    guard outcome.interruption == nil else { return nil }
    let directory = try RunDirectory(
      unlinkedIn: request.store, workload: name(of: plan), time: System.wallClockNow)
    var quiet = conclusion(of: outcome, in: .success(directory), LineRecorder())
    if let note { quiet.notes.append(.note(.remark, note)) }
    if withReruns { quiet.search = search(for: outcome, LineRecorder()) }
    return (outcome, directory, quiet.conclude(outcome))
  }

  /// The name under which a plan's runs are stored.
  func name(of plan: SimulationPlan) -> String {
    runner.target.project?.test.composition.name ?? plan.options.workload
  }

  /// Returns what prints a run's verdict and writes its files.
  func conclusion(
    of outcome: SimulationOutcome, in directory: Result<RunDirectory, StoreError>,
    _ observer: any TestObserver,
    interrupted: RunInputs.Stage? = nil
  )
    -> RunConclusion
  {
    let digest = String(outcome.digest)
    let writeOwnFiles: (inout RunFiles, RunDirectory) -> [String] = { files, directory in
      var inputs = RunInputs(
        of: runner.target(of: outcome.plan), outcome, digest: digest, storedAt: directory.path,
        ignoring: request.outputs)
      inputs.interrupted = interrupted
      // If the directory cannot be written, the conclusion reports that.
      try? directory.write(inputs.json.prettyPrinted + "\n", to: RunInputs.fileName)
      // The files of `eddy crash` are the user's own, such as a password store.
      let limit: Int = request.project.crash == nil ? request.keptDataLimit : 0
      let data = test.keptData.copy(to: directory.nodeData, limit: limit)
      if data.fileCount > 0 { files.facts["data"] = JSONValue.string(directory.nodeData) }
      return data.lines(directory: showsBriefly ? nil : directory.nodeData)
    }
    let plan = outcome.plan
    var facts: JSONObject = ["replay": .string(outcome.command)]
    facts["project"] = runner.target.project.map { .string($0.test.composition.name) }
    let fault: String? = test.source.faultName(of: plan.seed)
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
    var output = RunOutput(observer, request)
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
      request.project.crash == nil || logs.verbose ? ReplayLabel.digest.line(digest) : nil,
    ]
    // The failed start of a sweep may depend on its seed.
    let shownSteps: ArraySlice<String?> = steps.prefix(!outcome.run.hasNotStarted ? .max : isSweep ? 1 : 0)
    return RunConclusion(
      run: outcome.run, checker: outcome.checker, directory: directory, output: output,
      facts: facts, command: line, notes: test.notes(on: outcome),

      records: .inMemory(log: outcome.log, states: outcome.states), outcome: outcome,
      nextSteps: (isSweep ? [] : planner.linesOnDefaultTarget) + shownSteps.compactMap(\.self),
      writeOwnFiles: writeOwnFiles, didExplain: { didExplain($0.causes) })
  }

  private func search(for outcome: SimulationOutcome, _ observer: any TestObserver) -> RerunSearch? {
    guard replay == nil, test.hasReruns, outcome.failure?.isStorm != true else { return nil }
    return RerunSearch(outcome: outcome, session: self, observer: observer)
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
