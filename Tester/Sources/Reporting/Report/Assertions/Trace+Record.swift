import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts

// The marks of a record are events of the kind `log`. They follow the log lines among the marks of a trace's recording.

extension Trace {
  /// The number of marks that are log lines.
  var logLineCount: Int { timeline.logLineCount }

  /// The entry of the record that an event stands for; nil for any other event.
  func recordMark(at event: Int) -> RecordMark? {
    events[event].kind == .log ? recordMark(events[event].subject) : nil
  }

  /// The same for the index of a mark.
  func recordMark(_ mark: Int) -> RecordMark? { mark < logLineCount ? nil : recordMarks[mark - logLineCount] }

  /// The events of some entries of the record, in order. O(events).
  func events(of entries: Set<Anomaly.Sighting>) -> [Int] {
    guard !entries.isEmpty else { return [] }
    return events.indices.filter { recordMark(at: $0).map { entries.contains($0.entry) } ?? false }
  }
}

/// The part of a trace that shows a failed assertion, command or service: what its account names, and the messages with
/// which those nodes were busy then.
struct FailureScene {
  /// The event of the failure.
  let failure: Int
  /// The events of the marks, in order.
  let marks: [Int]
  /// The indices of the messages.
  private(set) var messages: Set<Int> = []

  /// The numbers of messages before the failure, and at each other mark; and how far from it they may be.
  private static let share = (failure: 8, other: 4, reach: Duration.seconds(2))

  /// Nil if the trace does not have the sighting. O(events).
  init?(_ sighting: Anomaly.Sighting, _ trace: Trace) {
    guard let prelude = Prelude(sighting, trace.recordMarks, trace.recording),
      let failure = trace.events(of: [sighting]).last
    else { return nil }
    self.failure = failure
    // A finding of `--suite` names its own messages.
    let commands: [CommandRun] = trace.recording.testRecord.commands
    if case .command(let index) = sighting,
      (commands[index].finding ?? commands[index].suspicion)?.messages.isEmpty == false
    {
      marks = (0..<failure).filter { trace.recordMark(at: $0)?.style == .hold } + [failure]
      return
    }
    marks = trace.events(of: prelude.entries).filter { $0 <= failure }
    for event in marks {
      guard let mark = trace.recordMark(at: event), event == failure || !mark.isOfSpan else { continue }
      let own = trace.events[..<event].reversed().lazy.prefix { mark.time - $0.time <= Self.share.reach }
        .filter { $0.lane == mark.node && ($0.kind == .send || $0.kind == .receive) }
        .map(\.subject).filter { !Recording.isRoutine(trace.recording.messages[$0].type) }
      messages.formUnion(own.prefix(event == failure ? Self.share.failure : Self.share.other))
    }
    guard messages.isEmpty else { return }
    // The failing service was quiet, so the last messages of the run show what happened.
    let sends = trace.events[..<failure].reversed().lazy.filter { $0.kind == .send }.map(\.subject)
    let telling = sends.filter { !Recording.isRoutine(trace.recording.messages[$0].type) }
    messages = Set(telling.prefix(Self.share.failure))
    if messages.isEmpty { messages = Set(sends.prefix(Self.share.failure)) }
  }
}
