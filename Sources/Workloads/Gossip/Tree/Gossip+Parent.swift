import EddyTiming

/// The search for a parent that answers.
extension Gossip {
  /// Decides after a message whether its sender is a better parent.
  func reconsiderParent(after message: GossipMessage, from peer: Int, at now: Instant) -> [Directive] {
    guard message.parent != local.index, detector.isProved(peer) else { return [] }
    guard peer != tree.parent else { return followParent(at: now) }
    return tree.isBetterParent(peer) ? adopt(peer, at: now) : []
  }

  /// Updates this node's route from the parent's. An election ends: the parent was only slow.
  private func followParent(at now: Instant) -> [Directive] {
    guard let parent = tree.parent else { return [] }
    let route = tree.route
    tree.followParent()
    if tree.route.root != route.root { rejoin.restart(at: now, atOnce: true) }
    if tree.route.root != route.root || tree.route.isLater(than: route) { coverage.noteSignOfRoot(at: now) }
    return tree.isElecting ? adopt(parent, at: now) : []
  }

  /// Suspects the parent: pushes the entries that it has not acknowledged to a few candidates, and waits a round trip for
  /// answers. If no candidate is suitable this node becomes a root, and searches for all others.
  func suspectParent(because reason: Suspicion, at now: Instant) -> [Directive] {
    guard let parent = tree.parent, !tree.isElecting else { return [] }
    detector.suspect(parent, since: peers[parent].questions.openSince ?? now)
    peers[parent].progress.resetToAcknowledged()
    schedule.forgetParent()
    let due = now + pacing.timeout(of: parent) + options.gatheringDelay
    tree.beginElection(at: now, choosingAt: due)
    coverage.withdrawSettled()
    let others = (candidates(insteadOf: parent) + [parent]).sorted()
    for peer in others where peer != parent {
      // Only entries that the parent has not acknowledged must be pushed.
      peers[peer].progress.assumeDelivered(peers[parent].progress.acknowledged)
    }
    let pushes = others.map { send(.probe, to: $0, at: now) }
    return [.log(.suspects(parent: parent, reason)), .disarm(.batch)] + pushes + [
      .arm(.election, at: due)
    ]
  }

  /// The peers that an election asks: the likely next roots, and peers from all over the
  /// cluster. If every child asked every node, a short pause of the root would flood the network.
  private func candidates(insteadOf parent: Int) -> [Int] {
    let limit = Options.candidates
    let others = tree.peersByRank.filter { $0 != parent && !tree.isNeighbour($0) }
    guard others.count > limit.total else { return others }
    let roots = others.lazy.filter { !self.peers[$0].questions.isSilent }.prefix(limit.byRank)
    var chosen = Array(roots)
    let rest = others.filter { !chosen.contains($0) }
    let count = limit.total - chosen.count
    chosen += (0..<count).map { rest[(local.index + $0 * rest.count / count) % rest.count] }
    return chosen
  }

  /// Becomes a root, because the way up from the parent leads to no root.
  func leaveTree(at now: Instant) -> [Directive] {
    tree.abandonRoute()
    return adopt(nil, at: now)
  }

  /// Ends an election: the best placed of the peers that have answered becomes the parent.
  func electionTimerFired(at now: Instant) -> [Directive] {
    guard let election = tree.election else { return [] }
    let answered = peers.indices.filter {
      $0 != local.index && detector.hasProved($0, sentSince: election.since)
    }
    // Messages arrive, but no answer does: the answers may be waiting in a queue, which a new root's probes would lengthen.
    let waited = now - election.since
    if answered.isEmpty, detector.lastHeard > election.since,
      waited < pacing.longestElection
    {
      tree.endElection(at: now + waited)
      return [.arm(.election, at: now + waited)]
    }
    return adopt(tree.bestParent(among: answered), at: now)
  }

  /// Makes this node a child of `peer`, or a root.
  private func adopt(_ peer: Int?, at now: Instant) -> [Directive] {
    let (former, formerRoot) = (tree.parent, tree.route.root)
    let wasElecting = tree.isElecting
    if wasElecting, former == peer { pacing.noteFalseSuspicion(at: now) }
    schedule.forgetParent()
    coverage.unsettle()
    coverage.noteSignOfRoot(at: now)
    var directives: [Directive] = [.disarm(.election), .disarm(.batch)]
    if let peer {
      directives += follow(peer, insteadOf: former, at: now)
    } else {
      directives += becomeRoot(at: now)
    }
    if former != peer { rejoin.restart(at: now, atOnce: !wasElecting && tree.route.root != formerRoot) }
    if let former, former != peer, !detector.isSuspected(former) {
      directives.append(send(.entries, to: former, at: now))
    }
    return directives
  }

  private func follow(_ peer: Int, insteadOf former: Int?, at now: Instant) -> [Directive] {
    detector.trust(peer)
    peers[peer].questions.noteAnswer()
    // A root's targets are not those of a member.
    if former == nil { search.setTargets(coverage.unreached, at: now) }
    tree.follow(peer)
    if let former, former != peer {
      peers[peer].progress.assumeDelivered(
        peers[former].progress.acknowledged)
    }
    // Tells the parent of its new child and of the child's entries.
    let introduction = send(.probe, to: peer, at: now)
    coverage.awaitConfirmation(of: local.lastStamp)
    return [.log(.follows(parent: peer, root: tree.route.root)), introduction]
  }

  private func becomeRoot(at now: Instant) -> [Directive] {
    tree.becomeRoot()
    return [.log(.becomesRoot)] + startRound(at: now) + probeUnreached(at: now)
  }
}
