import EddyTiming

/// The retransmit timer. At each tick a node repeats what is unacknowledged, and checks which peers are silent.
extension Gossip {
  /// Looks at all peers with something pending. O(k log k) for k of them, and O(nodes) for the tree.
  func tick(at now: Instant) -> [Directive] {
    // After a stall the input that has arrived meanwhile is read first.
    guard !pacing.noteTick(at: now) else { return [] }
    transport.expire(at: now, isMissing: lacks)
    var directives: [Directive] = []
    for peer in peers.pendingIndices {
      if directives.count < Pacing.blindRetransmissions || showsLoss(peer) {
        directives += retransmit(to: peer, at: now)
      }
      checkAnswer(of: peer, at: now)
      directives += reply(to: peer, at: now)
    }
    directives += rejoinTree(at: now)
    directives += keepCoverage(at: now)
    directives += continueHandOver(at: now)
    removeSupersededOrigins()
    return directives
  }

  /// Whether another peer has answered a message that left at the same time or later. If none has, the network may only be slow.
  private func showsLoss(_ peer: Int) -> Bool {
    guard let since = peers[peer].progress.retransmission.since else { return false }
    return detector.lastProved > .zero && since <= detector.lastProved + .milliseconds(1)
  }

  /// Sends a responsive neighbour the entries again that it should have acknowledged. ``Search`` handles all other peers.
  private func retransmit(to peer: Int, at now: Instant) -> [Directive] {
    guard tree.isNeighbour(peer), !peers[peer].questions.isSilent, !hasEverything(peer) else {
      peers[peer].progress.retransmission = Retransmission()
      return []
    }
    guard peers[peer].progress.retransmission.takeTimeout(pacing.retransmitTimeout(of: peer), at: now) else {
      return []
    }
    peers[peer].progress.resetToAcknowledged()
    if peer == tree.parent, pacing.roundTrip(of: peer) != nil { markUrgent(because: .retransmission) }
    return [send(.question, to: peer, at: now)]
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
    let probes = probed.map { send(.probe, to: $0, at: now) }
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
    guard !transport.isFetching, handOver == nil else { return }
    let removed = log.removeSuperseded { origin in
      !local.origins.contains(origin)
        && !peers.indices.contains { peers[$0].progress.owed.contains(origin) }
    }
    for origin in removed {
      for peer in peers.indices { peers[peer].progress.reset(origin) }
      coverage.reset(origin)
      journal?.reset(origin)
    }
  }
}
