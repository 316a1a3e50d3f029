import EddyTiming

/// Rule 1: what a peer has said about itself, and what it has been sent.
///
/// There are no separate acknowledgments. The vector of any message confirms entries, and its echo of a stamp shows that the
/// link works in both directions.
final class Peer {
  enum Health {
    /// It has not been asked since it became a link, or its answer is not overdue yet.
    case untried
    case answering
    case silent
  }

  let index: Int
  var place = Delegation.Place()
  var health = Health.untried
  /// Whether this node leaves other peers to it.
  var isDelegate = false
  /// Whether it expects this node's next round.
  private(set) var isWatching = false
  /// Whether its next message must not wait for the window.
  var isUrgent = false
  var speaksOldFormat = false
  /// The latest two round trips; nil before the first.
  var roundTrips: (latest: Duration, previous: Duration)?

  // What its latest message said.
  private(set) var incarnation: Int?
  private(set) var heard: Instant?
  private var stamp = Instant.zero
  private var wasReadLate = false
  private(set) var has = VersionVector()
  private(set) var checksum: Int?
  /// Whether its vector could not be read, so that it may have more.
  private var mayHaveMore = false
  private(set) var unreached: [Int] = []
  private var flags: GossipMessage.Flags = []
  /// When its next round can arrive here, and how much earlier it needs this node's batch.
  private(set) var nextRound: (arrival: Instant, lead: Duration)?
  /// The latest stamp of this node that its process has echoed.
  private var echoed: Instant?

  /// The entries that it has, or that it has been sent. It says `missing` if that is wrong.
  var sent = VersionVector()
  private(set) var lastSent: Instant?
  var lastRetry: Instant?
  /// The first stamp of a message that told its process the workload and the tree.
  var introduction: Instant?
  /// The stamps that wait for an echo: of messages that asked for an answer, and of those with entries.
  private(set) var questions: ClosedRange<Instant>?
  private(set) var unconfirmed: ClosedRange<Instant>?

  init(index: Int) { self.index = index }

  var isPending: Bool { flags.contains(.pending) }
  var isLeaving: Bool { flags.contains(.leaving) }
  var hasPromisedRound: Bool { flags.contains([.round, .pending]) }

  /// Whether the two logs differ, or the peer has not finished what was delegated to it.
  func hasWork(_ log: GossipLog) -> Bool { isDelegate && isPending || has != log.versions || mayHaveMore }

  func hasEchoed(_ stamp: Instant) -> Bool { echoed.map { $0 >= stamp } ?? false }

  /// Whether there are entries that it has not been sent.
  func lacks(_ log: GossipLog) -> Bool { !sent.covers(log.versions) }

  /// Whether messages probably reach it. A neighbor in the tree is trusted until it fails to answer.
  var isUsable: Bool { health == .answering || health == .untried && place.isNeighbor }

  /// Notes that another node serves it now.
  func unlink() {
    health = .untried
    (questions, unconfirmed) = (nil, nil)
    (isWatching, isUrgent) = (false, false)
  }

  // MARK: Sending

  /// The time in whole microseconds, but later than the previous stamp.
  func nextStamp(at now: Instant) -> Instant {
    Instant(microseconds: max(now.microseconds, lastSent.map { $0.microseconds + 1 } ?? .min))
  }

  func echo(at now: Instant) -> GossipMessage.Echo? {
    guard let incarnation, let heard else { return nil }
    return GossipMessage.Echo(incarnation: incarnation, stamp: stamp, held: wasReadLate ? nil : now - heard)
  }

  func noteSent(_ message: GossipMessage, of log: GossipLog) {
    let stamp = message.stamp
    sent.merge(log.versions)
    lastSent = stamp
    introduction = introduction ?? stamp
    isUrgent = false
    isWatching = message.flags.contains(.pending) && !place.isSenior
    if message.flags.contains(.ask) { questions = (questions?.lowerBound ?? stamp)...stamp }
    if !message.entries.isEmpty { unconfirmed = (unconfirmed?.lowerBound ?? stamp)...stamp }
  }

  // MARK: Receiving

  /// Whether a message is later than all before it. Of a duplicate or an overtaken message, only the entries count.
  func isNews(_ message: GossipMessage) -> Bool {
    incarnation.map { ($0, stamp) < (message.incarnation, message.stamp) } ?? true
  }

  /// - Parameter isDelayed: Whether the message may have waited in this node's input.
  func noteReceived(_ message: GossipMessage, _ vector: VersionVector?, at now: Instant, isDelayed: Bool) {
    let hasRestarted = incarnation != nil && incarnation != message.incarnation
    has = vector ?? (hasRestarted ? VersionVector() : has)
    (checksum, mayHaveMore) = (message.vector.checksum, vector == nil)
    if hasRestarted { (echoed, introduction) = (nil, nil) }
    let hasMissedEntries = hasRestarted || health == .silent || message.flags.contains(.missing)
    if hasMissedEntries { sent = has } else { sent.merge(has) }
    (incarnation, stamp) = (message.incarnation, message.stamp)
    (heard, wasReadLate) = (now, isDelayed)
    unreached = message.unreached
    flags = message.flags
    nextRound = message.nextRound.map { (now + $0.delay, $0.lead) }
    // The next round confirms a batch.
    if !message.entries.isEmpty, !place.isSenior { isWatching = true }
  }

  func noteEcho(of stamp: Instant) {
    func remaining(_ stamps: ClosedRange<Instant>) -> ClosedRange<Instant>? {
      stamp < stamps.lowerBound
        ? stamps : stamp < stamps.upperBound ? stamps.upperBound...stamps.upperBound : nil
    }
    echoed = stamp
    if let questions, stamp >= questions.lowerBound { health = .answering }
    questions = questions.flatMap(remaining)
    unconfirmed = unconfirmed.flatMap(remaining)
  }
}
