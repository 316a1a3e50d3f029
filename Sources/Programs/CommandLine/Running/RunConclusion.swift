import ArgumentParser
import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyNetwork
import EddyNode
import EddyProcessCluster
import EddyReport
import EddyRun
import EddySimulation
import EddyStore
import EddySweeps
import EddyTiming

/// The steps after a run: check it, print the verdict, write its files, explain a failure, return the exit code.
struct RunConclusion {
  let run: TestRun
  let checker: any Checker
  let directory: RunDirectory
  let console: Console
  /// The store, whose list of runs is written anew.
  let store: String
  /// Members of `options.json` beside the options.
  let facts: JSONObject
  /// The command that repeats the run.
  let command: String
  /// The words of that command after the program's name, for ``reports``.
  var arguments: [String] = []
  /// Notes on the verdict, in sentences. Console and page show them before it.
  var notes: [Diagnostic] = []
  /// Whether transactions are checked for Maelstrom's default because no consistency model was given.
  var isCheckedForDefault = false
  /// Whether to write Jepsen's files too: `--edn`.
  let writesEDN: Bool
  /// The place of the run's messages and logs.
  let records: RunFiles.Records
  /// The file to which the history is written during the run; nil for simulated runs.
  var history: HistoryWriter?
  /// Whether programs in virtual time would do the same again; nil for other runs.
  var reproducibility: Reproducibility?
  /// The results of the run, if it has been checked.
  var results: Results?
  /// Finds out which faults matter; nil if the run cannot be repeated.
  var search: RerunSearch?
  /// Set if this run has replayed a stored run exactly. The stored explanations replace those that would need reruns.
  var exactReplay: Replay?
  /// The files for other tools; nil if they are written elsewhere.
  var reports: ReportFlags?
  /// The lines between the verdict and the path of the report, such as the replay command.
  var nextSteps: [String] = []
  /// Writes the files that only a simulation has. Returns the lines on them, which follow ``nextSteps``.
  var writeOwnFiles: (inout RunFiles) -> [String] = { _ in [] }
  /// Whether to show no progress.
  var isQuiet = false
  var isVerbose = false
  /// Whether to print the table of assertions, commands and services.
  var showsTable = true
  var showsVerdict = true
  /// Called with the results once they have their causes.
  var didExplain: (Results) -> Void = { _ in }

  /// Checks a finished run and writes its files.
  ///
  /// An error in writing a file, such as a full disk, affects neither the verdict nor the exit code.
  func judge() -> ExitCode {
    if !isQuiet { console.show("checking the results") }
    var files = RunFiles(of: run, in: directory, command: command, facts: facts)
    // The verdict of a simulated run need not wait for its files.
    let unwritten: Recording? = files.recording(ifInMemory: records)
    let recording: Recording = unwritten ?? writeRun(to: &files).recording
    let found = self.results ?? Results(of: run, checker: checker)
    // Work outside of virtual time may explain any verdict but a valid one.
    let hint = found.validity == .valid ? nil : run.hintOnNodes
    let mistakes = (run.mistakes + [hint].compactMap(\.self)).uniqued()
    let remarks: [Diagnostic] = run.notes.filter { !run.mistakes.contains($0.text) }
    let ofResults: [String] = noteOnSilence(found, recording) + noteOnDefault(found) + noteOnReproducibility
    let runNotes: [Diagnostic] = self.notes + remarks + ofResults.map { Diagnostic.note(.remark, $0) }
    var shown: Results?

    func show(_ results: Results, notes: [Diagnostic]) {
      shown = results
      let visible: Results = showsTable ? results : results.withoutTable
      let omissions: [Diagnostic] = recording.notes.map { Diagnostic.note(.partialRecording, $0) }
      console.clear()
      console.report(visible.report(notes: omissions + notes, isVerbose: isVerbose, hasVerdict: showsVerdict))
      for line in nextSteps { console.report(line) }
      guard unwritten != nil else { return }
      for line in writeRun(to: &files).lines { console.report(line) }
    }

    func write(_ results: Results, notes: [Diagnostic]) {
      if !isQuiet { console.show("writing the HTML report") }
      var results: Results = results
      results.reproducibility = reproducibility?.json
      files.write(results, of: recording, notes: notes.map(\.text), edn: writesEDN)
    }

    func explained(with reruns: (any Reruns)?) -> Results {
      let results: Results = found.explained(
        by: recording, reruns: reruns, mistakes: mistakes, known: search?.session.test.knownFailures ?? [])
      return exactReplay?.stored.recalling(in: results) ?? results
    }

    let searched: (Results, notes: [String])? = search?.run(
      willRerun: {
        show(found.withObviousCauses(in: recording, mistakes: mistakes), notes: runNotes)
        write(explained(with: nil), notes: runNotes)
      }, explain: { explained(with: $0) })
    let results: Results = searched?.0 ?? explained(with: nil)
    let searchNotes: [String] = searched?.notes ?? []
    let notes: [Diagnostic] = runNotes + searchNotes.map { Diagnostic.note(.remark, $0) }
    didExplain(results)
    if let shown {
      for line in results.explanationLines(after: shown, notes: searchNotes) { console.report(line) }
    } else {
      show(results, notes: notes)
    }
    write(results, notes: notes)
    reports?.write(
      results, notes: notes, seed: run.options.seed, command: command,
      arguments: arguments,
      console)
    console.clear()
    // Whoever replays a failure elsewhere needs the same versions.
    if results.validity != .valid, let dependencies = reproducibility?.dependencies {
      console.report("depends on: \(dependencies)")
    }
    console.report(lastLine(files))
    if let reproducibility { console.report("reproducible: \(reproducibility)") }
    return ExitCode(RunVerdict(results))
  }

