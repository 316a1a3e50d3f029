import EddyCheckers
import EddyHistory
import EddyReport
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns
import EddyStore

// Replays the runs of earlier versions, which stored less. A run of this version needs nothing in this file.

extension Replay {
  /// Whether the stored run started with shared Python bytecode.
  var sharesBytecode: Bool { inputs?.sharesBytecode == true }

  /// Adds the services of inactive profiles to the target of a run that had them without a flag.
  func withStoredServices(_ planner: Planner) -> Planner {
    guard let services = planner.target.project?.test.composition.services,
      !Set(plan.options.nodes).isSubset(of: services.map(\.name))
    else { return planner }
    return planner.addingInactiveServices() ?? planner
  }

  /// Whether a replay has the history and the exits of a run that was stored without its digest.
  func matchesWithoutDigest(_ outcome: SimulationOutcome) -> Bool {
    func outline(_ history: History, _ record: TestRecord) -> [String] {
      history.map { "\($0.time) \(OperationLog.line($0))" }
        + (record.commands + record.endedServices).map { "\($0.name) \($0.end) \($0.ending.digestText)" }
        + record.observations.map { observation in
          let fails = if case .assertion(let assertion) = observation.kind { assertion.fails } else { false }
          return "\(observation.node) \(observation.time) \(fails)"
        }
    }
    return outline(stored.recording.history, stored.recording.testRecord)
      == outline(outcome.run.history, outcome.run.testRecord.since(outcome.run.origin))
  }
}

extension StoredRun {
  /// The seeds that fit the story of a suite's run that was stored without the name of its fault. Nil to keep its seed.
  func seeds(withoutFaultName seed: UInt64, in baseline: SuiteBaseline, _ observer: any TestObserver)
    -> [Int]?
  {
    if let story = recording.testRecord.commands.compactMap(\.finding).first?.story {
      let found: [Int] = baseline.seeds(describedBy: story)
      return found.contains(Int(clamping: seed)) ? nil : found
    }
    guard seed > 0 else { return nil }
    let text: String =
      "an earlier version of Eddy stored this run without its fault. After an edit, seed \(seed) may select another."
    observer.print(.note(.replayDiffers, text))
    return nil
  }
}
