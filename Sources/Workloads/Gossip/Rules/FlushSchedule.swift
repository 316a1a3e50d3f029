import EddyTiming

/// Rule 5: when entries leave.
///
/// - A **round** goes to all links but the hub, at most once per window, and at once after a pause. A node that has a hub
///   sends its round when the hub's arrives.
/// - A **batch** goes to the hub, and arrives just before the hub's next round. An entry thus waits one window at most, and
///   n busy nodes send 2(n − 1) messages per window.
/// - Entries that a fault has delayed are **urgent**: they do not wait for another window.
struct FlushSchedule {
  typealias Send = (peer: Peer, flags: GossipMessage.Flags)

  /// The shortest time before a round without new entries.
  static let quietPause = Duration.milliseconds(200)

  private let options: Gossip.Options
  private var lastRound: (time: Instant, revision: Int)?
  /// Set when a round of the hub has arrived.
  var hasRoundOfHub = false
  private var lastUrgent: Instant?
  private var replies: [Send] = []

  private var roundDue: Instant?
  private var batchDue: Instant?
  private var urgentDue: Instant?

  init(options: Gossip.Options) { self.options = options }

  /// The time for the flush timer.
  var deadline: Instant? { Instant.earliest(roundDue, Instant.earliest(batchDue, urgentDue)) }

  /// Sends to these links soon, but at most once per tick.
  mutating func markUrgent(_ links: [Peer], at now: Instant) {
    for link in links { link.isUrgent = true }
    guard urgentDue == nil, !links.isEmpty else { return }
    urgentDue = max(now + options.gatheringDelay, lastUrgent.map { $0 + options.tick } ?? now)
  }

  mutating func reply(to peer: Peer, with flags: GossipMessage.Flags) {
    // Only an answer to a question can end a link's silence.
    Self.add((peer, peer.health == .silent ? flags.union(.ask) : flags), to: &replies)
  }

  /// The messages to send now, at most one per peer. Plans the later ones.
  mutating func takeDue(_ delegation: Delegation, _ log: GossipLog, _ pacing: Pacing, at now: Instant)
    -> [Send]
  {
    var due = takeRound(delegation, log, pacing, at: now)
    if let hub = delegation.hub, hub.lacks(log) {
      if let batch = takeBatch(for: hub, pacing, at: now) { due.append(batch) }
    } else {
      batchDue = nil
    }
    if let time = urgentDue, time <= now {
      (urgentDue, lastUrgent) = (nil, now)
      for link in delegation.links where link.isUrgent && !pacing.isCongested {
        Self.add((link, link.isWatching ? [] : .ask), to: &due)
      }
    }
    // One reply answers all that a peer has asked during a stall.
    guard !pacing.isAfterLongStall(at: now) else { return due }
    for (peer, flags) in replies where !pacing.isQueued(peer.lastSent, at: now) {
      // Timing a batch takes a measured round trip, which a long window would not give in time.
      let isUnmeasured = peer === delegation.hub && peer.roundTrips == nil && peer.questions == nil
      Self.add((peer, isUnmeasured && options.window > .seconds(1) ? flags.union(.ask) : flags), to: &due)
    }
    replies.removeAll(keepingCapacity: true)
    return due
  }

  private static func add(_ send: Send, to sends: inout [Send]) {
    guard let index = sends.firstIndex(where: { $0.peer === send.peer }) else { return sends.append(send) }
    sends[index].flags.formUnion(send.flags)
  }

  // MARK: Rounds

  /// What a message says about this node's next round; nil if it would leave at once.
  func announcement(_ delegation: Delegation, _ pacing: Pacing, at now: Instant) -> GossipMessage.NextRound? {
    guard delegation.links.count > (delegation.hub == nil ? 0 : 1) else { return nil }
    if let hub = delegation.hub, let arrival = hub.nextRound?.arrival, arrival > now {
      return .init(delay: arrival - now, lead: pacing.lead(to: hub))
    }
    guard let next = lastRound.map({ $0.time + pacing.interval }), next > now else { return nil }
    return .init(delay: next - now, lead: .zero)
  }

  private mutating func takeRound(
    _ delegation: Delegation, _ log: GossipLog, _ pacing: Pacing, at now: Instant
  ) -> [Send] {
    defer { hasRoundOfHub = false }
    func isReceiver(_ link: Peer) -> Bool {
      link !== delegation.hub && link.isUsable && (link.isWatching || link.hasWork(log))
    }
    roundDue = nil
    guard delegation.links.contains(where: isReceiver) else { return [] }

    let hasNoNews = lastRound?.revision == log.revision
    if let last = lastRound?.time, !hasRoundOfHub {
      // The hub's round is about to arrive, and its entries should go along.
      let grace: Duration =
        delegation.hub?.isPending == true && options.window > .zero ? options.suspicionTimeout / 2 : .zero
      roundDue = last + max(pacing.interval, hasNoNews ? Self.quietPause : .zero) + grace
      if let roundDue, roundDue > now { return [] }
    }
    lastRound = (now, log.revision)
    roundDue = now + max(pacing.interval, Self.quietPause)
    return delegation.links.filter(isReceiver).map { link in
      // On a slow network, a watching link confirms with its next batch, and notices a lost round by itself.
      let isOld = link.unconfirmed.map { now - $0.lowerBound > options.confirmationDelay } ?? false
      let isActive = link.isWatching || link.heard.map { now - $0 <= options.window } == true
      let asks = pacing.isFast || link.questions == nil && (hasNoNews || isOld || !isActive)
      return (link, asks && link.hasWork(log) ? [.round, .ask] : .round)
    }
  }

  // MARK: Batches

  private mutating func takeBatch(for hub: Peer, _ pacing: Pacing, at now: Instant) -> Send? {
    batchDue = Instant.earliest(batchDue, batchTime(for: hub, pacing, at: now))
    guard let due = batchDue, due <= now else { return nil }
    batchDue = nil
    return (hub, pacing.isFast || !hub.isPending || hub.roundTrips == nil ? .ask : [])
  }

  /// The last moment at which a batch still catches one of the hub's rounds, which repeat with the interval.
  private func batchTime(for hub: Peer, _ pacing: Pacing, at now: Instant) -> Instant {
    let period = pacing.interval.nanoseconds
    guard period > 0, hub.roundTrips != nil, let round = hub.nextRound?.arrival, hub.isPending || round > now
    else {
      // The hub's answer will tell its schedule.
      return hub.questions.map { $0.upperBound + min(pacing.interval, pacing.timeout) } ?? now
    }
    let wait = (round - pacing.lead(to: hub) - now).nanoseconds % period
    return now + .nanoseconds(wait > 0 ? wait : wait + period)
  }
}
