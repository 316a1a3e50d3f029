import EddyHistory
import EddyWire

// The nodes, clients and conditions of a Maelstrom workload.

extension Swarm {
  func drawWorkload(for scenario: Scenario) throws(OptionError) -> SimulationPlan {
    let options: TestOptions = asked.options
    let choosesFaults: Bool = !isGiven(.nemesis, .fault)
    var nodes: SwarmTarget.Nodes = target.nodes
    // Without disks, a set loses values when it is killed, and Raft can lose its majority.
    let needsDisks: Bool =
      nodes.isDurable && (!nodes.isSafeWithoutDisk || ProgressRule(options).needsMajority)
    if isGiven(.noDisk), nodes.isDurable, !ProgressRule(options).needsMajority {
      (nodes.survivesKills, nodes.isDurable, nodes.isSafeWithoutDisk) = (!needsDisks, false, false)
    }
    let faults: [Fault] = Fault.allCases.filter { !$0.endsNodes || nodes.survivesKills }
    var plan = choose { seed in
      .swarm(
        workload: options.workload, faults: faults, models: options.consistencyModels,
        isDurable: nodes.isDurable, isSafeWithoutDisk: nodes.isSafeWithoutDisk, seed: seed)
    }
    let drawn: TestOptions = plan.options
    let clientsPerNode: Int = max(1, drawn.concurrency / drawn.nodes.count)
    var random = SeededGenerator(seed: options.seed, stream: .scenario)
    try change(&plan) { plan in
      if asked.target.runsPrograms { plan.drawThreadOrder() }
      draw(scenario, into: &plan, &random)
      drawPowerLoss(into: &plan, isDurable: nodes.isDurable)
      let count: Int = max(options.readOnlyNodes + 1, scenario.isScript ? 3 : 1)
      if count > plan.options.nodes.count { plan.options.nodes = TestOptions.nodeNames(count) }
    }
    try change(&plan) { $0.options.concurrency = clientsPerNode * $0.options.nodes.count }
    let isResized: Bool = drawn.nodes != plan.options.nodes || drawn.timeLimit != plan.options.timeLimit
    if isResized, !drawn.script.isEmpty, !isGiven(.fault) {
      // The script kills a minority, which it must choose among the given nodes and within the given time.
      random = SeededGenerator(seed: options.seed)
      plan.options.script = []
      plan.hitMinority(with: .kill, &random)
    }
    if nodes.isHardened { plan.drawLongValues() }
    if case .script(let script)? = scenario.extra {
      try change(&plan) { script(&$0, &random) }
    } else if nodes.isHardened || options.keepsFaults {
      try plan.drawLastingFaults(in: self)
    }
    try change(&plan) { plan in
      let hasDisks: Bool = nodes.isDurable && plan.disks != nil
      if nodes.isHardened, choosesFaults, !scenario.isScript {
        plan.drawRestarts(
          survivesKills: hasDisks || nodes.survivesKills && !needsDisks,
          survivesWipes: hasDisks && nodes.isSafeWithoutDisk,
          isLivenessGiven: isGiven(.liveness))
      }
      if plan.options.keepsFaults, nodes.waitsForReplica { plan.options.livenessBound = nil }
    }
    if nodes.isHardened { try drawHardships(into: &plan, mayReboot: choosesFaults && !scenario.isScript) }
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
      plan.drawPowerLoss(isCertain: plan.options.has(.powerLoss) || isNamed || asked.lacksPowerLoss)
    } else if isDurable, plan.conditions.disks != nil {
      plan.drawPowerLoss(isCertain: isNamed, syncsMayFail: true)
    }
  }
}

extension SimulationPlan {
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
    if options.excludesTornWrites { conditions.disks?.faults.removeAll { $0 == .tear } }
    if !kills { options.hasStaleRestarts = false }
  }
}
