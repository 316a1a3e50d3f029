public import EddyHistory
import EddyTiming
import EddyWire

/// Reads a history from a file: Eddy's `history.jsonl`, Jepsen's `history.edn`, or a log with `eddy_operation` lines, each
/// compressed by gzip or not.
///
/// The format is detected by the content, not by the file's name. The file is read once, as a stream, so it may be a pipe.
public struct HistoryReader {
  /// The history.
  public private(set) var history = History()
  /// What was not used of the input.
  private(set) var report = InputReport()
  /// The assertions and events among `eddy_operation` lines; nil for other formats.
  private(set) var record: TestRecord?

  /// Sentences on what the file lacks, and on what was ignored; empty if everything was used.
  public var warnings: [String] { report.gaps + report.warnings }

  /// The number of entries after which a file is known to be a history and not a log.
  private static let sampleCount = 1_000

  /// Reads a file, or the logs in a directory.
  ///
  /// A truncated file is read as far as it goes, with a warning. Any other damage is an error that names the
  /// file and the line.
  ///
  /// - Complexity: O(length of the file).
  public init(path: String) throws(StoredRunError) { try self.init(paths: [path], unit: nil) }

  /// - Parameter unit: The unit of `--time-unit`.
  init(paths: [String], unit: TimeUnit?) throws(StoredRunError) {
    let input = InputFiles(paths)
    if paths.count == 1, input.logs == [paths] {
      try read(file: paths[0], unit: unit)
    } else {
      try read(input, named: paths.enumerated(limit: 4), unit: unit)
    }
  }

  /// Reads the history of a directory that is not a run, and reports the files next to it.
  init(file: String, in directory: String, unit: TimeUnit?) throws(StoredRunError) {
    try read(file: file, unit: unit)
    guard record == nil else {
      // One of several logs may be named as a history is.
      self = try HistoryReader(paths: [directory], unit: unit)
      return
    }
    let input = InputFiles([directory])
    // Jepsen writes the same history in several formats.
    let others = (input.logs.joined() + input.others).filter {
      $0.split(separator: "/").last?.hasPrefix("history.") == false
    }
    let end = history.last?.time ?? .zero
    for sentence in survey(others, besides: []) {
      history.append(LineAmbiguity.missingInput.entry(sentence, at: end))
    }
  }
}

// MARK: - One file

extension HistoryReader {
  /// Reads the beginning both as a history and as a log, until it is clear which it is.
  private mutating func read(file path: String, unit: TimeUnit?) throws(StoredRunError) {
    let stream = ByteStream(path: path)
    var parser: HistoryParser? = HistoryParser(name: stream.name)
    var log: OperationFiles? = OperationFiles()
    var failure: (error: StoredRunError, kind: HistoryFileError.Kind, isAtFirstEntry: Bool)?
    log?.begin(stream.name)
    let isWhole = try stream.read { (bytes) throws(StoredRunError) in
      do throws(HistoryFileError) {
        try parser?.feed(bytes)
      } catch {
        let count = parser?.importer.history.count ?? 0
        failure = (StoredRunError(error, in: stream), error.kind, count == 0)
        parser = nil
        // Megabytes of white space or zeros are no log either.
        if count >= Self.sampleCount || count == 0 && error.kind == .blanks {
          throw StoredRunError(error, in: stream)
        }
      }
      do throws(HistoryFileError) { try log?.feed(bytes) } catch { throw StoredRunError(error, in: stream) }
      guard parser?.importer.history.count ?? 0 >= Self.sampleCount, let sample = log else { return }
      if Self.needsClock(sample, unit, parser) { parser = nil } else { log = nil }
    }
    log?.end()
    if let log, let found = parser?.importer.history.count, log.operationCount > 0 || log.hasKnownKeys,
      found == 0 || Self.needsClock(log, unit, parser)
    {
      parser = nil
    }
    if let parser { return try take(parser, of: stream, isWhole: isWhole, unit: unit) }
    guard var files = log.take() else { preconditionFailure("one of the two readers is left") }
    if let failure, !files.hasKnownKeys {
      // A log may hold operations without the key, but a history with one damaged entry is not such a log.
      let isLog = files.operationCount > 0 && files.unusableCount == 0 && !files.hasZeros
      guard isLog, failure.isAtFirstEntry || Self.needsClock(files, unit, nil) else {
        let isAboutField = failure.isAtFirstEntry && failure.kind == .missingField
        throw isAboutField
          ? StoredRunError("\(failure.error). The file has no eddy_operation lines either") : failure.error
      }
    }
    guard isWhole else { throw StoredRunError("\(stream.name) is truncated or corrupt") }
    try take(&files, unit: unit)
  }

