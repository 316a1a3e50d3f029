import EddyHistory
import EddyTiming
import EddyVerdicts

/// The record in a diagram: commands are bars to the left of their node's line, and the other entries are squares on it.
struct RecordDrawing: DiagramLayer {
  private let trace: Trace
  private let selection: DiagramSelection
  /// The marks drawn with their events, the failure first.
  private let marks: [(event: Int, mark: RecordMark)]

  init(_ trace: Trace, _ selection: DiagramSelection) {
    let failure = selection.failure
    let events = selection.marks.filter { $0 == failure } + selection.marks.filter { $0 != failure }
    marks = events.compactMap { event in trace.recordMark(at: event).map { (event: event, mark: $0) } }
    self.trace = trace
    self.selection = selection
  }

  var room: (left: Double, right: Double) { (0, marks.isEmpty ? 0 : 330) }

  var legend: [DiagramLegend.Entry] {
    let styles: [RecordMark.Style] = RecordMark.Style.allCases.filter { style in
      marks.contains { $0.mark.style == style }
    }
    let signs: [DiagramLegend.Entry] = styles.map { style in (style.words, { Self.sign(style, 13, 10, &$0) })
    }
    let hasCommands: Bool = marks.contains(where: \.mark.isOfSpan)
    return (hasCommands ? [DiskMarks.legend(ofBar: "ok", "test command")] : []) + signs
  }

  /// The sign of a style, around a point.
  static func sign(
    _ style: RecordMark.Style, _ x: Double, _ y: Double, title: String? = nil, _ svg: inout Markup
  ) {
    let half = style == .failed ? 6.0 : 3.5
    let colour =
      switch style {
      case .passed: "ok"
      case .failed: "op wrong"
      case .event, .hold: "legal"
      case .start, .killed: "open"
      }
    svg.element("g", ["class": colour]) { $0.box("", x - half, y - half, 2 * half, 2 * half, title: title) }
  }

  func drawAbove(_ layout: DiagramLayout, _ svg: inout Markup, _ labels: inout LabelPlacer) {
    drawCommands(layout, &svg)
    for (event, mark) in marks {
      guard let x = layout.laneX[mark.node], let y = layout.y(ofEvent: event) else { continue }
      let details = trace.recording.details(of: mark).map { $0.excerpt(limit: payloadLimit) }
      Self.sign(
        mark.style, x, y, title: (["\(mark.time.clock): \(mark.label)"] + details).joined(separator: "\n"),
        &svg)
      let text = mark.label.shortened(to: 56)
      guard labels.reserve(.init(x: x + 10, y: y - 4, width: textWidth(text, size: 10), height: 8)) else {
        continue
      }
      svg.label(mark.style == .failed ? "where b wrong" : "where", x + 10, y + 3.5, text)
    }
  }

  private func drawCommands(_ layout: DiagramLayout, _ svg: inout Markup) {
    let bounds = Dictionary(grouping: marks.filter(\.mark.isOfSpan)) { $0.mark.command ?? 0 }
    // By node: where the last bar of each column ends.
    var columns: [Int: [Double]] = [:]
    for (index, own) in bounds.sorted(by: { $0.key < $1.key }) {
      let run = trace.recording.testRecord.commands[index]
      guard let x = layout.laneX[run.node] else { continue }
      let top =
        own.first { $0.mark.style == .start }.flatMap { layout.y(ofEvent: $0.event) } ?? layout.top - 14
      let bottom =
        own.first { $0.mark.style != .start }.flatMap { layout.y(ofEvent: $0.event) } ?? layout.bottom + 14
      var ends = columns[run.node] ?? []
      let column = ends.firstIndex { $0 < top } ?? ends.count
      if column == ends.count { ends.append(bottom) } else { ends[column] = bottom }
      columns[run.node] = ends
      let style = run.failure != nil ? "fail" : run.ending == .killed ? "open" : "ok"
      let title = "\(run.name.visible(limit: 80)), \(run.start.clock) to \(run.end.clock); it \(run.outcome)"
      svg.element("g", ["class": "command \(style)"]) {
        $0.box("", x - 22 - 7 * Double(column % 6), top, 5, max(3, bottom - top), radius: 2, title: title)
      }
    }
  }
}
