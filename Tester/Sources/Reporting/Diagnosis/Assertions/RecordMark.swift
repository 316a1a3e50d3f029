import EddyHistory
package import EddyTiming
package import EddyVerdicts
import EddyWire

/// An entry of a run's record at one instant of a node: an assertion, an event, or the start or the end of a command.
package struct RecordMark {
  package enum Style: String, CaseIterable {
    case start, passed, failed, killed, event, hold

    /// Its meaning, for a legend.
    package var words: String {
      switch self {
      case .start: "test command started"
      case .passed: "passed or reached"
      case .failed: "failed"
      case .killed: "killed (not a failure)"
      case .event: "event"
      case .hold: "hold (the suite's clock is stopped)"
      }
    }
  }

  package let entry: Anomaly.Sighting
  package let time: Instant
  package let node: Int
  package let style: Style
  /// What happened, in a few words.
  package let label: String
  /// The index of the command that it belongs to.
  package let command: Int?

  /// Whether it is the start or the end of a command.
  package var isOfSpan: Bool { if case .command = entry { style != .hold } else { false } }
}

extension RecordMark {
  /// Nil for an entry of a catalogue.
  fileprivate init?(_ observation: Observation, _ index: Int) {
    let style: Style
    var label: String
    switch observation.kind {
    case .event("antithesis_setup", _): (style, label) = (.event, "setup")
    case .event(let name, _): (style, label) = (.event, observation.action ?? name)
    case .assertion(let assertion):
      guard let condition = assertion.condition else { return nil }
      style = assertion.fails ? .failed : condition ? .passed : .event
      let word = [.reachable, .unreachable].contains(assertion.kind) ? "reached" : "\(condition)"
      label = "\(word): \(assertion.message)"
    }
    label = label.visible(limit: 120)
    self.init(
      entry: .observation(index), time: observation.time, node: observation.node, style: style, label: label,
      command: observation.command)
  }

  /// The start and the end of a pass's hold.
  fileprivate static func hold(of run: CommandRun, _ index: Int) -> [RecordMark] {
    guard let hold = run.hold else { return [] }
    let length: Duration = hold.upperBound - hold.lowerBound
    let marks: [(Instant, String)] = [
      (hold.lowerBound, "Eddy holds the suite for \(length.short)"), (hold.upperBound, "the hold ends"),
    ]
    return marks.filter { $0.0 <= run.end }.map {
      RecordMark(entry: .command(index), time: $0, node: run.node, style: .hold, label: $1, command: index)
    }
  }

  fileprivate init(endOf run: CommandRun, _ entry: Anomaly.Sighting, command: Int?) {
    self.init(
      entry: entry, time: max(run.start, run.end), node: run.node,
      style: run.failsRun ? .failed : run.ending == .exited(code: 0) ? .passed : .killed,
      label: "\(run.name.visible(limit: 80)) \(run.outcome)", command: command)
  }
}

extension CommandRun {
  /// How it has ended, such as `was killed`.
  package var outcome: String {
    switch ending {
    case .killed: "was killed"
    case .restarted(let code): "exited with code \(code) and was restarted"
    case .optional(let code): "exited with code \(code)"
    default: failure?.firstUnquotedLine.visible(limit: 200) ?? "finished"
    }
  }
}

extension Anomaly.Sighting: Hashable {
  /// The words by which accounts name it; the HTML report makes them a link if they stand in parentheses.
  var reference: String {
    switch self {
    case .observation(let index): "event \(index)"
    case .command(let index): "command \(index)"
    // "exit 1" would read like an exit code.
    case .endedService(let index): "record \(index)"
    }
  }

  /// Its name in the address of a page.
  package var anchor: String {
    if case .endedService(let index) = self { return "exit-\(index)" }
    return reference.replacing(" ", with: "-")
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(reference) }
}

extension Recording {
  /// Whether the record has instants. One that is read from a file of lines has none.
  private var isRecordTimed: Bool {
    !messages.isEmpty || !marks.isEmpty || !testRecord.commands.isEmpty || !testRecord.endedServices.isEmpty
      || testRecord.observations.contains { $0.time != .zero }
  }

  /// The marks of the record, in the order of time. O(n log n).
  package var recordMarks: [RecordMark] {
    guard !testRecord.isEmpty, isRecordTimed else { return [] }
    let commands = testRecord.commands.enumerated()
    let starts = commands.map { index, run in
      RecordMark(
        entry: .command(index), time: run.start, node: run.node, style: .start,
        label: "\(run.name.visible(limit: 80)) starts", command: index)
    }
    let said = testRecord.observations.enumerated().compactMap { RecordMark($0.element, $0.offset) }
    let holds: [RecordMark] = commands.flatMap { RecordMark.hold(of: $0.element, $0.offset) }
    let ends = commands.map { RecordMark(endOf: $0.element, .command($0.offset), command: $0.offset) }
    let exits = testRecord.endedServices.enumerated().map {
      RecordMark(endOf: $0.element, .endedService($0.offset), command: nil)
    }
    // At one instant a command ends before a later one starts. The sort is stable.
    return (starts + said + holds + ends + exits).filter { nodes.indices.contains($0.node) }
      .sorted { ($0.time, $0.command ?? -1) < ($1.time, $1.command ?? -1) }
  }

  /// The entry of the record that failed first; nil if none has.
  package var firstFailure: Anomaly.Sighting? { recordMarks.first { $0.style == .failed }?.entry }

  /// Lines on a mark: what a program has said with it, or the times and the last output of a command.
  package func details(of mark: RecordMark) -> [String] {
    func lines(_ run: CommandRun) -> [String] {
      let output = run.quote.suffix(12)
      return [
        "from \(run.start.seconds) to \(run.end.seconds), \((run.end - run.start).short); it \(run.outcome)"
      ]
        + (output.isEmpty ? [] : ["last output:"] + output.map { "  " + $0.visible(limit: 300) })
    }
    switch mark.entry {
    case .command where mark.style == .hold:
      return [
        "Eddy stops the suite's clock after the fault, so that the services can recover before a test times out."
      ]
    case .command(let index): return lines(testRecord.commands[index])
    case .endedService(let index): return lines(testRecord.endedServices[index])
    case .observation(let index):
      let observation = testRecord.observations[index]
      let rest =
        observation.count > 1 ? ["Not shown: \((observation.count - 1).counted("more occurrence"))."] : []
      switch observation.kind {
      case .event(_, let value): return [value.description] + rest
      case .assertion(let assertion):
        let place = assertion.file.isEmpty ? "" : ", \(assertion.file):\(assertion.line)"
        return [assertion.kind.rawValue + place] + [assertion.details?.description].compactMap(\.self) + rest
      }
    }
  }
}
