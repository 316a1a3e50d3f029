import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

/// A run, or the part that a filter selects, in Chrome's trace-event format, which https://ui.perfetto.dev opens.
///
/// Nodes, clients and services are threads of three processes. An operation is a slice of its client's thread. A
/// message is a flow from a slice of its sender to a slice of its receiver, each a microsecond long because a flow
/// needs a slice at either end; a message that is lost is an instant of its receiver, with the reason. A fault is an
/// asynchronous slice, a log line an instant. Times are microseconds since the first event; `otherData` has the start
/// of operations on that clock.
///
/// The format: "Trace Event Format", Google, 2016.
package struct TraceEventFile: Sendable {
  /// The number of messages by default.
  package static let defaultLimit = 100_000

  /// The file's text.
  package let json: [UInt8]
  /// The items that the file omits, as its member `otherData` lists them.
  package let omissions: [DiagramContent.Omission]
  /// The number of messages in the file.
  package let messageCount: Int

  /// - Complexity: O(n log n) in the messages of the recording.
  package init(_ recording: Recording, filter: DiagramFilter = DiagramFilter(limit: defaultLimit)) {
    let trace = Trace(recording)
    let selection = DiagramSelection(trace, filter)
    omissions = selection.omissions
    messageCount = selection.messages.count
    var writer = TraceEventWriter(trace, selection)
    json = writer.file()
  }
}

/// Writes the events of a trace.
private struct TraceEventWriter {
  private enum Group: Int, CaseIterable {
    case nodes = 1
    case clients, services, faults

    var name: String {
      switch self {
      case .nodes: "nodes"
      case .clients: "clients"
      case .services: "services"
      case .faults: "faults"
      }
    }
  }

  private let trace: Trace
  private let selection: DiagramSelection
  /// The zero of the file's clock.
  private let zero: Instant
  /// Distinguishes the copies of messages.
  private var flows = 0

  init(_ trace: Trace, _ selection: DiagramSelection) {
    self.trace = trace
    self.selection = selection
    var first = min(.zero, selection.window.lowerBound)
    for index in selection.operations { first = min(first, trace.recording.history[index].time) }
    for fault in trace.recording.history.faults where fault.overlaps(selection.window) {
      first = min(first, fault.start)
    }
    zero = first
  }

  mutating func file() -> [UInt8] {
    var events: [JSONValue] = metadata
    for index in selection.operations { events.append(operation(trace.recording.history[index])) }
    for index in selection.messages { events += message(index) }
    for index in selection.marks { events.append(mark(trace.events[index])) }
    for (number, fault) in trace.recording.history.faults.enumerated() where fault.overlaps(selection.window)
    {
      events += self.fault(fault, number)
    }
    var writer = JSONWriter()
    let (other, list): (JSONValue, JSONValue) = (
      ["start of operations, in µs": time(.zero), "not in the file": omissions], .array(events)
    )
    writer.object {
      $0.field("displayTimeUnit", "ms")
      $0.field("otherData", other)
      $0.field("traceEvents", list)
    }
    return writer.bytes
  }

  private var omissions: JSONValue { .array(selection.omissions.map { .string($0.description) }) }

  private var metadata: [JSONValue] {
    let groups: [JSONValue] = Group.allCases.map {
      ["ph": "M", "name": "process_name", "pid": .integer($0.rawValue), "args": ["name": .string($0.name)]]
    }
    return groups
      + selection.lanes.map { lane in
        [
          "ph": "M", "name": "thread_name", "pid": .integer(group(lane).rawValue), "tid": .integer(lane),
          "args": ["name": text(trace.lanes[lane].name)],
        ]
      }
  }

  private func group(_ lane: Int) -> Group {
    switch trace.lanes[lane].role {
    case .node: .nodes
    case .client, .setup: .clients
    case .service: .services
    }
  }

  /// A time in microseconds; exact to the nanosecond.
  private func time(_ instant: Instant) -> JSONValue { microseconds(instant - zero) }

  private func microseconds(_ duration: Duration) -> JSONValue {
    let nanoseconds = duration.nanoseconds
    return nanoseconds % 1000 == 0 ? .integer(nanoseconds / 1000) : .double(Double(nanoseconds) / 1000)
  }

  private func text(_ text: String) -> JSONValue { .string(text.visible(limit: 400)) }

  private func event(
    _ phase: String, _ name: String, _ kind: String, on lane: Int, at instant: Instant,
    _ others: JSONObject = [:]
  ) -> JSONValue {
    var event: JSONObject = [
      "ph": .string(phase), "name": text(name), "cat": .string(kind), "pid": .integer(group(lane).rawValue),
      "tid": .integer(lane), "ts": time(instant),
    ]
    for (key, value) in others { event[key] = value }
    return .object(event)
  }

  // MARK: Events

  private func operation(_ invocation: Operation) -> JSONValue {
    let completion = trace.recording.history.completion(of: invocation)
    let end = completion?.time ?? max(invocation.time, selection.window.upperBound)
    return event(
      "X", invocation.label(completion), "operation", on: trace.lane(ofEntry: invocation.index) ?? 0,
      at: invocation.time,
      [
        "dur": microseconds(end - invocation.time),
        "args": [
          "entry": .integer(invocation.index),
          "outcome": .string(completion?.kind.rawValue ?? "never completed"),
          "argument": text(invocation.value?.description ?? ""),
          "result": text(completion?.value?.description ?? ""),
        ],
      ])
  }

  private mutating func message(_ index: Int) -> [JSONValue] {
    let (record, link) = (trace.recording.messages[index], trace.links[index])
    let arguments: JSONObject = [
      "dur": 1,
      "args": ["message": .integer(record.id), "body": text(String(decoding: record.line, as: UTF8.self))],
    ]
    var events = [event("X", "send \(record.type)", "message", on: link.from, at: record.sent, arguments)]
    for received in record.received {
      flows += 1
      let flow: JSONObject = ["id": .integer(flows), "bp": "e"]
      events.append(event("s", record.type, "message", on: link.from, at: record.sent, flow))
      events.append(event("X", "receive \(record.type)", "message", on: link.to, at: received, arguments))
      events.append(event("f", record.type, "message", on: link.to, at: received, flow))
    }
    for drop in record.dropped {
      events.append(
        event(
          "i", "lost \(record.type): \(drop.reason.rawValue)", "message", on: link.to, at: drop.time,
          ["s": "t", "args": ["message": .integer(record.id)]]))
    }
    return events
  }

  private func mark(_ event: Trace.Event) -> JSONValue {
    self.event(
      "i", trace.recording.marks[event.subject].text, "log", on: event.lane, at: event.time, ["s": "t"])
  }

  private func fault(_ fault: FaultInterval, _ number: Int) -> [JSONValue] {
    let end = fault.end ?? max(fault.start, selection.window.upperBound)
    return [("b", fault.start), ("e", end)].map { phase, instant in
      [
        "ph": .string(phase), "name": text(fault.record.label), "cat": "fault", "id": .integer(number),
        "pid": .integer(Group.faults.rawValue), "tid": 0, "ts": time(instant),
        "args": ["nodes": text(fault.record.scope(among: trace.recording.nodes))],
      ]
    }
  }
}
