import EddyCheckers
import EddyHistory
import EddyRun

extension SimulationOutcome {
  /// What could have been varied in this run of programs and was not, in words. A fault counts only if it was tested.
  package var notVaried: [String] {
    guard plan.target.runsPrograms, plan.options.suite == nil else { return [] }
    guard !plan.options.isOneCommand else {
      return delays.hasVaried || !run.testedFaults.isEmpty ? [] : [Evidence.everyOrder]
    }
    // A learner cannot add faults to a challenge, and need not survive them.
    guard !plan.options.hasFixedFlags else { return [] }
    let faults: [FaultRecord] = run.testedFaults
    var diskFaults: [String] = (plan.disks?.faultNames ?? []).filter { name in
      run.evidence.items.contains { $0.name == "--\(PlanOption.diskFaults.name) \(name)" && $0.count > 0 }
    }
    // A crash state tears writes without the flag.
    for case .loss(let changes, _) in run.disks.events.map(\.kind) where changes.contains(where: \.isTorn) {
      diskFaults.append("tear")
    }
    let killsLoseData: Bool = diskFaults.contains("lose") || diskFaults.contains("tear")
    let kinds: [Fault] =
      faults.map(\.fault) + (killsLoseData ? [.powerLoss] : []) + (delays.hasStalled ? [.stall] : [])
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
      guard condition != .threadDelays, let effect = condition.effect,
        !plan.options.optionalFaults.contains(fault)
      else { continue }
      add(
        Evidence.Item(
          option: fault.option.name, count: effect.count(self), need: .run,
          ifNever: "--\(fault.option.name) had no effect: \(effect.reasonForNone(plan))."))
    }
    if plan.options.faults.contains(.stall) { addEvidenceOfStalls() }
    if plan.delays?.hasCodeSites == true { addEvidenceOfDelays() }
  }

  private mutating func addEvidenceOfStalls() {
    guard !plan.options.optionalFaults.contains(.random(.stall)), plan.delays?.keptSites == nil else {
      return
    }
    let isRemoved: Bool = plan.options.faultLimit == 0
    let reason: String =
      isRemoved
      ? "--faults 0 allows none"
      : plan.options.canHit(.stall)
        ? "the seed chose no thread for it"
          + plan.options.advice(onFlags: ". Make the test longer, or raise --at-calls")
        : "every service is exempt from this fault"
    add(
      Evidence.Item(
        option: PlanOption.nemesis.name, value: Fault.stall.rawValue, count: delays.hasStalled ? 1 : 0,
        need: isRemoved ? .optional : .run,
        ifNever: "--nemesis stall had no effect: \(reason)."))
  }

  private mutating func addEvidenceOfDelays() {
    let names: String = delays.unvariedPrograms.sorted().map { $0.visible(limit: 60) }.enumerated(limit: 4)
    let lack: String =
      "threads were not delayed in \(names) between their system calls: \(RunCondition.delayRequirement)"
    let lacksAll: Bool = !delays.hasCodeSites && !names.isEmpty
    if !areDelaysOptional {
      let name: String = PlanOption.delayThreads.name
      // A seed takes only some of the sites, and a small program may have none of those.
      let need: Evidence.Need = lacksAll || plan.delays?.keptSites != nil ? .run : .sweep
      let reason: String = lacksAll ? lack : RunCondition.threadDelays.effect?.reasonForNone(plan) ?? ""
      let gap: String =
        "--\(name) had \(lacksAll && delaySiteCount > 0 ? "too little" : "no") effect: \(reason)."
      add(Evidence.Item(option: name, count: lacksAll ? 0 : delaySiteCount, need: need, ifNever: gap))
    }
    // Otherwise the evidence says so.
    guard !names.isEmpty, delays.hasCodeSites || areDelaysOptional else { return }
    reproducibility?.add(remark: lack, about: "no sites")
  }

  /// Notes that this run replaces one that could not go on with its delays.
  package mutating func noteSkippedDelays(because reason: String, after abandoned: SimulationOutcome?) {
    reproducibility?.add(
      remark: "the run started over without thread delays, because \(reason)", about: "skipped delays")
    let hadFailure: Bool =
      abandoned.map { $0.run.testRecord.hasFailure || !$0.results.anomalies.isEmpty } ?? false
    let hadStalls: Bool =
      abandoned?.plan.delays?.needsCalls == true && !plan.options.optionalFaults.contains(.random(.stall))
    let hadDelays: Bool = plan.conditions.delaysThreads && !areDelaysOptional
    guard hadStalls || hadDelays || hadFailure else { return }
    let name: String = (hadStalls ? PlanOption.nemesis : .delayThreads).name
    let value: String? = hadStalls ? Fault.stall.rawValue : nil
    let failure: String = hadFailure ? " Before that, a check had failed." : ""
    let text: String =
      "--\(name)\(value.map { " \($0)" } ?? "") was skipped: \(reason).\(failure) A replay asks for no delays, so it can be Valid."
    add(
      Evidence.Item(option: name, value: value, count: 0, need: hadFailure ? .everyRun : .run, ifNever: text))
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
