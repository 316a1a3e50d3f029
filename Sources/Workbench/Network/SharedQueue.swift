package import EddyTiming

/// A queue that all messages between nodes and services pass through, one at a time: `--capacity`.
///
/// It has no size limit and drops nothing. Nodes that send more than it carries see their round trips grow.
package struct SharedQueue {
  /// The time that one message occupies the queue.
  private let serviceTime: Duration
  /// The time at which the last message leaves.
  private var freeAt = Instant.zero
  /// The longest time that a message spent in the queue.
  package private(set) var longestWait = Duration.zero

  /// - Parameter capacity: Messages per second.
  package init(capacity: Int) { serviceTime = .seconds(1) / capacity }

  /// The time that a message sent now would wait behind other messages.
  package func backlog(at now: Instant) -> Duration { max(freeAt, now) - now }

  /// Adds a message. Returns the time at which it leaves the queue.
  mutating func enqueue(at now: Instant) -> Instant {
    freeAt = max(freeAt, now) + serviceTime
    longestWait = max(longestWait, freeAt - now)
    return freeAt
  }
}
