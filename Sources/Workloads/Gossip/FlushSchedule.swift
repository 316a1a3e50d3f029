import EddyTiming

/// When the flush timer fires.
///
/// - A **round** goes to the children, at most once per window, and at once after a pause. A node in the middle of a tree sends
///   its round when its parent's arrives.
/// - A **batch** goes to the parent, and arrives just before the parent's next round or batch.
///
/// So an entry waits one window at most, and n busy nodes send at most 2(n − 1) messages per window.
struct FlushSchedule {
  /// The least time before a batch that only confirms rounds. Most confirmations then travel with entries.
  static let confirmationDelay: Duration = .milliseconds(500)

  private let window: Duration
  /// The time by which a batch leaves earlier than needed. An early one delays its entries by that, a late one by a window.
  private let margin: Duration
  private var (lastRound, lastBatch): (Instant?, Instant?)
  private var (roundDue, batchDue): (Instant?, Instant?)
  /// The time of the parent's next flush, plus the latency from there.
  private var parentFlush: Instant?

  init(window: Duration) { (self.window, margin) = (window, min(window / 16, .milliseconds(100))) }

  /// The time for the flush timer; nil if nothing is planned.
  var deadline: Instant? { Instant.earliest(roundDue, batchDue) }

  mutating func hurry(at now: Instant) { (roundDue, batchDue) = (now, now) }

  /// Notes a message of the parent.
  mutating func note(_ message: GossipMessage, at now: Instant) {
    if let delay = message.nextFlush { parentFlush = now + delay }
    if message.isRound { roundDue = now }
  }

  /// What a child is told: the time until this node passes its batch on. Nil if it would do so at once.
  func nextFlush(_ parent: Peer?, at now: Instant) -> Duration? {
    let next: Instant? = parent.map { batchTime(for: $0, after: now) } ?? lastRound.map { $0 + window }
    return next.flatMap { $0 > now ? $0 - now : nil }
  }

  /// Returns whether a round leaves now. Otherwise plans it, if there are children with news.
  mutating func takeRound(for children: some Collection<Peer>, _ log: GossipLog, at now: Instant) -> Bool {
    // The parent's round may be about to arrive, and its entries should go along.
    let time: Instant = lastRound.map { $0 + window + (parentFlush == nil ? .zero : margin) } ?? now
    roundDue = children.isEmpty ? nil : Instant.earliest(roundDue, time)
    guard let due = roundDue, due <= now else { return false }
    // The children have timed their batches. A round that is hurried or has no entries must not shift the next one.
    if time <= now || parentFlush != nil, children.contains(where: { $0.lacks(log) }) { lastRound = now }
    roundDue = nil
    return true
  }

  /// The same for a batch. The parent is nil if there is no news for it.
  mutating func takeBatch(for parent: Peer?, _ log: GossipLog, at now: Instant) -> Bool {
    batchDue = parent.flatMap { [self] parent in
      let earliest: Instant = parent.lacks(log) ? now : max(now, parent.lastSent + Self.confirmationDelay)
      return Instant.earliest(batchDue, batchTime(for: parent, after: earliest))
    }
    guard let due = batchDue, due <= now else { return false }
    (lastBatch, batchDue) = (now, nil)
    return true
  }

  /// The next moment at which a batch just catches one of the parent's flushes, which repeat with the window.
  private func batchTime(for parent: Peer, after time: Instant) -> Instant {
    guard window > .zero, let roundTrip = parent.retransmit.roundTrip.smoothed, let parentFlush,
      time < parentFlush + window
    else { return max(time, lastBatch.map { $0 + window - margin } ?? time) }
    let wait: Int = (parentFlush - roundTrip - margin - time).nanoseconds % window.nanoseconds
    return time + .nanoseconds(wait > 0 ? wait : wait + window.nanoseconds)
  }
}
