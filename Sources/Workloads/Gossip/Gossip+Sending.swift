import EddyNode
import EddyTiming

extension Gossip {
  /// The bytes of entries in a message that will probably be lost.
  private static let probeRoom = 700

  /// Sends the rounds, batches and replies that are due. With `--ack replicated`, it asks one link, the witness, to confirm.
  func sendDue(on node: Node) {
    let awaitsReplication = replicated != nil && local.replicatedCount < publishedCount
    let witness: Peer? = awaitsReplication ? delegation.quickestLink(at: node.now) : nil
    for (peer, flags) in schedule.takeDue(delegation, log, pacing, at: node.now) {
      let asks = peer === witness && peer.lacks(log) && (options.replicatesAtOnce || flags.contains(.round))
      send(asks ? flags.union(.ask) : flags, to: peer, on: node)
    }
    // Clients wait for the answer. Entries that arrive meanwhile share the next message.
    if options.replicatesAtOnce, let witness, witness.questions == nil, witness.lacks(log) {
      send(.ask, to: witness, on: node)
    }
  }

  /// Sends a peer this node's state, and the entries that it has not been sent.
  ///
  /// - Parameter room: The bytes that the entries may take, in a message that must work without any answer.
  func send(_ flags: GossipMessage.Flags, to peer: Peer, room: Int? = nil, on node: Node) {
    var message = GossipMessage(
      incarnation: local.incarnation, stamp: peer.nextStamp(at: node.now),
      vector: VectorListing(of: log, for: room == nil ? peer : nil), flags: flags)
    message.echo = peer.echo(at: node.now)
    message.unreached = delegation.unreached
    message.nextRound = schedule.announcement(delegation, pacing, at: node.now)
    if Watch.isPending(toward: peer, delegation, log) { message.flags.insert(.pending) }
    if handOver != nil { message.flags.insert(.leaving) }
    if peer.isUrgent, peer === delegation.hub || peer.isDelegate && peer.place.isDescendant {
      message.flags.insert(.urgent)
    }

    // A restarted node gets neither from its clients.
    if peer.introduction.map(peer.hasEchoed) != true {
      (message.workload, message.tree) = (workload, delegation.isTreeGiven ? delegation.tree : nil)
    }

    let entries = entries(for: peer, room: room, at: node.now)
    message.entries = entries ?? []
    if entries == nil { message.flags.insert(.backlog) }
    peer.noteSent(message, of: log)
    write(to: peer, on: node, message.write)
  }

  /// The entries for a message; nil if they are so long that the peer must pull them.
  private func entries(for peer: Peer, room: Int?, at now: Instant) -> [GossipLog.Run]? {
    let isProbe = room == nil && !peer.isUsable && peer.heard != now
    if isProbe, log.runs(beyond: peer.sent, within: min(Self.probeRoom, parts.entryRoom)) == nil {
      guard peer.health != .silent else { return [] }
      // Others have probably sent a new link the old entries. If not, it answers with `missing`.
      peer.sent.merge(retransmission.oldEntries)
    }
    return log.runs(beyond: peer.sent, within: room ?? parts.entryRoom)
  }

  /// Sends a new entry straight to all peers. They do not answer, because rounds repair a loss.
  func push(_ entry: RawJSON, number: Int, on node: Node) {
    let origin = log.origins[local.origin]
    var runs = [GossipLog.Run(origin: origin, first: number, count: 1, values: [entry])]
    // Roll calls are not pushed, and must not leave a gap.
    let skipped = number - local.pushedCount
    if skipped > 0 { runs.append(.init(origin: origin, first: local.pushedCount, count: skipped)) }
    local.pushedCount = number + 1
    guard entry.bytes.count <= parts.entryRoom else { return }
    for peer in delegation.ranked {
      write(to: peer, on: node) {
        $0.field("push", true)
        runs.write(to: &$0)
      }
    }
  }

  /// Asks for the next parts of the backlog that this node is pulling.
  func pull(on node: Node) {
    guard let (peer, request) = backlogs.nextRequest(at: node.now) else { return }
    write(to: peer, on: node) { [log] in
      request.write(to: &$0)
      if request.next == 0 { VectorListing(of: log).write(to: &$0) }
    }
  }

  /// Sends a message with these fields, in parts if it does not fit into a line.
  private func write(to peer: Peer, on node: Node, _ fields: (inout JSONWriter) -> Void) {
    var writer = JSONWriter()
    fields(&writer)
    let text = writer.bytes
    guard parts.fits(text) else { return write(parts.cut(text, at: node.now), to: peer, on: node) }
    node.send(to: node.cluster[peer.index], type: GossipMessage.type) { $0.encoded(text[...]) }
  }

  func write(_ parts: [Part], to peer: Peer, on node: Node) {
    for part in parts { node.send(to: node.cluster[peer.index], type: GossipMessage.type, part.write) }
  }
}
