public import EddyNode
import EddyTiming

extension Gossip {
  /// Handles a message of type `gossip`.
  public func receive(_ message: Message, on node: Node) throws(RPCError) {
    guard let index = node.cluster.firstIndex(of: message.source), index != local.index else {
      guard try membership.accepts(message, from: message.source, on: node) else { return }
      throw .malformedRequest("gossip comes from the nodes of the cluster")
    }
    let peer = delegation.peers[index]
    guard message.contains("part") else { return try receiveWhole(message, from: peer, on: node) }
    if let text = parts.add(try Part(message), from: index, at: node.now) {
      return try receiveWhole(Message(fields: text, of: "a message in parts"), from: peer, on: node)
    }
    senders.noteMessage(from: peer, hasEntries: true, at: node.now)
    // Its questions wait behind the parts, but it should not report this node as silent.
    guard senders.contains(peer), node.now - (peer.lastSent ?? .zero) >= .milliseconds(500) else { return }
    schedule.reply(to: peer, with: [])
    flush(on: node)
  }

  private func receiveWhole(_ message: Message, from peer: Peer, on node: Node) throws(RPCError) {
    let name: String = node.cluster[peer.index]
    let wasRejected: Bool = membership.rejected.contains(name)
    if GossipMessage.hasOldFormat(message) {
      membership.reject(name, with: "a version before 0.5.0; upgrade the cluster to 0.5.0 first", on: node)
    } else if message.contains("push") {
      guard !wasRejected else { return }
      for run in try message.runs(nodes: node.cluster.count) { apply(run) }
      deliverPortion(on: node)
      flush(on: node)
    } else if try !membership.accepts(message, from: name, on: node) {
      // One reply lets the peer log the same.
      peer.introduction = nil
      if !wasRejected, membership.rejected.contains(name) {
        send(state([], for: peer, on: node), to: peer, on: node)
      }
    } else {
      receive(try GossipMessage(message, nodes: node.cluster.count), from: peer, on: node)
    }
  }

  /// Notes the sender's state, takes the entries, and replies.
  private func receive(_ message: GossipMessage, from peer: Peer, on node: Node) {
    let (revision, wasInTouch) = (log.revision, peer.isUsable)
    let isNews: Bool = peer.isNews(message)
    if isNews { observe(message, from: peer, on: node) }
    takeEntries(of: message, from: peer, isNews: isNews, on: node)
    if let replicas, isNews, peer.listing != nil, !peer.isLeaving {
      if replicas.isWaiting(for: peer.has) { journal?.noteConfirmation() }
      replicas.confirm(peer.has, on: node)
    }
    if log.revision != revision, message.flags.contains(.urgent) { markUrgent(except: peer, at: node.now) }

    if isNews, !peer.hasNothing(beyond: log) {
      if message.isBacklog, peer.listing != nil {
        senders.add(peer, at: node.now)
      } else {
        schedule.reply(to: peer, with: .missing)
      }
      senders.noteMessage(from: peer, hasEntries: !message.entries.isEmpty, at: node.now)
    }
    if isNews, message.flags.contains(.missing), !peer.outflow.hasBulk {
      schedule.reply(to: peer, with: .urgent)
    }
    // An overtaken slice needs its confirmation too, and a new process must learn of the greater incarnation.
    if message.flags.contains(.ask), isNews || message.isBacklog || message.incarnation != peer.incarnation {
      schedule.reply(to: peer, with: wasInTouch ? [] : .urgent)
    }

    if let echo = message.echo, local.refute(echo.incarnation, on: node) { startOver(with: peer, on: node) }
    if let tree = message.tree, !delegation.isTreeGiven { take(tree, on: node) }
    flush(on: node)
    if isNews, peer.outflow.isBehind, peer.lacks(log) { send([], to: peer, on: node) }
  }

