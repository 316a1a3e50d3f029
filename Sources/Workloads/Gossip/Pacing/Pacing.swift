import EddyTiming

/// Measures delays, and derives all timeouts and all reactions to overload from them.
///
/// There are three signals: each peer's round trip, the queue of an overloaded network (``CongestionEstimator``), and stalls of
/// this node. While messages wait in a queue for the time *q*:
///
/// | What | Becomes |
/// | --- | --- |
/// | timeouts, and the length of an election | at least 3 *q* |
/// | the time between rounds, or between batches | at least *q*, up to 2 s |
/// | urgent entries, immediate acknowledgements | not sent |
struct Pacing {
  /// A round through a busy machine or a slow queue takes much longer than a single message.
  private static let shortestTimeout = Duration.milliseconds(250)
  /// The round trip below which a link counts as fast, unless a tick is longer.
  private static let fastRoundTrip = Duration.milliseconds(100)
  private static let longestRoundInterval = Duration.seconds(2)
  /// The length from which a stall of this node is left out of the round trips that it and its peers measure.
  private static let longStall = Duration.milliseconds(400)
  /// The time after a needless election in which a missing round is put down to packet loss.
  private static let caution = Duration.seconds(30)

  /// The number of retransmissions per tick without evidence of a loss.
  static let blindRetransmissions = 4

  private let options: Gossip.Options
  private var roundTrips: [RoundTripEstimator]
  /// The latest round trip to any peer: the best guess for a peer without a sample.
  private var latestRoundTrip = Duration.zero
  private var queue = CongestionEstimator()
  private var congestion = Duration.zero
  /// The time that timeouts allow for the queue.
  private var slack = Duration.zero
  private var lastTick: Instant
  /// The stall before that tick; zero if it came in time.
  private var lastStall = Duration.zero
  private var endOfCaution = Instant.zero

  init(peers count: Int, options: Gossip.Options, at now: Instant) {
    self.options = options
    // Less cautious than RFC 6298: a false suspicion costs a few messages, and a late one delays all updates.
    let unmeasured = RoundTripEstimator(initialTimeout: .milliseconds(500), initialVariation: Ratio(1, 8))
    roundTrips = Array(repeating: unmeasured, count: count)
    lastTick = now
  }
}

// MARK: - Measurements

extension Pacing {
  /// Measures a round trip without synchronized clocks, as RTCP does (RFC 3550, section 6.4.1).
  mutating func noteEcho(_ echo: GossipMessage.Echo, from peer: Int, at now: Instant) {
    guard let held = echo.held, !isAfterLongStall(at: now) else { return }
    let sample = now - echo.stamp.instant - held
    guard sample >= .zero else { return }
    roundTrips[peer].add(sample)
    latestRoundTrip = sample
    queue.add(roundTrip: sample, at: now)
    readQueue(at: now)
  }

  private mutating func readQueue(at now: Instant) {
    congestion = queue.delay(at: now)
    slack = queue.expectedDelay(at: now) * 3
  }

  mutating func noteFalseSuspicion(at now: Instant) { endOfCaution = now + Self.caution }

  /// Notes a tick. Returns whether it is the first after a stall, so that answers may be waiting in the input.
  mutating func noteTick(at now: Instant) -> Bool {
    let wasLate = lastStall > .zero
    lastStall = stall(at: now)
    lastTick = now
    readQueue(at: now)
    // On a machine whose ticks are all a little late, retransmission must go on.
    return lastStall > (wasLate ? options.tick : .zero)
  }
}

// MARK: - Decisions

extension Pacing {
  /// The smoothed round trip to a peer; nil before the first sample.
  func roundTrip(of peer: Int) -> Duration? { roundTrips[peer].smoothed }

  /// The time after which a peer that has not answered counts as silent.
  func timeout(of peer: Int) -> Duration {
    max(
      roundTrips[peer].timeout, Self.shortestTimeout, options.tick * 5 / 2,
      slack + (roundTrip(of: peer) ?? .zero))
  }

  /// The time after which entries are sent again if they should have been acknowledged at once.
  func retransmitTimeout(of peer: Int) -> Duration {
    let expected = roundTrip(of: peer) == nil ? latestRoundTrip * 2 : roundTrips[peer].timeout
    return isFast(peer)
      ? max(options.tick, (roundTrip(of: peer) ?? latestRoundTrip) * 3 / 2)
      : max(options.tick, expected, slack)
  }

  /// Whether an acknowledgement arrives so soon that asking for one repairs a loss before the next round would.
  func isFast(_ peer: Int) -> Bool {
    max(roundTrip(of: peer) ?? .zero, latestRoundTrip) < max(options.tick, Self.fastRoundTrip)
      && allowsEarlySend
  }

  /// Whether a missing round starts an election at once. On a slow, steady link, asking the parent first would delay all
  /// entries by a timeout.
  func skipsProbe(of parent: Int, at now: Instant) -> Bool {
    // A link that is slow only because of a queue has no room for an election.
    guard roundTrip(of: parent) != nil, queue.shortestRoundTrip ?? .zero >= Self.fastRoundTrip else {
      return false
    }
    return slack <= options.patience && now >= endOfCaution
  }

  /// The time by which a parent's round may be late.
  func tolerance(of parent: Int) -> Duration {
    max(options.patience, roundTrips[parent].retransmissionMargin, slack)
  }

  /// The time after which an election without any answer is not extended again.
  var longestElection: Duration { max(.seconds(1), congestion * 3) }

  var roundInterval: Duration { max(options.window, min(congestion, Self.longestRoundInterval)) }

  /// Whether a message may leave ahead of the regular rounds and batches.
  var allowsEarlySend: Bool { congestion == .zero }

  /// Whether messages that are read now may have arrived during a stall: from a late tick to the next one in time.
  func isCatchingUp(at now: Instant) -> Bool { lastStall > .zero || stall(at: now) > .zero }

  func isAfterLongStall(at now: Instant) -> Bool { max(lastStall, stall(at: now)) >= Self.longStall }

  /// The minimum time for which this node was stalled: a tick is overdue for as long.
  private func stall(at now: Instant) -> Duration {
    let overdue = now - lastTick - options.tick
    return overdue > options.stallThreshold ? overdue : .zero
  }
}
