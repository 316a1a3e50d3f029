package import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyRun
import EddyTiming
import EddyWire

/// Repeats a failed run without some of its faults, or with messages that were lost, to find out which of them its
/// anomalies need.
///
/// A run in virtual time from the same seed differs from the first one only by these changes and their effects. Trials
/// take time, so there is a budget, which is counted in messages: the same run has the same trials on every machine.
package final class FaultTrials {
  /// The messages of all trials of a run, unless another number is given: some seconds of processor time.
  package static let budget = 200_000

  private enum Experiment: Hashable {
    case variant(RunVariant)
    /// Another plan, by the arguments that replay it. Thousands of whole plans would take too much memory.
    case plan([String])
  }

  /// Empty if the rerun proves nothing.
  private struct Answer {
    var rerun: Rerun?
  }

  private let outcome: SimulationOutcome
  private let planner: VariantPlanner
  private let carryOut: (SimulationPlan) -> SimulationOutcome?
  private var remaining: RerunBudget
  private var answers: [Experiment: Answer] = [:]
  private var taskIDs: [Experiment: Int] = [:]
  /// Returns the bytes of the first task, or nil if it has failed. It may start the others early.
  package var execute: (([RerunTask]) -> [UInt8]?)?
  /// Whether a trial was left out because it would have exceeded the budget.
  package var isCutShort: Bool { remaining.isCutShort }
  /// The number of trials so far.
  package var count: Int { answers.count }

  /// - Parameters:
  ///   - outcome: The outcome of the failed run.
  ///   - limit: The budget, in messages.
  ///   - carryOut: Carries out a plan.
  package init(
    of outcome: SimulationOutcome, within limit: Int = budget,
    carryOut: @escaping (SimulationPlan) -> SimulationOutcome?
  ) {
    self.outcome = outcome
    self.carryOut = carryOut
    planner = VariantPlanner(outcome)
    remaining = RerunBudget(for: outcome, limit: limit)
  }

  /// Runs a plan that need not resemble the failed run's. Returns nil if that run has not ended.
  ///
  /// - Parameter summary: What to keep of the outcome. It must be the same function for all plans.
  package func rerun(_ plan: SimulationPlan, summary: @escaping (SimulationOutcome) -> Rerun) -> Rerun? {
    let experiment: Experiment = .plan(plan.arguments)
    return answer(to: experiment, for: .shrinking) {
      runFirst(of: [task(experiment, plan: { plan }, summary: summary)])
    }?.rerun
  }

  /// Runs an experiment at most once; nil if it is not allowed.
  private func answer(
    to experiment: Experiment, for purpose: RerunBudget.Purpose, run: () -> (Answer, cost: Int?)
  ) -> Answer? {
    if let known = answers[experiment] { return known }
    // A variant says nothing about a run that cannot be replayed. A smaller run is evidence by itself.
    guard outcome.reproducibility?.isCertain ?? true || purpose == .shrinking, remaining.admits(purpose)
    else {
      return nil
    }
    let (answer, cost) = run()
    remaining.spend(cost, on: purpose)
    answers[experiment] = answer
    return answer
  }

  /// - Parameter summary: What to send back of the outcome; nil if it proves nothing.
  private func task(
    _ experiment: Experiment, plan: @escaping () -> SimulationPlan,
    summary: @escaping (SimulationOutcome) -> Rerun?
  ) -> RerunTask {
    let id: Int = taskIDs[experiment] ?? taskIDs.count
    taskIDs[experiment] = id
    return RerunTask(id: id) { [carryOut] in
      let trial: SimulationOutcome? = carryOut(plan())
      var reply = JSONObject()
      reply["cost"] = trial.map { JSONValue.integer($0.cost) }
      reply["rerun"] = trial.flatMap(summary)?.json
      return Array(JSONValue.object(reply).description.utf8)
    }
  }

  private func runFirst(of tasks: [RerunTask]) -> (Answer, cost: Int?) {
    let bytes: [UInt8]? = if let execute { execute(tasks) } else { tasks[0].run() }
    let reply: JSONValue? = bytes.flatMap { try? JSONValue(parsing: String(decoding: $0, as: UTF8.self)) }
    return (Answer(rerun: reply?["rerun"].map(Rerun.init(json:))), reply?["cost"]?.integer)
  }
}

extension FaultTrials: Reruns {
  package var conditionNames: [String] { planner.conditions.map { $0.name(in: outcome.plan) } }

  package var diskCondition: Int? { planner.conditions.firstIndex(of: .diskErrors) }

  package var delays: DelaySummary {
    var summary = DelaySummary()
    let limit: Duration = outcome.plan.delays?.longest ?? DelayPlan.usualLimit
    summary.areLong = outcome.delays.sites.map(outcome.delays.longSites.contains)
    summary.limit = min(limit, outcome.plan.delays?.length ?? limit).nanoseconds / 1_000
    summary.isOfOneCommand = outcome.plan.options.isOneCommand
    return summary
  }

  package func flags(of variant: RunVariant) -> String? { planner.flags(of: variant) }

  /// Only the variants that are asked for count for the budget, so an explanation is the same with any number of jobs.
  package func rerun(_ variant: RunVariant, next: [RunVariant]) -> Rerun? {
    answer(to: .variant(variant), for: variant.purpose) {
      runFirst(
        of: ([variant] + next).uniqued().filter { answers[.variant($0)] == nil }.map(task(of:)))
    }?.rerun
  }

  private func task(of variant: RunVariant) -> RerunTask {
    task(.variant(variant)) { [unowned self] in
      var plan: SimulationPlan = planner.plan(of: variant)
      // The searches for all failures share this rerun, so it must not end at the first one.
      let awaited: [FailureSignature] = outcome.failure == nil ? outcome.results.signatures : []
      if !awaited.isEmpty { plan.conditions.awaitedFailures = Set(awaited) }
      return plan
    } summary: { [unowned self] (trial: SimulationOutcome) -> Rerun? in
      guard planner.isEvidence(trial, for: variant) else { return nil }
      let comparesLogs: Bool =
        variant.timing == nil && variant.keptWrites.isEmpty && variant.delaySites == nil
        && (outcome.results.clients == nil || outcome.results.assertions != nil)
      let log: [LogLine] = (comparesLogs ? trial.log : []).map {
        LogLine(time: Instant.zero + ($0.time - trial.run.origin), node: $0.node, text: $0.text)
      }
      var rerun = Rerun(trial.results, log: log)
      if let abort = trial.abortSignature { rerun.signatures.append(abort) }
      rerun.delayDescription = trial.delays.description(among: trial.plan.options.nodes)
      return rerun
    }
  }
}
