import EddyHistory
import EddyRun

extension SimulationOutcome {
  /// What could have been varied in this run of programs and was not, in words. A fault counts only if it was tested.
  package var notVaried: [String] {
    guard plan.target != .builtIn else { return [] }
    let conditions = plan.conditions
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
    for fault in [Fault.recreate, Fault.wipe] where plan.target == .compose && !kinds.contains(fault) {
      names.append(fault.rawValue)
    }
    if !faults.contains(where: { $0.call != nil }) { names.append("faults at system calls") }
    if conditions.threadOrder == .fair { names.append("thread order") }
    if !hasHookedLocks { names.append("switches at locks") }
    if clockJumpCount == 0 { names.append("clock jumps") }
    if conditions.slowNodes == 0 { names.append("slow nodes") }
    if plan.target == .compose, !run.hasTestedLongPause { names.append("a long pause") }
    if plan.target == .compose, !run.hasTestedLongOutage { names.append("a long outage") }
    for (fault, name) in [("tear", "torn writes"), ("fail", "fsync errors"), ("full", "full disks")] {
      if !diskFaults.contains(fault) { names.append(name) }
    }
    return names
  }

  /// Adds whether the requested switches at locks and clock jumps took effect.
  package mutating func addEvidenceOfConditions() {
    require(
      .switchAtLocks, count: hasHookedLocks ? 1 : 0,
      ifNever: "it applies only to dynamically linked programs that start a thread, and this run had none")
    let lacksTarget: Bool = plan.conditions.clockJumpTarget == .servers && plan.options.servers.isEmpty
    require(
      .clockJump, count: clockJumpCount,
      ifNever: lacksTarget
        ? "every service is a client or exempt from pauses. Remove --clock-jump-target"
        : "no jump came before the last check. Make the test longer")
  }

  private mutating func require(_ fault: OptionalFault, count: Int, ifNever reason: String) {
    guard fault.matters(to: plan), !plan.options.optionalFaults.contains(fault) else { return }
    let name = fault.option.name
    add(Evidence.Item(option: name, count: count, need: .run, ifNever: "--\(name) had no effect: \(reason)."))
  }
}
