package import EddyHistory
package import EddyTiming

/// The part of a program's output that an explanation quotes: the last lines, and the panic or exception if it came earlier.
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
        (lines, start, time) = (frame, number - frame.count, now)
      }
      if start != nil, lines.count < reasonLineCount { lines.append(line) }
    }
  }

  private var reasonOfExit = Reason(finder: CrashLogLines())
  /// A program that a signal has killed has caught its exceptions.
  private var reasonOfSignal = Reason(finder: CrashLogLines(isKilled: true))
  private var last: [String] = []
  private var count = 0
  /// The innermost frame of a Python traceback, which comes right before the exception.
  private var frame: [String] = []
  private var isInShadowBytes = false

  package init() {}

  package mutating func take(_ line: String, at time: Instant) {
    // AddressSanitizer ends its report with 30 lines that say nothing about the program's code.
    isInShadowBytes =
      line.hasPrefix("Shadow byte") || isInShadowBytes && (line.hasPrefix(" ") || line.hasPrefix("=>"))
    guard !isInShadowBytes else { return }
    defer { count += 1 }
    if last.count == Self.lastLineCount { last.removeFirst() }
    last.append(line)
    reasonOfExit.take(line, number: count, after: frame, at: time)
    reasonOfSignal.take(line, number: count, after: frame, at: time)
    let continuesFrame = line.hasPrefix("    ") && (1..<Self.frameLineCount).contains(frame.count)
    frame = line.hasPrefix("  File \"") ? [line] : continuesFrame ? frame + [line] : []
  }

  /// The lines for a program that has ended at a time.
  package func lines(after ending: CommandRun.Ending, at time: Instant) -> [String] {
    let reason = if case .broken = ending { reasonOfSignal } else { reasonOfExit }
    let firstOfLast = count - last.count
    guard let start = reason.start, start < firstOfLast, time - reason.time <= Self.crashTime else {
      return last
    }
    let head = reason.lines.prefix(firstOfLast - start)
    let omitted = firstOfLast - start - head.count
    return head + (omitted > 0 ? ["… \(omitted.counted("more line"))"] : []) + last
  }
}
