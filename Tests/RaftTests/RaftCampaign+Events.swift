import EddyRaft
import EddyTiming

/// Faults that messages set off, and links that differ from each other.
///
/// What breaks consensus is hardly ever a fault at some time. It is a node that restarts just after it has voted, a leader
/// that is cut off as it sends its first entry, or a message that arrives two elections later. So a rule says which kind of
/// message makes which fault likely, above all as long as the message is one of the first of its kind in a term. The rules
/// change a few times in a run, and so do the links' latencies.
struct EventFaults {
  enum Kind: CaseIterable { case question, request, vote, transfer, entries, acknowledgement, snapshot }
  enum Fault: CaseIterable { case restart, cutOff, cutLink, split, holdBack }

  /// The fault that messages of a kind set off.
  private(set) var rules: [Kind: Fault] = [:]
  /// The chance that one of the first messages of a kind in a term sets off a fault.
  private var chance = 0.0
  /// The latest term in which a message of each kind was sent, and the number of them.
  private var sent: [Kind: (term: Int, count: Int)] = [:]
  /// The node to which all clients talk at present; nil if they talk to all.
  var client: Int?
  /// Whether clients only read at present: a node that is cut off then lacks nothing, and may be elected.
  var isReadOnly = false

  /// The latest messages of each kind on each link.
  private var latest: [Link: [RaftMessage]] = [:]

  private struct Link: Hashable {
    var sender: Int
    var receiver: Int
    var kind: Kind
  }

  /// Notes a message. Returns older messages that came the other way, if it is an append with entries: the
  /// network may have kept copies.
  mutating func oldMessages(after message: RaftMessage, _ sender: Int, _ receiver: Int) -> [RaftMessage] {
    guard let kind = Kind(message) else { return [] }
    let link = Link(sender: sender, receiver: receiver, kind: kind)
    latest[link] = (latest[link] ?? []).suffix(3) + [message]
    guard kind == .entries else { return [] }
    var old: [RaftMessage] = []
    for kind in Kind.allCases {
      let link = Link(sender: receiver, receiver: sender, kind: kind)
      guard let kept = latest[link], kept[0].term < message.term else { continue }
      // Each comes once more at most, or messages would cause more messages for ever.
      old += kept
      latest[link] = nil
    }
    return old
  }

  /// Draws options under which snapshots, small appends, and elections are frequent.
  static func choose(_ options: inout RaftOptions, _ random: inout TestRandom) {
    options.compactionThreshold = [100, 300, 2_000, 1 << 22][random.within(0...3)]
    options.messageLimit = [20, 20, 20, 1 << 18][random.within(0...3)]
    options.electionLease = .milliseconds([250, 250, 500, 1_000][random.within(0...3)])
    options.window = .milliseconds([0, 0, 200, 200][random.within(0...3)])
  }

  mutating func changeRules(_ random: inout TestRandom) {
    rules = [:]
    // Elections are rare, and much can go wrong in them.
    for kind in [Kind.question, .request, .vote, .transfer] where random.chance(0.5) {
      rules[kind] =
        random.chance(0.3) ? .restart : Fault.allCases[random.within(0...Fault.allCases.count - 1)]
    }
    let other = [Kind.entries, .entries, .acknowledgement, .snapshot][random.within(0...3)]
    rules[other] = random.chance(0.3) ? .cutOff : Fault.allCases[random.within(0...Fault.allCases.count - 1)]
    chance = [0.2, 0.5, 0.8][random.within(0...2)]
  }

  /// Notes a message. Returns the fault that it sets off, if any.
  mutating func fault(after message: RaftMessage, _ random: inout TestRandom) -> Fault? {
    guard let kind = Kind(message), let fault = rules[kind] else { return nil }
    var (term, count) = sent[kind] ?? (0, 0)
    if message.term > term { (term, count) = (message.term, 0) }
    sent[kind] = (term, count + 1)
    return random.chance(kind.isOfElection || count < 4 ? chance : chance / 50) ? fault : nil
  }
}

extension EventFaults.Kind {
  var isOfElection: Bool {
    switch self {
    case .question, .request, .vote, .transfer: true
    case .entries, .acknowledgement, .snapshot: false
    }
  }

