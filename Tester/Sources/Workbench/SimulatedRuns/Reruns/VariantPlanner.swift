import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyRun
import EddyTiming

/// Turns the variants of a failed run into plans, and tells whether a rerun was the variant that was asked for.
final class VariantPlanner {
  /// A rerun may come to more faults than the first run, so further numbers are skipped, up to a multiple of this.
  static let faultBlock: Int = 5_000
  /// How far a fault that waits for an event may move in a rerun, and still count as the same fault.
  private static let tolerance = Duration.milliseconds(250)
  /// Up to this many faults must start at the same system calls as in the first run. Of many, some always meet other calls.
  private static let mostExactFaults = 2

  private let outcome: SimulationOutcome
  let conditions: [RunCondition]

  init(_ outcome: SimulationOutcome) {
    self.outcome = outcome
    conditions = RunCondition.all(in: outcome.plan).filter {
      $0 != .threadDelays || outcome.delays.hasCodeSites || outcome.delaySiteCount > 0
    }
  }

  /// Whether a rerun of ``plan(of:)`` proves anything about the variant.
  func isEvidence(_ trial: SimulationOutcome, for variant: RunVariant) -> Bool {
    if variant.delayProbe != nil { return true }
    let hasLostDelays: Bool = trial.plan.conditions.delaySites == [] && plan(of: variant).delays != nil
    // An abort may come before the anomaly that is sought.
    let mayAbort: Bool = outcome.failure != nil || variant.delaySites != nil
    return (trial.failure == nil || mayAbort) && !hasLostDelays
      && (variant.allowsNewFaults || hasOnlyFaults(of: variant, trial))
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

  func plan(of variant: RunVariant) -> SimulationPlan {
    var plan = outcome.plan
    plan.options.skippedFaults.formUnion(skippedFaults(in: variant))
    plan.options.messageChanges.deliveries.formUnion(variant.deliveries)
    for index in conditions.indices where variant.removedConditions.contains(index) {
      if conditions[index] != .threadDelays || variant.delaySites == nil { conditions[index].remove(&plan) }
    }
    if let length = variant.delayLength { plan.conditions.delayLength = Double(length) / 1_000 }
    if let limit = variant.longestDelay { plan.conditions.longestDelay = Double(limit) / 1_000 }
    plan.conditions.delayProbe = variant.delayProbe.map {
      DelayProbe(site: outcome.delays.sites[$0.site], count: $0.count)
    }
    if let kept = variant.delaySites {
      // No site has the ID 0. Unlike `none`, it keeps the breakpoints and the CPUs of Go.
      plan.conditions.delaySites = kept.isEmpty ? [0] : Set(kept.map { outcome.delays.sites[$0] })
    }
    if !variant.keptWrites.isEmpty { plan = plan.keeping(variant.keptWrites) }
    if variant.keepsContainers { plan = plan.keepingContainers }
    guard let timing = variant.timing else { return plan }
    return plan.withOtherTiming(
      timing.number, from: timing.fault.map { outcome.run.history.faults[$0].start })
  }

  func flags(of variant: RunVariant) -> String? {
    guard !outcome.plan.options.hasFixedFlags, variant.timing == nil, variant.removedConditions.isEmpty,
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
    if variant.delayLength != nil {
      values.append((.delayLength, PlanOption.delayLength.text(plan(of: variant))))
    }
    if variant.longestDelay != nil { values.append((.maxDelay, PlanOption.maxDelay.text(plan(of: variant)))) }
    var words: [String] = values.compactMap { option, text in
      text.map { "--\(option.name) \($0.shellQuoted)" }
    }
    if variant.keepsContainers { words.append("--\(PlanOption.keepContainers.name)") }
    return words.isEmpty ? nil : words.joined(separator: " ")
  }
}
