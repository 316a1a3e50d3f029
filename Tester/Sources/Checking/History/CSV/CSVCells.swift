import EddyWire

/// Converts the cells of a table to JSON, by the formats that it has found in all rows.
struct CSVCells {
  private enum Role { case time, value, other }

  private static let writes: Set<String> = ["put", "write", "set", "append", "add", "enqueue", "send"]

  private let header: CSVHeader
  private let roles: [Role]
  /// By column: whether it has any text that is no number and no JSON.
  private var hasWords: [Bool]
  private var hasNumbers: [Bool]
  /// The spellings of missing values that some row writes, which makes them words, as the country code `NA` is.
  private var writtenWords: Set<String> = []
  /// All columns of times have one format, and so have all columns of values.
  private var numbersOfTimes = NumberFormat(), numbersOfValues = NumberFormat()
  private(set) var times: TimeFormat

  /// - Parameter isDayFirst: How the dates of earlier files were read; nil if they have not told.
  init(_ header: CSVHeader, isDayFirst: Bool?) {
    (self.header, times) = (header, TimeFormat(expecting: isDayFirst))
    roles = header.fields.map {
      switch $0 {
      case .start, .end, .time, .call, .return: .time
      case .value, .input, .output, .result, .index: .value
      default: .other
      }
    }
    hasWords = roles.map { $0 == .other }
    hasNumbers = roles.map { $0 == .time }
  }

  mutating func survey(_ cells: [[UInt8]]) {
    for (column, cell) in zip(roles.indices, cells) where roles[column] != .other {
      let bytes: ArraySlice<UInt8> = CSVHeader.trimmed(cell)
      if roles[column] == .time {
        if let numeral = Numeral(bytes) {
          // An end of -1 means that there is none.
          if !bytes.elementsEqual("-1".utf8) { numbersOfTimes.note(numeral) }
        } else if let time = SpelledTime(String(decoding: bytes, as: UTF8.self)) {
          times.note(time)
        }
      } else if let numeral = numeral(ofValue: bytes) {
        numbersOfValues.note(numeral)
        hasNumbers[column] = true
      } else if bytes.first != UInt8(ascii: "["), bytes.first != UInt8(ascii: "{") {
        let text: String = String(decoding: bytes, as: UTF8.self)
        if !MissingValue.matches(text) {
          hasWords[column] = hasWords[column] || (try? RawJSON(parsing: text.lowercased())) == nil
        } else if !MissingValue.isNull(text), [.value, .input].contains(header.fields[column]), isWrite(cells)
        {
          writtenWords.insert(text)
        }
      }
    }
  }

  private func isWrite(_ cells: [[UInt8]]) -> Bool {
    zip(header.fields, cells).contains { field, cell in
      [.function, .op, .method].contains(field)
        && Self.writes.contains(String(decoding: CSVHeader.trimmed(cell), as: UTF8.self).lowercased())
    }
  }

  /// Where commas separate cells, `"1,5"` is rather a pair than a number.
  private func numeral(ofValue bytes: ArraySlice<UInt8>) -> Numeral? {
    header.delimiter == UInt8(ascii: ",") && bytes.contains(header.delimiter) ? nil : Numeral(bytes)
  }

  private func isMissing(_ text: String, in column: Int) -> Bool {
    guard header.fields[column] != .key else { return MissingValue.isNull(text) }
    return MissingValue.matches(text, isAmongWords: hasWords[column] || !hasNumbers[column])
      && (roles[column] != .value || !writtenWords.contains(text))
  }

  /// A value must be read in the same way where it is written and where it is returned.
  private var areValuesNumbers: Bool { !roles.indices.contains { roles[$0] == .value && hasWords[$0] } }

  /// Nil if the field is missing.
  mutating func value(of cell: [UInt8], in column: Int) throws(MalformedEntry) -> RawJSON? {
    guard let whole = String(validating: cell, as: UTF8.self) else {
      throw MalformedEntry(reason: "\"\(header.names[column])\" is not UTF-8. Save the file as UTF-8")
    }
    let bytes: ArraySlice<UInt8> = CSVHeader.trimmed(cell)
    let text: String = String(decoding: bytes, as: UTF8.self)
    let field: OperationField? = header.fields[column]
    guard !isMissing(text, in: column) else {
      if [.type, .status, .success].contains(field) { return RawJSON(string: "") }
      return roles[column] == .time || field == .output ? .null : nil
    }
    guard roles[column] != .other || field == .key else { return RawJSON(string: text) }
    try rejectRounded(text, in: column)
    var plain: String = text
    do throws(MalformedEntry) {
      if roles[column] == .time { return RawJSON(string: try time(text, bytes)) }
      if field != .key, areValuesNumbers, let numeral = numeral(ofValue: bytes) {
        plain = try number(numeral, by: numbersOfValues)
      }
    } catch {
      throw MalformedEntry(
        reason: "\"\(header.names[column])\" is \(text.visible(limit: 40)), which \(error.description)")
    }
    if Self.isID(plain, isKey: field == .key) { return RawJSON(string: plain) }
    if let json = try? RawJSON(parsing: Self.json(plain)) { return json }
    guard !text.hasPrefix("["), !text.hasPrefix("{") else {
      throw MalformedEntry(reason: "\"\(header.names[column])\" begins with a bracket, but is not valid JSON")
    }
    return RawJSON(string: header.isPadded || field == .key ? text : whole)
  }

  private mutating func time(_ text: String, _ bytes: ArraySlice<UInt8>) throws(MalformedEntry) -> String {
    if let numeral = Numeral(bytes) { return try number(numeral, by: numbersOfTimes) }
    if let time = SpelledTime(text) { return try times.text(of: time) }
    // A decimal comma before an exponent.
    return text.utf8.contains(UInt8(ascii: ",")) ? text.replacing(",", with: ".") : text
  }

  private func number(_ numeral: Numeral, by format: NumberFormat) throws(MalformedEntry) -> String {
    guard let mark = format.decimalMark(of: numeral, delimiter: header.delimiter) else {
      throw MalformedEntry(
        reason: "may have a separator of thousands or of decimals. Write numbers without the former")
    }
    return numeral.text(decimalMark: mark)
  }

  /// Spreadsheets write `TRUE`, and give all numbers of a column the same number of decimals.
  private static func json(_ text: String) -> String {
    if text.utf8.count <= 5, case let word = text.lowercased(), word == "true" || word == "false" {
      return word
    }
    guard text.utf8.last == UInt8(ascii: "0"), let point = text.firstIndex(of: "."),
      text[point...].dropFirst().allSatisfy({ $0 == "0" }), let integer = Int(text[..<point])
    else { return text }
    return String(integer)
  }

  /// Whether a cell only looks like a number, as the hash `12e3456` and the key `1.10` do. As floating-point numbers,
  /// different IDs could be equal.
  private static func isID(_ text: String, isKey: Bool) -> Bool {
    guard text.first?.isNumber == true, Int(text) == nil else { return false }
    return isKey || text.allSatisfy { $0.isNumber || $0 == "e" || $0 == "E" }
  }

  /// Different values would look like duplicates.
  private func rejectRounded(_ text: String, in column: Int) throws(MalformedEntry) {
    guard text.utf8.contains(UInt8(ascii: "+")), case let parts = text.split(separator: "E+"),
      parts.count == 2,
      Double(parts[0].replacing(",", with: ".")) != nil, let exponent = Int(parts[1]),
      exponent >= max(6, parts[0].count(where: \.isNumber))
    else { return }
    throw MalformedEntry(
      reason: "a spreadsheet has rounded \"\(header.names[column])\" to \(text). Use the original file")
  }
}
