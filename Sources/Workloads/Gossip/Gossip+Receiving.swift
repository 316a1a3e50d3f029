import EddyNode
import EddyTiming

/// Handles a message in four steps: merge, observe, schedule, reply.
extension Gossip {
  /// A message and its effects so far.
  private struct Turn {
    let message: GossipMessage
    let peer: Int
    let now: Instant
    /// Whether the message is a duplicate, or was sent before another one that has arrived. What it says
    /// about the log still holds; what it says about its sender does not.
    let isOvertaken: Bool
    /// Whether the sender is a neighbour in the tree, from which entries arrive in the normal way.
    let isFromNeighbour: Bool
    /// Whether an entry was new, or was new and is forgotten.
    var hasLearnt = false
    /// Whether the sender has entries that are missing here, or does not know this incarnation.
    var hasToAsk = false
    /// Whether the message is the first sign that its sender has restarted.
    var showsRestart = false
  }

  func receive(_ message: GossipMessage, from peer: Int, on node: Node) {
    let known = peers[peer].incarnation
    if let known, message.incarnation < known { return receiveFromFormer(message, of: peer, on: node) }
    var turn = Turn(
      message: message, peer: peer, now: node.now,
      isOvertaken: message.incarnation == known && detector.isOvertaken(message.stamp, from: peer),
      isFromNeighbour: tree.isNeighbour(peer))
    // The workload may forget entries when it gets others, and the steps below must see that.
    carryOut(merge(&turn), on: node)
    var directives = observe(&turn, &node.random)
    directives += schedule(turn)
    directives += replicate(at: node.now)
    directives += reply(turn, after: directives)
    carryOut(directives, on: node)
  }

  /// Takes the entries of a message from a previous incarnation; nothing else in it holds. Either the message
  /// is late, or the sender's clock has gone back, and it must learn of its later incarnation.
  private func receiveFromFormer(_ message: GossipMessage, of peer: Int, on node: Node) {
    var deliveries: [Directive] = []
    for run in message.entries where !run.isForgotten { _ = apply(run, of: message, &deliveries) }
    carryOut(deliveries, on: node)
    let spreading = deliveries.isEmpty ? [] : spread(at: node.now)
    let mayAsk = peers[peer].takeCorrection(at: node.now, interval: pacing.timeout(of: peer))
    carryOut(spreading + (mayAsk ? [send(.status, to: peer, at: node.now)] : []), on: node)
  }

  /// Whether a message is meant for another incarnation of this node, and assumes that this one has the same
  /// entries.
  private func isMistaken(_ message: GossipMessage) -> Bool {
    message.receiver != nil && message.receiver != incarnation
  }

  /// This node's incarnation.
  var incarnation: Int { log.origin(at: local.origin).incarnation }
}

// MARK: - Merge

extension Gossip {
  /// Takes incarnations, acknowledgements and entries.
  private func merge(_ turn: inout Turn) -> [Directive] {
    let (message, peer) = (turn.message, turn.peer)
    turn.showsRestart = log.latestIncarnation(of: peer).map { $0 < message.incarnation } ?? false
    // Questions to a process that had not started, or has ended, say nothing about this process.
    if peers[peer].incarnation != message.incarnation, turn.showsRestart || message.receiver == nil {
      noteAnswer(of: peer)
    }
    if peers[peer].noteIncarnation(message.incarnation) {
      detector.noteRestart(of: peer)
      turn.hasToAsk = true
    }
    _ = log.index(of: Origin(node: peer, incarnation: message.incarnation))
    if let receiver = message.receiver { _ = log.index(of: Origin(node: local.index, incarnation: receiver)) }
    if message.receiver == incarnation { peers[peer].knowsThisNode = true }
    if message.flags.contains(.leaving) { peers[peer].isLeaving = true }
    mergeAcknowledgements(turn)
    let deliveries = mergeEntries(&turn)
    peers[peer].progress.endWaits(offered: log.offered)
    return deliveries + noteReplication(to: peer)
  }

  private func mergeAcknowledgements(_ turn: Turn) {
    let peer = turn.peer
    var known = VersionVector()
    for entry in turn.message.acknowledgements { known.raise(log.index(of: entry.origin), to: entry.count) }
    if turn.message.flags.contains(.complete), !turn.isOvertaken {
      // The sender lacks every origin that it does not name, whatever it was assumed to have.
      peers[peer].progress.noteHas(exactly: known)
    } else {
      for entry in turn.message.acknowledgements {
        peers[peer].progress.noteHas(log.index(of: entry.origin), entry.count)
      }
    }
  }

  private func mergeEntries(_ turn: inout Turn) -> [Directive] {
    var deliveries: [Directive] = []
    let revision = log.revision
    for run in turn.message.entries {
      if turn.message.flags.contains(.push) {
        peers[turn.peer].progress.noteHas(log.index(of: run.origin), run.end)
      } else {
        noteArrival(of: run.origin, upTo: run.end, from: turn.peer)
      }
      if !apply(run, of: turn.message, &deliveries) { turn.hasToAsk = true }
    }
    for offer in turn.message.backlog {
      noteArrival(of: offer.origin, upTo: offer.count, from: turn.peer)
    }
    turn.hasLearnt = log.revision != revision
    return deliveries
  }

  /// Notes that a peer has sent or offered entries: it has them, and waits for an acknowledgement.
  func noteArrival(of origin: Origin, upTo count: Int, from peer: Int) {
    let index = log.index(of: origin)
    peers[peer].progress.noteHas(index, count)
    peers[peer].progress.noteOwedAcknowledgement(of: index)
  }

