import EddyHistory
import EddyTiming
import EddyVerdicts

extension ValueSpread {
  /// The maximum number of values: those that the most final reads lack, then the slowest.
  private static let valueLimit = 32

  /// The picture. A cell is red only where a final read lacks the value, as the account of a loss says.
  var matrix: Matrix {
    let nodes = recording.nodes.indices
    let ranks = values.indices.map { index in
      let longest = values[index].known == nil ? -1 : nodes.map { delay(index, $0) ?? .max }.max() ?? 0
      return (-nodes.count { fate(of: index, on: $0).isMissed }, -longest, index)
    }
    let shown = ranks.sorted(by: <).prefix(Self.valueLimit).map(\.2).sorted()
    let delays = shown.flatMap { index in nodes.compactMap { delay(index, $0) } }.sorted()
    let slow = 3 * (delays.isEmpty ? 0 : delays[delays.count / 2])
    let rows = nodes.map { node in
      Matrix.Row(name: recording.nodes[node], cells: shown.map { cell($0, node, slow: slow) })
    }
    let part = shown.count < values.count ? ", the \(shown.count) slowest of \(values.count.grouped)" : ""
    return Matrix(
      title: "When each value reached each node, in ms after its add\(part)", columnName: "value",
      columns: shown.map { values[$0].text }, rows: rows,
      legend: [
        (.good, "reached"), (.late, "over three times the median"),
        (.bad, "missing from the final read"), (.plain, "add not acknowledged, or no final read"),
      ])
  }

  /// - Parameter slow: The longest delay that is not marked, in milliseconds.
  private func cell(_ value: Int, _ node: Int, slow: Int) -> Matrix.Cell {
    let delay = delay(value, node)
    if fate(of: value, on: node).isMissed { return Matrix.Cell(delay == nil ? "never" : "lost", .bad) }
    guard values[value].known != nil else {
      return Matrix.Cell(recording.history.span(at: values[value].add).outcome == .fail ? "failed" : "?")
    }
    return delay.map { Matrix.Cell("\($0)", $0 > slow ? .late : .good) } ?? Matrix.Cell("never")
  }

  /// Whole milliseconds from the add until a node had the value; nil if it never had it.
  private func delay(_ value: Int, _ node: Int) -> Int? {
    fate(of: value, on: node).reached.map { ($0 - values[value].added).nanoseconds / 1_000_000 }
  }
}
