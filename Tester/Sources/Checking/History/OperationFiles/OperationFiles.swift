import EddyTiming
import EddyWire

/// Makes a history and a record of files with operations, whatever ran the test: logs, CSV, EDN or JSON arrays.
///
/// Every line ends up in the history, in the record or in the ``report``. Each file, and each container within a log of
/// Docker Compose, has separate names of processes.
package struct OperationFiles {
  /// The longest line, in bytes; bounds memory.
  static let lengthLimit = 256 << 20

  /// The last line on which the header of a CSV file may be, below a title or comments.
  private static let lastHeaderLine: Int = 50

  /// The length of `{"eddy_operation":{"type":"ok"}}`.
  private static let shortestLine = 32

  /// The assertions and events of the other lines.
  package private(set) var record = TestRecord()
  package private(set) var report = InputReport()
  /// Whether any line has the key `eddy_operation`, or comes from an SDK.
  package private(set) var hasKnownKeys = false
  /// The number of lines that are operations, and of lines that only resemble an operation.
  package private(set) var operationCount = 0, unusableCount = 0
  /// Whether any file is CSV.
  package private(set) var hasCSV: Bool = false
  /// Whether ``history(unit:)`` has changed the order of the lines.
  private(set) var wasSorted: Bool = false

  /// At most one of these is set. Without any, the current file is a log.
  private var probe: FormatProbe?
  private var forms: FormReader?
  private var csv: CSVTable?
  /// The dates of all tables must be read in one way.
  private var isDayFirst: Bool?

  private var kinds: RecordKinds = RecordKinds()
  private var endless: EndlessCalls = EndlessCalls()
  private var table = LineTable()
  private var source = HistorySource()
  /// By file: whether it continues the previous file.
  private var continues: [Bool] = []
  private var scanner = LogScanner()
  private var requests: RequestLines = RequestLines()
  private var observations = ObservationLines()
  private var ignoredFields = IgnoredFields()
  /// The beginning of the current line, and its number.
  private var rest: [UInt8] = []
  private var number = 1
  /// The lines of the current file that hold nothing: their number, and the first few.
  private var ignored: (count: Int, first: [Int]) = (0, [])
  /// The files that end within a line.
  private var truncations: [(file: Int, line: Int)] = []
  /// The last record of the last file, if it is a part of a line. The next part of a rotated log may have the rest.
  private var splitLine: (file: Int, line: Int)?
  private var missingInput: [String] = []

  package init() {}

  init(ignoredFields: IgnoredFields) { self.ignoredFields = ignoredFields }

  /// The files with lines that are operations or resemble them.
  package var filesWithOperations: [String] { table.writers.map { source.files[$0.stream] }.uniqued() }

  /// Begins the next file.
  ///
  /// - Parameter continuesPrevious: Whether the previous file is an older part of the same rotated log.
  package mutating func begin(_ name: String, continuesPrevious: Bool = false) {
    source.files.append(name)
    continues.append(continuesPrevious)
    number = 1
    guard !continuesPrevious else { return }
    (probe, forms, csv, kinds) = (FormatProbe(), nil, nil, RecordKinds())
    scanner = LogScanner()
    if let line = splitLine.take() { truncations.append(line) }
  }

  /// Takes the next bytes of the file, in UTF-8.
  package mutating func feed(_ bytes: UnsafeRawBufferPointer) throws(HistoryFileError) {
    if probe != nil {
      guard let hasForms = probe?.hasForms(after: bytes), let held = probe.take()?.held else { return }
      if hasForms { forms = FormReader() }
      let result = held.withUnsafeBytes { held in Result { () throws(HistoryFileError) in try feed(held) } }
      return try result.get()
    }
    if let forms { return try forms.feed(bytes) { add($0, from: forms) } }
    feedLines(bytes)
    guard rest.count + (csv?.splitter.open?.cells.last?.count ?? 0) <= Self.lengthLimit else {
      throw HistoryFileError(
        line: csv?.splitter.open?.line ?? number, reason: "the line is longer than 256 MiB")
    }
  }

  private mutating func feedLines(_ bytes: UnsafeRawBufferPointer) {
    let unfinished = bytes.forEachLine { line in
      if rest.isEmpty {
        take(line, isWhole: true)
      } else {
        rest += line
        takeRest(isWhole: true)
      }
      number += 1
    }
    rest += unfinished
  }

  /// Ends the file.
  ///
  /// - Parameter isWhole: False if the file is known to be truncated.
  package mutating func end(isWhole: Bool = true) {
    probe.take()?.held.withUnsafeBytes { feedLines($0) }
    if let forms = forms.take() {
      if forms.isCut { noteTruncation(at: forms.currentLine) }
      // The next part of a rotated file has the same format.
      self.forms = FormReader()
    }
    takeRest(isWhole: false)
    addRows()
    let file: Int = source.files.count - 1
    if !isWhole, truncations.last?.file != file { truncations.append((file, number)) }
    splitLine = scanner.parts.isEmpty ? nil : (source.files.count - 1, number - 1)
    guard ignored.count > 0 else { return }
    let lines =
      ignored.first.map { String($0) }.joined(separator: ", ")
      + (ignored.count > ignored.first.count ? ", …" : "")
    report.warnings.append(
      "\(source.files[source.files.count - 1]): ignored \(ignored.count.counted("line")) without an operation "
        + "(line\(ignored.count == 1 ? "" : "s") \(lines))")
    ignored = (0, [])
  }

  /// Notes that operations are missing from the history. No verdict is certain then.
  package mutating func noteMissingInput(_ sentence: String) { missingInput.append(sentence) }

  mutating func noteTruncation(at line: Int) { truncations.append((source.files.count - 1, line)) }

  private mutating func takeRest(isWhole: Bool) {
    let line = rest
    rest = []
    line.withUnsafeBytes { take($0, isWhole: isWhole) }
  }

  private mutating func take(_ line: UnsafeRawBufferPointer, isWhole: Bool) {
    // A power loss leaves zeros in place of lines, and so does a process that empties a file while another writes it.
    let zeros = line.first == 0 ? line.prefix { $0 == 0 }.count : 0
    let isBlank = !line.contains { $0 > UInt8(ascii: " ") }
    if zeros > 0, isBlank, !isWhole { truncations.append((source.files.count - 1, number)) }
    if zeros > 0, isWhole || !isBlank { noteZeros(zeros) }
    guard !isBlank || csv?.splitter.open != nil else { return }
    guard csv == nil else { return takeRows(endingIn: line, isWhole: isWhole) }
    scanner.scan(line)
    // With carriage returns as line endings, the header and the rows are one line.
    if number <= Self.lastHeaderLine, line.first != UInt8(ascii: "{"), let header = CSVHeader(line),
      table.rows.last.map({ Int($0.place.file) }) != source.files.count - 1
    {
      (csv, hasCSV) = (CSVTable(header, isDayFirst: isDayFirst), true)
      return takeRows(endingIn: line, isWhole: isWhole)
    }
    if !isWhole, scanner.isUnfinished, !scanner.findings.contains(where: \.isComplete) {
      return truncations.append((source.files.count - 1, number))
    }
    if scanner.findings.isEmpty { ignoreLine() }
    let place = HistorySource.Place(file: source.files.count - 1, line: number)
    let writer = LineTable.Writer(stream: source.files.count - 1, container: scanner.container)
    for finding in scanner.findings {
      switch finding {
      case .loadedOperation: addLoadedOperation(of: line, isWrapped: true, beside: [], by: writer, place)
      case .bareOperation(let operation):
        let earlier: [RequestLines.Line] =
          operation.isNamedByMethod ? requests.addWithValue(names: operation.unknownFields) : []
        guard earlier.isEmpty else {
          // They come first, and parsing them invalidates `operation`.
          add(earlier)
          _ = scanner.parser.load(line)
          addLoadedOperation(of: line, isWrapped: false, beside: [], by: writer, place)
          continue
        }
        add(operation, of: line, by: writer, place)
      case .request(let request): add(requests.add(request, by: writer, place))
      case .operation(let json, let isWrapped, let others):
        if json.withUnsafeBytes(scanner.parser.load) {
          addLoadedOperation(of: line, isWrapped: isWrapped, beside: others, by: writer, place)
        } else {
          addUnusable(
            line, because: "the value of \"eddy_operation\" must be a JSON object", by: writer, place)
        }
      case .unusable(let reason): addUnusable(line, because: reason, by: writer, place)
      case .event(let bytes, let isOfSDK):
        if isOfSDK { hasKnownKeys = true }
        bytes.withUnsafeBytes { _ = observations.add($0, by: EventWriter(node: 0), at: .zero, to: &record) }
      case .part: break
      }
    }
  }

  private mutating func add(_ lines: [RequestLines.Line]) {
    for line in lines {
      line.json.withUnsafeBytes { bytes in
        _ = scanner.parser.load(bytes)
        addLoadedOperation(of: bytes, isWrapped: false, beside: [], by: line.writer, line.place)
      }
    }
  }

  private mutating func addLoadedOperation(
    of line: UnsafeRawBufferPointer, isWrapped: Bool, beside others: [String], by writer: LineTable.Writer,
    _ place: HistorySource.Place
  ) {
    if isWrapped { hasKnownKeys = true }
    var operation: ParsedLine
    do { operation = try scanner.parser.loadedLine() } catch {
      return addUnusable(line, because: error.description, by: writer, place)
    }
    if !others.isEmpty { operation.unknownFields += others }
    add(operation, of: line, by: writer, place)
  }

  private mutating func add(
    _ operation: ParsedLine, of line: UnsafeRawBufferPointer, by writer: LineTable.Writer,
    _ place: HistorySource.Place
  ) {
    var operation: ParsedLine = operation
    do throws(MalformedEntry) {
      if kinds.isCall(&operation) {
        let call: CallRecord = try CallRecord(operation)
        operationCount += 1
        ignoredFields.add(operation.unknownFields, at: source.text(of: place))
        if call.lacksEnd { endless.add(call, at: source.text(of: place)) }
        call.append(to: &table, by: writer, place)
      } else if let time = operation.time {
        append(operation, at: try Timestamp(time, of: "time"), by: writer, place)
      } else {
        append(operation, at: nil, by: writer, place)
      }
    } catch {
      addUnusable(line, because: error.description, by: writer, place)
    }
  }

  private mutating func append(
    _ operation: ParsedLine, at timestamp: Timestamp?, by writer: LineTable.Writer,
    _ place: HistorySource.Place
  ) {
    if !operation.isOfNemesis {
      operationCount += 1
      ignoredFields.add(operation.unknownFields, at: source.text(of: place))
    } else if operation.function == nil {
      return ignoreLine()
    }
    table.append(operation, at: timestamp, by: writer, place)
  }

  private mutating func addUnusable(
    _ line: UnsafeRawBufferPointer, because reason: String, by writer: LineTable.Writer,
    _ place: HistorySource.Place
  ) {
    unusableCount += 1
    if line.firstRange(of: ObservationLines.operation.utf8) != nil { hasKnownKeys = true }
    table.appendUnusable(
      String(decoding: line.prefix(200), as: UTF8.self), because: reason, by: writer, place)
  }

  private mutating func ignoreLine() {
    ignored.count += 1
    if ignored.first.count < 5 { ignored.first.append(number) }
  }

  private mutating func noteZeros(_ count: Int) {
    let sentence =
      "\(source.files[source.files.count - 1]), line \(number) begins with \(count.counted("zero byte"))"
    if count < Self.shortestLine {
      report.warnings.append(sentence)
    } else {
      missingInput.append(sentence + ", so part of the file was lost.")
    }
  }

  /// The history. Throws if the lines have no order.
  ///
  /// - Parameter unit: The unit of `--time-unit`.
  /// - Complexity: O(n log n) in the number of lines.
  package mutating func history(unit: TimeUnit?) throws(MalformedEntry) -> History {
    if let place = requests.firstAmbiguous(amongOperations: operationCount) {
      missingInput.append(
        "\(source.text(of: place)) has a \"method\", and may be from an access log or an operation. "
          + "Remove the access log, or rename \"method\" to \"op\" in the operations.")
    } else if let place = requests.firstLeftOut() {
      report.warnings.append("ignored an access log, whose first line is \(source.text(of: place))")
    }
    var assembly = HistoryAssembly(source: source, report: report, missingInput: missingInput)
    swap(&assembly.table, &table)
    try assembly.order(unit: unit, continues: continues)
    if let line = splitLine.take() { truncations.append(line) }
    assembly.reportTruncations(truncations)
    let history: History = assembly.history()
    (report, wasSorted) = (assembly.report, assembly.wasSorted)
    endless.note(in: &report)
    if let warning = ignoredFields.warning { report.warnings.append(warning) }
    report.noteOrphans(in: history)
    return history
  }
}

