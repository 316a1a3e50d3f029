import EddyNode
import EddyTiming

extension Gossip {
  /// The bytes of entries that are cheaper to send again than to ask about.
  private static let few: Int = 2 << 10
  private static let longestPush: Int = 16 << 10

  /// Sends a peer the entries that it has not been sent. Of a backlog it gets a slice, and the rest after its answer.
  func sendEntries(to peer: Peer, asks: Bool = false, isRound: Bool = false, on node: Node) {
    guard peer.isReady else { return sendFew(to: peer, asks: !peer.isAsked, on: node) }
    if let long = peer.longMessage, !peer.sent.covers(long.reach) {
      // The parts of several attempts add up. Otherwise hundreds of parts would never cross a link that loses some.
      write(long.lines, to: peer, on: node)
      peer.sent.merge(long.reach)
      send([], to: peer, asks: true, on: node)
      peer.awaited = peer.lastSent
      return
    }
    let offer: VersionVector = peer.offer(of: log)
    var slice: GossipLog.Slice = log.slice(beyond: peer.sent, upTo: offer, room: peer.room, from: origin)
    // The peer skips superseded entries only if it gets everything.
    if !slice.isComplete, slice.runs.contains(where: \.isSuperseded) {
      slice = log.slice(beyond: peer.sent, upTo: offer)
    }
    // A long round trip may be a queue, which further messages would lengthen.
    let waits: Bool = !slice.isComplete || peer.retransmit.roundTrip.smoothed ?? .zero > .seconds(1)
    // An answer shows a loss sooner than the next round or batch, if the link is fast or idle. Late entries need that too.
    let isIdle: Bool = !peer.wasHeard(after: node.now - options.window - .seconds(1))
    let isUrgent: Bool = isStopping || peer.isLink && (peer.retransmit.isFast || isIdle || peer.isOwed)
    let needsAnswer: Bool = !slice.runs.isEmpty && (waits || isUrgent)
    (peer.sent, peer.isOwed) = (slice.reach, !slice.isComplete)
    send(slice.runs, to: peer, asks: asks || needsAnswer, isRound: isRound, on: node)
    if waits, needsAnswer { peer.awaited = peer.lastSent }
  }

  /// Asks a peer for an answer. One that is cut off, and has answered lately, gets its entries with the question.
  func ask(_ peer: Peer, on node: Node) {
    let isInTouch: Bool = !peer.isLink && !peer.isAsked && peer.wasHeard(after: node.now - .seconds(3))
    guard isInTouch else { return sendFew(to: peer, asks: true, on: node) }
    sendEntries(to: peer, asks: true, on: node)
  }

  /// Sends the unconfirmed entries if they are few. Many may be waiting in a queue, or the peer may have got them from others.
  private func sendFew(to peer: Peer, asks: Bool, on node: Node) {
    let slice: GossipLog.Slice = log.slice(beyond: peer.has, upTo: peer.offer(of: log), room: Self.few)
    let areFew: Bool = slice.isComplete && slice.bytes <= Self.few
    if areFew { peer.sent = slice.reach }
    peer.isOwed = peer.lacks(log)
    send(areFew ? slice.runs : [], to: peer, asks: asks, on: node)
  }

  /// Sends one message with this node's status.
  func send(_ runs: [GossipLog.Run], to peer: Peer, asks: Bool = false, isRound: Bool = false, on node: Node)
  {
    let microseconds: Int = max(node.now.nanoseconds / 1000, peer.lastSent.nanoseconds / 1000 + 1)
    let stamp: Instant = .zero + .microseconds(microseconds)
    var message = GossipMessage(incarnation: incarnation, stamp: stamp, status: status(toward: peer))
    (message.runs, message.asks, message.isRound) = (runs, asks, isRound)
    message.since = peer.lastEchoed?.stamp
    message.echo = peer.latest.map { (peer.incarnation ?? 0, $0.stamp, node.now - $0.arrival) }
    if peer.isLink, peer !== star.parent { message.nextFlush = schedule.nextFlush(star.parent, at: node.now) }

    var body = JSONWriter()
    let known: VersionVector = peer.lastEchoed?.status.has ?? VersionVector()
    message.write(to: &body, log) { message.status.has[$0] > min(known[$0], peer.has[$0]) }
    if message.since == nil {
      body.field("cluster", membership.hash)
      // No client tells a restarted node the workload or the tree.
      if let workload { body.field("workload", workload) }
      if let tree = star.givenTree { body.field("tree", tree.parents.map { $0 ?? -1 }) }
    }
    let lines: [[UInt8]] = Parts.lines(of: body.bytes, id: microseconds, from: incarnation, budget)
    peer.noteSent(message, as: lines)
    write(lines, to: peer, on: node)
  }

  /// With `--direct`, sends the new entry straight to all peers. They do not answer, because rounds repair a loss.
  func push(on node: Node) {
    var known: VersionVector = log.versions.filter { $0 != origin }
    known.raise(origin, to: pushedCount)
    pushedCount = log.versions[origin]
    var body = JSONWriter()
    body.field("from", incarnation)
    body.field("push", true)
    log.slice(beyond: known).runs.write(to: &body)
    guard body.count <= Self.longestPush, Parts.fits(body.bytes, budget) else { return }
    for peer in star.peers { write([body.bytes], to: peer, on: node) }
  }

  private func write(_ lines: [[UInt8]], to peer: Peer, on node: Node) {
    func write(on node: Node) {
      for line in lines { node.send(to: node.cluster[peer.index], type: "gossip") { $0.encoded(line[...]) } }
    }
    guard replicas != nil, !isStopping, let journal, !journal.isDurable(log) else { return write(on: node) }
    // With `--ack replicated`, the peer acknowledges values on the strength of this node's vector. So that must be on the disk.
    if !journal.isFull { journal.hold(write, to: nil, for: log, on: node) }
  }
}
