public import EddyHistory
import EddyWire

/// A fault at fixed times of a run: `--fault 'partition n0,n1|n2 2..5'`.
///
/// The history records it like a fault of the nemesis. While it is in force, the nemesis starts no
/// conflicting fault, and when it begins, a conflicting one ends. The random draws of the nemesis stay the
/// same.
///
/// The names `leader` and `others` stand for nodes unless nodes have them: the node that leads when the fault
/// begins (nodes tell it in their logs, with the word `role=leader`), and all nodes that the fault does not name.
/// A parsed fault can also follow a Raft event: `on leader: partition it,follower|others for 1..2`.
public struct ScriptedFault: Sendable, Hashable {
  /// The effect of a fault on nodes or on messages.
  public enum Effect: Sendable, Hashable {
    /// Only nodes of one group hear each other. Nodes in no group hear all.
    case partition([[String]])
    /// Messages from the nodes of the first list to those of the second are dropped.
    case oneWay(from: [String], to: [String])
    /// These nodes are killed, and restarted at the end.
    case kill([String])
    /// These nodes are paused, and resumed at the end.
    case pause([String])
    /// This percentage of the messages between nodes is lost.
    case loss(percent: Int)
    /// This percentage of the messages between nodes is delivered twice.
    case duplicate(percent: Int)
  }

  /// The kind of fault.
  public internal(set) var fault: Fault
  /// The nodes that it names: the sides of its links, the senders and the receivers of one direction, or its victims.
  var groups: [[String]] = []
  var isOneWay = false
  /// The share of the messages that it concerns.
  var percent: Int?
  /// The additional latency of `late`.
  var delay: ClosedRange<Duration>?
  /// The event at which `hold` delivers its messages; nil for the end of the fault.
  var release: RaftTrigger?
  /// The event that starts the fault, instead of ``start`` and ``end``.
  var trigger: FaultTrigger?
  /// The number of the crash state that a power loss leaves.
  var state: Int?
  /// When it begins, in time since the beginning of operations.
  public var start: Duration
  /// When it ends; nil if it lasts until all faults end.
  public var end: Duration?

  /// Creates a fault. `end` must be after `start`, and `start` not negative.
  public init(_ effect: Effect, from start: Duration, to end: Duration? = nil) {
    self.init(kind: .partition, from: start, to: end)
    switch effect {
    case .partition(let sides): groups = sides
    case .oneWay(let senders, let receivers): (groups, isOneWay) = ([senders, receivers], true)
    case .kill(let victims): (fault, groups) = (.kill, [victims])
    case .pause(let victims): (fault, groups) = (.pause, [victims])
    case .loss(let share): (fault, percent) = (.loss, share)
    case .duplicate(let share): (fault, percent) = (.duplicate, share)
    }
  }

  /// A loss of power of these nodes, which start again at the end.
  /// `end` must be after `start`, and `start` not negative.
  public static func powerLoss(_ nodes: [String], from start: Duration, to end: Duration? = nil) -> Self {
    Self(.powerLoss, of: nodes, from: start, to: end)
  }

  init(_ kind: Fault, of nodes: [String], from start: Duration, to end: Duration?) {
    self.init(kind: kind, from: start, to: end)
    groups = [nodes]
  }

  /// A fault that concerns nothing yet.
  init(kind: Fault, from start: Duration, to end: Duration?) {
    precondition(start >= .zero && end.map { $0 > start } ?? true, "a fault ends after its beginning")
    (fault, self.start, self.end) = (kind, start, end)
  }

  var namesLinks: Bool { groups.count > 1 }

  /// Whether an event starts the fault.
  package var isTriggered: Bool { trigger != nil }

  /// Whether `--no-heal` keeps it in a Compose test. A new container exists only once its fault has ended.
  package var canOutlastDrivers: Bool {
    end == nil && trigger?.duration == nil && fault.canLast && !fault.has(.replacesContainer)
  }

  /// Whether a Raft event starts or ends the fault.
  var followsEvents: Bool { trigger?.event.isOfRaft == true || release != nil }

  /// The names of the affected nodes, in the order of the text.
  public var nodes: [String] { groups.flatMap(\.self) }

  /// The probability of loss and duplication if the text gives none, in per cent.
  static let standardPercentage = 20
}

// MARK: - Names that stand for nodes

extension ScriptedFault {
  private static let leader = "leader"
  private static let follower = "follower"
  private static let subject = "it"
  private static let others = "others"

  /// Whether the fault may name this in a cluster of these nodes.
  package static func isName(_ name: String, among nodes: [String]) -> Bool {
    nodes.contains(name) || [leader, follower, subject, others].contains(name)
  }

  private func uses(_ alias: String, among nodes: [String]) -> Bool {
    self.nodes.contains(alias) && !nodes.contains(alias)
  }

  /// Whether the fault's nodes depend on which node leads.
  func needsLeader(among nodes: [String]) -> Bool {
    uses(Self.leader, among: nodes) || uses(Self.follower, among: nodes)
  }

  /// Whether the fault has `it`, but no event that says which node that is.
  fileprivate func lacksSubject(among nodes: [String]) -> Bool {
    trigger == nil && uses(Self.subject, among: nodes)
  }

  /// A fault at a fixed time with nodes instead of aliases; nil if an alias stands for no node.
  func record(among nodes: [String], leader: String?, seed: UInt64 = 0) -> FaultRecord? {
    var random = generator(seed: seed)
    return record(among: nodes, leader: leader, subject: nil, random: &random)
  }

