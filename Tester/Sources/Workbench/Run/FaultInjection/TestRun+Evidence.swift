package import EddyHistory
import EddyNetwork
package import EddyTiming

// Which of the requested faults took effect. Each item is named after the flag that requests it.

extension TestRun {
  /// The evidence that drivers add during the run.
  package var evidence: Evidence {
    get { context.evidence }
    _modify { yield &context.evidence }
  }

  package func warn(_ warning: Diagnostic) { evidence.warnings.append(warning) }

  package func warnOnce(_ warning: Diagnostic) {
    if !evidence.warnings.contains(warning) { warn(warning) }
  }

  /// Adds an item that never happened.
  package func addGap(
    _ kind: Evidence.Kind, _ name: String, need: Evidence.Need, _ gap: String, cause: String? = nil
  ) {
    evidence.add(Evidence.Item(kind, name, count: 0, need: need, gap: gap, cause: cause))
  }

  /// All evidence that cannot be recovered from the history and the record. To be read when the run is over.
  package var recordedEvidence: Evidence {
    var all = evidence
    let single: [Evidence.Item] = [leaderItem, staleRestartItem, longPauseItem, sceneItem, lastingItem]
      .compactMap(\.self)
    for item in scriptItems + ruleItems + nemesisItems + single + testFaultItems { all.add(item) }
    if failure == nil {
      for item in loggedFailures.items(beside: testRecord, nodes: options.nodes) { all.add(item) }
    }
    // Built-in nodes exit only for that reason, but the exit of a program could also be a crash.
    for node in rows(where: { $0 == .diskError }).flatMap(\.record.victims).uniqued() where hasPrograms {
      all.warnings.append(
        .warning(
          .exitAfterDiskError, "\(node) exited after a disk error. This is allowed, so Eddy restarted it.",
          about: node))
    }
    return all
  }

  /// Sentences on the faults of the script whose time never came, or that hit no node.
  package var faultsThatNeverStarted: [String] {
    options.script.indices.filter {
      options.script[$0].start >= options.timeLimit || nemesis?.missedScript[$0] == .noTarget
    }.map { "the fault \"\(options.script[$0])\" \(reasonForNoStart(ofScripted: $0).text)." }
  }

  private func rows(where isIncluded: (FaultSource) -> Bool) -> [FaultTable.Row] {
    faults.rows.filter { isIncluded($0.source) && !$0.isOmitted }
  }

  /// How many faults of a request were tested. If none was, the gap explains the first of them.
  ///
  /// - Parameters:
  ///   - subject: The request in the gap, if it is not the flag.
  ///   - ifNone: The reason if there is no row.
  private func item(
    _ option: PlanOption, _ value: String? = nil, subject: String? = nil, rows: [FaultTable.Row],
    need: Evidence.Need, ifNone: Reason
  ) -> Evidence.Item {
    let reason: Reason = rows.first.map(reason(for:)) ?? ifNone
    let flag: String = "--\(option.name)" + (value.map { " \($0)" } ?? "")
    return Evidence.Item(
      option: option.name, value: value, count: tested(rows).count, need: need,
      ifNever: "\(subject ?? flag) \(reason.text).", cause: reason.cause)
  }

  /// Whether the run can be valid although a fault was not tested.
  ///
  /// - Parameter started: The kind of the fault, if it has started.
  private func isExcused(_ fault: OptionalFault, started: Fault? = nil) -> Bool {
    // A course may run a challenge on one node.
    if started == .partition, options.hasChallengeRules, options.nodes.count == 1 { return true }
    let isAlways: Bool = started == .partition ? !options.isSelfDriven : started?.mayMeetNoTraffic == true
    return options.optionalFaults.contains(fault)
      && (isAlways || !tested(rows { $0.isInjected && $0 != .rollout }).isEmpty)
  }

  // MARK: Scripted faults

  private var scriptItems: [Evidence.Item] {
    options.script.enumerated().compactMap { index, fault in
      let own: [FaultTable.Row] = faults.rows.filter { $0.source == .script(index) }
      if fault.isTriggered || own.first?.isOmitted == true { return nil }
      let isOptional: Bool = isExcused(.script, started: own.first?.record.fault)
      let need: Evidence.Need = isOptional ? .optional : .run
      return item(
        .fault, "\(fault)", subject: "the fault \"\(fault)\"", rows: own,
        need: need, ifNone: reasonForNoStart(ofScripted: index))
    }
  }

  private func reasonForNoStart(ofScripted index: Int) -> Reason {
    switch nemesis?.missedScript[index] {
    case .noTarget:
      .noEffect("no-target", "no leader was known at that time, or a conflicting fault was active")
    case .quietPeriod:
      Reason(cause: "quiet", text: "never started: the test had stopped all faults for the whole of its time")
    case nil where options.script[index].start >= options.timeLimit:
      Reason(
        cause: "time-limit",
        text:
          "never started: operations ended after \((options.timeLimit.milliseconds / 1000).shortest) s"
          + options.advice(onFlags: ". Raise --time-limit")
      )
    case nil:
      Reason(
        cause: "not-started",
        text: "never started: the test had already ended or stopped all faults"
          + options.advice(onFlags: ". Give --fault an earlier time"))
    }
  }

