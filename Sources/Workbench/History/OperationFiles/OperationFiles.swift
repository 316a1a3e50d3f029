import EddyTiming
import EddyWire

/// Makes a history and a record of files with `eddy_operation` lines, whatever ran the test.
///
/// Every line ends up in the history, in the record or in the ``report``. Each file, and each container within a log of
/// Docker Compose, has separate names of processes.
package struct OperationFiles {
  /// The longest line, in bytes; bounds memory.
  static let lengthLimit = 256 << 20

  /// The length of `{"eddy_operation":{"type":"ok"}}`.
  private static let shortestLine = 32

  /// Whether a line begins with zeros.
  package private(set) var hasZeros = false
  /// The assertions and events of the other lines.
  package private(set) var record = TestRecord()
  package private(set) var report = InputReport()
  /// Whether any line has the key `eddy_operation`, or comes from an SDK.
  package private(set) var hasKnownKeys = false
  /// The number of lines that are operations, and of lines that only resemble an operation.
  package private(set) var operationCount = 0, unusableCount = 0

  private var table = LineTable()
  private var source = HistorySource()
  /// By stream: the name of its last file.
  private var streams: [String] = []
  private var scanner = LogScanner()
  private var observations = ObservationLines()
  private var ignoredFields = IgnoredFields()
  /// The beginning of the current line, and its number.
  private var rest: [UInt8] = []
  private var number = 1
  /// The lines of the current file that hold nothing: their number, and the first few.
  private var ignored: (count: Int, first: [Int]) = (0, [])
  /// The files that end within a line.
  private var truncations: [(file: Int, line: Int)] = []
  private var missingInput: [String] = []
  private var nemesisCount = 0

  package init() {}

  /// Whether the operations so far have dates or Unix times.
  package var hasEpochTimes: Bool { LineClock(table, unit: nil).isEpoch }

  /// Begins the next file.
  ///
  /// - Parameter continuesPrevious: Whether the previous file is an older part of the same rotated log.
  package mutating func begin(_ name: String, continuesPrevious: Bool = false) {
    source.files.append(name)
    if continuesPrevious {
      streams[streams.count - 1] = name
    } else {
      streams.append(name)
      scanner = LogScanner()
    }
    number = 1
  }

  /// Takes the next bytes of the file, in UTF-8.
  package mutating func feed(_ bytes: UnsafeRawBufferPointer) throws(HistoryFileError) {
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
    guard rest.count <= Self.lengthLimit else {
      throw HistoryFileError(line: number, reason: "the line is longer than 256 MiB")
    }
  }

  /// Ends the file.
  package mutating func end() {
    takeRest(isWhole: false)
    if !scanner.parts.isEmpty { truncations.append((source.files.count - 1, number - 1)) }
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
    guard !isBlank else { return }
    scanner.scan(line)
    if !isWhole, scanner.isUnfinished, !scanner.findings.contains(where: \.isComplete) {
      return truncations.append((source.files.count - 1, number))
    }
    if scanner.findings.isEmpty {
      ignored.count += 1
      if ignored.first.count < 5 { ignored.first.append(number) }
    }
    let place = HistorySource.Place(file: source.files.count - 1, line: number)
    let writer = LineTable.Writer(stream: streams.count - 1, container: scanner.container)
    for finding in scanner.findings {
      switch finding {
      case .operation(let operation, let timestamp, let isWrapped):
        if isWrapped { hasKnownKeys = true }
        guard operation.process != "nemesis" else {
          nemesisCount += 1
          continue
        }
        operationCount += 1
        ignoredFields.add(operation.unknownFields, at: source.text(of: place))
        table.append(operation, at: timestamp, by: writer, place)
      case .unusable(let reason):
        unusableCount += 1
        if line.firstRange(of: ObservationLines.operation.utf8) != nil { hasKnownKeys = true }
        table.appendUnusable(
          String(decoding: line.prefix(200), as: UTF8.self), because: reason, by: writer, place)
      case .event(let bytes, let isOfSDK):
        if isOfSDK { hasKnownKeys = true }
        bytes.withUnsafeBytes { _ = observations.add($0, by: EventWriter(node: 0), at: .zero, to: &record) }
      case .part: break
      }
    }
  }

  private mutating func noteZeros(_ count: Int) {
    let sentence =
      "\(source.files[source.files.count - 1]), line \(number) begins with \(count.counted("zero byte"))"
    hasZeros = true
    if count < Self.shortestLine {
      report.warnings.append(sentence)
    } else {
      missingInput.append(sentence + ", so part of the file was lost.")
    }
  }

  private func place(_ row: LineTable.Row) -> String {
    "\(source.files[Int(row.place.file)]), line \(row.place.line)"
  }
}

extension LogScanner.Finding {
  /// Whether it shows that its line was written to the end.
  fileprivate var isComplete: Bool {
    switch self {
    case .operation: true
    case .event(let bytes, _): bytes.last { $0 > UInt8(ascii: " ") } == UInt8(ascii: "}")
    case .unusable, .part: false
    }
  }
}

// MARK: - The history

