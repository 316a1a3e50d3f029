import EddyVerdicts

/// A drawing with a name and a title, for a separate file or for a page.
struct Picture {
  /// The name of the file, without extension.
  let name: String
  let title: String
  private let width: Double
  private let height: Double
  /// The markup of the drawing, below the title.
  private let content: String

  init(name: String, title: String, width: Double, height: Double, _ content: (inout Markup) -> Void) {
    self.name = name
    self.title = title
    self.width = width
    self.height = height
    var markup = Markup()
    content(&markup)
    self.content = markup.string
  }

  /// The picture as an SVG file.
  var svg: String { draw(stylesheet: Stylesheet.plotFile) + "\n" }

  /// The picture as an element of a page that contains ``Stylesheet/run``.
  var element: String { draw(stylesheet: "") }

  private func draw(stylesheet: String) -> String {
    Markup.svg("plot", title: title, width: width, height: height, stylesheet: stylesheet) { svg in
      svg.element("rect", ["class": "paper", "width": "100%", "height": "100%"])
      svg.label("title", 0, 18, title)
      svg.raw(content)
    }
  }
}

extension Figure {
  /// The figure as a drawing, whose file has this name.
  func picture(_ name: String) -> Picture {
    switch self {
    case .registerTimeline(let timeline): RegisterTimelineDrawing(timeline).picture(name)
    case .cycle(let cycle): CycleDrawing(cycle).picture(name)
    case .matrix(let matrix): MatrixDrawing(matrix).picture(name)
    }
  }
}
