import EddyCheckers
import EddyHistory
import EddyNetwork
package import EddyTiming
import EddyWire

extension TestRun {
  private static let gracefulFaults: [Fault] = Fault.recorded.filter { $0.has(.endsGracefully) }

  /// Carries out the changes of the fault table, in order.
  func applyFaults() {
    for directive in faults.takeDirectives() { apply(directive) }
    recordRestarts()
  }

  private func apply(_ directive: FaultDirective) {
    switch directive {
    case .setPartition(let partition): context.network.partition = partition
    case .setShare(.lost, let share): context.network.loss = share
    case .setShare(.duplicated, let share): context.network.duplication = share
    case .setShare(.reset, let share): context.perform(.setTCPFault(.reset, share: share))
    case .setShare(.split, let share): context.perform(.setTCPFault(.split, share: share))
    case .setShare(.late, _): preconditionFailure("late messages have a delay too")
    case .setLateness(let faults): context.network.lateness = faults
    case .setHeld(let nodes): context.network.heldNodes = nodes
    case .release(let node): context.network.release(node, at: now)
    case .order(let order, let node): give(order, to: node)
    case .countEffects(let row): countEffects(ofRow: row)
    case .record(let entry) where Self.gracefulFaults.contains(where: { $0.entries.stop == entry.function }):
      pendingRestarts.append(entry)
      recordRestarts()
    case .record(var entry):
      entry.time = timeOfOperations
      let isStop = Self.gracefulFaults.contains { $0.entries.start == entry.function }
      recordRestarts(stoppedAgain: isStop ? victims(of: entry) : [])
      context.history.append(entry)
    }
  }

  private func countEffects(ofRow row: Int) {
    let record: FaultRecord = faults.rows[row].record
    let earlier: FaultTable.Miss? = faults.rows[row].miss
    // The fault has ended at this instant, before it could hold its node.
    if faults.rows[row].end != nil, record.fault == .pause || earlier != nil {
      return faults.credit(row, unless: earlier ?? .noDuration, at: now)
    }
    for node in record.victims.compactMap(options.nodes.firstIndex) {
      let disk: DiskActivity? = diskProbe?.activity(node)
      faults.credit(
        row, unless: miss(ofRow: row, on: node, disk), hitsFiles: disk?.isUnused == false, at: now)
    }
  }

  /// Why a fault changes nothing on a node now; nil if it does.
  private func miss(ofRow row: Int, on node: Int, _ disk: DiskActivity?) -> FaultTable.Miss? {
    let fault: Fault = faults.rows[row].record.fault
    if driver.hasExited(node) { return .exited }
    if isIdle(node) { return .stoppedByTest }
    if fault.storage != nil {
      let leavesConnections: Bool = fault == .powerLoss && disk?.hasExposedConnections == true
      return disk?.isUnused == true && !leavesConnections ? .noFiles : nil
    }
    // A stopped service gets its new container all the same.
    let mayBeHeld: Bool = network.isDown(node) || fault == .pause && !isTerminating(node)
    guard mayBeHeld, faults.rows[row].state.nodes(.removed).isEmpty else { return nil }
    return faults.otherHolder(of: node, than: row).map { $0 == .test ? .stoppedByTest : .alreadyDown }
  }

  /// A stop ends in the history when its nodes have really restarted, or when one of them is stopped again.
  private func recordRestarts(stoppedAgain: [Int] = []) {
    for var entry in exchange(&pendingRestarts, with: []) {
      let nodes = victims(of: entry)
      if nodes.contains(where: { terminating[$0]?.restarts == true }),
        !nodes.contains(where: stoppedAgain.contains)
      {
        pendingRestarts.append(entry)
      } else {
        entry.time = timeOfOperations
        context.history.append(entry)
      }
    }
  }

  private func victims(of entry: Operation) -> [Int] {
    ((try? entry.value?.decoded(as: [String].self)) ?? []).compactMap(options.nodes.firstIndex)
  }

  private func give(_ order: NodeOrder, to node: Int) {
    if terminating[node] != nil, order == .start || order == .terminate {
      terminating[node]?.restarts = order == .start
      return
    }
    context.perform(.order(order, node: node))
    if order.endsAtOnce { noteEnd(of: node) }
    switch order {
    case .terminate:
      let end = now + gracePeriod(of: node)
      terminating[node] = (context.schedule(.endOfGrace(node: node), at: end), false, false)
    case .cutPower: context.network.cutPower(of: node)
    case .start:
      context.network.start(node)
      if options.hasStaleRestarts { context.serviceNetwork.forgetSequentialView(of: node) }
      resumeReading(node)
      driver.nodeRestarted(node, self)
      if faults.isPaused(node) { context.perform(.order(.pause, node: node)) }
      planFaults(afterRestartOf: node)
    case .kill, .wipe, .recreate, .pause, .resume: break
    }
  }

