import EddyTiming

/// The checks of each tick: replies, retransmissions, acknowledgements, pulls.
extension Gossip {
  /// The number of unanswered questions after which a node stops pulling from a peer.
  private static let pullAttempts = 4

  /// Looks at all peers with something pending. O(k log k) for k of them, and O(nodes) for the tree.
  func tick(at now: Instant) -> [Directive] {
    // After a stall the input that has arrived meanwhile is read first.
    guard !detector.noteTick(at: now) else { return [] }
    fragments.expire(at: now)
    var directives = checkBacklogs(at: now)
    for peer in peers.pendingIndices {
      directives += retransmitInFlight(to: peer, at: now)
      checkAnswer(of: peer, at: now)
      directives += reply(to: peer, at: now)
      directives += retransmit(to: peer, at: now)
      directives += acknowledge(peer, at: now)
      directives += pull(from: peer, at: now)
    }
    directives += passDownOverdue(at: now)
    directives += rejoinTree(at: now)
    directives += keepCoverage(at: now)
    directives += continueHandOver(at: now)
    removeSupersededOrigins()
    return directives
  }

  /// Sends a neighbour the entries again that it should have acknowledged by now.
  private func retransmitInFlight(to peer: Int, at now: Instant) -> [Directive] {
    guard tree.isNeighbour(peer), !peers[peer].questions.isSilent, !hasEverything(peer) else {
      peers[peer].progress.forgetInFlight()
      return []
    }
    guard peers[peer].progress.takeTimeout(detector.retransmitTimeout(of: peer), at: now) else { return [] }
    if peer == tree.parent, !tree.isElecting {
      return ask(peer, timeout: detector.timeout(of: peer), at: now)
    }
    return [send(to: peer, at: now, replyRequested: true)]
  }

  /// Sends a responsive child its unacknowledged entries again. ``Search`` decides about all other peers.
  private func retransmit(to peer: Int, at now: Instant) -> [Directive] {
    guard let due = peers[peer].progress.retransmission.retryAt, due <= now else { return [] }
    if peer == tree.parent { return suspectParent(at: now) }
    let questions = peers[peer].questions
    if !questions.isSilent { peers[peer].progress.resetToAcknowledged() }
    guard tree.isNeighbour(peer), !questions.isSilent else {
      peers[peer].progress.cancelRetransmission()
      return []
    }
    let message = send(to: peer, at: now, complete: true, replyRequested: true)
    let timeout = detector.timeout(of: peer)
    peers[peer].progress.noteRetry(
      at: now, timeout: timeout, longest: max(timeout, options.maximumRetryInterval))
    return [message]
  }

  /// Acknowledges the entries of a neighbour if no other message has done so in time. Other peers ask when they need to know.
  private func acknowledge(_ peer: Int, at now: Instant) -> [Directive] {
    let isDue = peers[peer].progress.isAcknowledgementDue(
      lastHeard: detector.lastHeard(peer), after: options.acknowledgementDelay, at: now)
    guard isDue else { return [] }
    guard tree.isNeighbour(peer) else {
      peers[peer].progress.clearOwedAcknowledgements()
      return []
    }
    // Without entries: they would have to be acknowledged in turn, and two nodes would acknowledge each other for ever.
    return [send(to: peer, at: now, withEntries: false)]
  }

  /// Pulls the entries that a neighbour or the sender of a backlog has and this node still lacks. A pull only saves time,
  /// so a silent peer is not asked again: by invariant 8 it does not give up its entries.
  private func pull(from peer: Int, at now: Instant) -> [Directive] {
    guard let due = peers[peer].antiEntropy.pullAt, due <= now else { return [] }
    comparePeer(peer, pullAt: now)
    guard peers[peer].antiEntropy.pullAt != nil else { return [] }
    guard tree.isNeighbour(peer) || fetches[peer] != nil, peers[peer].questions.openCount < Self.pullAttempts
    else {
      peers[peer].antiEntropy.reset()
      return []
    }
    let message = send(to: peer, at: now, complete: true, replyRequested: true)
    peers[peer].antiEntropy.notePull(
      at: now, timeout: detector.timeout(of: peer), longest: options.maximumRetryInterval)
    return [message]
  }

  /// Compares this node's entries with those of a peer.
  func comparePeer(_ peer: Int, pullAt due: Instant) {
    peers[peer].antiEntropy.compare(
      local: log.versions, remote: peers[peer].progress.acknowledged, pullAt: due)
  }

  /// Contacts neighbours of the configured tree; see ``RejoinProbes``.
  private func rejoinTree(at now: Instant) -> [Directive] {
    var probed: [Int] = []
    if rejoin.takeIntroduction(at: now) {
      probed = (tree.configuredParent.map { [$0] } ?? tree.children).filter { !peers[$0].knowsThisNode }
    } else if let parent = tree.parentToReturnTo, !coverage.unreached.contains(parent),
      rejoin.takeReturn(at: now)
    {
      probed = [parent]
    }
    let probes = probed.map { send(to: $0, at: now, complete: true, replyRequested: true) }
    // A large cluster takes longer to start.
    guard rejoin.takeIntroductionDeadline(at: now, timeout: .milliseconds(500 + 10 * peers.count)) else {
      return probes
    }
    // This node may have restarted, and no neighbour that knows of it can tell the others.
    let neighbours = peers.indices.filter {
      $0 == tree.configuredParent || tree.tree.parents[$0] == local.index
    }
    return probes + (neighbours.allSatisfy { peers[$0].incarnation != nil } ? [] : callRoll(at: now))
  }

  /// Frees the local indices of superseded origins for which no peer is owed an acknowledgement.
  private func removeSupersededOrigins() {
    // The pieces of a backlog follow what this node had when it began to fetch them.
    guard fetches.isEmpty, handOver == nil else { return }
    let removed = log.removeSuperseded { origin in
      !local.origins.contains(origin)
        && !peers.indices.contains { peers[$0].progress.owed.contains(origin) }
    }
    for origin in removed {
      for peer in peers.indices { peers[peer].progress.reset(origin) }
      tree.reset(origin)
      coverage.reset(origin)
      journal?.reset(origin)
    }
  }
}
