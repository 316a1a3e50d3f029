import EddyTiming

/// Rule 6 among peers: those that are sending a backlog, in the order of their offers.
///
/// Each skips what an earlier one has. So an entry comes from one peer, and different backlogs arrive side by side.
struct Senders {
  /// The time that a slice or a part may take to cross a link, which allows for 64 kbit/s.
  private static let transmission: Duration = .milliseconds(750)

  private var queue: [(peer: Peer, deadline: Instant)] = []

  var isEmpty: Bool { queue.isEmpty }

  func contains(_ peer: Peer) -> Bool { queue.contains { $0.peer === peer } }

  /// No message of a backlog takes long, because long entries travel in ``Parts``. So silence means failure. The link's
  /// timeouts would not do here: they grow with its queue.
  private static func deadline(of peer: Peer, at now: Instant) -> Instant {
    now + peer.timing.shortestRoundTrip + transmission
  }

  /// Notes a message of a backlog.
  mutating func note(_ peer: Peer, hasEntries: Bool, at now: Instant) {
    let place: Int = queue.firstIndex { $0.peer === peer } ?? queue.count
    // A peer that waits for its turn sends only its usual rounds.
    let isWaiting: Bool = place > 0 && !hasEntries
    let deadline: Instant =
      isWaiting ? now + .seconds(1) + peer.timing.patience * 2 : Self.deadline(of: peer, at: now)
    guard place < queue.count else { return queue.append((peer, deadline)) }
    // The first one has no reason to wait, unless it no longer hears this node.
    if hasEntries || isWaiting { queue[place].deadline = deadline }
  }

  mutating func notePart(from peer: Peer, at now: Instant) {
    guard let place = queue.firstIndex(where: { $0.peer === peer }) else { return }
    queue[place].deadline = Self.deadline(of: peer, at: now)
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
    if place == 0, let first = queue.first { queue[0].deadline = Self.deadline(of: first.peer, at: now) }
    return queue[place...].map(\.peer)
  }
}