  private func planFaults(afterRestartOf node: Int) {
    guard phase == .running, options.script.contains(where: { $0.trigger?.event == .restart }) else { return }
    nemesis?.eventFaults.plan(after: .restart, of: node, at: now)
    scheduleNemesis()
  }

  /// The system calls that the nodes must report.
  package var callTraps: [CallTrap] { phase == .running ? nemesis?.callTraps ?? [] : [] }

  /// Starts the fault that has waited for a call. Returns the time until which the call's thread must stall, if it must.
  package func startFault(at call: TrappedCall, time: Instant) -> Instant? {
    guard phase == .running else { return nil }
    move(to: time)
    let earlier = nemesis?.endOfStall(of: call.node)
    nemesis?.take(call, leader: context.raft.leader, at: now)
    applyFaults()
    scheduleNemesis()
    let end = nemesis?.endOfStall(of: call.node)
    return end == earlier ? nil : end
  }

  private func noteEnd(of node: Int) {
    if let timer = terminating.removeValue(forKey: node)?.timer { context.cancel(timer) }
    stopTimeouts[node] = nil
    context.raft.noteStop(of: node, at: now)
    context.network.kill(node, at: context.now)
    workloadDriver?.setup.abandon(node, in: &context)
  }

  /// Whether a node has got SIGTERM, so that it may exit.
  package func isTerminating(_ node: Int) -> Bool { terminating[node] != nil }

  /// Notes that a node has exited after SIGTERM. Starts it if its fault has already ended.
  package func noteTermination(of node: Int, at now: Instant) {
    guard !isFinished, let restarts = terminating[node]?.restarts else { return }
    move(to: now)
    noteEnd(of: node)
    if restarts { give(.start, to: node) }
    recordRestarts()
    workloadDriver?.enterNextPhase(self)
  }

  private func gracePeriod(of node: Int) -> Duration {
    stopTimeouts[node] ?? (gracePeriods.isEmpty ? Fault.gracePeriod : gracePeriods[node])
  }

  /// Kills the services that have ignored their stop signal now, so that the kill does not fall into a quiet period.
  func endIgnoredStops() {
    for node in options.nodes.indices where terminating[node]?.isIgnored == true { endGracePeriod(of: node) }
  }

  func endGracePeriod(of node: Int) {
    let name = options.nodes[node]
    let seconds = (gracePeriod(of: node).milliseconds / 1000).shortest
    let signal = gracePeriods.isEmpty ? "SIGTERM" : "its stop signal"
    var text = "\(name) did not exit within \(seconds) s of \(signal), so Eddy killed it."
    if terminating[node]?.isIgnored == true {
      text = """
        \(name) ignored its stop signal, so Eddy killed it. In a container, the main process gets only the signals \
        that it handles. Add a handler or init: true. If a script starts the program, use exec.
        """
    }
    if !faults.isPaused(node), stopTimeouts[node] != Duration.zero {
      warnOnce(.warning(.slowShutdown, text, about: name))
    }
    context.perform(.order(.kill, node: node))
    noteTermination(of: node, at: now)
  }

  /// The time after which a node that has given up is started again, as by a supervisor.
  private static let restartDelay = Duration.seconds(1)

  /// Takes the news that a node has ended by itself after an error of its disk. That is right, so the run goes on: the
  /// history has it as a fault, at whose end the node starts again.
  ///
  /// Before operations no disk has faults, so there it is a failure.
  package func noteGivingUp(of node: Int, at now: Instant) {
    guard !isFinished else { return }
    move(to: now)
    guard nemesis != nil else {
      return fail(RunFailure(.crashed(status: "disk error"), node: options.nodes[node]))
    }
    let restart = self.now + Self.restartDelay
    let record = FaultRecord(.givingUp, victims: [options.nodes[node]])
    faults.admit(record, from: .diskError, at: self.now, until: restart)
    noteEnd(of: node)
    applyFaults()
    context.schedule(.restart, at: restart)
  }
}

extension TestRun {
  /// The number of faults that have started, those that the options skip included.
  public var startedFaultCount: Int { faults.nextNumber }

  /// The periods in which a simulated disk was full, on the clock of the history.
  var fullDiskPeriods: [FullDisk] {
    let needsMajority = ProgressRule(options).needsMajority
    return disks.events.compactMap { event -> FullDisk? in
      guard case .full(let end) = event.kind else { return nil }
      let first: Instant = .zero + (event.time - origin)
      let last: Instant = .zero + (max(end, event.time) - origin)
      return FullDisk(first..<last, excusing: needsMajority ? nil : options.nodes[event.node])
    }
  }

  /// Whether a fault keeps a node down or paused.
  package func isHeldByFault(_ node: Int) -> Bool { faults.holds(node) }

  /// For each fault of the history, its number for `--without-faults`; nil for a node that exited after a disk error.
  package var faultNumbers: [Int?] { faults.rows.filter { !$0.isOmitted }.map(\.number) }
}
