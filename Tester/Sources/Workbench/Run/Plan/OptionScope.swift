import EddyHistory
import EddyRaftLab
import EddyText

/// The kinds of target that an option applies to.
package struct OptionScope: Sendable {
  package let targets: Set<TargetKind>
  /// What the option is for, as the rest of a sentence that begins with the flag.
  package let purpose: String
  /// Whether the option is a usage error for other targets. Otherwise it is ignored with a warning.
  package let isStrict: Bool

  static let all = OptionScope(targets: Set(TargetKind.allCases), purpose: "", isStrict: false)
  static let clients = OptionScope(
    targets: kinds(where: \.hasWorkload),
    purpose: "applies only to the clients of a Maelstrom workload, and this test has no such clients",
    isStrict: true)
  static let finalChecks = OptionScope(
    targets: kinds(where: \.hasDrivers), purpose: "applies only to Maelstrom workloads and Compose tests",
    isStrict: true)
  static let nodeNames = OptionScope(
    targets: kinds(where: \.hasMessages),
    purpose: "is not supported in a Compose test, because the Compose file defines the services",
    isStrict: true)
  static let messages = OptionScope(
    targets: kinds(where: \.hasMessages),
    purpose: "applies only to Maelstrom messages, and Compose services use sockets", isStrict: false)
  static let load = OptionScope(
    targets: kinds(where: \.hasDrivers),
    purpose: "applies only to Maelstrom clients and test commands, and this test has neither", isStrict: false
  )
  static let wallClocks = OptionScope(
    targets: kinds(where: \.runsPrograms),
    purpose: "requires --bin or a Compose file, because built-in nodes do not read the wall clock",
    isStrict: true)
  static let threads = OptionScope(
    targets: kinds(where: \.runsPrograms),
    purpose: "applies only to programs, because built-in nodes have no threads. Add --bin or a Compose file",
    isStrict: true)
  static let systemCalls = OptionScope(
    targets: kinds(where: \.runsPrograms),
    purpose: "requires --bin or a Compose file, because built-in nodes make no system calls", isStrict: true)
  static let composeTests = OptionScope(
    targets: kinds(where: \.hasServices), purpose: "applies only to Compose tests", isStrict: true)
  static let builtInFlags = OptionScope(
    targets: [.builtIn], purpose: "applies only to built-in nodes. Pass your program's flags after --",
    isStrict: true)
  static let builtInNodes = OptionScope(
    targets: [.builtIn], purpose: "applies only to built-in nodes. Use --nemesis pause for programs",
    isStrict: true)

  private static func kinds(where isIncluded: (TargetKind) -> Bool) -> Set<TargetKind> {
    Set(TargetKind.allCases.filter(isIncluded))
  }
}

extension PlanOption {
  /// The same option for some kinds of target only.
  func limited(to scope: OptionScope) -> PlanOption {
    var option = self
    option.scope = scope
    return option
  }

  /// Whether the option sets the number or the pace of operations and test commands.
  package var shapesLoad: Bool { scope.targets == OptionScope.load.targets && name != Self.noHeal.name }

  /// Why the option has no effect on a plan's target or workload, as the rest of a sentence; nil if it has an effect.
  package func mismatch(with plan: SimulationPlan) -> String? {
    guard scope.targets.contains(plan.target) else { return scope.purpose }
    let options = plan.options
    let workload =
      options.isSelfDriven ? options.check.name.flatMap(CheckerRegistry.entry)?.name : options.workload
    // A custom workload may read any option.
    guard let workloads, !workloads.contains(workload ?? ""),
      options.isSelfDriven || !WorkloadRegistry.functions(of: options.workload).isEmpty
    else { return nil }
    return "applies only to \(workloads.sorted().enumerated(limit: .max))"
  }

  /// The other option without which this option has no effect, if the plan lacks it.
  package func missingPrerequisite(in plan: SimulationPlan) -> String? {
    switch name {
    case Self.nemesisInterval.name, Self.nemesisDelay.name, Self.nemesisTarget.name:
      plan.options.faults.isEmpty ? "--nemesis" : nil
    case Self.excludeFaults.name:
      plan.options.faults.isEmpty && plan.options.longPause == nil
        && plan.options.script.allSatisfy { $0.fault.hitsNodes || $0.fault == .partition }
        ? "--swarm" : nil
    case Self.partitions.name where plan.options.callFaultChance > 0: "--nemesis partition without --at-calls"
    case Self.partitions.name: plan.options.faults.contains(.partition) ? nil : "--nemesis partition"
    case Self.clockJumpTarget.name: plan.conditions.clockJump > 0 ? nil : "--clock-jump"
    case Self.atCalls.name:
      plan.options.faults.contains(where: { TestOptions.faultsAtCalls.contains($0) })
        ? nil
        : "--nemesis " + TestOptions.faultsAtCalls.map(\.rawValue).enumerated(limit: .max, conjunction: "or")
    case Self.keepWrites.name:
      !plan.losesPower && plan.options.controlNeeds.isEmpty ? "the fault power-loss" : nil
    case Self.delaySites.name, Self.maxDelay.name:
      plan.delays != nil || plan.conditions.delaySites == [] ? nil : "--delay-threads"
    case Self.delayLength.name: plan.conditions.delaySites == nil ? "--delay-sites" : nil
    case Self.retryNode.name: plan.options.raft.retriesRequests ? nil : "--client-retries"
    case Self.processingDelay.name: plan.conditions.slowNodes > 0 ? nil : "--slow-nodes"
    default: nil
    }
  }
}
