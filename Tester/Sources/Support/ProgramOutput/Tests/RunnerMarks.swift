/// A line of a report that begins, continues or ends the quoted output of tests.
enum QuoteBoundary {
  case start
  /// The heading of the next test.
  case heading
  case end
  /// An end after which a coverage tool may report its own failure.
  case coverage
  /// The report has ended without saying so.
  case nextRun
}

/// Collects the lines of a program's output against which its failed tests are checked.
struct RunnerMarks {
  typealias Entry = (mark: RunnerMark, source: FailedTests.Line)

  private(set) var entries: [Entry] = []
  /// The lines after the end of a run; nil while a runner may print errors. They are read only if a test has failed.
  private var tail: [FailedTests.Line]?
  /// The line from which pytest or Cargo quotes the output of tests.
  private var quoteStart: FailedTests.Line?
  /// The lines around the quotes that have something like a mark.
  private var quoteBounds: [FailedTests.Line] = []

  var isIncomplete: Bool { entries.count == FailedTests.lineLimit }

  /// Whether pytest has begun more often than it has ended.
  var hasUnfinishedRun: Bool {
    var open = 0
    for (mark, _) in entries {
      if mark == .start { open += 1 } else if mark.endedRunner == .pytest, open > 0 { open -= 1 }
    }
    return open > 0
  }

  /// The lines from which the same report can be made again.
  var lines: [FailedTests.Line] {
    let needsStart: Bool = hasUnfinishedRun || entries.contains { $0.mark == .passed(.pytest) }
    let kept: [FailedTests.Line] = entries.filter({ needsStart || $0.mark != .start }).map { $0.source }
    return kept + quoteBounds + laterErrors.map { $0.line }
  }

  /// The exceptions and failed checks that belong to no test.
  var complaints: [String] {
    let marked: [String] = entries.filter({ $0.mark == .complaint }).map { $0.source.text }
    return (marked + laterErrors.filter({ !$0.isHarmless }).map { $0.line.text }).filter {
      !$0.repeatsFailure
    }
  }

  private var laterErrors: [(line: FailedTests.Line, isHarmless: Bool)] {
    var errors: [(line: FailedTests.Line, isHarmless: Bool)] = []
    var announced: Int = 0
    for line in tail ?? [] where !line.text.hasPrefix("Traceback ") {
      let text: String = line.text.withoutMargins
      let isChained: Bool = errors.last?.isHarmless == true && text.contains("he above exception")
      // Python keeps its exit code after the exceptions that it announces like this.
      let announces: Bool =
        isChained || text.hasPrefix("Exception ignored") || text == "--- Logging error ---"
        || text.hasPrefix("Exception in thread ") && text.hasSuffix(":")
      let isError: Bool =
        CrashLogLines.explains(text) || FailureMessage.isFailedCheck(text) || Unittest.lacksResult(text)
      if announces || announced > 0 || isError { errors.append((line, announces || announced > 0)) }
      announced = max(announced + (announces ? 1 : -1), 0)
    }
    return errors
  }

  mutating func take(_ line: PrintedLine, mark: RunnerMark?) {
    if line.depth == 0 { followQuotes(line) }
    if let mark { return add(mark, source: line.source) }
    guard line.depth == 0, !line.text.isEmpty, line.first != "#" else { return }
    // Of a long log, the start and the end are kept.
    if tail?.count == FailedTests.lineLimit {
      tail?.removeSubrange(FailedTests.lineLimit / 4..<FailedTests.lineLimit / 2)
    }
    tail?.append(line.source)
  }

  private mutating func add(_ mark: RunnerMark, source: FailedTests.Line) {
    // What Go prints between its totals and the name of the package comes from `TestMain`.
    if case .target(.go, _) = mark, entries.last?.mark == .totals(.go, failed: nil) {
      for line in tail ?? [] where line.text.soundsAlarm { add(.complaint, source: line) }
    }
    if mark.endedRunner == .pytest { dropQuoted(isCertain: false) }
    switch mark {
    case .exit, .command, .complaint: break
    case .start, .target(.maven, _), .target(.gradle, _): tail = nil
    default: tail = []
    }
    if case .passed(let runner) = mark, runner != .pytest { return }
    // Of TAP's consecutive results, the first and the last suffice.
    if case .point(let number?) = mark, number > 2, !isIncomplete, entries.last?.mark == .point(number - 1) {
      entries.removeLast()
    }
    if !isIncomplete { entries.append((mark, source)) }
  }

  /// Marks turn out to be quoted when the report of the same run continues after them.
  private mutating func followQuotes(_ line: PrintedLine) {
    guard quoteStart != nil || line.first == "-",
      let boundary = RunnerName.allCases.lazy.compactMap({ $0.type.quoteBoundary(in: line) }).first
    else { return }
    if boundary != .nextRun { dropQuoted(isCertain: true) }
    if boundary == .start, quoteStart == nil { quoteStart = line.source }
    guard boundary != .start, boundary != .heading, let start = quoteStart else { return }
    if boundary == .coverage || quoteBounds.last?.number == start.number { quoteBounds.append(line.source) }
    quoteStart = nil
  }

  /// - Parameter isCertain: False if the runner may have ended the quote without a heading.
  private mutating func dropQuoted(isCertain: Bool) {
    guard let start = quoteStart else { return }
    let quoted: [Entry] = entries.reversed().prefix { $0.source.number > start.number }
    let mayBeReal: Bool = quoted.contains {
      $0.mark.endedRunner == .pytest || $0.mark == .stop(.pytest, exitCode: 2)
    }
    guard !quoted.isEmpty, isCertain || !mayBeReal else { return }
    entries.removeLast(quoted.count)
    if quoteBounds.last?.number != start.number { quoteBounds.append(start) }
  }
}

extension String {
  private static let wrapperWords: [Substring] =
    "fail failed failure failures error run some the see above for details log logs output exit exited with code status passed of"
    .split(separator: " ")

  private var lowercaseWords: [Substring] { lowercased().split(whereSeparator: { !$0.isLetter }) }

  /// Whether a wrapper only repeats that the runner has failed.
  fileprivate var repeatsFailure: Bool {
    let words: [Substring] = lowercaseWords
    let subjects: [Substring] = ["test", "tests", "pytest", "unittest", "suite", "command"]
    // A failed check with further words has found something of its own.
    let phrase: [Substring] = FailureMessage.isFailedCheck(self) ? Array(words.suffix(2)) : words
    return contains("CalledProcessError") || subjects.contains(where: { phrase.contains([$0, "failed"]) })
      || words.allSatisfy { Self.wrapperWords.contains($0) || subjects.contains($0) }
  }

  fileprivate var soundsAlarm: Bool {
    let alarms: [Substring] = ["panic", "fatal", "error", "failed", "unexpected", "leak", "leaked", "race"]
    return lowercaseWords.contains { alarms.contains($0) }
  }
}
