import EddyTiming

/// Puts the operations of files in any format into one order, and pairs them into a history.
struct HistoryAssembly {
  var table = LineTable()
  private var source: HistorySource
  private(set) var report: InputReport
  /// Sentences on operations that the history lacks.
  private var missingInput: [String]
  /// Why the order of the lines may not be the order of the operations; nil if nothing suggests that.
  private var reasonAgainstOrder: String?
  /// The times at which the order of the lines is a guess.
  private var guessedTimes: Set<Int> = []
  /// What has ordered the rows, if their times have not. They then keep times that go backward.
  private var otherOrder: String?
  /// Why a client's calls are not those of one process; nil if they are.
  private var mixedClients: String?
  private(set) var wasSorted = false

  init(source: HistorySource, report: InputReport, missingInput: [String]) {
    self.source = source
    self.report = report
    self.missingInput = missingInput
  }

  /// Orders the rows by their indices, or else by their times, or else leaves them. Throws if they have no order.
  ///
  /// - Parameter continues: By file, whether its name says that it continues the previous file.
  mutating func order(unit: TimeUnit?, continues: [Bool]) throws(MalformedEntry) {
    let untimed = zip(table.rows, table.timestamps).first { $0.isOfClient && $1 == nil }?.0
    let hasTimes = table.timestamps.contains { $0 != nil }
    if hasTimes {
      let clock = LineClock(table, unit: unit)
      try clock.setTimes(in: &table) { [source] in source.sentence(on: $0.place) }
      source.assumedTimeUnit = clock.assumedUnit
    } else if unit != nil {
      report.warnings.append("--time-unit has no effect, because no operation has a \"time\"")
    }
    table.timestamps = []
    reportRepeatedLines(continues, areTimed: untimed == nil)
    table.joinFiles(asStreams: streams(continues))
    if let hasMoved = table.sortByIndex(allowsGaps: untimed == nil) {
      (otherOrder, wasSorted) = ("\"index\"", hasMoved)
      return
    }
    let (hasOneStream, hasCalls) = (table.hasOneStream, table.rows.contains(where: \.isCall))
    if let untimed {
      guard hasOneStream, !hasCalls else {
        throw .init(
          reason:
            "\(source.sentence(on: untimed.place)): missing field \"time\", which is required to order operations "
            + (hasCalls ? "among calls with \"start\" and \"end\"" : "from several files"))
      }
      otherOrder = "their lines"
      return reportLineOrder(untimed, hasTimes: hasTimes)
    }
    let isSorted = table.isSortedByTime
    if !isSorted { reportBackwardStep() }
    if hasCalls { separateCalls() }
    wasSorted = !isSorted || !hasOneStream || hasCalls
    if wasSorted { guessedTimes.formUnion(table.sortByTime()) }
  }

  private mutating func separateCalls() {
    guessedTimes = table.orderCallsOfEachClient()
    guard let row = table.separateOverlappingCalls() else { return }
    let problem: String = row.process < 0 ? "has no \"process\"" : "overlaps another call of its process"
    mixedClients =
      "the call at \(source.text(of: row.place)) \(problem). Give each concurrent client a different value in the "
      + "\"process\" field."
  }

  /// Notes each part of a rotated log that begins with the last lines of the previous part, as logrotate's `copy` makes it.
  private mutating func reportRepeatedLines(_ continues: [Bool], areTimed: Bool) {
    func rows(of file: Int) -> ArraySlice<LineTable.Row> {
      let (start, end) = (
        table.rows.partitioningIndex { $0.place.file >= file },
        table.rows.partitioningIndex { $0.place.file > file }
      )
      return table.rows[start..<end]
    }
    func areEqual(_ one: LineTable.Row, _ other: LineTable.Row) -> Bool {
      one.time == other.time && one.process == other.process && table.text(of: one) == table.text(of: other)
    }
    for file in continues.indices where continues[file] {
      let (older, newer) = (rows(of: file - 1), rows(of: file).drop { $0.kind != .invoke })
      guard let first = newer.first, let start = older.firstIndex(where: { areEqual($0, first) }) else {
        continue
      }
      let (twin, repeated) = (older[start], older[start...])
      // Without distinct times, equal lines may be different operations, unless a whole part repeats.
      let hasDistinctTimes = areTimed && (repeated.count == 1 || repeated.contains { $0.time != twin.time })
      guard hasDistinctTimes || start == older.startIndex && zip(repeated, newer).allSatisfy(areEqual) else {
        continue
      }
      missingInput.append(
        "\(source.sentence(on: first.place)) repeats \(source.sentence(on: twin.place)), so some operations may count "
          + "twice. Remove the repeated lines, or rename the files if they belong to different clients.")
    }
  }

  /// By file: the first file of its rotated log. Files that cover the same period are those of different clients.
  private func streams(_ continues: [Bool]) -> [Int] {
    var periods = [(first: Int, last: Int)?](repeating: nil, count: continues.count)
    for row in continues.contains(true) ? table.rows : [] {
      let file = Int(row.place.file)
      periods[file] = (
        min(periods[file]?.first ?? .max, row.time), max(periods[file]?.last ?? .min, row.time)
      )
    }
    var streams = Array(continues.indices)
    for file in streams.indices where continues[file] {
      if let older = periods[file - 1], let newer = periods[file],
        newer.first < older.first + (older.last - older.first) / 2, newer.last >= older.first
      {
        continue
      }
      streams[file] = streams[file - 1]
    }
    return streams
  }

