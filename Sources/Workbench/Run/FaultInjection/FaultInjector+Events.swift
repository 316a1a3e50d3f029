import EddyHistory
import EddyTiming
import EddyWire

// Faults that follow events, and held messages that wait for an event.

extension FaultInjector {
  /// Handles the queued events, and starts and stops the faults that are due.
  mutating func followEvents(at now: Instant) -> [FaultDirective] {
    var directives = eventFaults.takeStarted { $0.end.map { $0 <= now } ?? false }.flatMap {
      stop($0, at: now)
    }
    for (event, node, _) in eventFaults.events {
      if eventFaults.releases[node] == event { directives += release(node, at: now) }
      eventFaults.plan(after: .raft(event), of: node, at: now)
    }
    eventFaults.events = []
    while let index = eventFaults.planned.firstIndex(where: { $0.started == nil && $0.start <= now }) {
      directives += start(eventFaults.planned.remove(at: index), at: now)
    }
    return directives
  }

  /// Stops the faults that followed events, and delivers all held messages.
  ///
  /// - Parameter keepsLasting: Whether faults without an end stay active, as for `--no-heal`.
  mutating func stopEventFaults(at now: Instant, keepsLasting: Bool = false) -> [FaultDirective] {
    let ending = eventFaults.takeStarted {
      !keepsLasting || $0.end != nil || $0.started?.fault.fault.canLast == false
    }
    let waiting = eventFaults.releases.keys.sorted()
    eventFaults.planned = []
    eventFaults.events = []
    eventFaults.releases = [:]
    return ending.flatMap { stop($0, at: now) } + waiting.map { .release(node: $0) }
  }

  /// Notes the event for which the messages of a new `hold` wait.
  mutating func awaitRelease(of started: StartedFault, _ scripted: ScriptedFault) {
    guard started.isInForce, let event = scripted.release else { return }
    for node in started.fault.victims.compactMap(cluster.nodes.firstIndex) {
      eventFaults.releases[node] = event
    }
  }

  private mutating func release(_ node: Int, at now: Instant) -> [FaultDirective] {
    let hold = FaultRecord(.hold, victims: [cluster.nodes[node]])
    let ending =
      eventFaults.takeStarted { $0.started?.fault.excludes(hold) == true } + takeScripted(excluding: hold)
    defer { eventFaults.releases[node] = nil }
    return ending.flatMap { stop($0, at: now) } + [.release(node: node)]
  }

  private mutating func start(_ planned: EventFaults.Planned, at now: Instant) -> [FaultDirective] {
    guard let index = planned.rule else { return [] }
    let rule = eventFaults.rules[index]
    let name = cluster.nodes[planned.node]
    guard now >= quietEnd,
      let record = rule.fault.record(
        among: cluster.nodes, leader: cluster.leader.map { cluster.nodes[$0] }, subject: name,
        random: &eventFaults.rules[index].random),
      !isExcludedByScript(record)
    else { return [] }
    guard remaining > 0 else {
      eventFaults.rules[index].isThinned = true
      return []
    }
    let isPartition = record.fault == .partition
    guard isPartition || !isExcludedByEvent(record) else { return [] }
    remaining -= 1
    let replaced = eventFaults.takeStarted { isPartition && $0.started?.fault.fault == .partition }
    var directives = replaced.flatMap { stop($0, at: now) } + endConflicting(with: record, at: now)
    let (started, beginning) = begin(record, at: now)
    var planned = planned
    planned.started = started
    eventFaults.planned.append(planned)
    awaitRelease(of: started, rule.fault)
    guard started.isInForce else {
      eventFaults.rules[index].isThinned = true
      return directives
    }
    eventFaults.rules[index].positions.append(numbers.count - 1)
    if let call = planned.call, record.victims == [name] || isPartition {
      directives.append(.record(FaultCodec.trigger(call: call, in: name, at: time(now))))
      return directives + beginning
    }
    let cause: JSONValue = [
      "event": .string(rule.trigger.event.name), "node": .string(name), "rule": .string("\(rule.fault)"),
    ]
    directives.append(
      .record(
        Operation(
          time: time(now), process: .nemesis, kind: .info, function: "trigger",
          value: RawJSON(encoding: cause))))
    return directives + beginning
  }

  func isExcludedByEvent(_ record: FaultRecord) -> Bool {
    eventFaults.planned.contains { $0.started?.fault.excludes(record) == true }
  }
}
