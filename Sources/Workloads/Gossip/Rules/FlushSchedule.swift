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
  mutating func takeDue(
    _ delegation: Delegation, _ log: GossipLog, _ stalls: Stalls, _ senders: Senders, at now: Instant
  ) -> [Send] {
    var due = takeRound(delegation, log, at: now)
    if let hub = delegation.hub, hub.lacks(log) {
      if let batch = takeBatch(for: hub, at: now) { due.append(batch) }
    } else {
      batchDue = nil
    }
    if let time = urgentDue, time <= now {
      (urgentDue, lastUrgent) = (nil, now)
      for link in delegation.links where link.isUrgent && !link.timing.isCongested {
        Self.add((link, link.isWatching ? [] : .ask), to: &due)
      }
    }
    // One reply answers all that a peer has asked during a stall.
    guard !stalls.isAfterLongStall(at: now) else { return due }
    // The sender of a backlog would fall silent while it waits for the reply.
    func isDue(_ peer: Peer) -> Bool { !peer.isPaused(for: Ratio(1, 4), at: now) || senders.contains(peer) }
    for (peer, flags) in replies where isDue(peer) {
      // Timing a batch takes a measured round trip, which a long window would not give in time.
      let isUnmeasured = peer === delegation.hub && peer.timing.roundTrip == nil && peer.questions == nil
      Self.add((peer, isUnmeasured && options.window > .seconds(1) ? flags.union(.ask) : flags), to: &due)
    }
    replies.removeAll { isDue($0.peer) }
    return due
  }

  private static func add(_ send: Send, to sends: inout [Send]) {
    guard let index = sends.firstIndex(where: { $0.peer === send.peer }) else { return sends.append(send) }
    sends[index].flags.formUnion(send.flags)
  }

  // MARK: Rounds

  /// What a message says about this node's next round; nil if it would leave at once.
  func announcement(to peer: Peer, _ delegation: Delegation, at now: Instant) -> GossipMessage.NextRound? {
    guard delegation.links.count > (delegation.hub == nil ? 0 : 1) else { return nil }
    if let hub = delegation.hub, let arrival = hub.nextRound?.arrival, arrival > now {
      return .init(delay: max(arrival - now, peer.timing.pause), lead: hub.lead(options))
    }
    let delay: Duration = max(lastRound.map { $0.time + options.window - now } ?? .zero, peer.timing.pause)
    return delay > .zero ? .init(delay: delay, lead: .zero) : nil
  }

  private mutating func takeRound(_ delegation: Delegation, _ log: GossipLog, at now: Instant) -> [Send] {
    defer { hasRoundOfHub = false }
    func isReceiver(_ link: Peer) -> Bool {
      link !== delegation.hub && link.isUsable && (link.isWatching || link.hasWork(log))
        && !link.isPaused(for: Ratio(1, 1), at: now)
    }
    let hasNews: Bool = lastRound?.revision != log.revision
    roundDue =
      delegation.links.contains(where: isReceiver) ? roundTime(delegation, hasNews: hasNews) ?? now : nil
    guard let due = roundDue, due <= now else { return [] }
    lastRound = (now, log.revision)
    roundDue = now + max(options.window, Self.quietPause)
    return delegation.links.filter(isReceiver).map { link in
      (link, link.hasWork(log) && asksToConfirm(link, hasNews: hasNews, at: now) ? [.round, .ask] : .round)
    }
  }

  /// The earliest time for the next round; nil if it can leave at once.
  private func roundTime(_ delegation: Delegation, hasNews: Bool) -> Instant? {
    guard let last = lastRound?.time, !hasRoundOfHub else { return nil }
    // The hub's round is about to arrive, and its entries should go along.
    let awaitsHub: Bool = delegation.hub?.isPending == true && options.window > .zero
    let grace: Duration = awaitsHub ? options.suspicionTimeout / 2 : .zero
    return last + max(options.window, hasNews ? .zero : Self.quietPause) + grace
  }

  /// On a slow link, a busy peer need not answer a round: its next batch confirms it, and it notices a lost one by itself.
  private func asksToConfirm(_ link: Peer, hasNews: Bool, at now: Instant) -> Bool {
    if link.timing.isFast { return true }
    guard link.questions == nil else { return false }
    let isBusy: Bool = hasNews && (link.isWatching || link.heard.map { now - $0 <= options.window } == true)
    return !isBusy || now - (link.outflow.oldestUnconfirmed ?? now) > options.confirmationDelay
  }

  // MARK: Batches

  private mutating func takeBatch(for hub: Peer, at now: Instant) -> Send? {
    batchDue = Instant.earliest(batchDue, batchTime(for: hub, at: now))
    guard let due = batchDue, due <= now else { return nil }
    batchDue = nil
    return (hub, hub.timing.isFast || !hub.isPending || hub.timing.roundTrip == nil ? .ask : [])
  }

  /// The last moment at which a batch still catches one of the hub's rounds, which repeat with the interval.
  private func batchTime(for hub: Peer, at now: Instant) -> Instant {
    let interval: Duration = max(options.window, hub.timing.pause)
    let period = interval.nanoseconds
    guard period > 0, hub.timing.roundTrip != nil, let round = hub.nextRound?.arrival,
      hub.isPending || round > now
    else {
      // The hub's answer will tell its schedule.
      return hub.questions.map { $0.upperBound + min(interval, hub.timing.timeout) } ?? now
    }
    let wait = (round - hub.lead(options) - now).nanoseconds % period
    return now + .nanoseconds(wait > 0 ? wait : wait + period)
  }
}
