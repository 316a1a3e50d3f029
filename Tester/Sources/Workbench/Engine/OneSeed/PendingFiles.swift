import EddyHistory
import EddyReport
import EddyRun
import EddySimulatedRuns
import EddyStore

/// The files of a run that is being concluded. Those of a simulated run are written after its failures have been shown.
final class PendingFiles {
  private(set) var recording: Recording
  /// Console lines on the files.
  private(set) var lines: [String] = []
  private let conclusion: RunConclusion
  /// Nil if the run has no directory.
  private var files: RunFiles?
  private var hasRun: Bool = false

  init(of conclusion: RunConclusion) {
    self.conclusion = conclusion
    var files: RunFiles? = (try? conclusion.directory.get()).map {
      let text: String = conclusion.command.forPage(conclusion.outcome?.reproducibility)
      return RunFiles(of: conclusion.run, in: $0, command: text, facts: conclusion.facts)
    }
    files?.replay = conclusion.command.line
    if case .inMemory(let log, let states) = conclusion.records {
      recording =
        files?.recording(ifInMemory: conclusion.records)
        ?? Recording(conclusion.run, log: log, states: states)
    } else {
      guard let written = files?.writeRun(conclusion.records, history: conclusion.history) else {
        preconditionFailure("a run of real processes has its directory before it starts")
      }
      (recording, hasRun) = (written, true)
      conclusion.run.releaseMessages()
    }
    recording.simulationHint = conclusion.outcome?.simulationHint ?? []
    self.files = files
    if let error = files?.unreadableMessages {
      lines.append(Diagnostic.warning(.unreadableMessages, "the diagrams show no messages: \(error)").line)
    }
  }

  /// Calls `body` after writing the files of the run itself.
  func write(_ body: (inout RunFiles) -> Void) {
    guard var files = files.take(), let directory = try? conclusion.directory.get() else { return }
    if !hasRun {
      lines += conclusion.writeOwnFiles(&files, directory)
      _ = files.writeRun(conclusion.records)
      hasRun = true
    }
    body(&files)
    self.files = files
  }

  /// Writes the list of runs anew. Returns the path of the run's page, or the first error.
  func finish() -> ReportOutcome {
    switch conclusion.directory {
    case .failure(let error):
      return .failed(UnwrittenFiles.error(.runNotStored, "this run was not stored: \(error)"))
    case .success(let directory):
      var problem: StoreError? = files?.problem
      do throws(StoreError) { try StoreIndex.update(conclusion.request.store) } catch {
        problem = problem ?? error
      }
      guard let problem else { return .written("\(directory.path)/index.html") }
      return .failed(
        UnwrittenFiles.error(.incompleteFiles, "the files of this run are incomplete: \(problem)"))
    }
  }
}
