import EddyRecords
import EddyTiming

/// Draws a Lamport diagram as SVG.
package final class DiagramDrawing {
  let timeline: Timeline
  let content: DiagramContent
  package let layout: DiagramLayout
  let legend: DiagramLegend
  let layers: [any DiagramLayer]
  private let faults: [FaultInterval]
  /// By fault: the column of its bar.
  private let columns: [Int]
  private let width: Double

  private static let faultColumn = 18.0
  private static let padding = 16.0

  package init(_ content: DiagramContent, layers: [any DiagramLayer] = []) {
    self.content = content
    self.layers = layers
    timeline = content.timeline
    faults = timeline.history.faults.filter { $0.overlaps(content.window) }
    columns = Self.columns(of: faults)
    let boundaries: [Instant] =
      (faults.flatMap { [$0.start, $0.end] } + [content.abort?.time]).compactMap(\.self)
      .filter { content.window.contains($0) } + layers.flatMap(\.times)
    let leftRoom: Double = layers.map(\.room.left).max() ?? 0
    let left: Double = DiagramLayout.axisWidth + Double(Set(columns).count) * Self.faultColumn + leftRoom
    // The legend's height depends on the width, which depends only on the lanes, so they are laid out first.
    let draft = DiagramLayout(content, boundaries: [], left: left, top: 0)
    let rightRoom: Double = max(DiagramLayout.margin, layers.map(\.room.right).max() ?? 0)
    let footerWidth: Double = layers.compactMap(\.footer?.width).max() ?? 0
    width = max(draft.width + (rightRoom - DiagramLayout.margin), footerWidth + 2 * Self.padding, 760)
    // The legend is limited to the width of a window, so that it is visible without scrolling.
    legend = DiagramLegend(
      content, faults, layers.flatMap(\.legend), width: min(width, 1000) - 2 * Self.padding)
    layout = DiagramLayout(
      content, boundaries: boundaries, left: left, top: Self.padding + legend.height + 58)
  }

  /// The picture, which is the same with every style sheet.
  package var picture: DiagramPicture {
    var svg = Markup()
    svg.element("rect", ["class": "paper", "width": "100%", "height": "100%"])
    svg.element("g", ["transform": "translate(\(px: Self.padding),\(px: Self.padding))"]) {
      legend.draw(into: &$0)
    }
    drawFaults(&svg)
    drawAxis(&svg)
    drawLanes(&svg)
    for layer in layers { layer.drawBelow(layout, &svg) }
    drawEvents(&svg)
    drawAbort(&svg)
    let footers: [DiagramFooter] = layers.compactMap(\.footer)
    var height: Double = layout.bottom + (content.abort == nil && footers.isEmpty ? 44 : 56)
    for footer in footers {
      let place: String = "translate(\(px: Self.padding),\(px: height))"
      svg.element("g", ["class": footer.style, "transform": place], content: footer.draw)
      height += footer.height + Self.padding
    }
    return DiagramPicture(
      title: "Lamport diagram: \(legend.title)", width: width, height: height, content: svg.string)
  }
}

// MARK: - Faults

extension DiagramDrawing {
  /// Gives each kind of fault a column, and more if several of the kind are in force at once.
  private static func columns(of faults: [FaultInterval]) -> [Int] {
    var (columns, count) = (faults.map { _ in 0 }, 0)
    for kind in Fault.recorded {
      var ends: [Instant] = []
      for (index, fault) in faults.enumerated() where fault.fault == kind {
        let column = ends.firstIndex { $0 <= fault.start } ?? ends.count
        if column == ends.count { ends.append(fault.start) }
        ends[column] = fault.end ?? Instant(nanoseconds: .max)
        columns[index] = count + column
      }
      count += ends.count
    }
    return columns
  }

  private func drawFaults(_ svg: inout Markup) {
    guard !faults.isEmpty else { return }
    svg.element("g", ["class": "faults"]) { svg in
      for (interval, column) in zip(faults, columns) {
        let top = max(layout.top, layout.y(at: interval.start)) - 6
        let bottom = (interval.end.map { layout.y(at: $0) } ?? layout.bottom) + 6
        drawBar(interval, x: DiagramLayout.axisWidth + Double(column) * Self.faultColumn, top, bottom, &svg)
        drawLanes(under: interval, top, bottom, &svg)
      }
    }
  }

  /// Ends the lanes with a line that says why the run was aborted.
  private func drawAbort(_ svg: inout Markup) {
    guard let abort = content.abort else { return }
    let y = layout.bottom + 20
    svg.path("abort", "M76 \(px: y)H\(px: width - 12)")
    svg.label("wrong b", 76, y + 16, "\(abort.time.seconds), \(abort.label)")
  }

  /// Draws a bar with the fault's name beside the time axis, and a faint tint over all lanes.
  private func drawBar(
    _ interval: FaultInterval, x: Double, _ top: Double, _ bottom: Double, _ svg: inout Markup
  ) {
    let (start, height) = (x + Self.faultColumn, bottom - top)
    svg.element("g") { svg in
      svg.element("title", text: tooltip(of: interval))
      svg.box("fault", start, top, width - start, height)
      svg.box("bar", x, top, Self.faultColumn - 3, height, radius: 3)
      let text = interval.record.label.shortened(to: max(2, Int((height - 8) / 5.8)))
      guard height > 40 else { return }
      svg.element(
        "text", ["transform": "translate(\(px: x + 4.5),\(px: top + 6)) rotate(90)", "class": "muted"],
        text: text)
    }
  }

