import EddyRun
package import EddySimulatedRuns

extension Runner {
  /// The engine for all experiments on a failed run. They need forks, such as a ``RerunPool``, if nodes may trap.
  package func trials(of outcome: SimulationOutcome) -> FaultTrials {
    FaultTrials(of: outcome) { [self, original = outcome.trap] (plan: SimulationPlan) -> SimulationOutcome? in
      guard let original else { return try? run(plan) }
      // Many reruns have the step that does not end, and each waits for the timeout.
      let timeout: Int = stepTimeout
      if original.reason == TrapGuard.endlessStep { stepTimeout = 1 }
      defer { stepTimeout = timeout }
      // A signature masks numbers, such as the line of another trap.
      let found: NodeCalls.Trap? = trap(of: plan)
      guard found == nil || found?.reason == original.reason else { return nil }
      return try? run(plan, RunSettings(trap: found))
    }
  }
}
