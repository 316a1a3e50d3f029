import EddyHistory
import EddyNetwork
import EddyRaftLab
import EddyTiming
import EddyTraffic
import EddyVerdicts
import EddyWire

/// Selects what a diagram of a run shows: the part that a filter names, or the proof of an anomaly.
final class DiagramSelection {
  private(set) var content: DiagramContent

  var messages: [Int] { content.messages }
  var operations: [Int] { content.operations }
  var marks: [Int] { content.marks }
  var lanes: [Int] { content.lanes }
  /// The time shown: that of the filter, else from the first to the last event drawn.
  var window: ClosedRange<Instant> { content.window }
  var omissions: [DiagramContent.Omission] { content.omissions }
  var cited: Set<Int> { content.cited }
  var wrongAnswer: Int? { content.wrongAnswer }

  /// The event of the failed assertion, command or service that the picture is about; nil if it is about none.
  var failure: Int? { scene?.failure }

  /// The broken rule of Raft that the picture is about; nil if it is about none.
  var moment: Anomaly.Moment? { filter.moment }

  /// The value whose route the picture shows; nil if it shows none.
  var value: String? { filter.value }

  private let scene: FailureScene?
  /// Whether the limit ends the picture before the end that the filter demands.
  private var isCut = false
  /// The indices of the messages that no limit cuts.
  private var essential: Set<Int> = []
  private let trace: Trace
  private let filter: DiagramFilter

  /// - Parameter thinsLogs: Whether the lines of talkative nodes are left out if they would hide the messages.
  init(_ trace: Trace, _ filter: DiagramFilter, thinsLogs: Bool = false) {
    self.trace = trace
    content = DiagramContent(trace.timeline)
    var filter = filter
    let scene = filter.sighting.flatMap { FailureScene($0, trace) }
    // More than the account is what leads up to the failure.
    if let scene, !filter.isNarrow { (filter.to, filter.keepsEnd) = (trace.events[scene.failure].time, true) }
    if let moment = filter.moment, !filter.isNarrow {
      (filter.to, filter.keepsEnd, filter.around) = (moment.time, true, [])
    }
    (self.filter, self.scene) = (filter, scene)
    let invocations = filter.around.compactMap { trace.events(ofOperation: $0) }
      .map { trace.events[$0.invocation].subject }
    content.cited = Set(invocations)
    content.wrongAnswer = filter.isProof ? invocations.first : nil
    var cone: CausalCone?
    if let scene, filter.isNarrow {
      essential = scene.messages.union(filter.messages.compactMap(trace.recording.index(ofMessage:)))
      content.messages = nearest(matchingMessages(named: essential), in: nil)
    } else if let moment = filter.moment, filter.isNarrow {
      let named = filter.messages.compactMap(trace.recording.index(ofMessage:))
      essential = RaftTraffic(trace).messages(leadingTo: moment)
        .union(Self.messages(of: invocations.uniqued(), and: named, trace))
      content.messages = nearest(matchingMessages(named: essential), in: nil)
    } else if filter.around.isEmpty {
      content.messages = withinLimit(matchingMessages(named: []))
    } else {
      let named = filter.messages.compactMap(trace.recording.index(ofMessage:))
      essential = value == nil ? Self.messages(of: invocations.uniqued(), and: named, trace) : Set(named)
      cone = filter.isNarrow ? nil : CausalCone(trace, around: filter.around, messages: named)
      content.messages = nearest(matchingMessages(named: Set(named)), in: cone)
    }
    content.window = findWindow()
    content.operations = findOperations()
    content.marks = findMarks(cone, thinsLogs: thinsLogs)
    content.abort = showsAbort ? trace.abort : nil
    content.title = value.map { "How value \($0) reached all nodes" }
    content.notes = trace.recording.notes.map(\.firstUnquotedLine)
    content.placeLanes(including: idleLanes)
  }

  /// Whether the picture reaches the instant at which the run was aborted.
  var showsAbort: Bool { trace.abort.map { window.contains($0.time) } ?? false }
}

// MARK: - Messages

extension DiagramSelection {
  /// The messages of some operations, and some others. One of these alone tells little, so each comes with its request
  /// or its replies, and with the call whose answer it was sent upon, such as the read before a write.
  private static func messages(of operations: [Int], and named: [Int], _ trace: Trace) -> Set<Int> {
    let answers = named.compactMap { trace.receipts(leadingTo: $0).first }.map { trace.events[$0].subject }
      .filter { !trace.isClient(trace.links[$0].to) && trace.calls.request(of: $0) != nil }
    var all = Set(named + answers + (named + answers).compactMap(trace.calls.request))
    all.formUnion(named.flatMap(trace.calls.replies))
    for operation in operations {
      all.formUnion(OperationMessages(ofEntry: operation, in: trace)?.indices ?? [])
    }
    return all
  }

