import EddyHistory
import EddyTiming

/// The part of a run that its page embeds: all of it, or a stretch of time around the most important event and
/// whatever else the page speaks of.
struct EmbeddedWindow {
  /// The maximum number of messages embedded: a browser draws and searches as many without delay.
  static let messageLimit = 100_000
  /// The maximum number of operations embedded, each of which takes up to 400 bytes.
  static let operationLimit = 10_000

  /// The indices of the trace's events, in their order.
  private(set) var events: [Int]
  /// The indices of the recording's messages, in the order of their sends.
  private(set) var messages: [Int]
  /// The time from the first to the last event of the stretch; nil if the whole run is embedded.
  private(set) var excerpt: ClosedRange<Instant>?

  /// - Parameters:
  ///   - focus: The index of the event that the stretch is to contain in its middle.
  ///   - cited: The indices of events that are embedded wherever they are, each with the rest of its message or
  ///     operation.
  ///   - limit: The maximum number of messages.
  ///   - operationLimit: The maximum number of operations.
  /// - Complexity: O(events).
  init(
    _ trace: Trace, around focus: Int, cited: Set<Int> = [], limit: Int = Self.messageLimit,
    operationLimit: Int = Self.operationLimit
  ) {
    events = Array(trace.events.indices)
    messages = Array(trace.recording.messages.indices)
    let history = trace.recording.history
    let operationCount = history.invocationCount
    guard messages.count > limit || operationCount > operationLimit else { return }
    // Most messages and operations have two events. Those that reach into the stretch are embedded whole, so there are
    // a few more.
    var stretch = 0..<events.count
    if messages.count > limit {
      let length = min(events.count, 2 * limit)
      let start = max(0, min(focus - length / 2, events.count - length))
      stretch = start..<start + length
    }
    stretch = Self.stretch(within: stretch, around: focus, of: trace, operationEvents: 2 * operationLimit)
    excerpt = trace.events[stretch.lowerBound].time...trace.events[stretch.upperBound - 1].time
    var isInside = Array(repeating: false, count: messages.count)
    var hasOperation = Array(repeating: false, count: history.count)
    // Any order: they only set flags.
    for event in trace.events[stretch] + cited.map({ trace.events[$0] }) {
      if event.kind.concernsMessage { isInside[event.subject] = true }
      if event.kind.concernsOperation { hasOperation[history.invocationIndex(of: event.subject)] = true }
    }
    messages = messages.filter { isInside[$0] }
    events = events.filter { index in
      let event = trace.events[index]
      if event.kind.concernsMessage { return isInside[event.subject] }
      return event.kind.concernsOperation
        ? hasOperation[history.invocationIndex(of: event.subject)]
        : stretch.contains(index) || cited.contains(index)
    }
  }

  /// The longest part of a stretch around an event that has at most this many events of operations.
  private static func stretch(
    within all: Range<Int>, around focus: Int, of trace: Trace, operationEvents limit: Int
  ) -> Range<Int> {
    var low = min(max(focus, all.lowerBound), all.upperBound - 1)
    var (high, count) = (low, 0)
    func isOperation(_ index: Int) -> Bool { trace.events[index].kind.concernsOperation }
    while count < limit, low > all.lowerBound || high < all.upperBound {
      if high < all.upperBound {
        count += isOperation(high) ? 1 : 0
        high += 1
      }
      if low > all.lowerBound {
        low -= 1
        count += isOperation(low) ? 1 : 0
      }
    }
    return low..<high
  }
}

extension Trace.Event.Kind {
  /// Whether the event's subject is a message.
  var concernsMessage: Bool { self == .send || self == .receive || self == .drop }

  /// Whether the event's subject is an entry of a client's operation.
  var concernsOperation: Bool { self == .invoke || self == .complete }
}
