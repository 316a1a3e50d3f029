import EddyTiming

/// Makes and sends messages.
extension Gossip {
  /// What a message carries beside the acknowledgements that its receiver is owed.
  enum Purpose {
    /// Nothing else. Entries would have to be acknowledged in turn.
    case acknowledgement
    /// The entries that the receiver lacks.
    case entries
    /// These entries, and a request for an immediate reply.
    case question
    /// These entries, and the number of entries here of every origin.
    case status
    /// A status that asks for the receiver's status.
    case probe
  }

  /// - Parameter round: The round to pass down; nil for any other message.
  func send(_ purpose: Purpose, to peer: Int, at now: Instant, round: GossipMessage.Round? = nil) -> Directive
  {
    let isComplete = purpose == .status || purpose == .probe
    var message = makeMessage(to: peer, at: now)
    message.round = round
    message.acknowledgements = counts(of: originsToAcknowledge(to: peer, complete: isComplete))
    if isComplete { message.flags.insert(.complete) }
    if purpose == .question || purpose == .probe { requestReply(to: &message, from: peer) }
    // A peer that does not know this node may have been restarted, without having been given the tree.
    if tree.isTreeGiven, isComplete || !peers[peer].knowsThisNode { message.tree = tree.tree }
    if purpose != .acknowledgement, lacksEntries(peer) { addEntries(for: peer, to: &message, at: now) }
    if !message.flags.isDisjoint(with: [.replyRequested, .acknowledgementRequested]), !hasEverything(peer) {
      peers[peer].progress.retransmission.expect(log.offered, since: now)
    }
    peers[peer].progress.lastSent = now
    peers[peer].progress.clearOwedAcknowledgements()
    return .send(message, to: peer)
  }

  /// Whether entries for a peer should be acknowledged at once, and not with its next batch or round.
  private func needsAcknowledgement(from peer: Int, isRound: Bool, at now: Instant) -> Bool {
    guard tree.isNeighbour(peer) else { return false }
    if pacing.isFast(peer) || options.replicatesAtOnce && awaitsReplication && !isRound { return true }
    let progress = peers[peer].progress
    return !progress.retransmission.isWaiting
      && now - (progress.unacknowledgedSince ?? now) >= options.acknowledgementDelay
  }

  /// The origins whose entries a peer has sent, or all origins. The peer may have sent an origin that is superseded here.
  private func originsToAcknowledge(to peer: Int, complete: Bool) -> [Int] {
    let owed = peers[peer].progress.owed.sorted().filter { log.versions[$0] > 0 }
    guard complete else { return owed }
    let named = log.named
    return named + owed.filter { !named.contains($0) }
  }

  private func requestReply(to message: inout GossipMessage, from peer: Int) {
    message.flags.insert(.replyRequested)
    peers[peer].questions.noteQuestion(at: message.stamp.instant)
  }

  /// Asks a silent peer again, with a small message. It has entries only if they are few, for a peer that hears this node
  /// but cannot answer.
  func repeatProbe(of peer: Int, at now: Instant) -> Directive {
    var message = makeMessage(to: peer, at: now)
    requestReply(to: &message, from: peer)
    let (progress, room) = (peers[peer].progress, transport.repeatedProbeRoom)
    if let runs = log.runs(beyond: progress.acknowledged, within: room)
      ?? progress.entries(of: log, within: room)
    {
      message.entries = runs
      peers[peer].progress.noteSent(log.offered, at: now)
    }
    return .send(message, to: peer)
  }

  /// Adds the entries that a peer lacks to a message, or an offer of them if they are too long.
  private func addEntries(for peer: Int, to message: inout GossipMessage, at now: Instant) {
    let isProbe = message.flags.isSuperset(of: [.complete, .replyRequested])
    let room = handOver?.isFirstAttempt == true ? .max : isProbe ? transport.probeRoom : transport.entryRoom
    if let runs = peers[peer].progress.entries(of: log, within: room) {
      message.entries = runs
    } else {
      message.backlog = counts(of: log.origins(beyond: peers[peer].progress.acknowledged))
    }
    if !message.flags.contains(.replyRequested),
      needsAcknowledgement(from: peer, isRound: message.round != nil, at: now)
    {
      message.flags.insert(.acknowledgementRequested)
    }
    if peer == tree.parent, schedule.hasUrgentEntries {
      message.flags.insert(.urgent)
      schedule.clearUrgency()
    }
    peers[peer].progress.noteSent(log.offered, at: now)
  }

  /// The number of entries that are known here of each origin, given by its local index.
  func counts(of origins: [Int]) -> [GossipMessage.Acknowledgement] {
    origins.map { .init(origin: log.origin(at: $0), count: log.versions[$0]) }
  }

  /// Pushes the latest published entry to all peers, unless it is long. They acknowledge it along the tree, not in answer
  /// to this message.
  func pushLatest(at now: Instant) -> [Directive] {
    guard let run = log.latest(of: local.origin, within: transport.entryRoom - GossipLog.Run.overhead) else {
      return []
    }
    return peers.indices.filter { $0 != local.index }.map { peer in
      var message = makeMessage(to: peer, at: now)
      message.flags.insert(.push)
      message.entries = [run]
      peers[peer].progress.lastSent = now
      return .send(message, to: peer)
    }
  }

  /// A message with this node's identity, its place in the tree, and what it knows about the spread of its entries.
  private func makeMessage(to peer: Int, at now: Instant) -> GossipMessage {
    let stamp = local.takeStamp(at: now)
    var route = tree.offeredRoute
    if tree.parent == nil { route.rootStamp = stamp }
    var message = GossipMessage(
      incarnation: incarnation, receiver: peers[peer].incarnation, stamp: stamp,
      echo: detector.echo(to: peer, at: now), parent: tree.parent, route: route)
    let isPending = peer == tree.parent ? !isSubtreeDone : !isSettled
    if isPending { message.flags = .pending }
    if handOver != nil { message.flags.insert(.leaving) }
    if !peers[peer].knowsThisNode || handOver != nil { message.workload = workload }
    if peer == tree.parent {
      message.below = descendants
      coverage.noteReport(below: message.below, isPending: isPending)
    } else {
      message.unreached = coverage.unreached
    }
    return message
  }

  /// Whether something known here has not been sent to a peer. O(origins).
  func lacksEntries(_ peer: Int) -> Bool { peers[peer].progress.lacksEntries(of: log) }
}
