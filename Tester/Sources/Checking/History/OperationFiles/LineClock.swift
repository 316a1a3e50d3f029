import EddyTiming

/// Finds the unit of the timestamps in files of `eddy_operation` lines, and converts them to nanoseconds.
///
/// If all timestamps are dates or recent Unix times, each tells its unit by its size. Otherwise they count from an unknown
/// start in one unit: the unit of `--time-unit`, or else seconds if any has a fraction and nanoseconds if none has.
struct LineClock {

  /// The longest plausible test. Numbers that would span more time as Unix times count something else.
  private static let longestSpan = 31 * 86_400 * 1_000_000_000

  /// The unit of all numbers; nil if each is a Unix time that tells its unit.
  private var unit: TimeUnit?
  /// The unit, if nothing confirms it.
  private(set) var assumedUnit: TimeUnit?
  /// By writer: what its timestamps look like.
  private var writers: [WriterClock]

  private struct WriterClock {
    var first: (row: Int, timestamp: Timestamp)?
    var greatest = Int.min
    var isEpoch = true
    var hasFractions = false
  }

  /// Whether all timestamps are dates or Unix times, and there is at least one.
  var isEpoch: Bool { unit == nil }

  init(_ table: LineTable, unit given: TimeUnit?) {
    writers = table.writers.map { _ in WriterClock() }
    var (earliest, latest) = (Int.max, Int.min)
    var hasDecimals = false
    for (index, timestamp) in table.timestamps.enumerated() {
      guard let timestamp, !table.rows[index].isOfNemesis else { continue }
      let writer = Int(table.rows[index].writer)
      if writers[writer].first == nil { writers[writer].first = (index, timestamp) }
      writers[writer].greatest = max(writers[writer].greatest, timestamp.whole)
      if timestamp.form == .decimal { hasDecimals = true }
      if timestamp.form == .decimal || timestamp.fraction != 0 { writers[writer].hasFractions = true }
      guard let time = timestamp.epochUnit.flatMap(timestamp.nanoseconds) else {
        writers[writer].isEpoch = false
        continue
      }
      earliest = min(earliest, time)
      latest = max(latest, time)
    }
    let areDates = writers.contains { $0.first?.timestamp.isDate == true }
    let isPlausible = earliest <= latest && (areDates || latest - earliest <= Self.longestSpan)
    guard given != nil || !isPlausible || !writers.allSatisfy(\.isEpoch) else { return }
    unit = given ?? (hasDecimals ? .seconds : .nanoseconds)
    if given == nil { assumedUnit = unit }
  }

  /// Sets the time of each row, counted from the start of the test. A row without a timestamp gets that of the row before.
  ///
  /// - Parameter place: Where a row is, such as `ops.jsonl, line 7`.
  func setTimes(in table: inout LineTable, place: (LineTable.Row) -> String) throws(MalformedEntry) {
    try rejectDifferentClocks(table, place)
    ignoreOtherClocksOfNemesis(in: &table)
    let step = resolution
    var earliest = Int.max
    for (index, timestamp) in table.timestamps.enumerated() {
      guard let timestamp else { continue }
      guard let time = timestamp.nanoseconds(in: unit(of: timestamp)) else {
        throw MalformedEntry(
          reason: "\(place(table.rows[index])): \"time\" is "
            + (timestamp.isDate ? "not a recent date" : "too large for \(unit(of: timestamp).name)"))
      }
      table.rows[index].time = time - time % step
      earliest = min(earliest, table.rows[index].time)
    }
    // A clock that began long before the test.
    let origin = (0..<100_000_000_000).contains(earliest) ? 0 : earliest
    var last = earliest
    for index in table.rows.indices {
      if table.timestamps[index] != nil { last = table.rows[index].time }
      let (time, overflow) = last.subtractingReportingOverflow(origin)
      guard !overflow, (try? Instant(recorded: time)) != nil else {
        throw MalformedEntry(
          reason: "\(place(table.rows[index])): \"time\" is more than 36 years after the earliest timestamp")
      }
      table.rows[index].time = time
    }
  }

  /// Removes the timestamps of faults that are too far from those of the clients to come from their clock.
  private func ignoreOtherClocksOfNemesis(in table: inout LineTable) {
    func time(_ timestamp: Timestamp?) -> Double {
      timestamp.flatMap { $0.nanoseconds(in: unit(of: $0)) }.map { Double($0) } ?? .nan
    }
    let start: Double = time(writers.compactMap(\.first).first?.timestamp)
    for index in table.rows.indices where table.rows[index].isOfNemesis {
      let isNear: Bool = abs(time(table.timestamps[index]) - start) <= Double(Self.longestSpan)
      if !isNear { table.timestamps[index] = nil }
    }
  }

  private func unit(of timestamp: Timestamp) -> TimeUnit {
    timestamp.isDate ? .seconds : unit ?? timestamp.epochUnit ?? .nanoseconds
  }

  /// The step of the coarsest clock, in nanoseconds. A writer that records whole seconds cannot be ordered more finely
  /// against a writer that records milliseconds, so all times are rounded down to that step.
  private var resolution: Int {
    guard isEpoch else { return 1 }
    let steps = writers.compactMap { $0.hasFractions ? nil : $0.first?.timestamp.epochUnit?.inNanoseconds }
    return steps.max() ?? 1
  }

  private func rejectDifferentClocks(_ table: LineTable, _ place: (LineTable.Row) -> String)
    throws(MalformedEntry)
  {
    func first(_ matches: (Timestamp) -> Bool) -> Int? {
      table.rows.indices.first { !table.rows[$0].isOfNemesis && table.timestamps[$0].map(matches) == true }
    }
    func reject(_ one: Int?, _ what: String, _ other: Int?, _ problem: String) throws(MalformedEntry) {
      guard let one, let other else { return }
      throw MalformedEntry(
        reason:
          "the timestamp is \(what) at \(place(table.rows[one])), but at \(place(table.rows[other])) it is \(problem)"
      )
    }
    if let local = first({ $0.form == .localDate }) {
      try reject(
        local, "a date without a time zone", first { $0.form != .localDate }, "not. Add the time zone")
    }
    guard !isEpoch else { return }
    let advice = "not a Unix time. All timestamps must come from the same clock"
    if let date = first(\.isDate) { try reject(date, "a date", first { $0.epochUnit == nil }, advice) }
    guard assumedUnit != nil, let epoch = writers.first(where: { $0.isEpoch && $0.first != nil })?.first
    else { return }
    let other = writers.first { !$0.isEpoch && $0.greatest < epoch.timestamp.whole / 1_000 }
    try reject(epoch.row, "a Unix time", other?.first?.row, advice + ". If they do, specify --time-unit")
  }
}
