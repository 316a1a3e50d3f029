package import EddyHistory
import EddyTiming

// Which faults and scenarios can take effect in a test, and are allowed there.

extension Swarm {
  /// The faults that a swarm of programs knows, apart from those that need containers.
  package static let allFaults: [Fault] = [
    .partition, .kill, .powerLoss, .stop, .pause, .stall, .loss, .reset, .split, .close, .cut,
  ]
  /// The shortest long outage. Linux gives up on a TCP connection after about this time.
  static let longOutage = Duration.seconds(900)

  /// Nil unless the swarm chooses the faults of a Compose project.
  var project: SwarmTarget.Project? { isGiven(.nemesis) ? nil : target.project }
  var clients: Set<String> { asked.options.spared.byMostPartitions }
  private var isLengthFree: Bool { !isGiven(.timeLimit) && target.project?.endsWithService != true }
  var allowsScript: Bool { isLengthFree && !isGiven(.fault) }

  /// Without known clients, any service may be the one that measures the test's times.
  var allowsClockJumps: Bool {
    project != nil && !asked.options.servers.isEmpty && !clients.isEmpty && !isGiven(.clockJump)
  }

  var kinds: [Fault] {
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

  /// The scenarios of consecutive seeds.
  var cycle: [Scenario] {
    let failovers: Int = failovers(inLap: 0).count
    if asked.options.keepsFaults, failovers > 0 { return (0..<failovers).map(Scenario.failover) }
    let kinds: [Fault] = kinds
    let rows: [Scenario] = Scenario.table.filter { row in
      guard row.needs.allSatisfy(meets) else { return false }
      if case .clockJumps? = row.extra, allowsClockJumps { return true }
      // DNS is slow only for a service that is down.
      return row.faults.isEmpty || row.faults.contains { $0 != .dns && kinds.contains($0) }
    }
    return Scenario.cycle(of: rows, filler: asked.target.hasWorkload ? .anyFaults : nil, failovers: failovers)
  }

  private func meets(_ need: Scenario.Need) -> Bool {
    let options: TestOptions = asked.options
    let choosesFaults: Bool = !isGiven(.nemesis, .fault) && !options.keepsFaults
    switch need {
    case .ownLoad: return !asked.target.hasWorkload
    case .calls: return asked.target.runsPrograms && (choosesFaults || !asked.target.hasWorkload)
    case .hardened:
      return target.nodes.isHardened && choosesFaults
        && (!isGiven(.nodeCount, .nodes) || options.nodes.count >= 3)
    case .gossip: return ProgressRule(options).comparesFinalReads
    case .majority: return ProgressRule(options).needsMajority
    case .stateless: return !target.nodes.isDurable
    case .replicaAck: return target.nodes.waitsForReplica
    case .disks: return target.nodes.isDurable && !isGiven(.noDisk)
    case .freeLength: return isLengthFree
    case .longRun: return isLengthFree && !isGiven(.nemesisInterval, .operations)
    case .freeLoad:
      return isLengthFree && !isGiven(.rate, .valueSize, .maxLine, .bandwidth, .nodeCount, .nodes)
    case .pausableServers:
      guard let project, project.hasCommands,
        project.hasFinalCommand || !project.isSuite && !project.endsWithService
      else { return false }
      // A service that ran on would spend the hour on retries.
      let servers: Set<String> = Set(options.nodes).subtracting(clients).subtracting(project.setupJobs)
      return !servers.isEmpty && servers.isSubset(of: names(hitBy: .pause))
    case .backend(let fault):
      // At a given rate, the commands of 20 minutes would cost as much as a whole sweep.
      guard allowsScript, !isGiven(.rate), project?.isSuite == false else { return false }
      return options.canHit(fault) && !backends(hitBy: fault).isEmpty
    }
  }

  func names(hitBy fault: Fault) -> [String] {
    let names: [String] = asked.options.targets(of: fault).map { asked.options.nodes[$0] }
    guard fault == .recreate, let project else { return names }
    return names.filter { !project.keptContainers.contains($0) }
  }

  func backends(hitBy fault: Fault) -> [String] {
    names(hitBy: fault).filter { project?.backends.contains($0) == true }
  }
}
