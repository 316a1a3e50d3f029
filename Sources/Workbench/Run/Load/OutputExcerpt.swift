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

  /// The latest panic or exception, and the lines from there on.
  private struct Reason {
    var finder: CrashLogLines
    var time = Instant.zero
    var lines: [String] = []

    mutating func take(_ line: String, at now: Instant) {
      let before = finder.number
      finder.take(line)
      if finder.number != before { (lines, time) = ([], now) }
      if finder.number != nil, lines.count < reasonLineCount { lines.append(line) }
    }
  }

  private var reasonOfExit = Reason(finder: CrashLogLines())
  /// A program that a signal has killed has caught its exceptions.
  private var reasonOfSignal = Reason(finder: CrashLogLines(isKilled: true))
  private var last: [String] = []
  private var count = 0

  package init() {}

  package mutating func take(_ line: String, at time: Instant) {
    count += 1
    if last.count == Self.lastLineCount { last.removeFirst() }
    last.append(line)
    reasonOfExit.take(line, at: time)
    reasonOfSignal.take(line, at: time)
  }

  /// The lines for a program that has ended at a time.
  package func lines(after ending: CommandRun.Ending, at time: Instant) -> [String] {
    let reason = if case .broken = ending { reasonOfSignal } else { reasonOfExit }
    let firstOfLast = count - last.count
    guard let start = reason.finder.number, start < firstOfLast, time - reason.time <= Self.crashTime else {
      return last
    }
    let head = reason.lines.prefix(firstOfLast - start)
    let omitted = firstOfLast - start - head.count
    return head + (omitted > 0 ? ["… \(omitted.counted("more line"))"] : []) + last
  }
}
