import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// A row of the tables of assertions and commands.
struct RecordRow {
  let tally: CheckTally
  /// Its first failure, or else its first success, or else its first entry; nil if it has none with an instant.
  let first: RecordMark?
  /// Of a command: its first run that failed, or else the last one with output.
  let run: CommandRun?

  /// The maximum number of rows of a table.
  static let limit = 500

  /// The rows of the assertions, and of the commands and ended services. Those that failed come first. O(marks).
  static func all(_ report: Report, _ marks: [RecordMark]) -> (assertions: [RecordRow], commands: [RecordRow])
  {
    let (record, nodes) = (report.recording.testRecord, report.recording.nodes)
    func rank(_ mark: RecordMark?) -> Int {
      mark.map { $0.style == .failed ? 0 : $0.style == .passed ? 1 : 2 } ?? 3
    }
    var (firsts, runs) = ([CheckTally.Key: RecordMark](), [CheckTally.Key: CommandRun]())
    for mark in marks where mark.style != .start && mark.style != .hold {
      let (key, run): (CheckTally.Key, CommandRun?)
      switch mark.entry {
      case .observation(let index):
        guard case .assertion(let assertion) = record.observations[index].kind else { continue }
        (key, run) = (
          CheckTally(.init(rawValue: assertion.kind.rawValue) ?? .always, id: assertion.id).key, nil
        )
      case .command(let index):
        run = record.commands[index]
        let own: CheckTally? = record.commands[index].finding.map { CheckTally(.judge, id: $0.name) }
        key = (own ?? CheckTally(.command, id: record.commands[index].title(among: nodes))).key
      case .endedService(let index):
        (key, run) = (CheckTally(.service, id: nodes[mark.node]).key, record.endedServices[index])
      }
      if rank(mark) < rank(firsts[key]) { firsts[key] = mark }
      if let run, runs[key]?.failsRun != true, run.failsRun || !run.output.isEmpty { runs[key] = run }
    }
    let checks = (report.results?.checks ?? []).filter {
      !$0.kind.isGuidance && ($0.kind != .service || $0.count > 0)
    }
    let rows = [CheckTally.Outcome.failed, .passed, .neverSeen].flatMap { outcome in
      checks.filter { $0.outcome == outcome }.map {
        RecordRow(tally: $0, first: firsts[$0.key], run: runs[$0.key])
      }
    }
    let programs: [CheckTally.Kind] = [.command, .service, .judge]
    return (
      rows.filter { !programs.contains($0.tally.kind) }, rows.filter { programs.contains($0.tally.kind) }
    )
  }
}

/// The tables of assertions and commands.
extension HTMLReport {
  /// The main statistics of the record.
  var recordFigures: [(value: String, name: String)] {
    let tallies = rows.assertions.map(\.tally)
    let commands = report.recording.testRecord.commands
    let all = [
      (tallies.count, "assertion", tallies.count { $0.outcome == .failed }),
      (commands.count, "test command run", commands.count { $0.failure != nil }),
    ]
    return all.filter { $0.0 > 0 }.map { count, noun, failed in
      (count.grouped, "\(noun)\(count == 1 ? "" : "s"), \(failed == 0 ? "none" : failed.grouped) failed")
    }
  }

  func writeAssertions(_ page: inout Markup) {
    let heads = ["outcome", "assertion", "kind", "times reported", "failures", "location", "first"]
    write(rows.assertions, "Assertions", heads, &page) { row, cells in
      let tally = row.tally
      for text in [tally.kind.rawValue, tally.count.grouped, tally.failures.grouped] {
        cells.element("td", text: text)
      }
      cells.element("td") { $0.element("code", text: tally.place.asFileName) }
    }
  }

  func writeCommands(_ page: inout Markup) {
    write(
      rows.commands, "Commands", ["outcome", "command", "runs", "failures", "last output", "first"], &page
    ) {
      row, cells in
      for count in [row.tally.count, row.tally.failures] { cells.element("td", text: count.grouped) }
      let output: String = row.run.flatMap { $0.message ?? $0.output.last } ?? ""
      cells.element("td") { $0.element("code", text: output.visible(limit: 200)) }
    }
  }

  private func write(
    _ rows: [RecordRow], _ title: String, _ heads: [String], _ page: inout Markup,
    middle: (RecordRow, inout Markup) -> Void
  ) {
    guard !rows.isEmpty else { return }
    section(title, &page) { section in
      section.table(heads) { table in
        for row in rows.prefix(RecordRow.limit) {
          table.element("tr") { cells in
            let tally = row.tally
            let outcome =
              tally.outcome == .neverSeen && tally.kind == .command && tally.count > 0 ? "killed" : nil
            cells.element(
              "td", ["class": tally.outcome == .failed ? "error" : ""],
              text: (outcome ?? tally.outcome.rawValue).replacing(" ", with: "\u{A0}"))
            cells.element(
              "td",
              text: (tally.kind == .service ? "service " : "")
                + tally.name(restarts: tally.restarts).visible(limit: 300))
            middle(row, &cells)
            cells.element("td") { cell in
              guard let first = row.first else { return cell.text("–") }
              let time = first.time.seconds.replacing(" ", with: "\u{A0}")
              cell.element("a", ["href": "#\(first.entry.anchor)"], text: time)
            }
          }
        }
      }
      let notes = [
        rows.count > RecordRow.limit
          ? "Showing \(RecordRow.limit) of \(rows.count.grouped) rows. See results.json for the full list."
          : nil,
        rows.contains { $0.tally.outcome == .neverSeen }
          ? "A check that was never seen does not fail the run. Another seed may reach it." : nil,
      ]
      for case let note? in notes { section.element("p", ["class": "note"], text: note) }
    }
  }
}
