import EddyHistory
import EddyNetwork
package import EddyNode
import EddyRaftLab
package import EddyRun
import EddySimulation
package import EddyTiming
import EddyWire

/// Drives a run in virtual time. It does not wait, and its course depends only on the options and the seed.
///
/// The nodes are the same objects that the daemon runs, and the run is the same that drives real processes.
/// Only the clock differs: it jumps from one event to the next.
package final class SimulatedRun {
  /// The run. Its clock is virtual.
  package let run: TestRun
  private let nodes: any VirtualNodes
  /// The same nodes, if they are objects of this process.
  private var host: NodeHost?
  /// The same nodes, if they can run test commands.
  private let serviceHosts: (any ServiceHosts)?
  /// The nodes' disks; nil if they have none.
  private let disks: DiskConditions?
  private let conditions: Conditions
  private let hasFaultsAtCalls: Bool
  private var hasTestStarted = false
  private var diskFaultSwitches: [(time: Instant, isOn: Bool)] = []
  /// Nil without `--final-latency`.
  private var finalLatency: FinalLatency?

  /// - Parameters:
  ///   - run: A run that has not begun.
  ///   - conditions: Conditions of clocks, links and slow nodes during the whole run.
  ///   - logLevel: The minimum level of the nodes' log lines.
  ///   - recordsStates: Whether to record what the nodes know after each step.
  ///   - makeHandler: Makes the handler of a node; called for each start.
  package convenience init(
    _ run: TestRun, conditions: Conditions = Conditions(), logLevel: LogLevel = .info,
    recordsStates: Bool = false, makeHandler: @escaping (_ node: Int) -> any Handler
  ) {
    self.init(
      run, conditions: conditions, logLevel: logLevel, recordsStates: recordsStates, calls: nil,
      makeHandler: makeHandler)
  }

  /// - Parameter calls: Counts the calls into the nodes' code; nil if nobody wants to know.
  package convenience init(
    _ run: TestRun, conditions: Conditions, logLevel: LogLevel = .info, recordsStates: Bool,
    calls: NodeCalls?, makeHandler: @escaping (_ node: Int) -> any Handler
  ) {
    let host = NodeHost(
      count: run.options.nodes.count, seed: Self.seed(of: run.options), logLevel: logLevel,
      disks: conditions.disks(with: run.options),
      watch: StepWatch(run.options, limit: calls?.limit),
      makeHandler: makeHandler)
    host.limits = run.limits
    host.maximumLineLength = run.options.maximumLineLength
    host.calls = calls
    host.origin = { [unowned run] in run.origin }
    if recordsStates {
      host.stateRecorder = StateRecorder(nodes: run.options.nodes.count, limits: run.limits)
    }
    if !run.options.optionalFaults.contains(.diskFaults) { host.makeDiskErrorsLikely() }
    self.init(run, conditions: conditions, nodes: host)
    self.host = host
  }

  /// - Parameters:
  ///   - run: A run that has not begun.
  ///   - conditions: Conditions of clocks, links and slow nodes during the whole run.
  ///   - nodes: The nodes, none of which has been started.
  package init(_ run: TestRun, conditions: Conditions, nodes: any VirtualNodes) {
    self.run = run
    self.nodes = nodes
    self.conditions = conditions
    serviceHosts = nodes as? any ServiceHosts
    finalLatency = run.options.finalLatency.map(FinalLatency.init)
    disks = conditions.disks(with: run.options)
    if serviceHosts != nil, let disks, disks.syncsFail || disks.faults.contains(.full) {
      run.failingDisks = disks
    }
    hasFaultsAtCalls = run.options.hasFaultsAtCalls || run.options.census != nil || run.failingDisks != nil
    // Only what programs do may depend on more than the seed.
    run.hasPrograms = nodes.reproducibility != nil
    conditions.apply(
      to: nodes, &run.network, count: run.options.nodes.count, seed: Self.seed(of: run.options))
    setClockJumps(for: .off)
    run.noteExactOrderOfLogs()
    nodes.observeFailures { [run, unowned nodes] cause, node, termination in
      var failure = RunFailure(cause, node: run.options.nodes[node], termination: termination)
      if let ending = failure.ending {
        let log: [LogLine] = nodes.log.filter { $0.node == node }
        failure.site = CrashSite.of(
          nodes.fatalSignal(of: nil, on: node),
          message: OutputExcerpt.lastWords(in: log, before: ending, at: run.now),
          at: run.now, reversedLog: log.reversed())
      }
      run.fail(failure)
    }
  }

  /// The seed of everything about the nodes. The run's own generator is not used: its course must not depend on what
  /// runs the nodes.
  package static func seed(of options: TestOptions) -> UInt64 {
    RandomStream.nodes.seed(from: options.randomSeed)
  }

  /// Whether another run gives the same messages; nil if that is certain by construction.
  var reproducibility: Reproducibility? { nodes.reproducibility }

  /// The beginning of the last output line of the node that failed, if the line has no newline; otherwise empty.
  var unfinishedLine: [UInt8] {
    guard let failure = run.failure, let node = run.options.nodes.firstIndex(of: failure.node) else {
      return []
    }
    return nodes.unfinishedLine(of: node)
  }

  /// The nodes' log lines, in order.
  package var log: [LogLine] { nodes.log }

  /// The nodes' states after each step that changed them. Empty unless they were asked for.
  package var states: RecordedStates { nodes.states }

  /// Runs to the end.
  package func runToEnd() {
    let cluster = VirtualTime(nodes, carrier: self)
    observeDisks(in: cluster)
    if hasFaultsAtCalls { serviceHosts?.observeCalls { [run] in run.take($0, for: $1, on: $2, at: $3) } }
    nodes.logged = { [run, weak cluster] in run.noteLogLine($0, of: $1, at: cluster?.now ?? run.now) }
    nodes.terminated = { [run, weak cluster] in run.noteTermination(of: $0, at: cluster?.now ?? run.now) }
    nodes.transmitted = { [run, unowned cluster] in run.transmit($0, at: cluster.now) }
    nodes.wrote = { [run, unowned cluster] in run.observe($0, by: $1, at: cluster.now) }
    serviceHosts?.hostReported = { [run, unowned cluster] in run.take($0, from: $1, at: cluster.now) }
    let watch = host?.watch
    watch?.advance(in: run.phase, at: cluster.now)
    if let timing = conditions.otherTiming, timing.start == nil { begin(timing) }
    run.begin(at: cluster.now)
    carryOut(at: cluster.now)
    if let timing = conditions.otherTiming, let start = timing.start {
      // The history's clock has no origin until the test has started.
      while !run.isFinished {
        let end: Int = hasTestStarted ? run.origin.nanoseconds + start.nanoseconds : Int.max
        guard cluster.step(by: Instant(nanoseconds: end)) else { break }
        watch?.advance(in: run.phase, at: cluster.now)
      }
      begin(timing)
    }
    while !run.isFinished, cluster.step(by: Instant(nanoseconds: .max)) {
      watch?.advance(in: run.phase, at: cluster.now)
    }
    watch?.advance(in: .finished, at: cluster.now)
    run.move(to: cluster.now)
    run.hintOnNodes = run.options.nodes.indices.lazy.compactMap { self.host?.hint(on: $0) }.first
    for node in run.options.nodes.indices {
      if case let line = nodes.unfinishedLine(of: node), !line.isEmpty {
        run.noteUnfinishedLine(line, of: node)
      }
    }
    addEvidence()
  }

  var workerCrashes: [WorkerCrash] { nodes.workerCrashes }

  private func begin(_ timing: OtherTiming) {
    var random = SeededGenerator(seed: timing.seed)
    run.network.jitter = Jitter(seed: random.next())
    // One delay for all commands and one step for all clocks keep races between commands, and add no skew.
    run.delayCommands(by: .nanoseconds(1 + random.below(1_000_000)))
    let step: Duration = .nanoseconds(1_000_000 + random.below(9_000_000))
    nodes.vary(clockStep: timing.clockOffset + step, entropy: random.next())
  }

  /// Adds what only the hosts of the nodes know.
  private func addEvidence() {
    for node in run.options.nodes.indices {
      if let reason = nodes.reasonForLostLines(of: node) { run.noteLostLines(of: node, reason) }
    }
    if let disks { run.addEvidence(of: disks, switches: diskFaultSwitches) }
    if run.options.raft.requires(.smallDirectory) {
      run.noteLargestDirectory(size: nodes.largestDirectorySize)
    }
  }

  private func observeDisks(in cluster: VirtualTime) {
    guard let disks else { return }
    run.disks.isStrict = disks.isStrict
    // The run outlives the nodes.
    run.diskProbe = DiskProbe(latency: disks.latency) { [weak nodes] in
      nodes?.diskActivity(of: $0) ?? DiskActivity()
    }
    nodes.observeDisks(
      events: { [run] in run.record($0) },
      gaveUp: { [run, weak cluster] in run.noteGivingUp(of: $0, at: cluster?.now ?? run.now) })
  }

  private func setClockJumps(for state: TestRun.HostFaults) {
    guard conditions.draws.clockJumps else { return }
    let largest: Duration = max(.milliseconds(conditions.clockJump), Conditions.Draws.negligible)
    let hitsAll: Bool = conditions.clockJumpTarget == .all
    let jumps: Bool = hitsAll ? state != .suspended : state == .on
    nodes.setClockJumps(
      upTo: jumps ? largest : .zero,
      of: hitsAll ? Array(run.options.nodes.indices) : run.options.servers)
  }

  private func carryOut(at now: Instant) {
    var commands = run.takeCommands()
    while !commands.isEmpty {
      for command in commands {
        switch command {
        case .order(let order, let node):
          if order == .start { run.noteStart(of: node) }
          nodes.carryOut(order, on: node, at: now)
        case .deliver(let line, let node): nodes.deliver(line, to: node, at: now)
        case .setHostFaults(let state):
          if state == .on { nodes.beginDiskFaults() } else { nodes.endDiskFaults() }
          diskFaultSwitches.append((time: now, isOn: state == .on))
          setClockJumps(for: state)
        case .setTCPFault(let fate, let shares):
          nodes.setTCPFault(fate, shares: shares, sparing: run.network.spared[fate] ?? [])
        case .setSlowDNS(let victims): serviceHosts?.setSlowDNS(of: victims)
        case .startSide(let program, let node): serviceHosts?.start(program, on: node)
        case .killSide(let purpose, let node): serviceHosts?.kill(purpose, on: node)
        }
      }
      commands = run.takeCommands()
    }
    if hasFaultsAtCalls { serviceHosts?.setCallTraps(run.callTraps) }
    for segment in run.takeSegments() { nodes.deliver(segment: segment.line, to: segment.node, at: now) }
  }
}

extension SimulatedRun: MessageCarrier {
  package var nextDeadline: Instant? { run.nextDeadline }

  package func take(_ line: UnsafeRawBufferPointer, from node: Int, at now: Instant) {
    finalLatency?.countMessage(in: run, at: now)
    run.receive(line, from: node, at: now)
  }

  package func advance(to now: Instant) {
    run.advance(to: now)
    if hasTestStarted { finalLatency?.beginIfDue(in: run, nodes) }
    carryOut(at: now)
    guard !hasTestStarted, run.phase != .initializing, run.phase != .setup else { return }
    hasTestStarted = true
    serviceHosts?.testDidStart(origin: run.origin)
  }
}
