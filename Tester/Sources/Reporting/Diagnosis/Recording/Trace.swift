package import EddyDiagram
package import EddyHistory
package import EddyTiming
package import EddyTraffic
import EddyVerdicts

/// A recording with its ``timeline``, and with the requests and replies among its messages.
package final class Trace {
  package typealias Lane = Timeline.Lane
  package typealias Event = Timeline.Event

  package let timeline: Timeline
  /// With the marks of its record after the log lines.
  package let recording: Recording
  package let recordMarks: [RecordMark]
  package let calls: CallIndex

  // The parts of the timeline that most readers of a trace need.
  package let lanes: [Lane]
  package let events: [Event]
  package let sends: [Int]
  package let arrivals: Groups
  package let entries: EntrySelection
  package let eventOfEntry: [Int: Int]
  package let links: [(from: Int, to: Int)]
  package let requests: Groups

  /// - Parameter focus: See `Timeline.init`.
  /// - Complexity: O(n log n) in the number of events.
  package init(_ recording: Recording, around focus: [Int]? = nil) {
    recordMarks = recording.recordMarks
    timeline = Timeline(
      nodes: recording.nodes, concurrency: recording.concurrency, history: recording.history,
      messages: recording.messages, log: recording.marks,
      labels: recordMarks.map { LogLine(time: $0.time, node: $0.node, text: $0.label) }, around: focus)
    var marked: Recording = recording
    marked.marks = timeline.marks
    self.recording = marked
    calls = CallIndex(recording.messages)
    lanes = timeline.lanes
    events = timeline.events
    sends = timeline.sends
    arrivals = timeline.arrivals
    entries = timeline.entries
    eventOfEntry = timeline.eventOfEntry
    links = timeline.links
    requests = timeline.requests
  }

  package func isClient(_ lane: Int) -> Bool { timeline.isClient(lane) }

  package func lane(ofEntry index: Int) -> Int? { timeline.lane(ofEntry: index) }

  package func events(of message: Int) -> [Int] { timeline.events(of: message) }
}

extension Trace {
  /// The causal past or the causal future.
  package enum Direction { case past, future }

  /// By event: whether it is in the causal past or future of one of `origins`, or is one of them.
  ///
  /// A single sweep: an event is in the past if the next event on its lane is, or if it sends a message that
  /// an event in the past receives; the future is symmetric. The setup lane combines several clients, so its
  /// order implies no causality. Drops are not observed by a process and are never inside.
  ///
  /// - Complexity: O(events).
  package func cone(_ direction: Direction, of origins: [Int]) -> [Bool] {
    var isInside = Array(repeating: false, count: events.count)
    for origin in origins { isInside[origin] = true }
    var isLaneInside = Array(repeating: false, count: lanes.count)
    let order = direction == .past ? Array(events.indices.reversed()) : Array(events.indices)
    for index in order {
      let event = events[index]
      if event.kind == .drop { continue }
      let isOrdered = lanes[event.lane].role != .setup
      if isOrdered, isLaneInside[event.lane] { isInside[index] = true }
      switch (direction, event.kind) {
      case (.past, .send):
        if arrivals[event.subject].contains(where: { isInside[Int($0)] && events[Int($0)].kind == .receive })
        {
          isInside[index] = true
        }
      case (.future, .receive):
        if isInside[sends[event.subject]] { isInside[index] = true }
      default: break
      }
      if isInside[index] { isLaneInside[event.lane] = true }
    }
    return isInside
  }
}

extension Trace {
  /// A client's operation as its node saw it.
  struct Exchange {
    var node: String
    /// The event of the invocation.
    var invocation: Int
    /// The event at which the node sends the reply; nil if none arrived.
    var answer: Int?
  }

  /// The exchange of the operation that has an entry of the history; nil if the entry is no client's.
  func exchange(of entry: Int) -> Exchange? {
    let history = recording.history
    guard history.indices.contains(entry), history[entry].isClient else { return nil }
    let entry = history[entry]
    let invocation = entry.kind == .invoke ? entry : history.invocation(of: entry) ?? entry
    guard let node = entry.node, let start = eventOfEntry[invocation.index] else { return nil }
    let completion = history.completion(of: invocation).flatMap { eventOfEntry[$0.index] }
    return Exchange(node: node, invocation: start, answer: completion.flatMap { answer(start..<$0) })
  }

  /// The event at which a node sends the reply to an operation, which lasts for these events; nil without a reply.
  private func answer(_ operation: Range<Int>) -> Int? {
    let client = events[operation.lowerBound].lane
    // The late reply to an operation that timed out may arrive during the next one.
    return events[operation].lastIndex {
      $0.lane == client && $0.kind == .receive && sends[$0.subject] > operation.lowerBound
    }
    .map { sends[events[$0].subject] }
  }

  /// The events of the operation that has an entry of the history; nil if the trace has no such operation.
  package func events(ofOperation entry: Int) -> (invocation: Int, completion: Int?)? {
    let history = recording.history
    guard history.indices.contains(entry) else { return nil }
    let invocation = history.invocationIndex(of: entry)
    return eventOfEntry[invocation].map { ($0, history.partner(of: invocation).flatMap { eventOfEntry[$0] }) }
  }

  /// When the run was aborted, and a few words on why; nil if it was not.
  package var abort: (time: Instant, label: String)? {
    guard let reason = recording.abortReason else { return nil }
    let time = [recording.abortTime, events.last?.time].compactMap(\.self).max() ?? .zero
    return (time, "aborted: " + reason.firstUnquotedLine.shortened(to: 90))
  }

  /// The event at which a message first arrived; nil if it did not.
  func arrival(of message: Int) -> Int? {
    arrivals[message].first { events[Int($0)].kind == .receive }.map { Int($0) }
  }
}
