/// Collects the lines of a program's output against which its failed tests are checked.
struct RunnerMarks {
  typealias Entry = (mark: RunnerMark, source: FailedTests.Line)

  private(set) var entries: [Entry] = []
  private(set) var isIncomplete = false
  /// An exception or a failed check that no line of a runner follows.
  private(set) var laterFailure: FailedTests.Line?
  private var expectsErrors = true
  /// The number of the line from which pytest or Cargo quotes the output of a test.
  private var quoteStart: Int?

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
    let omitted: [RunnerMark] = hasUnfinishedRun ? [] : [.start, .passed(.pytest)]
    let kept: [FailedTests.Line] = entries.filter({ !omitted.contains($0.mark) }).map { $0.source }
    return laterFailure.map { kept + [$0] } ?? kept
  }

  mutating func take(_ line: String, depth: Int, source: FailedTests.Line) {
    if depth == 0 { followQuotes(line, number: source.number) }
    if let mark = RunnerMark(line, depth: depth) { return add(mark, source: source) }
    guard depth == 0, !expectsErrors, laterFailure == nil else { return }
    // Python reports these while it exits, and keeps its exit code.
    expectsErrors = line.hasPrefix("Exception ignored") || line == "--- Logging error ---"
    // A wrapper only repeats that the runner has failed.
    guard !expectsErrors, !line.containsAny("CalledProcessError", "Command failed", "test", "Test") else {
      return
    }
    if CrashLogLines.explains(line) || FailureMessage.isFailedCheck(line) && line.contains(" ") {
      laterFailure = source
    }
  }

  mutating func add(_ mark: RunnerMark, source: FailedTests.Line) {
    switch mark {
    case .exit, .command: break
    case .start, .point, .target(.maven, _), .target(.gradle, _): (laterFailure, expectsErrors) = (nil, true)
    default: (laterFailure, expectsErrors) = (nil, false)
    }
    if case .passed(let runner) = mark, runner != .pytest { return }
    // Of TAP's consecutive results, the first and the last suffice.
    if case .point(let number?) = mark, number > 2, entries.last?.mark == .point(number - 1) {
      entries.removeLast()
    }
    if entries.count < FailedTests.lineLimit { entries.append((mark, source)) } else { isIncomplete = true }
  }

  /// Totals turn out to be quoted when the report of the same run continues after them.
  private mutating func followQuotes(_ line: String, number: Int) {
    let begins: Bool =
      line.hasPrefix("--") && (line.contains("- Captured ") || line.hasSuffix(" stdout ----"))
    if begins || line.hasPrefix("___") || line == "failures:" || line.banner == "short test summary info" {
      if let start = quoteStart {
        entries.removeAll { $0.source.number > start && $0.mark.endedRunner != nil }
      }
      quoteStart = begins ? number : nil
    } else if line.hasSuffix("%]") || ["test session starts", "FAILURES", "ERRORS"].contains(line.banner) {
      quoteStart = nil
    }
  }
}
