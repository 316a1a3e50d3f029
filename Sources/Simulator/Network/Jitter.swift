import EddyTiming
import EddyWire

/// Small random delays before messages leave their senders. Each sender's messages leave in order.
package struct Jitter {
  private var random: SeededGenerator
  private var lastDepartures: [Network.Endpoint: Instant] = [:]

  package init(seed: UInt64) { random = SeededGenerator(seed: seed) }

  /// A message waits for up to a tenth of the mean latency, or 0.1 ms on a faster network.
  @inline(never)
  mutating func departure(from source: Network.Endpoint, at now: Instant, latency: Latency) -> Instant {
    let delay: Duration = .nanoseconds(random.below(Int(max(1, latency.mean) * 1e5)))
    let time: Instant = max(now + delay, lastDepartures[source] ?? now)
    lastDepartures[source] = time
    return time
  }
}
