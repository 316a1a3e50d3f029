import EddyWire

/// The rows of a CSV file. It holds them until the file ends, because what a cell means depends on its whole column.
struct CSVTable {
  let header: CSVHeader
  var splitter: CSVRows
  private var cells: CSVCells
  /// The bytes of all cells, and where each ends. An array for each cell would take ten times the memory.
  private var bytes: [UInt8] = []
  private var cellEnds: [Int] = [0]
  private var rows: [(line: Int, cells: Range<Int>)] = []

  var rowCount: Int { rows.count }

  /// Whether the dates so far begin with the day; nil if there are none that could begin with the month.
  var isDayFirst: Bool? { cells.times.order }

  init(_ header: CSVHeader, isDayFirst: Bool?) {
    (self.header, splitter, cells) = (
      header, CSVRows(delimiter: header.delimiter), CSVCells(header, isDayFirst: isDayFirst)
    )
  }

  mutating func append(_ row: CSVRows.Row) {
    cells.survey(row.cells)
    rows.append((row.line, cellEnds.count..<cellEnds.count + row.cells.count))
    for cell in row.cells {
      bytes += cell
      cellEnds.append(bytes.count)
    }
  }

  func row(at index: Int) -> CSVRows.Row {
    CSVRows.Row(
      line: rows[index].line, cells: rows[index].cells.map { Array(bytes[cellEnds[$0 - 1]..<cellEnds[$0]]) })
  }

  /// The JSON object that says the same as a row. Call it after the last row has been appended.
  mutating func object(of row: CSVRows.Row) throws(MalformedEntry) -> [UInt8] {
    try header.object(of: row.cells) { (cell: [UInt8], column: Int) throws(MalformedEntry) in
      try cells.value(of: cell, in: column)
    }
  }
}