  /// The fault with nodes instead of aliases; nil if an alias stands for no node.
  ///
  /// - Parameter subject: The node that logged the fault's event.
  func record(among nodes: [String], leader: String?, subject: String?, random: inout SeededGenerator)
    -> FaultRecord?
  {
    if fault == .dns, groups.isEmpty { return FaultRecord(fault, victims: nodes) }
    var meanings = [Self.leader: leader, Self.subject: subject]
    func node(_ name: String) -> String? { nodes.contains(name) ? name : meanings[name] ?? nil }
    var rest: [String] {
      let named = self.nodes.compactMap(node)
      return nodes.filter { !named.contains($0) }
    }
    if uses(Self.follower, among: nodes), leader ?? subject != nil {
      let follower = random.pick(rest.filter { $0 != leader })
      meanings[Self.follower] = follower
    }
    guard self.nodes.allSatisfy({ $0 == Self.others || node($0) != nil }) else { return nil }
    let members = groups.map { names in
      let resolved = Set(names.flatMap { node($0).map { [$0] } ?? rest })
      return nodes.indices.filter { resolved.contains(nodes[$0]) }
    }
    let links: CutLinks = namesLinks ? links(between: members, among: nodes) : CutLinks()
    let victims: [String] = namesLinks ? links.isolated.map(\.node) : members.joined().map { nodes[$0] }
    var record = FaultRecord(
      fault, links: links, victims: fault.hitsNodes ? victims : [], share: percent.map { Double($0) / 100 })
    record.delay = delay
    return record
  }

  private func links(between members: [[Int]], among nodes: [String]) -> CutLinks {
    var partition = Partition(nodes: nodes.count)
    for (from, senders) in members.enumerated() {
      for (to, receivers) in members.enumerated() where isOneWay ? from < to : from != to {
        for sender in senders {
          for receiver in receivers where receiver != sender { partition.drop(from: sender, to: receiver) }
        }
      }
    }
    return CutLinks(CutLinks.scripted, partition, of: nodes)
  }
}

// MARK: - What a run refuses

extension TestOptions {
  /// Why the run cannot have the faults of its script, as the end of a sentence that begins with `--fault`; nil if it
  /// can. Two faults of one kind may not be in force at one time, except different partitions, and faults of
  /// different nodes.
  public var conflict: String? {
    for fault in script {
      if fault.lacksSubject(among: nodes) {
        return "\"\(fault)\": \"it\" requires an event, as in \"on leader: kill it for 1\""
      }
      if let node = fault.trigger?.node, !nodes.contains(node) {
        return "\"\(fault)\": there is no node or service \(node). Choose from \(nodes.enumerated(limit: 10))"
      }
      if fault.fault == .stall, !fault.hitsCallingThread {
        return "\"\(fault)\": a stall holds the thread that makes a call, as in \"on log: stall it for 0.1\""
      }
      if fault.fault.has(.precedesCall), fault.fault != .stall,
        !fault.hitsCallingThread || fault.trigger?.event.call?.isOfFile != true
      {
        let example: String = fault.fault == .fail ? "fsync#2: fail it" : "write#2: full it for 1"
        return "\"\(fault)\": a disk error hits the node that makes a call on a file, as in \"on \(example)\""
      }
      if fault.state != nil, fault.fault != .powerLoss || !fault.hitsCallingThread {
        return
          "\"\(fault)\": only a power loss at a node's own call has a state, as in \"on write#3: power-loss it, state 4\""
      }
      if fault.trigger?.isInSetup == true, let problem = fault.problemInSetup {
        return "\"\(fault)\": \(problem)"
      }
      if let stranger = fault.nodes.first(where: { !ScriptedFault.isName($0, among: nodes) }) {
        return
          "\"\(fault)\": there is no node or service \(stranger). Choose from \(nodes.enumerated(limit: 10))"
      }
    }
    for (index, fault) in script.enumerated() {
      var seen: Set<String> = []
      if let name = fault.nodes.first(where: { !seen.insert($0).inserted }) {
        return "\"\(fault)\" lists \(name) twice"
      }
      for other in script[..<index] where fault.collides(with: other) {
        return
          "\"\(other)\" and \"\(fault)\" overlap. Only one \(fault.fault) can be active at a time"
          + (fault.nodes.isEmpty ? "" : fault.namesLinks ? " for the same groups" : " per node")
      }
    }
    return nil
  }
}

extension ScriptedFault {
  var hitsCallingThread: Bool {
    guard let trigger, trigger.event.call != nil, trigger.delay.upperBound == .zero else { return false }
    return nodes == [Self.subject] || (nodes.count == 1 && nodes.first == trigger.node)
  }

  /// Nodes must come up again, and no client knows what to expect of a setup under other faults.
  fileprivate var problemInSetup: String? {
    guard [.kill, .powerLoss].contains(fault), hitsCallingThread, trigger?.duration != nil else {
      return
        "during the setup, a node can only crash at its own call, as in \"on fsync#1 during setup: kill it for 0.01\""
    }
    guard trigger?.ordinals != nil else {
      return
        "the node would crash in every start. Give the call a number, as in \"on fsync#1 during setup: kill it for 0.01\""
    }
    return nil
  }

  fileprivate func collides(with other: ScriptedFault) -> Bool {
    guard fault == other.fault else { return false }
    guard trigger == nil, other.trigger == nil else { return self == other }
    guard delay == other.delay, fault != .late || percent == other.percent else { return false }
    if let end, end <= other.start { return false }
    if let end = other.end, end <= start { return false }
    if namesLinks || other.namesLinks {
      let (own, others): ([Set<String>], [Set<String>]) = (groups.map(Set.init), other.groups.map(Set.init))
      return isOneWay == other.isOneWay && (isOneWay ? own == others : Set(own) == Set(others))
    }
    return nodes.isEmpty || other.nodes.isEmpty || !Set(nodes).isDisjoint(with: other.nodes)
  }
}
