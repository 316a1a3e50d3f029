import EddyHistory
import EddyTiming

/// The common parts of plots over time: axes, grid, tints of faults, and a legend.
struct PlotFrame {
  /// An item of the legend: a symbol, drawn around the origin, and its meaning.
  struct Key {
    var symbol: String
    var text: String

    init(_ text: String, _ draw: (inout Markup) -> Void) {
      var svg = Markup()
      draw(&svg)
      self.symbol = svg.string
      self.text = text
    }
  }

  let title: String
  /// The unit of the vertical axis.
  let unit: String
  let time: PlotScale
  package let value: PlotScale
  package let faults: [FaultInterval]

  static let width = 960.0
  static let height = 300.0
  private static let plot = (left: 64.0, right: 944.0, top: 62.0, bottom: 262.0)

  init(title: String, unit: String, duration: Double, value: PlotScale, faults: [FaultInterval]) {
    self.title = title
    self.unit = unit
    self.value = value
    self.faults = faults
    // A margin for events at the end of the run.
    time = PlotScale(kind: .linear, range: 0...max(duration * 1.02, 0.001))
  }

  func x(_ seconds: Double) -> Double {
    Self.plot.left + time.position(seconds) * (Self.plot.right - Self.plot.left)
  }

  func y(_ value: Double) -> Double {
    Self.plot.bottom - self.value.position(value) * (Self.plot.bottom - Self.plot.top)
  }

  /// A picture with the frame and what `content` draws.
  func picture(_ name: String, keys: [Key], _ content: (inout Markup) -> Void) -> Picture {
    let fault = Key("fault active") { $0.box("fault key", -10, -8, 18, 16, radius: 2) }
    let legend = placed(faults.isEmpty ? keys : keys + [fault])
    let extra = legend.last?.y ?? 0
    return Picture(name: name, title: title, width: Self.width, height: Self.height + extra) { svg in
      if extra > 0 { svg.raw("<g transform=\"translate(0,\(px: extra))\">") }
      drawFaults(&svg)
      drawGrid(&svg)
      content(&svg)
      if extra > 0 { svg.raw("</g>") }
      draw(legend, &svg)
    }
  }

  private func drawFaults(_ svg: inout Markup) {
    for fault in faults where fault.start.inSeconds <= time.range.upperBound {
      let (start, end) = (
        x(fault.start.inSeconds), x(min(fault.end?.inSeconds ?? .infinity, time.range.upperBound))
      )
      svg.box(
        "fault", start, Self.plot.top, end - start, Self.plot.bottom - Self.plot.top, title: fault.summary)
    }
  }

  private func drawGrid(_ svg: inout Markup) {
    let (left, right) = ("\(px: Self.plot.left)", "\(px: Self.plot.right)")
    for tick in value.ticks {
      let y = "\(px: self.y(tick))"
      svg.element("line", ["class": "grid", "x1": left, "x2": right, "y1": y, "y2": y])
      svg.label("tick", Self.plot.left - 8, self.y(tick) + 4, tick.axisLabel, anchor: .end)
    }
    for tick in time.ticks {
      svg.label("tick", x(tick), Self.plot.bottom + 18, "\(tick.short(3)) s", anchor: .middle)
    }
    svg.label("unit", 0, Self.plot.top - 10, unit)
  }

  /// The places of the legend's items: beside the title, at the right edge, and in further rows if there are too many.
  private func placed(_ keys: [Key]) -> [(key: Key, x: Double, y: Double)] {
    func width(_ key: Key) -> Double { 34 + textWidth(key.text, size: 12) }
    let right = Self.plot.right
    var x = max(right - keys.reduce(0) { $0 + width($1) }, textWidth(title, size: 15) + 30)
    var y = 0.0
    return keys.map { key in
      if x + width(key) > right + 1, x > 0 { (x, y) = (0, y + 22) }
      defer { x += width(key) }
      return (key, x, y)
    }
  }

  private func draw(_ legend: [(key: Key, x: Double, y: Double)], _ svg: inout Markup) {
    for (key, x, y) in legend {
      svg.element("g", ["transform": "translate(\(px: x + 10),\(px: y + 14))"]) { svg in
        svg.raw(key.symbol)
        svg.label("key", 14, 4, key.text)
      }
    }
  }
}
