import EddyHistory
import EddyRun
import EddyRunner
import EddyServices
import EddySimulation

// The swarm of a self-driven test.

extension Planner {
  /// - Parameter asked: The plan of the flags alone.
  func drawSelfDriven(from asked: SimulationPlan, _ texts: [String: String]) throws(OptionError)
    -> SimulationPlan
  {
    var options = asked.options
    if let project = target.project { options.spared = project.test.spared }
    let scope = swarmScope(options)
    let needsPowerLoss = asked.disks?.isStrict == true && !asked.losesPower
    let hasDisks = target.hasDataDirectories && !flags.simulation.noDisk
    func draw(_ seed: UInt64) -> SimulationPlan {
      var plan = SimulationPlan(options)
      plan.options.seed = seed
      // A search keeps the seed's turn, or it would seldom choose a mix with few faults.
      plan.drawSelfDriven(within: scope, turn: options.seed)
      if needsPowerLoss, hasDisks, !isGiven(.nemesis) { plan.drawPowerLoss(isCertain: true) }
      return plan
    }
    var plan = flags.simulation.search ? SimulationPlan.richest(seed: options.seed, draw) : draw(options.seed)
    if !hasDisks { plan.conditions.disks = nil }
    // Without test commands, the replay command would warn about these flags.
    if target.project?.test.composition.templates.isEmpty == true {
      plan.options.rate = options.rate
      plan.options.concurrency = options.concurrency
    }
    try plan.apply(texts)
    // A partition at a call always isolates the caller.
    if isGiven(.partitions), !isGiven(.atCalls), plan.options.faults.contains(.partition) {
      plan.options.callFaultChance = 0
    }
    return plan
  }

  /// The plan that replaces a swarm's if the timing that it chose has left a kind of fault without effect: the programs made too
  /// few system calls, or the test was too short. Nil if the run has failed, or if flags decide the timing or remove faults.
  func fallback(after outcome: SimulationOutcome) -> SimulationPlan? {
    var plan = outcome.plan
    let options = plan.options
    guard flags.simulation.isDrawn, options.isSelfDriven, outcome.failure == nil, outcome.symptom == nil,
      options.skippedFaults.isEmpty, options.faultLimit == Int.max
    else { return nil }
    let effective: [Fault] = outcome.run.effectiveFaults.map(\.fault)
    if flags.run.fault.isEmpty, !effective.contains(.recreate) {
      plan.options.script.removeAll { $0.fault == .recreate }
    }
    let missing: [Fault] = options.faults.filter { options.canHit($0) && !effective.contains($0) }
    if !isGiven(.atCalls), missing.contains(where: { options.startsAtCalls($0) }) {
      plan.options.callFaultChance = 0
      if !isGiven(.nemesis) {
        let faults: [Fault] = options.faults.map { $0 == .stall ? Fault.pause : $0 }
        plan.options.faults = faults.uniqued()
      }
    } else if !isGiven(.nemesisInterval), effective.isEmpty, !missing.isEmpty, options.hasLongFaults {
      plan.options.nemesisInterval = .seconds(1)
    }
    return plan == outcome.plan ? nil : plan
  }

  private func isGiven(_ option: PlanOption) -> Bool { texts[option.name] != nil }

  private func swarmScope(_ options: TestOptions) -> SwarmScope {
    let possible: [Fault] = SwarmScope.allFaults.filter { canTakeEffect($0, options) }
    let given: [Fault] = options.faults.map { $0 == .recreate ? Fault.stop : $0 }
    var scope = SwarmScope(faults: isGiven(.nemesis) ? given : possible)
    if target.project != nil, !isGiven(.nemesis) {
      scope.allowsRecreation = options.canHit(.recreate)
      if options.canHit(.wipe), !flags.simulation.noDisk { scope.faults.append(.wipe) }
    }
    // A service of --until decides how long the test takes.
    let isLengthFree = !isGiven(.timeLimit) && target.project?.test.until == nil
    scope.allowsScript = isLengthFree && flags.run.fault.isEmpty
    scope.allowsLongFaults = isLengthFree && !isGiven(.nemesisInterval) && !isGiven(.operations)
    guard let test = target.project?.test, !isGiven(.nemesis), !options.servers.isEmpty else { return scope }
    let clients = options.spared.byMostPartitions
    for service in test.composition.services where !clients.contains(service.name) {
      for dependency in service.dependencies { scope.backends.insert(dependency.service) }
    }
    // Without known clients, any service may be the one that measures the test's times.
    scope.allowsClockJumps = !clients.isEmpty && !isGiven(.clockJump)
    // A service that ran on would spend the hour on retries.
    let awake = options.spared.byPauses.subtracting(clients).subtracting(test.composition.services.setupJobs)
    scope.allowsLongPause = awake.isEmpty && !test.composition.templates.isEmpty
    return scope
  }

  private func canTakeEffect(_ fault: Fault, _ options: TestOptions) -> Bool {
    guard options.canHit(fault), fault != .powerLoss || !flags.simulation.noDisk else { return false }
    guard let services = target.project?.test.composition.services else {
      // A program of --bin has promised nothing about SIGTERM, and needs a data directory to survive a crash.
      return fault != .stop && (!fault.endsNodes || target.hasDataDirectories)
    }
    guard fault == .powerLoss else { return true }
    for service in services where !options.spared.byKills.contains(service.name) {
      for mount in service.files.mounts where !mount.isReadOnly {
        if case .volume = mount.source { return true }
      }
    }
    return false
  }
}
