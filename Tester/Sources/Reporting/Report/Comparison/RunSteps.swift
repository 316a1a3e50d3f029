import EddyHistory
import EddyNetwork
import EddyTiming

/// Something that happens in a run.
struct Step: Sendable {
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

  /// Steps are sorted by this.
  var place: (Instant, Int, Int, Int) { (time, max(0, kind.rank - 2), number, kind.rank) }
}

/// The steps of a run: the sends, deliveries and losses of its messages and the entries of its history, in the order of
/// time.
///
/// At one instant messages come first, in the order of sending, because entries follow from them. Steps of two runs are
/// the same if time, number and content are.
final class RunSteps {
  private let recording: Recording
  /// The numbers of the messages that the run was told to deliver later.
  private let delayed: [ClosedRange<Int>]
  private let marks: [RecordMark]
  private(set) var all: [Step] = []

  /// - Complexity: O(n log n) in the messages and entries.
  init(_ recording: Recording, delayed: [ClosedRange<Int>]) {
    self.recording = recording
    self.delayed = delayed
    // Earlier versions did not record holds.
    marks = recording.recordMarks.filter { $0.style != .hold }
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
  private func step(_ index: Int) -> Step? { index < all.count ? all[index] : nil }

  func isSame(_ place: Int, as other: RunSteps, lead: Int) -> Bool {
    let (mine, its) = (all[place], other.all[place])
    guard mine.number == its.number, mine.kind == its.kind,
      RunDifference.isSame(mine.time, its.time, lead: lead)
    else { return false }
    switch mine.kind {
    case .sent: return recording.messages[mine.index].line == other.recording.messages[its.index].line
    case .received, .dropped: return true
    case .mark: return clause(mine) == other.clause(its)
    case .entry:
      return recording.history[mine.index].isSame(
        as: other.recording.history[its.index])
    }
  }

  /// This run's side of a difference from another run, at the first place where their steps differ.
  func side(_ place: Int, beside other: RunSteps) -> RunDifference.Side {
    guard let next = step(place) else { return RunDifference.Side(next: nil, time: nil) }
    let its: Step? = other.step(place)
    if let its, its.place < next.place, let delay = delay(of: its) {
      return RunDifference.Side(next: delay, time: its.time)
    }
    let text: String = clause(next, beside: its?.kind == next.kind ? its : nil, of: other)
    return RunDifference.Side(next: "\(next.time.clock(beside: its?.time)), \(text)", time: next.time)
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
  func words(_ step: Step) -> String { "\(step.time.clock), \(clause(step))" }

  /// - Parameter its: A step of the same kind in the run `other`. Long content is cut around its difference from that step.
  private func clause(_ step: Step, beside its: Step? = nil, of other: RunSteps? = nil) -> String {
    if step.kind == .mark {
      let mark = marks[step.index]
      return "in \(recording.nodes[mark.node].visible(limit: 60)): \(mark.label)"
    }
    guard step.kind != .entry else {
      return recording.history[step.index].clause(beside: its.flatMap { other?.recording.history[$0.index] })
    }
    let message = recording.messages[step.index]
    let (source, destination) = (message.source.visible(limit: 60), message.destination.visible(limit: 60))
    let content: String = body(step).visible(limit: 120, beside: its.flatMap { other?.body($0) })
    return switch step.kind {
    case .sent: "\(source) sends \(destination) \(name(message)): \(content)"
    case .dropped(let reason): "\(route(message)) is dropped (\(reason.words))"
    default: "\(destination) receives \(name(message)) from \(source)"
    }
  }

  /// Such as "gossip (message 17)".
  private func name(_ message: MessageRecord) -> String {
    "\(message.type.visible(limit: 60)) (message \(message.id))"
  }

  /// Such as "gossip (message 17) from n0 to n1".
  private func route(_ message: MessageRecord) -> String {
    "\(name(message)) from \(message.source.visible(limit: 60)) to \(message.destination.visible(limit: 60))"
  }

  private func body(_ step: Step) -> String {
    String(decoding: recording.messages[step.index].line, as: UTF8.self)
  }
}
