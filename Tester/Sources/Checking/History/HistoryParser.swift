import EddyTiming
import EddyWire

/// Reads a recorded history piece by piece: EDN, JSON that is not one object per line, or lines with an `index`.
///
/// Entries as Eddy and Jepsen write them go straight into the history, which shares the text of long values. Once an
/// entry needs more than that, all entries go to ``OperationFiles``, so that they mean what they would in a log.
package struct HistoryParser {
  /// Whether the first entry shows a recorded history; nil before it. Any other file is for ``OperationFiles``.
  package private(set) var isRecorded: Bool?

  private let name: String
  private let forms: FormReader = FormReader()
  private var importer: HistoryImporter
  /// The line of each of the importer's entries.
  private var lines: [Int32] = []
  private var ignoredFields: IgnoredFields = IgnoredFields()
  /// Whether the file begins as Jepsen's histories do, whose times are nanoseconds.
  private var isJepsens: Bool = false
  /// All entries, once the importer has given up.
  private var table: OperationFiles?
  /// Why the entries are no history in the order of the file.
  private var defect: MalformedEntry?

  /// - Parameters:
  ///   - name: The name of the file, for messages.
  ///   - unit: The unit of `--time-unit`.
  ///   - isStored: Whether the file belongs to a run that Eddy stored.
  package init(name: String, unit: TimeUnit?, isStored: Bool) {
    self.name = name
    importer = HistoryImporter(isStored: isStored, unit: unit)
  }

  package mutating func feed(_ bytes: UnsafeRawBufferPointer) throws(HistoryFileError) {
    let forms: FormReader = forms
    try forms.feed(bytes) { form in
      if table == nil { try forms.withLine(of: form) { try stream($0, form) } }
      table?.add(form, from: forms)
    }
  }

  /// The history, and what it lacks of the file.
  ///
  /// - Parameter isWhole: False if the file is known to be truncated.
  package mutating func finish(isWhole: Bool) throws(MalformedEntry) -> (History, InputReport) {
    guard isRecorded != nil || !forms.isCut else {
      throw .init(reason: "\(name), line \(forms.currentLine): the first operation is not complete")
    }
    if isJepsens, let unit = importer.unit, unit != .nanoseconds {
      throw .init(
        reason:
          "--time-unit \(unit.rawValue) does not apply to \(name), whose format has times in nanoseconds")
    }
    if table == nil, !importer.isStored, !importer.isInOrder || !isJepsens && importer.mayHaveUnixTimes {
      moveToTable()
    }
    let cut: Int? = forms.isCut || !isWhole ? forms.currentLine : nil
    guard var table = table.take() else { return streamedHistory(cutAt: cut) }
    if let cut { table.noteTruncation(at: cut) }
    let history: History = try table.history(unit: isJepsens ? .nanoseconds : importer.unit)
    if let defect, !table.wasSorted { throw defect }
    return (history, table.report)
  }

  private func streamedHistory(cutAt cut: Int?) -> (History, InputReport) {
    var history: History = importer.history
    history.source.files = [name]
    history.source.places = lines.map { .init(file: 0, line: Int($0)) }
    if !isJepsens, importer.unit == nil { history.source.assumedTimeUnit = .nanoseconds }
    var report: InputReport = InputReport()
    if let cut { report.gaps.append(InputReport.truncation(of: name, at: cut)) }
    if importer.renumberedCount > 0 {
      report.warnings.append(
        "\(name): \(importer.renumberedCount) entries have an index that does not match their position. "
          + "Entries are renumbered from 0 in file order")
    }
    if !importer.isStored { report.noteContradictingTimes(in: &history, orderedBy: "\"index\"") }
    report.noteOrphans(in: history)
    if let warning = ignoredFields.warning { report.warnings.append(warning) }
    return (history, report)
  }

  /// Gives an entry to the importer, or else begins the table.
  private mutating func stream(_ line: ParsedLine, _ form: FormReader.Form) throws {
    let isPlain: Bool = importer.isStored || importer.isSelfContained(line)
    if isPlain {
      do { try importer.append(line) } catch  where isRecorded == true && !importer.isStored {
        defect = MalformedEntry(reason: "\(name), line \(form.line): \(error)")
        return moveToTable()
      }
      lines.append(Int32(clamping: form.line))
      if !line.isOfNemesis { ignoredFields.add(line.unknownFields, at: "\(name):\(form.line)") }
    }
    if isRecorded == nil { try classifyFile(by: line, form, isPlain: isPlain) }
    if !isPlain, isRecorded == true { moveToTable() }
  }

  private mutating func classifyFile(by first: ParsedLine, _ form: FormReader.Form, isPlain: Bool)
    throws(MalformedEntry)
  {
    guard isPlain || first.isOperation else { throw MalformedEntry(missingField: "f") }
    let isIndexed: Bool = isPlain && first.index != nil
    isJepsens = form.isEDN && isIndexed && first.time != nil
    // Only all times together tell these Unix times from nanoseconds. A log keeps the order of its indices too.
    let epoch: TimeUnit? = first.time.flatMap { Timestamp(json: $0.bytes) }?.epochUnit
    let mayHaveUnixTimes: Bool = epoch == .milliseconds || epoch == .microseconds
    isRecorded = importer.isStored || !form.isJSONLine || isIndexed && !mayHaveUnixTimes
    forms.isStopped = isRecorded == false
  }

  private mutating func moveToTable() {
    var files: OperationFiles = OperationFiles(ignoredFields: ignoredFields)
    files.begin(name)
    let fields: OperationLineParser = OperationLineParser(readsFiles: true)
    var position: Int = 0
    HistoryFile.encode(importer.history) { bytes in
      guard fields.load(bytes), var line = try? fields.loadedLine(limitsNesting: false) else {
        preconditionFailure("an entry that Eddy encodes is an operation")
      }
      line.index = importer.written[position].index
      files.add(line, at: importer.written[position].time, line: Int(lines[position]))
      position += 1
    }
    table = files
    importer = HistoryImporter(isStored: false, unit: importer.unit)
    lines = []
  }
}
