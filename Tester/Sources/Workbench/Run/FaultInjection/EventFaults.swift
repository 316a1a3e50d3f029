import EddyHistory
import EddyTiming
import EddyWire

/// The rules `on EVENT: FAULT` of a run, and the faults that they have planned. ``FaultInjector`` starts and stops the faults.
struct EventFaults {
  struct Rule {
    let fault: ScriptedFault
    let trigger: FaultTrigger
    /// Each rule has a separate generator, so that removing a rule does not change the choices of the other rules.
    var random: SeededGenerator
    var eventCount = 0
    /// Whether `--faults` or `--without-faults` removed any of its faults.
    var isThinned = false
  }

  /// A fault whose delay has not passed.
  struct Planned {
    let rule: Int
    /// The node that logged the event.
    let node: Int
    let start: Instant
    let end: Instant?
    /// The event in words, if it is a system call.
    let call: String?
  }

  private let nodes: [String]
  private let table: FaultTable
  var rules: [Rule]
  var planned: [Planned] = []
  /// The events that the injector has not handled yet.
  var events: [(event: RaftTrigger, node: Int, time: Instant)] = []

  init(_ options: TestOptions, table: FaultTable) {
    (nodes, self.table) = (options.nodes, table)
    rules = options.script.compactMap { fault in
      fault.trigger.map { Rule(fault: fault, trigger: $0, random: fault.generator(seed: options.randomSeed)) }
    }
  }

  var nextDeadline: Instant? {
    .earliest(events.first?.time, .earliest(planned.map(\.start).min(), table.nextEnd { $0.rule != nil }))
  }

  /// Plans the faults that follow an event.
  mutating func plan(after event: FaultTrigger.Event, of node: Int, at now: Instant) {
    for index in rules.indices where rules[index].trigger.event == event {
      plan(rule: index, of: node, call: nil, at: now)
    }
  }

  /// Counts an event of a rule, and plans the rule's fault if the event is selected.
  mutating func plan(rule index: Int, of node: Int, call: String?, at now: Instant) {
    let (trigger, kind) = (rules[index].trigger, rules[index].fault.fault)
    guard trigger.applies(to: nodes[node]) else { return }
    rules[index].eventCount += 1
    var busyRules: [Int] = planned.filter { $0.node == node }.map(\.rule)
    for case .rule(let rule, node) in table.openRows.map(\.source) { busyRules.append(rule) }
    guard trigger.ordinals?.contains(rules[index].eventCount) ?? true,
      !busyRules.contains(where: { rules[$0].fault.fault == kind }),
      rules[index].random.below(100) < trigger.percent
    else { return }
    let start = now + trigger.delay.randomValue(&rules[index].random)
    let duration: Duration? = kind == .fail ? .zero : trigger.duration?.randomValue(&rules[index].random)
    let end: Instant? = duration.map { start + max($0, .nanoseconds(1)) }
    planned.append(Planned(rule: index, node: node, start: start, end: end, call: call))
  }
}

extension ScriptedFault {
  /// A generator that depends only on the run's seed and on this fault. A power loss has the generator of the same kill.
  func generator(seed: UInt64) -> SeededGenerator {
    let text = description.replacing(Fault.powerLoss.rawValue, with: Fault.kill.rawValue)
    return SeededGenerator(
      seed: text.utf8.fnv1a(after: seed &* 0x9E37_79B9_7F4A_7C15))
  }
}