// MARK: - Files that are not logs

extension OperationFiles {
  private var fileWriter: LineTable.Writer {
    LineTable.Writer(stream: source.files.count - 1, container: nil)
  }

  private func place(_ line: Int) -> HistorySource.Place { .init(file: source.files.count - 1, line: line) }

  /// Adds an invocation, a completion or a fault whose time has been read.
  mutating func add(_ operation: ParsedLine, at timestamp: Timestamp?, line: Int) {
    var operation: ParsedLine = operation
    _ = kinds.isCall(&operation)
    append(operation, at: timestamp, by: fileWriter, place(line))
  }

  /// Adds the operation that a reader has loaded.
  mutating func add(_ form: FormReader.Form, from reader: FormReader) {
    do {
      try reader.withLine(of: form) { add($0, of: form.text, by: fileWriter, place(form.line)) }
    } catch {
      addUnusable(form.text, because: "\(error)", by: fileWriter, place(form.line))
    }
  }

  private mutating func takeRows(endingIn line: UnsafeRawBufferPointer, isWhole: Bool) {
    guard let header = csv?.header, let rows = csv?.splitter.rows(endingIn: line, number: number) else {
      return
    }
    for row in rows where !header.isFiller(row.cells) {
      if !isWhole, row.line == rows.last?.line, header.isShort(row.cells) {
        return noteTruncation(at: row.line)
      }
      csv?.append(row)
    }
  }

