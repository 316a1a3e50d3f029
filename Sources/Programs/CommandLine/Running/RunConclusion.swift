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

/// The steps after a run: write its files, check it, print the verdict, return the exit code.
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
  var notes: [String] = []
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
  var trials: FaultTrials?
  /// The stored run that this run has replayed exactly. Its explanations replace those that would need reruns.
  var original: StoredRun?
  /// The files for other tools; nil if they are written elsewhere.
  var reports: ReportFlags?
  /// The lines between the verdict and the path of the report, such as the replay command.
  var nextSteps: [String] = []
  /// Whether to show no progress.
  var isQuiet = false
  /// Whether to print the table of assertions, commands and services.
  var showsTable = true
  /// Called with the results once they have their causes.
  var didExplain: (Results) -> Void = { _ in }

  /// Checks a finished run and writes its files.
  ///
  /// An error in writing a file, such as a full disk, affects neither the verdict nor the exit code.
  func judge() -> ExitCode {
    if !isQuiet { console.show("checking the results") }
    var (files, recording) = writeRun()
    let found = self.results ?? Results(of: run, checker: checker)
    // Work outside of virtual time may explain any verdict but a valid one.
    let hint = found.validity == .valid ? nil : run.hintOnNodes
    let mistakes = (run.mistakes + [hint].compactMap(\.self)).uniqued()
    var results = found.explained(
      by: recording,
      trials: Trials(
        withoutFaults: { trials?.results(without: $0) }, delivering: { trials?.results(delivering: $0) },
        ofVariant: { trials?.results(of: $0) }, conditions: trials?.conditionNames ?? []),
      mistakes: mistakes)
    results = original?.recalling(in: results) ?? results
    didExplain(results)
    results.reproducibility = reproducibility?.json
    let notes =
      notes + run.remarks.filter { !run.mistakes.contains($0) }
      + [noteOnTrials, noteOnSilence(results)].compactMap(\.self)
      + noteOnDefault(results) + noteOnReproducibility
    let shown = showsTable ? results : results.withoutTable
    let text = shown.consoleText(notes: recording.notes + notes, hasReport: true)
    console.clear()
    console.report(String(text.dropLast()))
    for line in nextSteps { console.report(line) }
    if !isQuiet { console.show("writing the HTML report") }
    files.write(results, of: recording, notes: notes, edn: writesEDN)
    reports?.write(
      results, notes: notes, seed: run.options.seed, command: command, arguments: arguments, console)
    console.clear()
    // Whoever replays a failure elsewhere needs the same versions.
    if results.validity != .valid, let dependencies = reproducibility?.dependencies {
      console.report("depends on: \(dependencies)")
    }
    console.report(lastLine(files))
    if let reproducibility { console.report("reproducible: \(reproducibility)") }
    return ExitCode(results.validity)
  }

  /// Reports why a run could not be carried out, and writes the files that exist.
  func explain(_ reason: String, code: ExitCode) -> ExitCode {
    if code == .notCarriedOut, run.hasRaftStates,
      (results ?? Results(of: run, checker: checker)).brokenRaftRule != nil
    {
      var conclusion = self
      conclusion.notes.append("The run was aborted later: \(reason)")
      return conclusion.judge()
    }
    var (files, recording) = writeRun()
    // A failed start has no line on reproducibility, but a preemption may be its cause.
    let remarks: [String] =
      run.hasNotStarted ? noteOnReproducibility : reproducibility?.notes.map(\.text) ?? []
    let reason = ([reason, recording.storm].compactMap(\.self) + remarks).joined(separator: "\n")
    console.print(code == .notCarriedOut ? Anomaly.failureLabel + reason.hanging : reason)
    for warning in run.evidence.warnings { console.print(warning) }
    for line in nextSteps { console.report(line) }
    if !run.hasNotStarted, let dependencies = reproducibility?.dependencies {
      console.report("depends on: \(dependencies)")
    }
    files.write(failure: reason, of: recording)
    reports?.write(
      nil, failure: (reason, nil), seed: run.options.seed, command: command, arguments: arguments, console)
    console.print(lastLine(files))
    if let reproducibility, !run.hasNotStarted { console.report("reproducible: \(reproducibility)") }
    return code
  }

  private var noteOnTrials: String? {
    guard let trials, trials.isCutShort else { return nil }
    let reason =
      trials.count == 0
      ? "this run is too large to rerun without each of them"
      : "Eddy stopped after \(trials.count.counted("rerun")), the limit for a run of this size"
    return "Some faults in the explanation may be unrelated: \(reason)."
  }

  /// The end of the log of a node that had stopped answering: an exception in one of its threads does not end it.
  private func noteOnSilence(_ results: Results) -> String? {
    guard results.validity != .valid, let node = results.clients?.silent?.nodes.first else { return nil }
    let end = directory.log(of: node).suffix(4)
    return end.isEmpty ? nil : "The log of \(node) ends with:".quoting(end)
  }

  /// Notes on what depended on more than the seed, and on what the programs were refused.
  private var noteOnReproducibility: [String] {
    guard let reproducibility else { return [] }
    let doubts = reproducibility.doubts.map { ["This run may not be reproducible: \($0)."] } ?? []
    return doubts + reproducibility.notes.map(\.text)
  }

  private func writeRun() -> (RunFiles, Recording) {
    var files = RunFiles(of: run, in: directory, command: command, facts: facts)
    let recording = files.writeRun(records, history: history)
    if case .streamed = records { run.releaseMessages() }
    if let error = files.unreadableMessages {
      console.print(.warning(.unreadableMessages, "the diagrams show no messages: \(error)"))
    }
    return (files, recording)
  }

  /// Writes the list of runs anew. Returns the last line of a run: the path of its page, or the first error.
  private func lastLine(_ files: RunFiles) -> String {
    var problem = files.problem
    do throws(StoreError) { try StoreIndex.update(store) } catch { problem = problem ?? error }
    guard let problem else { return "Page: \(directory.path)/index.html" }
    return Diagnostic.error(.incompleteFiles, "the files of this run are incomplete: \(problem)").line
  }

  private func noteOnDefault(_ results: Results) -> [String] {
    guard isCheckedForDefault, results.workload.validity == .invalid,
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
  func conclude(_ outcome: SimulationOutcome) -> ExitCode {
    guard let failure = run.failure else { return judge() }
    // A node may end because of what another one has lost.
    let suspects = failure.mayComeFromDisk ? [failure.node] + run.options.nodes : []
    let output = OutputHints(failure: "", logs: outcome.log.byNode(of: run.options.nodes.count))
    let disk =
      run.disks.since(run.origin).troubles(of: suspects, among: run.options.nodes, output).map { "\n\($0)" }
      ?? ""
    guard outcome.reproducibility != nil else { return explain("\(failure)\(disk)", code: .notCarriedOut) }
    let node = run.options.nodes.firstIndex(of: failure.node)
    let report = FailureReport(
      failure, unfinishedLine: outcome.unfinishedLine,
      log: outcome.log.filter { $0.node == node }.map(\.text),
      logPath: "\(directory.nodeLogs)/\(failure.node).log")
    return explain("\(report)\(disk)\(advice(after: failure))", code: .notCarriedOut)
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
    return
      "\nIf the program runs its own client operations, replace --workload with --check CHECKER or --check none."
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
