import EddyNode
import EddyTiming

extension Gossip {
  /// The bytes of entries in a message that will probably be lost.
  private static let probeRoom = 700

  /// Sends the rounds, batches and replies that are due. With `--ack replicated`, it asks one link, the witness, to confirm.
  func sendDue(on node: Node) {
    let awaitsReplication: Bool =
      replicas.map { $0.confirmed[local.origin] < log.versions[local.origin] } ?? false
    let witness: Peer? = awaitsReplication ? delegation.quickestLink(at: node.now) : nil
    for (peer, flags) in schedule.takeDue(delegation, log, stalls, senders, at: node.now) {
      let asks = peer === witness && peer.lacks(log) && (options.replicatesAtOnce || flags.contains(.round))
      send(asks ? flags.union(.ask) : flags, to: peer, on: node)
    }
    // Clients wait for the answer. Entries that arrive meanwhile share the next message.
    if options.replicatesAtOnce, let witness, witness.questions == nil, witness.lacks(log) {
      send(.ask, to: witness, on: node)
    }
  }

  /// Sends a peer this node's state, and as many of the entries that it has not been sent as rule 6 allows.
  func send(_ flags: GossipMessage.Flags, to peer: Peer, on node: Node) {
    let isProbe: Bool = !peer.isUsable && peer.heard != node.now && peer.outflow.window == nil
    if isProbe, !prepareProbe(of: peer) { return send(state(flags, for: peer, on: node), to: peer, on: node) }
    var (isLast, unasked): (Bool, Int) = (false, 0)
    while !isLast {
      var message: GossipMessage = state(flags, for: peer, on: node)
      unasked += addEntries(to: &message, for: peer)
      isLast = !peer.outflow.isBehind || !peer.lacks(log)
      if !isLast { message.flags.subtract([.ask, .missing, .round]) }
      // A backlog goes on when the peer answers.
      let asks: Bool = isLast ? unasked > 0 || peer.outflow.offer == message.stamp : unasked >= Outflow.few
      if message.isBacklog, asks {
        message.flags.insert(.ask)
        unasked = 0
      }
      send(message, to: peer, on: node)
    }
  }

  /// Returns whether a peer that may be unreachable lacks so little that a probe can carry it.
  private func prepareProbe(of peer: Peer) -> Bool {
    func lacks(atMost bytes: Int) -> Bool {
      log.length(of: peer.outflow.unsent(in: log), within: bytes) != nil
    }
    peer.outflow.withdrawOffer()
    guard !peer.outflow.isInTransfer else { return false }
    if lacks(atMost: Self.probeRoom) { return true }
    guard peer.health != .silent else { return false }
    // Others have probably sent a new link the old entries. If not, it answers with `missing`.
    peer.outflow.presume(retransmission.oldEntries)
    return lacks(atMost: Outflow.few)
  }

  /// A message without entries.
  func state(_ flags: GossipMessage.Flags, for peer: Peer, on node: Node) -> GossipMessage {
    // A stopping node may get no second attempt if the peer has restarted.
    let isAbridged: Bool = peer.isIntroduced(to: log) && handOver == nil
    var message = GossipMessage(
      incarnation: local.incarnation, stamp: peer.nextStamp(at: node.now),
      vector: isAbridged ? VectorListing(countsOf: log) : VectorListing(of: log), flags: flags)
    message.cluster = isAbridged ? nil : membership.hash
    message.echo = peer.echo(at: node.now)
    message.unreached = delegation.unreached
    message.nextRound = schedule.announcement(to: peer, delegation, at: node.now)
    message.skipped = RangeListing(senders.ranges(skippedBy: peer, log), of: log)
    if Watch.isPending(toward: peer, delegation, log) { message.flags.insert(.pending) }
    if !peer.place.isSenior, status.isBehind(delegation, log, senders, except: peer) {
      message.flags.insert(.behind)
    }
    if handOver != nil { message.flags.insert(.leaving) }
    if peer.isUrgent, peer === delegation.hub || peer.isDelegate && peer.place.isDescendant {
      message.flags.insert(.urgent)
    }
    // A restarted node gets neither from its clients.
    if !peer.isIntroduced(to: log) {
      (message.workload, message.tree) = (workload, delegation.isTreeGiven ? delegation.tree : nil)
    }
    return message
  }

  /// Returns their bytes.
  private func addEntries(to message: inout GossipMessage, for peer: Peer) -> Int {
    let wasInTransfer: Bool = peer.outflow.isInTransfer
    message.snapshot = peer.outflow.snapshot.map(VectorListing.numbers)
    let room: Int = parts.entryRoom(beside: message.lengthOfState)
    let (runs, bytes) = peer.outflow.take(from: log, room: room, stamp: message.stamp)
    message.entries = runs
    message.isBacklog = wasInTransfer || peer.outflow.isBehind
    return bytes
  }

  func send(_ message: GossipMessage, to peer: Peer, on node: Node) {
    peer.noteSent(message, of: log)
    guard replicas != nil, handOver == nil, let journal, !journal.isDurable(log) else {
      return write(message, to: peer, on: node)
    }
    // The peer acknowledges values on the strength of this vector, so it must be on the disk first.
    guard !journal.isFull else { return }
    journal.hold({ [unowned self] in write(message, to: peer, on: $0) }, to: nil, for: log, on: node)
  }

  /// Sends a new entry straight to all peers. They do not answer, because rounds repair a loss.
  func push(_ entry: RawJSON, number: Int, on node: Node) {
    let origin = log.origins[local.origin]
    var runs = [GossipLog.Run(origin: origin, first: number, count: 1, values: [entry])]
    // Roll calls are not pushed, and must not leave a gap.
    let skipped = number - local.pushedCount
    if skipped > 0 { runs.append(.init(origin: origin, first: local.pushedCount, count: skipped)) }
    local.pushedCount = number + 1
    guard entry.bytes.count <= Outflow.unasked else { return }
    // A push would only pass the window of a peer that gets a backlog.
    for peer in delegation.ranked where peer.outflow.window == nil || !peer.outflow.isBehind {
      write(runs, to: peer, on: node) { $0.field("push", true) }
    }
  }

  private func write(_ message: GossipMessage, to peer: Peer, on node: Node) {
    // A stopping node has no time to repeat lost parts.
    let isLong: Bool =
      handOver == nil && message.entries.contains { $0.values.contains { $0.bytes.count > Parts.longEntry } }
    write(message.entries, hasLongEntry: isLong, to: peer, on: node, message.writeState)
  }

  /// Sends entries and further fields, in parts if they have a long entry or do not fit into a line.
  private func write(
    _ entries: [GossipLog.Run], hasLongEntry: Bool = false, to peer: Peer, on node: Node,
    _ fields: (inout JSONWriter) -> Void
  ) {
    var writer = JSONWriter()
    fields(&writer)
    entries.write(to: &writer)
    let name: String = node.cluster[peer.index]
    guard hasLongEntry || !parts.fits(writer.bytes) else {
      return node.send(to: name, type: GossipMessage.type) { $0.encoded(writer.bytes[...]) }
    }
    for part in parts.cut(entries, fields, hasLongEntry: hasLongEntry) {
      node.send(to: name, type: GossipMessage.type, part.write)
    }
  }
}
