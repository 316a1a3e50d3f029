package import EddyHistory
import EddyProcess
import EddyTiming
import EddyWire

/// Reads a history from a file: Eddy's `history.jsonl`, Jepsen's `history.edn`, CSV, or a log with `eddy_operation` lines, each
/// compressed or not.
///
/// The format is detected by the content, not by the file's name. The file is read once, as a stream, so it may be a pipe.
package struct HistoryReader {
  /// The history.
  package private(set) var history = History()
  /// What was not used of the input.
  private(set) var report = InputReport()
  /// The assertions and events among `eddy_operation` lines; nil for other formats.
  private(set) var record: TestRecord?
  /// Whether the input is one CSV file, or one log that begins with an operation and has no `eddy_operation` keys.
  private(set) var isPlainLog: Bool = false

  /// Sentences on what the file lacks, and on what was ignored; empty if everything was used.
  package var warnings: [String] { report.gaps + report.warnings }

  /// Reads files, or the logs in directories.
  ///
  /// A truncated file is read as far as it goes, with a warning. Any other damage is an error that names the
  /// file and the line.
  ///
  /// - Parameter unit: The unit of `--time-unit`.
  /// - Complexity: O(length of the files).
  package init(paths: [String], unit: TimeUnit? = nil) throws(StoredRunError) {
    let input = InputFiles(paths)
    if let file = input.onlyFile {
      try read(file: file, unit: unit)
      reportSkipped(input.others, beside: file, input)
    } else {
      try read(input, named: paths.enumerated(limit: 4), unit: unit)
    }
  }

  /// Reads the history of a run that Eddy stored.
  init(stored file: String) throws(StoredRunError) { try read(file: file, unit: nil, isStored: true) }

  /// Reads the history of a directory that is not a run, and reports the files next to it.
  init(file: String, in directory: String, unit: TimeUnit?) throws(StoredRunError) {
    try read(file: file, unit: unit)
    let input: InputFiles = InputFiles([directory])
    guard record == nil || input.logs == [[file]] else {
      // One of several logs may be named as a history is.
      self = try HistoryReader(paths: [directory], unit: unit)
      return
    }
    // Jepsen writes the same history in several formats.
    let formats: [String] = record == nil ? ["jsonl", "json", "edn", "txt", "fressian"] : []
    let copies: [[String]] = formats.flatMap { [$0, $0 + ".gz"] }.map {
      "\(directory)/history.\($0)".pathNames
    }
    reportSkipped(
      (input.logs.joined() + input.others).filter { $0 != file && !copies.contains($0.pathNames) },
      beside: file, input)
  }
}

// MARK: - One file

extension HistoryReader {
  /// The first entry decides whether the file is a recorded history or a log. Until then, both readers get the bytes.
  private mutating func read(file path: String, unit: TimeUnit?, isStored: Bool = false)
    throws(StoredRunError)
  {
    let stream: ByteStream = ByteStream(path: path)
    var parser: HistoryParser = HistoryParser(name: stream.name, unit: unit, isStored: isStored)
    var log: OperationFiles = OperationFiles()
    var failure: HistoryFileError?
    log.begin(stream.name)
    let isWhole: Bool = try stream.read { (bytes) throws(StoredRunError) in
      do throws(HistoryFileError) { if failure == nil { try parser.feed(bytes) } } catch {
        // Megabytes of white space or zeros are no log either.
        if parser.isRecorded == true || error.kind == .blanks { throw StoredRunError(error, in: stream) }
        failure = error
      }
      guard parser.isRecorded != true else { return }
      do throws(HistoryFileError) { try log.feed(bytes) } catch { throw StoredRunError(error, in: stream) }
    }
    log.end(isWhole: isWhole)
    isPlainLog = (parser.isRecorded == false || log.hasCSV) && !log.hasKnownKeys
    let hasLines: Bool = log.hasKnownKeys || (log.operationCount > 0 || log.hasCSV) && !isStored
    guard parser.isRecorded ?? !hasLines else { return try take(&log, unit: unit) }
    if let failure {
      guard parser.isRecorded != nil || !InputFiles.has(["csv", "tsv"], path) else {
        throw StoredRunError(
          "\(stream.name) has no header that Eddy understands. Name the columns, as in process,f,key,value,start,end,type"
        )
      }
      let hint: String = failure.kind == .missingField ? ". The file has no eddy_operation lines either" : ""
      throw StoredRunError("\(StoredRunError(failure, in: stream))\(hint)")
    }
    do { (history, report) = try parser.finish(isWhole: isWhole) } catch { throw StoredRunError("\(error)") }
  }

  private mutating func reportSkipped(_ paths: [String], beside file: String, _ input: InputFiles) {
    let end: Instant = history.last?.time ?? .zero
    for sentence in survey(paths, besides: [file]) + input.problems {
      history.append(LineAmbiguity.missingInput.entry(sentence, at: end))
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
    // A recorded history may be next to the logs of its servers.
    let found: [String] = files.filesWithOperations.isEmpty ? input.ednFiles : files.filesWithOperations
    if !files.hasKnownKeys, found.count == 1, InputFiles.has(["json", "edn"], found[0]),
      FileSystem.info(of: found[0])?.isRegular == true
    {
      try read(file: found[0], unit: unit)
      return reportSkipped(
        (input.logs.joined() + input.others).filter { $0 != found[0] }, beside: found[0], input)
    }
    let missing = survey(copies.sorted() + input.others, besides: all)
    guard files.hasKnownKeys || files.operationCount + files.unusableCount > 0 else {
      throw StoredRunError("found no operations in \(name)" + (missing.first.map { ". \($0)" } ?? ""))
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