  /// Applies a run of a message. Returns whether it could be applied.
  ///
  /// Entries that supersede forgotten ones are in the same message, unless the receiver has them already. A
  /// message for a previous incarnation assumes that this one has them, so its runs of forgotten entries are
  /// refused.
  private func apply(
    _ run: GossipLog.Run, of message: GossipMessage, _ deliveries: inout [Directive]
  ) -> Bool {
    !(run.isForgotten && isMistaken(message)) && apply(run, &deliveries)
  }

  /// Adds a run to the log, and appends a directive that delivers its new entries. Returns false if entries before it are
  /// missing.
  func apply(_ run: GossipLog.Run, _ deliveries: inout [Directive]) -> Bool {
    guard case .new(let entries) = log.apply(run) else { return false }
    if !entries.isEmpty { deliveries.append(.deliver(entries, origin: log.index(of: run.origin))) }
    return true
  }

  private func noteReplication(to peer: Int) -> [Directive] {
    let acknowledged = peers[peer].progress.acknowledged
    guard local.noteReplication(in: log, acknowledged: acknowledged) else { return [] }
    return [.reportReplication(local.replicatedCount)]
  }
}

// MARK: - Observe

extension Gossip {
  /// Updates what is known about latencies and the tree, and changes the parent if necessary.
  private func observe(_ turn: inout Turn, _ random: inout SeededGenerator) -> [Directive] {
    let (message, peer) = (turn.message, turn.peer)
    detector.noteMessage(
      message.stamp, from: peer, at: turn.now, isDelayed: pacing.isAfterLongStall(at: turn.now))
    if let echo = message.echo, message.receiver == incarnation {
      detector.noteEcho(echo, from: peer)
      pacing.noteEcho(echo, from: peer, at: turn.now)
      if let asked = peers[peer].questions.openSince, asked <= echo.stamp.instant {
        noteAnswer(of: peer)
      }
    }
    if let given = message.tree, !tree.isTreeGiven { changeTree(at: turn.now) { $0.take(given: given) } }
    local.takeIncarnation(in: &log, at: turn.now, &random)
    if isMistaken(message) { turn.hasToAsk = true }

    guard !turn.isOvertaken else { return [] }
    let hasMoved = tree.notePosition(
      of: peer, parent: message.parent, route: message.route, below: message.below)
    if !tree.isNeighbour(peer) { peers[peer].isWatching = false }
    let directives = reconsiderParent(after: message, from: peer, at: turn.now)
    noteCoverage(message, from: peer, hasMoved: hasMoved, at: turn.now)
    guard turn.hasLearnt, confirmsLostParent(message, at: turn.now) else { return directives }
    return directives + suspectParent(because: .lostBySibling, at: turn.now)
  }
}

// MARK: - Schedule

extension Gossip {
  /// Decides when to ask for missing entries and when to forward new ones.
  private func schedule(_ turn: Turn) -> [Directive] {
    let (message, peer, now) = (turn.message, turn.peer, turn.now)
    var directives = message.backlog.isEmpty ? [] : considerOffer(message, of: peer, at: now)
    if turn.hasToAsk, !message.flags.contains(.replyRequested) { directives += askForMissing(peer, at: now) }
    if peer == tree.parent, !turn.isOvertaken {
      if let round = message.round { directives += passDown(round, at: now) }
      directives += planBatch(at: now)
    }
    // Entries that arrive outside of the tree are late: a node has lost its parent or found a new one.
    let isLate = turn.isFromNeighbour ? message.flags.contains(.urgent) : !message.flags.contains(.push)
    if turn.hasLearnt, isLate { markUrgent(because: .detour) }
    if turn.showsRestart { return directives + callRoll(at: now) }
    if turn.hasLearnt || message.flags.contains(.complete) { directives += spread(at: now) }
    return directives
  }

  /// Asks a peer for the missing entries, at most once per timeout.
  private func askForMissing(_ peer: Int, at now: Instant) -> [Directive] {
    guard peers[peer].takeCorrection(at: now, interval: pacing.timeout(of: peer)) else { return [] }
    return [send(.probe, to: peer, at: now)]
  }
}

// MARK: - Reply

extension Gossip {
  /// Replies to a request, unless this turn has already sent the peer a message, which answers it.
  private func reply(_ turn: Turn, after directives: [Directive]) -> [Directive] {
    let (peer, flags) = (turn.peer, turn.message.flags)
    guard !flags.isDisjoint(with: [.replyRequested, .acknowledgementRequested]),
      !directives.contains(where: { $0.isMessage(to: peer) })
    else { return [] }
    guard flags.contains(.replyRequested) else {
      return peers[peer].progress.request == nil ? [send(.acknowledgement, to: peer, at: turn.now)] : []
    }
    peers[peer].progress.noteRequest(forEverything: flags.contains(.complete))
    // The next tick sends one reply for everything that the peer asked during a stall.
    return pacing.isCatchingUp(at: turn.now) ? [] : reply(to: peer, at: turn.now)
  }

  /// Answers the pending request of a peer, if there is one.
  func reply(to peer: Int, at now: Instant) -> [Directive] {
    guard let request = peers[peer].progress.request else { return [] }
    if peer == tree.parent, pacing.roundTrip(of: peer) == nil, peers[peer].questions.openSince == nil,
      !tree.isElecting, request == .entries, options.window > .seconds(1)
    {
      // The first batch would have to ask for the round trip anyway.
      return [send(.question, to: peer, at: now)]
    }
    let round = roundUnderWay(for: peer, at: now)
    return [send(request == .everything ? .status : .entries, to: peer, at: now, round: round)]
  }
}