  /// Reports why a run could not be carried out, and writes the files that exist.
  func explain(_ reason: String, code: ExitCode) -> ExitCode {
    if code == .notCarriedOut, run.hasRaftStates,
      (results ?? Results(of: run, checker: checker)).brokenRaftRule != nil
    {
      var conclusion = self
      conclusion.notes.append(.note(.remark, "The run was aborted later: \(reason)"))
      return conclusion.judge()
    }
    var files = RunFiles(of: run, in: directory, command: command, facts: facts)
    let (recording, linesOnFiles) = writeRun(to: &files)
    // A failed start has no line on reproducibility, but a preemption may be its cause.
    let remarks: [String] =
      run.hasNotStarted ? noteOnReproducibility : reproducibility?.notes.map(\.text) ?? []
    var reason = ([reason, recording.storm].compactMap(\.self) + remarks).joined(separator: "\n")
    console.print(code == .notCarriedOut ? Anomaly.failureLabel + reason.hanging : reason)
    for warning in run.evidence.warnings { console.print(warning) }
    for line in nextSteps + linesOnFiles { console.report(line) }
    if !run.hasNotStarted, let dependencies = reproducibility?.dependencies {
      console.report("depends on: \(dependencies)")
    }
    files.write(failure: reason, of: recording)
    if let line = raceBehindAbort(recording)?.cause.line {
      console.report(line)
      reason += "\n\(line)"
      files.write(failure: reason, of: recording)
    }
    let abort = RunVerdict.Abort(
      FailureSignature(name: run.failure?.cause.kind ?? "interrupted"), reason: reason, node: nil)
    reports?.write(
      RunVerdict(nil, .aborted(abort)), explained: nil, warnings: [], seed: run.options.seed,
      command: command,
      arguments: arguments, console)
    console.print(lastLine(files))
    if let reproducibility, !run.hasNotStarted { console.report("reproducible: \(reproducibility)") }
    return code
  }

  private func raceBehindAbort(_ recording: Recording) -> ThreadRace? {
    guard let search, search.outcome.hasDelaySites, let abort = search.outcome.abortSignature else {
      return nil
    }
    defer { console.clear() }
    return search.run(willRerun: {}, explain: { ThreadRace(behind: abort, recording, reruns: $0) }).0
  }

  /// The end of the log of a node that had stopped answering: an exception in one of its threads does not end it.
  private func noteOnSilence(_ results: Results, _ recording: Recording) -> [String] {
    guard results.validity != .valid, let node = results.clients?.silent?.nodes.first,
      let index = recording.nodes.firstIndex(of: node)
    else { return [] }
    let end: ArraySlice<String> = recording.logs[index].filter { !$0.isEmpty }.suffix(4)
    return end.isEmpty ? [] : ["The log of \(node) ends with:".quoting(end)]
  }

  /// Notes on what depended on more than the seed, and on what the programs were refused.
  private var noteOnReproducibility: [String] {
    guard let reproducibility else { return [] }
    let doubts = reproducibility.doubts.map { ["This run may not be reproducible: \($0)."] } ?? []
    return doubts + reproducibility.notes.map(\.text)
  }

