import EddyHistory
import EddyTiming
import EddyVerdicts

/// An exception in a node's log, with the lines of the program where it was thrown. A thread that dies of one does not end its
/// node.
///
/// Known are the stack traces of Python, Ruby, Node.js, Java, Go and Rust.
struct LoggedException {
  /// The line that names it.
  let text: String
  /// A few of its own frames, the innermost first. Never empty.
  let frames: [StackFrame]
  /// Whether the log says that it ended a thread.
  private(set) var isUncaught: Bool = false
  /// The number of the line that names it, from 0.
  private(set) var line: Int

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
  var stack: String { frames.map(\.text).joined(separator: ", called from ") }

  /// The exceptions of a log. Of a chain, only the one that was thrown last counts.
  ///
  /// - Complexity: O(lines), and O(length) for those of stack traces.
  static func all(in log: [String]) -> [LoggedException] {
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
  fileprivate var isSuspect: Bool { isUncaught || frames[0].origin == .program }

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

extension Recording {
  typealias ExceptionReport = (sentence: String, isUncaught: Bool, isBeforeRestart: Bool)

  private struct Occurrence {
    let exception: LoggedException
    let node: Int
    let time: Instant?
    let isBeforeRestart: Bool

    var rank: (Int, Int, Instant) { (exception.isUncaught ? 0 : 1, isBeforeRestart ? 1 : 0, time ?? .zero) }
  }

  /// The earliest exception in the nodes' logs, with a sentence; nil if there is none. Those that ended a thread come first,
  /// and those whose node restarted before the failure come last.
  var exception: ExceptionReport? { exception(ignoring: []) }

  /// Like ``exception``, but without the handled exceptions that first occurred before the operations began.
  var exceptionAfterStartup: ExceptionReport? {
    exception(ignoring: Set(marks.lazy.filter { $0.time < .zero }.map(\.text)))
  }

  /// The last time that a node lost its memory and was started again.
  func lastRestart(of node: Int, before failure: Instant?) -> Instant? {
    var ends: [Instant] = history.faults.filter {
      $0.fault.endsNodes && $0.record.victims.contains(nodes[node])
    }
    .compactMap(\.end)
    for run in testRecord.endedServices where run.node == node {
      // The last lines of a process have the time of its exit.
      if case .restarted = run.ending { ends.append(run.end + .nanoseconds(1)) }
    }
    return ends.filter { $0 <= failure ?? $0 }.max()
  }

  private func occurrence(on node: Int, ignoring ignored: Set<String>) -> Occurrence? {
    let log: [String] = logs[node]
    let exceptions: [LoggedException] = LoggedException.all(in: log).filter {
      $0.isUncaught || $0.isSuspect && !ignored.contains(log[$0.line])
    }
    guard !exceptions.isEmpty else { return nil }
    let times: [Instant] = marks.filter { $0.node == node }.map(\.time)
    let restart: Instant? = lastRestart(of: node, before: recordMarks.first { $0.style == .failed }?.time)
    return exceptions.map { exception -> Occurrence in
      let time: Instant? = times.count == log.count ? times[exception.line] : nil
      let isBeforeRestart: Bool = if let time, let restart { time < restart } else { false }
      return Occurrence(exception: exception, node: node, time: time, isBeforeRestart: isBeforeRestart)
    }.min { $0.rank < $1.rank }
  }

  private func exception(ignoring ignored: Set<String>) -> ExceptionReport? {
    let found: [Occurrence] = logs.indices.prefix(nodes.count).compactMap {
      occurrence(on: $0, ignoring: ignored)
    }
    guard let first = found.min(by: { $0.rank < $1.rank }) else { return nil }
    let (exception, name) = (first.exception, nodes[first.node])
    let others: [String] = found.filter { $0.node != first.node && $0.exception.stack == exception.stack }
      .map { nodes[$0.node] }
    let subject = exception.isUncaught ? "A thread of \(name) died from an uncaught" : "\(name) logged an"
    let when: String = first.time.map { " at \($0.seconds)" } ?? ""
    let restart: String =
      first.isBeforeRestart ? " \(name) restarted later." : ""
    let also =
      others.isEmpty ? "" : " An exception with the same stack occurred on \(others.enumerated(limit: 4))."
    let summary = """
      \(subject) exception\(when), in \(exception.stack).\(restart)\(also) See line \(exception.line + 1) of \
      node-logs/\(name).log:
      """
    return (summary.quoting([exception.text]), exception.isUncaught, first.isBeforeRestart)
  }
}
