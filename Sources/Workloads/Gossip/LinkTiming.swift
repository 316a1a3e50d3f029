import EddyTiming

/// The timeouts of one link, from its own round trips (RFC 6298). A slow peer thus changes nothing for the others.
struct LinkTiming {
  private static let longQueue: Duration = .milliseconds(500)
  private static let longestPause: Duration = .seconds(2)

  private let tick: Duration
  private let suspicionTimeout: Duration
  /// Less cautious than the RFC: a false suspicion costs a few messages, and a late one delays all entries.
  private var estimate = RoundTripEstimator(initialTimeout: .milliseconds(500), initialVariation: Ratio(1, 8))
  private var samples: (latest: Duration, previous: Duration)?
  /// It expires, because a link can become slower for good.
  private var shortest: (sample: Duration, expiry: Instant) = (.zero, .zero)
  /// By how much the latest round trip was longer than the shortest, and when that says nothing any more.
  private var queue: (delay: Duration, expiry: Instant) = (.zero, .zero)

  init(_ options: Gossip.Options) { (tick, suspicionTimeout) = (options.tick, options.suspicionTimeout) }

  mutating func add(_ sample: Duration, at now: Instant) {
    estimate.add(sample)
    if samples == nil || sample <= shortest.sample || now > shortest.expiry {
      shortest = (sample, now + .seconds(120))
    }
    samples = (sample, samples?.latest ?? sample)
    queue = (sample - shortest.sample, now + sample * 2 + .seconds(4))
  }

  /// Starts from the estimate of another link, as a new TCP connection can (RFC 9040).
  mutating func start(from other: LinkTiming) { (estimate, queue) = (other.estimate, other.queue) }

  mutating func expire(at now: Instant) {
    if now > queue.expiry { queue.delay = .zero }
  }

  /// The shorter of the latest two round trips; nil before the first.
  var roundTrip: Duration? { samples.map { min($0.latest, $0.previous) } }

  /// The round trip without a queue; zero before the first.
  var shortestRoundTrip: Duration { shortest.sample }

  /// The time that timeouts allow for a growing queue, which the estimate follows too slowly.
  var slack: Duration { queue.delay * 3 }

  /// The time after which an unanswered message is repeated.
  var timeout: Duration { isFast ? tick : max(estimate.timeout, slack) }

  /// The time after which a link that has not answered is silent.
  var patience: Duration { max(tick * 5 / 2, estimate.timeout, slack + (estimate.smoothed ?? .zero)) }

  /// The time by which one message may fall behind another.
  var jitter: Duration { max(suspicionTimeout, estimate.retransmissionMargin) }

  /// The time by which a round may be late.
  var tolerance: Duration { max(jitter, slack) }

  /// Whether an answer takes less than a tick. Then every message with entries asks for one, so that a tick repairs a loss.
  var isFast: Bool { estimate.smoothed == nil || estimate.timeout < tick + .milliseconds(50) }

  /// Whether round trips hardly vary. Then a late message is a sign of a fault.
  var isSteady: Bool { estimate.variation + slack < suspicionTimeout }

  var isCongested: Bool { queue.delay > Self.longQueue }

  /// The least time between two rounds or batches, so that a long queue can drain.
  var pause: Duration { isCongested ? min(queue.delay, Self.longestPause) : .zero }
}
