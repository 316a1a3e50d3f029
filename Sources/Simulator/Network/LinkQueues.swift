import EddyTiming

/// The queues of links with a limited bandwidth, one for each direction: `--bandwidth`.
///
/// A queue has no size limit and drops nothing. A message's latency begins when its last byte has left.
package struct LinkQueues {
  private struct Link: Hashable {
    let source: Network.Endpoint
    let destination: Network.Endpoint
  }

  /// Longer than any run, and so short that sums of times cannot overflow.
  private static let horizon: Double = 1e18

  private let bitsPerSecond: Int
  /// The time at which the last message of each link leaves.
  private var freeAt: [Link: Instant] = [:]
  package private(set) var usage = QueueUsage()
  /// The messages in all queues by their departures, each with the time of its delivery.
  var waiting = TimerQueue<(envelope: Network.Envelope, due: Instant)>()

  package init(bitsPerSecond: Int) { self.bitsPerSecond = bitsPerSecond }

  /// Reserves a message's link for it. Returns the time at which it has left.
  mutating func reserve(for envelope: Network.Envelope, at now: Instant) -> Instant {
    let link = Link(source: envelope.source, destination: envelope.destination)
    let start: Instant = max(freeAt[link] ?? now, now)
    let bytes: Int = envelope.packetLength.map(Int.init) ?? envelope.line.count + 1
    let nanoseconds: Double = (Double(bytes) * 8e9 / Double(bitsPerSecond)).rounded(.up)
    let end: Instant = start + .nanoseconds(Int(min(nanoseconds, Self.horizon - Double(start.nanoseconds))))
    freeAt[link] = end
    usage.note(from: now, until: end)
    return end
  }
}
