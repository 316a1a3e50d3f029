import EddyText

/// An exception in a node's log, with the lines of the program where it was thrown. A thread that dies of one does not end its
/// node.
///
/// Known are the stack traces of Python, Ruby, Node.js, Java, Go and Rust.
package struct LoggedException {
  /// The line that names it.
  package let text: String
  /// A few of its own frames, the innermost first. Never empty.
  package let frames: [StackFrame]
  /// Whether the log says that it ended a thread.
  package private(set) var isUncaught: Bool = false
  /// The number of the line that names it, from 0.
  package private(set) var line: Int

  /// The number of lines before a stack trace that belong to it.
  private static let margin: Int = 3
  /// The maximum number of lines between the stack traces of a Python chain. A message can take several.
  private static let chainMargin: Int = 20
  private static let links: [String] = ["During handling of the above", "The above exception was the direct"]
  /// What introduces the frames of another exception within a stack trace.
  private static let nestings: [String] = ["[cause]:", "[errors]:", "Suppressed: "]
  private static let deaths = [
    "Exception in thread", "terminated with exception", "panicked at", "never retrieved",
  ]
  /// What the end of a run causes.
  private static let harmless = ["KeyboardInterrupt", "BrokenPipeError", "EPIPE", "SystemExit"]

  /// Such as "f at node.py:14, called from g at node.py:20".
  package var stack: String { frames.map(\.text).joined(separator: ", called from ") }

  /// The exceptions of a log. Of a chain, only the one that was thrown last counts.
  ///
  /// - Complexity: O(lines), and O(length) for those of stack traces.
  package static func all(in log: [String]) -> [LoggedException] {
    var found: [LoggedException] = []
    var (end, previousEnd) = (0, 0)
    while let begin = log[end...].firstIndex(where: isOfTrace) {
      end = log[(begin + 1)...].firstIndex { !isOfTrace($0) } ?? log.count
      let gap: ArraySlice<String> = log[previousEnd..<begin]
      guard var exception = member(ofGroup: log[begin..<end]) ?? LoggedException(log, begin..<end, after: gap)
      else { continue }
      previousEnd = end
      // Java prints the causes after an exception, and Python before it.
      if exception.text.hasPrefix("Caused by: "), found.last?.isSuspect == true { continue }
      let isChained: Bool = gap.suffix(margin).contains { links.contains(where: $0.hasPrefix) }
      let heading: [String] = Array(gap.suffix(isChained ? chainMargin : margin)) + [log[begin]]
      exception.isUncaught = heading.contains { deaths.contains(where: $0.contains) }
      if isChained, !exception.isUncaught, gap.count <= chainMargin, let cause = found.popLast() {
        exception.isUncaught = cause.isUncaught
      }
      found.append(exception)
    }
    return found.filter { !harmless.contains(where: $0.text.contains) }
  }

  /// Libraries log many exceptions that they handle themselves.
  package var isSuspect: Bool { isUncaught || frames[0].origin == .program }

  /// Frames are indented. Rust, and Ruby for the innermost one, write them into the line that names the exception.
  private static func isOfTrace(_ line: String) -> Bool {
    let (first, last) = (line.utf8.first, line.utf8.last)
    return first == UInt8(ascii: " ") || first == UInt8(ascii: "\t") || line.hasPrefix("thread '")
      || last == UInt8(ascii: ")") && line.contains(":in ")
  }

  /// The first member of a Python exception group, or the group itself if that member has no frames.
  private static func member(ofGroup trace: ArraySlice<String>) -> LoggedException? {
    guard trace.first?.hasPrefix("  + Exception Group Traceback") == true else { return nil }
    let lines: [Substring] = trace.map { $0.drop { $0 == " " } }.prefix { !$0.hasPrefix("+--") }
    var member: LoggedException? = all(in: lines.map { String($0.dropFirst(2)) }).last
    member?.line += trace.startIndex
    return member
  }

  private init?(_ log: [String], _ trace: Range<Int>, after gap: ArraySlice<String>) {
    let isPython: Bool = gap.last?.contains("Traceback (most recent call last)") ?? false
    // Python names the exception after the trace, the others before it.
    let before: [Int] = [trace.lowerBound] + gap.indices.suffix(Self.margin).reversed()
    let line: Int? = isPython ? trace.upperBound : before.first { CrashLogLines.explains(log[$0]) }
    guard let line, line < log.count else { return nil }
    let nested: Int? = trace.dropFirst().first {
      log[$0].first?.isWhitespace != true || !isPython && Self.nestings.contains(where: log[$0].contains)
    }
    let stack: [StackFrame] = (trace.lowerBound..<(nested ?? trace.upperBound)).compactMap {
      isPython && !log[$0].hasPrefix("  File ") ? nil : StackFrame(log[$0], next: log[($0 + 1)...].first)
    }
    guard !stack.isEmpty else { return nil }
    let continued =
      CrashLogLines.isFirstOfTwo(log[line]) && log.indices.contains(line + 1) ? " \(log[line + 1])" : ""
    text = (log[line] + continued).shortened(to: 200)
    frames = StackFrame.excerpt(of: isPython ? stack.reversed() : stack)
    self.line = line
  }
}