  /// An item for each rule `on EVENT: FAULT`.
  private var ruleItems: [Evidence.Item] {
    let rules: [EventFaults.Rule] = (nemesis?.eventFaults ?? EventFaults(options, table: faults)).rules
    return rules.enumerated().filter { !$1.isThinned }.map { index, rule in
      item(
        .fault, "\(rule.fault)", subject: "the fault \"\(rule.fault)\"", rows: rows { $0.rule == index },
        need: isExcused(.script) ? .optional : .run, ifNone: reasonForNoStart(of: rule))
    }
  }

  private func reasonForNoStart(of rule: EventFaults.Rule) -> Reason {
    let event: String = rule.trigger.event.name
    if rule.trigger.event.isOfRaft, !hasRaftStates {
      return .noEffect("no-states", "no node logged a Raft state line, such as role=leader term=1")
    }
    if rule.eventCount > 0 {
      return .noEffect(
        "not-started", "it did not start after any of the run's \(rule.eventCount.counted("\(event) event"))")
    }
    if rule.trigger.event.isOfRaft, !hasPrograms, policy.electionTimeout == nil {
      return .noEffect(
        "not-logged",
        "no node logged a \(event) event. The built-in nodes log commits and snapshots only with --raft or --election-timeout"
      )
    }
    let time: String = rule.trigger.isInSetup ? "during the setup" : "before the time limit"
    guard let site = rule.trigger.site, !site.qualifiers.isEmpty else {
      return .noEffect("no-event", "no \(event) event occurred \(time)")
    }
    let advice: String = options.advice(
      onFlags: ". To see the program's sites, replace --fault with --swarm --list-faults")
    return .noEffect("no-event", "there was no \(site) \(time)\(advice)")
  }

  /// An item for each kind of `eddy-ctl fault` whose effect depends on what the services do.
  private var testFaultItems: [Evidence.Item] {
    let all: [FaultTable.Row] = rows { $0 == .test }
    let kinds: [Fault] = all.map(\.record.fault).uniqued()
    return kinds.filter { !$0.hitsNodes || [.powerLoss, .hold, .dns].contains($0) }.map { kind in
      let own: [FaultTable.Row] = all.filter { $0.record.fault == kind }
      let (name, count, reason) = ("eddy-ctl fault \(kind)", tested(own).count, reason(for: own[0]))
      return Evidence.Item(
        .fault, name, count: count, need: .run,
        gap: count > 0 ? nil : "`\(name)` \(reason.text).",
        cause: reason.cause)
    }
  }

  private var longPauseItem: Evidence.Item? {
    let own: [FaultTable.Row] = faults.rows.filter { $0.source == .longPause }
    guard options.longPause != nil, !(own.first?.isOmitted ?? (faults.remaining == 0)) else { return nil }
    return item(
      .longPause, rows: own, need: .run,
      ifNone: .noEffect("exempt", "every service had exited or is exempt from pauses"))
  }

  private var sceneItem: Evidence.Item? {
    switch options.suite?.fault {
    case nil, .hold?, .interrupt?, .disconnect?, .findSender?, .scouting?: return nil
    default: break
    }
    let own: [FaultTable.Row] = faults.rows.filter { $0.source == .scene }
    if own.first?.isOmitted == true { return nil }
    let missed = Reason(
      cause: "not-started",
      text: "never started: the run differed from the run without faults, or the suite had stopped all faults"
    )
    let why: Reason = own.first.map(reason(for:)) ?? missed
    return Evidence.Item(
      option: "suite", count: tested(own).count, need: .run, ifNever: "the fault of --suite \(why.text).",
      cause: why.cause)
  }

  // MARK: Random faults

  private var nemesisItems: [Evidence.Item] {
    // These options take faults away on purpose.
    let isThinned: Bool = !options.skippedFaults.isEmpty || faults.remaining == 0
    let removed = Reason(
      cause: "removed", text: "had no effect, because --faults or --without-faults removed all of its faults")
    // Only the nodes know of random stalls.
    return options.faults.uniqued().filter { $0 != .stall }.map { kind in
      let own: [FaultTable.Row] = rows { $0.isRandom || $0 == .call }.filter {
        $0.record.fault == kind
      }
      if isThinned { return item(.nemesis, kind.rawValue, rows: own, need: .optional, ifNone: removed) }
      let isOptional: Bool = isExcused(.random(kind), started: own.first?.record.fault)
      let need: Evidence.Need = isOptional ? .optional : .run
      // The user of a swarm has passed neither --nemesis nor --at-calls.
      if options.startsAtCalls(kind), options.optionalFaults.contains(.atCalls) {
        return item(
          .nemesis, kind.rawValue, subject: "the random fault \(kind)", rows: own, need: need,
          ifNone: .noEffect("not-started", "no system call was chosen for it"))
      }
      return item(.nemesis, kind.rawValue, rows: own, need: need, ifNone: reasonForNoStart(of: kind))
    }
  }

