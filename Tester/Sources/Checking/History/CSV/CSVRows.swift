/// Splits the lines of a CSV file into rows of cells, as RFC 4180 describes them, but with any delimiter and line ending.
struct CSVRows {
  struct Row {
    /// The line on which it begins, from 1.
    var line: Int
    var cells: [[UInt8]] = []
  }

  private enum State { case plain, quoted, afterQuote }

  let delimiter: UInt8
  private var state: State = .plain
  /// A row that continues in the next line, because a quote is open.
  private(set) var open: Row?
  /// The number of lines that ended with a carriage return alone, which the caller does not count.
  private var extraLines: Int = 0

  init(delimiter: UInt8) { self.delimiter = delimiter }

  /// Returns the rows that end in a line. O(length of the line).
  mutating func rows(endingIn line: UnsafeRawBufferPointer, number: Int) -> [Row] {
    let (quote, carriageReturn) = (UInt8(ascii: "\""), UInt8(ascii: "\r"))
    var rows: [Row] = []
    var row: Row = open.take() ?? Row(line: number + extraLines)
    var cell: [UInt8] = row.cells.popLast() ?? []
    var end: Int = line.count
    while end > 0, line[end - 1] == carriageReturn { end -= 1 }
    for byte in line[..<end] {
      if state == .quoted {
        if byte == quote { state = .afterQuote } else { cell.append(byte) }
      } else if byte == delimiter || byte == carriageReturn {
        row.cells.append(cell)
        (cell, state) = ([], .plain)
        guard byte == carriageReturn else { continue }
        rows.append(row)
        extraLines += 1
        row = Row(line: number + extraLines)
      } else if byte == quote, state == .afterQuote {
        cell.append(quote)
        state = .quoted
      } else if byte == quote, cell.last ?? 0 <= UInt8(ascii: " "),
        cell.allSatisfy({ $0 <= UInt8(ascii: " ") })
      {
        (cell, state) = ([], .quoted)
      } else if state == .plain || byte != UInt8(ascii: " ") {
        cell.append(byte)
        state = .plain
      }
    }
    if state == .quoted { cell.append(UInt8(ascii: "\n")) }
    row.cells.append(cell)
    if state == .quoted {
      open = row
    } else {
      rows.append(row)
      state = .plain
    }
    return rows
  }
}
