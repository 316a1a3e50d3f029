import EddyWire

/// The columns of a table of operations. It converts each row to the JSON object that says the same.
struct CSVHeader {
  let delimiter: UInt8
  private let names: [String]
  private let fields: [OperationField?]
  /// By column: its name in JSON, and a colon.
  private let keys: [[UInt8]]
  /// Whether the writer puts spaces around cells, so that they are not a part of any value.
  private let isPadded: Bool

  private static let lengthLimit: Int = 4_096
  /// How databases and programming languages print null.
  private static let nulls: Set<String> = ["", "NULL", "null", "None", "nil", "\\N"]
  private static let missingTimes: Set<String> = ["null", "none", "nil", "na", "n/a", "nan", "nat", "-"]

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

  func object(of cells: [[UInt8]]) throws(MalformedEntry) -> [UInt8] {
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
      guard let value = try value(of: cell, in: column) else { continue }
      if object.count > 1 { object.append(UInt8(ascii: ",")) }
      object += keys[column]
      value.withUnsafeBytes { object += $0 }
    }
    object.append(UInt8(ascii: "}"))
    return object
  }

  /// Nil if the field is missing.
  private func value(of cell: [UInt8], in column: Int) throws(MalformedEntry) -> RawJSON? {
    guard let whole = String(validating: cell, as: UTF8.self) else {
      throw MalformedEntry(reason: "\"\(names[column])\" is not UTF-8. Save the file as UTF-8")
    }
    let text: String = String(decoding: Self.trimmed(cell), as: UTF8.self)
    let word: String = text.utf8.count > 5 ? text : text.lowercased()
    switch fields[column] {
    case .type, .status, .success: return RawJSON(string: Self.nulls.contains(text) ? "" : text)
    case .start, .end, .time, .call, .return:
      guard !Self.nulls.contains(text), !Self.missingTimes.contains(word) else { return .null }
      try rejectRounded(text, in: column)
      // Spreadsheets use semicolons where the comma is the decimal separator.
      return RawJSON(string: delimiter == UInt8(ascii: ";") ? text.replacing(",", with: ".") : text)
    case .value, .input, .output, .result, .key, .index:
      guard !Self.nulls.contains(text) else { return fields[column] == .output ? .null : nil }
      try rejectRounded(text, in: column)
      if Self.isID(text, isKey: fields[column] == .key) { return RawJSON(string: text) }
      // pandas writes all integers of a column that way if one of its cells is empty.
      if text.hasSuffix(".0"), let integer = Int(text.dropLast(2)) { return RawJSON(integer) }
      if let json = try? RawJSON(parsing: word == "true" || word == "false" ? word : text) { return json }
      guard !text.hasPrefix("["), !text.hasPrefix("{") else {
        throw MalformedEntry(reason: "\"\(names[column])\" begins with a bracket, but is not valid JSON")
      }
      return RawJSON(string: isPadded || fields[column] == .key ? text : whole)
    default: return Self.nulls.contains(text) ? nil : RawJSON(string: text)
    }
  }

  /// Whether a cell only looks like a number, as the hash `12e3456` and the key `1.10` do. As floating-point numbers,
  /// different IDs could be equal.
  private static func isID(_ text: String, isKey: Bool) -> Bool {
    guard text.first?.isNumber == true, Int(text) == nil else { return false }
    return isKey || text.allSatisfy { $0.isNumber || $0 == "e" || $0 == "E" }
  }

  /// Equal timestamps would make all calls concurrent, and equal values would look like duplicates.
  private func rejectRounded(_ text: String, in column: Int) throws(MalformedEntry) {
    guard text.utf8.contains(UInt8(ascii: "+")), case let parts = text.split(separator: "E+"),
      parts.count == 2,
      Double(parts[0].replacing(",", with: ".")) != nil, let exponent = Int(parts[1]),
      exponent >= max(6, parts[0].count(where: \.isNumber))
    else { return }
    throw MalformedEntry(
      reason: "a spreadsheet has rounded \"\(names[column])\" to \(text). Use the original file")
  }

  private static func name(_ cell: [UInt8]) -> String {
    String(
      decoding: trimmed(cell.starts(with: "\u{FEFF}".utf8) ? Array(cell.dropFirst(3)) : cell), as: UTF8.self)
  }

  private static func trimmed(_ cell: [UInt8]) -> ArraySlice<UInt8> {
    var rest: ArraySlice<UInt8> = cell.drop { $0 <= UInt8(ascii: " ") }
    while let last = rest.last, last <= UInt8(ascii: " ") { rest.removeLast() }
    return rest
  }
}
