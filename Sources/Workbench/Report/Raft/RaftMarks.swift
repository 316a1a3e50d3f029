import EddyHistory
import EddyRaftLab
import EddyTiming
import EddyVerdicts

/// The Raft states in a static diagram: roles as tints of the nodes' lines, changes as labels, and the broken rule.
struct RaftMarks {
  /// The room for labels to the right of the last line, in pixels.
  static let labelWidth = 170.0
  /// The most changes of role or term that get a row although no message of theirs is drawn.
  private static let rowLimit = 40

  /// The logs at the broken rule, or else at the end of the diagram.
  let logs: RaftLogsDrawing
  private let trace: Trace
  private let selection: DiagramSelection
  /// By node. Empty for a node that is not drawn.
  private let periods: [[RolePeriod]]

  /// Nil for a run without Raft states.
  init?(_ trace: Trace, _ selection: DiagramSelection) {
    let raft = trace.recording.raft
    guard raft.isDrawable else { return nil }
    self.trace = trace
    self.selection = selection
    periods = raft.rolePeriods(in: selection.window).enumerated().map {
      selection.lanes.contains($0.offset) ? $0.element : []
    }
    logs = RaftLogsDrawing(
      raft, at: selection.moment?.time ?? selection.window.upperBound, moment: selection.moment)
  }

  /// The times that need a row.
  var times: [Instant] {
    let starts = periods.joined().map(\.start).filter(selection.window.contains).sorted()
    return starts.suffix(Self.rowLimit) + [selection.moment?.time].compactMap(\.self)
  }

  /// The roles that occur.
  var roles: [RaftState.Role] {
    [.follower, .candidate, .leader].filter { role in periods.joined().contains { $0.status.role == role } }
  }

  /// Periods that are shorter than a pixel are left out, so the diagram's height limits their number.
  func drawTints(_ layout: DiagramLayout, _ svg: inout Markup) {
    for (node, own) in periods.enumerated() {
      guard let x = layout.laneX[node] else { continue }
      for period in own {
        let (top, bottom) = (y(period.start, layout), period.end.map { y($0, layout) } ?? layout.bottom + 20)
        guard let role = period.status.role, bottom - top >= 1 else { continue }
        let width = role == .follower ? 4.0 : 8
        svg.box(
          "role-\(role.rawValue)", x - width / 2, top, width, bottom - top,
          title: "\(period.status.title), from \(period.start.clock)")
      }
    }
  }

  /// Labels that would overlap are left out. Roles have priority, and then later changes.
  func drawLabels(_ layout: DiagramLayout, _ svg: inout Markup, _ labels: inout LabelPlacer) {
    drawMoment(layout, &svg, &labels)
    func label(_ text: String, _ style: String, on node: Int, at places: [Double]) {
      guard let x = layout.laneX[node] else { return }
      let width = textWidth(text, size: 11)
      let y = places.first { labels.reserve(.init(x: x + 11, y: $0 - 9, width: width, height: 10.5)) }
      if let y { svg.label(style, x + 11, y, text) }
    }
    for (node, own) in periods.enumerated() {
      for period in own.suffix(DiagramFilter.defaultLimit).reversed() {
        let y = max(layout.top - 10, y(period.start, layout))
        label(
          period.status.title, "where b role", on: node, at: [y - 3, y - 14].filter { $0 > layout.top - 15 })
      }
    }
    for (change, text) in news.reversed() {
      let y = y(change.time, layout)
      label(text, "where", on: change.node, at: [y - 3, y + 9])
    }
  }

  private func drawMoment(_ layout: DiagramLayout, _ svg: inout Markup, _ labels: inout LabelPlacer) {
    guard let moment = selection.moment, let x = layout.laneX[moment.node] else { return }
    let y = y(moment.time, layout)
    svg.element("circle", ["class": "abort", "fill": "none", "cx": "\(px: x)", "cy": "\(px: y)", "r": "9"])
    let text = "failure at \(moment.time.seconds)"
    _ = labels.reserve(.init(x: x + 11, y: y + 12, width: textWidth(text, size: 11), height: 11))
    svg.label("where b wrong", x + 11, y + 21, text)
  }

  private func y(_ time: Instant, _ layout: DiagramLayout) -> Double {
    time < selection.window.lowerBound ? layout.top - 20 : layout.y(between: time)
  }

  /// The changes of votes, logs and commit indexes that belong to a drawn message or to the broken rule.
  private var news: [(change: RaftTrace.Change, text: String)] {
    let (raft, busyTimes) = (trace.recording.raft, selection.busyTimes)
    var statuses = raft.statuses(after: 0)
    var news: [(RaftTrace.Change, String)] = []
    for change in raft.changes.prefix(raft.changeCount(until: selection.window.upperBound)) {
      let (old, times) = (statuses[change.node], busyTimes[change.node] ?? [])
      statuses[change.node].apply(change)
      let next = times.partitioningIndex { $0 >= change.time - raft.handlerTime }
      let hasMessage = next < times.count && times[next] <= change.time + raft.handlerTime
      guard hasMessage || change.time == selection.moment?.time else { continue }
      let text = statuses[change.node].news(since: old, among: raft.nodes)
      if !text.isEmpty { news.append((change, text.shortened(to: 30))) }
    }
    return news
  }
}