  /// The messages that match the times, nodes and types of the filter. Those that it names may be of setup or routine.
  private func matchingMessages(named: Set<Int>) -> [Int] {
    var (kept, outside, elsewhere, otherType, routine) = ([Int](), 0, 0, 0, 0)
    let (earliest, latest): (Instant, Instant) = (earliest, latest)
    for (index, message) in trace.recording.messages.enumerated() {
      let isEarly =
        (message.end < earliest || earliest >= .zero && trace.timeline.isSetup(index))
        && (filter.from != nil || !named.contains(index))
      if isEarly || message.sent > latest {
        outside += 1
      } else if !admits(trace.links[index].from) || !admits(trace.links[index].to) {
        elsewhere += 1
      } else if !filter.types.isEmpty, !filter.types.contains(message.type) {
        otherType += 1
      } else if filter.types.isEmpty, Recording.isRoutine(message.type), !named.contains(index) {
        routine += 1
      } else {
        kept.append(index)
      }
    }
    if filter.from == nil, filter.to == nil {
      omit(outside, .message, "before the workload started")
    } else {
      omit(outside, .message, "outside the selected time range")
    }
    omit(elsewhere, .message, "from or to \(trace.recording.nodeNoun)s that were not selected")
    omit(otherType, .message, "of types that were not selected")
    omit(routine, .message, "that only open, keep alive or close connections")
    return kept
  }

  /// Setup is omitted by default, since it is the same in every run. A run without operations is shown from
  /// its beginning.
  private var earliest: Instant {
    filter.from ?? (trace.recording.history.isEmpty ? Instant(nanoseconds: .min) : .zero)
  }

  private var latest: Instant { filter.to ?? Instant(nanoseconds: .max) }

  private func admits(_ lane: Int) -> Bool {
    guard !filter.nodes.isEmpty, let node = trace.lanes[lane].node else { return true }
    return filter.nodes.contains(node)
  }

  /// The first or the last messages, up to the limit.
  private func withinLimit(_ candidates: [Int]) -> [Int] {
    let rest = candidates.count - filter.limit
    guard rest > 0 else { return candidates }
    let messages = trace.recording.messages
    if filter.keepsEnd {
      omit(rest, .message, "sent up to \(messages[candidates[rest - 1]].sent.clock), \(limitReason)")
      return Array(candidates[rest...])
    }
    isCut = true
    return content.first(candidates, limit: filter.limit)
  }

  /// The essential messages, and up to the limit those of the causal past and future that are nearest to them.
  private func nearest(_ candidates: [Int], in cone: CausalCone?) -> [Int] {
    let (own, others) = (candidates.filter(essential.contains), candidates.filter { !essential.contains($0) })
    guard let cone else {
      let reason = moment == nil ? "unrelated to the anomaly" : "other than those of the last state changes"
      omit(others.count, .message, routeReason ?? reason)
      return own
    }
    let related = others.filter { cone.hasInPast($0, trace) || cone.hasInFuture($0, trace) }
    omit(
      others.count - related.count, .message,
      "causally unrelated to the selected operations"
    )
    let room = max(0, filter.limit - own.count)
    let reason =
      own.count > filter.limit ? "because the selected operations alone exceed the limit" : limitReason
    omit(related.count - room, .message, "farther away in the causal past or future, \(reason)")
    let byDistance = related.map { (cone.distance(of: $0, trace), $0) }.sorted(by: <)
    return (own + byDistance.prefix(room).map(\.1)).sorted()
  }

  private var routeReason: String? { value.map { "outside the route of value \($0)" } }

  private var limitReason: String { DiagramContent.reason(forLimit: filter.limit) }

  private func omit(_ count: Int, _ subject: DiagramContent.Omission.Subject, _ reason: String) {
    content.omit(count, subject, reason)
  }
}

// MARK: - Operations, log lines and lanes

extension DiagramSelection {
  private func findWindow() -> ClosedRange<Instant> {
    var times: [Instant] = []
    for index in messages {
      let message = trace.recording.messages[index]
      times += [message.sent] + message.received + message.dropped.map(\.time)
    }
    // Any order: only the extremes count.
    for invocation in cited {
      let span = trace.recording.history.span(at: invocation)
      times += [span.start, span.end ?? span.start]
    }
    if filter.isNarrow { times += scene?.marks.map { trace.events[$0].time } ?? [] }
    if let moment { times.append(moment.time) }
    if times.isEmpty { times = trace.events.map(\.time).filter { $0 >= earliest && $0 <= latest } }
    if let abort = trace.abort, !isCut, cited.isEmpty, moment == nil { times.append(abort.time) }
    let start = filter.from ?? times.min() ?? .zero
    let end = (isCut ? nil : filter.to) ?? times.max() ?? start
    return start...max(start, end)
  }

