public import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyRun

/// Repeats a failed run without some of its faults, or with messages that were lost, to find out which of them its
/// anomalies need.
///
/// A run in virtual time from the same seed differs from the first one only by these changes and their effects. Trials
/// take time, so there is a budget, which is counted in messages: the same run has the same trials on every machine.
public final class FaultTrials {
  /// The messages of all trials of a run, unless another number is given: some seconds of processor time.
  public static let budget = 200_000

  /// The number of runs that the budget of a self-driven test has room for, up to ten times the usual one.
  private static let selfDrivenTrials = 5

  private let outcome: SimulationOutcome
  private let limit: Int
  private let carryOut: (SimulationPlan) -> SimulationOutcome?
  private var spent = 0
  /// The largest cost of a run so far, which is expected of the next one.
  private var longest: Int
  /// By the options that differ from the first run's.
  private var known: [Change: Results?] = [:]
  /// Whether a trial was left out because it would have exceeded the budget.
  public private(set) var isCutShort = false
  /// The number of trials so far.
  package var count: Int { known.count }

  /// - Parameters:
  ///   - outcome: The outcome of the failed run.
  ///   - limit: The budget, in messages.
  ///   - carryOut: Carries out a plan.
  public init(
    of outcome: SimulationOutcome, within limit: Int = budget,
    carryOut: @escaping (SimulationPlan) -> SimulationOutcome?
  ) {
    self.outcome = outcome
    // Only reruns tell which faults a self-driven test needs, so a few of them may take longer.
    let few = min(
      Self.selfDrivenTrials * outcome.cost, limit.multipliedReportingOverflow(by: 10).partialValue)
    self.limit = outcome.results.clients == nil ? max(limit, few) : limit
    self.carryOut = carryOut
    longest = outcome.cost
  }

  /// The results of the run without some of its faults; nil if they are not known: the run cannot be repeated exactly, the
  /// trial ended early, or the budget does not suffice.
  ///
  /// - Parameter faults: The numbers of the faults in the history, from 0 in the order of their starts.
  public func results(without faults: Set<Int>) -> Results? {
    let change = Change(faults: faults)
    let results = results(of: change, within: limit)
    if known[change] == nil, isRepeatable { isCutShort = true }
    return results
  }

  /// The results of the run with messages delivered that a partition or a random loss took; nil if they are not known.
  ///
  /// These trials stop at half of the budget, because their results are only an addition.
  ///
  /// - Parameter messages: The numbers of the messages.
  public func results(delivering messages: Set<Int>) -> Results? {
    results(of: Change(deliveries: messages), within: limit / 2)
  }

  private func results(of change: Change, within limit: Int) -> Results? {
    if let results = known[change] { return results }
    guard isRepeatable, spent + longest <= limit else { return nil }
    let trial = carryOut(plan(with: change))
    let cost = trial?.cost ?? longest
    spent += cost
    longest = max(longest, cost)
    let results = trial.flatMap { $0.failure == nil ? $0.results : nil }
    known[change] = .some(results)
    return results
  }

  private var isRepeatable: Bool { outcome.failure == nil && outcome.reproducibility?.isCertain ?? true }

  private func plan(with change: Change) -> SimulationPlan {
    var plan = outcome.plan
    plan.options.messageChanges.deliveries.formUnion(change.deliveries)
    let numbers = outcome.run.faultNumbers
    // Without its faults the run has other events, which would start new faults.
    if !numbers.isEmpty, numbers.indices.allSatisfy(change.faults.contains),
      plan.options.script.contains(where: \.isTriggered)
    {
      if plan.disks != nil { plan.giveDisks() }
      (plan.options.script, plan.options.faults) = ([], [])
    }
    plan.options.skippedFaults.formUnion(
      change.faults.filter(numbers.indices.contains).compactMap { numbers[$0] })
    return plan
  }
}

/// The difference of a trial from the first run: the faults left out, and the lost messages delivered.
private struct Change: Hashable {
  var faults: Set<Int> = []
  var deliveries: Set<Int> = []
}

extension SimulationOutcome {
  /// The cost of a run, in messages. The start of programs takes as long as some ten thousand messages, and a segment
  /// between their sockets as long as twenty.
  fileprivate var cost: Int {
    let network = run.network
    return network.journal.messageCount + 19 * network.transmissionCount
      + (reproducibility == nil ? 0 : 40_000)
  }
}
