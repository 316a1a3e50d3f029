import EddyCheckers
import EddyHistory
import EddyReport
package import EddyRun
import EddyServices
package import EddySimulation
import EddyStore

/// Searches for a smaller run that has the same failure as a given run.
package struct FailureShrinker {
  /// What a rerun of the shrunk run has shown in which power losses discard no writes.
  package enum PowerLossFinding: Equatable {
    /// The shrunk run has no power loss.
    case absent
    /// The rerun passes, so the failure needs what the disks lose.
    case needed
    case sameFailure
    /// The rerun has another failure; nil if it traps.
    case otherFailure(Symptom?)
  }

  /// What the failure of the original needs, and so a shrunk run keeps.
  private enum Need { case anyFault, powerLoss }

  private let runner: Runner
  private let original: SimulationOutcome
  /// The causes of the original's anomalies, the first one first.
  private let causes: [AnomalyCause]
  private let failures: Set<FailureSignature>
  /// Why the original traps in a built-in node; nil if it does not.
  private let trapReason: String?

  package init(_ original: SimulationOutcome, _ runner: Runner) {
    self.original = original
    self.runner = runner
    causes = Self.causes(of: original)
    failures = Self.decisiveFailures(of: original)
    trapReason = runner.trap(of: original.plan)?.reason
  }

  /// Returns the smallest plan that was found.
  ///
  /// - Parameter attempt: Calls its argument, which runs one candidate and returns its outcome if it has the same failure.
  ///   It may return nil without the call, to end the search early.
  package func shrink(attempt: @escaping (() -> SimulationOutcome?) -> SimulationOutcome?) -> SimulationPlan {
    let need = findNeed()
    // A run of programs takes tens of times as long.
    var shrinker = Shrinker(attempts: runner.target.kind == .builtIn ? 2_000 : 400) { plan in
      attempt { reproduce(plan, with: need) } != nil
    }
    shrinker.hasLoad = runner.target.project?.test.composition.templates.isEmpty != true
    for (interval, number) in zip(original.run.history.faults, original.run.faultNumbers) {
      guard let number, interval.fault == Fault.upgrade || interval.fault == Fault.rollback else { continue }
      shrinker.rolloutSteps.append(number)
    }
    return shrinker.shrink(original.plan)
  }

  /// Whether a run fails in the same way and for the same cause as the original.
  package func hasSameFailure(_ candidate: SimulationOutcome) -> Bool {
    guard candidate.symptom == original.symptom, Self.decisiveFailures(of: candidate) == failures else {
      return false
    }
    let others = Self.causes(of: candidate)
    return (causes.first.map(others.contains) ?? true) && others.allSatisfy(causes.contains)
  }

  /// Tests whether the failure of a shrunk plan needs its power losses. Returns nil if the original has none that
  /// can lose writes, or traps.
  package func examinePowerLoss(of plan: SimulationPlan) -> PowerLossFinding? {
    guard original.plan.options.has(.powerLoss), original.plan.losesPower, trapReason == nil else {
      return nil
    }
    guard plan.losesPower else { return .absent }
    let milder = plan.keepingPower
    guard runner.trap(of: milder) == nil, let outcome = try? runner.run(milder) else {
      return .otherFailure(nil)
    }
    guard let symptom = outcome.symptom else { return .needed }
    return hasSameFailure(outcome) ? .sameFailure : .otherFailure(symptom)
  }

  /// The outcome of a plan if it has the same failure. A fork runs the plan first, because it may trap.
  private func reproduce(_ plan: SimulationPlan) -> SimulationOutcome? {
    var settings = RunSettings()
    switch runner.inFork({ (try? runner.run(plan)).map(hasSameFailure) == true ? 1 : 0 }) {
    case nil, .exited(1): break
    case .trapped(let trap) where trap.reason == trapReason: settings.trap = trap
    case .exited, .trapped, .crashed: return nil
    }
    return (try? runner.run(plan, settings)).flatMap { hasSameFailure($0) ? $0 : nil }
  }

  /// The faults without which the original does not have its failure; nil if it needs none.
  private func findNeed() -> Need? {
    guard Self.hasFault(original) else { return nil }
    if original.plan.losesPower, reproduce(original.plan.keepingPower) == nil { return .powerLoss }
    return reproduce(original.plan.withoutFaults) == nil ? .anyFault : nil
  }

  /// The outcome of a plan if it has the same failure, and still has the faults that the original needs.
  private func reproduce(_ plan: SimulationPlan, with need: Need?) -> SimulationOutcome? {
    guard let need else { return reproduce(plan) }
    guard need == .powerLoss ? plan.losesPower : plan != plan.withoutFaults, let outcome = reproduce(plan),
      Self.hasFault(outcome)
    else { return nil }
    // A test command can fail with the same words for another cause, such as a run that is too short for it. The causes of a
    // workload's anomalies have been compared already.
    guard outcome.results.clients == nil else { return outcome }
    return reproduce(need == .powerLoss ? plan.keepingPower : plan.withoutFaults) == nil ? outcome : nil
  }

  /// The failures without those that only accompany an abort or a broken Raft rule.
  private static func decisiveFailures(of outcome: SimulationOutcome) -> Set<FailureSignature> {
    let names: [String] = outcome.symptom?.names ?? []
    return Set(outcome.signatures.filter { names.contains($0.name) })
  }

  private static func hasFault(_ outcome: SimulationOutcome) -> Bool {
    outcome.run.effectiveFaultCount > 0
      || outcome.results.evidence.items.contains { $0.name.hasPrefix("--disk-faults") && $0.count > 0 }
  }

  private static func causes(of outcome: SimulationOutcome) -> [AnomalyCause] {
    outcome.results.causes(by: Recording(outcome.run, log: outcome.log))
  }
}
