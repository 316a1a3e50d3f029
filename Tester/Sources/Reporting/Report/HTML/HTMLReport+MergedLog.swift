import EddyHistory
import EddyTiming
import EddyVerdicts

/// The log of all nodes in the order of time. Each time is a link to the diagram.
extension HTMLReport {
  /// The most entries before and after the failure, and the longest text of an entry.
  private static let mergedLimit = (before: 600, after: 100, length: 400)

  func writeMergedLog(_ page: inout Markup) {
    let recording = report.recording
    // The built-in nodes show their state in the diagram, and log almost nothing.
    guard hasMessages, recording.untimedLineCount == 0, !recording.marks.isEmpty || !trace.recordMarks.isEmpty
    else { return }
    let entries = recording.mergedLog(failure: failurePoint)
    let focus = entries.firstIndex(where: \.isFailure).map { $0 + 1 } ?? entries.count
    let window = max(0, focus - Self.mergedLimit.before)..<min(entries.count, focus + Self.mergedLimit.after)
    let deciding = report.decidingFaults
    func isDeciding(_ entry: LogEntry) -> Bool { entry.fault.map { deciding.contains($0) } ?? false }
    // A deciding fault may be long before the failure.
    let shown: [LogEntry] = entries[..<window.lowerBound].filter(isDeciding) + Array(entries[window])
    section("Log", &page) { section in
      if window.count < entries.count {
        let text = """
          Showing \(window.count.grouped) of \(entries.count.grouped) lines, from \
          \(entries[window.lowerBound].time.seconds) to \(entries[window.upperBound - 1].time.seconds). \
          Run eddy logs for all lines.
          """
        section.element("p", ["class": "note"], text: text)
      }
      section.element(
        "div", ["id": "merged-log", "tabindex": "0", "role": "region", "aria-label": "Merged log"]
      ) { log in
        for entry in shown { write(entry, isDeciding: isDeciding(entry), &log) }
      }
    }
  }

  private func write(_ entry: LogEntry, isDeciding: Bool, _ log: inout Markup) {
    let style =
      entry.isFailure ? "failed" : entry.kind == .log ? "line" : entry.kind == .fault ? "fault" : "mark"
    log.element("div", ["class": isDeciding ? "fault deciding" : style]) { row in
      // The first microsecond that is not before the entry.
      let microseconds = (entry.time + .nanoseconds(999)).microseconds
      row.element("a", ["href": "#at-\(microseconds)", "tabindex": "-1"], text: entry.time.seconds)
      row.element("b", text: entry.node.map { report.recording.nodes[$0] } ?? "")
      row.element("span", text: entry.text.shortened(to: Self.mergedLimit.length))
    }
  }
}
