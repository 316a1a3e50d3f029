import EddyNode
import EddyTiming

/// Entries that are too many or too long for one message: the sender offers them, and the receiver fetches them in pieces.
///
/// An offer counts as sent and is repeated as entries are, so a peer that is away costs a small message each time. The
/// receiver asks for a burst of pieces, and for the next when all have arrived. When pieces are lost, the repeated
/// offer makes it ask for them. That offer is queued behind the pieces, so
/// pieces that are only slow are not sent twice.
extension Gossip {
  /// The time after which this node looks elsewhere for what a peer has stopped sending. Long pieces may take much longer
  /// than a round trip.
  private func patience(with peer: Int) -> Duration { .seconds(1) + pacing.timeout(of: peer) }

  // MARK: The receiver

  /// Begins or resumes to fetch what a peer offers, unless another peer is sending entries of the same origins.
  func considerOffer(_ message: GossipMessage, of peer: Int, at now: Instant) -> [Directive] {
    let wanted = message.backlog.filter(lacks)
    guard !wanted.isEmpty, !isFetchedElsewhere(wanted, than: peer, at: now) else { return [] }
    if let fetch = transport.fetches[peer], fetch.sender == message.incarnation {
      guard isSilent(fetch, of: peer, at: now), detector.hasProved(peer, sentSince: fetch.askedAt) else {
        return []
      }
    } else {
      transport.fetches[peer] = Fetch(
        transport.nameFetch(by: incarnation), sender: message.incarnation,
        wanted: wanted,
        at: now)
    }
    return requestPieces(from: peer, at: now)
  }

  func lacks(_ offer: GossipMessage.Acknowledgement) -> Bool {
    log.count(from: offer.origin) ?? 0 < offer.count
  }

  private func isSilent(_ fetch: Fetch, of peer: Int, at now: Instant) -> Bool {
    now - fetch.lastActive >= pacing.timeout(of: peer)
  }

  private func isFetchedElsewhere(_ wanted: [GossipMessage.Acknowledgement], than peer: Int, at now: Instant)
    -> Bool
  {
    let origins = Set(wanted.map(\.origin))
    // Any order: the result is one truth value for all.
    return transport.fetches.contains { other, fetch in
      other != peer && now - fetch.lastActive < patience(with: other)
        && fetch.wanted.contains { origins.contains($0.origin) }
    }
  }

  private func requestPieces(from peer: Int, at now: Instant) -> [Directive] {
    guard let request = transport.fetches[peer]?.request(known: counts(of: log.named), at: now) else {
      return []
    }
    return [.fetch(request, from: peer)]
  }

  /// Applies a piece, and asks for more when its burst is complete.
  func receive(_ piece: BacklogPiece, from peer: Int, on node: Node) {
    guard transport.fetches[peer]?.name == piece.name, transport.fetches[peer]?.sender == piece.incarnation
    else { return }
    let now = node.now
    guard piece.count > 0 else { return carryOut(endFetch(from: peer, at: now), on: node) }
    guard let runs = transport.fetches[peer]?.take(piece, at: now) else { return }
    let revision = log.revision
    let deliveries = apply(runs, from: peer)
    // The workload may forget entries when it gets others, and the steps below must see that.
    carryOut(deliveries, on: node)
    var directives =
      transport.fetches[peer]?.isBurstComplete == true ? requestPieces(from: peer, at: now) : []
    if transport.fetches[peer]?.isComplete == true { directives += endFetch(from: peer, at: now) }
    if log.revision != revision {
      if !tree.isNeighbour(peer) { markUrgent(because: .detour) }
      directives += spread(at: now)
    }
    carryOut(directives, on: node)
  }

  /// Adds the next runs of a fetch to the log, or holds them until its end. Returns the directives that deliver them.
  private func apply(_ runs: [GossipLog.Run], from peer: Int) -> [Directive] {
    guard var fetch = transport.fetches.removeValue(forKey: peer) else { return [] }
    defer { transport.fetches[peer] = fetch }
    var deliveries: [Directive] = []
    for run in runs where run.isForgotten || !apply(run, &deliveries) { fetch.held.append(run) }
    if fetch.isComplete { for run in fetch.held { _ = apply(run, &deliveries) } }
    guard peers[peer].incarnation == fetch.sender else { return deliveries }
    for run in runs { noteArrival(of: run.origin, upTo: run.end, from: peer) }
    return deliveries
  }

  /// Tells the peer all that is here now, and asks for what it has got meanwhile.
  private func endFetch(from peer: Int, at now: Instant) -> [Directive] {
    transport.fetches[peer] = nil
    return [send(.probe, to: peer, at: now)]
  }

  // MARK: The sender

  /// Sends the pieces that a peer asks for. Its first request says what it has, and so what the pieces are.
  func answer(_ request: FetchRequest, of peer: Int, at now: Instant) -> [Directive] {
    guard request.receiver == incarnation else { return [] }
    noteAnswer(of: peer)
    if let counts = request.known, transport.transfers[peer].map({ $0.name < request.name }) ?? true {
      // If the peer's clock goes back, it must learn of this incarnation: it names its transfers by a later one.
      _ = log.index(of: Origin(node: peer, incarnation: request.name.incarnation))
      var known = VersionVector()
      for count in counts { known.raise(log.index(of: count.origin), to: count.count) }
      transport.transfers[peer] = Transfer(
        request.name, runs: log.runs(beyond: known), room: transport.entryRoom, at: now)
    }
    guard transport.transfers[peer]?.name == request.name,
      let pieces = transport.transfers[peer]?.answer(request, as: incarnation, at: now)
    else { return [] }
    peers[peer].progress.retransmission.restart(at: now)
    return pieces.map { .sendPiece($0, to: peer) }
  }
}
