import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

/// Draws the plan of a seed, from what the target can do and from the options that the user has given.
///
/// A seed takes the next ``Scenario`` that is possible in the test. Its load and its network are drawn at random.
///
/// A plan depends on nothing else, so a seed gives the same run alone and in a sweep. A given option always keeps its value.
package final class Swarm {
  package enum Mode {
    /// `--draw-timing`
    case timing
    case swarm, search
  }

  let mode: Mode
  let target: SwarmTarget
  /// The plan of the given options alone, with the seed.
  let asked: SimulationPlan
  /// The texts of those options, by their names.
  private let given: [String: String]

  package init(_ mode: Mode, target: SwarmTarget, asked: SimulationPlan, given: [String: String]) {
    (self.mode, self.target, self.asked, self.given) = (mode, target, asked, given)
  }

  package func plan() throws(OptionError) -> SimulationPlan {
    var plan = asked
    if mode == .timing {
      try change(&plan) { $0.drawTiming() }
      return plan
    }
    // A search keeps the seed's turn, or it would seldom choose a scenario with few faults.
    let cycle: [Scenario] = cycle
    let (lap, turn) = (asked.options.seed &- 1).quotientAndRemainder(dividingBy: UInt64(cycle.count))
    let scenario: Scenario = cycle[Int(turn)]
    plan = try asked.target.hasWorkload ? drawWorkload(for: scenario) : drawOwnLoad(for: scenario)
    (plan.programFlags, plan.composePath) = (asked.programFlags, asked.composePath)
    assert(plan.target == asked.target, "a swarm does not change the kind of test")
    if plan.options.nodes.count == 1, !isGiven(.nemesis) {
      plan.options.faults.removeAll { $0 == .partition }
    }
    // A partition at a call always isolates the caller.
    if isGiven(.partitions), plan.options.faults.contains(.partition) {
      try change(&plan) { $0.options.callFaultChance = 0 }
    }
    if let timing = project?.suiteTiming { try change(&plan) { fit(&$0, to: timing) } }
    if case .failover(let turn)? = scenario.extra { drawFailover(turn, inLap: lap, into: &plan.options) }
    // The replay command has no --swarm, and must spare the same services.
    if let project, plan.options.faults.contains(.recreate) {
      plan.options.excludedFaults += project.keptContainers.map {
        FaultExclusion(fault: .recreate, service: $0)
      }
    }
    if plan.options.faults.contains(.stall), !isGiven(.maxDelay) { plan.conditions.longestDelay = nil }
    if !isGiven(.uptime) { plan.drawUptime() }
    // The faults that a seed has drawn decide which of the given disk faults can take effect.
    let drawn: [OptionalFault] = OptionalFault.all.filter {
      $0.matters(to: plan) && (!isGiven($0.option) || $0 == .diskFaults)
    }
    plan.options.optionalFaults = (plan.options.optionalFaults + drawn).uniqued()
    return plan
  }

  /// Changes a plan, except for the given options. The next change sees their values.
  func change(_ plan: inout SimulationPlan, _ draw: (inout SimulationPlan) -> Void) throws(OptionError) {
    draw(&plan)
    try plan.apply(given)
  }

  func isGiven(_ options: PlanOption...) -> Bool { options.contains { given[$0.name] != nil } }

  /// The plan that a function draws for the seed, or the richest of several in a search.
  func choose(_ draw: (UInt64) -> SimulationPlan) -> SimulationPlan {
    mode == .search ? .richest(seed: asked.options.seed, draw) : draw(asked.options.seed)
  }

  func draw(_ scenario: Scenario, into plan: inout SimulationPlan, _ random: inout SeededGenerator) {
    // A workload has drawn its random set of faults with its nodes.
    if case .anyFaults? = scenario.extra { return }
    let kinds: [Fault] = kinds
    plan.options.faults =
      scenario.faults.filter(kinds.contains) + plan.options.faults.filter { $0 == .duplicate }
    plan.options.nemesisInterval = .milliseconds(Int(random.pick(scenario.intervals)! * 1000))
    plan.options.callFaultChance = random.pick(scenario.callChances)!
    switch scenario.extra {
    case .anotherFault?:
      // Partitions count three times, because replicated systems fail by a partition together with another fault.
      let choices: [Fault] = kinds + [.partition, .partition].filter(kinds.contains)
      // A reset stands for all ends of a connection, which would otherwise crowd out the rest.
      let others: [Fault] = choices.filter { !(plan.options.faults + [.close, .cut, .dns]).contains($0) }
      if random.chance(0.5), let other = random.pick(others) { plan.options.faults.append(other) }
    case .locks?:
      // If there is hardly another scenario, most seeds must still vary the latency.
      guard cycle.count - failovers(inLap: 0).count > 2 || random.chance(0.25) else { break }
      plan.conditions.switchesAtLocks = true
      // Requests that start together then arrive together, and their handlers overlap.
      plan.options.latency = Latency(mean: 1)
      plan.conditions.slowNodes = 0
    case .clockJumps? where allowsClockJumps:
      plan.conditions.clockJump = random.pick([2_000, 5_000, 30_000])!
      plan.conditions.clockJumpTarget = .servers
    case .longPause?: plan.options.longPause = .seconds(3_700)
    case .longFaults?: (plan.options.timeLimit, plan.options.rate) = (.seconds(120), 0.4)
    case .outage(let fault)?: drawOutage(fault, into: &plan.options, &random)
    // These need the final nodes and time limit.
    case .script?, .failover?: break
    case .anyFaults?, .clockJumps?, nil: break
    }
  }
}

extension SimulationPlan {
  /// Some hosts have then been up for more than 2³² ms. The other seeds test hosts that have just booted.
  fileprivate mutating func drawUptime() {
    var random = SeededGenerator(seed: options.seed, stream: .uptimes)
    if random.chance(0.6) { conditions.longestUptime = 90 }
  }

  /// Whether the plan has `--disk-faults strict`, and no power loss that the flag could affect.
  package var lacksPowerLoss: Bool { disks?.isStrict == true && !losesPower }
}
