import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyNetwork
import EddyNode
import EddyReport
import EddyRun
import EddySimulatedRuns
import EddyStore
import EddySweeps
import EddyTiming

/// The steps after any run: check it, show its failures, find their causes, write its files, and print the verdict.
///
/// An error in writing a file, such as a full disk, does not affect the verdict. See ``UnwrittenFiles``.
struct RunConclusion {
  enum Ending {
    case finished
    /// A node has ended the run. The text says how.
    case aborted(reason: String)
    case interrupted(Signal)
  }

  let run: TestRun
  let checker: any Checker
  let directory: Result<RunDirectory, StoreError>
  var output: RunOutput
  /// Members of `options.json` beside the options.
  let facts: JSONObject
  let command: ReplayCommandLine
  /// Notes on the verdict, in sentences. Console and page show them before it.
  var notes: [Diagnostic] = []
  /// The place of the run's messages and logs.
  let records: RunFiles.Records
  /// The file to which the history is written during the run; nil for simulated runs.
  var history: HistoryWriter?
  /// Nil unless the run was simulated.
  var outcome: SimulationOutcome?
  /// Finds out which faults matter; nil if the run cannot be repeated.
  var search: RerunSearch?
  /// Set if this run has replayed a stored run exactly. The stored explanations replace those that would need reruns.
  var exactReplay: Replay?
  /// The lines after the causes, such as the replay command.
  var nextSteps: [String] = []
  /// The lines right before the verdict.
  var lastNotes: [String] = []
  /// Writes the files that only a simulation has. Returns the lines on them.
  var writeOwnFiles: (inout RunFiles, RunDirectory) -> [String] = { _, _ in [] }
  /// Called with what was found, for JUnit and SARIF files and for a sweep.
  var didExplain: (Explanation) -> Void = { _ in }

  var findLead: (Results) -> Lead? = { _ in nil }

  /// What is shown in place of a cause.
  struct Lead {
    var lines: [String]
    /// That of a smaller run, whose page is then named.
    var directory: String?
  }

  /// What a run has shown, with its causes as far as they are known.
  struct Explanation {
    /// Nil if the run did not finish, and has only a reason.
    var results: Results?
    var reason: String = ""
    var causes: [FailureExplanation] = []
    /// The cause of an abort, without the reruns that have confirmed it.
    var briefCause: String?
    var notes: [Diagnostic] = []
  }

  var request: TestRequest { output.request }
  private var reproducibility: Reproducibility? { outcome?.reproducibility }

  /// Concludes a simulated run, whether it finished or failed.
  @discardableResult
  func conclude(_ outcome: SimulationOutcome) -> Explanation {
    conclude(outcome.ending(nodeLogs: try? directory.get().nodeLogs))
  }

  @discardableResult
  func conclude(_ ending: Ending) -> Explanation {
    if case .aborted(let reason) = ending, run.hasRaftStates, checkedResults.brokenRaftRule != nil {
      var conclusion = self
      conclusion.notes.append(.note(.remark, "The run was aborted later: \(reason)"))
      conclusion.output.laterAbort = outcome?.abortEvidence
      return conclusion.conclude(.finished)
    }
    output.showProgress("checking the results")
    let files = PendingFiles(of: self)
    let recording: Recording = files.recording
    let explain: ((any Reruns)?) -> Explanation
    let first: Explanation
    switch ending {
    case .finished: (first, explain) = check(recording)
    case .aborted(let reason): (first, explain) = examine(reason, recording)
    case .interrupted(let signal):
      (first, explain) = examine("The run was interrupted by signal \(signal).", recording)
    }

    // The failures and the files do not wait for the reruns, which may be interrupted.
    var shown: Explanation?
    let searched: (Explanation, notes: [String])? = search?.run(
      willRerun: {
        shown = first
        output.showFailures(first, ending, omissions: recording.notes)
        write(explain(nil), to: files)
      }, explain: { explain($0) })
    var found: Explanation = searched?.0 ?? explain(nil)
    found.notes += (searched?.notes ?? []).map { Diagnostic.note(.remark, $0) }
    if shown == nil {
      output.showFailures(found.results == nil ? first : found, ending, omissions: recording.notes)
    }
    let own: [String] = noteOnSilence(found.results, recording) + noteOnDefault(found.results)
    output.showCauses(found, after: shown, ownNotes: own, searchNotes: searched?.notes ?? [])
    didExplain(found)
    write(found, to: files)
    let lead: Lead? = found.results.flatMap(findLead)
    var page: ReportOutcome = files.finish()
    if case .written = page, let directory = lead?.directory { page = .written("\(directory)/index.html") }
    output.showEnd(
      of: found, steps: (lead?.lines ?? []) + nextSteps + replayInRealTime(after: found) + files.lines,
      reproducibility: run.hasNotStarted ? nil : reproducibility,
      page: page, notes: lastNotes)
    return found
  }

