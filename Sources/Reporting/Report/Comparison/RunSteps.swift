import EddyHistory
import EddyNetwork
import EddyTiming

/// Something that happens in a run.
struct Step: Equatable, Sendable {
  enum Kind: Equatable, Sendable {
    case sent, received
    case dropped(Journal.DropReason)
    case entry
    /// An entry of the record.
    case mark

    /// The order of steps of one message at one instant.
    var rank: Int {
      switch self {
      case .sent: 0
      case .received: 1
      case .dropped: 2
      case .entry: 3
      case .mark: 4
      }
    }
  }

  let time: Instant
  let kind: Kind
  /// The message's number, or the entry's index.
  let number: Int
  /// The index of the message in the recording, or the entry's index.
  let index: Int

  static func == (a: Step, b: Step) -> Bool { (a.time, a.number) == (b.time, b.number) && a.kind == b.kind }

  /// Steps are sorted by this.
  var place: (Instant, Int, Int, Int) { (time, max(0, kind.rank - 2), number, kind.rank) }
}

/// The steps of a run: the sends, deliveries and losses of its messages and the entries of its history, in the order of
/// time.
///
/// At one instant messages come first, in the order of sending, because entries follow from them. Steps of two runs are
/// the same if time, number and content are.
struct RunSteps {
  private let recording: Recording
  /// The numbers of the messages that the run was told to deliver later.
  private let delayed: [ClosedRange<Int>]
  private let marks: [RecordMark]
  private(set) var all: [Step] = []

  /// - Complexity: O(n log n) in the messages and entries.
  init(_ recording: Recording, delayed: [ClosedRange<Int>]) {
    self.recording = recording
    self.delayed = delayed
    marks = recording.recordMarks
    all = marks.enumerated().map { Step(time: $1.time, kind: .mark, number: $0, index: $0) }
    for (index, message) in recording.messages.enumerated() {
      all.append(Step(time: message.sent, kind: .sent, number: message.id, index: index))
      for time in message.received {
        all.append(Step(time: time, kind: .received, number: message.id, index: index))
      }
      for drop in message.dropped {
        all.append(Step(time: drop.time, kind: .dropped(drop.reason), number: message.id, index: index))
      }
    }
    for entry in recording.history {
      all.append(Step(time: entry.time, kind: .entry, number: entry.index, index: entry.index))
    }
    all.sort { $0.place < $1.place }
  }

  /// The step at an index; nil if the run ends before.
  func step(_ index: Int) -> Step? { index < all.count ? all[index] : nil }

  func isSame(_ place: Int, as other: RunSteps) -> Bool {
    let (mine, its) = (all[place], other.all[place])
    guard mine == its else { return false }
    switch mine.kind {
    case .sent: return recording.messages[mine.index].line == other.recording.messages[its.index].line
    case .received, .dropped: return true
    case .mark: return words(mine) == other.words(its)
    case .entry:
      return recording.history[mine.index].isSame(
        as: other.recording.history[its.index])
    }
  }

  /// This run's side of a difference.
  ///
  /// - Parameters:
  ///   - next: Its first step that is not one of the other run.
  ///   - other: The first step of the other run that is not one of this run.
  func side(_ next: Step?, other: Step?) -> RunDifference.Side {
    if let other, let next, other.place < next.place, let delay = delay(of: other) {
      return RunDifference.Side(next: delay, time: other.time)
    }
    return RunDifference.Side(next: next.map(words), time: next?.time)
  }

  /// A clause on a message that arrives at this step of another run, but is still on its way in this run; nil for any
  /// other step. That it is late is the difference: this run's next step may have nothing to do with it.
  private func delay(of step: Step) -> String? {
    guard step.kind == .received, let message = recording.messages.first(where: { $0.id == step.number })
    else { return nil }
    let arrival = message.received.first { $0 > step.time }.map { "it arrives at \($0.clock)" }
    let loss = message.dropped.first { $0.time > step.time }.map { "it is dropped at \($0.time.clock)" }
    guard let end = arrival ?? loss else { return nil }
    let reason = delayed.contains { $0.contains(step.number) } ? "delayed by --delay" : "late"
    return "\(step.time.clock), \(route(message)) is \(reason): \(end)"
  }
}

// MARK: - In words

extension RunSteps {
  /// A step as a clause, with its time.
  func words(_ step: Step) -> String {
    if step.kind == .mark {
      let mark = marks[step.index]
      return "\(step.time.clock), in \(recording.nodes[mark.node].visible(limit: 60)): \(mark.label)"
    }
    guard step.kind != .entry else {
      return "\(step.time.clock), \(recording.history[step.index].clause)"
    }
    let message = recording.messages[step.index]
    let (source, destination) = (message.source.visible(limit: 60), message.destination.visible(limit: 60))
    let text =
      switch step.kind {
      case .sent: "\(source) sends \(destination) \(name(message)): \(body(message))"
      case .dropped(let reason): "\(route(message)) is dropped (\(reason.words))"
      default: "\(destination) receives \(name(message)) from \(source)"
      }
    return "\(step.time.clock), \(text)"
  }

  /// Such as "gossip (message 17)".
  private func name(_ message: MessageRecord) -> String {
    "\(message.type.visible(limit: 60)) (message \(message.id))"
  }

  /// Such as "gossip (message 17) from n0 to n1".
  private func route(_ message: MessageRecord) -> String {
    "\(name(message)) from \(message.source.visible(limit: 60)) to \(message.destination.visible(limit: 60))"
  }

  private func body(_ message: MessageRecord) -> String {
    String(decoding: message.line, as: UTF8.self).visible(limit: 120)
  }
}
