// The shapes that pictures consist of. Coordinates are pixels, and a style is a list of classes.

extension Markup {
  /// The point of a text that its `x` names.
  package enum Anchor: String { case start, middle, end }

  /// A picture as an SVG element. It contains the style sheet unless that is empty.
  package static func svg(
    _ style: String, title: String, width: Double, height: Double, stylesheet: String,
    content: (inout Markup) -> Void
  ) -> String {
    var svg = Markup()
    svg.element(
      "svg",
      [
        "xmlns": "http://www.w3.org/2000/svg", "class": style, "width": "\(px: width)",
        "height": "\(px: height)", "viewBox": "0 0 \(px: width) \(px: height)", "role": "img",
      ]
    ) { svg in
      svg.element("title", text: title)
      if !stylesheet.isEmpty { svg.element("style") { $0.raw(stylesheet) } }
      content(&svg)
    }
    return svg.string
  }

  package mutating func label(
    _ style: String, _ x: Double, _ y: Double, _ text: String, anchor: Anchor = .start
  ) {
    let (x, y) = ("\(px: x)", "\(px: y)")
    guard anchor != .start else { return element("text", ["class": style, "x": x, "y": y], text: text) }
    element("text", ["class": style, "x": x, "y": y, "text-anchor": anchor.rawValue], text: text)
  }

  /// - Parameter title: Its tooltip.
  package mutating func box(
    _ style: String, _ x: Double, _ y: Double, _ width: Double, _ height: Double, radius: Double = 0,
    title: String? = nil
  ) {
    let attributes: Attributes = [
      "class": style, "x": "\(px: x)", "y": "\(px: y)", "width": "\(px: width)",
      "height": "\(px: max(0, height))",
      "rx": "\(px: radius)",
    ]
    guard let title else { return element("rect", attributes) }
    element("rect", attributes) { $0.element("title", text: title) }
  }

  /// - Parameter outline: Commands of SVG, such as `M0 0H8`.
  package mutating func path(_ style: String, _ outline: String) {
    element("path", style.isEmpty ? ["d": outline] : ["class": style, "d": outline])
  }
}
