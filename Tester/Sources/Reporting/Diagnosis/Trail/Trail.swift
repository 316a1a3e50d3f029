import EddyHistory
import EddyNetwork
import EddyTiming
import EddyTraffic
import EddyVerdicts
import EddyWire

/// Where a run has recorded a value: in messages, in disk writes that a power loss discarded, and in logs.
struct Trail {
  struct Step {
    let time: Instant
    /// What happened, without the time and the number of the message.
    let words: String
    /// The `id`s of its messages. The first one contains the value.
    var messages: [Int] = []
    /// A sentence that follows it.
    var remark: String?
  }

  let value: LostValue
  /// In the order of time.
  private(set) var steps: [Step] = []

  private static let stepLimit: Int = 6

  /// - Parameters:
  ///   - carriers: Maelstrom messages with the value.
  ///   - mentions: The traffic of sockets with the value.
  ///   - log: The lines to search.
  init(
    of value: LostValue, in recording: Recording, carriers: [MessageRecord] = [], mentions: [Mention],
    log: [LogLine]
  ) {
    self.value = value
    steps = carriers.map { Step($0, recording) } + mentions.map { Step($0, recording) }
    for file in LostFile.all(in: recording.disks, of: recording.nodes, during: value.span, seeking: [value]) {
      guard let change = file.changeWithValue else { continue }
      let words: String = "a power loss on \(file.disk.name) discarded it from \(change.file.quotedFileName)"
      steps.append(Step(time: file.loss.time, words: words))
    }
    let token: Token = Token(value.text)
    if value.isDistinctive,
      let line = log.last(where: { value.span.contains($0.time) && token.occurs(in: Array($0.text.utf8)) })
    {
      steps.append(Step(time: line.time, words: "\(recording.nodes[line.node]) logged \(line.text.asCode)"))
    }
    steps = steps.indices.sorted { (steps[$0].time, $0) < (steps[$1].time, $1) }.map { steps[$0] }
  }

  /// The trails of the values that can be recognized in the traffic of sockets, as far as they have steps.
  static func all(of values: [LostValue], in recording: Recording) -> [Trail] {
    let values: [LostValue] = values.filter(\.isDistinctive)
    guard !values.isEmpty else { return [] }
    let search: MentionSearch = MentionSearch(for: values.map { Token($0.text) }, in: recording.messages)
    let isOfTest: (LogLine) -> Bool = LogComparison.testOutput(in: recording)
    let log: [LogLine] = recording.marks.filter { !isOfTest($0) }
    return values.enumerated().compactMap { (index: Int, value: LostValue) -> Trail? in
      let mentions: [Mention] = search.mentions(ofToken: index).filter {
        value.span.contains($0.message.sent)
      }
      // A year, a port or a size is in the traffic without being part of a command.
      let isID: Bool =
        value.text.isLongID || mentions.contains { $0.command.contains(value.text) }
        || Int(value.text) == nil && !mentions.isEmpty
      let trail: Trail = Trail(of: value, in: recording, mentions: mentions, log: log)
      return isID && !trail.steps.isEmpty ? trail : nil
    }
  }

  /// How close it comes to an instant.
  func distance(to time: Instant) -> Duration {
    steps.map { max($0.time - time, time - $0.time) }.min() ?? .zero
  }

  /// The last steps, including the last ones before a fault. Of a step that is repeated, as by polling, two remain.
  func account(around fault: Instant? = nil) -> AnomalyExplanation {
    let groups: [String: [Int]] = Dictionary(grouping: steps.indices) { steps[$0].words }
    let distinct: [Int] = steps.indices.filter {
      groups[steps[$0].words]?.first == $0 || groups[steps[$0].words]?.last == $0
    }
    let early: [Int] = distinct.filter { index in fault.map { steps[index].time <= $0 } ?? false }.suffix(2)
    let shown: [Step] = (early + distinct.reversed()).uniqued().prefix(Self.stepLimit).sorted().map {
      steps[$0]
    }
    guard !shown.isEmpty else { return AnomalyExplanation() }
    let omitted: String = shown.count < steps.count ? " (\((steps.count - shown.count).grouped) omitted)" : ""
    let lines: [String] = shown.flatMap { (step: Step) -> [String] in
      let reference: String = step.messages.first.map { " (message \($0))" } ?? ""
      return ["At \(step.time.seconds), \(step.words)\(reference).", step.remark].compactMap(\.self)
    }
    return AnomalyExplanation(
      sentences: ["The last steps of \(value.label)\(omitted):"] + lines.uniqued(),
      messages: shown.flatMap(\.messages))
  }
}

extension Trail.Step {
  fileprivate init(_ message: MessageRecord, _ recording: Recording) {
    self.init(message, with: message.type.asCode, isRead: true, recording)
  }

  /// - Parameter isRead: Whether a message that reached the host is known to have reached the program too.
  private init(
    _ message: MessageRecord, with content: String, isRead: Bool, outcome: String = "", _ recording: Recording
  ) {
    if let arrival = message.received.first, isRead {
      self.init(
        time: arrival, words: "\(message.destination) got \(content) from \(message.source)\(outcome)")
    } else {
      let end: String = message.received.isEmpty ? ", but \(recording.fate(ofUndelivered: message))" : outcome
      self.init(
        time: message.sent, words: "\(message.source) sent \(content) to \(message.destination)\(end)")
    }
    messages = [message.id]
  }

  fileprivate init(_ mention: Mention, _ recording: Recording) {
    let content: String =
      mention.isReply ? "it, in the reply to \(mention.command.asCode)," : mention.command.asCode
    let outcome: String =
      mention.answer.map { ", and answered \($0.asCode)" }
      ?? (mention.lacksAnswer ? ", and got no reply" : "")
    self.init(mention.message, with: content, isRead: mention.isAnswered, outcome: outcome, recording)
    messages += [mention.counterpart].compactMap(\.self)
    let caller: String = mention.isReply ? mention.message.destination : mention.message.source
    remark = mention.omittedSetup.map {
      "\(caller) had sent \($0.asCode) on its first connection, but not on this one."
    }
  }
}

extension Recording {
  func fate(ofUndelivered message: MessageRecord) -> String {
    guard let drop = message.dropped.first else { return "it was still in flight at the end" }
    switch drop.reason {
    case .partition: return "a partition dropped it"
    case .down: return "\(message.destination) was down"
    case .request: return "--drop dropped it"
    case .loss:
      // The writes that `reset`, `close` and `cut` discard are recorded as lost too.
      let isCut: Bool = message.isSegment && !history.faults.contains { $0.fault == .loss }
      return isCut ? "a fault discarded it" : "it was lost"
    }
  }
}

extension String {
  /// A program's text, shortened and in backticks.
  var asCode: String { "`\(replacing("`", with: "'").replacing("\t", with: " ").visible(limit: 120))`" }
}
