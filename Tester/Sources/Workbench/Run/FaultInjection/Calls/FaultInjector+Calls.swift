import EddyHistory
import EddyTiming
import EddyWire

// Faults that start at system calls.

extension FaultInjector {
  /// The calls that faults wait for. A skipped fault has no trap, so it does not disturb any thread.
  func callTraps(inSetup isInSetup: Bool = false) -> [CallTrap] {
    var traps: [CallTrap] = []
    for (draw, period) in callFaults.waiting where table.remaining > 0 && !table.omits(draw.number) {
      // The other nodes must make progress during a long pause.
      if draw.nodes.count > 1, draw.nodes.contains(where: { table.isPaused($0) }) { continue }
      traps += draw.nodes.map { draw.trap(on: $0, during: period) }
    }
    for (index, rule) in eventFaults.rules.enumerated() {
      let last = rule.trigger.ordinals?.upperBound ?? Int.max
      guard let site = rule.trigger.site, rule.trigger.isInSetup == isInSetup, rule.eventCount < last else {
        continue
      }
      let nodes: [Int] = cluster.nodes.indices.filter { rule.trigger.applies(to: cluster.nodes[$0]) }
      // A rule that names a site leaves the run as it is until its call. One that names only a kind has always stopped each.
      let isExact: Bool =
        nodes.count == 1 && (isInSetup || !site.qualifiers.isEmpty || rule.trigger.isEntering)
      let passing: Int = isExact ? (rule.trigger.ordinals?.lowerBound ?? 1) - 1 : 0
      for node in nodes {
        var trap = CallTrap(
          .rule(index), node: node, period: Instant.zero..<end, .matching(site),
          stopsBefore: rule.fault.fault.has(.precedesCall) || rule.trigger.isEntering, passing: passing)
        let isOnlyNode: Bool = isExact && cluster.nodes.count == 1 && rule.fault.hitsCallingThread
        trap.haltsNode = rule.fault.state != nil || isOnlyNode && rule.fault.fault.endsNodes
        trap.state = rule.fault.state
        traps.append(trap)
      }
    }
    return traps
  }

  /// Opens a window and starts follow-ups, if they are due.
  mutating func followCalls(at now: Instant) {
    if let window = callFaults.nextWindow, window <= now {
      proposeForIdleNodes(at: now)
      proposeLastPause(at: now)
      callFaults.openWindow(at: now, in: cluster, number: &table.nextNumber)
    }
    while let index = callFaults.timed.firstIndex(where: { $0.start <= now }) {
      let draw = callFaults.timed.remove(at: index).draw
      propose(draw, on: draw.nodes[0], call: nil, at: now)
    }
  }

  /// Starts the faults whose window ends now if their nodes are idle, because those may never make a call.
  private mutating func proposeForIdleNodes(at now: Instant) {
    let idleTime: Duration = min(CallFaults.idleTime, options.timeLimit / 4)
    for (draw, period) in callFaults.waiting where period.upperBound == now {
      guard options.optionalFaults.contains(.atCalls),
        draw.nodes.allSatisfy({ now - callFaults.lastPackets[$0] >= idleTime })
      else { continue }
      propose(draw, on: draw.nodes[0], call: nil, at: now)
    }
  }

  /// Pauses the server that was last active, if the run has had no fault and no later window leaves time for a long pause.
  private mutating func proposeLastPause(at now: Instant) {
    guard options.optionalFaults.contains(.atRequests), options.hasLongPausesAtCalls,
      now + options.nemesisInterval * 2 > end, !table.rows.contains(where: \.source.isInjected),
      let draw = callFaults.waiting.first(where: { $0.draw.fault == .pause })?.draw
    else { return }
    let servers: [Int] = draw.nodes.filter { !cluster.spared.byMostPartitions.contains(cluster.nodes[$0]) }
    let lastPackets: [Instant] = callFaults.lastPackets
    let node: Int = servers.max { lastPackets[$0] < lastPackets[$1] } ?? draw.nodes[0]
    propose(draw, on: node, call: nil, at: now)
  }

  /// Starts the fault that has waited for a call. If the table rejects it, it keeps waiting.
  mutating func take(_ call: String, for owner: CallTrap.Owner, on node: Int, leader: Int?, at now: Instant) {
    cluster.leader = leader
    switch owner {
    case .rule(let index):
      eventFaults.plan(rule: index, of: node, call: call, at: now)
      followEvents(at: now)
    case .fault(let number):
      guard let draw = callFaults.waiting.first(where: { $0.draw.number == number })?.draw else { return }
      propose(draw, on: node, call: call, at: now)
    case .diskError, .census, .crashPoint: preconditionFailure("the nemesis sets no such trap")
    }
  }

  private mutating func propose(_ draw: CallFaults.Draw, on node: Int, call: String?, at now: Instant) {
    var record: FaultRecord = makeRecord(of: draw, on: node)
    record.call = call
    let trigger: Operation? = call.map { FaultCodec.trigger(call: $0, in: cluster.nodes[node], at: now) }
    let last: Instant = now + draw.duration
    // An omitted fault meets no call, so it must not exclude others either.
    guard !table.omits(draw.number),
      table.admit(record, from: .call, number: draw.number, trigger: trigger, at: now, until: last)
        == .started
    else { return }
    callFaults.waiting.removeAll { $0.draw.number == draw.number }
    for followUp in draw.followUps {
      if followUp.nodes == [node], draw.fault.endsNodes {
        callFaults.waiting.append((followUp, last..<(last + CallFaults.recoveryTime)))
      } else {
        let delay: Duration = draw.duration * 9 / 10
        callFaults.timed.append((followUp, now + delay))
      }
    }
  }

  private func makeRecord(of draw: CallFaults.Draw, on node: Int) -> FaultRecord {
    let nodes = cluster.nodes
    guard draw.fault == .partition else { return FaultRecord(draw.fault, victims: [nodes[node]]) }
    var partition = Partition(nodes: nodes.count)
    for other in cluster.spared.targets(of: .partition, among: nodes) where other != node {
      partition.drop(from: other, to: node)
      partition.drop(from: node, to: other)
    }
    return FaultRecord(.partition, links: CutLinks(Partition.Kind.one.rawValue, partition, of: nodes))
  }
}
