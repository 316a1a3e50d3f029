package import EddyHistory
import EddyNetwork
import EddyTiming

// Which of the requested faults took effect. Each item is named after the flag that requests it.

extension TestRun {
  /// The evidence that drivers add during the run.
  package var evidence: Evidence {
    get { context.evidence }
    _modify { yield &context.evidence }
  }

  /// All evidence that cannot be recovered from the history and the record. To be read when the run is over.
  package var recordedEvidence: Evidence {
    var all = evidence
    for item in scriptItems + ruleItems + nemesisItems + [leaderItem, staleRestartItem].compactMap(\.self) {
      all.add(item)
    }
    for item in testFaultItems { all.add(item) }
    // Built-in nodes exit only for that reason, but the exit of a program could also be a crash.
    for node in history.faults.filter({ hasPrograms && $0.fault == .givingUp }).flatMap(\.record.victims)
      .uniqued()
    {
      all.warnings.append(
        .warning(
          .exitAfterDiskError, "\(node) exited after a disk error. This is allowed, so Eddy restarted it.",
          about: node))
    }
    return all
  }

  /// Sentences on the faults of the script whose time never came, or that hit no node.
  public var faultsThatNeverStarted: [String] {
    options.script.indices.compactMap { index in
      options.script[index].start >= options.timeLimit
        || nemesis?.scriptedWithoutTarget.contains(index) == true
        ? scriptGap(index)?.text : nil
    }
  }

  package var effectiveFaultCount: Int { effectiveFaults.count }

  /// The injected faults that had an effect.
  package var effectiveFaults: [FaultInterval] {
    history.faults.filter { $0.record.isInjected && reasonForNoEffect(of: $0) == nil }
  }

  private struct Reason {
    /// The same in all seeds that have this reason.
    let cause: String
    let text: String
  }

  /// Why a fault of the history changed nothing; nil if it had an effect.
  private func reasonForNoEffect(of interval: FaultInterval) -> Reason? {
    let victims = interval.record.victims
    switch interval.fault.effect {
    case .links:
      if interval.record.isEffective {
        if !options.isSelfDriven || separatesRunningNodes(interval) { return nil }
        return Reason(cause: "stopped", text: "it cut off only services that the test kept stopped")
      }
      if options.nodes.count > 1 {
        return Reason(
          cause: "not-separated", text: "it did not separate any nodes. Use more nodes or --partitions one")
      }
      return Reason(
        cause: "too-few",
        text: options.isSelfDriven
          ? Self.tooFewServices : "it requires at least two nodes. Raise --node-count")
    case .messages(let fate):
      guard options.canHit(interval.fault) else { return Reason(cause: "too-few", text: Self.tooFewServices) }
      let count =
        switch fate {
        case .lost: network.randomlyLostCount
        case .late: network.lateCount
        case .duplicated: network.duplicatedCount
        case .reset, .split: tcpFaultCount(fate, during: interval)
        }
      if count == 0, fate == .split {
        return Reason(cause: "no-traffic", text: "it met no TCP write of more than 1,448 bytes")
      }
      if count == 0, fate == .reset {
        return Reason(cause: "no-traffic", text: "little or no data was sent over TCP while it was active")
      }
      return count > 0
        ? nil
        : Reason(
          cause: "no-traffic",
          text: "it affected no messages, because little or no network traffic was sent while it was active")
    case .nodes(.held, _):
      return network.heldCount > 0
        ? nil : Reason(cause: "no-traffic", text: "no message from another node arrived while it was active")
    case .nodes where victims.isEmpty: return Reason(cause: "no-target", text: "it selected no node")
    case .nodes:
      let ended = testRecord.endedServices.filter {
        $0.leavesServiceDown && $0.end - origin <= interval.start - .zero
      }
      let running = victims.filter { victim in !ended.contains { options.nodes[$0.node] == victim } }
      if running.isEmpty {
        return Reason(cause: "exited", text: "\(victims.enumerated(limit: 4)) had already exited")
      }
      if !interval.record.isByTest, running.allSatisfy({ wasStoppedByTest($0, during: interval) }) {
        return Reason(cause: "stopped", text: "the test kept \(running.enumerated(limit: 4)) stopped")
      }
      if interval.fault.has(.endsGracefully), running.allSatisfy({ wasKilled($0, before: interval) }) {
        return Reason(
          cause: "killed", text: "another fault had already killed \(running.enumerated(limit: 4))")
      }
      guard let storage = interval.fault.storage, haveUnusedDisks(running, at: interval.start) else {
        return nil
      }
      let times = running.flatMap { lossesWithConnections[$0] ?? [] }
      if times.contains(where: { $0 - origin == interval.start - .zero }) { return nil }
      let laterWriters = running.filter { disksUnusedUntil[$0] != now }
      if interval.fault == .powerLoss, !laterWriters.isEmpty {
        return Reason(
          cause: "before-first-write",
          text:
            """
            it affected no files, because the power failed before the first write of \
            \(laterWriters.enumerated(limit: 4)). Use --fault with a later time, or make the test longer
            """)
      }
      return Reason(
        cause: "no-files",
        text:
          """
          it affected no files, because \(running.enumerated(limit: 4)) had written nothing to \
          \(storage). \(diskAdvice)
          """)
    }
  }

