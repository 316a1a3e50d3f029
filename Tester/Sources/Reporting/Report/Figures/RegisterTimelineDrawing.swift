import EddyHistory
import EddyVerdicts

/// Draws operations on a register as bars over time, a lane per process, and the order found as numbered points
/// on a line.
///
/// The events are equally far apart, whatever the time between them, so that short operations can be read.
struct RegisterTimelineDrawing {
  private let timeline: RegisterTimeline
  /// The entries of the history shown, ascending: each has a column.
  private let events: [Int]
  private let lanes: [Int]

  private static let width = 760.0
  private static let left = 96.0
  private static let top = 78.0
  private static let lane = 40.0
  private static let track = 24.0

  init(_ timeline: RegisterTimeline) {
    self.timeline = timeline
    events = timeline.bars.flatMap { [$0.invocation] + ($0.completion.map { [$0] } ?? []) }.sorted()
    lanes = Array(Set(timeline.bars.map(\.process))).sorted()
  }

  private var offender: RegisterTimeline.Bar { timeline.bars[timeline.offender] }
  /// The columns fill the picture's least width.
  private var column: Double { max(20, (Self.width - 16 - Self.left) / Double(events.count + 1)) }
  private var right: Double { Self.left + Double(events.count + 1) * column }
  private var bottom: Double { Self.top + Double(lanes.count) * Self.lane }

  /// The left edge of an entry's column.
  private func x(_ entry: Int) -> Double {
    Self.left + (Double(events.firstIndex(of: entry) ?? events.count) + 0.5) * column
  }

  private func end(_ bar: RegisterTimeline.Bar) -> Double { bar.completion.map(x) ?? right }

  private func y(_ process: Int) -> Double {
    Self.top + (Double(lanes.firstIndex(of: process) ?? 0) + 0.5) * Self.lane
  }

  func picture(_ name: String) -> Picture {
    let title = "\(timeline.name): the red operation (\(offender.label)) cannot be linearized"
    return Picture(name: name, title: title, width: right + 16, height: bottom + Self.track + 44) {
      svg in
      drawLegend(&svg)
      drawLanes(&svg)
      drawOffendersTime(&svg)
      for (index, bar) in timeline.bars.enumerated() {
        draw(bar, isOffender: index == timeline.offender, &svg)
      }
      let points = points
      drawOrder(points, &svg)
      drawValues(points, &svg)
      drawTimes(&svg)
    }
  }
}

// MARK: - The order found

extension RegisterTimelineDrawing {
  private struct Point {
    var bar: RegisterTimeline.Bar
    var x: Double
  }

  /// Where each operation takes effect: between two events, as early as the order and its invocation allow.
  private var points: [Point] {
    let placed = timeline.bars.filter { $0.place != nil }.sorted { ($0.place ?? 0) < ($1.place ?? 0) }
    var gaps: [Int] = []
    for bar in placed { gaps.append(max(gaps.last ?? 0, events.firstIndex(of: bar.invocation) ?? 0)) }
    return placed.indices.map { index in
      let gap = gaps[index]
      let others = gaps.count { $0 == gap }
      let number = index - (gaps.firstIndex(of: gap) ?? 0)
      let fraction = (Double(number) + 1) / (Double(others) + 1)
      return Point(bar: placed[index], x: Self.left + (Double(gap) + 0.5 + fraction) * column)
    }
  }

  private func drawOrder(_ points: [Point], _ svg: inout Markup) {
    let path = points.enumerated().map { index, point in
      "\(index == 0 ? "M" : "L")\(px: point.x) \(px: y(point.bar.process) + 6)"
    }.joined()
    svg.path("order", path)
    for point in points {
      let y = y(point.bar.process) + 6
      svg.element("circle", ["class": "point", "cx": "\(px: point.x)", "cy": "\(px: y)", "r": "8"]) {
        $0.element("title", text: "\(point.bar.place ?? 0) in the order: \(tooltip(point.bar))")
      }
      svg.label("rank", point.x, y + 3.5, "\(point.bar.place ?? 0)", anchor: .middle)
    }
  }

