public import EddyCheckers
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
public final class FaultTrials {
  /// The messages of all trials of a run, unless another number is given: some seconds of processor time.
  public static let budget = 200_000

  /// The number of runs that the budget of a self-driven test has room for, up to ten times the usual one. It is enough
  /// to find one fault among a hundred.
  private static let selfDrivenTrials = 15
  /// A rerun may come to more faults than the first run, so further numbers are skipped, up to a multiple of this.
  static let faultBlock: Int = 5_000
  /// How far a fault that waits for an event may move in a rerun, and still count as the same fault.
  private static let tolerance = Duration.milliseconds(250)
  /// Up to this many faults must start at the same system calls as in the first run. Of many, some always meet other calls.
  private static let mostExactFaults = 2
  /// The most reruns with other timings. They do not count for the budget, because a cause without them is only a guess.
  private static let timingLimit: Int = 12
  /// The most reruns that keep writes. They have their own budget, because often only they can identify a file.
  private static let keepingLimit: Int = 10
  /// The same for reruns with fewer thread delays. It is enough to find four sites among a few hundred.
  private static let delayLimit: Int = 48

  private let outcome: SimulationOutcome
  private let conditions: [RunCondition]
  private let limit: Int
  /// What is left for the reruns that keep writes.
  private var keepingBudget: Int
  private var delayBudget: Int
  private let carryOut: (SimulationPlan) -> SimulationOutcome?
  private var spent = 0
  /// The largest cost of a run so far, which is expected of the next one.
  private var longest: Int
  private var knownResults: [RunVariant: Results?] = [:]
  private var known: [RunVariant: Rerun?] = [:]
  private var taskIDs: [RunVariant: Int] = [:]
  private var timingCount: Int = 0
  /// Returns the bytes of the first task, or nil if it has failed. It may start the others early.
  package var execute: (([RerunTask]) -> [UInt8]?)?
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
    conditions = RunCondition.all(in: outcome.plan).filter { $0 != .threadDelays || outcome.hasDelaySites }
    // Only reruns tell which faults a self-driven test needs, so a few of them may take longer.
    let few = min(
      Self.selfDrivenTrials * outcome.cost, limit.multipliedReportingOverflow(by: 10).partialValue)
    self.limit = outcome.results.clients == nil ? max(limit, few) : limit
    keepingBudget = Self.keepingLimit * min(outcome.cost, limit)
    delayBudget = Self.delayLimit * min(outcome.cost, limit)
    self.carryOut = carryOut
    longest = outcome.cost
  }

  /// The results of the run without some of its faults; nil if they are not known: the run cannot be repeated exactly, the
  /// trial ended early, or the budget does not suffice.
  ///
  /// - Parameter faults: The numbers of the faults in the history, from 0 in the order of their starts.
  public func results(without faults: Set<Int>) -> Results? {
    results(of: RunVariant(ofFaults: outcome.run.faultNumbers.count, without: faults))
  }

  /// The results of the run with messages delivered that a partition or a random loss took; nil if they are not known.
  ///
  /// These trials stop at half of the budget, because their results are only an addition.
  ///
  /// - Parameter messages: The numbers of the messages.
  public func results(delivering messages: Set<Int>) -> Results? {
    results(of: RunVariant(ofFaults: outcome.run.faultNumbers.count, delivering: messages))
  }

  private func results(of variant: RunVariant) -> Results? {
    if let results = knownResults[variant] { return results }
    guard admit(variant) else { return nil }
    let (trial, cost) = run(variant)
    spend(cost, on: variant)
    knownResults[variant] = .some(trial?.results)
    return trial?.results
  }

  private func admit(_ variant: RunVariant) -> Bool {
    guard outcome.reproducibility?.isCertain ?? true else { return false }
    if variant.delaySites != nil { return outcome.cost <= delayBudget }
    guard outcome.failure == nil else { return false }
    if variant.timing != nil { return timingCount < Self.timingLimit }
    if !variant.keptWrites.isEmpty { return outcome.cost <= keepingBudget }
    if !variant.deliveries.isEmpty { return spent + longest <= limit / 2 }
    if spent + longest <= limit { return true }
    if variant.removedConditions.isEmpty { isCutShort = true }
    return false
  }

  private func spend(_ cost: Int?, on variant: RunVariant) {
    if variant.delaySites != nil {
      delayBudget -= outcome.cost
    } else if variant.timing != nil {
      timingCount += 1
    } else if variant.keptWrites.isEmpty {
      spent += cost ?? longest
    } else {
      keepingBudget -= outcome.cost
    }
    longest = max(longest, cost ?? 0)
  }

  /// The trial is nil if it proves nothing.
  private func run(_ variant: RunVariant, until failures: [FailureSignature] = []) -> (
    trial: SimulationOutcome?, cost: Int?
  ) {
    var changed: SimulationPlan = plan(of: variant)
    if !failures.isEmpty { changed.conditions.awaitedFailures = Set(failures) }
    guard let trial = carryOut(changed) else { return (nil, nil) }
    let isUsable: Bool =
      (trial.failure == nil || variant.delaySites != nil)
      && (variant.allowsNewFaults || hasOnlyFaults(of: variant, trial))
    let hasLostDelays: Bool = changed.conditions.hasDelays && trial.plan.conditions.delaySites == []
    return (isUsable && !hasLostDelays ? trial : nil, trial.cost)
  }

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
        record.lookups = original.record.lookups
        record.signals = original.record.signals
        if kept.count > Self.mostExactFaults { record.call = original.record.call }
        guard record == original.record else { return false }
        return window.contains(original.start) || (areNumbersStable && number == originalNumber)
      }
      if !isKept { return false }
    }
    return true
  }

  /// The numbers of the faults that a variant leaves out.
  private func skippedFaults(in variant: RunVariant) -> Set<Int> {
    let numbers: [Int?] = outcome.run.faultNumbers
    let kept: [Int] = numbers.indices.filter { variant.faults.contains($0) }.compactMap { numbers[$0] }
    let options: TestOptions = outcome.plan.options
    let started: Int = outcome.run.startedFaultCount
    // A script whose faults have all started cannot cause any more.
    let isComplete: Bool =
      options.faults.isEmpty && options.longPause == nil && !options.script.contains(where: \.isTriggered)
      && options.script.map(\.fault) == outcome.run.history.faults.map(\.fault)
    let end: Int = isComplete ? started : (started / Self.faultBlock + 2) * Self.faultBlock
    return (variant.allowsNewFaults ? Set(numbers.compactMap(\.self)) : Set(0..<end)).subtracting(kept)
  }

  private func plan(of variant: RunVariant) -> SimulationPlan {
    var plan = outcome.plan
    plan.options.skippedFaults.formUnion(skippedFaults(in: variant))
    plan.options.messageChanges.deliveries.formUnion(variant.deliveries)
    for index in conditions.indices where variant.removedConditions.contains(index) {
      conditions[index].remove(&plan)
    }
    if let kept = variant.delaySites {
      plan.conditions.delaysThreads = true
      // No site has the ID 0. Unlike `none`, it keeps the breakpoints and the CPUs of Go.
      plan.conditions.delaySites = kept.isEmpty ? [0] : Set(kept.map { outcome.delays.sites[$0] })
    }
    if !variant.keptWrites.isEmpty { plan = plan.keeping(variant.keptWrites) }
    if variant.keepsContainers { plan = plan.keepingContainers }
    guard let timing = variant.timing else { return plan }
    return plan.withOtherTiming(
      timing.number, from: timing.fault.map { outcome.run.history.faults[$0].start })
  }
}

