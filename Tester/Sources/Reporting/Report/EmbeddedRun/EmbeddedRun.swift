import EddyHistory
import EddyNetwork
import EddyRaftLab
import EddyTiming
import EddyVerdicts
import EddyWire

/// A run, or a stretch of it, as data that the page embeds for its script.
///
/// The shape is that of `Tester/Sources/Reporting/CAssets/run/run.js`, which reads it. Times are in microseconds since the start of
/// operations. Columns are written as ``NumberColumn``.
struct EmbeddedRun {
  /// The maximum length of a value, a result or a log line, in bytes.
  static let textLimit = 120
  /// The maximum number of log lines.
  private static let markLimit = 4000

  private let report: Report
  private let trace: Trace
  private let window: EmbeddedWindow
  private let stories: [EmbeddedStory]
  private let bodies: EmbeddedBodies
  private let record: EmbeddedRecord
  /// The marks that the page speaks of.
  private var citedMarks: Set<Int> = []
  /// The invocations embedded, by the position of their events; a completion belongs to its invocation.
  private var operations: [Int] = []
  private var operationOfEntry: [Int: Int] = [:]
  private var marks: [Int] = []
  private var indexOfMark: [Int: Int] = [:]

  private var history: History { report.recording.history }

  /// - Complexity: O(n log n) in the events of the run.
  init(
    _ report: Report, _ trace: Trace, route: ValueRoute? = nil,
    messageLimit: Int = EmbeddedWindow.messageLimit
  ) {
    self.report = report
    self.trace = trace
    let focus = Self.focus(report, trace)
    stories =
      route.map { [EmbeddedStory($0, trace)] }
      ?? report.stories.map { EmbeddedStory(name: $0.name, $0.example, trace) }
    record = EmbeddedRecord(report, trace)
    let references = report.references
    let messages =
      stories.flatMap(\.selection.messages)
      + references.messages.compactMap(trace.recording.index(ofMessage:))
    let entries = stories.flatMap(\.selection.operations) + references.entries
    let cited = Set(
      messages.map { trace.sends[$0] } + entries.compactMap { trace.eventOfEntry[$0] }
        + stories.flatMap(\.selection.marks) + record.cited)
    window = EmbeddedWindow(trace, around: focus, cited: cited, limit: messageLimit)
    let middle = trace.events.isEmpty ? 0 : trace.sends.firstIndex { $0 >= focus } ?? trace.sends.count
    bodies = EmbeddedBodies(report.recording, window.messages, around: middle, first: Set(messages))
    for index in window.events where trace.events[index].kind.concernsOperation {
      let invocation = history.invocationIndex(of: trace.events[index].subject)
      guard operationOfEntry[invocation] == nil else { continue }
      operationOfEntry[invocation] = operations.count
      operations.append(invocation)
    }
    citedMarks = Set(cited.filter { trace.events[$0].kind == .log }.map { trace.events[$0].subject })
    marks = chooseMarks(around: focus, cited: cited)
    indexOfMark = Dictionary(uniqueKeysWithValues: zip(marks, 0...))
  }

  /// The index of the event that matters most: the end of the first wrong answer, or of a run that was aborted.
  private static func focus(_ report: Report, _ trace: Trace) -> Int {
    let example = report.stories.first?.example
    if let moment = example?.moment {
      return max(0, trace.events.partitioningIndex { $0.time > moment.time } - 1)
    }
    if let sighting = example?.sighting, let failure = trace.events(of: [sighting]).last { return failure }
    if let answer = example?.operations.first.flatMap(trace.events(ofOperation:)) {
      return answer.completion ?? answer.invocation
    }
    return trace.abort == nil ? 0 : max(0, trace.events.count - 1)
  }

  /// The log lines embedded, in order: those of stories, then those nearest to the focus, chatter last.
  private func chooseMarks(around focus: Int, cited: Set<Int>) -> [Int] {
    let ranked = window.events.filter { trace.events[$0].kind == .log && trace.recordMark(at: $0) == nil }.map
    { index in
      let rank = cited.contains(index) ? 0 : trace.timeline.chatter[trace.events[index].subject] ? 2 : 1
      return (rank, abs(index - focus), index)
    }
    let lines = ranked.sorted(by: <).prefix(Self.markLimit).map(\.2)
    return (lines + record.choose(among: window.events, around: focus, cited: cited)).sorted().map {
      trace.events[$0].subject
    }
  }