  private mutating func addRows() {
    guard var table = csv else { return }
    let header: CSVHeader = table.header
    isDayFirst = table.isDayFirst
    // The next part of a rotated file has the same columns.
    csv = CSVTable(header, isDayFirst: isDayFirst)
    for index in 0..<table.rowCount {
      let row: CSVRows.Row = table.row(at: index)
      do throws(MalformedEntry) {
        guard try table.object(of: row).withUnsafeBytes(scanner.parser.load) else {
          throw MalformedEntry(reason: "a cell is nested too deeply")
        }
        let operation: ParsedLine = try scanner.parser.loadedLine()
        Array(row.cells.joined(separator: [header.delimiter])).withUnsafeBytes {
          add(operation, of: $0, by: fileWriter, place(row.line))
        }
      } catch {
        addUnusable(row, of: header, because: error.description)
      }
    }
    if let row = table.splitter.open { addUnusable(row, of: header, because: "a quote is never closed") }
  }

  private mutating func addUnusable(_ row: CSVRows.Row, of header: CSVHeader, because reason: String) {
    let text = row.cells.joined(separator: [header.delimiter]).prefix { $0 != UInt8(ascii: "\n") }
    Array(text).withUnsafeBytes { addUnusable($0, because: reason, by: fileWriter, place(row.line)) }
  }
}

extension LogScanner.Finding {
  /// Whether it shows that its line was written to the end.
  fileprivate var isComplete: Bool {
    switch self {
    case .operation, .loadedOperation, .bareOperation, .request: true
    case .event(let bytes, _): bytes.last { $0 > UInt8(ascii: " ") } == UInt8(ascii: "}")
    case .unusable, .part: false
    }
  }
}
