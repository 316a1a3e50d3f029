import ArgumentParser
import EddyCheckers
import EddyEngine
import EddyHistory
import EddyReport
import EddyRun
import EddyStore
import EddyTiming
import EddyWire

/// Prints the merged log of a stored run.
struct LogsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "logs",
    abstract: "Print the logs of all nodes or services of a run, merged by time.",
    discussion: """
      Each line has its virtual time and its node or service. Faults, test commands, assertions and exits appear \
      between the log lines, marked with '*'. Failures are marked with '!'. Time 0 is the start of the test, so \
      the setup has negative times.

        eddy logs
        eddy logs --node db --node api --since 2 --until 3.5
        eddy logs --json | jq 'select(.kind == "fault")'
      """)

  @OptionGroup var source: StoredRunFlags

  @Option(
    name: [.customLong("node"), .customLong("service")],
    help: ArgumentHelp(
      "Print only this node or service, and the faults that affect it. Can be repeated.", valueName: "name"))
  var nodes: [String] = []

  @Option(
    parsing: .unconditional, help: ArgumentHelp("Print nothing before this time.", valueName: "seconds"),
    transform: RunTime.init)
  var since: RunTime?

  @Option(
    parsing: .unconditional, help: ArgumentHelp("Print nothing after this time.", valueName: "seconds"),
    transform: RunTime.init)
  var until: RunTime?

  @Flag(
    help:
      "Print one JSON object per line, with the fields time (in nanoseconds), node, kind, failed and text.")
  var json = false

  /// The number of lines that are written at a time.
  private static let batchLength = 1_000

  func validate() throws {
    if let since, let until, since.range.lowerBound > until.range.upperBound {
      throw ValidationError("--since must not be later than --until")
    }
  }

  func run() throws {
    let (directory, stored) = try source.load()
    let recording = stored.recording
    let names = nodes.flatMap { $0.split(separator: ",", omittingEmptySubsequences: false).map(String.init) }
    let selected = Set(try names.map { try stored.node(named: $0, flag: "--node") })
    let console = Console()
    if let warning = recording.warningOnLog { console.print(warning) }
    if case let count = recording.untimedLineCount, count > 0 {
      console.print(
        .warning(
          .untimedLines,
          "\(count.counted("log line")) are not shown, because the run did not record their times. "
            + "See \(directory)/node-logs."
            + (stored.options["replay"] == nil
              ? "" : " To record the times, run 'eddy replay \(directory.shellQuoted)'.")))
    }
    let all = recording.mergedLog(failure: stored.failurePoint)
    let entries = all.filter { entry in
      let isSelected =
        selected.isEmpty
        || entry.node.map(selected.contains)
          ?? (entry.affected.isEmpty || entry.affected.contains(where: names.contains))
      return isSelected && entry.time >= since?.range.lowerBound ?? entry.time
        && entry.time <= until?.range.upperBound ?? entry.time
    }
    if entries.isEmpty {
      let span = all.first.map {
        "No lines match. The log lasts from \($0.time.seconds) to \(all[all.count - 1].time.seconds)."
      }
      console.print(.note(.noLines, span ?? "The run has no log lines with a time."))
    }
    let layout = Layout(entries, nodes: recording.nodes)
    for start in stride(from: 0, to: entries.count, by: Self.batchLength) {
      let lines = entries[start...].prefix(Self.batchLength).map {
        json ? layout.json(of: $0) : layout.line(of: $0)
      }
      console.pass(lines.joined(separator: "\n"))
    }
  }
}

extension LogsCommand {
  /// The two forms of a line.
  private struct Layout {
    private let nodes: [String]
    private let widths: (time: Int, node: Int)
    private let hasColor = LineStyle.isEnabled(for: 1)

    init(_ entries: [LogEntry], nodes: [String]) {
      self.nodes = nodes
      let times = [entries.first, entries.last].compactMap { $0?.time.seconds.count }
      widths = (times.max() ?? 0, Set(entries.compactMap(\.node)).map { nodes[$0].count }.max() ?? 0)
    }

    func line(of entry: LogEntry) -> String {
      let (time, node) = (entry.time.seconds, entry.node.map { nodes[$0] } ?? "")
      let mark = entry.isFailure ? "!" : entry.kind == .log ? "|" : "*"
      let line = Console.printable(
        String(repeating: " ", count: max(0, widths.time - time.count)) + "\(time)  \(node)"
          + String(repeating: " ", count: widths.node - node.count)
          + " \(mark) \(entry.text.replacing("\n", with: " "))")
      guard hasColor, entry.kind != .log else { return line }
      return (entry.isFailure ? LineStyle.failure : entry.kind == .fault ? .warning : .note).apply(to: line)
    }

    func json(of entry: LogEntry) -> String {
      let object: JSONValue = [
        "time": .integer(entry.time.nanoseconds), "node": entry.node.map { .string(nodes[$0]) } ?? .null,
        "kind": .string(entry.kind.rawValue), "failed": .bool(entry.isFailure), "text": .string(entry.text),
      ]
      return object.description
    }
  }
}