  /// The JSON text in UTF-8, which can stand in a `script` element: it has no `<`.
  var json: [UInt8] {
    var writer = JSONWriter()
    writer.object { writer in
      writer.field("nodes", report.recording.nodes)
      writer.field("lanes") { $0.array { lanes in for lane in trace.lanes { write(lane, &lanes) } } }
      if let excerpt = window.excerpt {
        writer.field("excerpt") {
          $0.value([excerpt.lowerBound.microseconds, excerpt.upperBound.microseconds])
        }
      }
      if report.recording.project != nil { writer.field("nodeNoun", report.recording.nodeNoun) }
      writer.field("messageCount", trace.recording.messages.count)
      writer.field("operationCount", history.invocationCount)
      writeMarkCounts(&writer)
      if let abort = trace.abort {
        writer.field("abort") {
          $0.object {
            $0.field("time", abort.time.microseconds)
            $0.field("label", abort.label)
          }
        }
      }
      writer.field("events") { $0.object { writeEvents(&$0) } }
      writer.field("messages") { $0.object { writeMessages(&$0) } }
      writer.field("bodies") { $0.array { bodies.write(to: &$0) } }
      writer.field("operations") {
        $0.array { list in for index in operations { write(operation: index, &list) } }
      }
      writer.field("marks") { $0.array { list in for index in marks { write(mark: index, &list) } } }
      writer.field("faults") {
        $0.array { list in
          for (fault, number) in zip(history.faults, trace.recording.faultNumbers) {
            write(fault, number, &list)
          }
        }
      }
      writeDisks(&writer)
      writeRaft(&writer)
      writer.field("states") { $0.array { list in for state in states { write(state, &list) } } }
      writer.field("proof", (report.results?.anomalies ?? []).flatMap(\.examples).flatMap(\.operations))
      writer.field("stories") {
        $0.array { list in for story in stories { story.write(indexOfMark, &list) } }
      }
      writer.field("command", report.command)
    }
    let bytes = writer.bytes
    guard bytes.contains(UInt8(ascii: "<")) else { return bytes }
    let pieces = bytes.split(separator: UInt8(ascii: "<"), omittingEmptySubsequences: false)
    return Array(pieces.joined(separator: "\\u003c".utf8))
  }
}

// MARK: - Parts

extension EmbeddedRun {
  private func write(_ lane: Trace.Lane, _ writer: inout JSONWriter) {
    let role =
      switch lane.role {
      case .node: "node"
      case .client: "client"
      case .setup: "setup"
      case .service: "service"
      }
    writer.object {
      $0.field("role", role)
      $0.field("name", lane.name.cut(to: Self.textLimit))
      $0.field("node", lane.node.flatMap { report.recording.nodes.firstIndex(of: $0) } ?? -1)
      if let thread = lane.thread { $0.field("thread", thread) }
    }
  }

  private func writeMarkCounts(_ writer: inout JSONWriter) {
    writer.field("markCount", trace.logLineCount)
    if !trace.recordMarks.isEmpty { writer.field("signCount", trace.recordMarks.count) }
  }

  private func writeDisks(_ writer: inout JSONWriter) {
    let disks = NodeDisk.all(in: report.recording.disks, of: report.recording.nodes)
    guard !disks.isEmpty else { return }
    let focus = trace.events.isEmpty ? .zero : trace.events[Self.focus(report, trace)].time
    writer.field("disks") { EmbeddedDisks(disks: disks, focus: focus).write(&$0) }
  }

  private func writeRaft(_ writer: inout JSONWriter) {
    let raft = report.recording.raft
    guard raft.isDrawable else { return }
    let time = trace.events.isEmpty ? .zero : trace.events[Self.focus(report, trace)].time
    let focus = report.stories.first?.example.moment.map(raft.changeCount) ?? raft.changeCount(until: time)
    writer.field("raft") { EmbeddedRaft(trace: trace, messages: window.messages, focus: focus).write(&$0) }
  }

