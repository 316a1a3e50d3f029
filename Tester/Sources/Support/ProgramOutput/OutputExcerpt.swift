import EddyText
package import EddyTiming

/// The part of a program's output that an explanation quotes: the last lines, and any earlier panic, exception or failed test.
///
/// A runtime may print thousands of lines of stack traces after the line that says what went wrong.
package struct OutputExcerpt {
  /// The longest time from a panic or an exception to the exit that it causes.
  package static let crashTime = Duration.milliseconds(500)
  package static let lastLineCount = 10
  private static let reasonLineCount = 8
  private static let frameLineCount = 4

  /// The latest panic or exception, and the lines from there on.
  private struct Reason {
    var finder: CrashLogLines
    var time = Instant.zero
    var lines: [String] = []
    /// The number of the first of ``lines``.
    var start: Int?

    /// - Parameter frame: The lines right before this line that belong to it.
    mutating func take(_ line: String, number: Int, after frame: [String], at now: Instant) {
      let before = finder.number
      finder.take(line)
      // A data race does not end the program, but it changes the exit code.
      if finder.number != before || line.hasPrefix("WARNING: ThreadSanitizer") {
        // Some exceptions are recognized only by the line after them.
        let earlier: [String] = line.hasPrefix(" ") ? finder.lines : frame
        (lines, start, time) = (earlier, number - earlier.count, now)
      }
      if start != nil, lines.count < reasonLineCount { lines.append(line) }
    }
  }

  private var reasonOfExit = Reason(finder: CrashLogLines())
  /// A program that a signal has killed has caught its exceptions.
  private var reasonOfSignal = Reason(finder: CrashLogLines(isKilled: true))
  private var failedTests = FailedTests()
  private var last: [String] = []
  private var count = 0
  /// The innermost frame of a Python traceback, which comes right before the exception.
  private var frame: [String] = []
  private var isInShadowBytes = false

  package init() {}

  /// Takes a line that is too early to matter unless it reports a failed test. Such lines come before all others.
  package mutating func skim(_ line: String) {
    failedTests.take(line)
    count += 1
  }

  package mutating func take(_ line: String, at time: Instant) {
    // AddressSanitizer ends its report with 30 lines that say nothing about the program's code.
    isInShadowBytes =
      line.hasPrefix("Shadow byte") || isInShadowBytes && (line.hasPrefix(" ") || line.hasPrefix("=>"))
    guard !isInShadowBytes else { return }
    defer { count += 1 }
    if last.count == Self.lastLineCount { last.removeFirst() }
    last.append(line)
    failedTests.take(line)
    reasonOfExit.take(line, number: count, after: frame, at: time)
    reasonOfSignal.take(line, number: count, after: frame, at: time)
    let continuesFrame = line.hasPrefix("    ") && (1..<Self.frameLineCount).contains(frame.count)
    frame = line.hasPrefix("  File \"") ? [line] : continuesFrame ? frame + [line] : []
  }

  /// The lines for a program that has ended at a time.
  package func lines(hasPassed: Bool, isKilled: Bool, at time: Instant, mayBeScript: Bool) -> [String] {
    let reason: Reason = isKilled ? reasonOfSignal : reasonOfExit
    let firstOfLast = count - last.count
    let isScript: Bool = mayBeScript && failedTests.lines.isEmpty
    let failures: [FailedTests.Line] = isScript ? failedTests.checks : failedTests.lines
    var earlier: [FailedTests.Line] = hasPassed ? [] : failures
    let isIncomplete: Bool = failedTests.isIncomplete || isScript && failures.count == FailedTests.lineLimit
    let overflow: [String] = isIncomplete ? [FailedTests.overflowNote] : []
    if let start = reason.start, time - reason.time <= Self.crashTime {
      let numbers: Range<Int> = start..<(start + reason.lines.count)
      earlier.removeAll { numbers.contains($0.number) }
      for (number, text) in zip(numbers, reason.lines) { earlier.append((number: number, text: text)) }
    }
    earlier.removeAll { $0.number >= firstOfLast }
    earlier.sort { $0.number < $1.number }
    guard let end = earlier.last?.number else { return last }
    var head: [String] = earlier.map { $0.text }
    let omitted: Int = firstOfLast - end - 1
    if omitted > 0 { head.append("… \(omitted.counted("more line"))") }
    return head + overflow + last
  }
}
