import EddyHistory
import EddyTiming
import EddyVerdicts

/// The events of the disks in a diagram: syncs to the right of a node's line, full periods to its left, losses across it.
struct DiskMarks: DiagramLayer {
  private let disks: [NodeDisk]
  private let window: ClosedRange<Instant>

  init(_ recording: Recording, _ selection: DiagramSelection) {
    disks = NodeDisk.all(in: recording.disks, of: recording.nodes).filter {
      selection.lanes.contains($0.node)
    }
    window = selection.window
  }

  /// The times that need a row.
  var times: [Instant] { disks.flatMap(losses).map(\.time) }

  private func losses(of disk: NodeDisk) -> [NodeDisk.Loss] {
    disk.losses.filter { window.contains($0.time) }
  }
  private func syncs(of disk: NodeDisk) -> [NodeDisk.Sync] {
    disk.syncs.filter { window.overlaps($0.start...$0.end) }
  }

  var legend: [DiagramLegend.Entry] {
    let outcomes = Set(disks.flatMap(syncs).map(\.outcome))
    let isFull = disks.contains { $0.fullPeriods.contains(where: window.overlaps) }
    let bars: [(style: String, text: String)] =
      [DiskEvent.SyncOutcome.done, .failed, .cut].filter(outcomes.contains).map(\.mark)
      + (isFull ? [("open", "disk full")] : [])
    let outage: DiagramLegend.Entry = (
      "power loss", { $0.element("path", ["class": "abort", "fill": "none", "d": Self.bolt(13, 10)]) }
    )
    return bars.map { Self.legend(ofBar: $0.style, $0.text) } + (times.isEmpty ? [] : [outage])
  }

  static func legend(ofBar style: String, _ text: String) -> DiagramLegend.Entry {
    (text, { svg in svg.element("g", ["class": style]) { $0.box("", 11, 2, 4, 16) } })
  }

  /// The sign of a loss of power, around a point.
  static func bolt(_ x: Double, _ y: Double) -> String { "M\(px: x - 12) \(px: y)h6l4 -5l4 10l4 -5h6" }

  func drawBelow(_ layout: DiagramLayout, _ svg: inout Markup) {
    for disk in disks {
      guard let x = layout.laneX[disk.node] else { continue }
      for period in disk.fullPeriods where window.overlaps(period) {
        let title =
          "the disk of \(disk.name) is full, \(period.lowerBound.clock) to \(period.upperBound.clock)"
        bar(
          "open", x - 13, layout.y(between: period.lowerBound)...layout.y(between: period.upperBound), title,
          &svg)
      }
      let syncs = syncs(of: disk)
      for outcome in [DiskEvent.SyncOutcome.done, .failed, .cut] {
        draw(syncs.filter { $0.outcome == outcome }, x + 9, layout, &svg)
      }
      for loss in losses(of: disk) {
        let lines =
          ["\(disk.name), \(loss.time.clock): \(loss.label)"] + FileLoss.all(of: loss).prefix(4).map(\.line)
        svg.element("g", ["class": "outage"]) { svg in
          svg.element("title", text: lines.joined(separator: "\n"))
          svg.element("path", ["class": "abort", "fill": "none", "d": Self.bolt(x, layout.y(at: loss.time))])
        }
      }
    }
  }

  /// Draws syncs of one outcome. Those that touch are one bar.
  private func draw(_ syncs: [NodeDisk.Sync], _ x: Double, _ layout: DiagramLayout, _ svg: inout Markup) {
    var rest = syncs[...]
    while let first = rest.popFirst() {
      let top = layout.y(between: first.start)
      var (group, bottom) = ([first], max(top + 2, layout.y(between: first.end)))
      while let next = rest.first, layout.y(between: next.start) < bottom + 2 {
        group.append(rest.removeFirst())
        bottom = max(bottom, layout.y(between: next.end))
      }
      let objects = group.map(\.object).uniqued().enumerated(limit: 3)
      let end = group[group.count - 1].end
      let title =
        "\(first.outcome.mark.text) of \(objects), \(first.start.clock) to \(end.clock), "
        + (group.count > 1 ? "\(group.count.grouped) times" : (end - first.start).short)
      bar(first.outcome.mark.style, x, top...bottom, title, &svg)
    }
  }

  private func bar(
    _ style: String, _ x: Double, _ span: ClosedRange<Double>, _ title: String, _ svg: inout Markup
  ) {
    svg.element("g", ["class": "disk \(style)"]) {
      $0.box("", x, span.lowerBound, 4, max(2, span.upperBound - span.lowerBound), title: title)
    }
  }
}

extension DiskEvent.SyncOutcome {
  /// The class in the style sheet, and the name in a legend.
  fileprivate var mark: (style: String, text: String) {
    switch self {
    case .done: ("ok", "fsync")
    case .failed: ("fail", "failed fsync")
    case .cut: ("info", "interrupted fsync")
    }
  }
}
