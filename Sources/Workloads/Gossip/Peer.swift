import EddyTiming

/// Another node: what it has said about itself, and what it has been sent.
///
/// There are no separate acknowledgements. The vector of any message confirms entries. Its echo of a stamp shows that the link
/// works in both directions, and which of this node's messages the peer has read.
final class Peer {
  /// A message, and the entries that the peer has after it unless something was lost.
  typealias Sent = (stamp: Instant, status: GossipMessage.Status, reach: VersionVector)

  private static let rooms: ClosedRange<Int> = (16 << 10)...(1 << 20)
  private static let mostUnechoed: Int = 64

  let index: Int
  /// The link of the ``Star`` that leads to it.
  unowned var route: Peer!
  var retransmit: RetransmitSchedule

  // What it has said.
  private(set) var incarnation: Int?
  private(set) var latest: (stamp: Instant, arrival: Instant)?
  private(set) var status = GossipMessage.Status()
  /// Whether this node has had all of its entries at some time since it was last silent.
  var wasCaughtUpWith: Bool = false
  var parts = Parts()

  // What it has been sent.
  /// The entries that it has, or that are on their way.
  var sent = VersionVector()
  /// Whether it lacks entries that should have left already, and so need not wait for the flush timer.
  var isOwed: Bool = false
  /// The stamp of the message whose echo further entries wait for.
  var awaited: Instant?
  /// The bytes of entries in one message. They double with each slice of a backlog that it confirms in time.
  private(set) var room: Int = Peer.rooms.lowerBound
  /// The parts of an unconfirmed message, and the entries that it has with them.
  private(set) var longMessage: (lines: [[UInt8]], reach: VersionVector)?
  private(set) var lastSent = Instant(nanoseconds: .min / 2)
  private var unechoed: [Sent] = []
  private(set) var lastEchoed: Sent?
  /// The origins that had only forgotten entries when it restarted.
  private var retired = VersionVector()

  init(index: Int, _ retransmit: RetransmitSchedule) { (self.index, self.retransmit) = (index, retransmit) }

  /// Whether it is this node's parent or child.
  var isLink: Bool { route === self }
  var isSilent: Bool { retransmit.isSilent }
  var isAsked: Bool { retransmit.questions != nil }
  var has: VersionVector { status.has }
  /// The status in the last message to it.
  var told: GossipMessage.Status? { (unechoed.last ?? lastEchoed)?.status }
  /// Whether it can be sent any number of entries: its vector is known, and it keeps up.
  var isReady: Bool { latest != nil && !isSilent && awaited == nil }
  /// Whether it has answered since this node's stop. An older answer may be from a process that has exited since.
  var knowsOfStop: Bool { lastEchoed?.status.isLeaving == true }

  /// The entries that it should have. It hears of no retired origin, or the first messages would grow with every restart.
  func offer(of log: GossipLog) -> VersionVector {
    retired.isEmpty ? log.versions : log.versions.filter { log.versions[$0] > retired[$0] || has[$0] > 0 }
  }

  func lacks(_ log: GossipLog) -> Bool { !sent.covers(offer(of: log)) }

  func isDue(at now: Instant) -> Bool { retransmit.isDue(isLink: isLink, lastSent: lastSent, at: now) }

  func wasHeard(after time: Instant) -> Bool { latest.map { $0.arrival > time } ?? false }

  func noteSent(_ message: GossipMessage, as lines: [[UInt8]]) {
    // If earlier entries are unconfirmed, they may be lost, and then repeating this message would not help.
    if lines.count > 1, !message.runs.isEmpty, has.covers(unechoed.last?.reach ?? has) {
      longMessage = (lines, sent)
    }
    if unechoed.count == Self.mostUnechoed { unechoed.removeFirst() }
    unechoed.append((message.stamp, message.status, sent))
    lastSent = message.stamp
    if message.asks { retransmit.questions = (retransmit.questions?.lowerBound ?? lastSent)...lastSent }
  }

  /// Makes the next message independent of all earlier ones.
  func reintroduce() { (sent, lastEchoed, unechoed, longMessage) = (has, nil, [], nil) }

  /// Starts over if a message is from another process. If that is an earlier process, the next message corrects the mistake.
  func noteSender(of message: GossipMessage, _ log: GossipLog) {
    defer { incarnation = message.incarnation }
    guard incarnation != nil, incarnation != message.incarnation else { return }
    (latest, status, wasCaughtUpWith, isOwed, awaited) = (nil, GossipMessage.Status(), false, true, nil)
    retired = log.versions.filter { !log.keepsEntries(of: $0) }
    reintroduce()
  }

  /// Takes its status from a message. Returns false if the message is a duplicate or was overtaken.
  func noteStatus(of message: GossipMessage, at now: Instant) -> Bool {
    if let latest, message.stamp <= latest.stamp { return false }
    let earlier: VersionVector = has
    (status, latest) = (message.status, (message.stamp, now))
    if message.since != nil { status.has.merge(earlier) }
    sent.merge(has)
    if let long = longMessage, has.covers(long.reach) || !has.covers(earlier) { longMessage = nil }
    if let base = lastEchoed, message.echo.map({ $0.stamp < base.stamp }) ?? true { lastEchoed = nil }
    if let echo = message.echo, echo.stamp <= lastSent { note(echo, at: now) }
    return true
  }

  private func note(_ echo: GossipMessage.Echo, at now: Instant) {
    if let stamp = awaited, stamp <= echo.stamp {
      (awaited, room) = (nil, isSilent ? Self.rooms.lowerBound : min(2 * room, Self.rooms.upperBound))
    }
    if isSilent { (isOwed, wasCaughtUpWith) = (true, false) }
    retransmit.noteEcho(of: echo.stamp)

    guard let place = unechoed.lastIndex(where: { $0.stamp <= echo.stamp }) else { return }
    let read: Sent = unechoed[place]
    unechoed.removeFirst(place + 1)
    lastEchoed = read
    retransmit.noteRoundTrip(max(now - echo.stamp - echo.held, .zero))
    guard !has.covers(read.reach) else { return }
    // Entries are lost. The later messages follow the same gap, so their echoes say nothing new.
    (sent, isOwed) = (has, true)
    for later in unechoed.indices { unechoed[later].reach = has }
  }
}
