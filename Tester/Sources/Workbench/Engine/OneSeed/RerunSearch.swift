import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyRunner
import EddySimulatedRuns
import EddySweeps

/// The reruns that explain a failed run, with their progress on the console.
final class RerunSearch {
  let outcome: SimulationOutcome
  let session: SimulationSession
  let observer: any TestObserver

  init(outcome: SimulationOutcome, session: SimulationSession, observer: any TestObserver) {
    self.outcome = outcome
    self.session = session
    self.observer = observer
  }

  /// Returns the results of `explain`, and notes on what has kept it from an answer.
  ///
  /// - Parameter willRerun: Called before the first rerun, unless this process is a job, whose output nobody watches.
  func run<Found>(willRerun: @escaping () -> Void, explain: (FaultTrials) -> Found) -> (
    Found, notes: [String]
  ) {
    let request: TestRequest = session.request
    let trials = session.runner.trials(of: outcome)
    let pool = RerunPool(session.runner, jobs: session.request.jobCount)
    var progress = ProgressLine(observer, isQuiet: request.logs.quiet)
    var count: Int = 0
    var unanswered: Int = 0
    trials.execute = { [self] (tasks: [RerunTask]) -> [UInt8]? in
      if count == 0 {
        if !request.isJob { willRerun() }
        announce()
      }
      count += 1
      if request.isJob { return observer.timing { tasks[0].run() } }
      let bytes: [UInt8]? = pool.execute(tasks) {
        progress.update("explaining: rerun \(count)")
        return !session.isSearchInterrupted
      }
      if bytes == nil { unanswered += 1 }
      return bytes
    }
    defer { trials.execute = nil }
    let results: Found = explain(trials)
    guard let reason = obstacle(to: trials, unanswered: unanswered) else { return (results, []) }
    return (results, ["Some faults in the explanation may be unrelated: \(reason)."])
  }

  /// Only reruns of programs take long enough to be announced.
  private func announce() {
    guard session.hasPrograms, !session.isSearchInterrupted else { return }
    if observer.isTerminal || !session.showsBriefly && session.request.challenge == nil {
      let advice: String = outcome.plan.options.advice(onFlags: " or --no-reruns")
      observer.print(
        "Rerunning without some of the faults and conditions, to find the cause. Ctrl-C\(advice) skips this.")
    }
    let explanation: String =
      outcome.decisiveFailure?.description ?? outcome.results.summary.explanation ?? "The run is not valid."
    observer.handle(.stage(.repeating(.init(explanation: explanation, command: outcome.plan.command))))
  }

  private func obstacle(to trials: FaultTrials, unanswered: Int) -> String? {
    if unanswered > 0 {
      if session.interruption.isOutOfTime { return "--budget left no time for more reruns" }
      guard let signal = session.interruption.signal else { return "\(unanswered.counted("rerun")) crashed" }
      return "the reruns were interrupted by signal \(signal)"
    }
    guard trials.isCutShort else { return nil }
    return trials.count == 0
      ? "this run is too large to rerun without each of them"
      : "Eddy stopped after \(trials.count.counted("rerun")), the limit for a run of this size"
  }
}