  /// For each event: the time since the event before, and 8 × the subject's distance from the one before of its kind,
  /// plus the kind. Subjects are numbered as they are embedded.
  private func writeEvents(_ writer: inout JSONWriter) {
    var (times, codes, drops) = (NumberColumn(), NumberColumn(), [Int]())
    var indexOfMessage: [Int: Int] = [:]
    for (position, index) in window.messages.enumerated() { indexOfMessage[index] = position }
    let origin = window.events.first.map { trace.events[$0].time.microseconds } ?? 0
    var (time, last) = (origin, Array(repeating: 0, count: 6))
    for index in window.events {
      let event = trace.events[index]
      guard let subject = number(of: event, indexOfMessage) else { continue }
      times.append(max(0, event.time.microseconds - time))
      time = max(time, event.time.microseconds)
      codes.append(NumberColumn.unsigned(subject - last[event.kind.rawValue]) * 8 + event.kind.rawValue)
      last[event.kind.rawValue] = subject
      if event.kind == .drop { drops.append(reason(of: event)) }
    }
    writer.field("count", times.count)
    writer.field("origin", origin)
    writer.field("times", times.text)
    writer.field("codes", codes.text)
    writer.field("drops", drops)
    let mayBeCut: Bool = trace.recording.history.faults.contains { $0.fault.endOfConnection != nil }
    writer.field("reasons", Journal.DropReason.allCases.map { $0.explanation(mayBeCut: mayBeCut) })
    writer.field("causes", Journal.DropReason.allCases.map { $0.fault?.rawValue ?? "" })
  }

  /// The number of the event's subject among those embedded of its kind; nil for a log line that is not embedded.
  private func number(of event: Trace.Event, _ indexOfMessage: [Int: Int]) -> Int? {
    switch event.kind {
    case .send, .receive, .drop: return indexOfMessage[event.subject]
    case .log: return indexOfMark[event.subject]
    case .invoke, .complete: return operationOfEntry[history.invocationIndex(of: event.subject)]
    }
  }

  private func reason(of event: Trace.Event) -> Int {
    let drops = trace.recording.messages[event.subject].dropped
    let reason = (drops.first { $0.time == event.time } ?? drops.first)?.reason
    return Journal.DropReason.allCases.firstIndex { $0 == reason } ?? 0
  }

  private func writeMessages(_ writer: inout JSONWriter) {
    var (numbers, from, to) = (NumberColumn(), NumberColumn(), NumberColumn())
    var (types, texts) = (NumberColumn(), NumberColumn())
    var (names, indexOfName, last) = ([String](), [String: Int](), 0)
    for index in window.messages {
      let message = trace.recording.messages[index]
      numbers.append(NumberColumn.unsigned(message.id - last))
      last = message.id
      from.append(trace.links[index].from)
      to.append(trace.links[index].to)
      if indexOfName[message.type] == nil {
        indexOfName[message.type] = names.count
        names.append(message.type.cut(to: Self.textLimit))
      }
      types.append(indexOfName[message.type] ?? 0)
      texts.append(bodies.indexOfMessage[index].map { $0 + 1 } ?? 0)
    }
    writer.field("count", numbers.count)
    writer.field("types", names)
    writer.field("numbers", numbers.text)
    writer.field("from", from.text)
    writer.field("to", to.text)
    writer.field("type", types.text)
    writer.field("body", texts.text)
  }

