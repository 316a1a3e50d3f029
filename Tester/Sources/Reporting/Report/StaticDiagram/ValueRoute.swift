import EddyHistory
import EddyNetwork
import EddyTiming
import EddyTraffic

/// The messages that took one value of a set from its client to all nodes. The diagram of a healthy run opens on them.
struct ValueRoute {
  /// Earlier values meet a cluster that is still starting, and resemble the small numbers of its protocol.
  private static let preferredValue: Int = 100
  private static let sampleSize: Int = 30
  private static let candidateLimit: Int = 8
  /// The number of bytes of messages that are searched for one value.
  private static let searchLimit: Int = 8 << 20

  let filter: DiagramFilter

  /// Nil unless the messages show how one of a few values reached all nodes. A fault or an abort matters more.
  init?(_ spread: ValueSpread, _ trace: Trace) {
    guard trace.recording.abortReason == nil, trace.recording.history.faults.isEmpty else { return nil }
    let (values, places) = (spread.values, spread.places ?? Self.places(of: spread, trace.recording))
    guard !places.hasHiddenRoute else { return nil }
    let first: Int = min(Self.preferredValue, values.count / 2)
    for value in values[first...].prefix(Self.candidateLimit) where value.known != nil {
      guard trace.events(ofOperation: value.add) != nil,
        let request = trace.requests[value.add].first.map({ Int($0) }),
        let carriers = Self.carriers(of: value.text, after: request, trace, places)
      else { continue }
      let messages: [Int] = carriers + trace.calls.replies(to: request)
      var filter = DiagramFilter(
        around: [value.add], messages: messages.map { trace.recording.messages[$0].id })
      (filter.isNarrow, filter.value) = (true, value.text)
      self.filter = filter
      return
    }
    return nil
  }

  /// Every valid run gets this figure, so the start of the run must do if it can.
  private static func places(of spread: ValueSpread, _ recording: Recording) -> ValuePlaces {
    guard spread.values.count > sampleSize else { return ValuePlaces(recording) }
    let early = ValuePlaces(recording, until: recording.history[spread.values[sampleSize].add].time)
    return early.areKnown ? early : ValuePlaces(recording)
  }

  /// For each node, the index of the first message that brought it the value. Nil if a node got none, or if a node sent
  /// the same text before it had the value, because the text then has another meaning too.
  private static func carriers(
    of value: String, after request: Int, _ trace: Trace, _ places: ValuePlaces
  ) -> [Int]? {
    let (recording, token): (Recording, Token) = (trace.recording, Token(value))
    // The lanes of the nodes come first.
    let nodeCount: Int = recording.nodes.count
    guard let start = recording.messages[request].received.first else { return nil }
    var arrivals: [Int: (time: Instant, message: Int)] = [trace.links[request].to: (start, request)]
    var (latest, searched): (Instant, Int) = (start, 0)
    for (index, message) in recording.messages.enumerated() {
      if arrivals.count == nodeCount, message.sent >= latest { break }
      let (from, to): (Int, Int) = (trace.links[index].from, trace.links[index].to)
      guard from < nodeCount, to < nodeCount else { continue }
      searched += message.line.count
      guard searched <= searchLimit else { return nil }
      // A number of unclear meaning that is the first to arrive is the value, because values have no other route.
      guard token.occurs(in: message.line),
        places.meanings(of: value, in: message).contains(where: { $0 != .other })
      else { continue }
      guard let known = arrivals[from]?.time, known <= message.sent else { return nil }
      guard let time = message.received.first, arrivals[to].map({ time < $0.time }) ?? true else { continue }
      arrivals[to] = (time, index)
      latest = max(latest, time)
    }
    return arrivals.count == nodeCount ? arrivals.values.map(\.message).sorted() : nil
  }
}

extension DiagramFilter {
  /// The filter of a run's ``ValueRoute``; nil if it has none.
  package static func route(in recording: Recording) -> DiagramFilter? {
    ValueSpread(recording, hasLosses: false).flatMap { ValueRoute($0, Trace(recording))?.filter }
  }
}
