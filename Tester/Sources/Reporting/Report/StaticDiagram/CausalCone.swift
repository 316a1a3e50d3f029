import EddyHistory
import EddyWire

/// The causal past and future of some operations: the events that happened before their completions, and
/// those that their invocations happened before.
struct CausalCone {
  private let past: [Bool]
  private let future: [Bool]
  /// The indices of the events of the operations and messages, in order.
  private let origins: [Int]

  /// - Parameters:
  ///   - entries: Indices of entries of the history. An invocation or a completion stands for the whole operation.
  ///     Entries of the nemesis are ignored.
  ///   - messages: Indices of messages whose sends have a past that matters too.
  /// - Complexity: O(events).
  init(_ trace: Trace, around entries: [Int], messages: [Int] = []) {
    let operations = entries.compactMap(trace.events(ofOperation:))
    let (starts, ends) = (operations.map(\.invocation), operations.map { $0.completion ?? $0.invocation })
    origins = (starts + ends + messages.map { trace.sends[$0] }).sorted()
    past = trace.cone(.past, of: ends + messages.map { trace.sends[$0] })
    future = trace.cone(.future, of: starts)
  }

  /// Whether an event is in the past or the future.
  func contains(event: Int) -> Bool { past[event] || future[event] }

  /// Whether a message was received in the past, or was sent in the past and never received: a missing
  /// message may explain as much as a received one.
  func hasInPast(_ message: Int, _ trace: Trace) -> Bool {
    let received = trace.arrivals[message].filter { trace.events[Int($0)].kind == .receive }
    return received.isEmpty ? past[trace.sends[message]] : received.contains { past[Int($0)] }
  }

  /// Whether the send of a message is in the future.
  func hasInFuture(_ message: Int, _ trace: Trace) -> Bool { future[trace.sends[message]] }

  /// The number of events between a message and the nearest operation or message of the cone.
  ///
  /// - Complexity: O(log operations).
  func distance(of message: Int, _ trace: Trace) -> Int {
    trace.events(of: message).map { event in
      let next = origins.partitioningIndex { $0 >= event }
      let around = origins[max(0, next - 1)..<min(origins.count, next + 1)]
      return around.map { abs($0 - event) }.min() ?? 0
    }.min() ?? 0
  }
}
