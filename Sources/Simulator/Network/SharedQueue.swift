package import EddyTiming

/// A queue that all messages between nodes and services pass through, one at a time: `--capacity`.
///
/// It has no size limit and drops nothing. Nodes that send more than it carries see their round trips grow.
package struct SharedQueue {
  /// The time that one message occupies the queue.
  private let serviceTime: Duration
  package private(set) var usage = QueueUsage()

  /// - Parameter capacity: Messages per second.
  package init(capacity: Int) { serviceTime = .seconds(1) / capacity }

  /// Adds a message. Returns the time at which it leaves the queue.
  mutating func enqueue(at now: Instant) -> Instant {
    let end: Instant = max(usage.lastDeparture, now) + serviceTime
    usage.note(from: now, until: end)
    return end
  }
}

/// How long messages have waited in one or more queues.
package struct QueueUsage {
  package private(set) var lastDeparture = Instant.zero
  package private(set) var longestWait = Duration.zero

  mutating func note(from arrival: Instant, until departure: Instant) {
    lastDeparture = max(lastDeparture, departure)
    longestWait = max(longestWait, departure - arrival)
  }
}
