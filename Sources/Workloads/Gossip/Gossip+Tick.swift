import EddyTiming

/// The checks of each tick: replies, retransmissions, acknowledgements, pulls.
extension Gossip {
  /// Looks at all peers with something pending. O(k log k) for k of them, and O(nodes) for the tree.
  func tick(at now: Instant) -> [Directive] {
    // After a stall the input that has arrived meanwhile is read first.
    guard !detector.noteTick(at: now) else { return [] }
    fragments.expire(at: now)
    var directives = checkBacklogs(at: now)
    for peer in peers.pendingIndices {
      directives += reply(to: peer, at: now)
      directives += retransmit(to: peer, at: now)
      if isAcknowledgementDue(to: peer, at: now) {
        // Without entries: they would have to be acknowledged in turn, and two nodes would acknowledge each
        // other for ever.
        directives.append(send(to: peer, at: now, withEntries: false))
      }
      directives += pull(from: peer, at: now)
    }
    directives += passDownOverdue(at: now)
    directives += probe(at: now)
    removeSupersededOrigins()
    return directives
  }

  /// Sends unacknowledged entries again, at growing intervals, as long as this node is responsible for the
  /// peer.
  private func retransmit(to peer: Int, at now: Instant) -> [Directive] {
    guard let due = peers[peer].progress.retransmission.retryAt, due <= now else { return [] }
    if peer == tree.parent { return suspectParent(at: now) }
    peers[peer].progress.resetToAcknowledged()
    guard tree.isElecting || children.contains(peer) else {
      peers[peer].progress.cancelRetransmission()
      return []
    }
    let message = send(to: peer, at: now, complete: true, replyRequested: true)
    peers[peer].progress.noteRetry(
      at: now, timeout: detector.timeout(of: peer), longest: options.maximumRetryInterval)
    return [message]
  }

  private func isAcknowledgementDue(to peer: Int, at now: Instant) -> Bool {
    peers[peer].progress.isAcknowledgementDue(
      lastHeard: detector.lastHeard(peer), after: options.acknowledgementDelay, at: now)
  }

  /// Pulls the entries that a peer has and this node still lacks.
  private func pull(from peer: Int, at now: Instant) -> [Directive] {
    guard let due = peers[peer].antiEntropy.pullAt, due <= now else { return [] }
    comparePeer(peer, pullAt: now)
    guard peers[peer].antiEntropy.pullAt != nil else { return [] }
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

  private func probe(at now: Instant) -> [Directive] {
    let probed = tree.takeProbes(at: now) { peers[$0].knowsThisNode }
    return probed.map { send(to: $0, at: now, complete: true, replyRequested: true) }
  }

  /// Frees the local indices of superseded origins for which no peer is owed an acknowledgement.
  private func removeSupersededOrigins() {
    // The pieces of a backlog follow what this node had when it began to fetch them.
    guard fetches.isEmpty else { return }
    let removed = log.removeSuperseded { origin in
      !local.origins.contains(origin)
        && !peers.indices.contains { peers[$0].progress.owed.contains(origin) }
    }
    for origin in removed {
      for peer in peers.indices { peers[peer].progress.reset(origin) }
      tree.reset(origin)
    }
  }
}
