import EddyHistory
package import EddyTiming
import EddyWire

// The run's side of the traps at system calls.

extension TestRun {
  /// Whether the nodes are in their first start: no client and no test command has begun.
  var isInFirstStart: Bool {
    phase == .initializing || phase == .setup && workloadDriver == nil && testRecord.commands.isEmpty
  }

  /// The system calls that the nodes must report.
  package var callTraps: [CallTrap] {
    let isInSetup: Bool = isInFirstStart
    guard isInSetup || phase == .running else { return [] }
    var traps: [CallTrap] = nemesis?.callTraps(inSetup: isInSetup) ?? []
    if hostFaults == .on { traps += diskErrors.traps }
    guard let request = options.census, !(isInSetup && request.isOfCommand) else { return traps }
    for node in options.nodes.indices {
      let period: Range<Instant> = .zero..<(nemesis?.end ?? Instant(nanoseconds: .max))
      traps.append(
        CallTrap(
          .census(isOfSetup: isInSetup), node: node, period: period, .sites(request), stopsBefore: true,
          passing: .max)
      )
    }
    return traps
  }

  /// Takes a call that a trap has selected, and starts the fault that has waited for it.
  package func take(_ call: TrappedCall, for owner: CallTrap.Owner, on node: Int, at time: Instant)
    -> CallOutcome?
  {
    guard !isFinished else { return nil }
    switch owner {
    case .census(let isOfSetup):
      // A node that serves others is no longer alone with its start, and they need not cope with faults yet.
      let isDue: Bool = isOfSetup ? isInFirstStart && !call.isServing : phase == .running
      census.add(
        call, of: node, at: .zero + (time - origin), isInSetup: isOfSetup,
        isOpen: isDue && call.isByTest == options.census?.isOfCommand && time >= faults.quietEnd,
        isAfterCrash: faults.rows.contains { $0.source.isInjected && $0.state.stopped.contains(node) })
      return nil
    case .crashPoint:
      guard var point = call.crashPoint else { return nil }
      // No fault can name the end of a call of the first start once the clients have begun. The point itself stays, because
      // a recording finds its points by their indices.
      if census.isLastCallInSetup(of: call) != isInFirstStart { point.states = [] }
      census.add(point, at: call, time: .zero + (time - origin))
      return nil
    case .diskError: return hostFaults == .on ? diskErrors.take(owner, on: node, at: time) : nil
    case .rule(let index) where nemesis?.eventFaults.rules[index].trigger.isInSetup == true:
      return isInFirstStart ? startFault(at: call, for: owner, on: node, time: time) : nil
    case .rule, .fault:
      return phase == .running ? startFault(at: call, for: owner, on: node, time: time) : nil
    }
  }

  private func startFault(at call: TrappedCall, for owner: CallTrap.Owner, on node: Int, time: Instant)
    -> CallOutcome?
  {
    move(to: time)
    let earlier: Int = faults.rows.count
    nemesis?.take(call.text, for: owner, on: node, leader: context.raft.leader, at: now)
    applyFaults()
    scheduleNemesis()
    guard let end = nemesis?.end,
      let row = faults.rows[earlier...].first(where: { !$0.isOmitted && $0.record.call != nil })
    else { return nil }
    if row.record.fault.endsNodes {
      var calls = LastCalls(
        made: call.recent.map(\.description), next: call.next?.description, isInSetup: isInFirstStart)
      calls.steps = call.steps
      record(DiskEvent(node: node, time: now, .crash(calls)))
    }
    switch row.record.fault {
    case .stall: return .stall(until: min(row.due ?? end, end))
    case .full: return .fillDisk(until: min(row.due ?? end, end))
    case .fail where call.disk.contains(.touches):
      faults.credit(.fail, on: node, at: now)
      return .fail
    default: return nil
    }
  }

  /// Lets the rules with `during setup` start their faults, and no other fault.
  func beginSetupFaults() {
    guard options.script.contains(where: { $0.trigger?.isInSetup == true }) else { return }
    var rules: TestOptions = options
    (rules.faults, rules.timeLimit) = ([], .seconds(1_000_000))
    nemesis = FaultInjector(rules, table: faults, random: SeededGenerator(seed: 0), start: now)
    nemesis?.pending = []
  }
}