  /// Warns if the order of lines without times may be wrong.
  private mutating func reportLineOrder(_ untimed: LineTable.Row, hasTimes: Bool) {
    if hasTimes {
      report.warnings.append(
        "\(source.sentence(on: untimed.place)) has no \"time\", so Eddy cannot sort the operations by time")
      guard !table.isSortedByTime else { return }
      reasonAgainstOrder =
        "of their lines, but the timestamps contradict that order. Add a \"time\" at \(source.text(of: untimed.place))."
    } else if table.writers.count(where: { $0.container != nil }) > 1 {
      report.warnings.append(
        "the operations have no \"time\", so they are checked in the order of their lines. Logs do not always keep that "
          + "order between containers")
      guard
        zip(table.rows, table.rows.dropFirst()).count(where: { $0.writer != $1.writer }) < table.writers.count
      else { return }
      reasonAgainstOrder =
        "of their lines, but the log lists one container after the other. Add a \"time\" to each operation."
    }
  }

  private mutating func reportBackwardStep() {
    guard let step = table.firstBackwardStep, step.isClockSetBack || step.row.process >= 0 else { return }
    let client =
      step.row.process < 0 ? "a client" : "process \(table.names[Int(step.row.process)].shortened(to: 80))"
    let others = step.count == 1 ? "" : ", and at \((step.count - 1).counted("more line"))"
    let sentence = "the clock of \(client) goes backwards at \(source.text(of: step.row.place))\(others)"
    report.warnings.append("\(sentence). Eddy sorted the lines by their timestamps")
    guard step.isClockSetBack else { return }
    reasonAgainstOrder =
      "of their timestamps, but \(sentence). Use a monotonic clock. If the clock is correct and the lines are out of "
      + "order, sort the lines by \"time\"."
  }

  /// Only the end of the history may be missing. Lines that are missing elsewhere may be writes that later reads saw.
  mutating func reportTruncations(_ truncations: [(file: Int, line: Int)]) {
    let last = table.rows.last?.place
    for (file, line) in truncations {
      if !wasSorted, last.map({ (Int($0.file), Int($0.line)) < (file, line) }) ?? true {
        report.gaps.append(InputReport.truncation(of: source.files[file], at: line))
      } else {
        missingInput.append(
          "\(source.files[file]) is truncated at line \(line). If nothing else is missing, remove that line.")
      }
    }
  }

  mutating func history() -> History {
    let origins = table.writers.map { $0.container ?? source.files[$0.stream] }
    let quick = QuickPairing(table, origins: origins)
    var lines = OperationLines(hasSeveralOrigins: origins.count > 1)
    var history =
      paired { quick.add($0, at: $1, to: &$2) }
      ?? paired { row, time, history in
        do throws(MalformedEntry) {
          try lines.add(
            table.line(of: row), by: row.eventWriter, in: origins[Int(row.writer)], node: nil, at: time,
            to: &history)
        } catch {
          lines.refuse(
            table.text(of: row), of: source.sentence(on: row.place), because: "\(error)", at: time,
            in: &history)
        }
        return true
      } ?? History()
    if let otherOrder { report.noteContradictingTimes(in: &history, orderedBy: otherOrder) }
    let end = history.last?.time ?? .zero
    if let mixedClients { history.append(LineAmbiguity.mixedClients.entry(mixedClients, at: end)) }
    for sentence in missingInput { history.append(LineAmbiguity.missingInput.entry(sentence, at: end)) }
    if let reasonAgainstOrder {
      history.append(LineAmbiguity.uncertainOrder.entry(reasonAgainstOrder, at: end))
    }
    return history
  }

  /// The history that `add` makes of the rows; nil as soon as `add` returns false.
  private func paired(by add: (LineTable.Row, Instant, inout History) -> Bool) -> History? {
    var (history, guessed) = (History(), guessedTimes)
    history.source = source
    history.source.places = []
    history.source.places.reserveCapacity(table.rows.count)
    var latest = 0
    for row in table.rows {
      latest = otherOrder == nil ? max(latest, row.time) : row.time
      let time = Instant(nanoseconds: latest)
      if !guessed.isEmpty, guessed.remove(latest) != nil {
        history.append(LineAmbiguity.sameTime.entry("Several clients have lines with this time.", at: time))
      }
      if row.isOfNemesis, let entry = try? table.line(of: row).nemesisEntry(at: time) {
        history.append(entry)
      } else if !add(row, time, &history) {
        return nil
      }
      while history.source.places.count < history.count { history.source.places.append(row.place) }
    }
    return history
  }
}

extension HistorySource {
  /// Such as `ops.jsonl, line 7`.
  fileprivate func sentence(on place: Place) -> String { "\(files[Int(place.file)]), line \(place.line)" }
}

extension LineTable.Row {
  /// Each writer counts as a test command, so that it has separate names of processes.
  var eventWriter: EventWriter { EventWriter(node: 0, command: Int(writer), process: Int(writer)) }
}
