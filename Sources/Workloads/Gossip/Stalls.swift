import EddyTiming

/// Notices from late ticks that this process was not running. That delay is no fault of a peer or a link.
struct Stalls {
  /// The length from which a stall is left out of the round trips that this node and its peers measure.
  private static let longStall: Duration = .milliseconds(400)

  private let options: Gossip.Options
  private var lastTick: Instant
  /// The stall before that tick; zero if it came in time.
  private var lastStall: Duration = .zero

  init(_ options: Gossip.Options, at now: Instant) { (self.options, lastTick) = (options, now) }

  /// Notes a tick. Returns false if it is the first after a stall.
  mutating func noteTick(at now: Instant) -> Bool {
    let wasLate: Bool = lastStall > .zero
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
    let overdue: Duration = now - lastTick - options.tick
    return overdue > options.stallThreshold ? overdue : .zero
  }
}
