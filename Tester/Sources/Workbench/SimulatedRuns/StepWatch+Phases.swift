import EddyRun
import EddySimulation
import EddyTiming

extension StepWatch {
  /// In the order of their numbers.
  private static let phases: [TestRun.Phase] = [
    .initializing, .setup, .running, .draining, .liveness, .recovering, .final,
  ]

  /// A watch that names the phase of the run in which a step does not end.
  convenience init(_ options: TestOptions, limit: Limit?) {
    self.init(seed: options.seed, names: options.nodes, phases: Self.phases.map(\.name), limit: limit)
  }

  /// Notes that a run goes on to its next event, or is over.
  func advance(in phase: TestRun.Phase, at now: Instant) {
    // Every event comes here, and a search of `phases` would compare failures.
    let number: Int? =
      switch phase {
      case .initializing: 0
      case .setup: 1
      case .running: 2
      case .draining: 3
      case .liveness: 4
      case .recovering: 5
      case .final: 6
      case .finished, .failed: nil
      }
    advance(inPhase: number, at: now)
  }
}