  private func observe(_ message: GossipMessage, from peer: Peer, on node: Node) {
    let before = (peer.health, peer.isLeaving, peer.unreached)
    let isDelayed: Bool = stalls.isAfterLongStall(at: node.now)
    peer.noteReceived(message, by: local, in: &log, at: node.now, isDelayed: isDelayed)
    if before != (peer.health, peer.isLeaving, peer.unreached) { reroute(on: node) }
    if peer.timing.roundTrip != nil, peer === delegation.hub ?? peer { retransmission.typicalLink = peer }
    if message.flags.contains(.round), peer === delegation.hub { schedule.hasRoundOfHub = true }
  }

  /// Asks again under the new incarnation, because the peers may have ignored the messages so far.
  private func startOver(with sender: Peer, on node: Node) {
    for peer in delegation.ranked {
      if peer === sender || peer.health != .silent && peer.questions != nil {
        schedule.reply(to: peer, with: .ask)
      }
      peer.startOver()
    }
    announce(on: node)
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
    let isWindowLong: Bool = options.window > options.tick * 2
    let links: [Peer] = delegation.links.filter { link in
      link !== sender && link.isUsable && link.lacks(log) && (isWindowLong || link.timing.isSteady)
    }
    schedule.markUrgent(links, at: now)
  }

  // MARK: Entries

  private func takeEntries(of message: GossipMessage, from peer: Peer, isNews: Bool, on node: Node) {
    defer { senders.removeFinished(log) }
    guard !message.entries.isEmpty else { return }
    let isCurrent: Bool = message.incarnation == peer.incarnation
    let listing: VectorListing? = message.snapshot.map(VectorListing.full) ?? (isNews ? nil : message.vector)
    let source: VectorListing.Resolved? = listing?.resolve(in: &log) ?? (isCurrent ? peer.listing : nil)
    let isSlice: Bool = isCurrent && (message.isBacklog || !peer.inflow.isEmpty)
    merge(message.entries, of: source?.vector, keepingRestFrom: isSlice ? peer : nil, on: node)
  }

  /// Adds entries from a log with this vector, as far as ``Inflow`` allows.
  ///
  /// - Parameter sender: The peer in whose inflow the others wait; nil to drop them.
  private func merge(
    _ runs: [GossipLog.Run], of vector: VersionVector?, keepingRestFrom sender: Peer?, on node: Node
  ) {
    var merged: VersionVector = log.versions
    for run in runs {
      let origin: Int = log.index(of: run.origin)
      if run.first <= merged[origin] { merged.raise(origin, to: run.end) }
    }
    let isComplete: Bool = vector.map(merged.covers) ?? false
    if let sender, !isComplete {
      sender.inflow.add(runs, of: vector, in: &log)
      drainInflow(of: sender)
    } else {
      for run in runs where isComplete || run.successors == .none { apply(run) }
      if let sender { drainInflow(of: sender) }
    }
    deliverPortion(on: node)
  }

  func drainInflow(of peer: Peer) {
    for run in peer.inflow.takeReady(for: log.versions) { apply(run) }
  }

  /// Adds a run to the log. Returns false if entries before it are missing.
  @discardableResult
  func apply(_ run: GossipLog.Run, isFromPeer: Bool = true) -> Bool {
    guard let new = log.apply(run) else { return false }
    if isFromPeer { replicas?.noteReceived(new) }
    if !run.isForgotten { deliveries.add(new) }
    return true
  }

  /// Gives the workload new entries, and leaves those of a long backlog to later turns of the loop.
  func deliverPortion(on node: Node) {
    guard !deliveries.isEmpty else { return }
    for (origin, entry) in deliveries.takePortion(of: log) {
      deliver(self, entry.value, EntryID(origin: origin, number: entry.number))
    }
    if let timer = deliveryTimer.take() { node.cancel(timer) }
    if !deliveries.isEmpty { deliveryTimer = node.after(.zero) { [unowned self] in deliverPortion(on: $0) } }
  }
}
