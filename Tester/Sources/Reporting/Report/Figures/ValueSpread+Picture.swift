import EddyHistory
import EddyTiming
import EddyVerdicts

extension ValueSpread {
  /// The maximum number of lost values in the table: those that the most final reads lack.
  private static let valueLimit = 32

  /// Which nodes lost which values; if none did, how fast the values spread.
  var picture: Picture { losses.map { MatrixDrawing($0).picture("values") } ?? plot }

  /// The values that a final read lacks, by node; nil if there are none.
  var losses: Matrix? {
    let nodes: Range<Int> = recording.nodes.indices
    let misses: [Int] = values.indices.map { value in nodes.count { fate(of: value, on: $0).isMissed } }
    let lost: [Int] = values.indices.filter { misses[$0] > 0 }
    guard !lost.isEmpty else { return nil }
    let shown: [Int] = lost.sorted { misses[$0] > misses[$1] }.prefix(Self.valueLimit).sorted()
    let part: String = shown.count < lost.count ? " (\(shown.count) of \(lost.count.grouped))" : ""
    return Matrix(
      title: "Lost values on each node\(part)", columnName: "value", columns: shown.map { values[$0].text },
      rows: nodes.map { node in Matrix.Row(name: recording.nodes[node], cells: shown.map { cell($0, node) })
      },
      legend: [(.good, "reached"), (.bad, "missing from the final read"), (.plain, "no final read")])
  }

  private func cell(_ value: Int, _ node: Int) -> Matrix.Cell {
    let (delay, isMissed) = fate(of: value, on: node)
    if isMissed { return Matrix.Cell(delay == nil ? "never" : "lost", .bad) }
    return delay == nil ? Matrix.Cell("?") : Matrix.Cell("✓", .good)
  }

  /// Marks for each value that was acknowledged or read, at the time of its add.
  private var plot: Picture {
    let known: [Int] = values.indices.filter { values[$0].known != nil }
    let delays: [[Double]] = known.map { value in
      recording.nodes.indices.compactMap { fate(of: value, on: $0).delay?.milliseconds }.sorted()
    }
    let frame = PlotFrame(
      title: "Time until each value reached other nodes", unit: "ms",
      duration: values.last?.added.inSeconds ?? 1,
      value: .linear(upTo: delays.joined().max() ?? 0), faults: recording.history.faults)
    var (second, all) = (PlotMarks(style: "f0"), PlotMarks(style: "f1"))
    var partial = PlotMarks(style: "neutral", outcome: .info)
    for (value, times) in zip(known, delays) {
      let x: Double = frame.x(values[value].added.inSeconds)
      if times.count > 1 { second.add(x, frame.y(times[1]), step: 2) }
      if times.count == recording.nodes.count, let last = times.last {
        all.add(x, frame.y(last), step: 2)
      } else {
        partial.add(x, frame.y(frame.value.range.upperBound))
      }
    }
    var keys: [PlotFrame.Key] = [second.key("a second node"), all.key("all nodes")]
    if !partial.path.isEmpty { keys.append(partial.key("not seen on all nodes")) }
    return frame.picture("values", keys: keys) { svg in
      for series in [second, all, partial] { series.draw(&svg) }
    }
  }
}