  /// The command of a run in real time that has failed. A simulation has its own among ``nextSteps``.
  private func replayInRealTime(after found: Explanation) -> [String] {
    let hasFailed: Bool = found.results?.validity == .invalid || run.failure != nil && !run.hasNotStarted
    guard outcome == nil, hasFailed else { return [] }
    let canShrink: Bool = request.challenge != nil && found.results?.lacksCause == true
    return (canShrink ? ["'eddy challenge --simulate' shows a smaller run."] : []) + [
      ReplayLabel.replay.line(command.line)
    ]
  }

  private var checkedResults: Results { outcome?.results ?? Results(of: run, checker: checker) }

  /// What is known at once of a finished run, and a function that explains it.
  private func check(_ recording: Recording) -> (Explanation, ((any Reruns)?) -> Explanation) {
    let found: Results = checkedResults
    // Work outside of virtual time may explain any verdict but a valid one.
    let hint: String? = found.validity == .valid ? nil : run.hintOnNodes
    let mistakes: [String] = (run.mistakes + [hint].compactMap(\.self)).uniqued()
    let remarks: [Diagnostic] = run.notes.filter { !run.mistakes.contains($0.text) }
    let ofResults: [String] = noteOnSilence(found, recording) + noteOnDefault(found) + noteOnReproducibility
    let all: [Diagnostic] = notes + remarks + ofResults.map { Diagnostic.note(.remark, $0) }
    func explain(with reruns: (any Reruns)?) -> Explanation {
      var results: Results = found.explained(
        by: recording, reruns: reruns, mistakes: mistakes, known: search?.session.test.knownFailures ?? [])
      results = exactReplay?.stored.recalling(in: results) ?? results
      return Explanation(results: results, causes: results.briefCauses, notes: all)
    }
    let obvious: Results = search == nil ? found : found.withObviousCauses(in: recording, mistakes: mistakes)
    return (Explanation(results: obvious, notes: all), explain)
  }

  /// The same for a run that could not be carried out.
  private func examine(_ reason: String, _ recording: Recording) -> (
    Explanation, ((any Reruns)?) -> Explanation
  ) {
    // A failed start has no line on reproducibility, but a preemption may be its cause.
    let remarks: [String] =
      run.hasNotStarted ? noteOnReproducibility : reproducibility?.notes.map(\.text) ?? []
    let storm: String? = run.failure?.isStorm == true ? nil : recording.storm
    let whole: String = ([reason, storm].compactMap(\.self) + remarks).joined(separator: "\n")
    let first = Explanation(reason: whole, notes: run.evidence.warnings)
    func explain(with reruns: (any Reruns)?) -> Explanation {
      guard let abort = outcome?.abortSignature, !run.hasNotStarted else { return first }
      var explained: Explanation = first
      if let stored = exactReplay?.stored.causeOfAbort {
        explained.causes = [(abort, stored)]
        return explained
      }
      let (cause, circumstances, confirmations) = recording.cause(ofAbort: abort, reruns: reruns)
      func text(of sentences: [String]) -> String {
        ([cause?.line].compactMap(\.self) + sentences.flatMap(\.factLines)).joined(separator: "\n")
      }
      guard cause != nil || !circumstances.isEmpty else { return first }
      explained.causes = [(abort, text(of: circumstances))]
      explained.briefCause = text(of: circumstances.filter { !confirmations.contains($0) })
      return explained
    }
    return (first, explain)
  }

  private func write(_ explanation: Explanation, to files: PendingFiles) {
    output.showProgress("writing the HTML report")
    guard var results = explanation.results else {
      return files.write {
        $0.write(failure: explanation.reason, cause: explanation.causes.first?.text, of: files.recording)
      }
    }
    results.reproducibility = reproducibility?.json
    files.write {
      $0.write(results, of: files.recording, notes: explanation.notes.map(\.text), edn: request.writesEDN)
    }
  }

  /// The end of the log of a node that had stopped answering: an exception in one of its threads does not end it.
  private func noteOnSilence(_ results: Results?, _ recording: Recording) -> [String] {
    guard let results, results.validity != .valid, let node = results.clients?.silent?.nodes.first,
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

  /// A note if the transactions of a program have failed Maelstrom's default, because no consistency model was given.
  private func noteOnDefault(_ results: Results?) -> [String] {
    let hasPrograms: Bool = outcome?.plan.target.runsPrograms ?? !request.programs.bins.isEmpty
    let isCheckedForDefault: Bool = hasPrograms && !request.has(.consistencyModels)
    guard isCheckedForDefault, !request.hasFixedFlags, results?.workload.validity == .invalid,
      let checker = checker as? any TransactionChecker
    else { return [] }
    return [type(of: checker).noteOnDefault(run.history)]
  }
}