  private func tooltip(of interval: FaultInterval) -> String {
    let details = interval.record.details(among: timeline.nodes)
    return interval.summary + (details.map { "\n\($0)" } ?? "")
  }

  /// Tints the lanes of the nodes that the fault concerns.
  private func drawLanes(under interval: FaultInterval, _ top: Double, _ bottom: Double, _ svg: inout Markup)
  {
    for mark in interval.record.marks(among: timeline.nodes) {
      guard let lane = timeline.nodes.firstIndex(of: mark.node), let x = layout.laneX[lane] else {
        continue
      }
      svg.box(mark.tint.style, x - 8, top, 16, bottom - top, radius: 3, title: "\(mark.node) \(mark.text)")
    }
  }
}

// MARK: - Axis and lanes

extension DiagramDrawing {
  /// The minimum distance of two times on the axis, in pixels.
  private static let tickDistance = 24.0
  /// The minimum length of a pause that is labelled, because the scale compresses it.
  private static let longPause = Duration.milliseconds(500)

  private func drawAxis(_ svg: inout Markup) {
    var last = -Double.infinity
    for row in layout.rows {
      if row.gap >= Self.longPause {
        let y = "\(px: row.y - 18)"
        svg.element(
          "text", ["class": "muted", "x": "70", "y": y, "text-anchor": "end"], text: "+ \(row.gap.short)")
      } else if row.y - last < Self.tickDistance {
        continue
      }
      last = row.y
      let y = "\(px: row.y)"
      svg.element("line", ["class": "row", "x1": "76", "x2": "\(px: width - 12)", "y1": y, "y2": y])
      svg.label("time", 70, row.y + 4, tick(row.time), anchor: .end)
    }
  }

  /// A time on the axis, with more decimals for a shorter picture. It is truncated, as in explanations.
  private func tick(_ time: Instant) -> String {
    let window = content.window.upperBound - content.window.lowerBound
    let (decimals, unit) =
      window >= .seconds(1) ? (3, 1_000_000) : window >= .milliseconds(50) ? (4, 100_000) : (6, 1000)
    return "\(Instant(nanoseconds: time.nanoseconds / unit * unit).inSeconds.fixed(decimals)) s"
  }

  /// The distance after which the names of the lanes are repeated, in pixels, so that they stay visible.
  private static let nameDistance = 640.0

  private func drawLanes(_ svg: inout Markup) {
    let (top, bottom) = ("\(px: layout.top - 20)", "\(px: layout.bottom + 20)")
    for lane in content.lanes {
      guard let x = layout.laneX[lane] else { continue }
      svg.element("line", ["class": "axis", "x1": "\(px: x)", "x2": "\(px: x)", "y1": top, "y2": bottom])
      drawName(lane, x, &svg)
    }
  }

  /// Repeats the names of the lanes, preferably in gaps between events.
  func repeatNames(_ svg: inout Markup, _ labels: inout LabelPlacer) {
    var last = layout.top
    for (row, next) in zip(layout.rows, layout.rows.dropFirst()) {
      let distance = row.y - last
      guard distance > Self.nameDistance, next.y - row.y >= 30 || distance > 1.5 * Self.nameDistance,
        layout.bottom - row.y > Self.nameDistance / 3
      else { continue }
      last = row.y
      let y = (row.y + next.y) / 2 + 4
      for lane in content.lanes {
        guard let x = layout.laneX[lane], timeline.lanes[lane].role != .client || hasRoomForClients else {
          continue
        }
        let name = timeline.lanes[lane].name
        let size = textWidth(name, size: 11)
        _ = labels.reserve(.init(x: x - size / 2, y: y - 10, width: size, height: 12))
        svg.label("lane", x, y, name, anchor: .middle)
      }
    }
  }

  /// Whether the names of a node and of its client fit side by side.
  private var hasRoomForClients: Bool { layout.spacing > 76 }

  /// Draws the name of a lane; a client's above its node's if it does not fit beside it.
  private func drawName(_ lane: Int, _ x: Double, _ svg: inout Markup) {
    let name = timeline.lanes[lane].name
    let isClient = timeline.lanes[lane].role == .client
    let size = textWidth(name, size: 11) + 14
    if !isClient {
      svg.box("pill", x - size / 2, layout.top - 42, size, 20, radius: 6)
    }
    let y = layout.top - (isClient && !hasRoomForClients ? 46 : 28)
    svg.label(isClient ? "lane c" : "lane", x, y, name, anchor: .middle)
  }
}

extension FaultInterval {
  /// The label with start and end.
  package var summary: String { "\(record.label), \(start.clock) to \(end?.clock ?? "the end")" }
}

extension FaultTint {
  /// The class in the style sheet.
  package var style: String {
    if case .side(let number) = self { Self.side(number % Theme.sideCount).name } else { name }
  }
}