  private func separatesRunningNodes(_ partition: FaultInterval) -> Bool {
    for cut in partition.record.links.isolated where !wasStoppedByTest(cut.node, during: partition) {
      if cut.unheard.contains(where: { !wasStoppedByTest($0, during: partition) }) { return true }
    }
    return false
  }

  private func tcpFaultCount(_ fate: MessageFate, during interval: FaultInterval) -> Int {
    let end: Instant = interval.end ?? Instant(nanoseconds: .max)
    let times: [Instant] = tcpFaultTimes[fate] ?? []
    return times.count { $0 >= interval.start && $0 <= end }
  }

  private func wasKilled(_ node: String, before stop: FaultInterval) -> Bool {
    history.faults.contains { other in
      other.fault.endsNodes && !other.fault.has(.endsGracefully) && other.record.victims.contains(node)
        && other.start <= stop.start && other.end.map { $0 > stop.start } ?? true
    }
  }

  /// Whether nodes had not yet written to their disks at a time of the history.
  private func haveUnusedDisks(_ nodes: [String], at time: Instant) -> Bool {
    nodes.allSatisfy { node in disksUnusedUntil[node].map { $0 - origin >= time - .zero } ?? false }
  }

  /// Packet loss and duplication are a matter of chance, and some workloads send no messages between nodes.
  private func need(of fault: Fault) -> Evidence.Need {
    guard case .messages = fault.effect, options.canHit(fault) else { return .run }
    if fault.has(.needsTCP) {
      let isOptional = options.optionalFaults.contains { $0.rawValue == fault.rawValue }
      return isOptional ? .optional : .run
    }
    return options.isSelfDriven ? .sweep : .optional
  }

  private static let tooFewServices = "it requires two services that are not exempt from network faults"

  /// Where programs must keep their data for disk faults to reach it, without a full stop.
  private var diskAdvice: String {
    let place = hasServices ? "a volume that only one service writes to" : "{dir}"
    return "Keep the data in \(place). If the program stores no data, use the fault kill instead"
  }

  // MARK: Scripted faults

  private enum ScriptOutcome: Equatable {
    case notStarted, noTarget, skipped
    case started(Int)
  }

  private func positions(where isIncluded: (FaultSource) -> Bool) -> [Int] {
    let rows = faults.rows.filter { !$0.isOmitted }
    return rows.indices.filter { isIncluded(rows[$0].source) }
  }

  private func scriptOutcome(_ index: Int) -> ScriptOutcome {
    if let position = positions(where: { $0 == .script(index) }).first { return .started(position) }
    if faults.rows.contains(where: { $0.source == .script(index) }) { return .skipped }
    return nemesis?.scriptedWithoutTarget.contains(index) == true ? .noTarget : .notStarted
  }

  private func scriptGap(_ index: Int) -> Reason? {
    let fault = "the fault \"\(options.script[index])\""
    switch scriptOutcome(index) {
    case .skipped: return nil
    case .started(let position):
      let faults = history.faults
      return (faults.indices.contains(position) ? reasonForNoEffect(of: faults[position]) : nil).map {
        Reason(cause: $0.cause, text: "\(fault) had no effect: \($0.text).")
      }
    case .noTarget:
      return Reason(
        cause: "no-target",
        text: "\(fault) had no effect: no leader was known at that time, or a conflicting fault was active.")
    case .notStarted where options.script[index].start >= options.timeLimit:
      return Reason(
        cause: "time-limit",
        text:
          "\(fault) never started: operations ended after \((options.timeLimit.milliseconds / 1000).shortest) s. Raise --time-limit."
      )
    case .notStarted:
      return Reason(
        cause: "not-started",
        text:
          "\(fault) never started: the test had already ended or stopped all faults. Give --fault an earlier time."
      )
    }
  }