  private func reasonForNoStart(of kind: Fault) -> Reason {
    guard options.canHit(kind) else {
      return kind.hitsNodes
        ? .noEffect("exempt", "every service is exempt from this fault") : Self.tooFewServices
    }
    let flag: String = options.nemesisDelay == nil ? "--nemesis-interval" : "--nemesis-delay"
    return .noEffect(
      "not-started",
      options.startsAtCalls(kind)
        ? "no system call was chosen for it"
          + options.advice(onFlags: ". Make the test longer, or raise --at-calls")
        : "the test ended before the first fault of this kind"
          + options.advice(onFlags: ". Make the test longer, lower \(flag), or use --fault")
    )
  }

  private var leaderItem: Evidence.Item? {
    guard options.nemesisTarget == .leader, !options.faults.isEmpty else { return nil }
    return Evidence.Item(
      option: "nemesis-target", value: "leader", count: context.raft.leaderCount, need: .run,
      ifNever:
        "--nemesis-target leader had no effect, because no node logged role=leader. Log that line, or remove the flag."
    )
  }

  private var staleRestartItem: Evidence.Item? {
    guard options.hasStaleRestarts else { return nil }
    let kills = SimulationPlan(options).kills
    return Evidence.Item(
      option: "stale-seq-kv", count: context.serviceNetwork.hasForgottenView ? 1 : 0,
      need: options.optionalFaults.isEmpty || !kills ? .run : .sweep,
      ifNever: "--stale-seq-kv had no effect, because no node was restarted after it had used seq-kv."
        + (kills ? "" : options.advice(onFlags: " Add --nemesis kill.")), cause: kills ? nil : "no-kills")
  }

  // MARK: Disk faults

  /// Adds which faults of the simulated disks took effect. To be called when the run is over.
  package func addEvidence(of conditions: DiskConditions, switches: [(time: Instant, isOn: Bool)]) {
    var times: [String: [Instant]] = [:]
    for event in disks.events {
      switch event.kind {
      case .full: times["full", default: []].append(event.time)
      case .sync(_, let start, let outcome):
        // The disk of a program is slow only while faults are switched on.
        let isOn: Bool = switches.last(where: { $0.time <= start })?.isOn ?? false
        if isOn || !hasPrograms { times["slow", default: []].append(event.time) }
        if outcome == .failed { times["fail", default: []].append(event.time) }
      case .loss, .crash: break
      }
    }
    unusedDisks = Set(options.nodes.indices.filter { diskProbe?.activity($0).isUnused == true })
    let losses: Int = tested(faults.rows).count { row in
      row.hasHitFiles
        && (row.record.fault == .powerLoss || row.record.fault == .kill && conditions.killsLosePower)
    }
    for node in options.nodes.indices where losses > 0 && diskProbe?.activity(node).isInexact == true {
      let gap: String =
        "the power loss of \(options.nodes[node]) may have spared data, because Eddy could not follow each change of its "
        + "files. Use file names in UTF-8, and keep enough space free on the host."
      addGap(.fault, "disk of \(options.nodes[node])", need: .everyRun, gap)
    }
    for node in options.nodes.indices {
      guard let count = diskProbe?.activity(node).countOfTooFewStates else { continue }
      let gap: String =
        "the power loss of \(options.nodes[node]) names a state that does not exist: its call has only \(count) states. "
        + "If the program has changed, check all its states again."
      addGap(.fault, "state of \(options.nodes[node])", need: .everyRun, gap)
    }
    let causes: [String: String] = [
      "full": "no write needed more space while the disk was full"
        + options.advice(onFlags: ". Raise --time-limit"),
      "fail": "no fsync was randomly chosen to fail" + options.advice(onFlags: ". Raise --time-limit"),
      "slow": "no node called fsync on a simulated disk while faults were active",
    ]
    // A swarm gives a site its disk errors by rules.
    let scripted: [String] = ["fail", "full"].filter { times[$0] != nil && countTested(times[$0] ?? []) > 0 }
    let isRequired: Bool = !options.optionalFaults.contains(.diskFaults)
    for name in (conditions.faultNames + scripted).uniqued() where name != "strict" {
      let isUnused = unusedDisks.count == options.nodes.count
      let cause: String =
        isUnused
        ? "no program wrote to a simulated disk. \(diskAdvice)"
        : !hasPrograms && disks.events.isEmpty && causes[name] != nil
          ? "these nodes did not use their disks" + options.advice(onFlags: ". Remove the flag")
          : causes[name] ?? "no node with files on its disk was killed"
            + (isRequired ? options.advice(onFlags: ". Add --nemesis kill") : "")
      evidence.add(
        Evidence.Item(
          option: "disk-faults", value: name,
          count: causes[name] == nil ? losses : countTested(times[name] ?? []),
          need: isRequired ? .run : .sweep,
          ifNever: "--disk-faults \(name) had no effect: \(cause).", cause: isUnused ? "no-files" : nil))
    }
  }
}
