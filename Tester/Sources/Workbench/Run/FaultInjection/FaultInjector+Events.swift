import EddyHistory
import EddyTiming
import EddyWire

// Faults that follow events, and held messages that wait for an event.

extension FaultInjector {
  /// Handles the queued events, and starts and stops the faults that are due.
  mutating func followEvents(at now: Instant) {
    table.endDue(at: now, where: \.followsEvent)
    for (event, node, _) in exchange(&eventFaults.events, with: []) {
      if table.releases[node] == event {
        let name: String = cluster.nodes[node]
        table.end(at: now) {
          $0.record.fault == .hold && !$0.record.isByTest && $0.record.victims.contains(name)
        }
        table.release(node)
      }
      eventFaults.plan(after: .raft(event), of: node, at: now)
    }
    while let index = eventFaults.planned.firstIndex(where: { $0.start <= now }) {
      propose(eventFaults.planned.remove(at: index), at: now)
    }
  }

  /// Forgets the events and the faults that they have planned, and delivers all held messages.
  mutating func cancelEvents() {
    eventFaults.planned = []
    eventFaults.events = []
    for node in table.releases.keys.sorted() { table.release(node) }
  }

  /// Notes the event for which the messages of a new `hold` wait.
  func awaitRelease(of record: FaultRecord, _ scripted: ScriptedFault) {
    guard let event = scripted.release else { return }
    for node in record.victims.compactMap(cluster.nodes.firstIndex) { table.releases[node] = event }
  }

  private mutating func propose(_ planned: EventFaults.Planned, at now: Instant) {
    let rule: EventFaults.Rule = eventFaults.rules[planned.rule]
    let name: String = cluster.nodes[planned.node]
    guard
      var record = rule.fault.record(
        among: cluster.nodes, leader: cluster.leader.map { cluster.nodes[$0] }, subject: name,
        random: &eventFaults.rules[planned.rule].random)
    else { return }
    if record.victims == [name] || record.fault == .partition { record.call = planned.call }
    let trigger: Operation =
      record.call.map { FaultCodec.trigger(call: $0, isEntering: rule.trigger.isEntering, in: name, at: now) }
      ?? FaultCodec.trigger(event: rule.trigger.event.name, in: name, rule: "\(rule.fault)", at: now)
    let source = FaultSource.rule(planned.rule, node: planned.node)
    switch table.admit(record, from: source, trigger: trigger, at: now, until: planned.end) {
    case .started: awaitRelease(of: record, rule.fault)
    case .omitted, .overLimit: eventFaults.rules[planned.rule].isThinned = true
    case .quietPeriod, .conflict: break
    }
  }
}
