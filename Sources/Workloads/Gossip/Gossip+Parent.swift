import EddyTiming

/// The search for a parent that answers.
extension Gossip {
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
    tree.followParent()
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

  /// Suspects the parent: pushes the entries that it has not passed on to all other nodes, and waits a round
  /// trip for answers.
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
    let others = peers.indices.filter { $0 != local.index }
    for peer in others where peer != parent {
      // Only entries that the parent has not passed on must be pushed.
      peers[peer].progress.assumeDelivered(tree.passedOn, since: now, allowance(of: peer))
    }
    let pushes = others.map { send(to: $0, at: now, complete: true, replyRequested: true) }
    return [.log(.suspects(parent: parent)), .disarm(.answer), .disarm(.batch)] + pushes + [
      .arm(.election, at: due)
    ]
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
    return adopt(tree.bestParent(among: answered), at: now)
  }

  /// Makes this node a child of `peer`, or a root.
  private func adopt(_ peer: Int?, at now: Instant) -> [Directive] {
    let former = tree.parent
    schedule.forgetParent()
    var directives: [Directive] = [.disarm(.election), .disarm(.answer), .disarm(.batch)]
    if let peer {
      directives += follow(peer, insteadOf: former, at: now)
    } else {
      directives += becomeRoot(at: now)
    }
    if let former, former != peer, !detector.isSuspected(former) {
      directives.append(send(to: former, at: now))
    }
    return directives
  }

  private func follow(_ peer: Int, insteadOf former: Int?, at now: Instant) -> [Directive] {
    detector.trust(peer)
    tree.follow(peer)
    if let former, former != peer {
      peers[peer].progress.assumeDelivered(
        peers[former].progress.acknowledged, since: now, allowance(of: peer))
    }
    // Tells the parent of its new child and of the child's entries.
    let introduction = ask(peer, complete: true, timeout: detector.timeout(of: peer), at: now)
    tree.noteAdoption(local.lastStamp)
    return [.log(.follows(parent: peer, root: tree.route.root))] + introduction
  }

  private func becomeRoot(at now: Instant) -> [Directive] {
    tree.becomeRoot()
    return [.log(.becomesRoot)] + startRound(at: now)
  }
}
