import EddyTiming

/// Rule 1: what a peer has said about itself, and what it has been sent.
///
/// There are no separate acknowledgments. The vector of any message confirms entries, and its echo of a stamp shows that the
/// link works in both directions.
///
/// # Invariants
/// They are asserted for each message that is sent.
/// 1. What it has counts as sent.
/// 2. A silent link has an open question, whose answer ends the silence.
/// 3. A delegate is usable and not leaving.
/// 4. Stamps grow, and only those that were sent are echoed or wait for an echo.
final class Peer {
  enum Health {
    /// It has not been asked since it became a link, or its answer is not overdue yet.
    case untried
    case answering
    case silent
  }

  /// The time for which an interrupted backlog keeps its memory.
  private static let transferLifetime: Duration = .seconds(60)

  let index: Int
  var place = Delegation.Place()
  var health = Health.untried
  /// Whether this node leaves other peers to it.
  var isDelegate = false
  /// Whether it expects this node's next round.
  private(set) var isWatching = false
  /// Whether its next message must not wait for the window.
  var isUrgent = false
  var timing: LinkTiming
  var outflow = Outflow()
  var inflow = Inflow()

  // What its latest message said.
  private(set) var incarnation: Int?
  private(set) var heard: Instant?
  private var stamp = Instant.zero
  private var wasReadLate = false
  private(set) var has = VersionVector()
  /// Nil if its vector could not be read, so that it may have more.
  private(set) var listing: VectorListing.Resolved?
  private(set) var unreached: [Int] = []
  private var flags: GossipMessage.Flags = []
  /// When its next round can arrive here, and how much earlier it needs this node's batch.
  private(set) var nextRound: (arrival: Instant, lead: Duration)?
  /// The latest stamp of this node that its process has echoed.
  private(set) var echoed: Instant?

  private(set) var lastSent: Instant?
  var lastRetry: Instant?
  /// The first stamp of a message that told its process the workload, the tree and the origins of this layout of the log.
  var introduction: (stamp: Instant, layout: Int)?
  /// The stamps of the messages that have asked for an answer, and have not been echoed.
  private(set) var questions: ClosedRange<Instant>?

  init(index: Int, options: Gossip.Options) { (self.index, timing) = (index, LinkTiming(options)) }

  var lastQuestion: Instant { questions?.upperBound ?? .zero }
  var isPending: Bool { flags.contains(.pending) }
  var isBehind: Bool { flags.contains(.behind) }
  var isLeaving: Bool { flags.contains(.leaving) }
  var hasPromisedRound: Bool { flags.contains([.round, .pending]) }

  /// Whether the two logs differ, or the peer has not finished what was delegated to it.
  func hasWork(_ log: GossipLog) -> Bool {
    isDelegate && isPending || has != log.versions || heard != nil && listing == nil
  }

  func hasNothing(beyond log: GossipLog) -> Bool { listing != nil && log.versions.covers(has) }

  func isIntroduced(to log: GossipLog) -> Bool {
    introduction.map { $0.layout == log.layout && hasEchoed($0.stamp) } ?? false
  }

  func hasEchoed(_ stamp: Instant) -> Bool { echoed.map { $0 >= stamp } ?? false }

  /// Whether there are entries that it has not been sent, and room for them.
  func lacks(_ log: GossipLog) -> Bool { outflow.canSend(from: log) }

  /// Whether its last message probably still waits in a long queue, and has used less than this share of the link's pause.
  func isPaused(for share: Ratio, at now: Instant) -> Bool {
    timing.isCongested && now - (lastSent ?? .zero) < timing.pause * share
  }

  /// How long before the arrival of its round the batch for that round must leave.
  func lead(_ options: Gossip.Options) -> Duration {
    (timing.roundTrip ?? .zero) + (nextRound?.lead ?? .zero) + options.batchMargin
  }

  /// Whether messages probably reach it. A neighbor in the tree is trusted until it fails to answer.
  var isUsable: Bool { health == .answering || health == .untried && place.isNeighbor }

  /// Notes that another node serves it now.
  func unlink() {
    health = .untried
    questions = nil
    (isWatching, isUrgent) = (false, false)
  }

