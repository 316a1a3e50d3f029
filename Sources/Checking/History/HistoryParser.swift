import EddyTiming
import EddyWire

/// Reads a recorded history piece by piece: EDN, JSON that is not one object per line, or lines with an `index`.
package struct HistoryParser {
  /// Whether the first entry shows a recorded history; nil before it. Any other file is for ``OperationFiles``.
  package private(set) var isRecorded: Bool?

  private let name: String
  private let fields: OperationLineParser = OperationLineParser(readsFiles: true)
  private var importer: HistoryImporter
  private var splitter: FormSplitter = FormSplitter()
  private var isEDN: Bool = false
  private var hasJSONLines: Bool = false
  /// The line of each entry.
  private var lines: [Int32] = []
  private var ignoredFields: IgnoredFields = IgnoredFields()

  /// - Parameters:
  ///   - name: The name of the file, for messages.
  ///   - unit: The unit of `--time-unit`.
  ///   - isStored: Whether the file belongs to a run that Eddy stored.
  package init(name: String, unit: TimeUnit?, isStored: Bool) {
    self.name = name
    importer = HistoryImporter(isStored: isStored, unit: unit)
  }

  package mutating func feed(_ bytes: UnsafeRawBufferPointer) throws(HistoryFileError) {
    var rest = bytes
    while isRecorded != false, let end = rest.firstIndex(ofByte: UInt8(ascii: "\n")) {
      // Nearly all lines are an operation each.
      if splitter.isAtLine, fields.load(UnsafeRawBufferPointer(rebasing: rest[..<end])) {
        do { try appendLoaded(at: splitter.currentLine, isJSONLine: true) } catch {
          throw HistoryFileError(line: splitter.currentLine, cause: error)
        }
        splitter.skipLine()
      } else {
        try split(UnsafeRawBufferPointer(rebasing: rest[...end]))
      }
      rest = UnsafeRawBufferPointer(rebasing: rest[(end + 1)...])
    }
    if isRecorded != false { try split(rest) }
  }

  /// The history, and what it lacks of the file.
  ///
  /// - Parameter isWhole: False if the file is known to be truncated.
  package func finish(isWhole: Bool) throws(MalformedEntry) -> (History, InputReport) {
    var history: History = importer.history
    guard !history.isEmpty || !splitter.isCut else {
      throw .init(reason: "\(name), line \(splitter.currentLine): the first operation is not complete")
    }
    if isEDN, let unit = importer.unit, unit != .nanoseconds {
      throw .init(
        reason:
          "--time-unit \(unit.rawValue) does not apply to \(name), whose format has times in nanoseconds")
    }
    history.source.files = [name]
    history.source.places = lines.map { .init(file: 0, line: Int($0)) }
    if !isEDN, importer.unit == nil { history.source.assumedTimeUnit = .nanoseconds }
    var sorted: HistoryAssembly? = try sortedByTime(history)
    let isCut: Bool = splitter.isCut || !isWhole
    if isCut { sorted?.reportTruncations([(0, splitter.currentLine)]) }
    if let sorted { history = sorted.history }
    let end: Instant = history.last?.time ?? .zero
    for (index, reason) in importer.unusable {
      history.append(LineAmbiguity.unusable.entry("\(name), line \(lines[index]): \(reason).", at: end))
    }
    var report: InputReport = InputReport()
    if isCut {
      report.gaps.append(InputReport.truncation(of: name, at: splitter.currentLine))
    }
    if sorted != nil {
      report.warnings.append(
        "\(name): timestamps are out of order. Eddy sorted the entries by their timestamps")
    } else if importer.renumberedCount > 0 {
      report.warnings.append(
        "\(name): \(importer.renumberedCount) entries have an index that does not match their position. "
          + "Entries are renumbered from 0 in file order")
    }
    if sorted == nil { report.noteBackwardTimes(importer.backwardsCount, in: name) }
    report.noteOrphans(in: history)
    if let warning = ignoredFields.warning { report.warnings.append(warning) }
    return (history, report)
  }

  /// The entries as a log would order them; nil if they keep their order.
  private func sortedByTime(_ history: History) throws(MalformedEntry) -> HistoryAssembly? {
    guard !importer.isStored, importer.backwardsCount > 0, hasJSONLines || importer.hasSwappedOperations
    else { return nil }
    var assembly: HistoryAssembly = HistoryAssembly(
      source: history.source, report: InputReport(), missingInput: [])
    HistoryFile.encode(history) { bytes in
      guard fields.load(bytes), var line = try? fields.loadedLine(limitsNesting: false) else { return }
      if hasJSONLines, !importer.hasRisingIndices { line.index = nil }
      let index: Int = assembly.table.rows.count
      assembly.table.append(
        line, at: importer.timestamps[index], by: .init(stream: 0, container: nil),
        history.source.places[index])
    }
    guard assembly.table.rows.count == history.count else { return nil }
    try assembly.order(unit: importer.unit, continues: [false])
    return assembly.wasSorted ? assembly : nil
  }

  private mutating func split(_ bytes: UnsafeRawBufferPointer) throws(HistoryFileError) {
    // The splitter is busy while it passes on a form.
    var splitter = FormSplitter()
    swap(&splitter, &self.splitter)
    defer { swap(&splitter, &self.splitter) }
    try splitter.feed(bytes) { (form) throws(HistoryFileError) in
      // Keys are strings in JSON and keywords in EDN.
      let second: UInt8? = form.bytes.dropFirst().first { $0 > UInt8(ascii: " ") }
      isEDN = form.bytes.first != UInt8(ascii: "{") || second == UInt8(ascii: ":")
      do {
        if isEDN { try fields.load(edn: form.bytes[...]) } else { try fields.load(json: form.bytes[...]) }
        try appendLoaded(at: form.line, isJSONLine: !isEDN && form.isLine)
      } catch {
        throw HistoryFileError(line: form.line, cause: error)
      }
    }
  }

  private mutating func appendLoaded(at number: Int, isJSONLine: Bool) throws {
    var line: ParsedLine = try fields.loadedLine(limitsNesting: !isJSONLine && !isEDN)
    if !line.isOfNemesis { ignoredFields.add(line.unknownFields, at: "\(name):\(number)") }
    // Maelstrom records an echo's whole reply; Eddy's histories have its payload.
    if isEDN, line.kind == .ok, line.function?.isSpelled(#""echo""#) == true,
      let reply = line.value?.json.decoded(), reply["type"] == "echo_ok"
    {
      try Array(RawJSON(encoding: reply["echo"] ?? .null).bytes).withUnsafeBytes {
        line.value = JSONText(validated: $0)
        try importer.append(line)
      }
    } else {
      try importer.append(line)
    }
    lines.append(Int32(clamping: number))
    guard isRecorded == nil else { return }
    hasJSONLines = isJSONLine
    // Only all times together tell these Unix times from nanoseconds. A log keeps the order of its indices too.
    let epoch: TimeUnit? = line.time.flatMap { Timestamp(json: $0.bytes) }?.epochUnit
    let mayHaveUnixTimes: Bool = epoch == .milliseconds || epoch == .microseconds
    isRecorded = importer.isStored || !isJSONLine || line.index != nil && !mayHaveUnixTimes
  }
}

extension HistoryFileError {
  fileprivate init(line: Int, cause: any Error) {
    self.init(line: line, reason: "\(cause)")
    if let malformed = cause as? MalformedEntry { kind = malformed.kind }
  }
}

extension OperationLineParser {
  /// Loads an object, or throws what is wrong with it.
  func load(json bytes: ArraySlice<UInt8>) throws {
    guard !bytes.withUnsafeBytes({ load($0) }) else { return }
    var reader: JSONReader = JSONReader(Array(bytes))
    try reader.beginObject()
    while try reader.nextKey() != nil { _ = try reader.readRaw() }
    try reader.finish()
    throw MalformedEntry(reason: "the operation is not a JSON object")
  }

  fileprivate func load(edn bytes: ArraySlice<UInt8>) throws {
    var reader: EDNReader = EDNReader(bytes)
    var writer: JSONWriter = JSONWriter()
    writer.beginObject()
    try reader.members { (reader, key) throws(EDNReader.Failure) in
      try writer.field(key: key) { (writer) throws(EDNReader.Failure) in try reader.transcode(into: &writer) }
    }
    try reader.finish()
    writer.endObject()
    try load(json: writer.bytes[...])
  }
}
