import EddyHistory
import EddyRaftLab

/// Chooses the columns in which logs are drawn side by side. A column of several indexes is drawn as "…".
///
/// `Tester/Sources/Reporting/CAssets/run/raftcolumns.js` makes the same choice in the browser.
enum LogColumns {
  static let limit = 22

  /// At most ``limit`` ranges that cover all indexes of the logs, in order.
  static func of(_ states: [RaftState]) -> [ClosedRange<Int>] {
    let logs = states.compactMap(\.log)
    let last = logs.map(\.last.index).max() ?? 0
    guard last > limit else { return (0..<max(0, last)).map { $0 + 1...$0 + 1 } }
    let spans = logs.flatMap(\.spans)
    let edges = spans.flatMap { [$0.indices.lowerBound, $0.indices.upperBound] }.uniqued().sorted()
    let conflict = edges.first { index in Set(logs.compactMap { $0.term(at: index) }).count > 1 } ?? 0
    let byImportance: [[Int]] = [
      [last, conflict], logs.map(\.last.index), states.map(\.committedIndex), logs.map(\.snapshot.index),
      [conflict - 1], edges.suffix(2 * limit).reversed(),
    ]
    var shown: Set<Int> = []
    for index in byImportance.joined()
    where (1...last).contains(index) && columns(showing: shown.union([index])).count <= limit {
      shown.insert(index)
    }
    return columns(showing: shown)
  }

  private static func columns(showing indexes: Set<Int>) -> [ClosedRange<Int>] {
    var columns: [ClosedRange<Int>] = []
    for index in indexes.sorted() {
      let next = (columns.last?.upperBound ?? 0) + 1
      if next < index { columns.append(next...index - 1) }
      columns.append(index...index)
    }
    return columns
  }
}