extension OperationFiles {
  /// The history. Throws if the lines have no order.
  ///
  /// - Parameter unit: The unit of `--time-unit`.
  /// - Complexity: O(n log n) in the number of lines.
  package mutating func history(unit: TimeUnit?) throws(UncheckedOperation.Malformed) -> History {
    let isTimed = try setTimes(unit: unit)
    let isSorted = !isTimed || table.isSortedByTime
    let needsSorting = isTimed && (!isSorted || !hasOneStream)
    let setBack = isSorted ? nil : reportBackwardStep()
    let guessed = needsSorting ? table.sortByTime() : []
    reportTruncations(areAtEnd: !needsSorting)
    if let warning = ignoredFields.warning { report.warnings.append(warning) }
    if nemesisCount > 0 {
      report.warnings.append("ignored \(nemesisCount.counted("line")) of the process \"nemesis\"")
    }
    var history = pairLines(guessed: guessed)
    let end = history.last?.time ?? .zero
    for sentence in missingInput { history.append(LineAmbiguity.missingInput.entry(sentence, at: end)) }
    if let setBack { history.append(LineAmbiguity.clockSetBack.entry(setBack, at: end)) }
    table = LineTable()
    return history
  }

  private var hasOneStream: Bool { table.writers.first?.stream == table.writers.last?.stream }

  /// Gives the rows their times. Returns whether all operations have a timestamp.
  private mutating func setTimes(unit: TimeUnit?) throws(UncheckedOperation.Malformed) -> Bool {
    let untimed = zip(table.rows, table.timestamps).first { $0.kind != nil && $1 == nil }?.0
    if let untimed, !hasOneStream {
      throw .init(
        reason:
          "\(place(untimed)): missing field \"time\", which is required to order operations from several files"
      )
    }
    let hasTimes = table.timestamps.contains { $0 != nil }
    if let untimed, hasTimes {
      report.warnings.append(
        "\(place(untimed)) has no \"time\", so operations are checked in the order of their lines")
    } else if untimed != nil, table.writers.count(where: { $0.container != nil }) > 1 {
      report.warnings.append(
        "the operations have no \"time\", so they are checked in the order of their lines. Docker Compose does not "
          + "keep that order between containers")
    }
    if !hasTimes, unit != nil {
      report.warnings.append("--time-unit has no effect, because no operation has a \"time\"")
    }
    guard hasTimes else { return false }
    let clock = LineClock(table, unit: unit)
    var timed = LineTable()
    swap(&timed, &table)
    try clock.setTimes(in: &timed, place: place)
    timed.timestamps = []
    table = timed
    source.assumedTimeUnit = clock.assumedUnit
    return untimed == nil
  }

  /// Warns if a client's time goes backward. Returns the same sentence if the cause is a clock.
  private mutating func reportBackwardStep() -> String? {
    guard let step = table.firstBackwardStep, step.isClockSetBack || step.row.process >= 0 else { return nil }
    let client =
      step.row.process < 0 ? "a client" : "process \(table.names[Int(step.row.process)].shortened(to: 80))"
    let others = step.count == 1 ? "" : ", and at \((step.count - 1).counted("more line"))"
    let sentence = "the clock of \(client) goes backwards at \(source.text(of: step.row.place))\(others)"
    report.warnings.append("\(sentence). Eddy sorted the lines by their timestamps")
    return step.isClockSetBack ? sentence : nil
  }

  /// - Parameter areAtEnd: Whether the last line of the input is the end of the history. Lines that are missing elsewhere
  ///   may be writes that later reads have seen.
  private mutating func reportTruncations(areAtEnd: Bool) {
    let last = table.rows.last?.place
    for (file, line) in truncations {
      if areAtEnd, last.map({ (Int($0.file), Int($0.line)) < (file, line) }) ?? true {
        report.gaps.append(InputReport.truncation(of: source.files[file], at: line))
      } else {
        missingInput.append(
          "\(source.files[file]) is truncated at line \(line). If nothing else is missing, remove that line.")
      }
    }
  }

  /// - Parameter guessed: The times at which the order of the lines is a guess.
  private func pairLines(guessed: Set<Int>) -> History {
    var (history, lines, guessed) = (
      History(), OperationLines(hasSeveralOrigins: table.writers.count > 1), guessed
    )
    history.source = source
    history.source.places.reserveCapacity(table.rows.count)
    let origins = table.writers.map { $0.container ?? streams[$0.stream] }
    var latest = 0
    for row in table.rows {
      latest = max(latest, row.time)
      let time = Instant(nanoseconds: latest)
      if !guessed.isEmpty, guessed.remove(latest) != nil {
        history.append(LineAmbiguity.sameTime.entry("Several clients have lines with this time.", at: time))
      }
      do throws(UncheckedOperation.Malformed) {
        let number = Int(row.writer)
        let writer = EventWriter(node: 0, command: number, process: number)
        try lines.add(table.line(of: row), by: writer, in: origins[number], node: nil, at: time, to: &history)
      } catch {
        lines.refuse(table.text(of: row), of: place(row), because: "\(error)", at: time, in: &history)
      }
      while history.source.places.count < history.count { history.source.places.append(row.place) }
    }
    return history
  }
}
