import EddyHistory
import EddyTiming
import EddyVerdicts

/// The ends of the nodes' logs.
extension HTMLReport {
  /// The maximum number of log lines on the page, in total and per node.
  private static let logLimit = (all: 4000, each: 200)

  func writeLogs(_ page: inout Markup) {
    let recording = report.recording
    guard recording.logs.contains(where: { !$0.isEmpty }) else { return }
    let limit = min(Self.logLimit.each, max(10, Self.logLimit.all / max(1, recording.nodes.count)))
    var times = recording.logs.map { _ in [Instant]() }
    for mark in recording.marks where times.indices.contains(mark.node) { times[mark.node].append(mark.time) }
    section(recording.project == nil ? "Node logs" : "Service logs", &page) { section in
      section.element(
        "p", ["class": "note"],
        text: !report.hasClients
          ? """
          Times in brackets count from the end of setup. Output from a test command is prefixed with the \
          command's name.
          """
          : """
          Times in brackets count from the start of the workload. A node's own timestamps also include \
          the time that the cluster took to start.
          """)
      for (name, (lines, times)) in zip(recording.nodes, zip(recording.logs, times)) where !lines.isEmpty {
        section.element("details") { details in
          details.element("summary") { summary in
            summary.element("b", text: name)
            summary.text(" \(lines.count.counted("line"))")
          }
          if lines.count > limit {
            details.element(
              "p", ["class": "note"],
              text: """
                Showing the last \(limit) lines. See node-logs/\(name).log for \((lines.count - limit).grouped) \
                more.
                """)
          }
          details.element("pre") { pre in
            for number in lines.indices.suffix(limit) {
              writeLog(lines[number], at: times.count == lines.count ? times[number] : nil, &pre)
            }
          }
        }
      }
    }
  }

  private func writeLog(_ line: String, at time: Instant?, _ page: inout Markup) {
    let text = (time.map { "[\($0.seconds)] " } ?? "") + line.shortened(to: 1000) + "\n"
    let level = LogText(line)?.level
    guard level == .warning || level == .error else { return page.text(text) }
    page.element("span", ["class": level == .error ? "error" : "warning"], text: text)
  }
}
