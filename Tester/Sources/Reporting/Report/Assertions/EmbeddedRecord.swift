import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// The record as the page embeds it. `Tester/Sources/Reporting/CAssets/run/record.js` reads it.
struct EmbeddedRecord {
  /// The maximum number of marks besides those that the page links to.
  private static let markLimit = 6000
  /// The maximum length of a mark's details in bytes, and of those of a failure.
  private static let detailLimit = (plain: 300, failed: 4000)
  /// The number of failures that get the longer details.
  private static let failureLimit = 100

  private let trace: Trace
  /// The events that the page's accounts and tables link to.
  let cited: [Int]

  init(_ report: Report, _ trace: Trace) {
    self.trace = trace
    let rows = RecordRow.all(report, trace.recordMarks)
    let shown = rows.assertions.prefix(RecordRow.limit) + rows.commands.prefix(RecordRow.limit)
    let failures = trace.recordMarks.lazy.filter { $0.style == .failed }.prefix(Self.failureLimit).map(
      \.entry)
    cited = trace.events(of: Set(shown.compactMap(\.first?.entry) + failures))
  }

  /// Of some events those of the record that are embedded: the cited ones, and those nearest to the focus.
  func choose(among events: [Int], around focus: Int, cited: Set<Int>) -> [Int] {
    let own = events.filter { trace.recordMark(at: $0) != nil }
    let others = own.filter { !cited.contains($0) }.sorted { abs($0 - focus) < abs($1 - focus) }
    return own.filter(cited.contains) + others.prefix(Self.markLimit)
  }

  /// Writes the members of a mark.
  func write(_ mark: RecordMark, isCited: Bool, _ writer: inout JSONWriter) {
    writer.field("lane", mark.node)
    writer.field("text", mark.label)
    writer.field("sign", mark.style.rawValue)
    writer.field("id", mark.style == .hold ? "hold-\(mark.time.microseconds)" : mark.entry.anchor)
    let details = trace.recording.details(of: mark).joined(separator: "\n")
    writer.field("details", details.cut(to: isCited ? Self.detailLimit.failed : Self.detailLimit.plain))
    let commands = trace.recording.testRecord.commands
    guard mark.style != .hold, let index = mark.command, commands.indices.contains(index) else { return }
    let run = commands[index]
    guard mark.isOfSpan else { return writer.field("by", run.name.visible(limit: 80)) }
    writer.field("span", [run.start.microseconds, max(run.start, run.end).microseconds])
    writer.field("outcome", run.failure != nil ? "failed" : run.ending == .killed ? "killed" : "passed")
  }
}
