import EddyTiming

/// Rule 6 at the sender: which entries are on their way to a peer, and which go into the next message.
///
/// Up to 16 KiB leave at once. More is a *backlog*, which the sender first offers, so that the peer can name what it gets from
/// others. The answer opens a ``SendWindow``, and each confirmation lets further *slices* leave.
///
/// A timeout repeats only a few entries, because many may just be waiting in a queue. They are lost only if the peer lacks
/// them although it has echoed a later message (compare RACK, RFC 8985).
struct Outflow {
  /// The unconfirmed entries of one message.
  struct Flight {
    let stamp: Instant
    let ranges: [EntryRange]
    let bytes: Int
    /// The bytes that were on their way when it had left.
    let load: Int
    /// Whether it is long, or has left entries behind.
    let isBulk: Bool
    /// When the peer first echoed this message or a later one.
    var overtaken: Instant?
  }

  static let unasked: Int = 16 << 10
  /// The bytes that are cheaper to repeat than to ask about.
  static let few: Int = 4 << 10
  private static let mostFlights: Int = 256

  /// The entries that the peer has, skips or has been sent. It says `missing` if that is wrong.
  private(set) var sent = VersionVector()
  /// The same beyond a gap, by their first numbers.
  private var ahead: [EntryRange] = []
  private(set) var flights: [Flight] = []
  private var skipped: [EntryRange] = []
  /// The stamp of an unanswered offer.
  private(set) var offer: Instant?
  private(set) var window: SendWindow?
  private var slicer = Slicer()
  /// Whether entries wait that should have left already, and so need not wait for a round.
  private(set) var isBehind: Bool = false

  /// The vector when a backlog first left out a superseded entry.
  private var goal: VersionVector?
  /// The log to send in place of the node's. If entries are superseded faster than the link carries them, the peer's
  /// ``Inflow`` would otherwise wait for their successors forever.
  private(set) var snapshot: GossipLog?

  private var load: Int { flights.reduce(0) { $0 + ($1.overtaken == nil ? $1.bytes : 0) } }
  var oldestUnconfirmed: Instant? { flights.first { $0.overtaken == nil }?.stamp }
  var hasBulk: Bool { flights.contains(where: \.isBulk) }

  /// Whether the peer may lack entries after the next message although nothing is lost.
  var isInTransfer: Bool { hasBulk || !skipped.isEmpty || snapshot != nil }

  // MARK: Sending

  func canSend(from log: GossipLog) -> Bool {
    guard offer == nil, !sent.covers(snapshot?.versions ?? log.versions) else { return false }
    return window.map { load < $0.size && flights.count < Self.mostFlights } ?? true
  }

  /// The next entries of each origin.
  func unsent(in log: GossipLog) -> [EntryRange] {
    var ranges: [EntryRange] = log.ranges(beyond: sent)
    for next in ahead {
      guard let place = ranges.firstIndex(where: { $0.origin == next.origin }) else { continue }
      ranges[place].numbers = ranges[place].numbers.clamped(to: 0..<next.numbers.lowerBound)
    }
    return ranges
  }

  /// The entries for a message.
  ///
  /// - Parameter room: The bytes that they should take at most.
  mutating func take(from current: GossipLog, room: Int, stamp: Instant) -> (
    runs: [GossipLog.Run], bytes: Int
  ) {
    let log: GossipLog = snapshot ?? current
    let slice: Slicer.Slice = canSend(from: log) ? nextSlice(of: log, room: room, stamp: stamp) : .init()
    for range in slice.ranges { sent.raise(range.origin, to: range.numbers.upperBound) }
    closeGaps()
    isBehind = !sent.covers(current.versions)
    guard !slice.ranges.isEmpty else { return ([], 0) }
    let isBulk: Bool = isBehind || slice.bytes > Self.few
    let runs: [GossipLog.Run] = log.runs(in: slice.ranges)
    if isBulk, goal == nil, runs.contains(where: { $0.successors != .none }) { goal = current.versions }
    flights.append(
      Flight(stamp: stamp, ranges: slice.ranges, bytes: slice.bytes, load: load + slice.bytes, isBulk: isBulk)
    )
    return (runs, slice.bytes)
  }