  private var scriptItems: [Evidence.Item] {
    options.script.indices.filter { scriptOutcome($0) != .skipped && options.script[$0].trigger == nil }.map {
      index in
      let gap = scriptGap(index)
      var need = Evidence.Need.run
      if case .started(let position) = scriptOutcome(index), history.faults.indices.contains(position) {
        let fault = history.faults[position].fault
        if !fault.has(.needsTCP) { need = self.need(of: fault) }
      }
      return Evidence.Item(
        option: "fault", value: "\(options.script[index])", count: gap == nil ? 1 : 0, need: need,
        ifNever: gap?.text, cause: gap?.cause)
    }
  }

  /// An item for each rule `on EVENT: FAULT`.
  private var ruleItems: [Evidence.Item] {
    let rules = (nemesis?.eventFaults ?? EventFaults(options, table: faults)).rules
    let faults = history.faults
    return rules.enumerated().filter { !$1.isThinned }.map { index, rule in
      let reasons = positions { $0.rule == index }.filter(faults.indices.contains).map {
        reasonForNoEffect(of: faults[$0])
      }
      let event = rule.trigger.event.name
      let reason: Reason =
        if let reason = reasons.first.flatMap(\.self) {
          reason
        } else if rule.trigger.event.isOfRaft, !hasRaftStates {
          Reason(cause: "no-states", text: "no node logged a Raft state line, such as role=leader term=1")
        } else if rule.trigger.event.isOfRaft, rule.eventCount == 0, !hasPrograms,
          policy.electionTimeout == nil
        {
          Reason(
            cause: "not-logged",
            text:
              "no node logged a \(event) event. The built-in nodes log commits and snapshots only with --raft or --election-timeout"
          )
        } else if rule.eventCount == 0 {
          Reason(cause: "no-event", text: "no \(event) event occurred before the time limit")
        } else {
          Reason(
            cause: "not-started",
            text: "it did not start after any of the run's \(rule.eventCount.counted("\(event) event"))")
        }
      return Evidence.Item(
        option: "fault", value: "\(rule.fault)", count: reasons.count { $0 == nil }, need: .run,
        ifNever: "the fault \"\(rule.fault)\" had no effect: \(reason.text).",
        cause: reason.cause)
    }
  }

  /// An item for each kind of `eddy-ctl fault` whose effect depends on what the services do.
  private var testFaultItems: [Evidence.Item] {
    let faults: [FaultInterval] = history.faults.filter { $0.record.isByTest }
    let kinds: [Fault] = faults.map { $0.fault }
    var items: [Evidence.Item] = []
    for kind in kinds.uniqued() where !kind.hitsNodes || kind == .powerLoss || kind == .hold {
      let own: [FaultInterval] = faults.filter { $0.fault == kind }
      let reasons: [Reason] = own.compactMap { reasonForNoEffect(of: $0) }
      let count: Int = own.count - reasons.count
      let reason: Reason? = count == 0 ? reasons.first : nil
      let name = "eddy-ctl fault \(kind)"
      let gap: String? = reason.map { "`\(name)` had no effect: \($0.text)." }
      let level: Evidence.Need = kind.has(.needsTCP) ? .run : need(of: kind)
      items.append(Evidence.Item(.fault, name, count: count, need: level, gap: gap, cause: reason?.cause))
    }
    return items
  }

  // MARK: Random faults

  private var nemesisItems: [Evidence.Item] {
    // These options take faults away on purpose.
    let isThinned = !options.skippedFaults.isEmpty || options.faultLimit < .max
    return options.faults.uniqued().map { kind in
      let reasons = history.faults.filter { $0.fault == kind && $0.record.isInjected }.map(reasonForNoEffect)
      let count = reasons.count { $0 == nil }
      let name = "--nemesis \(kind)"
      if isThinned {
        return Evidence.Item(
          option: "nemesis", value: kind.rawValue, count: count, need: .optional,
          ifNever: "\(name) had no effect, because --faults or --without-faults removed all of its faults.",
          cause: "removed")
      }
      // As in Maelstrom, a partition of one or two nodes may separate none of them, and the run is valid all the same.
      let isAsInMaelstrom = workloadDriver != nil && kind == .partition && !reasons.isEmpty
      let reason = options.canHit(kind) ? reasons.first.flatMap(\.self) : nil
      return Evidence.Item(
        option: "nemesis", value: kind.rawValue, count: count,
        need: isAsInMaelstrom ? .sweep : reasons.isEmpty ? .run : need(of: kind),
        ifNever: "\(name) had no effect: \(reason?.text ?? reasonForNoStart(of: kind)).",
        cause: reason?.cause ?? (options.canHit(kind) ? "not-started" : "exempt"))
    }
  }

