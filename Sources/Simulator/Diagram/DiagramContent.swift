import EddyNetwork
import EddyRecords
package import EddyTiming

/// The part of a timeline that a Lamport diagram shows, and what it omits.
package struct DiagramContent {
  /// A number of messages, operations or log lines that the picture omits, and why.
  package struct Omission: Hashable, Sendable, CustomStringConvertible {
    package enum Subject: String, Sendable {
      case message
      case operation
      case logLine = "log line"
    }

    package var count: Int
    package var subject: Subject
    /// The reason, worded to follow the count and the noun.
    package var reason: String

    package var description: String { "\(count.counted(subject.rawValue)) \(reason)" }
  }

  /// More messages, operations or log lines are neither readable nor fast in a browser.
  package static let defaultLimit: Int = 1000
  /// The number of log lines that hide nothing.
  private static let fewMarks: Int = 8

  let timeline: Timeline
  /// The indices of the messages drawn, in the order of their sends.
  package var messages: [Int] = []
  /// The indices in the history of the invocations drawn.
  package var operations: [Int] = []
  /// The indices of the events of the log lines and labels drawn.
  package var marks: [Int] = []
  /// The indices of the lanes drawn, from left to right.
  package private(set) var lanes: [Int] = []
  package var window: ClosedRange<Instant> = .zero ... .zero
  package private(set) var omissions: [Omission] = []

  /// The invocations of the operations that the diagram is about, and that of the wrong answer among them.
  package var cited: Set<Int> = []
  package var wrongAnswer: Int?
  /// Nil for a title that counts what is shown.
  package var title: String?
  /// Sentences below the title.
  package var notes: [String] = []
  /// When and why the run was aborted, if that is in the window.
  package var abort: (time: Instant, label: String)?

  /// A diagram that shows nothing yet.
  package init(_ timeline: Timeline) { self.timeline = timeline }

  /// Everything after the setup, up to ``defaultLimit``.
  package init(allOf timeline: Timeline) {
    self.init(timeline)
    let sent: [Int] = timeline.messages.indices.filter { !timeline.isSetup($0) }
    omit(timeline.messages.count - sent.count, .message, "before the workload started")
    messages = first(sent, limit: Self.defaultLimit)
    let isCut: Bool = messages.count < sent.count
    let last: Int? = isCut ? messages.flatMap(timeline.events(of:)).max() : timeline.events.indices.last
    window = .zero...(last.map { timeline.events[$0].time } ?? .zero)
    let shown: [Int] = timeline.events.indices.filter { window.contains(timeline.events[$0].time) }
    let invocations: [Int] = shown.map { timeline.events[$0] }.filter { $0.kind == .invoke }.map(\.subject)
    omit(timeline.history.invocationCount - invocations.count, .operation, "outside the range shown")
    operations = first(invocations, .operation)
    let lines: [Int] = shown.filter { timeline.events[$0].kind == .log }
    omit(timeline.logLineCount - lines.count, .logLine, "outside the range shown")
    marks = first(withoutChatter(lines, of: "node"), .logLine)
    placeLanes()
  }

  /// The first of these messages. Notes when the others begin.
  package mutating func first(_ candidates: [Int], limit: Int) -> [Int] {
    guard candidates.count > limit else { return candidates }
    let start: Instant = timeline.messages[candidates[limit]].sent
    omit(candidates.count - limit, .message, "sent from \(start.clock) on, \(Self.reason(forLimit: limit))")
    return Array(candidates[..<limit])
  }

  private mutating func first(_ candidates: [Int], _ subject: Omission.Subject) -> [Int] {
    omit(candidates.count - Self.defaultLimit, subject, Self.reason(forLimit: Self.defaultLimit))
    return Array(candidates.prefix(Self.defaultLimit))
  }

  package static func reason(forLimit limit: Int) -> String { "because at most \(limit.grouped) are drawn" }

  /// Notes that items are not shown. Does nothing unless the count is positive.
  package mutating func omit(_ count: Int, _ subject: Omission.Subject, _ reason: String) {
    if count > 0 { omissions.append(Omission(count: count, subject: subject, reason: reason)) }
  }

  /// These log lines, without those of talkative nodes if they would hide the ``messages``.
  ///
  /// - Parameter noun: The word for a node.
  package mutating func withoutChatter(_ lines: [Int], of noun: String) -> [Int] {
    guard lines.count > max(Self.fewMarks, messages.count / 4) else { return lines }
    let kept: [Int] = lines.filter { !timeline.chatter[timeline.events[$0].subject] }
    omit(lines.count - kept.count, .logLine, "from \(noun)s with verbose logs")
    return kept
  }

  /// Sets ``lanes`` to those in use and these others: the setup, each node with its clients on its left, then the
  /// services.
  package mutating func placeLanes(including others: [Int] = []) {
    let used: [Int] =
      messages.flatMap { [timeline.links[$0].from, timeline.links[$0].to] }
      + marks.map { timeline.events[$0].lane } + operations.compactMap(timeline.lane(ofEntry:)) + others
    var indices: [String: Int] = [:]
    for (index, name) in timeline.nodes.enumerated() { indices[name] = index }
    let all: [Timeline.Lane] = timeline.lanes
    func key(_ lane: Int) -> (Int, Int, Int) {
      let index: Int = all[lane].node.flatMap { indices[$0] } ?? .max
      return switch all[lane].role {
      case .setup: (-1, 0, lane)
      case .client: (index, 0, lane)
      case .node: (index, 1, lane)
      case .service: (.max, 2, lane)
      }
    }
    lanes = used.uniqued().sorted { key($0) < key($1) }
  }
}
