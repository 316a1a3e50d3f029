import EddyTiming

/// The nodes that this one reaches, and those that reach it, when not all pairs of nodes can talk to each other
/// in both directions.
///
/// A node that misses another says so in its messages, and sends them by way of others, too. A node that is
/// told that it is missed does the same, until it is told by which node its messages come: then it sends them
/// by way of that one. A message goes by way of one node at most. If each node hears a majority, and a majority
/// hears it, that is enough to join any two. As long as all messages get through nothing is relayed.
///
/// Safety does not depend on it: to the rest of the engine a relayed message is one that has taken long.
struct RelayRoutes {
  /// The last time at which each node was heard directly.
  private var direct: [Instant?]
  /// The last time at which each node was heard by way of another, and that other node.
  private var relayed: [(time: Instant, relay: Int)?]
  /// The last complaint of each node that it does not hear this one directly, and its time; nil if there is none.
  private var complaints: [(time: Instant, hearing: RaftMessage.Hearing)?]
  /// The last time at which each node that hears this one by way of another was sent something directly.
  private var lastProbe: [Instant?]

  /// The time for which a complaint counts, and the fact that a node was heard by way of another.
  private static let memory = Duration.seconds(2)
  /// The time for which a node that is heard by way of another may be silent directly. It is more than a probe
  /// interval.
  private static let directMemory = Duration.milliseconds(1000)
  /// The number of nodes that pass on a message if it is not known which of them reach its receiver.
  private static let relayLimit = 3

  init(count: Int) {
    direct = Array(repeating: nil, count: count)
    relayed = Array(repeating: nil, count: count)
    complaints = Array(repeating: nil, count: count)
    lastProbe = Array(repeating: nil, count: count)
  }

  /// Notes a message of `node`, which has come by way of `relay`, or directly.
  mutating func hear(_ node: Int, by relay: Int?, says hearing: RaftMessage.Hearing?, at now: Instant) {
    if let relay { relayed[node] = (now, relay) } else { direct[node] = now }
    complaints[node] = hearing.map { (now, $0) }
  }

  /// The last time at which a node was heard, directly or by way of another.
  func lastHeard(_ node: Int) -> Instant? {
    direct[node].map { max($0, relayed[node]?.time ?? $0) } ?? relayed[node]?.time
  }

  /// The way in which `node` is heard, for a message to it; nil if there is nothing to say.
  func hearing(of node: Int, isMissed: Bool, at now: Instant) -> RaftMessage.Hearing? {
    if let (time, relay) = relayed[node], now - time <= Self.memory,
      direct[node].map({ now - $0 > Self.directMemory }) ?? true
    {
      return .through(relay)
    }
    return isMissed ? .nothing : nil
  }

  /// The nodes that pass on a message to `node`, and whether it also goes directly.
  mutating func paths(
    from id: Int, to node: Int, isMissed: Bool, at now: Instant, probeInterval: Duration
  ) -> (isDirect: Bool, relays: [Int]) {
    guard let complaint = complaints[node], now - complaint.time <= Self.memory else {
      return (true, isMissed ? relays(from: id, to: node, at: now) : [])
    }
    guard case .through(let relay) = complaint.hearing, relay != id, relay != node else {
      return (true, relays(from: id, to: node, at: now))
    }
    let isDirect = lastProbe[node].map { now - $0 >= probeInterval } ?? true
    if isDirect { lastProbe[node] = now }
    return (isDirect, [relay])
  }

  /// The node by way of which `node` and this node have lately talked, in either direction; nil if there is none.
  func relay(of node: Int, at now: Instant) -> Int? {
    if case .through(let relay)? = hearing(of: node, isMissed: false, at: now) { return relay }
    guard let (time, hearing) = complaints[node], now - time <= Self.memory,
      case .through(let relay) = hearing
    else {
      return nil
    }
    return relay
  }

  /// Whether messages have lately gone directly in both directions.
  func isDirect(_ node: Int, at now: Instant) -> Bool {
    complaints[node] == nil && direct[node].map { now - $0 <= Self.directMemory } ?? false
  }