  private func write(operation index: Int, _ writer: inout JSONWriter) {
    let invocation = history[index]
    let completion = history.completion(of: invocation)
    writer.object {
      $0.field("entry", index)
      $0.field("lane", trace.lane(ofEntry: index) ?? 0)
      $0.field("f", invocation.function)
      if let value = invocation.value {
        let steps = value.steps
        $0.field("value", (steps ?? value.description).cut(to: Self.textLimit))
        if steps != nil { $0.field("hasSteps", true) }
      }
      guard let completion else { return }
      $0.field("end", completion.index)
      $0.field("outcome", completion.kind.rawValue)
      if trace.timeline.style(ofOperation: index) == .legal { $0.field("isLegal", true) }
      if completion.kind == .ok, let result = completion.value, result != invocation.value {
        $0.field("result", result.readable.cut(to: Self.textLimit))
      }
      if let error = completion.error { $0.field("error", "\(error)".cut(to: Self.textLimit)) }
    }
  }

  private func write(mark index: Int, _ writer: inout JSONWriter) {
    if let mark = trace.recordMark(index) {
      return writer.object { record.write(mark, isCited: citedMarks.contains(index), &$0) }
    }
    let mark = trace.recording.marks[index]
    writer.object {
      $0.field("lane", mark.node)
      $0.field("level", LogText(mark.text)?.level.rawValue ?? "info")
      $0.field("text", mark.text.cut(to: Self.textLimit))
      if trace.timeline.chatter[index] { $0.field("isChatter", true) }
    }
  }

  private func write(_ fault: FaultInterval, _ number: Int, _ writer: inout JSONWriter) {
    let nodes = report.recording.nodes
    writer.object {
      $0.field("number", number)
      $0.field("kind", fault.fault.rawValue)
      $0.field("start", fault.start.microseconds)
      if let end = fault.end { $0.field("end", end.microseconds) }
      $0.field("label", fault.record.label)
      if let effect = fault.record.effect(on: []) { $0.field("effect", effect) }
      if let details = fault.record.details(among: nodes) { $0.field("details", details) }
      $0.field("marks") { list in
        list.array { list in
          for mark in fault.record.marks(among: nodes) {
            list.object {
              $0.field("node", nodes.firstIndex(of: mark.node) ?? -1)
              $0.field("tint", mark.tint.name)
              $0.field("text", mark.text)
            }
          }
        }
      }
    }
  }
}

// MARK: - States

extension EmbeddedRun {
  /// The maximum length of all differences together, in bytes.
  private static let stateBudget = 300_000

  /// The states up to the end of the stretch, as far as they fit. Each node's last state before the stretch is whole.
  private var states: [StateRecord] {
    let all = report.recording.states
    guard let excerpt = window.excerpt else { return Self.affordable(all[...]) }
    let start = all.firstIndex { $0.time >= excerpt.lowerBound } ?? all.count
    var texts: [Int: [UInt8]] = [:]
    for state in all[..<start] { state.apply(to: &texts[state.node, default: []]) }
    let known = texts.sorted { $0.key < $1.key }.map { node, text in
      StateRecord(
        time: excerpt.lowerBound, node: node, prefix: 0, suffix: 0,
        middle: String(decoding: text, as: UTF8.self))
    }
    return Self.affordable((known + all[start...].prefix { $0.time <= excerpt.upperBound })[...])
  }

  private static func affordable(_ states: ArraySlice<StateRecord>) -> [StateRecord] {
    var rest = stateBudget
    return Array(
      states.prefix { state in
        rest -= state.middle.utf8.count + 20
        return rest >= 0
      })
  }

  /// Writes a row: time, node, the numbers of bytes kept at the start and at the end, the text between, and the number
  /// of skipped steps if there are any.
  private func write(_ state: StateRecord, _ writer: inout JSONWriter) {
    writer.array {
      $0.value(state.time.microseconds)
      $0.value(state.node)
      $0.value(state.prefix)
      $0.value(state.suffix)
      $0.value(state.middle)
      if state.skippedSteps > 0 { $0.value(state.skippedSteps) }
    }
  }
}

extension Journal.DropReason {
  /// The fault that loses messages for this reason; nil for none.
  fileprivate var fault: Fault? {
    switch self {
    case .partition: .partition
    case .loss: .loss
    case .down: .kill
    case .request: nil
    }
  }
}

extension Instant {
  /// Whole microseconds, rounded down.
  var microseconds: Int { nanoseconds >= 0 ? nanoseconds / 1000 : -((999 - nanoseconds) / 1000) }
}
