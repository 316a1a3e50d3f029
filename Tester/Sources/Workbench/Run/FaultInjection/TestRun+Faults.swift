import EddyCheckers
package import EddyHistory
import EddyNetwork
package import EddyTiming
import EddyWire

extension TestRun {
  private static let gracefulFaults: [Fault] = Fault.recorded.filter { $0.has(.endsGracefully) }

  /// Carries out the changes of the fault table, in order.
  func applyFaults() {
    let directives: [FaultDirective] = faults.takeDirectives()
    for directive in directives { apply(directive) }
    if !directives.isEmpty { driver.faultsDidChange(self) }
    recordRestarts()
  }

  private func apply(_ directive: FaultDirective) {
    switch directive {
    case .setPartition(let partition): context.network.partition = partition
    case .setShare(.lost, let shares): (context.network.loss, context.network.linkLoss) = (shares.all, shares)
    case .setShare(.duplicated, let shares):
      (context.network.duplication, context.network.linkDuplication) = (shares.all, shares)
    case .setShare(.late, _): preconditionFailure("late messages have a delay too")
    case .setShare(let fate, let shares): context.perform(.setTCPFault(fate, shares))
    case .setLateness(let faults): context.network.lateness = faults
    case .setHeld(let nodes, let links):
      (context.network.heldNodes, context.network.heldLinks) = (nodes, links)
    case .setSlowDNS(let nodes): context.perform(.setSlowDNS(nodes))
    case .release(let node): context.network.release(node, at: now)
    case .order(let order, let node): driver.take(order, for: node, self)
    case .countEffects(let row): countEffects(ofRow: row)
    case .record(let entry) where Self.gracefulFaults.contains(where: { $0.entries.stop == entry.function }):
      pendingRestarts.append(entry)
      recordRestarts()
    case .record(var entry):
      entry.time = timeOfOperations
      let isStop = Self.gracefulFaults.contains { $0.entries.start == entry.function }
      recordRestarts(stoppedAgain: isStop ? victims(of: entry) : [])
      context.history.append(entry)
      recordSignals(after: entry)
    }
  }

  private func recordSignals(after entry: Operation) {
    guard hasServices, case .start? = FaultCodec([.stop]).decode(entry) else { return }
    for node in victims(of: entry) {
      guard case let name = driver.stopSignal(of: node), name != StopSignal.standard else { continue }
      context.history.append(StopSignal(name, to: options.nodes[node]).entry(at: entry.time))
    }
  }

  func noteSlowLookup(of name: String, by node: Int) {
    guard faults.credit(slowLookupOf: name, by: node, at: now) else { return }
    context.history.append(SlowLookup(of: name, by: options.nodes[node]).entry(at: timeOfOperations))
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
    let status: NodeStatus = driver.status(of: node)
    if status == .exited { return .exited }
    if status == .absent { return .stoppedByTest }
    if fault.storage != nil {
      let leavesConnections: Bool = fault == .powerLoss && disk?.hasExposedConnections == true
      return disk?.isUnused == true && !leavesConnections ? .noFiles : nil
    }
    // A stopped service gets its new container all the same.
    let mayBeHeld: Bool = network.isDown(node) || fault == .pause && !isTerminating(node)
    guard mayBeHeld, faults.rows[row].state.nodes(.removed).isEmpty else { return nil }
    let holder: FaultSource? = faults.otherHolder(of: node, than: row)
    if holder == .test { return .stoppedByTest }
    return holder != nil || status == .awaitingDependencies ? .alreadyDown : nil
  }

  /// A stop ends in the history when its nodes have really restarted, or when one of them is stopped again.
  package func recordRestarts(stoppedAgain: [Int] = []) {
    for var entry in exchange(&pendingRestarts, with: []) {
      let nodes = victims(of: entry)
      if nodes.contains(where: {
        [.stopping(restarts: true), .awaitingDependencies].contains(driver.status(of: $0))
      }),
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

  /// Passes an order to a node's host, and tells the network.
  package func carryOut(_ order: NodeOrder, on node: Int) {
    context.perform(.order(order, node: node))
    if order.endsAtOnce { noteEnd(of: node) }
    if order == .cutPower { context.network.cutPower(of: node) }
    guard order == .start else { return }
    context.network.start(node)
    if options.hasStaleRestarts { context.serviceNetwork.forgetSequentialView(of: node) }
    resumeReading(node)
  }

  package func planFaults(afterRestartOf node: Int) {
    guard phase == .running, options.script.contains(where: { $0.trigger?.event == .restart }) else { return }
    nemesis?.eventFaults.plan(after: .restart, of: node, at: now)
    scheduleNemesis()
  }

  package func noteEnd(of node: Int) {
    context.raft.noteStop(of: node, at: now)
    context.network.kill(node, at: context.now)
    workloadDriver?.noteEnd(of: node, self)
  }

  /// Whether a node has got SIGTERM, so that it may exit.
  package func isTerminating(_ node: Int) -> Bool {
    if case .stopping = driver.status(of: node) { true } else { false }
  }

  /// Notes that a workload's node has exited after SIGTERM. Starts it if its fault has already ended.
  package func noteTermination(of node: Int, at now: Instant) {
    guard !isFinished, let restarts = workloadDriver?.terminating[node]?.restarts else { return }
    move(to: now)
    noteEnd(of: node)
    if restarts { driver.take(.start, for: node, self) }
    recordRestarts()
    workloadDriver?.enterNextPhase(self)
  }

  package func warnOfSlowStop(of node: Int, after gracePeriod: Duration, wasIgnored: Bool = false) {
    let name: String = options.nodes[node]
    let seconds: String = (gracePeriod.milliseconds / 1000).shortest
    let signal: String = driver.stopSignal(of: node)
    var text = "\(name) did not exit within \(seconds) s of \(signal), so Eddy killed it."
    if wasIgnored {
      text = """
        \(name) ignored its stop signal \(signal), so Eddy killed it. In a container, the main process gets only the signals \
        that it handles. Add a handler or init: true. If a script starts the program, use exec.
        """
    }
    warnOnce(.warning(.slowShutdown, text, about: name))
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
  package var startedFaultCount: Int { faults.nextNumber }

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

  /// The active faults of all sources.
  package var activeRecords: [FaultRecord] { faults.activeRows.map(\.record) }

  /// The faults that have had an effect, on the clock of the history.
  package var effectiveFaults: [FaultInterval] {
    zip(history.faults, faults.rows.filter { !$0.isOmitted }).filter { $1.effectCount > 0 }.map(\.0)
  }

  /// For each fault of the history, its number for `--without-faults`; nil if Eddy has not injected it.
  package var faultNumbers: [Int?] { faults.rows.filter { !$0.isOmitted }.map(\.number) }
}
