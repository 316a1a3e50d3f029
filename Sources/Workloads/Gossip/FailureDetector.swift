import EddyTiming

/// Tracks which peers answer, how fast, and whether this node itself was stalled.
///
/// Round trips are measured without synchronized clocks, as in RTCP (RFC 3550, section 6.4.1): a message
/// returns the latest stamp of the receiver that the sender has (LSR), and says for how long the sender has
/// had it (DLSR).
struct FailureDetector {
  /// The observations of one peer.
  private struct Contact {
    /// The timeout before the first sample is shorter than RFC 6298's second. A false suspicion costs each
    /// node a few messages; a timeout of a second would delay everything published in that second.
    var roundTrip = RoundTripEstimator(initialTimeout: .milliseconds(500))
    /// The lateness of the peer's rounds, if it is the parent.
    var lateness = LatenessEstimator(decay: Ratio(15, 16))
    /// The stamp of the peer's latest message, and the time at which it arrived; nil if it arrived during a long stall.
    var latest: (stamp: Timestamp, at: Instant?)?
    var lastHeard: Instant?
    var oneWay = OneWayDelay()
    /// The send time of the latest message that the peer has proved to have.
    var lastProved: Instant?
    /// The start of the suspicion; nil if the peer is not suspected.
    var suspectedAt: Instant?
  }

  /// The shortest timeout. A round through a busy machine or a slow queue takes much longer than a single message.
  private static let shortestTimeout = Duration.milliseconds(250)
  /// The length from which a stall of this node is left out of the round trips that it and its peers measure.
  private static let longStall = Duration.milliseconds(400)
  private static let longestBurst = Duration.seconds(1)

  private let options: Gossip.Options
  private var contacts: [Contact]
  /// The latest round trip to any peer: the best guess for a peer without a sample.
  private var latestRoundTrip = Duration.zero
  private var jitter = JitterEstimator()
  /// The lateness of this node's own timers: on a busy machine other nodes are late too. In 15 s, it decays to
  /// a tenth.
  private var timers = LatenessEstimator(decay: Ratio(63, 64))
  private var queueing = CongestionEstimator()
  /// The delay in the queue of an overloaded network; zero if the network is not overloaded.
  private(set) var congestion = Duration.zero
  /// The time that a message to every child spends in the network's queue; about zero if the network has no queue.
  private(set) var burst = Duration.zero
  /// The arrival time of the latest message of any peer.
  private(set) var lastHeard = Instant.zero
  private var lastTick: Instant
  /// The stall before that tick; zero if it came in time.
  private var lastStall = Duration.zero
  /// The send time of the latest message that any peer has proved to have.
  private(set) var lastProved = Instant.zero

  init(peers count: Int, options: Gossip.Options, at now: Instant) {
    self.options = options
    contacts = Array(repeating: Contact(), count: count)
    lastTick = now
  }
}

// MARK: - Observations

extension FailureDetector {
  /// Whether a message is a duplicate, or was sent before another one of the same incarnation that has
  /// arrived.
  func isOvertaken(_ stamp: Timestamp, from peer: Int) -> Bool {
    contacts[peer].latest.map { stamp <= $0.stamp } ?? false
  }

  /// Notes that a message has arrived.
  mutating func noteMessage(_ stamp: Timestamp, from peer: Int, at now: Instant) {
    (contacts[peer].lastHeard, lastHeard) = (now, now)
    guard !isOvertaken(stamp, from: peer) else { return }
    let arrival = isAfterLongStall(at: now) ? nil : now
    contacts[peer].latest = (stamp, arrival)
    guard arrival != nil, let delay = contacts[peer].oneWay.measure(stamp, at: now) else { return }
    queueing.add(delay: delay, at: now)
    congestion = queueing.delay(at: now)
  }

  /// Notes the peer's proof that it has a message of this incarnation, and the round trip that the proof
  /// measures.
  mutating func noteEcho(_ echo: GossipMessage.Echo, from peer: Int, at now: Instant) {
    let sentAt = echo.stamp.instant
    contacts[peer].lastProved = max(contacts[peer].lastProved ?? .zero, sentAt)
    lastProved = max(lastProved, sentAt)
    guard let held = echo.held, !isAfterLongStall(at: now) else { return }
    let sample = now - sentAt - held
    if let expected = contacts[peer].roundTrip.smoothed {
      jitter.add(max(sample - expected, expected - sample))
    }
    contacts[peer].roundTrip.add(sample)
    guard sample >= .zero else { return }
    latestRoundTrip = sample
    queueing.add(roundTrip: sample, at: now)
    congestion = queueing.delay(at: now)
  }

  /// The echo that lets a peer measure the round trip; nil if nothing was heard from it.
  func echo(to peer: Int, at now: Instant) -> GossipMessage.Echo? {
    contacts[peer].latest.map { .init(stamp: $0.stamp, held: $0.at.map { now - $0 }) }
  }

  /// Estimates ``burst``. The messages of a round leave together, so in a queue the later ones take longer than the earlier
  /// ones. Links that merely differ show no such trend.
  ///
  /// - Parameter children: In the order in which a round is sent; empty if this node sends no rounds.
  mutating func measureBurst(among children: [Int]) {
    let roundTrips = children.compactMap(roundTrip)
    let half = roundTrips.count / 2
    guard half >= 4 else {
      burst = .zero
      return
    }
    // The medians of the first and the last half are half a burst apart. The third half is a margin for noise.
    let (early, late) = (roundTrips.prefix(half).sorted(), roundTrips.suffix(half).sorted())
    burst = min(max(late[half / 2] - early[half / 2], .zero) * 3, Self.longestBurst)
  }

