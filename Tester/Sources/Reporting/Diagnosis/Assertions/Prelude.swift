import EddyHistory
import EddyTiming
package import EddyVerdicts

/// What programs said and which commands ran before an assertion, a command or a service failed.
package final class Prelude {
  let failure: RecordMark
  /// The latest events, reached assertions and other failures, one of each name, in the order of time.
  let events: [RecordMark]
  /// Of each name, the start of the latest other command that was still running, and of the latest that had ended.
  let beside: [RecordMark]
  let before: [RecordMark]
  /// By name: the number of commands that had ended.
  private var counts: [String: Int] = [:]
  private let recording: Recording

  /// The maximum number of events, and of the commands of each sort.
  private static let limit = (events: 3, commands: 4)

  /// Nil if the sighting has no instant. O(marks).
  ///
  /// - Parameter marks: Those of the recording's record.
  package init?(_ sighting: Anomaly.Sighting, _ marks: [RecordMark], _ recording: Recording) {
    guard let place = marks.lastIndex(where: { $0.entry == sighting }) else { return nil }
    let (failure, record) = (marks[place], recording.testRecord)
    var (events, beside, before) = ([RecordMark](), [RecordMark](), [RecordMark]())
    var (told, ended, counts) = (Set([failure.label]), Set<Int>(), [String: Int]())
    for mark in marks[..<place].reversed() where mark.style != .hold {
      guard case .command(let index) = mark.entry else {
        if events.count < Self.limit.events, Self.isNews(mark, record), told.insert(mark.label).inserted {
          events.append(mark)
        }
        continue
      }
      guard index != failure.command else { continue }
      let name = record.commands[index].name
      if mark.style != .start {
        ended.insert(index)
        counts[name, default: 0] += 1
      } else if ended.contains(index) {
        if told.insert("before \(name)").inserted { before.append(mark) }
      } else if told.insert("beside \(name)").inserted {
        beside.append(mark)
      }
    }
    (self.failure, self.recording, self.counts, self.events) = (failure, recording, counts, events.reversed())
    self.beside = Array(beside.prefix(Self.limit.commands))
    self.before = Array(before.prefix(Self.limit.commands))
  }

  /// Whether a mark tells that something happened, and not only that all was as it must be.
  private static func isNews(_ mark: RecordMark, _ record: TestRecord) -> Bool {
    // A service that has done its part of the set-up is no news.
    guard case .observation(let index) = mark.entry else {
      return mark.time >= .zero || mark.style == .failed
    }
    switch record.observations[index].kind {
    case .event(let name, _): return !name.hasPrefix("antithesis_") && !name.hasPrefix("eddy_")
    case .assertion(let assertion):
      return assertion.fails || mark.style == .passed && [.reachable, .sometimes].contains(assertion.kind)
    }
  }

  /// The entries that the sentences name, with the failure and its command.
  package var entries: Set<Anomaly.Sighting> {
    Set(
      ([failure] + events + beside + before).map(\.entry)
        + [failure.command].compactMap { $0.map { .command($0) } })
  }

  /// A sentence on each of ``events``.
  var eventSentences: [(time: Instant, text: String)] {
    events.map { mark in
      let service = recording.nodes[mark.node]
      var what = "in \(service), \(mark.label)"
      if case .observation(let index) = mark.entry {
        switch recording.testRecord.observations[index].kind {
        case .event: what = "\(service) emitted the event \"\(mark.label)\""
        case .assertion(let assertion):
          let name = "\"\(assertion.message.visible(limit: 120))\""
          what =
            [.reachable, .unreachable].contains(assertion.kind)
            ? "\(service) reached \(name)" : "\(name) was \(!assertion.fails) in \(service)"
        }
      }
      return (mark.time, "At \(mark.time.seconds), \(what) (\(mark.entry.reference)).")
    }
  }

  /// Sentences on ``before`` and ``beside``.
  var commandSentences: [String] {
    func list(_ marks: [RecordMark], _ words: (CommandRun) -> String) -> String {
      marks.compactMap { mark in
        mark.command.map { recording.testRecord.commands[$0] }.map {
          "\($0.name.visible(limit: 80)) \(words($0)) (\(mark.entry.reference))"
        }
      }.joined(separator: "; ")
    }
    let earlier = list(before) { run in
      let count = counts[run.name] ?? 1
      return
        "\(count > 1 ? "\(count.grouped) times, most recently " : "")from \(run.start.seconds) to \(run.end.seconds)"
    }
    let running = list(beside) { "since \($0.start.seconds)" }
    return (before.isEmpty ? [] : ["Earlier test commands: \(earlier)."])
      + (beside.isEmpty ? [] : ["Test commands still running: \(running)."])
  }
}
