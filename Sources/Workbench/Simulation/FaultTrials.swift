public import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyRun
import EddyTiming

/// Repeats a failed run without some of its faults, or with messages that were lost, to find out which of them its
/// anomalies need.
///
/// A run in virtual time from the same seed differs from the first one only by these changes and their effects. Trials
/// take time, so there is a budget, which is counted in messages: the same run has the same trials on every machine.
public final class FaultTrials {
  /// The messages of all trials of a run, unless another number is given: some seconds of processor time.
  public static let budget = 200_000

  /// The number of runs that the budget of a self-driven test has room for, up to ten times the usual one. It is enough
  /// to find one fault among a hundred.
  private static let selfDrivenTrials = 15
  /// A rerun may come to more faults than the first run. This many further numbers are skipped.
  private static let furtherFaults = 2_000
  /// How far a fault that waits for an event may move in a rerun, and still count as the same fault.
  private static let tolerance = Duration.milliseconds(250)
  /// Up to this many faults must start at the same system calls as in the first run. Of many, some always meet other calls.
  private static let mostExactFaults = 2

  private let outcome: SimulationOutcome
  private let conditions: [RunCondition]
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
  /// The conditions that a `RunVariant` can remove, in words.
  package var conditionNames: [String] { conditions.map(\.name) }

  /// - Parameters:
  ///   - outcome: The outcome of the failed run.
  ///   - limit: The budget, in messages.
  ///   - carryOut: Carries out a plan.
  public init(
    of outcome: SimulationOutcome, within limit: Int = budget,
    carryOut: @escaping (SimulationPlan) -> SimulationOutcome?
  ) {
    self.outcome = outcome
    conditions = RunCondition.all(in: outcome.plan)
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
    essentialResults(of: Change(faults: faults))
  }

  /// The results of a variant of the run; nil if they are not known, or if the rerun had a fault that the variant has not.
  package func results(of variant: RunVariant) -> Results? { essentialResults(of: Change(variant: variant)) }

  private func essentialResults(of change: Change) -> Results? {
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
    let trial = carryOut(change.variant.map { plan(of: $0) } ?? plan(with: change))
    let cost = trial?.cost ?? longest
    spent += cost
    longest = max(longest, cost)
    var results = trial.flatMap { $0.failure == nil ? $0.results : nil }
    if let trial, let variant = change.variant, !hasOnlyFaults(of: variant, trial) { results = nil }
    known[change] = .some(results)
    return results
  }

  private var isRepeatable: Bool { outcome.failure == nil && outcome.reproducibility?.isCertain ?? true }

  /// Faults that wait for events can change when earlier faults are left out. Such a rerun proves nothing.
  private func hasOnlyFaults(of variant: RunVariant, _ trial: SimulationOutcome) -> Bool {
    let all = outcome.run.history.faults
    let kept: [(FaultInterval, Int?)] = zip(all.indices, outcome.run.faultNumbers).compactMap {
      index, number in
      variant.faults.contains(index) ? (all[index], number) : nil
    }
    // The faults of rules are numbered as they start. Any other number names one fault, however long that has waited.
    let areNumbersStable = !outcome.plan.options.script.contains { $0.isTriggered }
    for (fault, number) in zip(trial.run.history.faults, trial.run.faultNumbers) where number != nil {
      let window = (fault.start - Self.tolerance)...(fault.start + Self.tolerance)
      let isKept = kept.contains { (original: FaultInterval, originalNumber: Int?) -> Bool in
        var record = fault.record
        if kept.count > Self.mostExactFaults { record.call = original.record.call }
        guard record == original.record else { return false }
        return window.contains(original.start) || (areNumbersStable && number == originalNumber)
      }
      if !isKept { return false }
    }
    return true
  }

  private func plan(of variant: RunVariant) -> SimulationPlan {
    var plan = outcome.plan
    let numbers = outcome.run.faultNumbers
    let kept: [Int] = numbers.indices.filter { variant.faults.contains($0) }.compactMap { numbers[$0] }
    let end: Int = outcome.run.startedFaultCount + Self.furtherFaults
    plan.options.skippedFaults.formUnion(Set(0..<end).subtracting(kept))
    for index in conditions.indices where variant.removedConditions.contains(index) {
      conditions[index].remove(&plan.conditions)
    }
    return variant.keepsPower ? plan.keepingPower : plan
  }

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
  /// If set, it describes the whole trial.
  var variant: RunVariant?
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
