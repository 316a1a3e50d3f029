package import EddyCheckers
import EddyHistory
import EddyReport
package import EddyRun
import EddyServices
package import EddySimulatedRuns
import EddyStore

/// Searches for a smaller run that has the same failure as a given run.
package struct FailureShrinker {
  /// What the failure of the original needs, and so a shrunk run keeps. The most specific one comes first.
  private enum Need: CaseIterable {
    case powerLoss, anyFault

    /// The plan without it; nil if the plan does not have it.
    func control(for plan: SimulationPlan) -> SimulationPlan? {
      switch self {
      case .powerLoss: plan.losesPower ? plan.keepingPower : nil
      case .anyFault: plan == plan.withoutFaults ? nil : plan.withoutFaults
      }
    }
  }

  private let target: Target
  private let original: SimulationOutcome
  private let failure: Rerun
  private let trials: FaultTrials

  /// - Parameter original: It must have a symptom.
  package init(_ original: SimulationOutcome, of target: Target, trials: FaultTrials) {
    (self.original, self.target, self.trials) = (original, target, trials)
    failure = Rerun(candidate: original)
  }

  /// Returns the smallest plan that was found.
  ///
  /// - Parameter didFind: Called with each smaller run that has the failure.
  package func shrink(didFind: @escaping (Rerun.Candidate) -> Void) -> SimulationPlan {
    let need: Need? = Need.allCases.first { (need: Need) -> Bool in
      guard failure.candidate.hasFault, let control = need.control(for: original.plan) else { return false }
      return rerun(control)?.standsIn(for: failure) != true
    }
    // A run of programs takes tens of times as long.
    var shrinker = Shrinker(attempts: target.kind == .builtIn ? 2_000 : 400) { plan in
      guard let smaller = reproduce(plan, with: need) else { return false }
      didFind(smaller.candidate)
      return true
    }
    shrinker.originalOperations =
      original.run.progress.invoked + original.plan.options.skippedOperations.count
    shrinker.hasLoad = target.project?.test.composition.templates.isEmpty != true
    for (interval, number) in zip(original.run.history.faults, original.run.faultNumbers) {
      guard let number, interval.fault == Fault.upgrade || interval.fault == Fault.rollback else { continue }
      shrinker.rolloutSteps.append(number)
    }
    return shrinker.shrink(original.plan)
  }

  /// Returns the smallest plan that a short search finds. Its run need only have one of the original's failures.
  package func shrinkBriefly(didFind: @escaping (Rerun.Candidate) -> Void) -> SimulationPlan {
    var shrinker = Shrinker(attempts: 80) { plan in
      guard let smaller = rerun(plan), smaller.signatures.contains(where: failure.signatures.contains) else {
        return false
      }
      didFind(smaller.candidate)
      return true
    }
    shrinker.operationBudget = 30_000
    return shrinker.shrinkBriefly(original.plan)
  }

  private func rerun(_ plan: SimulationPlan) -> Rerun? { trials.rerun(plan, summary: Rerun.init(candidate:)) }

  /// The run of a plan if it has the same failure, and still has the faults that the original needs.
  private func reproduce(_ plan: SimulationPlan, with need: Need?) -> Rerun? {
    let control: SimulationPlan? = need?.control(for: plan)
    guard need == nil || control != nil, let smaller = rerun(plan), smaller.standsIn(for: failure) else {
      return nil
    }
    guard let control else { return smaller }
    guard smaller.candidate.hasFault else { return nil }
    // A test command can fail with the same words for another cause, such as a run that is too short for it. The causes of a
    // workload's anomalies have been compared already.
    return original.results.clients != nil || rerun(control)?.standsIn(for: failure) == false ? smaller : nil
  }
}

extension Rerun {
  /// A run as shrinking sees it.
  package init(candidate outcome: SimulationOutcome) {
    self.init(signatures: outcome.decisiveSignatures)
    guard !signatures.isEmpty else { return }
    candidate.causes = outcome.results.causes(by: Recording(outcome.run, log: outcome.log)).map { "\($0)" }
    candidate.hasFault =
      outcome.run.effectiveFaultCount > 0
      || outcome.results.evidence.items.contains { $0.name.hasPrefix("--disk-faults") && $0.count > 0 }
    (candidate.size, candidate.command) = (outcome.size, outcome.plan.command)
  }
}
