import EddyHistory
import EddyRaftLab
import EddyTiming
import EddyWire

/// The Raft states as the page embeds them. `Tester/Sources/Reporting/CAssets/run/raftstates.js` reads them.
struct EmbeddedRaft {
  private static let changeLimit = 20_000
  /// The maximum length of all changes together, in bytes.
  private static let budget = 1_000_000
  /// The number of a log's last terms that are embedded.
  private static let termLimit = 64

  let trace: Trace
  /// The indices of the embedded messages.
  let messages: [Int]
  /// The number of changes up to the time that matters most. Of too many changes, those around it are embedded.
  let focus: Int

  private var raft: RaftTrace { trace.recording.raft }

  func write(_ writer: inout JSONWriter) {
    let range = affordableRange
    let isIdle = RaftTraffic(trace).idleHeartbeats
    var heartbeats = NumberColumn()
    for message in messages { heartbeats.append(isIdle[message] ? 1 : 0) }
    writer.object {
      $0.field("members", raft.clusterNodes)
      $0.field("total", raft.changes.count)
      $0.field("skipped", range.lowerBound)
      $0.field("count", range.count)
      $0.field("hasGap", raft.gap != nil)
      $0.field("heartbeats", heartbeats.text)
      writeChanges(range, &$0)
    }
  }

  private var affordableRange: Range<Int> {
    var count = min(raft.changes.count, Self.changeLimit)
    while true {
      let start = max(0, min(focus - 1 - count * 3 / 4, raft.changes.count - count))
      var draft = JSONWriter()
      draft.object { writeChanges(start..<start + count, &$0) }
      if draft.bytes.count <= Self.budget || count <= 1 { return start..<start + count }
      count = count * 2 / 3
    }
  }

  /// Writes each node's status before the range, and then a row for each change. Rows refer to a table of texts.
  private func writeChanges(_ range: Range<Int>, _ writer: inout JSONWriter) {
    var statuses = raft.statuses(after: range.lowerBound)
    var (texts, numbers) = ([String](), [String: Int]())
    var logs: [[Int]] = statuses.map { _ in [] }
    var previousTime = 0
    func number(_ text: String) -> Int {
      if let known = numbers[text] { return known }
      numbers[text] = texts.count
      texts.append(text)
      return texts.count - 1
    }
    // A row ends with how many numbers it keeps of the node's previous log, and the numbers that follow them.
    func row(_ node: Int, at time: Instant, news: String) -> [Int] {
      let status = statuses[node]
      let log = status.state?.log.map(Self.numbers) ?? []
      let kept = zip(log, logs[node]).prefix { $0 == $1 }.count
      defer { (logs[node], previousTime) = (log, time.microseconds) }
      let words = [status.role?.rawValue ?? "", status.title, status.vote(among: raft.nodes) ?? "", news]
      let head = [time.microseconds - previousTime, node] + words.map(number)
      return head + [status.state?.commit ?? -1, kept] + log[kept...]
    }
    writer.field("changes") { list in
      list.array { list in
        for node in statuses.indices {
          list.value(row(node, at: raft.changes[range.lowerBound].time, news: ""))
        }
        for change in raft.changes[range] {
          let old = statuses[change.node]
          statuses[change.node].apply(change)
          let news = statuses[change.node].news(since: old, among: raft.nodes).joined(separator: ", ")
          list.value(row(change.node, at: change.time, news: news))
        }
      }
    }
    writer.field("texts", texts)
  }

  /// The term and the last index of the snapshot, and then of each span. The term −1 stands for omitted spans.
  private static func numbers(of log: LogOutline) -> [Int] {
    let omitted = log.spans.dropLast(termLimit).last.map { [-1, $0.indices.upperBound] } ?? []
    let spans = log.spans.suffix(termLimit).flatMap { [$0.term, $0.indices.upperBound] }
    return [log.snapshot.term, log.snapshot.index] + omitted + spans
  }
}
