import EddyHistory
import EddyVerdicts

/// Draws a matrix as a table of coloured cells.
struct MatrixDrawing {
  private let matrix: Matrix
  private let nameWidth: Double
  private let cellWidth: Double

  private static let top = 76.0
  private static let rowHeight = 26.0
  private static let textSize = 11.0
  /// The maximum length of a row's name and of a cell's text, in characters.
  private static let nameLimit = 44
  private static let cellLimit = 12

  init(_ matrix: Matrix) {
    self.matrix = matrix
    let names = matrix.rows.map { $0.name.shortened(to: Self.nameLimit) } + [matrix.columnName]
    nameWidth = (names.map { textWidth($0, size: Self.textSize) }.max() ?? 0) + 14
    let texts = matrix.columns + matrix.rows.flatMap { $0.cells.compactMap { $0?.text } }
    let widest = texts.map { textWidth($0.shortened(to: Self.cellLimit), size: Self.textSize) }.max() ?? 0
    cellWidth = max(26, widest + 10)
  }

  func picture(_ name: String) -> Picture {
    let width = nameWidth + Double(matrix.columns.count) * cellWidth + 12
    let height = Self.top + Double(matrix.rows.count) * Self.rowHeight + 10
    let title = textWidth(matrix.title, size: 15) + 8
    let legend = matrix.legend.filter { occurs($0.tone) }.reduce(0) { $0 + Self.width(ofKey: $1.text) }
    return Picture(name: name, title: matrix.title, width: max(width, title, legend, 560), height: height) {
      svg in
      drawLegend(&svg)
      drawColumns(&svg)
      for (index, row) in matrix.rows.enumerated() { draw(row, at: index, &svg) }
    }
  }

  private func drawLegend(_ svg: inout Markup) {
    var x = 0.0
    for entry in matrix.legend where occurs(entry.tone) {
      svg.box("matrix \(entry.tone.rawValue)", x, 30, 14, 12)
      svg.label("tick", x + 19, 40, entry.text)
      x += Self.width(ofKey: entry.text)
    }
  }

  private static func width(ofKey text: String) -> Double { 19 + textWidth(text, size: textSize) + 18 }

  private func occurs(_ tone: Matrix.Tone) -> Bool {
    matrix.rows.contains { $0.cells.contains { $0?.tone == tone } }
  }

  private func drawColumns(_ svg: inout Markup) {
    svg.label("tick", 0, Self.top - 8, matrix.columnName)
    for (index, column) in matrix.columns.enumerated() {
      svg.label(
        "tick", x(index) + cellWidth / 2, Self.top - 8, column.shortened(to: Self.cellLimit), anchor: .middle)
    }
  }

  private func draw(_ row: Matrix.Row, at index: Int, _ svg: inout Markup) {
    let y = Self.top + Double(index) * Self.rowHeight
    svg.label("value", 0, y + 17, row.name.shortened(to: Self.nameLimit))
    for (column, cell) in row.cells.enumerated() {
      guard let cell else { continue }
      svg.element("g") { svg in
        svg.element(
          "title", text: "\(row.name), \(matrix.columnName) \(matrix.columns[column]): \(cell.text)")
        svg.box(
          "matrix \(cell.tone.rawValue)", x(column) + 1, y + 1, cellWidth - 2, Self.rowHeight - 2, radius: 3)
        svg.label(
          "value", x(column) + cellWidth / 2, y + 17, cell.text.shortened(to: Self.cellLimit), anchor: .middle
        )
      }
    }
  }

  private func x(_ column: Int) -> Double { nameWidth + Double(column) * cellWidth }
}