  /// Whether JSON entries must be read as a log, because their times are not Jepsen's nanoseconds.
  private static func needsClock(_ log: OperationFiles, _ unit: TimeUnit?, _ parser: HistoryParser?) -> Bool {
    guard log.operationCount > 0, log.unusableCount == 0 else { return false }
    return unit != nil || parser?.importer.hasIndices != true && log.hasEpochTimes
  }

  private mutating func take(_ parser: HistoryParser, of stream: ByteStream, isWhole: Bool, unit: TimeUnit?)
    throws(StoredRunError)
  {
    let (importer, name) = (parser.importer, stream.name)
    history = importer.history
    guard !history.isEmpty || !parser.isCut else {
      throw StoredRunError("\(name), line \(parser.line): the first operation is not complete")
    }
    history.source.files = [name]
    if !importer.hasIndices, parser.isJSON { history.source.assumedTimeUnit = .nanoseconds }
    history.source.places = parser.lines.map { .init(file: 0, line: Int($0)) }
    if parser.isCut || !isWhole { report.gaps.append(InputReport.truncation(of: name, at: parser.line)) }
    if importer.renumberedCount > 0 {
      report.warnings.append(
        "\(name): \(importer.renumberedCount) entries have an index that does not match their position. "
          + "Entries are renumbered from 0 in file order")
    }
    if importer.backwardsCount > 0 {
      report.warnings.append(
        "\(name): timestamps are out of order in \(importer.backwardsCount.counted("place")). Operations are "
          + "checked in line order, so the lines must be in the order in which operations began and ended")
    }
    if importer.orphanCount > 0 {
      report.warnings.append("\(name): \(importer.orphanCount) completions have no preceding invocation")
    }
    if let warning = parser.warningOnFields { report.warnings.append(warning) }
    if let unit, unit != .nanoseconds {
      throw StoredRunError(
        "--time-unit \(unit.rawValue) does not apply to \(name), whose format has times in nanoseconds")
    }
  }
}

// MARK: - Several files

extension HistoryReader {
  private mutating func read(_ input: InputFiles, named name: String, unit: TimeUnit?) throws(StoredRunError)
  {
    var files = OperationFiles()
    let all = Set(input.logs.joined())
    let copies = all.filter { FileSurvey.isCopy($0, ofOneOf: all) }
    for log in input.logs {
      for (number, path) in log.filter({ !copies.contains($0) }).enumerated() {
        try Self.read(path, continuesPrevious: number > 0, into: &files)
      }
    }
    let missing = survey(copies.sorted() + input.others, besides: all)
    guard files.hasKnownKeys || files.operationCount > 0 else {
      let advice = missing.first ?? "A history in any other format must be a single file"
      throw StoredRunError("found no eddy_operation lines in \(name). \(advice)")
    }
    for sentence in missing + input.problems { files.noteMissingInput(sentence) }
    try take(&files, unit: unit)
  }

  private static func read(_ path: String, continuesPrevious: Bool, into files: inout OperationFiles)
    throws(StoredRunError)
  {
    let stream = ByteStream(path: path)
    files.begin(stream.name, continuesPrevious: continuesPrevious)
    let isWhole = try stream.read { (bytes) throws(StoredRunError) in
      do throws(HistoryFileError) { try files.feed(bytes) } catch { throw StoredRunError(error, in: stream) }
    }
    guard isWhole else { throw StoredRunError("\(stream.name) is truncated or corrupt") }
    files.end()
  }

  private mutating func survey(_ paths: [String], besides read: Set<String>) -> [String] {
    let survey = FileSurvey(paths, besides: read)
    report.warnings += survey.warnings
    return survey.problems
  }

  private mutating func take(_ files: inout OperationFiles, unit: TimeUnit?) throws(StoredRunError) {
    do { history = try files.history(unit: unit) } catch { throw StoredRunError("\(error)") }
    record = files.record
    report.gaps += files.report.gaps
    report.warnings += files.report.warnings
  }
}

extension StoredRunError {
  fileprivate init(_ error: HistoryFileError, in stream: ByteStream) {
    self.init("\(stream.name), line \(error.line): \(error.reason)")
  }
}
