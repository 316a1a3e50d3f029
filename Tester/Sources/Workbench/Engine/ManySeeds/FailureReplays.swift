import EddyCheckers
import EddyHistory
import EddyReport
import EddyRun
import EddyStore
import EddySweeps
import EddyTiming

/// Replays the failing seeds of a sweep, to store their runs and add their causes to the sweep.
struct FailureReplays {
  /// How many of the stored runs are explained by reruns, which cost as much as several seeds each.
  private static let explainedRunLimit = 4

  let sweep: SeedSweep
  let session: SimulationSession
  let didStore: (_ seed: UInt64, _ directory: String) -> Void

  private var test: PreparedTest { session.test }
  private var request: TestRequest { session.request }
  private var observer: any TestObserver { session.observer }

  /// Sets the time at which `--budget` ends the replays.
  func hasTimeToReplay(_ seed: UInt64) -> Bool {
    guard let deadline = sweep.pace.deadline, let budget = request.sweep.budget else { return true }
    // The seeds have usually spent the whole budget. A run that starts must also have time to end.
    let grace: Int = max(budget.nanoseconds / 10, 10_000_000_000)
    session.interruption.deadline = deadline + Duration.nanoseconds(grace - sweep.pace.longest.nanoseconds)
    guard session.isSearchInterrupted, sweep.keptRuns[seed] == nil else { return true }
    observer.print(.warning(.runNotStored, "--budget leaves no time to replay seed \(seed)."))
    return false
  }

  /// Shows the run of the first seed that is not valid, and returns the verdict that it has now.
  func show(_ seed: UInt64) throws -> TestVerdict {
    if let run = sweep.keptRuns[seed] {
      try session.show(run)
      return run.failures.isEmpty ? .unknown : .invalid
    }
    // The cause of a shrunk run is not that of the seed's own run.
    let result: TestResult = try replay(seed, addsCauses: !request.shrinks) { try $0.runOnce($1) }
    if let directory = result.directory { didStore(seed, directory) }
    guard result.verdict == .valid else { return result.verdict }
    // A challenge takes --jobs too.
    let advice: String =
      "Try --jobs 1" + (request.hasFixedFlags ? "" : ", or find the source of nondeterminism with --verify")
    let text: String = """
      seed \(seed) failed in the sweep, but passed when it was replayed.
        The run depends on more than its seed, for example on files that concurrent runs share.
        \(advice).
      """
    observer.report(.warning(.failureNotReplayed, text))
    return .valid
  }

  /// Stores a run for each other failure in a table, without output.
  func storeOthers(in table: CheckTable, besides first: UInt64) {
    for (index, seed) in seedsToStore(for: table, besides: first).enumerated()
    where !session.isSearchInterrupted {
      // What has ended the process of a batch could end this one too.
      guard sweep.keptRuns[seed] == nil, !sweep.hasEndedProcess(seed) else { continue }
      let explains: Bool = index < Self.explainedRunLimit && test.hasReruns
      let action = explains ? "Explaining" : "Storing"
      if !request.logs.quiet {
        observer.progress("\(action) seed \(seed) for the sweep report.", isVerbose: request.logs.verbose)
      }
      do {
        let directory: RunDirectory? = try replay(seed) {
          try $0.storeQuietly($1, withReruns: explains)?.directory
        }
        if let directory { didStore(seed, directory.path) }
      } catch {
        observer.print(.warning(.runNotStored, "seed \(seed) was not stored: \(error)"))
      }
    }
  }

  /// Calls `body` with a session whose causes reach the sweep, even from a fork.
  private func replay<Value>(
    _ seed: UInt64, addsCauses: Bool = true, by body: (SimulationSession, SimulationPlan) throws -> Value
  ) throws -> Value {
    let mailbox = try ForkMailbox()
    var explaining: SimulationSession = session
    explaining.didExplain = { causes in
      for (failure, text) in causes where addsCauses {
        mailbox.send(.explained(seed: seed, failure: failure, cause: text))
      }
    }
    let value: Value = try body(explaining, test.plan(of: seed, among: sweep.plans(for: seed)))
    for message in mailbox.messages { sweep.add(message) }
    return value
  }

  /// The first seed of each failure in a table that is not known and can be replayed.
  private func seedsToStore(for table: CheckTable, besides first: UInt64) -> [UInt64] {
    guard !session.isSearchInterrupted else { return [] }
    let groups = table.failures.filter { !$0.isKnown && !$0.command.isEmpty }
    let firsts: [UInt64] = groups.map { $0.seeds[0] }
    let seeds = firsts.uniqued().filter { $0 != first }
    if seeds.count > Self.explainedRunLimit, test.hasReruns {
      observer.print(
        .note(
          .storedRunLimit,
          "Eddy explains only \(Self.explainedRunLimit) more runs, and stores up to \(SweepEnding.storedRunLimit). "
            + "Replay the other failures with their commands.")
      )
    }
    return Array(seeds.prefix(SweepEnding.storedRunLimit))
  }
}
