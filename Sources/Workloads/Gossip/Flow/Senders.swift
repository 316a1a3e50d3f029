import EddyTiming

/// Rule 6 among peers: those that are sending a backlog, in the order of their offers.
///
/// Each skips what an earlier one has. So an entry comes from one peer, and different backlogs arrive side by side.
struct Senders {
  /// The lowest bandwidth at which a long entry is awaited, in bytes per millisecond.
  private static let lowestRate: Int = 32
  private static let longestWait: Duration = .seconds(30)
  /// The time in which the first sender's speed is measured, and the number of senders that are compared.
  private static let trial: (length: Duration, count: Int) = (.seconds(2), 3)

  private struct Sender {
    let peer: Peer
    var deadline: Instant
    var trialEnd: Instant?
    /// The number of entries that it sent during its trial.
    var speed: Int = 0
  }

  private var queue: [Sender] = []

  var isEmpty: Bool { queue.isEmpty }

  func contains(_ peer: Peer) -> Bool { queue.contains { $0.peer === peer } }

  /// The time that so many bytes may take on a narrow link, which is silent meanwhile.
  static func transmissionTime(of bytes: Int) -> Duration {
    min(.milliseconds(bytes / lowestRate), longestWait)
  }

  /// Notes a message of a backlog.
  ///
  /// - Parameter nextEntry: The bytes of the longest entry that can come next.
  mutating func note(_ peer: Peer, entries: Int, nextEntry: Int, at now: Instant) {
    let deadline: Instant =
      now + .seconds(1) + peer.timing.patience * 2 + Self.transmissionTime(of: nextEntry)
    guard let place = queue.firstIndex(where: { $0.peer === peer }) else {
      return queue.append(Sender(peer: peer, deadline: deadline))
    }
    if let end = queue[place].trialEnd, now < end { queue[place].speed += entries }
    if place == 0, entries > 0, queue[0].trialEnd == nil { queue[0].trialEnd = now + Self.trial.length }
    // The first one has no reason to wait, unless it no longer hears this node.
    if entries > 0 || place > 0 { queue[place].deadline = max(queue[place].deadline, deadline) }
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

  /// Removes the peers that have stopped sending, and replaces a slow first one. Returns those whose place has changed.
  mutating func reorder(_ log: GossipLog, at now: Instant) -> [Peer] {
    let before: [Peer] = queue.map(\.peer)
    queue.removeAll { $0.deadline < now }
    if let place = betterSender(log, at: now) { queue.insert(queue.remove(at: place), at: 0) }
    return zip(queue, before).filter { $0.peer !== $1 }.map { $0.0.peer }
  }

  /// If the backlog will take long, a few senders are tried, and the fastest one stays.
  private func betterSender(_ log: GossipLog, at now: Instant) -> Int? {
    guard queue.count > 1, let end = queue[0].trialEnd, end <= now else { return nil }
    var arrived: VersionVector = log.versions
    for range in queue[0].peer.inflow.ranges { arrived.raise(range.origin, to: range.numbers.upperBound) }
    let rest: Double = log.ranges(beyond: arrived, upTo: queue[0].peer.has).reduce(0) {
      $0 + Double($1.numbers.count)
    }
    guard rest > Double(queue[0].speed) * 4 else { return nil }
    let untried: [Int] = queue.indices.filter { queue[$0].trialEnd == nil }
    if queue.count - untried.count < Self.trial.count, let next = untried.first { return next }
    return queue.indices.first { queue[$0].speed / 2 > queue[0].speed }
  }
}