  /// The register's value over time, in the order found.
  private func drawValues(_ points: [Point], _ svg: inout Markup) {
    let top = bottom + 8
    svg.label("tick", Self.left - 10, top + 16, timeline.name.shortened(to: 14), anchor: .end)
    var (start, value) = (Self.left, timeline.initialValue)
    let changes = points.map { (x: $0.x, value: $0.bar.value ?? "") } + [(x: right, value: "")]
    for (index, change) in changes.enumerated() {
      guard change.value != value || index == changes.count - 1 else { continue }
      svg.box("state", start, top, change.x - start, Self.track, title: "\(timeline.name) is \(value)")
      if change.x - start > textWidth(value, size: 12) {
        svg.label("", (start + change.x) / 2, top + 16, value, anchor: .middle)
      }
      (start, value) = (change.x, change.value)
    }
  }
}

// MARK: - Operations

extension RegisterTimelineDrawing {
  private func draw(_ bar: RegisterTimeline.Bar, isOffender: Bool, _ svg: inout Markup) {
    let (start, end, y) = (x(bar.invocation), end(bar), y(bar.process))
    let kind = isOffender ? "wrong" : bar.completion == nil ? "unknown" : "known"
    svg.box("operation \(kind)", start, y - 1, end - start, 14, title: tooltip(bar))
    svg.label(isOffender ? "wrong" : "", start, y - 5, bar.label)
  }

  private func tooltip(_ bar: RegisterTimeline.Bar) -> String {
    let end = bar.completion.map { "completed at \(bar.end?.clock ?? "") (operation \($0))" }
    return
      "\(bar.label), \(bar.clientName)\(bar.node.map { " on \($0)" } ?? ""), invoked at \(bar.start.clock) "
      + "(operation \(bar.invocation)), \(end ?? "outcome unknown")"
  }

  private func drawLanes(_ svg: inout Markup) {
    for process in lanes {
      let y = y(process)
      svg.path("grid", "M\(px: Self.left) \(px: y + 6)H\(px: right)")
      // A process talks to one node.
      let bar = timeline.bars.first { $0.process == process }
      let name = "\(bar?.clientName ?? "")\(bar?.node.map { ", \($0)" } ?? "")"
      // A longer label would be cut off at the left edge.
      let label = name.count <= 14 ? name : String(name.trimmingPrefix("process ")).shortened(to: 14)
      svg.label("tick", Self.left - 10, y + 10, label, anchor: .end)
    }
  }

  /// Tints the time of the operation without a place, in which the register never has the value needed.
  private func drawOffendersTime(_ svg: inout Markup) {
    let (start, end) = (x(offender.invocation), end(offender))
    svg.box("during", start, Self.top, end - start, bottom + 8 + Self.track - Self.top)
  }

  private func drawTimes(_ svg: inout Markup) {
    let y = bottom + Self.track + 26
    let first = timeline.bars[0]
    // The first time is left out where it would touch the offender's.
    let times =
      (x(offender.invocation) - x(first.invocation) > 70 ? [(first.start, x(first.invocation), "end")] : [])
      + [(offender.start, x(offender.invocation), "end")]
      + (offender.end.map { [($0, end(offender), "start")] } ?? [])
    for (time, x, anchor) in times {
      svg.element(
        "text", ["class": "tick", "x": "\(px: x)", "y": "\(px: y)", "text-anchor": anchor], text: time.seconds
      )
    }
  }

  private func drawLegend(_ svg: inout Markup) {
    let shown = timeline.bars.count
    let lines = [
      "r 2: a read that returned 2. w 2: a write of 2. 1→2: a compare-and-set from 1 to 2. Dashed: unknown outcome. "
        + "Times are not to scale.",
      "Circles: a valid order of the other operations. Bottom row: the value of \(timeline.name) in that order.",
      "The red operation requires value \(timeline.needed). Only the operations of the proof are shown "
        + "(\(shown.grouped) of \((shown + timeline.omittedCount).grouped)).",
    ]
    for (index, line) in lines.enumerated() {
      svg.element("text", ["class": "tick", "x": "0", "y": "\(38 + index * 16)"], text: line)
    }
  }
}
