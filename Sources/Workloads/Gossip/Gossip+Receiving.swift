public import EddyNode
import EddyTiming

extension Gossip {
  /// Handles a message of type `gossip`.
  public func receive(_ message: Message, on node: Node) throws(RPCError) {
    guard let index = node.cluster.firstIndex(of: message.source), index != local.index else {
      throw .malformedRequest("gossip comes from the nodes of the cluster")
    }
    let peer = delegation.peers[index]
    guard message.contains("part") else { return try receiveWhole(message, from: peer, on: node) }
    let part = try Part(message)
    if part.end != nil {
      try receiveBacklog(part, from: peer, on: node)
    } else if let text = parts.add(part, from: index, at: node.now) {
      try receiveWhole(Message(fields: text, of: "a message in parts"), from: peer, on: node)
    }
  }

  private func receiveWhole(_ message: Message, from peer: Peer, on node: Node) throws(RPCError) {
    if GossipMessage.hasOldFormat(message) {
      guard !peer.speaksOldFormat else { return }
      peer.speaksOldFormat = true
      let name = node.cluster[peer.index]
      node.log(.error, "ignores a peer with an older gossip format; upgrade it", ["peer": name])
    } else if message.contains("push") {
      for run in try message.runs(nodes: node.cluster.count) { apply(run) }
      flush(on: node)
    } else if message.contains("pull") {
      try answerPull(message, from: peer, on: node)
    } else {
      receive(try GossipMessage(message, nodes: node.cluster.count), from: peer, on: node)
    }
  }

  /// Takes the entries, notes the sender's state, and replies.
  private func receive(_ message: GossipMessage, from peer: Peer, on node: Node) {
    let revision = log.revision
    let vector = message.vector.resolve(in: &log)
    let isComplete = merge(message.entries, from: vector)
    let wasInTouch = peer.isUsable
    let isNews = peer.isNews(message)
    if !isComplete, peer.hasPromisedRound, message.flags.contains(.round) { pacing.noteLoss() }
    if isNews { observe(message, vector, from: peer, on: node) }
    if log.revision != revision, message.flags.contains(.urgent) { markUrgent(except: peer, at: node.now) }

    if isNews, !isComplete, message.flags.contains(.backlog) {
      if backlogs.begin(from: peer, pacing, at: node.now) { pull(on: node) }
    } else if isNews, !isComplete {
      schedule.reply(to: peer, with: .missing)
    }
    if isNews, message.flags.contains(.missing) { schedule.reply(to: peer, with: .urgent) }
    // The reply tells a process whose clock has gone back about its later incarnation.
    if message.flags.contains(.ask), isNews || message.incarnation != peer.incarnation {
      schedule.reply(to: peer, with: wasInTouch ? [] : .urgent)
    }

    if let tree = message.tree, !delegation.isTreeGiven { take(tree, on: node) }
    if let echo = message.echo { _ = log.index(of: Origin(node: local.index, incarnation: echo.incarnation)) }
    if local.takeIncarnation(in: &log, on: node) { callRoll(on: node) }
    flush(on: node)
  }

  private func observe(_ message: GossipMessage, _ vector: VersionVector?, from peer: Peer, on node: Node) {
    let before = (peer.health, peer.isLeaving, peer.unreached)
    let isDelayed = pacing.isAfterLongStall(at: node.now)
    if message.incarnation != peer.incarnation { backlogs.cancel(with: peer) }
    peer.noteReceived(message, vector, at: node.now, isDelayed: isDelayed)
    if let echo = message.echo, echo.incarnation == local.incarnation {
      peer.noteEcho(of: echo.stamp)
      if !isDelayed { pacing.measure(echo, from: peer, at: node.now) }
    }
    if before != (peer.health, peer.isLeaving, peer.unreached) { reroute(on: node) }
    if message.flags.contains(.round), peer === delegation.hub { schedule.hasRoundOfHub = true }
    if !peer.isLeaving, local.noteReplication(in: log, acknowledged: peer.has) {
      replicated?(local.replicatedCount, node)
    }
  }

  /// Applies rule 2 after a peer's state has changed.
  func reroute(on node: Node) {
    let formerHub = delegation.hub
    delegation.update()
    guard delegation.hub !== formerHub else { return }
    node.log(.info, "changes its hub", ["hub": node.cluster[delegation.hub?.index ?? local.index]])
    markUrgent(at: node.now)
  }

  private func markUrgent(except sender: Peer? = nil, at now: Instant) {
    // Where delays are common, a short window ends soon enough.
    guard options.window > options.tick * 2 || pacing.isSteady else { return }
    schedule.markUrgent(delegation.links.filter { $0 !== sender && $0.isUsable && $0.lacks(log) }, at: now)
  }

  // MARK: Entries

  /// Adds a peer's entries to the log. Returns whether the log now has all that the peer has.
  ///
  /// Only then do forgotten entries count. Otherwise the node could skip an entry and never get the one that supersedes it.
  @discardableResult
  private func merge(_ runs: [GossipLog.Run], from vector: VersionVector?) -> Bool {
    var merged = log.versions
    for run in runs {
      let origin = log.index(of: run.origin)
      if run.first <= merged[origin] { merged.raise(origin, to: run.end) }
    }
    let isComplete = vector.map(merged.covers) ?? false
    for run in runs where isComplete || !run.isForgotten { apply(run) }
    return isComplete
  }

  /// Adds a run to the log, and delivers its new entries. Returns false if entries before it are missing.
  @discardableResult
  func apply(_ run: GossipLog.Run) -> Bool {
    guard let entries = log.apply(run) else { return false }
    let origin = log.index(of: run.origin)
    for entry in entries { deliver(self, entry.value, EntryID(origin: origin, number: entry.number)) }
    return true
  }

  // MARK: Backlogs

  private func answerPull(_ message: Message, from peer: Peer, on node: Node) throws(RPCError) {
    let request = try PullRequest(message)
    guard request.incarnation == local.incarnation else { return }
    if backlogs.admits(request, from: peer, at: node.now) {
      let known = try VectorListing(message, nodes: node.cluster.count).resolve(in: &log) ?? peer.has
      var writer = JSONWriter()
      VectorListing(of: log).write(to: &writer)
      log.runs(beyond: known).write(to: &writer)
      backlogs.keep(writer.bytes, for: request, from: peer, at: node.now)
    }
    write(backlogs.answer(request, from: peer, parts, at: node.now), to: peer, on: node)
  }

  private func receiveBacklog(_ part: Part, from peer: Peer, on node: Node) throws(RPCError) {
    guard backlogs.add(part, from: peer, at: node.now) else { return }
    // After the last part, this request lets the peer free the backlog.
    pull(on: node)
    guard let text = backlogs.takeText() else { return }
    let backlog = try Message(fields: text, of: "a backlog")
    let vector = try VectorListing(backlog, nodes: node.cluster.count).resolve(in: &log)
    merge(try backlog.runs(nodes: node.cluster.count), from: vector)
    peer.sent.merge(vector ?? peer.has)
    markUrgent(at: node.now)
    schedule.reply(to: peer, with: [])
    // Other peers may have offered a backlog meanwhile.
    for other in delegation.links where other.isUsable && !log.versions.covers(other.has) {
      schedule.reply(to: other, with: .missing)
    }
    flush(on: node)
  }
}
