public import EddyNode
import EddyTiming

extension Gossip {
  /// Handles a message of type `gossip`.
  public func receive(_ line: Message, on node: Node) throws(RPCError) {
    let (source, nodes): (String, Int) = (line.source, node.cluster.count)
    guard let peer = star.peers.first(where: { node.cluster[$0.index] == source }) else {
      guard try membership.accepts(line, from: source, on: node) else { return }
      throw .malformedRequest("gossip comes from the nodes of the cluster")
    }
    guard line.contains("from") else {
      return membership.reject(source, with: "a version before 0.7.0; upgrade all nodes together", on: node)
    }
    if line.contains("push") {
      for run in try line.runs(nodes: nodes) where !membership.rejected.contains(source) { apply(run) }
    } else if let whole = line.contains("part") ? try peer.parts.add(line) : line,
      try membership.accepts(whole, from: source, on: node)
    {
      receive(try GossipMessage(whole, to: incarnation, nodes: nodes, &log), from: peer, on: node)
    }
    flush(on: node)
  }

  /// Takes the entries and the sender's status, and answers if the sender waits for that.
  private func receive(_ message: GossipMessage, from peer: Peer, on node: Node) {
    peer.noteSender(of: message, log)
    if let since = message.since, message.echo == nil || peer.latest.map({ $0.stamp < since }) ?? true {
      // This process has not read the message that the vector builds on. Whole vectors are always readable.
      peer.reintroduce()
      return send([], to: peer, on: node)
    }
    // A node that skips a superseded entry never gets it from another peer, so it must get what supersedes the entry too.
    let maySkip: Bool = log.reach(with: message.runs).covers(message.status.has)
    let applied: Int = message.runs.filter { maySkip || !$0.isSuperseded }.count { apply($0) }

    if peer.noteStatus(of: message, at: node.now) {
      if log.versions.covers(peer.has) { peer.wasCaughtUpWith = true }
      if peer === star.parent { schedule.note(message, at: node.now) }
      if let replicas, !peer.status.isLeaving {
        if replicas.isWaiting(for: peer.has) { journal?.noteConfirmation() }
        replicas.confirm(peer.has, on: node)
      }
    }
    if let tree = message.tree, star.givenTree == nil { take(tree, on: node) }
    reroute(at: node.now)
    // A link gets new entries with the next round or batch. Any other peer gets them in the answer.
    let isDue: Bool = peer.isOwed || message.asks && !peer.isLink
    if isDue, peer.isReady, peer.lacks(log) {
      sendEntries(to: peer, on: node)
    } else if message.asks || applied < message.runs.count {
      send([], to: peer, on: node)
    }
  }

  /// Adds a run to the log, and delivers its new entries. Returns false if entries before it are missing.
  @discardableResult
  func apply(_ run: GossipLog.Run, isFromPeer: Bool = true) -> Bool {
    guard let (origin, numbers) = log.apply(run) else { return false }
    if isFromPeer, !numbers.isEmpty { replicas?.noteReceived(origin, upTo: numbers.upperBound) }
    for (number, value) in zip(numbers, run.values.suffix(numbers.count)) {
      deliver(self, value, EntryID(origin: origin, number: number))
    }
    return true
  }
}