  /// Notes how late a round of the parent was.
  mutating func noteLateness(_ lateness: Duration, of peer: Int) { contacts[peer].lateness.add(lateness) }

  /// Notes that a suspected parent was only slow: latencies vary more than was assumed, and its rounds may be later.
  mutating func noteFalseSuspicion(of peer: Int, at now: Instant) {
    jitter.add(timeout(of: peer))
    guard let since = contacts[peer].suspectedAt else { return }
    contacts[peer].lateness.add(min(tolerance(of: peer) + (now - since), options.halfWindow))
  }

  /// Forgets the stamps and proofs of a peer's previous incarnation.
  mutating func forgetStamps(of peer: Int) {
    (contacts[peer].latest, contacts[peer].lastProved, contacts[peer].oneWay) = (nil, nil, OneWayDelay())
  }
}

// MARK: - Latencies

extension FailureDetector {
  func lastHeard(_ peer: Int) -> Instant? { contacts[peer].lastHeard }

  /// The smoothed round trip to a peer; nil before the first sample.
  func roundTrip(of peer: Int) -> Duration? { contacts[peer].roundTrip.smoothed }

  /// The time that a peer may take to answer.
  func timeout(of peer: Int) -> Duration {
    max(
      max(contacts[peer].roundTrip.timeout, Self.shortestTimeout, options.tick * 5 / 2) + burst,
      congestion * 3)
  }

  /// The time after which entries are sent again if they should have been acknowledged at once.
  func retransmitTimeout(of peer: Int) -> Duration {
    let expected =
      roundTrip(of: peer).map { min($0 * 2, contacts[peer].roundTrip.timeout) } ?? latestRoundTrip * 2
    return max(options.tick, expected, congestion * 3)
  }

  /// Whether an acknowledgement would arrive within a tick, so that asking for one repairs a loss sooner than the next round.
  func isFast(_ peer: Int) -> Bool {
    roundTrip(of: peer) ?? latestRoundTrip < max(options.tick, .milliseconds(100)) && congestion == .zero
  }

  /// The maximum lateness of a parent's round before the parent is suspected or asked for an answer.
  func tolerance(of peer: Int) -> Duration {
    max(options.patience, contacts[peer].lateness.tolerance, timers.tolerance, congestion)
  }

  /// The time by which a batch must leave earlier than needed, because this node's timers may be late.
  var batchMargin: Duration { max(options.batchMargin, timers.tolerance) }

  /// Whether round trips hardly vary, so that a late message is probably lost; false before the first sample.
  func isSteady(_ peer: Int) -> Bool {
    options.areRoundsRare && jitter.isLow(beside: contacts[peer].roundTrip)
  }
}

// MARK: - Suspicion

extension FailureDetector {
  /// Suspects a peer.
  ///
  /// - Parameter since: The suspicion ends when the peer has proved to have a message sent at this time or
  ///   later.
  mutating func suspect(_ peer: Int, since: Instant) { contacts[peer].suspectedAt = since }

  mutating func trust(_ peer: Int) { contacts[peer].suspectedAt = nil }

  func isSuspected(_ peer: Int) -> Bool { contacts[peer].suspectedAt != nil }

  /// Whether a peer has proved to have a message that was sent at `sent` or later.
  func hasProved(_ peer: Int, sentSince sent: Instant) -> Bool {
    contacts[peer].lastProved.map { $0 >= sent } ?? false
  }

  /// Whether a peer has proved to have a message of that stamp or a later one; zero stands for none.
  func hasProved(_ peer: Int, _ stamp: Timestamp) -> Bool {
    contacts[peer].lastProved ?? .zero >= stamp.instant
  }

  /// Whether a peer is not suspected, or has proved to have a message sent since the suspicion.
  func isProved(_ peer: Int) -> Bool {
    contacts[peer].suspectedAt.map { hasProved(peer, sentSince: $0) } ?? true
  }
}

// MARK: - Stalls

extension FailureDetector {
  /// Notes a tick. Returns whether it is late. A late tick shows that this node was stalled: it reads the
  /// input that has arrived meanwhile before it judges its peers.
  mutating func noteTick(at now: Instant) -> Bool {
    timers.add(min(max(now - lastTick - options.tick, .zero), options.halfWindow))
    (lastStall, lastTick) = (stall(at: now), now)
    if congestion > .zero { congestion = queueing.delay(at: now) }
    return lastStall > .zero
  }

  private func isAfterLongStall(at now: Instant) -> Bool { max(lastStall, stall(at: now)) >= Self.longStall }

  /// The minimum time for which this node was stalled before it read its input now: a tick is overdue for as long.
  func stall(at now: Instant) -> Duration {
    let overdue = now - lastTick - options.tick
    return overdue > options.stallThreshold ? overdue : .zero
  }

  /// Whether messages that are read now may have arrived during a stall: from a late tick to the next one in
  /// time.
  func isCatchingUp(at now: Instant) -> Bool { lastStall > .zero || stall(at: now) > .zero }
}

/// The deadline of an answer that this node awaits.
///
/// If its timer fires late, this node was stalled, and the answer may have arrived without having been read.
/// So the deadline is then postponed once, by a tick.
struct AnswerDeadline: Equatable {
  private(set) var due: Instant
  private var isPostponed = false

  init(_ due: Instant) { self.due = due }

  /// The postponed deadline if a timer that fires at `now` is late; nil if the deadline has passed.
  func postponed(at now: Instant, _ options: Gossip.Options) -> AnswerDeadline? {
    guard !isPostponed, now - due > options.stallThreshold else { return nil }
    var later = AnswerDeadline(now + options.tick)
    later.isPostponed = true
    return later
  }
}
