import EddyHistory

// The swarm of a self-driven test.

extension Swarm {
  func drawSelfDriven(from asked: SimulationPlan) throws(OptionError) -> SimulationPlan {
    let options: TestOptions = asked.options
    let scope: SwarmScope = scope(of: options)
    let hasDisks: Bool = target.hasDataDirectories && !isGiven(.noDisk)
    var plan = choose(seed: options.seed) { seed in
      var plan = SimulationPlan(options)
      plan.options.seed = seed
      // A search keeps the seed's turn, or it would seldom choose a mix with few faults.
      plan.drawSelfDriven(within: scope, turn: options.seed)
      if asked.lacksPowerLoss, hasDisks, options.canHit(.powerLoss), !isGiven(.nemesis) {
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
    return plan
  }

  private func scope(of options: TestOptions) -> SwarmScope {
    var scope = SwarmScope(faults: options.faults.map { $0 == .recreate ? Fault.stop : $0 })
    let isLengthFree: Bool = !isGiven(.timeLimit) && target.project?.endsWithService != true
    scope.allowsScript = isLengthFree && !isGiven(.fault)
    scope.allowsLongFaults = isLengthFree && !isGiven(.nemesisInterval, .operations)
    if isGiven(.nemesis) { return scope }
    scope.faults = SwarmScope.allFaults.filter { canTakeEffect($0, options) }
    guard let project = target.project else { return scope }
    scope.allowsRecreation = options.canHit(.recreate)
    if options.canHit(.wipe), !isGiven(.noDisk) { scope.faults.append(.wipe) }
    if options.servers.isEmpty { return scope }
    let clients: Set<String> = options.spared.byMostPartitions
    scope.backends = project.backends
    // Without known clients, any service may be the one that measures the test's times.
    scope.allowsClockJumps = !clients.isEmpty && !isGiven(.clockJump)
    // A service that ran on would spend the hour on retries.
    let awake = Set(options.nodes(sparedBy: .pause).map { options.nodes[$0] }).subtracting(clients)
    scope.allowsLongPause =
      awake.isSubset(of: project.setupJobs) && project.hasCommands
      && (!project.isSuite || project.hasFinalCommand)
    // At a given rate, the commands of 20 minutes would cost as much as a whole sweep.
    guard scope.allowsScript, scope.allowsLongFaults, !isGiven(.rate), !project.isSuite else { return scope }
    for fault in [Fault.kill, .partition] where options.canHit(fault) {
      scope.outageTargets[fault] = options.targets(of: fault).map { options.nodes[$0] }.filter(
        project.backends.contains)
    }
    return scope
  }

  private func canTakeEffect(_ fault: Fault, _ options: TestOptions) -> Bool {
    guard options.canHit(fault), fault != .powerLoss || !isGiven(.noDisk) else { return false }
    guard let project = target.project else {
      // A program of --bin has promised nothing about SIGTERM, and needs a data directory to survive a crash.
      return fault != .stop && (!fault.endsNodes || target.hasDataDirectories)
    }
    return fault != .powerLoss
      || options.targets(of: fault).contains { project.writers.contains(options.nodes[$0]) }
  }
}
