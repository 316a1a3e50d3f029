import EddyTiming

/// Rule 6 among peers: those that are sending a backlog, in the order of their offers.
///
/// Each skips what an earlier one has. So an entry comes from one peer, and different backlogs arrive side by side.
struct Senders {
  private struct Sender {
    /// The time that a slice or a part may take to cross a link, which allows for 64 kbit/s.
    private static let transmission: Duration = .milliseconds(750)
    /// The same, with a few messages ahead of it that show no progress.
    private static let longestWait: Duration = .seconds(1)
    /// The same, behind the rounds and replies that have queued during a long entry.
    private static let longestGap: Duration = .seconds(3)

    let peer: Peer
    /// When it last sent entries, or echoed another stamp. Without either, it no longer hears this node.
    var progress: Instant
    /// When it last sent entries, or still waited for its turn.
    var delivery: Instant
    var echoed: Instant?
    var deadline: Instant = .zero

    /// No message of a backlog takes long, because long entries travel in ``Parts``. So silence means failure. The link's
    /// timeouts would not do here: they grow with its queue.
    mutating func expectEntries(at now: Instant) {
      // A link may carry echoes and lose every long message. A longer entry leaves a longer queue, which the patience follows.
      let last: Instant = delivery + Self.longestGap + peer.timing.patience
      deadline =
        min(now + Self.transmission, progress + Self.longestWait, last) + peer.timing.shortestRoundTrip
    }
  }

  private var queue: [Sender] = []

  var isEmpty: Bool { queue.isEmpty }

  func contains(_ peer: Peer) -> Bool { queue.contains { $0.peer === peer } }

  /// Notes an offer, or any other message of a backlog.
  mutating func add(_ peer: Peer, at now: Instant) {
    if !contains(peer) { queue.append(Sender(peer: peer, progress: now, delivery: now)) }
  }

  /// Notes any message or part. The rounds and replies that have queued behind one long entry delay the next.
  mutating func noteMessage(from peer: Peer, hasEntries: Bool, at now: Instant) {
    guard let place = queue.firstIndex(where: { $0.peer === peer }) else { return }
    if hasEntries || queue[place].echoed != peer.echoed {
      (queue[place].progress, queue[place].echoed) = (now, peer.echoed)
    }
    if hasEntries || place > 0 { queue[place].delivery = now }
    guard place > 0, !hasEntries else { return queue[place].expectEntries(at: now) }
    // A peer that waits for its turn sends only its usual rounds.
    queue[place].deadline = now + .seconds(1) + peer.timing.patience * 2
  }

  /// What a peer should not send: the entries that earlier peers will, and those that wait in its inflow.
  func ranges(skippedBy peer: Peer, _ log: GossipLog) -> [EntryRange] {
    let waiting: [EntryRange] = peer.inflow.isEmpty ? [] : peer.inflow.ranges
    guard let place = queue.firstIndex(where: { $0.peer === peer }), place > 0 else { return waiting }
    let coming: VersionVector = queue[..<place].reduce(into: VersionVector()) { $0.merge($1.peer.has) }
    let elsewhere: [EntryRange] = log.ranges(beyond: log.versions, upTo: coming)
    return elsewhere.filter { peer.has[$0.origin] > $0.numbers.lowerBound } + waiting
  }

  mutating func removeFinished(_ log: GossipLog) {
    if !isEmpty { queue.removeAll { log.versions.covers($0.peer.has) } }
  }

  /// Removes the peers that have stopped sending. Returns those whose place has changed.
  mutating func removeSilent(at now: Instant) -> [Peer] {
    guard let place = queue.firstIndex(where: { $0.deadline < now }) else { return [] }
    queue.removeAll { $0.deadline < now }
    // The fault may have cut off the next ones too.
    if place == 0, let latest = queue.indices.max(by: { queue[$0].progress < queue[$1].progress }) {
      queue.insert(queue.remove(at: latest), at: 0)
      queue[0].expectEntries(at: now)
    }
    return queue[place...].map(\.peer)
  }
}