extension FaultTrials: Reruns {
  package var conditionNames: [String] { conditions.map { $0.name(in: outcome.plan) } }

  package var delaySiteCount: Int { outcome.delaySiteCount }

  package func flags(of variant: RunVariant) -> String? {
    guard !ThisProgram.hasFixedFlags, variant.timing == nil, variant.removedConditions.isEmpty,
      !variant.keptWrites.contains(where: { $0.file.contains(";") })
    else { return nil }
    var values: [(PlanOption, String?)] = [
      (.withoutFaults, PlanOption.text(of: skippedFaults(in: variant))),
      (.deliver, PlanOption.text(of: variant.deliveries)),
    ]
    values += variant.keptWrites.map { (.keepWrites, $0.text) }
    if variant.delaySites != nil {
      values.append((.delaySites, PlanOption.delaySites.text(plan(of: variant))))
    }
    var words: [String] = values.compactMap { option, text in
      text.map { "--\(option.name) \($0.shellQuoted)" }
    }
    if variant.keepsContainers { words.append("--\(PlanOption.keepContainers.name)") }
    return words.isEmpty ? nil : words.joined(separator: " ")
  }

  /// Only the variants that are asked for count for the budget, so an explanation is the same with any number of jobs.
  package func rerun(_ variant: RunVariant, next: [RunVariant]) -> Rerun? {
    if let rerun = known[variant] { return rerun }
    guard admit(variant) else { return nil }
    let tasks: [RerunTask] = ([variant] + next).uniqued().filter { known[$0] == nil }.map(task)
    let bytes: [UInt8]? = if let execute { execute(tasks) } else { tasks[0].run() }
    let reply: JSONValue? = bytes.flatMap { try? JSONValue(parsing: String(decoding: $0, as: UTF8.self)) }
    spend(reply?["cost"]?.integer, on: variant)
    let rerun: Rerun? = reply?["rerun"].map(Rerun.init(json:))
    known[variant] = .some(rerun)
    return rerun
  }

  private func task(of variant: RunVariant) -> RerunTask {
    let id: Int = taskIDs[variant] ?? taskIDs.count
    taskIDs[variant] = id
    return RerunTask(id: id) { [unowned self] in
      // The searches for all failures share this rerun, so it must not end at the first one.
      let (trial, cost) = run(variant, until: outcome.failure == nil ? outcome.results.signatures : [])
      var reply = JSONObject()
      reply["cost"] = cost.map(JSONValue.integer)
      if let trial {
        let comparesLogs: Bool =
          variant.timing == nil && variant.keptWrites.isEmpty && variant.delaySites == nil
          && (outcome.results.clients == nil || outcome.results.assertions != nil)
        let log: [LogLine] = (comparesLogs ? trial.log : []).map {
          LogLine(time: Instant.zero + ($0.time - trial.run.origin), node: $0.node, text: $0.text)
        }
        var rerun = Rerun(trial.results, log: log)
        if let abort = trial.abortSignature { rerun.signatures.append(abort) }
        rerun.siteNames = trial.delays.siteNames
        reply["rerun"] = rerun.json
      }
      return Array(JSONValue.object(reply).description.utf8)
    }
  }
}

/// A rerun that a fork of this process can carry out.
package struct RerunTask {
  package let id: Int
  package let run: () -> [UInt8]

  package init(id: Int, run: @escaping () -> [UInt8]) { (self.id, self.run) = (id, run) }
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
