import EddyTiming

/// The timeouts of a node, from an estimate of the network's round trip (RFC 6298).
///
/// It also notices the two delays that are no fault of a peer: a queue in the network, and a stall of this node.
struct Pacing {
  private static let longQueue = Duration.milliseconds(500)
  private static let longestInterval = Duration.seconds(2)
  /// The length from which a stall is left out of the round trips that this node and its peers measure.
  private static let longStall = Duration.milliseconds(400)

  let options: Gossip.Options
  /// Less cautious than the RFC: a false suspicion costs a few messages, and a late one delays all entries.
  private var estimate = RoundTripEstimator(initialTimeout: .milliseconds(500), initialVariation: Ratio(1, 8))
  private var shortestRoundTrip: Duration?
  /// By how much the latest answer took longer than the shortest round trip, and the same for another peer.
  private var latestDelay: (peer: Int, length: Duration, time: Instant)?
  private var otherPeerDelay: (peer: Int, length: Duration, time: Instant)?
  /// The delay that two peers' answers have in common. One slow peer does not raise it.
  private var queue = Duration.zero
  /// The latest stamp that any peer has echoed.
  private(set) var latestEcho: Instant?
  private var steadyFrom: Instant
  private var lastTick: Instant
  /// The stall before that tick; zero if it came in time.
  private var lastStall = Duration.zero

  init(options: Gossip.Options, at now: Instant) {
    self.options = options
    (lastTick, steadyFrom) = (now, now)
  }

  mutating func measure(_ echo: GossipMessage.Echo, from peer: Peer, at now: Instant) {
    guard let held = echo.held else { return }
    let sample = max(now - echo.stamp - held, .zero)
    estimate.add(sample)
    latestEcho = max(latestEcho ?? echo.stamp, echo.stamp)
    peer.roundTrips = (sample, peer.roundTrips?.latest ?? sample)
    let shortest = min(shortestRoundTrip ?? sample, sample)
    shortestRoundTrip = shortest
    let isOutdated = otherPeerDelay.map { now - $0.time > Self.longestInterval } ?? true
    if latestDelay?.peer != peer.index || isOutdated { otherPeerDelay = latestDelay }
    latestDelay = (peer.index, sample - shortest, now)
    queue = min(sample - shortest, otherPeerDelay?.length ?? .zero)
  }

  /// The time that timeouts allow for a growing queue, which the estimate follows too slowly.
  var slack: Duration { max(queue, min(latestDelay?.length ?? .zero, Self.longQueue)) * 3 }

  /// The time after which an unanswered message is repeated.
  var timeout: Duration { isFast ? options.tick : max(estimate.timeout, slack) }

  /// The time after which a link that has not answered is silent.
  var patience: Duration { max(options.tick * 5 / 2, estimate.timeout, slack + (estimate.smoothed ?? .zero)) }

  /// The time by which a round may be late.
  var tolerance: Duration { max(options.suspicionTimeout, estimate.retransmissionMargin, slack) }

  /// The time between two rounds. It grows while messages wait in a queue.
  var interval: Duration {
    isCongested ? max(options.window, min(queue, Self.longestInterval)) : options.window
  }

  /// Whether round trips hardly vary, and no round was lost lately. Then a late message is a sign of a fault.
  var isSteady: Bool { estimate.variation + slack < options.suspicionTimeout && lastTick >= steadyFrom }

  mutating func noteLoss() { steadyFrom = lastTick + .seconds(10) }

  var isCongested: Bool { queue > Self.longQueue }

  /// Whether a message probably still waits in a long queue, so that another would add little.
  func isQueued(_ sent: Instant?, at now: Instant) -> Bool {
    isCongested && now - (sent ?? .zero) < queue / 4
  }

  /// Whether an answer takes less than a tick. Then every message with entries asks for one, so that a tick repairs a loss.
  var isFast: Bool { estimate.smoothed == nil || estimate.timeout < options.tick + .milliseconds(50) }

  /// How long before the arrival of a hub's round the batch for that round must leave.
  func lead(to hub: Peer) -> Duration {
    let roundTrip: Duration = hub.roundTrips.map(min) ?? .zero
    return roundTrip + (hub.nextRound?.lead ?? .zero) + options.batchMargin
  }

  // MARK: Stalls

  /// Notes a tick. Returns false if it is the first after a stall.
  mutating func noteTick(at now: Instant) -> Bool {
    // Without new answers, the queue has drained.
    if let last = latestDelay?.time, now - last > queue * 2 + .seconds(4) {
      (latestDelay, queue) = (nil, .zero)
    }
    let wasLate = lastStall > .zero
    lastStall = stall(at: now)
    lastTick = now
    // On a machine whose ticks are all late, retransmission must go on.
    guard wasLate else { return lastStall == .zero }
    lastStall = min(lastStall, options.stallThreshold)
    return true
  }

  /// Whether a message that is read now may have waited long in the input.
  func isAfterLongStall(at now: Instant) -> Bool { max(lastStall, stall(at: now)) >= Self.longStall }

  private func stall(at now: Instant) -> Duration {
    let overdue = now - lastTick - options.tick
    return overdue > options.stallThreshold ? overdue : .zero
  }
}