  /// The operations of the time shown; around some, only these and those that have a message in the picture.
  private func findOperations() -> [Int] {
    let history = trace.recording.history
    let requests =
      filter.around.isEmpty && (scene == nil && moment == nil || !filter.isNarrow) ? nil : drawnRequests
    var kept: [Int] = []
    for index in trace.entries where history.outline(of: index).kind == .invoke {
      let span = history.span(at: index)
      guard span.start <= window.upperBound, span.end.map({ $0 >= window.lowerBound }) ?? true,
        let lane = trace.lane(ofEntry: index), admits(lane)
      else { continue }
      let isDrawn = requests.map { drawn in trace.requests[index].contains { drawn.contains(Int($0)) } }
      if isDrawn != false || cited.contains(index) { kept.append(index) }
    }
    let others = kept.filter { !cited.contains($0) }
    let room = max(0, filter.limit - (kept.count - others.count))
    omit(others.count - room, .operation, limitReason)
    omit(
      history.invocationCount - kept.count, .operation,
      filter.isNarrow ? routeReason ?? "unrelated to the anomaly" : "outside the range shown")
    return (kept.filter(cited.contains) + (filter.keepsEnd ? others.suffix(room) : others.prefix(room)))
      .sorted()
  }

  /// The requests of clients that are drawn, or whose replies are.
  private var drawnRequests: Set<Int> {
    Set(
      messages.compactMap { index in
        let link = trace.links[index]
        return trace.isClient(link.from)
          ? index : trace.isClient(link.to) ? trace.calls.request(of: index) : nil
      })
  }

  private func findMarks(_ cone: CausalCone?, thinsLogs: Bool) -> [Int] {
    if let routeReason {
      omit(trace.logLineCount, .logLine, routeReason)
      return []
    }
    let busyTimes = filter.isNarrow ? busyTimes : nil
    let start = trace.events.partitioningIndex { $0.time >= window.lowerBound }
    let end = trace.events.partitioningIndex { $0.time > window.upperBound }
    let recorded = (start..<end).filter { trace.recordMark(at: $0) != nil && admits(trace.events[$0].lane) }
    let inside = (start..<end).filter { index in
      let event = trace.events[index]
      return event.kind == .log && event.subject < trace.logLineCount && admits(event.lane)
        && cone?.contains(event: index) ?? true
        && busyTimes.map { times in
          // In real time a line comes a little after its cause, or before its effect.
          let own = times[event.lane] ?? []
          let next = own.partitioningIndex { $0 >= event.time - Self.logDelay }
          return next < own.count && own[next] <= event.time + Self.logDelay
        } ?? true
    }
    omit(trace.logLineCount - inside.count, .logLine, "outside the range shown")
    var kept = inside
    if moment != nil {
      kept.removeAll { trace.recording.marks[trace.events[$0].subject].text.lowercased().contains("role=") }
      omit(inside.count - kept.count, .logLine, "drawn as Raft states")
    }
    if thinsLogs { kept = content.withoutChatter(kept, of: trace.recording.nodeNoun) }
    omit(kept.count - filter.limit, .logLine, limitReason)
    func limited(_ all: [Int]) -> [Int] {
      Array(filter.keepsEnd ? all.suffix(filter.limit) : all.prefix(filter.limit))
    }
    let entries = filter.isNarrow ? scene?.marks ?? [] : limited(recorded)
    return entries.isEmpty ? limited(kept) : (limited(kept) + entries).sorted()
  }

  /// By lane: the times at which it sends or receives a message drawn, in order.
  var busyTimes: [Int: [Instant]] {
    let events = messages.flatMap(trace.events(of:)).sorted().map { trace.events[$0] }
    return Dictionary(grouping: events, by: \.lane).mapValues { $0.map(\.time) }
  }

  /// The longest time between a message of a proof and a log line that is shown with it.
  private static let logDelay = Duration.milliseconds(1)
  /// The number of nodes that fit side by side.
  private static let fewNodes = 8

  /// The lanes of the nodes that are drawn even if they do nothing.
  private var idleLanes: [Int] {
    let nodes: [String] = trace.recording.nodes
    var lanes: [Int] = filter.nodes.compactMap { nodes.firstIndex(of: $0) }
    // A node that fails by itself may have sent nothing. Faults of services that sent nothing matter too.
    let isEmpty: Bool = messages.isEmpty && marks.isEmpty && operations.isEmpty
    if isEmpty && showsAbort || !trace.recordMarks.isEmpty && nodes.count <= Self.fewNodes {
      lanes += nodes.indices.filter(admits)
    }
    if let moment {
      let cluster = trace.recording.raft.clusterNodes
      lanes += cluster.filter { admits($0) && (cluster.count <= Self.fewNodes || $0 == moment.node) }
    }
    return lanes
  }
}
