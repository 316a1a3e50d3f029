package import EddyHistory
import EddyRaftLab

/// What a swarm chooses without knowing whether it can affect the nodes.
///
/// A run is unknown if a fault that the user has requested was not tested. A replay command has no `--swarm`, so it lists the
/// others in `--optional-faults` to get the same run and the same verdict.
package enum OptionalFault: Hashable, Sendable {
  /// A kind of `--nemesis`. Unless it acts on the network, another fault must be tested in its place.
  case random(Fault)
  /// The faults of `--fault`, on the same condition.
  case script
  /// The wait for a system call. A fault of an idle node starts without one.
  case atCalls
  /// The wait of a long pause for a request to another node, which a busy server may never make. A run that has had no fault
  /// gets the pause in its last interval.
  case atRequests
  /// The faults of `--disk-faults`. Each must take effect in some seed of a sweep.
  case diskFaults
  /// A condition that may have no effect.
  case condition(RunCondition)

  static let all: [OptionalFault] =
    Fault.random.map { .random($0) } + [.script, .atCalls, .atRequests, .diskFaults] + conditions
  package static let conditions: [OptionalFault] = RunCondition.table.filter { $0.effect != nil }.map {
    .condition($0)
  }

  /// The option that requests it.
  package var option: PlanOption {
    switch self {
    case .random: .nemesis
    case .script: .fault
    case .atCalls, .atRequests: .atCalls
    case .diskFaults: .diskFaults
    case .condition(let condition): condition.options[0]
    }
  }

  var name: String {
    switch self {
    case .random(let fault): fault.rawValue
    case .atRequests: "at-requests"
    default: option.name
    }
  }

  /// Whether being optional makes a difference to it in a plan.
  package func matters(to plan: SimulationPlan) -> Bool {
    let options: TestOptions = plan.options
    let hasOthers: Bool = options.faults.count + options.script.count > 1 || options.longPause != nil
    return switch self {
    case .random(let fault):
      options.faults.contains(fault)
        && (hasOthers || fault == .stall || fault.mayMeetNoTraffic)
    case .script:
      !options.script.isEmpty && hasOthers || options.script.contains(where: \.fault.mayMeetNoTraffic)
    case .atCalls: options.faults.contains { $0 != .stall && options.startsAtCalls($0) }
    case .atRequests: options.hasLongPausesAtCalls
    case .diskFaults:
      plan.disks?.faultNames.contains { $0 != "strict" } == true
    case .condition(.threadDelays): plan.delays?.hasCodeSites == true
    case .condition(let condition): condition.isSet(in: plan)
    }
  }
}

extension TestOptions {
  /// Whether the user has asked for a fault, and neither a swarm nor the Raft lab has chosen it.
  func isNamed(_ fault: OptionalFault) -> Bool { !optionalFaults.contains(fault) && !raft.isLab }
}

extension PlanOption {
  private static var optionalFaultList: OptionFormat<[OptionalFault]> {
    .list(of: .choice(of: OptionalFault.all) { $0.name })
  }

  package static let optionalFaults: PlanOption = PlanOption(
    "optional-faults", optionalFaultList, standard: nil, isAlwaysWritten: false,
    help:
      "Faults that need not take effect if another fault does, separated by commas. A swarm adds those that it has chosen.",
    reader: { (text, plan) throws(OptionError) in
      plan.options.optionalFaults = try optionalFaultList.parse(text)
    },
    writer: { plan in
      // Shrinking may have removed some.
      let used: [OptionalFault] = plan.options.optionalFaults.filter { $0.matters(to: plan) }
      return optionalFaultList.print(used)
    }
  )
}
