import EddyHistory
import EddyRaftLab
import EddyTiming
import EddyVerdicts

/// The Raft states in a static diagram: roles as tints of the nodes' lines, changes as labels, and the broken rule.
struct RaftMarks: DiagramLayer {
  /// The most changes of role or term that get a row although no message of theirs is drawn.
  private static let rowLimit = 40

  /// The logs at the broken rule, or else at the end of the diagram.
  private let logs: RaftLogsDrawing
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

  var legend: [DiagramLegend.Entry] {
    let roles: [RaftState.Role] = [.follower, .candidate, .leader].filter { role in
      periods.joined().contains { $0.status.role == role }
    }
    return roles.map { role in (role.rawValue, { $0.box("role-\(role.rawValue)", 11, 2, 8, 16) }) }
  }

  var footer: DiagramFooter? { ("raft-logs", logs.width, logs.height, logs.draw) }

  /// Periods that are shorter than a pixel are left out, so the diagram's height limits their number.
  func drawBelow(_ layout: DiagramLayout, _ svg: inout Markup) {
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

  private func y(_ time: Instant, _ layout: DiagramLayout) -> Double {
    time < selection.window.lowerBound ? layout.top - 20 : layout.y(between: time)
  }
}

// MARK: - Labels

extension RaftMarks {
  private struct Label {
    var time: Instant
    var text: String
    var style: String
    /// By how many lines earlier labels may push the label down before it is left out.
    var slack: Double
  }

  private static let lineHeight = 11.0

  /// The node whose labels are on the left of its line, where no arrows are.
  private var leftmostNode: Int? { selection.lanes.first.flatMap { periods.indices.contains($0) ? $0 : nil } }

  var room: (left: Double, right: Double) { (leftmostNode == nil ? 0 : 80, 150) }

  /// Writes each node's labels in the order of time, and draws a ring around the broken rule.
  func drawAbove(_ layout: DiagramLayout, _ svg: inout Markup, _ placer: inout LabelPlacer) {
    if let moment = selection.moment, let x = layout.laneX[moment.node] {
      let y = y(moment.time, layout)
      svg.element("circle", ["class": "abort", "fill": "none", "cx": "\(px: x)", "cy": "\(px: y)", "r": "9"])
    }
    let receipts = selection.messages.flatMap(trace.events(of:)).map { trace.events[$0] }.filter {
      $0.kind == .receive
    }
    for (node, own) in labels.enumerated() {
      guard let x = layout.laneX[node] else { continue }
      let isLeft = node == leftmostNode
      let receiptTimes = Set(receipts.filter { $0.lane == node }.map(\.time))
      var free = layout.top - 13
      for label in own {
        // Arrows arrive from above and leave downward.
        let offset: Double = isLeft ? 2 : receiptTimes.contains(label.time) ? 10 : -2
        let wanted = y(label.time, layout) + offset
        guard free - wanted <= label.slack * Self.lineHeight else { continue }
        let (y, width) = (max(wanted, free), textWidth(label.text, size: 11))
        _ = placer.reserve(.init(x: isLeft ? x - 14 - width : x + 14, y: y - 9, width: width, height: 10))
        svg.label(
          "where \(label.style)", x + (isLeft ? -14 : 14), y, label.text, anchor: isLeft ? .end : .start)
        free = y + Self.lineHeight
      }
    }
  }

  /// By node, in the order of time: roles and terms, other changes that belong to a drawn message, and the failure.
  private var labels: [[Label]] {
    let (raft, window, moment) = (trace.recording.raft, selection.window, selection.moment)
    let (busyTimes, handlerTime) = (selection.busyTimes, trace.recording.handlerTime)
    var labels = periods.map { own in
      own.prefix { $0.start < window.lowerBound }.map {
        Label(time: $0.start, text: $0.status.title, style: "b role", slack: 3)
      }
    }
    var statuses = raft.statuses(after: 0)
    for change in raft.changes.prefix(raft.changeCount(until: window.upperBound)) {
      let (node, time, old) = (change.node, change.time, statuses[change.node])
      statuses[node].apply(change)
      guard time >= window.lowerBound, change.kind != .restarted else { continue }
      if !statuses[node].hasRoleAndTerm(of: old) {
        labels[node].append(Label(time: time, text: statuses[node].title, style: "b role", slack: 3))
      }
      let times = busyTimes[node] ?? []
      let next = times.partitioningIndex { $0 >= time - handlerTime }
      guard time == moment?.time || next < times.count && times[next] <= time + handlerTime else { continue }
      labels[node] += statuses[node].news(since: old, among: raft.nodes).map {
        Label(time: time, text: $0, style: "", slack: 2.5)
      }
    }
    if let moment, labels.indices.contains(moment.node) {
      let failure = Label(
        time: moment.time, text: "failure at \(moment.time.seconds)", style: "b wrong", slack: .infinity)
      labels[moment.node].insert(failure, at: labels[moment.node].partitioningIndex { $0.time > moment.time })
    }
    return labels
  }
}