  private func reasonForNoStart(of kind: Fault) -> String {
    if options.canHit(kind), options.startsAtCalls(kind) {
      return "no system call was chosen for it. Make the test longer, or raise --at-calls"
    }
    if options.canHit(kind) {
      return
        """
        the test ended before the first fault of this kind. Make the test longer, lower \
        --nemesis-interval, or use --fault
        """
    }
    if kind.hitsNodes { return "every service is exempt from this fault" }
    return Self.tooFewServices
  }

  private var leaderItem: Evidence.Item? {
    guard options.nemesisTarget == .leader, !options.faults.isEmpty else { return nil }
    return Evidence.Item(
      option: "nemesis-target", value: "leader", count: context.raft.leaderCount, need: .sweep,
      ifNever:
        "--nemesis-target leader had no effect, because no node logged role=leader. Faults targeted random nodes instead."
    )
  }

  private var staleRestartItem: Evidence.Item? {
    guard options.hasStaleRestarts else { return nil }
    let kills = SimulationPlan(options).kills
    return Evidence.Item(
      option: "stale-seq-kv", count: context.serviceNetwork.hasForgottenView ? 1 : 0,
      need: kills ? .sweep : .run,
      ifNever: "--stale-seq-kv had no effect, because no node was restarted after it had used seq-kv."
        + (kills ? "" : " Add --nemesis kill."), cause: kills ? nil : "no-kills")
  }

  // MARK: Disk faults

  /// Adds which faults of the simulated disks took effect. To be called when the run is over.
  package func addEvidence(of conditions: DiskConditions) {
    var counts: [String: Int] = [:]
    for event in disks.events {
      switch event.kind {
      case .full: counts["full", default: 0] += 1
      case .sync(_, _, let outcome):
        counts["slow", default: 0] += 1
        if outcome == .failed { counts["fail", default: 0] += 1 }
      case .loss: break
      }
    }
    let losses = history.faults.count { interval in
      (interval.fault == .powerLoss || interval.fault == .kill && conditions.killsLosePower)
        && !haveUnusedDisks(interval.record.victims, at: interval.start)
    }
    let causes = [
      "full": "no write needed more space while the disk was full. Raise --time-limit",
      "fail": "no fsync was randomly chosen to fail. Raise --time-limit",
      "slow": "no node called fsync on a simulated disk",
    ]
    for name in conditions.faultNames where name != "strict" {
      let isUnused = options.nodes.allSatisfy { disksUnusedUntil[$0] == now }
      let cause =
        isUnused
        ? "no program wrote to a simulated disk. \(diskAdvice)"
        : causes[name] ?? "no node with files on its disk was killed. Add --nemesis kill"
      // Swarms choose disk faults for built-in nodes, and slow disks for programs, in runs that are too short for them.
      evidence.add(
        Evidence.Item(
          option: "disk-faults", value: name, count: causes[name] == nil ? losses : counts[name, default: 0],
          need: hasPrograms && name != "slow" ? .run : .sweep,
          ifNever: "--disk-faults \(name) had no effect: \(cause).", cause: isUnused ? "no-files" : nil))
    }
  }
}

extension TestOptions {
  /// Whether a random fault of a kind has anything to hit. Between Eddy's nodes and Maelstrom's services one node is enough.
  package func canHit(_ fault: Fault) -> Bool {
    let targets = spared.targets(of: fault, among: nodes).count
    if fault.hitsNodes { return targets > 0 }
    return targets > (isSelfDriven ? 1 : 0)
  }
}

extension CommandRun {
  /// Whether a service stays down after this exit, while the test continues.
  fileprivate var leavesServiceDown: Bool {
    if case .optional = ending { true } else { ending == .exited(code: 0) }
  }
}
