import EddyTiming

/// The order in which a receiver is delivered its messages.
package enum DeliveryOrder: String, CaseIterable, Sendable {
  /// Each message is delivered when it is due.
  case independent
  /// As in Maelstrom's network (`recv!` in its `net.clj`): a receiver takes the message that is due first and
  /// waits until it is due, even if others arrive meanwhile.
  ///
  /// This is head-of-line blocking. A client's request, which has no latency of its own, waits for a node's
  /// message in flight. With varying latencies, fewer messages overtake each other. A partition drops a
  /// message that is taken during it, even if the message is due after it.
  case blocking
}

/// The messages in flight to one receiver, with blocking delivery.
struct Inbox {
  /// Ordered by due time.
  var waiting = TimerQueue<Network.Envelope>()
  /// The message that the receiver has taken and waits for, among those in flight.
  var taken: TimerID?

  /// Whether the receiver would take the next message at once.
  var isIdle: Bool { taken == nil && waiting.isEmpty }

  /// Removes and returns the message that is due first; nil if the receiver is waiting for another. O(log n).
  mutating func next() -> (Network.Envelope, due: Instant)? { taken == nil ? first() : nil }

  /// Removes and returns the message that is due first. O(log n).
  mutating func first() -> (Network.Envelope, due: Instant)? {
    guard let due = waiting.nextDeadline, let next = waiting.popDue(at: due) else { return nil }
    return (next.element, due)
  }
}

/// The inboxes of all receivers. Every message passes through one several times, so each has a place in an array, which is
/// looked up once.
struct Inboxes {
  /// The inboxes by place. Those of nodes, clients and services take turns; one that nobody uses is empty.
  var all: [Inbox] = []
  /// The services' names, in the order of their first messages.
  private var services: [String] = []

  /// The place of a receiver's inbox.
  mutating func place(of receiver: Network.Endpoint) -> Int {
    let place =
      switch receiver {
      case .node(let index): 3 * index
      case .client(let number): 3 * number + 1
      case .service(let name): 3 * number(ofService: name) + 2
      }
    while all.count <= place { all.append(Inbox()) }
    return place
  }

  private mutating func number(ofService name: String) -> Int {
    if let number = services.firstIndex(of: name) { return number }
    services.append(name)
    return services.count - 1
  }
}
