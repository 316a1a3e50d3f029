import EddyHistory
import EddyRun
import EddyRunner
import EddyServices
import EddySimulation

// The swarm of a self-driven test.

extension Planner {
  /// The plan that replaces a swarm's if the timing that it chose has left a kind of fault without effect: the programs made too
  /// few system calls, or the test was too short. Nil if the run has failed, or if flags decide the timing or remove faults.
  func fallback(after outcome: SimulationOutcome) -> SimulationPlan? {
    var plan = outcome.plan
    let options = plan.options
    guard flags.simulation.isDrawn, options.isSelfDriven, outcome.failure == nil, outcome.symptom == nil,
      options.skippedFaults.isEmpty, options.faultLimit == Int.max
    else { return nil }
    let effective: [Fault] = outcome.run.testedFaults.map(\.fault)
    if flags.run.fault.isEmpty, !effective.contains(.recreate) {
      plan.options.script.removeAll { $0.fault == .recreate }
    }
    let missing: [Fault] = options.faults.filter { options.canHit($0) && !effective.contains($0) }
    if !isGiven(.atCalls), missing.contains(where: { options.startsAtCalls($0) }) {
      plan.options.callFaultChance = 0
      if !isGiven(.nemesis) {
        let faults: [Fault] = options.faults.map { $0 == .stall ? Fault.pause : $0 }
        plan.options.faults = faults.uniqued()
      }
    } else if !isGiven(.nemesisInterval), effective.isEmpty, !missing.isEmpty, options.hasLongFaults {
      plan.options.nemesisInterval = .seconds(1)
    }
    return plan == outcome.plan ? nil : plan
  }

  private func isGiven(_ option: PlanOption) -> Bool { texts[option.name] != nil }
}
