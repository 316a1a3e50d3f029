import EddyTiming

/// How many bytes of a backlog may be on their way to a peer.
///
/// A pipe queues without limit, so a loss says nothing about its capacity, but a delay does (compare LEDBAT, RFC 6817). The
/// window is what the link carries in two round trips and 200 ms. A new entry waits about that long in the link's queue.
struct SendWindow {
  private static let sizes: ClosedRange<Int> = (8 << 10)...(4 << 20)
  private static let longestSlice: Int = 64 << 10
  private static let queue: Duration = .milliseconds(200)

  private(set) var size: Int = 16 << 10
  private(set) var lastProgress: Instant
  /// The round trip without a queue.
  private var roundTrip: Duration

  init(roundTrip: Duration, at now: Instant) { (self.roundTrip, lastProgress) = (roundTrip, now) }

  /// The bytes of one message. Several in a window keep the link busy while their confirmations return.
  var slice: Int { min(size / 4, Self.longestSlice) }

  mutating func noteConfirmation(of flight: Outflow.Flight, at now: Instant) {
    lastProgress = now
    let time: Duration = max(now - flight.stamp, .milliseconds(1))
    // If the smallest window does not shorten the delay, the delay is not this node's queue.
    if size == Self.sizes.lowerBound, flight.load <= 2 * size { roundTrip = max(roundTrip, time / 2) }
    let allowed: Duration = roundTrip * 2 + Self.queue
    let fitting = Int(Double(flight.load) * min(allowed / time, 4))
    size = time <= allowed ? max(size, fitting) : min(size, max(fitting, size - flight.bytes))
    size = min(max(size, Self.sizes.lowerBound), Self.sizes.upperBound)
  }
}