  /// Notes that this node has a new incarnation, which the peer takes for a restart.
  func startOver() {
    introduction = nil
    if health != .silent { questions = nil }
  }

  /// Forgets what is outdated. Returns whether entries have turned out to be lost.
  func noteTick(_ options: Gossip.Options, at now: Instant) -> Bool {
    timing.expire(at: now)
    if !inflow.isEmpty || outflow.snapshot != nil, now - (heard ?? now) > Self.transferLifetime {
      inflow = Inflow()
      outflow.dropSnapshot()
    }
    if outflow.window != nil {
      outflow.closeWindow(ifUnusedSince: now - (options.window + .seconds(1) + timing.patience * 2))
    }
    return outflow.flights.first?.overtaken != nil
      && outflow.noteLosses(before: now - timing.jitter, beyond: has)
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
    precondition(outflow.sent.covers(has), "invariant 1 of a peer")
    precondition(health != .silent || questions != nil, "invariant 2 of a peer")
    precondition(!isDelegate || isUsable && !isLeaving, "invariant 3 of a peer")
    precondition(
      !hasEchoed(stamp) && questions.map { $0.upperBound < stamp } != false, "invariant 4 of a peer")
    lastSent = stamp
    if introduction?.layout != log.layout { introduction = (stamp, log.layout) }
    isUrgent = false
    isWatching = message.flags.contains(.pending) && !place.isSenior
    if message.flags.contains(.ask) { questions = (questions?.lowerBound ?? stamp)...stamp }
  }

  // MARK: Receiving

  /// Whether a message is later than all before it. Of a duplicate or an overtaken message, only the entries count.
  func isNews(_ message: GossipMessage) -> Bool {
    incarnation.map { ($0, stamp) < (message.incarnation, message.stamp) } ?? true
  }

  /// - Parameter isDelayed: Whether the message may have waited in this node's input.
  func noteReceived(
    _ message: GossipMessage, by local: LocalNode, in log: inout GossipLog, at now: Instant, isDelayed: Bool
  ) {
    if incarnation != nil, incarnation != message.incarnation { noteRestart() }
    let isForThisProcess: Bool = message.echo?.incarnation == local.incarnation
    let hasMissedEntries: Bool = health == .silent || message.flags.contains(.missing)
    listing = message.vector.resolve(in: &log, after: isForThisProcess ? listing : nil)
    has = listing?.vector ?? has
    (incarnation, stamp) = (message.incarnation, message.stamp)
    (heard, wasReadLate) = (now, isDelayed)
    unreached = message.unreached
    flags = message.flags
    nextRound = message.nextRound.map { (now + $0.delay, $0.lead) }
    // The next round confirms a batch.
    if !message.entries.isEmpty, !place.isSenior { isWatching = true }

    // An earlier process's entries no longer wait in the peer's inflow.
    let skipped: [EntryRange] = isForThisProcess ? message.skipped.resolve(in: &log) : []
    outflow.confirm(has, skipping: skipped, in: log, at: now)
    if isForThisProcess, let echo = message.echo { note(echo, at: now) }
    if hasMissedEntries { outflow.retry(beyond: has) }
    // It may have been unable to read the counts.
    if message.flags.contains(.missing) { introduction = nil }
  }

  private func noteRestart() {
    (has, listing, echoed, introduction) = (VersionVector(), nil, nil, nil)
    (outflow, inflow) = (Outflow(), Inflow())
  }

  private func note(_ echo: GossipMessage.Echo, at now: Instant) {
    guard let lastSent, echo.stamp <= lastSent else { return }
    echoed = echo.stamp
    if let held = echo.held, !wasReadLate { timing.add(max(now - echo.stamp - held, .zero), at: now) }
    outflow.noteEcho(of: echo.stamp, roundTrip: timing.roundTrip, at: now)
    guard let asked = questions, echo.stamp >= asked.lowerBound else { return }
    health = .answering
    questions = echo.stamp < asked.upperBound ? asked.upperBound...asked.upperBound : nil
  }
}
