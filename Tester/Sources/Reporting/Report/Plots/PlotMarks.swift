/// The marks of one colour and shape in a plot. Marks at the same position are drawn once, which bounds the file's size.
struct PlotMarks {
  /// The style class of the colour.
  let style: String
  var outcome: OutcomeStyle = .ok
  var path: String = ""
  var positions: Set<Int> = []

  /// Adds a mark at the nearest multiple of `step` pixels.
  mutating func add(_ x: Double, _ y: Double, step: Double = 0.5) {
    let (column, row): (Double, Double) = ((x / step).rounded(), (y / step).rounded())
    guard positions.insert(Int(column) << 16 + Int(row)).inserted else { return }
    path += "M\(px: column * step) \(px: row * step)\(shape)"
  }

  func draw(_ svg: inout Markup) {
    guard !path.isEmpty else { return }
    svg.element("g", ["class": "dot \(style)"]) { $0.path(outcome.rawValue, path) }
  }

  func key(_ text: String) -> PlotFrame.Key {
    PlotFrame.Key(text, PlotMarks(style: "key \(style)", outcome: outcome, path: "M0 0\(shape)").draw)
  }

  /// The path of a symbol around the current point: a dot, a dash, a cross or a triangle.
  private var shape: String {
    switch outcome {
    case .ok, .open: "h0"
    case .legal: "m-2.5 0h5"
    case .fail: "m-4 -4l8 8m0 -8l-8 8"
    case .info: "m0 -5l5 9h-10z"
    }
  }
}
