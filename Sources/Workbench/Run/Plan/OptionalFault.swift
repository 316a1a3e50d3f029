import EddyHistory

/// What a swarm chooses without knowing whether it can affect the programs.
///
/// A run is unknown if one that the user has requested has no effect. A replay command has no `--swarm`, so it lists the
/// others in `--optional-faults` to get the same verdict.
package enum OptionalFault: String, CaseIterable, Sendable {
  case reset, split
  case clockJump = "clock-jump"
  case switchAtLocks = "switch-at-locks"

  /// The name of the option that requests it.
  fileprivate var option: String { self == .reset || self == .split ? PlanOption.nemesis.name : rawValue }

  package func isUsed(by plan: SimulationPlan) -> Bool {
    switch self {
    case .reset: plan.options.faults.contains(Fault.reset)
    case .split: plan.options.faults.contains(Fault.split)
    case .clockJump: plan.conditions.clockJump > 0
    case .switchAtLocks: plan.conditions.switchesAtLocks
    }
  }
}

extension SimulationPlan {
  /// - Parameter texts: The options that flags have set.
  package mutating func makeDrawnFaultsOptional(given texts: [String: String]) {
    for fault in OptionalFault.allCases where fault.isUsed(by: self) && texts[fault.option] == nil {
      if !options.optionalFaults.contains(fault) { options.optionalFaults.append(fault) }
    }
  }
}

extension PlanOption {
  private static var optionalFaultList: OptionFormat<[OptionalFault]> {
    .list(of: OptionFormat<OptionalFault>.choice)
  }

  package static let optionalFaults: PlanOption = PlanOption(
    "optional-faults", optionalFaultList, standard: nil, isAlwaysWritten: false,
    help: "Faults that need not take effect, separated by commas. A swarm adds those that it has chosen.",
    reader: { (text, plan) throws(OptionError) in
      plan.options.optionalFaults = try optionalFaultList.parse(text)
    },
    writer: { plan in
      // Shrinking may have removed some.
      let used: [OptionalFault] = plan.options.optionalFaults.filter { $0.isUsed(by: plan) }
      return optionalFaultList.print(used)
    }
  ).limited(to: .systemCalls)
}
