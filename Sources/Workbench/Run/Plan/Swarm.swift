import EddyHistory
import EddyWire

/// Draws the plan of a seed, from what the target can do and from the options that the user has given.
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
    plan = try asked.options.isSelfDriven ? drawSelfDriven() : drawWorkload()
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
}

// MARK: - Maelstrom workloads

extension Swarm {
  private func drawWorkload() throws(OptionError) -> SimulationPlan {
    let options: TestOptions = asked.options
    let choosesFaults: Bool = !isGiven(.nemesis, .fault)
    var nodes: SwarmTarget.Nodes = target.nodes
    // A swarm gives optional disks only for the kills that it draws itself.
    if nodes.isDiskOptional, isGiven(.noDisk) || !choosesFaults && asked.disks == nil && !asked.losesPower {
      (nodes.isDurable, nodes.isSafeWithoutDisk) = (false, false)
    }
    let faults: [Fault] = Fault.allCases.filter { !$0.endsNodes || nodes.survivesKills || nodes.isDurable }
    var plan = choose { seed in
      .swarm(
        workload: options.workload, faults: faults, models: options.consistencyModels,
        isDurable: nodes.isDurable, isSafeWithoutDisk: nodes.isSafeWithoutDisk, seed: seed)
    }
    let drawn: TestOptions = plan.options
    let clientsPerNode: Int = max(1, drawn.concurrency / drawn.nodes.count)
    try change(&plan) { plan in
      drawPowerLoss(into: &plan, isDurable: nodes.isDurable)
      if asked.target == .program { plan.drawThreadOrder() }
      let count: Int = options.readOnlyNodes + 1
      if count > plan.options.nodes.count { plan.options.nodes = TestOptions.nodeNames(count) }
    }
    try change(&plan) { $0.options.concurrency = clientsPerNode * $0.options.nodes.count }
    let isResized: Bool = drawn.nodes != plan.options.nodes || drawn.timeLimit != plan.options.timeLimit
    if isResized, !drawn.script.isEmpty, !isGiven(.fault) {
      // The script kills a minority, which it must choose among the given nodes and within the given time.
      var random = SeededGenerator(seed: options.seed)
      plan.options.script = []
      plan.hitMinority(with: .kill, &random)
    }
    if nodes.isHardened { plan.drawLongValues() }
    if nodes.isHardened || options.keepsFaults { try plan.drawLastingFaults(in: self) }
    try change(&plan) { plan in
      let hasDisks: Bool = nodes.isDurable && plan.disks != nil
      if nodes.isHardened, choosesFaults {
        plan.drawRestarts(
          survivesKills: hasDisks || nodes.survivesKills, survivesWipes: hasDisks && nodes.isSafeWithoutDisk,
          isLivenessGiven: isGiven(.liveness))
      }
      if plan.options.keepsFaults, nodes.waitsForReplica { plan.options.livenessBound = nil }
    }
    if nodes.isHardened { try drawHardships(into: &plan) }
    try change(&plan) { $0.removeExcludedFaults() }
    guard !isGiven(.timeLimit, .fault, .operations) else { return plan }
    if let delay = options.nemesisDelay {
      plan.postponeFaults(by: delay)
    } else if nodes.isHardened {
      plan.addWarmUp()
      if choosesFaults, !isGiven(.nemesisInterval) { plan.limitRestarts() }
    }
    return plan
  }

  /// Chooses power losses for nodes that have disks. A plan of built-in nodes without disks stays as it is.
  private func drawPowerLoss(into plan: inout SimulationPlan, isDurable: Bool) {
    let isNamed: Bool = asked.options.faults.contains(.powerLoss)
    guard !isGiven(.nemesis) || isNamed, !isGiven(.noDisk) else { return }
    if target.hasDataDirectories {
      plan.drawPowerLoss(isCertain: isNamed || asked.lacksPowerLoss)
    } else if isDurable, plan.conditions.disks != nil {
      plan.drawPowerLoss(isCertain: isNamed, syncsMayFail: true)
    }
  }
}

extension SimulationPlan {
  /// Some hosts have then been up for more than 2³² ms. The other seeds test hosts that have just booted.
  fileprivate mutating func drawUptime() {
    var random = SeededGenerator(seed: options.seed ^ 0x09_713E)
    if random.chance(0.6) { conditions.longestUptime = 90 }
  }

  /// The faults of a drawn script depend on each other, such as a wipe after a stop, so they are removed together.
  fileprivate mutating func removeExcludedFaults() {
    guard !options.excludedFaults.isEmpty else { return }
    options.faults = options.faults.filter(options.canHit)
    if !options.script.allSatisfy({ options.canHit($0.fault) }) {
      (options.script, options.keepsFaults) = ([], false)
    }
    // These make every kill a power loss.
    if options.targets(of: .powerLoss).count < options.nodes.count {
      conditions.disks?.faults.removeAll { $0 == .lose || $0 == .tear }
    }
    if !kills { options.hasStaleRestarts = false }
  }

  /// Whether the plan has `--disk-faults strict`, and no power loss that the flag could affect.
  package var lacksPowerLoss: Bool { disks?.isStrict == true && !losesPower }
}
