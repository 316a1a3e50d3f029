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

  let observer: any TestObserver
  let request: TestRequest
  /// Of a run that fails. Others are always shown in full.
  var detail: Detail = .full
  /// Whether it is one seed of a sweep, which prints its own table, page and verdict.
  var isOfSweep: Bool = false
  var hasPage: Bool = true
  /// An abort after a broken Raft rule. The full form has it in a note.
  var laterAbort: FailureEvidence?

  init(_ observer: any TestObserver, _ request: TestRequest) {
    (self.observer, self.request) = (observer, request)
    if request.challenge != nil, !logs.verbose { detail = .brief }
  }

  private var logs: LogOptions { request.logs }

  func showProgress(_ text: String) { if !logs.quiet { observer.show(text) } }

  private func isBrief(_ found: RunConclusion.Explanation) -> Bool {
    detail != .full && (found.results?.validity ?? .invalid) == .invalid
  }

  /// - Parameter omissions: Sentences on what the recording lacks.
  func showFailures(_ found: RunConclusion.Explanation, _ ending: RunConclusion.Ending, omissions: [String]) {
    observer.clear()
    if isBrief(found), detail == .onlyCauses { return }
    guard var results = found.results else {
      let isAborted: Bool = if case .aborted = ending { true } else { false }
      observer.print(isAborted ? FailureEvidence(of: [], text: found.reason).consoleText : found.reason)
      for warning in found.notes { observer.print(warning) }
      return
    }
    guard !isBrief(found) else {
      for evidence in results.failureEvidence { observer.report(evidence.consoleText) }
      if let laterAbort { observer.report(laterAbort.consoleText) }
      for warning in results.warnings { observer.report(warning) }
      return
    }
    if isOfSweep { results.checks = [] }
    let notes: [Diagnostic] = omissions.map { Diagnostic.note(.partialRecording, $0) } + found.notes
    // The verdict of a sweep quotes what is unclear.
    for line in results.report(
      notes: notes, isVerbose: logs.verbose, hasPage: hasPage, hasSuspicions: !isOfSweep)
    {
      observer.report(line)
    }
  }

  /// - Parameters:
  ///   - shown: What was shown before the reruns; nil if there were none.
  ///   - ownNotes: Those of its notes that a sweep does not show.
  func showCauses(
    _ found: RunConclusion.Explanation, after shown: RunConclusion.Explanation?, ownNotes: [String],
    searchNotes: [String]
  ) {
    observer.clear()
    if let results = found.results, !isBrief(found) {
      guard let earlier = shown?.results else { return }
      for line in results.explanationLines(after: earlier, notes: searchNotes) { observer.report(line) }
      return
    }
    let notes: [String] = (ownNotes + searchNotes).flatMap { Diagnostic.note(.remark, $0).block }
    let brief: String? = isBrief(found) ? found.briefCause : nil
    let causes: [String] = brief.map { [$0] } ?? found.causes.map(\.text).uniqued()
    for line in causes.flatMap(\.causeLines) + notes { observer.report(line) }
  }

  func showEnd(
    of found: RunConclusion.Explanation, steps: [String], reproducibility: Reproducibility?,
    page: ReportOutcome,
    notes: [String]
  ) {
    observer.clear()
    for line in steps { observer.report(line) }
    if logs.verbose, let dependencies = reproducibility?.dependencies {
      observer.report("depends on: \(dependencies)")
    }
    if let reproducibility { observer.report("reproducible: \(reproducibility)") }
    if case .written = page, isOfSweep { return }
    if found.results == nil {
      observer.print(page.announce(in: request.store))
    } else {
      observer.report(page.announce(in: request.store))
    }
    for line in notes { observer.report(line) }
    guard let results = found.results, !isOfSweep else { return }
    // A challenge that is not solved says so itself.
    if request.challenge == nil || results.validity != .invalid { observer.report(results.verdictLine) }
  }
}
