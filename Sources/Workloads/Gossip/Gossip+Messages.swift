import EddyTiming

/// Makes and sends messages.
extension Gossip {
  /// Sends a peer the entries that it lacks and the acknowledgements that it is owed.
  ///
  /// - Parameters:
  ///   - round: The round to pass down; nil for any other message.
  ///   - complete: Whether to acknowledge everything known here, and not only what the peer has sent.
  ///   - withEntries: False for a message that only acknowledges.
  func send(
    to peer: Int, at now: Instant, round: GossipMessage.Round? = nil, complete: Bool = false,
    replyRequested: Bool = false, withEntries: Bool = true
  ) -> Directive {
    var message = makeMessage(to: peer, at: now)
    message.round = round
    message.acknowledgements = counts(of: originsToAcknowledge(to: peer, complete: complete))
    if complete { message.flags.insert(.complete) }
    if replyRequested { requestReply(to: &message, from: peer) }
    // A peer that does not know this node may have been restarted, without having been given the tree.
    if tree.isTreeGiven, complete || !peers[peer].knowsThisNode { message.tree = tree.tree }
    let hasEntries = withEntries && lacksEntries(peer)
    if hasEntries { addEntries(for: peer, to: &message) }
    if !message.backlog.isEmpty { peers[peer].progress.forgetInFlight() }
    if !message.entries.isEmpty, tree.isNeighbour(peer),
      replyRequested || detector.isFast(peer) || options.replicatesAtOnce && awaitsReplication && round == nil
    {
      if !replyRequested { message.flags.insert(.acknowledgementRequested) }
      peers[peer].progress.noteInFlight(log.offered, at: now)
    }
    if peer == tree.parent, hasEntries {
      if schedule.hasUrgentEntries { message.flags.insert(.urgent) }
      schedule.hasUrgentEntries = false
    }
    peers[peer].progress.noteSent(at: now)
    peers[peer].progress.clearOwedAcknowledgements()
    if hasEntries { peers[peer].progress.noteSent(log.offered, at: now, allowance(of: peer)) }
    return .send(message, to: peer)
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
    let (progress, room) = (peers[peer].progress, repeatedProbeRoom)
    if let runs = log.runs(beyond: progress.acknowledged, within: room)
      ?? progress.entries(of: log, within: room)
    {
      message.entries = runs
      peers[peer].progress.noteSent(log.offered, at: now, allowance(of: peer))
    }
    return .send(message, to: peer)
  }

  /// Adds the entries that a peer lacks to a message, or an offer of them if they are too long.
  private func addEntries(for peer: Int, to message: inout GossipMessage) {
    let isProbe = message.flags.isSuperset(of: [.complete, .replyRequested])
    let room = handOver?.isFirstAttempt == true ? .max : isProbe ? probeRoom : entryRoom
    if let runs = peers[peer].progress.entries(of: log, within: room) {
      message.entries = runs
    } else {
      message.backlog = counts(of: log.origins(beyond: peers[peer].progress.acknowledged))
    }
  }

  /// The number of entries that are known here of each origin, given by its local index.
  func counts(of origins: [Int]) -> [GossipMessage.Acknowledgement] {
    origins.map { .init(origin: log.origin(at: $0), count: log.versions[$0]) }
  }

  /// Pushes the latest published entry to all peers, unless it is long. They acknowledge it along the tree, not in answer
  /// to this message.
  func pushLatest(at now: Instant) -> [Directive] {
    guard let run = log.latest(of: local.origin, within: entryRoom - GossipLog.Run.overhead) else {
      return []
    }
    return peers.indices.filter { $0 != local.index }.map { peer in
      var message = makeMessage(to: peer, at: now)
      message.flags.insert(.push)
      message.entries = [run]
      peers[peer].progress.noteSent(at: now)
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
    if !peers[peer].knowsThisNode || peers[peer].questions.openSince != nil { message.workload = workload }
    if peer == tree.parent {
      message.below = descendants
      coverage.reported = (message.below, isPending)
    } else {
      message.unreached = coverage.unreached
    }
    return message
  }

  /// Whether something known here has not been sent to a peer. O(origins).
  func lacksEntries(_ peer: Int) -> Bool { peers[peer].progress.lacksEntries(of: log) }

  /// The time that a peer's acknowledgement may take.
  func allowance(of peer: Int) -> PeerProgress.Allowance {
    .init(acknowledgementDelay: options.acknowledgementDelay, timeout: detector.timeout(of: peer))
  }
}
