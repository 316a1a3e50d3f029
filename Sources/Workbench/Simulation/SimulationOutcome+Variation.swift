import EddyCheckers
import EddyHistory
import EddyRun

extension SimulationOutcome {
  /// What could have been varied in this run of programs and was not, in words. A fault counts only if it was tested.
  package var notVaried: [String] {
    guard plan.target.runsPrograms, plan.options.suite == nil, !plan.options.isOneCommand else { return [] }
    // A learner cannot add faults to a challenge, and need not survive them.
    guard !ThisProgram.hasFixedFlags else { return [] }
    // A pause in place of a stall is too short to outlast a timeout.
    let hasPauses: Bool = plan.options.has(.pause) || run.hasTestedLongPause
    let faults: [FaultRecord] = run.testedFaults.filter { $0.fault != Fault.pause || hasPauses }
    let diskFaults: [String] = (plan.disks?.faultNames ?? []).filter { name in
      run.evidence.items.contains { $0.name == "--\(PlanOption.diskFaults.name) \(name)" && $0.count > 0 }
    }
    let killsLoseData: Bool = diskFaults.contains("lose") || diskFaults.contains("tear")
    let kinds: [Fault] = faults.map(\.fault) + (killsLoseData ? [.powerLoss] : [])
    var names: [String] = Swarm.allFaults.filter { !kinds.contains($0) }.map(\.rawValue)
    if kinds.contains(.recreate) { names.removeAll { $0 == Fault.stop.rawValue } }
    for fault in [Fault.recreate, .wipe, .dns] where plan.target.hasServices && !kinds.contains(fault) {
      names.append(fault.rawValue)
    }
    if !faults.contains(where: { $0.call != nil }) { names.append("faults at system calls") }
    names += RunCondition.table.filter { !$0.isSet(in: plan) || $0.effect?.count(self) == 0 }.compactMap(
      \.variation)
    if plan.target.hasServices {
      if !run.hasTestedLongPause { names.append("a long pause") }
      if !run.hasTestedLongOutage { names.append("a long outage") }
      if !run.hasTestedLastingFaults { names.append("failover") }
    }
    for (fault, name) in [("tear", "torn writes"), ("fail", "fsync errors"), ("full", "full disks")] {
      if !diskFaults.contains(fault) { names.append(name) }
    }
    return names
  }

  /// Adds whether the requested conditions took effect.
  package mutating func addEvidenceOfConditions() {
    for condition in RunCondition.all(in: plan) {
      let fault: OptionalFault = .condition(condition)
      guard let effect = condition.effect, !plan.options.optionalFaults.contains(fault) else { continue }
      // A seed takes only some of the sites, and a small program may have none of those.
      let isByChance: Bool =
        condition == .threadDelays && delays.hasSites && plan.conditions.delaySites == nil
      let reason: String =
        isByChance ? "no thread came to a site that the seed chose" : effect.reasonForNone(plan)
      add(
        Evidence.Item(
          option: fault.option.name, count: effect.count(self), need: isByChance ? .sweep : .run,
          ifNever: "--\(fault.option.name) had no effect: \(reason)."))
    }
    // Otherwise the evidence or the line `Never varied:` says so.
    guard delays.hasSites || plan.options.nodes.count == 1 && areDelaysOptional,
      !delays.unvariedPrograms.isEmpty
    else { return }
    let names: String = delays.unvariedPrograms.sorted().map { $0.visible(limit: 60) }.enumerated(limit: 4)
    reproducibility?.add(
      remark: "threads were not delayed in \(names): \(RunCondition.delayRequirement)", about: "no sites")
  }

  /// Notes that this run replaces one that could not go on with its delays.
  package mutating func noteSkippedDelays(because reason: String, after abandoned: SimulationOutcome?) {
    reproducibility?.add(
      remark: "the run started over without thread delays, because \(reason)", about: "skipped delays")
    let hadFailure: Bool =
      abandoned.map { $0.run.testRecord.hasFailure || !$0.results.anomalies.isEmpty } ?? false
    guard !areDelaysOptional || hadFailure else { return }
    let name: String = PlanOption.delayThreads.name
    let failure: String = hadFailure ? " Before that, a check had failed." : ""
    let text: String =
      "--\(name) was skipped: \(reason).\(failure) A replay asks for no delays, so it can be Valid."
    add(Evidence.Item(option: name, count: 0, need: hadFailure ? .everyRun : .run, ifNever: text))
  }

  private var areDelaysOptional: Bool { plan.options.optionalFaults.contains(.condition(.threadDelays)) }
}

extension TestRecord {
  fileprivate var hasFailure: Bool {
    commands.contains { $0.failure != nil }
      || observations.contains {
        if case .assertion(let assertion) = $0.kind { assertion.fails } else { false }
      }
  }
}
