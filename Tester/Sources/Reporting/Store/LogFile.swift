import EddyHistory
import EddyTiming
import EddyWire

/// A run's `logs.jsonl`: the log lines of all nodes in order, with their times in nanoseconds since time 0 of the test.
///
///     {"time":1000000000,"node":"db","text":"ready to accept connections"}
struct LogFile {
  static let name = "logs.jsonl"

  private(set) var lines: [LogLine] = []
  /// Whether the file is truncated or damaged after ``lines``.
  private(set) var isCut = false

  /// Reads a file up to its first damaged line. No verdict depends on the file, so damage is no error.
  init(path: String, nodes: [String]) {
    let numbers = Dictionary(zip(nodes, nodes.indices)) { first, _ in first }
    var lines: [LogLine] = []
    let isWhole = try? LineFields.read(path) { bytes in
      let fields = try LineFields(json: JSONValue(parsing: String(decoding: bytes, as: UTF8.self)))
      guard let node = numbers[try fields.text("node")] else {
        throw LineFields.Wrong("node", "a node of the run")
      }
      lines.append(
        try LogLine(time: fields.time("time"), node: node, text: fields.text("text").withoutColors))
    }
    self.lines = lines
    isCut = isWhole != true
  }

  struct Line: JSONEncodable {
    let line: LogLine
    let node: String

    func encode(into writer: inout JSONWriter) {
      writer.object {
        $0.field("time", line.time.nanoseconds)
        $0.field("node", node)
        $0.field("text", line.text)
      }
    }
  }
}
