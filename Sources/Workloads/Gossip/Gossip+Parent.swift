import EddyTiming

/// The search for a parent that answers.
extension Gossip {
  /// The time after which an election without any answer is not extended again, unless the network is overloaded.
  private static let longestElection = Duration.seconds(1)

  /// Decides after a message whether its sender is a better parent.
  func reconsiderParent(after message: GossipMessage, from peer: Int, at now: Instant) -> [Directive] {
    guard message.parent != local.index, detector.isProved(peer) else { return [] }
    guard peer != tree.parent else { return followParent(at: now) }
    switch tree.standing(of: peer, passesRound: message.round != nil) {
    case .better: return adopt(peer, at: now)
    case .mistaken:
      guard peers[peer].antiEntropy.mayAsk(at: now, interval: options.window) else { return [] }
      return [send(to: peer, at: now, complete: true)]
    case .irrelevant: return []
    }
  }

  /// Updates this node's route from the parent's. An election ends: the parent was only slow.
  private func followParent(at now: Instant) -> [Directive] {
    guard let parent = tree.parent else { return [] }
    let route = tree.route
    tree.followParent()
    if tree.route.root != route.root { rejoin.restart(at: now, atOnce: true) }
    if tree.route.root != route.root || tree.route.isLater(than: route) { coverage.lastSignOfRoot = now }
    guard tree.isElecting else { return [] }
    detector.noteFalseSuspicion(of: parent, at: now)
    return adopt(parent, at: now)
  }

  /// Whether a peer has lost the parent that it shares with this node, and this node has never heard from
  /// that parent either. If this node waited for the parent as well, the detour of the peer's entries would
  /// take twice as long.
  func hasLostOurParent(_ message: GossipMessage) -> Bool {
    guard let parent = tree.parent, message.parent == parent, detector.lastHeard(parent) == nil else {
      return false
    }
    return message.flags.isSuperset(of: [.complete, .replyRequested])
      && !(message.entries.isEmpty && message.backlog.isEmpty)
  }

  /// Suspects the parent: pushes the entries that it has not passed on to a few candidates, and waits a round trip for
  /// answers. If no candidate is suitable this node becomes a root, and searches for all others.
  ///
  /// - Parameter silentSince: The send time of the question that the parent has not answered.
  func suspectParent(silentSince: Instant? = nil, at now: Instant) -> [Directive] {
    guard let parent = tree.parent, !tree.isElecting else { return [] }
    detector.suspect(parent, since: silentSince ?? now)
    peers[parent].progress.resetToAcknowledged()
    peers[parent].progress.cancelRetransmission()
    schedule.forgetParent()
    let due = now + detector.timeout(of: parent) + options.gatheringDelay
    tree.beginElection(at: now, choosingAt: due)
    coverage.settledRevision = nil
    let others = (candidates(insteadOf: parent) + [parent]).sorted()
    for peer in others where peer != parent {
      // Only entries that the parent has not passed on must be pushed.
      peers[peer].progress.assumeDelivered(tree.passedOn, since: now, allowance(of: peer))
    }
    let pushes = others.map { send(to: $0, at: now, complete: true, replyRequested: true) }
    return [.log(.suspects(parent: parent)), .disarm(.answer), .disarm(.batch)] + pushes + [
      .arm(.election, at: due)
    ]
  }

  /// The peers that an election asks: the likely next roots, the peers that were heard last, and peers from all over the
  /// cluster. If every child asked every node, a short pause of the root would flood the network.
  private func candidates(insteadOf parent: Int) -> [Int] {
    let limit = Options.candidates
    let others = tree.peersByRank.filter { $0 != parent && !tree.isNeighbour($0) }
    guard others.count > limit.total else { return others }
    let roots = others.lazy.filter { !self.peers[$0].questions.isSilent }.prefix(limit.byRank)
    let heard = others.compactMap { peer in detector.lastHeard(peer).map { (time: $0, peer: peer) } }
    let latest = heard.sorted { $0 > $1 }.prefix(limit.byContact).map(\.peer)
    var chosen = Array(roots) + latest.filter { !roots.contains($0) }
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

  /// Shortens an election after the first answer: it then waits only for peers that are slightly slower.
  func hastenElection(afterAnswerOf peer: Int, at now: Instant) -> [Directive] {
    guard let election = tree.election, detector.hasProved(peer, sentSince: election.since),
      let roundTrip = detector.roundTrip(of: peer)
    else { return [] }
    let due = now + roundTrip * Options.electionSpread + options.gatheringDelay
    return tree.hastenElection(to: due) ? [.arm(.election, at: due)] : []
  }

  /// Ends an election: the best placed of the peers that have answered becomes the parent.
  func electionTimerFired(at now: Instant) -> [Directive] {
    if let due = tree.postponeElection(at: now) { return [.arm(.election, at: due)] }
    guard let election = tree.election else { return [] }
    let answered = peers.indices.filter {
      $0 != local.index && detector.hasProved($0, sentSince: election.since)
    }
    // Messages arrive, but no answer does: the answers may be waiting in a queue, which a new root's probes would lengthen.
    let waited = now - election.since
    if answered.isEmpty, detector.lastHeard > election.since,
      waited < max(Self.longestElection, detector.congestion * 3)
    {
      tree.extendElection(to: now + waited)
      return [.arm(.election, at: now + waited)]
    }
    return adopt(tree.bestParent(among: answered), at: now)
  }

  /// Makes this node a child of `peer`, or a root.
  private func adopt(_ peer: Int?, at now: Instant) -> [Directive] {
    let (former, formerRoot) = (tree.parent, tree.route.root)
    let wasElecting = tree.isElecting
    schedule.forgetParent()
    unsettle()
    coverage.lastSignOfRoot = now
    var directives: [Directive] = [.disarm(.election), .disarm(.answer), .disarm(.batch)]
    if let peer {
      directives += follow(peer, insteadOf: former, at: now)
    } else {
      directives += becomeRoot(at: now)
    }
    if former != peer { rejoin.restart(at: now, atOnce: !wasElecting && tree.route.root != formerRoot) }
    if let former, former != peer, !detector.isSuspected(former) {
      directives.append(send(to: former, at: now))
    }
    return directives
  }

  private func follow(_ peer: Int, insteadOf former: Int?, at now: Instant) -> [Directive] {
    detector.trust(peer)
    detector.measureBurst(among: [])
    // A root's targets are not those of a member.
    if former == nil { search.setTargets(coverage.unreached, at: now) }
    tree.follow(peer)
    if let former, former != peer {
      peers[peer].progress.assumeDelivered(
        peers[former].progress.acknowledged, since: now, allowance(of: peer))
    }
    // Tells the parent of its new child and of the child's entries.
    let introduction = ask(peer, complete: true, timeout: detector.timeout(of: peer), at: now)
    tree.noteAdoption(local.lastStamp)
    coverage.reportStamp = local.lastStamp
    return [.log(.follows(parent: peer, root: tree.route.root))] + introduction
  }

  private func becomeRoot(at now: Instant) -> [Directive] {
    tree.becomeRoot()
    return [.log(.becomesRoot)] + startRound(at: now) + probeUnreached(at: now)
  }
}
