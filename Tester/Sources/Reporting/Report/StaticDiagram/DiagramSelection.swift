import EddyHistory
import EddyNetwork
import EddyRaftLab
import EddyTiming
import EddyTraffic
import EddyVerdicts
import EddyWire

/// The part of a trace that a diagram shows, and what it omits.
final class DiagramSelection {
  /// The indices of the messages drawn, in the order of their sends.
  private(set) var messages: [Int] = []
  /// The indices in the history of the invocations drawn.
  private(set) var operations: [Int] = []
  /// The indices of the events of the log lines drawn.
  private(set) var marks: [Int] = []
  /// The indices of the lanes drawn, from left to right.
  private(set) var lanes: [Int] = []
  /// The time shown: that of the filter, else from the first to the last event drawn.
  private(set) var window: ClosedRange<Instant> = .zero ... .zero
  private(set) var omissions: [LamportDiagram.Omission] = []

  /// The indices in the history of the invocations of the operations that the filter is around.
  let cited: Set<Int>
  /// That of the wrong answer; nil if the operations prove nothing.
  let wrongAnswer: Int?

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
    cited = Set(invocations)
    wrongAnswer = filter.isProof ? invocations.first : nil
    var cone: CausalCone?
    if let scene, filter.isNarrow {
      essential = scene.messages.union(filter.messages.compactMap(trace.recording.index(ofMessage:)))
      messages = nearest(matchingMessages(named: essential), in: nil)
    } else if let moment = filter.moment, filter.isNarrow {
      let named = filter.messages.compactMap(trace.recording.index(ofMessage:))
      essential = RaftTraffic(trace).messages(leadingTo: moment)
        .union(Self.messages(of: invocations.uniqued(), and: named, trace))
      messages = nearest(matchingMessages(named: essential), in: nil)
    } else if filter.around.isEmpty {
      messages = withinLimit(matchingMessages(named: []))
    } else {
      let named = filter.messages.compactMap(trace.recording.index(ofMessage:))
      essential = value == nil ? Self.messages(of: invocations.uniqued(), and: named, trace) : Set(named)
      cone = filter.isNarrow ? nil : CausalCone(trace, around: filter.around, messages: named)
      messages = nearest(matchingMessages(named: Set(named)), in: cone)
    }
    window = findWindow()
    operations = findOperations()
    marks = findMarks(cone, thinsLogs: thinsLogs)
    lanes = findLanes()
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
        (message.end < earliest || isSetup(index)) && (filter.from != nil || !named.contains(index))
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

  /// Whether a message belongs to setup, which in virtual time may end at the instant when operations begin.
  private func isSetup(_ index: Int) -> Bool {
    let (link, message) = (trace.links[index], trace.recording.messages[index])
    return message.sent <= .zero && earliest >= .zero && !trace.recording.history.isEmpty
      && (trace.lanes[link.from].role == .setup || trace.lanes[link.to].role == .setup)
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
    omit(rest, .message, "sent from \(messages[candidates[filter.limit]].sent.clock) on, \(limitReason)")
    return Array(candidates[..<filter.limit])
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

  private var limitReason: String { "because at most \(filter.limit.grouped) are drawn" }

  private func omit(_ count: Int, _ subject: LamportDiagram.Omission.Subject, _ reason: String) {
    if count > 0 { omissions.append(.init(count: count, subject: subject, reason: reason)) }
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
    if thinsLogs, case let count = kept.count, count > max(Self.fewMarks, messages.count / 4) {
      kept.removeAll { trace.chatter[trace.events[$0].subject] }
      omit(count - kept.count, .logLine, "from \(trace.recording.nodeNoun)s with verbose logs")
    }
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
  /// The number of log lines that hide nothing.
  private static let fewMarks = 8
  /// The number of nodes that fit side by side.
  private static let fewNodes = 8

  /// The lanes used: setup, each node with its clients on its left, then the services.
  private func findLanes() -> [Int] {
    var isUsed = Array(repeating: false, count: trace.lanes.count)
    for index in messages {
      isUsed[trace.links[index].from] = true
      isUsed[trace.links[index].to] = true
    }
    for index in marks { isUsed[trace.events[index].lane] = true }
    for index in operations {
      if let lane = trace.lane(ofEntry: index) { isUsed[lane] = true }
    }
    // A node that fails by itself may have sent nothing.
    if !isUsed.contains(true), showsAbort {
      for lane in trace.recording.nodes.indices where admits(lane) { isUsed[lane] = true }
    }
    // Faults of services that sent nothing matter too.
    if !trace.recordMarks.isEmpty, trace.recording.nodes.count <= Self.fewNodes {
      for lane in trace.recording.nodes.indices where admits(lane) { isUsed[lane] = true }
    }
    if let moment {
      let cluster = trace.recording.raft.clusterNodes
      for lane in cluster where admits(lane) && (cluster.count <= Self.fewNodes || lane == moment.node) {
        isUsed[lane] = true
      }
    }
    for name in filter.nodes {
      if let lane = trace.recording.nodes.firstIndex(of: name) { isUsed[lane] = true }
    }
    var indices: [String: Int] = [:]
    for (index, name) in trace.recording.nodes.enumerated() { indices[name] = index }
    func key(_ lane: Int) -> (Int, Int, Int) {
      let index = trace.lanes[lane].node.flatMap { indices[$0] } ?? .max
      return switch trace.lanes[lane].role {
      case .setup: (-1, 0, lane)
      case .client: (index, 0, lane)
      case .node: (index, 1, lane)
      case .service: (.max, 2, lane)
      }
    }
    return trace.lanes.indices.filter { isUsed[$0] }.sorted { key($0) < key($1) }
  }
}