  private func writeRun(to files: inout RunFiles) -> (recording: Recording, lines: [String]) {
    let lines: [String] = writeOwnFiles(&files)
    let recording = files.writeRun(records, history: history)
    if case .streamed = records { run.releaseMessages() }
    if let error = files.unreadableMessages {
      console.print(.warning(.unreadableMessages, "the diagrams show no messages: \(error)"))
    }
    return (recording, lines)
  }

  /// Writes the list of runs anew. Returns the last line of a run: the path of its page, or the first error.
  private func lastLine(_ files: RunFiles) -> String {
    var problem = files.problem
    do throws(StoreError) { try StoreIndex.update(store) } catch { problem = problem ?? error }
    guard let problem else { return "Page: \(directory.path)/index.html" }
    return Diagnostic.error(.incompleteFiles, "the files of this run are incomplete: \(problem)").line
  }

  private func noteOnDefault(_ results: Results) -> [String] {
    guard isCheckedForDefault, !ThisProgram.hasFixedFlags, results.workload.validity == .invalid,
      let checker = checker as? any TransactionChecker
    else { return [] }
    return [type(of: checker).noteOnDefault(run.history)]
  }
}

extension RunConclusion {
  /// The page's addition to the command: whether it repeats the run, as a comment of the shell.
  static func comment(_ reproducibility: Reproducibility?) -> String {
    guard let reproducibility else { return "" }
    let dependencies = reproducibility.dependencies.map { "\ndepends on: \($0)" } ?? ""
    return "\(dependencies)\nreproducible: \(reproducibility)".replacing("\n", with: "\n# ")
  }

  /// Concludes a simulated run, whether it finished or failed.
  func conclude(_ outcome: SimulationOutcome) {
    _ = run.failure.map { explain(reason(for: $0, outcome), code: .notCarriedOut) } ?? judge()
  }

  private func reason(for failure: RunFailure, _ outcome: SimulationOutcome) -> String {
    // A node may end because of what another one has lost.
    let suspects = failure.mayComeFromDisk ? [failure.node] + run.options.nodes : []
    let output = OutputHints(failure: "", logs: outcome.log.byNode(of: run.options.nodes.count))
    let disk =
      run.disks.since(run.origin).troubles(of: suspects, among: run.options.nodes, output).map { "\n\($0)" }
      ?? ""
    guard outcome.reproducibility != nil else { return "\(failure)\(disk)" }
    let node = run.options.nodes.firstIndex(of: failure.node)
    let report = FailureReport(
      failure, unfinishedLine: outcome.unfinishedLine,
      log: outcome.log.filter { $0.node == node }.map(\.text),
      logPath: "\(directory.nodeLogs)/\(failure.node).log")
    let loops: [String] = run.testRecord.endedServices.filter(\.isCrashLoop).map {
      $0.explanation(as: "Service \(run.options.nodes[$0.node])")
    }
    return (["\(report)\(disk)\(advice(after: failure))"] + loops).joined(separator: "\n")
  }

  /// A line for a program that seems to be its own client, and has failed as the node of a workload; else empty.
  private func advice(after failure: RunFailure) -> String {
    var writesForTest = !run.testRecord.isEmpty
    switch failure.cause {
    case .noAnswer, .ended: break
    case .malformedLine(let line, _, _), .additionalKey(_, let line, _):
      writesForTest = line.contains("eddy_operation".utf8)
    default: return ""
    }
    guard writesForTest, results?.clients != nil else { return "" }
    return .flagAdvice(
      "\nIf the program runs its own client operations, replace --workload with --check CHECKER or --check none."
    )
  }
}

extension Results {
  /// The results whose console text has no table of assertions, commands and services.
  var withoutTable: Results {
    var results = self
    results.checks = []
    return results
  }
}

extension RunFailure {
  /// Whether a node has ended or does not start, as one does that cannot read or write its files.
  fileprivate var mayComeFromDisk: Bool {
    switch cause {
    case .crashed, .ended, .closed, .noAnswer, .setupFailed: true
    default: false
    }
  }
}

extension SimulationOutcome {
  /// The console lines that say how to replay the run.
  ///
  /// - Parameter digest: The run's digest. Computing it encodes the whole history, so callers do that once.
  func nextSteps(digest: String) -> [String] {
    // Equal digests mean equal histories.
    run.hasNotStarted ? [] : [ReplayLabel.replay.line(command), ReplayLabel.digest.line("\(digest)")]
  }
}

extension String {
  /// The text with all lines after the first indented, as the evidence of a failure is.
  fileprivate var hanging: String { replacing("\n", with: "\n  ") }
}
