import EddyWire

/// The columns of a table of operations. It converts each row to the JSON object that says the same.
struct CSVHeader {
  let delimiter: UInt8
  let names: [String]
  let fields: [OperationField?]
  /// By column: its name in JSON, and a colon.
  private let keys: [[UInt8]]
  /// Whether the writer puts spaces around cells, so that they are not a part of any value.
  let isPadded: Bool

  private static let lengthLimit: Int = 4_096

  /// Nil unless the line names the columns that operations need.
  init?(_ line: UnsafeRawBufferPointer) {
    let first = UnsafeRawBufferPointer(
      rebasing: line.prefix(Self.lengthLimit).prefix { $0 != UInt8(ascii: "\r") })
    for delimiter in ",;\t|".utf8 where first.contains(delimiter) {
      var splitter: CSVRows = CSVRows(delimiter: delimiter)
      let cells: [[UInt8]] = splitter.rows(endingIn: first, number: 1).first?.cells ?? []
      let names: [String] = cells.map(Self.name)
      let fields: [OperationField?] = names.map { OperationField(name: $0) }
      guard OperationField.describeCall(fields) || fields.contains(.type) && fields.contains(.function) else {
        continue
      }
      (self.delimiter, self.names, self.fields) = (delimiter, names, fields)
      keys = names.enumerated().map {
        Array(RawJSON(string: $1.isEmpty ? "column \($0 + 1)" : $1).bytes) + [UInt8(ascii: ":")]
      }
      isPadded = cells.contains { $0.first == UInt8(ascii: " ") || $0.last == UInt8(ascii: " ") }
      return
    }
    return nil
  }

  /// Whether a row is empty, or repeats the header, as it does in files that were joined.
  func isFiller(_ cells: [[UInt8]]) -> Bool {
    cells.allSatisfy { Self.trimmed($0).isEmpty } || cells.lazy.map(Self.name).elementsEqual(names)
  }

  /// Whether a row ends before the last column that has a name.
  func isShort(_ cells: [[UInt8]]) -> Bool { names.dropFirst(cells.count).contains { !$0.isEmpty } }

  /// - Parameter value: Converts the cell of a column; nil if the field is missing.
  func object(of cells: [[UInt8]], value: ([UInt8], Int) throws(MalformedEntry) -> RawJSON?)
    throws(MalformedEntry) -> [UInt8]
  {
    guard !isShort(cells), cells.dropFirst(names.count).allSatisfy({ Self.trimmed($0).isEmpty }) else {
      throw MalformedEntry(
        reason: "the row has \(cells.count.counted("cell")), but the header has \(names.count)"
          + (cells.count > names.count ? ". Put quotes around a cell that contains the delimiter" : ""))
    }
    var object: [UInt8] = [UInt8(ascii: "{")]
    for (column, cell) in zip(names.indices, cells) {
      if let field = fields[column], fields[..<column].contains(field) {
        throw MalformedEntry(reason: "the header has two columns for \"\(field.rawValue)\"")
      }
      guard let value = try value(cell, column) else { continue }
      if object.count > 1 { object.append(UInt8(ascii: ",")) }
      object += keys[column]
      value.withUnsafeBytes { object += $0 }
    }
    object.append(UInt8(ascii: "}"))
    return object
  }

  private static func name(_ cell: [UInt8]) -> String {
    String(
      decoding: trimmed(cell.starts(with: "\u{FEFF}".utf8) ? Array(cell.dropFirst(3)) : cell), as: UTF8.self)
  }

  static func trimmed(_ cell: [UInt8]) -> ArraySlice<UInt8> {
    var rest: ArraySlice<UInt8> = cell.drop { $0 <= UInt8(ascii: " ") }
    while let last = rest.last, last <= UInt8(ascii: " ") { rest.removeLast() }
    return rest
  }
}
