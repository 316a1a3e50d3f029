import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// The page of a ``Comparison``.
struct ComparisonReport {
  let comparison: Comparison

  init(_ comparison: Comparison) { self.comparison = comparison }

  private static let names = ["A", "B"]

  var html: String {
    ReportShell(title: "Run comparison", stylesheet: Stylesheet.comparison).text { page in
      page.element("h1", text: "Run comparison")
      for write in [story, facts, options, diagrams] { write(&page) }
    }
  }

  private func story(_ page: inout Markup) {
    page.element("div", ["class": "story"]) { page in
      for sentence in comparison.difference.words(("A", "B")).split(separator: "\n") {
        page.element("p", text: String(sentence))
      }
    }
  }

  private func facts(_ page: inout Markup) {
    page.element("section", ["aria-labelledby": "runs"]) { page in
      page.element("h2", ["id": "runs"], text: "Runs")
      table(["A", "B"], corner: "", &page) { page in
        row("directory", comparison.runs.map(\.name), &page)
        row("verdict", comparison.runs.map { RunSummary($0.results).verdict.firstUnquotedLine }, &page)
        row(
          "anomalies",
          comparison.runs.map {
            RunSummary($0.results).anomalies.map(\.name).uniqued().joined(separator: ", ")
          },
          &page)
        row(
          "command",
          comparison.runs.map {
            if case .string(let text)? = $0.options["replay"] { text } else { "not recorded" }
          },
          &page)
        row("messages", comparison.runs.map { $0.recording.messages.count.grouped }, &page)
        row(
          "history entries", comparison.runs.map { $0.recording.history.count.grouped },
          &page)
      }
    }
  }

  private func options(_ page: inout Markup) {
    page.element("section", ["aria-labelledby": "options"]) { page in
      page.element("h2", ["id": "options"], text: "Options that differ")
      let options = comparison.differingOptions
      guard !options.isEmpty else { return page.element("p", text: "None.") }
      table(["A", "B"], corner: "option", &page) { page in
        for (name, texts) in options { row(name, texts, &page) }
      }
    }
  }

  private func table(
    _ columns: [String], corner: String, _ page: inout Markup, rows: (inout Markup) -> Void
  ) {
    page.element("div", ["class": "scroll", "tabindex": "0", "role": "group", "aria-label": "Table"]) {
      page in
      page.element("table") { page in
        page.element("thead") { page in
          page.element("tr") { page in
            page.element("td", text: corner)
            for column in columns { page.element("th", ["scope": "col"], text: column) }
          }
        }
        page.element("tbody", content: rows)
      }
    }
  }

  private func row(_ name: String, _ cells: [String], _ page: inout Markup) {
    page.element("tr") { page in
      page.element("th", ["scope": "row"], text: name)
      for cell in cells { page.element("td", text: cell.isEmpty ? "–" : cell) }
    }
  }

  // MARK: Diagrams

  private var meaningOfLine: String {
    comparison.difference.isOfClients
      ? "the client histories diverge. Messages and times also differ above the line"
      : "the runs diverge. Everything above the line is identical"
  }

  private func diagrams(_ page: inout Markup) {
    guard let time = comparison.difference.time else { return }
    let pictures = comparison.runs.map { MarkedDiagram($0.recording, comparison.window, mark: time) }
    // The marks are at one height, and so is all that is the same before them.
    let lowest = pictures.map(\.markY).max() ?? 0
    page.element("section", ["aria-labelledby": "diagrams"]) { page in
      page.element("h2", ["id": "diagrams"], text: "Around the first difference")
      page.element(
        "p",
        text:
          "Both diagrams show \(comparison.window.from.clock) to \(comparison.window.to.clock), at the same scale. The "
          + "red line is at \(time.clock), where \(meaningOfLine).")
      page.element("div", ["class": "panes"]) { page in
        for (name, picture) in zip(Self.names, pictures) {
          page.element("figure") { page in
            page.element("figcaption", text: name)
            page.element(
              "div", ["class": "pane", "tabindex": "0", "role": "group", "aria-label": "Diagram of \(name)"]
            ) {
              $0.raw(picture.svg(height: lowest))
            }
          }
        }
      }
    }
  }
}

/// A Lamport diagram with a line across it at one time.
private struct MarkedDiagram {
  private let drawing: DiagramDrawing
  /// The height of the line below the picture's top, in pixels.
  let markY: Double

  init(_ recording: Recording, _ window: (from: Instant, to: Instant), mark: Instant) {
    let trace = Trace(recording)
    let filter = DiagramFilter(
      from: window.from, to: window.to, nodes: recording.nodes, limit: Comparison.limit)
    drawing = DiagramDrawing(trace, DiagramSelection(trace, filter))
    markY = drawing.layout.y(at: mark)
  }

  /// The picture as an element, moved down so that the line is at `height`.
  func svg(height: Double) -> String {
    var line = Markup()
    line.element("g", ["class": "difference"]) { line in
      line.element("title", text: "The runs diverge here")
      line.path("", "M0 \(px: markY)H\(px: drawing.layout.width)")
    }
    var svg = drawing.picture.svg(stylesheet: "")
    svg.removeLast("</svg>".count)
    var spaced = Markup()
    spaced.element(
      "svg", ["width": "1", "height": "\(px: height - markY)", "aria-hidden": "true", "class": "space"])
    return spaced.string + svg + line.string + "</svg>"
  }
}