  private mutating func nextSlice(of log: GossipLog, room: Int, stamp: Instant) -> Slicer.Slice {
    let ranges: [EntryRange] = unsent(in: log)
    let allowed: Int = window?.slice ?? Self.unasked - load
    let room: Int = min(room, allowed)
    let bytes: Int? = log.length(of: ranges, within: allowed)
    if let bytes, bytes <= room { return Slicer.Slice(ranges: ranges, bytes: bytes) }
    if bytes != nil || window != nil { return slicer.slice(of: ranges, in: log, room: room) }
    offer = stamp
    return slicer.shortOnes(of: ranges, in: log, room: min(room, Self.few))
  }

  /// Assumes that the peer has got these entries.
  mutating func presume(_ entries: VersionVector) {
    sent.merge(entries)
    closeGaps()
  }

  /// The peer forgets an offer that it cannot answer.
  mutating func withdrawOffer() { offer = nil }

  // MARK: Confirmations and losses

  /// Takes the peer's vector, and the ranges beyond it that it does not want.
  mutating func confirm(
    _ has: VersionVector, skipping ranges: [EntryRange], in log: GossipLog, at now: Instant
  ) {
    func isConfirmed(_ range: EntryRange) -> Bool {
      var next: Int = max(range.numbers.lowerBound, has[range.origin])
      for other in ranges where other.origin == range.origin && other.numbers.contains(next) {
        next = other.numbers.upperBound
      }
      return next >= range.numbers.upperBound
    }
    for flight in flights where window != nil && flight.isBulk && flight.ranges.allSatisfy(isConfirmed) {
      window?.noteConfirmation(of: flight, at: now)
    }
    flights.removeAll { $0.ranges.allSatisfy(isConfirmed) }
    if ranges == skipped {
      presume(has)
    } else {
      let before: VersionVector = sent
      skipped = ranges
      rewind(to: has)
      if !sent.covers(before) { isBehind = true }
    }

    guard let goal, log.ranges(beyond: has, upTo: goal).allSatisfy(isConfirmed) else { return }
    let isStuck: Bool =
      snapshot == nil && !has.covers(goal) && (hasBulk || isBehind && !sent.covers(log.versions))
    (self.goal, snapshot) = isStuck ? (log.versions, log) : (nil, nil)
  }

  mutating func noteEcho(of stamp: Instant, roundTrip: Duration?, at now: Instant) {
    for place in flights.indices where flights[place].stamp <= stamp && flights[place].overtaken == nil {
      flights[place].overtaken = now
    }
    guard let offered = offer, offered <= stamp else { return }
    (offer, window) = (nil, SendWindow(roundTrip: roundTrip ?? now - offered, at: now))
  }

  /// Makes the next message repeat the unconfirmed entries, if they are few.
  mutating func retry(beyond has: VersionVector) {
    let areFew: Bool = flights.reduce(0) { $0 + $1.bytes } <= Self.few
    if areFew { flights.removeAll() } else if !hasBulk { flights.removeAll { $0.overtaken != nil } }
    rewind(to: has)
  }

  /// Gives up the messages that were overtaken before `time`. Returns whether there were any.
  mutating func noteLosses(before time: Instant, beyond has: VersionVector) -> Bool {
    let count: Int = flights.count
    flights.removeAll { $0.overtaken.map { $0 <= time } ?? false }
    guard flights.count < count else { return false }
    rewind(to: has)
    isBehind = true
    return true
  }

  /// After a pause, the link may have changed, and others may be sending the same entries (RFC 5681, section 4.1).
  mutating func closeWindow(ifUnusedSince time: Instant) {
    if let last = window?.lastProgress, last < time { window = nil }
  }

  mutating func dropSnapshot() { (goal, snapshot) = (nil, nil) }

  private mutating func rewind(to has: VersionVector) {
    sent = has
    ahead = (skipped + flights.flatMap(\.ranges)).sorted { $0.numbers.lowerBound < $1.numbers.lowerBound }
    closeGaps()
  }

  private mutating func closeGaps() {
    guard !ahead.isEmpty else { return }
    for range in ahead where range.numbers.lowerBound <= sent[range.origin] {
      sent.raise(range.origin, to: range.numbers.upperBound)
    }
    ahead.removeAll { [sent] in $0.numbers.lowerBound <= sent[$0.origin] }
  }
}
