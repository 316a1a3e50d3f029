import EddyCheckers
import EddyHistory
import EddyRun
import EddySimulatedRuns

/// What one run prints: its failures, their causes, how to replay it, its page, and the verdict.
struct RunOutput {
  enum Detail {
    case full
    /// One example of each failure, and its cause.
    case brief
    /// A sweep has shown the failures, the notes and the warnings.
    case onlyCauses
  }

  let console: Console
  let store: String
  let logs: LogFlags
  /// Of a run that fails. Others are always shown in full.
  var detail: Detail = .full
  /// Whether it is one seed of a sweep, which prints its own table, page and verdict.
  var isOfSweep: Bool = false
  var hasPage: Bool = true
  /// An abort after a broken Raft rule. The full form has it in a note.
  var laterAbort: FailureEvidence?

  init(_ console: Console, store: String, logs: LogFlags) {
    (self.console, self.store, self.logs) = (console, store, logs)
    if ThisProgram.challenge != nil, !logs.verbose { detail = .brief }
  }

  func showProgress(_ text: String) { if !logs.quiet { console.show(text) } }

  private func isBrief(_ found: RunConclusion.Explanation) -> Bool {
    detail != .full && (found.results?.validity ?? .invalid) == .invalid
  }

  /// - Parameter omissions: Sentences on what the recording lacks.
  func showFailures(_ found: RunConclusion.Explanation, _ ending: RunConclusion.Ending, omissions: [String]) {
    console.clear()
    if isBrief(found), detail == .onlyCauses { return }
    guard var results = found.results else {
      let isAborted: Bool = if case .aborted = ending { true } else { false }
      console.print(isAborted ? FailureEvidence(of: [], text: found.reason).consoleText : found.reason)
      for warning in found.notes { console.print(warning) }
      return
    }
    guard !isBrief(found) else {
      for evidence in results.failureEvidence { console.report(evidence.consoleText) }
      if let laterAbort { console.report(laterAbort.consoleText) }
      for warning in results.warnings { console.report(warning) }
      return
    }
    if isOfSweep { results.checks = [] }
    let notes: [Diagnostic] = omissions.map { Diagnostic.note(.partialRecording, $0) } + found.notes
    // The verdict of a sweep quotes what is unclear.
    for line in results.report(
      notes: notes, isVerbose: logs.verbose, hasPage: hasPage, hasSuspicions: !isOfSweep)
    {
      console.report(line)
    }
  }

  /// - Parameters:
  ///   - shown: What was shown before the reruns; nil if there were none.
  ///   - ownNotes: Those of its notes that a sweep does not show.
  func showCauses(
    _ found: RunConclusion.Explanation, after shown: RunConclusion.Explanation?, ownNotes: [String],
    searchNotes: [String]
  ) {
    console.clear()
    if let results = found.results, !isBrief(found) {
      guard let earlier = shown?.results else { return }
      for line in results.explanationLines(after: earlier, notes: searchNotes) { console.report(line) }
      return
    }
    let notes: [String] = (ownNotes + searchNotes).flatMap { Diagnostic.note(.remark, $0).block }
    let brief: String? = isBrief(found) ? found.briefCause : nil
    let causes: [String] = brief.map { [$0] } ?? found.causes.map(\.text).uniqued()
    for line in causes.flatMap(\.causeLines) + notes { console.report(line) }
  }

  func showEnd(
    of found: RunConclusion.Explanation, steps: [String], reproducibility: Reproducibility?,
    page: PageOutcome,
    notes: [String]
  ) {
    console.clear()
    for line in steps { console.report(line) }
    if logs.verbose, let dependencies = reproducibility?.dependencies {
      console.report("depends on: \(dependencies)")
    }
    if let reproducibility { console.report("reproducible: \(reproducibility)") }
    if case .written = page, isOfSweep { return }
    if found.results == nil {
      console.print(page.announce(in: store))
    } else {
      console.report(page.announce(in: store))
    }
    for line in notes { console.report(line) }
    guard let results = found.results, !isOfSweep else { return }
    // A challenge that is not solved says so itself.
    if ThisProgram.challenge == nil || results.validity != .invalid { console.report(results.verdictLine) }
  }
}