  init?(_ message: RaftMessage) {
    switch message.body {
    case .voteRequest(let request): self = request.isPreliminary ? .question : .request
    case .vote(let vote) where vote.isGranted: self = .vote
    case .transfer: self = .transfer
    case .append(let append) where !append.entries.isEmpty: self = .entries
    case .report(let report):
      guard case .matches = report.outcome else { return nil }
      self = .acknowledgement
    case .snapshot: self = .snapshot
    default: return nil
    }
  }
}

extension RaftCampaign {
  func scheduleEventFaults(until end: Int) {
    cluster.network.lateCopies = [0, 0.05, 0.3][random.within(0...2)]
    let copiesReturn = random.chance(0.7)
    cluster.onSend = { [unowned self] message, sender, receiver in
      if copiesReturn {
        for old in eventFaults?.oldMessages(after: message, sender, receiver) ?? [] where random.chance(0.5) {
          cluster.schedule(after: random.within(0...5_000_000), .deliver(old, from: receiver, to: sender))
        }
      }
      if let fault = eventFaults?.fault(after: message, &random) { setOff(fault, message, sender, receiver) }
    }
    var time = 0
    while time < end {
      cluster.at(time) { [self] in
        eventFaults?.changeRules(&random)
        changeNetwork()
      }
      time += random.within(500...3_000)
    }
  }

  /// Gives each link a latency of its own, and the clients a node. Often a node ceases to hear the leader.
  private func changeNetwork() {
    let slow = [2, 2, 50, 300, 1_500][random.within(0...4)] * 1_000_000
    cluster.network.latency = 0...2_000_000
    cluster.network.links = [:]
    for a in 0..<nodes {
      for b in 0..<nodes where random.chance(0.2) { cluster.network.links[[a, b]] = slow / 2...slow }
    }
    let node = random.within(0...nodes - 1)
    eventFaults?.client = [nil, node, cluster.leader][random.within(0...2)]
    eventFaults?.isReadOnly = random.chance(0.5)
    guard let leader = cluster.leader, leader != node else { return }
    // The leader is cut off, alone or with a follower, or a follower is.
    let side =
      random.chance(0.5) ? [node] : nodes > 3 && random.chance(0.6) ? [leader, node] : [leader]
    let others = side == [node] && random.chance(0.3) ? [leader] : (0..<nodes).filter { !side.contains($0) }
    cut(side, from: others, for: random.within(500...2_500) * 1_000_000)
    if random.chance(0.3) {
      cluster.schedule(
        after: random.within(0...2_000_000_000), .run { [unowned self] in cluster.transferLeadership() })
    }
  }

  private func setOff(_ fault: EventFaults.Fault, _ message: RaftMessage, _ sender: Int, _ receiver: Int) {
    // Above all a voter fails, or whoever has told something.
    let isAsked = if case .voteRequest = message.body { true } else { false }
    let node = random.chance(0.8) == isAsked ? receiver : sender
    let duration = random.within(0...([500, 3_000][random.within(0...1)])) * 1_000_000
    let moment = random.chance(0.7) ? 0 : 10_000_000
    // The message may be the first that gets through again.
    if random.chance(0.5) { cluster.network.blocked.subtract([[sender, receiver], [receiver, sender]]) }
    switch fault {
    case .restart:
      restart(node, within: moment, for: random.chance(0.7) ? 0 : 10_000_000, losesAll: random.chance(0.5))
    case .cutOff: cut([node], from: (0..<nodes).filter { $0 != node }, for: duration)
    case .cutLink: cut([sender], from: [receiver], for: duration)
    case .split:
      let side = [sender, receiver]
      cut(side, from: (0..<nodes).filter { !side.contains($0) }, for: duration)
    case .holdBack:
      cluster.network.links[[sender, receiver]] = duration...duration
      cluster.schedule(
        after: duration, .run { [unowned self] in cluster.network.links[[sender, receiver]] = nil })
    }
  }

  /// Cuts nodes off from others, in both directions. At times the links fail one after the other.
  private func cut(_ nodes: [Int], from others: [Int], for duration: Int) {
    let spread = random.chance(0.5) ? 0 : 500_000_000
    for node in nodes {
      for other in others {
        let pairs = [[node, other], [other, node]]
        let start = random.within(0...spread)
        if start == 0 {
          cluster.network.blocked.formUnion(pairs)
        } else {
          cluster.schedule(
            after: start,
            .run { [unowned self] in
              if eventFaults != nil { cluster.network.blocked.formUnion(pairs) }
            })
        }
        cluster.schedule(
          after: start + duration, .run { [unowned self] in cluster.network.blocked.subtract(pairs) })
      }
    }
  }
}
