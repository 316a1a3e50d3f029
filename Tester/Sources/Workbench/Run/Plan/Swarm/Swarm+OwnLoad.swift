import EddyHistory
import EddyTiming
import EddyWire

// The load, the disks and the containers of a self-driven test.

extension Swarm {
  func drawOwnLoad(for scenario: Scenario) throws(OptionError) -> SimulationPlan {
    let options: TestOptions = asked.options
    var plan = choose { seed in
      var plan = SimulationPlan(options)
      plan.options.seed = seed
      var random = SeededGenerator(seed: seed, stream: .scenario)
      plan.drawLoadAndNetwork(&random)
      plan.drawThreadOrder()
      plan.options.faults = []
      draw(scenario, into: &plan, &random)
      drawRecreation(into: &plan, actsOnTCP: scenario.faults.contains { $0 == .split || $0 == .close })
      if plan.options.has(.powerLoss) || asked.lacksPowerLoss && kinds.contains(.powerLoss) {
        plan.drawPowerLoss(isCertain: true)
      }
      return plan
    }
    try change(&plan) { plan in
      if !target.hasDataDirectories || isGiven(.noDisk) { plan.conditions.disks = nil }
      // Without test commands, the replay command would warn about these flags.
      if target.project?.hasCommands == false {
        (plan.options.rate, plan.options.concurrency) = (options.rate, options.concurrency)
      }
    }
    return plan
  }

  /// Scripts one fault of 15 to 20 minutes. Nothing else restarts, because that would reset the retries.
  func drawOutage(_ fault: Fault, into options: inout TestOptions, _ random: inout SeededGenerator) {
    let victim: String = random.pick(backends(hitBy: fault))!
    // The run has about as many test commands as other seeds, and some of them open connections before the outage.
    options.rate = 0.02
    let start = Duration.seconds(100)
    let end: Duration = start + Self.longOutage + .seconds(random.below(301))
    // TCP and Docker's restart policies back off for up to two minutes.
    options.timeLimit = end + .seconds(150)
    let others: [String] = names(hitBy: .partition).filter { $0 != victim }
    options.script = [
      ScriptedFault(fault == .kill ? .kill([victim]) : .partition([[victim], others]), from: start, to: end)
    ]
  }

  /// Adds recreation without taking a seed from other faults: in place of stops, whose shutdowns it tests too, or once
  /// early in a run.
  private func drawRecreation(into plan: inout SimulationPlan, actsOnTCP: Bool) {
    guard project != nil, !names(hitBy: .recreate).isEmpty else { return }
    var random = SeededGenerator(seed: plan.options.seed, stream: .recreation)
    if random.chance(0.5) {
      plan.options.faults = plan.options.faults.map { $0 == .stop ? Fault.recreate : $0 }
    }
    // Other restarts would refresh a stale address. A late one would erase what resets and splits have left in memory.
    guard allowsScript, actsOnTCP, !plan.kills, var victim = random.pick(names(hitBy: .recreate)) else {
      return
    }
    // A server may keep the address of a backend.
    if random.chance(0.75), let backend = random.pick(backends(hitBy: .recreate)) { victim = backend }
    let step: Duration = plan.options.timeLimit / 40
    plan.options.script.append(ScriptedFault(.recreate, of: [victim], from: step * 3, to: step * 4))
  }
}
