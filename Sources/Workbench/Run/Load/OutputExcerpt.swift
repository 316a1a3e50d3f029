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

  private var reason = CrashLogLines()
  private var reasonTime = Instant.zero
  private var fromReason: [String] = []
  private var last: [String] = []
  private var count = 0

  package init() {}

  package mutating func take(_ line: String, at time: Instant) {
    count += 1
    if last.count == Self.lastLineCount { last.removeFirst() }
    last.append(line)
    let before = reason.number
    reason.take(line)
    if reason.number != before { (fromReason, reasonTime) = ([], time) }
    if reason.number != nil, fromReason.count < Self.reasonLineCount { fromReason.append(line) }
  }

  /// The lines for a program that has ended at a time.
  package func lines(after ending: CommandRun.Ending, at time: Instant) -> [String] {
    let firstOfLast = count - last.count
    guard let start = reason.number, start < firstOfLast, time - reasonTime <= Self.crashTime else {
      return last
    }
    if case .broken = ending {
      // A program that a signal has killed has caught its exceptions.
      var fatal = CrashLogLines(isKilled: true)
      fatal.take(fromReason[0])
      guard fatal.number != nil else { return last }
    }
    let head = fromReason.prefix(firstOfLast - start)
    let omitted = firstOfLast - start - head.count
    return head + (omitted > 0 ? ["… \(omitted.counted("more line"))"] : []) + last
  }
}