  /// Some of the other nodes, in turn, and the node by way of which `node` was last heard. Nodes that were heard lately come
  /// first, because nearly half of the cluster may be dead.
  private func relays(from id: Int, to node: Int, at now: Instant) -> [Int] {
    let others = direct.indices.filter { $0 != id && $0 != node }
    guard others.count > Self.relayLimit else { return others }
    let turn = now.nanoseconds / 100_000_000
    func inTurn(_ nodes: [Int], limit: Int) -> [Int] {
      (0..<min(limit, nodes.count)).map { nodes[(turn + $0) % nodes.count] }
    }
    let heard = others.filter { other in direct[other].map { now - $0 <= Self.memory * 4 } ?? false }
    var chosen = inTurn(heard, limit: Self.relayLimit - 1)
    chosen += inTurn(others.filter { !chosen.contains($0) }, limit: Self.relayLimit - chosen.count)
    if let known = relayed[node]?.relay, others.contains(known), !chosen.contains(known) { chosen[0] = known }
    return chosen
  }
}

extension Raft {
  /// Sends a message, by way of other nodes if it may not get through.
  mutating func post(_ message: RaftMessage, to receiver: Int) {
    var message = message
    let isMissed = isMissed(receiver)
    message.hearing = reach.hearing(of: receiver, isMissed: isMissed, at: now)
    let (isDirect, relays) = reach.paths(
      from: id, to: receiver, isMissed: isMissed, at: now, probeInterval: probeInterval)
    if isDirect { directives.append(.send(message, to: receiver)) }
    message.route = .init(origin: id, destination: receiver)
    for relay in relays { directives.append(.send(message, to: relay)) }
  }

  /// Takes note of the way that a message has come. Returns the node that has sent it first; nil if it is for another,
  /// to which it is passed on.
  mutating func takeRoute(of message: RaftMessage, from sender: Int) -> Int? {
    guard let route = message.route else {
      reach.hear(sender, by: nil, says: message.hearing, at: now)
      return sender
    }
    guard route.destination == id else {
      if route.origin == sender { directives.append(.send(message, to: route.destination)) }
      return nil
    }
    reach.hear(route.origin, by: sender, says: message.hearing, at: now)
    return route.origin
  }

  /// Passes a request for a vote on to the leader that this node hears. The candidate may not know which node reaches the
  /// leader, or which node leads.
  mutating func tellLeader(of message: RaftMessage, from candidate: Int) {
    guard case .voteRequest(let request) = message.body, request.isPreliminary, message.route == nil,
      follower != nil,
      let leader = contact.leader, leader != candidate, reach.isDirect(leader, at: now), !isMissed(leader)
    else { return }
    var message = message
    (message.route, message.hearing) = (.init(origin: candidate, destination: leader), .nothing)
    directives.append(.send(message, to: leader))
  }

  /// Hands leadership to the node that relays most, if this leader has reached no majority directly for a while.
  ///
  /// Messages take one relay at most. Only a leader that reaches a majority directly is that near to every other node that does.
  mutating func considerHandOver() {
    guard case .leader(let leader) = role, leader.transfer == nil else { return }
    let direct = (0..<count).filter { $0 != id && reach.isDirect($0, at: now) }
    guard direct.count + 1 < majority, !leader.isQuiet else {
      if leader.indirectSince != nil { withLeader { $0.indirectSince = nil } }
      return
    }
    let since = leader.indirectSince ?? now
    let isDue = now - since >= probeInterval * 3
    withLeader { [now] in $0.indirectSince = isDue ? now : since }
    guard isDue else { return }
    let relays = (0..<count).compactMap { reach.relay(of: $0, at: now) }
    let hubs = direct.filter { relays.contains($0) && $0 != leader.predecessor && !learners.contains($0) }
    guard let hub = hubs.max(by: { a, b in relays.count { $0 == a } < relays.count { $0 == b } }) else {
      return
    }
    withLeader { [deadline = now + quorumTimeout] in
      $0.hasGivenUpLease = true
      $0.transfer = (hub, deadline)
    }
  }

  /// Whether a node has not answered for so long that messages may not get through.
  private func isMissed(_ node: Int) -> Bool {
    switch role {
    case .leader(let leader): return now - leader.progress[node].lastReport > probeInterval
    case .candidate:
      return contact.failedCampaigns > 0 && isMissed(node, since: now - probeInterval)
    case .follower:
      if contact.leader == nil { return isSearchingAgain }
      return node == contact.leader && !contact.isQuiet && isMissed(node, since: now - probeInterval)
    }
  }

  private func isMissed(_ node: Int, since start: Instant) -> Bool {
    reach.lastHeard(node).map { $0 < start } ?? true
  }
}
