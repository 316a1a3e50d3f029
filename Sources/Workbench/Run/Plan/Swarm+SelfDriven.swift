package import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

// The swarm of a self-driven test. Each seed takes the next ``FaultMix`` that can take effect.

extension Swarm {
  /// The faults that such a swarm knows, apart from those that need containers.
  package static let allFaults: [Fault] = [
    .partition, .kill, .powerLoss, .stop, .pause, .stall, .loss, .reset, .split, .close, .cut,
  ]
  /// The shortest long outage. Linux gives up on a TCP connection after about this time.
  static let longOutage = Duration.seconds(900)

  func drawSelfDriven() throws(OptionError) -> SimulationPlan {
    let options: TestOptions = asked.options
    let hasDisks: Bool = target.hasDataDirectories && !isGiven(.noDisk)
    let kinds: [Fault] = kinds
    let failovers: Int = failovers(inLap: 0).count
    let cycle: [FaultMix] =
      options.keepsFaults && failovers > 0
      ? (0..<failovers).map(FaultMix.failover)
      : FaultMix.cycle(failovers: failovers) { isPossible($0, with: kinds) }
    // A search keeps the seed's turn, or it would seldom choose a mix with few faults.
    let mix: FaultMix = cycle[Int((options.seed &- 1) % UInt64(cycle.count))]
    var plan = choose { seed in
      var plan = SimulationPlan(options)
      plan.options.seed = seed
      draw(mix, into: &plan, hasOthers: cycle.count - failovers > 2)
      drawRecreation(into: &plan, actsOnTCP: mix.faults.contains { $0 == .split || $0 == .close })
      if plan.options.has(.powerLoss) || asked.lacksPowerLoss && kinds.contains(.powerLoss) {
        plan.drawPowerLoss(isCertain: true)
      }
      return plan
    }
    try change(&plan) { plan in
      if !hasDisks { plan.conditions.disks = nil }
      // Without test commands, the replay command would warn about these flags.
      if target.project?.hasCommands == false {
        (plan.options.rate, plan.options.concurrency) = (options.rate, options.concurrency)
      }
    }
    // A partition at a call always isolates the caller.
    if isGiven(.partitions), plan.options.faults.contains(.partition) {
      try change(&plan) { $0.options.callFaultChance = 0 }
    }
    if let timing = project?.suiteTiming { try change(&plan) { fit(&$0, to: timing) } }
    if case .failover(let turn)? = mix.extra {
      drawFailover(turn, inLap: (options.seed &- 1) / UInt64(cycle.count), into: &plan.options)
    }
    // The replay command has no --swarm, and must spare the same services.
    if let project, plan.options.faults.contains(.recreate) {
      plan.options.excludedFaults += project.keptContainers.map {
        FaultExclusion(fault: .recreate, service: $0)
      }
    }
    return plan
  }

  private func draw(_ mix: FaultMix, into plan: inout SimulationPlan, hasOthers: Bool) {
    var random = SeededGenerator(seed: plan.options.seed ^ 0x0_3A_7E57)
    plan.drawLoadAndNetwork(&random)
    plan.drawThreadOrder()
    plan.options.faults = mix.faults.filter(kinds.contains)
    plan.options.nemesisInterval = .milliseconds(Int(random.pick(mix.intervals)! * 1000))
    plan.options.callFaultChance = random.pick(mix.callChances)!
    switch mix.extra {
    case .anotherFault?:
      // Partitions count three times, because replicated systems fail by a partition together with another fault.
      let choices: [Fault] = kinds + [.partition, .partition].filter(kinds.contains)
      // A reset stands for all ends of a connection, which would otherwise crowd out the rest.
      let others: [Fault] = choices.filter { !(plan.options.faults + [.close, .cut, .dns]).contains($0) }
      if random.chance(0.5), let other = random.pick(others) { plan.options.faults.append(other) }
    case .locks?:
      // If there is hardly another mix, most seeds must still vary the latency.
      guard hasOthers || random.chance(0.25) else { break }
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
    case .clockJumps?, .failover?, nil: break
    }
  }

  /// Scripts one fault of 15 to 20 minutes. Nothing else restarts, because that would reset the retries.
  private func drawOutage(_ fault: Fault, into options: inout TestOptions, _ random: inout SeededGenerator) {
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
    var random = SeededGenerator(seed: plan.options.seed ^ 0x2EC_2EA7E)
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

// MARK: - What can take effect

extension Swarm {
  /// Nil unless the swarm chooses the faults of a Compose project.
  private var project: SwarmTarget.Project? { isGiven(.nemesis) ? nil : target.project }
  var clients: Set<String> { asked.options.spared.byMostPartitions }
  private var isLengthFree: Bool { !isGiven(.timeLimit) && target.project?.endsWithService != true }
  private var allowsScript: Bool { isLengthFree && !isGiven(.fault) }
  private var allowsLongFaults: Bool { isLengthFree && !isGiven(.nemesisInterval, .operations) }

  /// Without known clients, any service may be the one that measures the test's times.
  private var allowsClockJumps: Bool {
    project != nil && !asked.options.servers.isEmpty && !clients.isEmpty && !isGiven(.clockJump)
  }

  private var kinds: [Fault] {
    if isGiven(.nemesis) { return asked.options.faults.map { $0 == .recreate ? Fault.stop : $0 } }
    return (Self.allFaults + [.wipe, .dns]).filter { fault in
      guard asked.options.canHit(fault), fault.storage == nil || !isGiven(.noDisk) else { return false }
      if let project {
        // A long pause would only trip the timeouts of a correct test.
        if asked.options.isOneCommand { return fault == .stall }
        return fault != .powerLoss || names(hitBy: fault).contains(where: project.writers.contains)
      }
      // A program of --bin has promised nothing about SIGTERM or a lost disk, and needs a disk to survive a crash.
      return ![.stop, .wipe, .dns].contains(fault) && (!fault.endsNodes || target.hasDataDirectories)
    }
  }

  private func isPossible(_ mix: FaultMix, with kinds: [Fault]) -> Bool {
    switch mix.extra {
    case .clockJumps? where allowsClockJumps: return true
    case .longFaults? where !allowsLongFaults: return false
    case .longPause?:
      guard let project, project.hasCommands,
        project.hasFinalCommand || !project.isSuite && !project.endsWithService
      else {
        return false
      }
      // A service that ran on would spend the hour on retries.
      let servers: Set<String> = Set(asked.options.nodes).subtracting(clients).subtracting(project.setupJobs)
      return !servers.isEmpty && servers.isSubset(of: names(hitBy: .pause))
    case .outage(let fault)?:
      // At a given rate, the commands of 20 minutes would cost as much as a whole sweep.
      guard allowsScript, allowsLongFaults, !isGiven(.rate), project?.isSuite == false else { return false }
      return asked.options.canHit(fault) && !backends(hitBy: fault).isEmpty
    // DNS is slow only for a service that is down.
    default: return mix.faults.isEmpty || mix.faults.contains { $0 != .dns && kinds.contains($0) }
    }
  }

  func names(hitBy fault: Fault) -> [String] {
    let names: [String] = asked.options.targets(of: fault).map { asked.options.nodes[$0] }
    guard fault == .recreate, let project else { return names }
    return names.filter { !project.keptContainers.contains($0) }
  }

  private func backends(hitBy fault: Fault) -> [String] {
    names(hitBy: fault).filter { project?.backends.contains($0) == true }
  }
}
