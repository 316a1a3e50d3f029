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
  /// The places in the program's own files, the innermost first, such as "node.py:14".
  let places: [String]
  /// Whether the log says that it ended a thread.
  let isUncaught: Bool
  /// The number of the line that names it, from 0.
  let line: Int

  /// The number of lines around a stack trace that belong to it, and of the places that are told.
  private static let (margin, placeLimit) = (3, 3)
  private static let libraries = [
    "/lib/python", "/lib/ruby", "/usr/lib/", "/go/src/", "/rustc/", "-packages/", "node_modules", "node:",
    "java.base/", "<frozen",
  ]
  private static let deaths = [
    "Exception in thread", "terminated with exception", "panicked at", "never retrieved",
  ]
  /// What the end of a run causes.
  private static let harmless = ["KeyboardInterrupt", "BrokenPipeError", "EPIPE", "SystemExit"]

  /// The first exception of a log that ended a thread, or else the first of all; nil if there is none.
  ///
  /// - Parameter ignored: Lines that name an exception which counts only if it ended a thread.
  /// - Complexity: O(lines), and O(length) for those of stack traces.
  init?(in log: [String], ignoring ignored: Set<String> = []) {
    var (first, start) = (LoggedException?.none, 0)
    while let begin = log[start...].firstIndex(where: Self.isOfTrace) {
      let end = log[(begin + 1)...].firstIndex { !Self.isOfTrace($0) } ?? log.count
      start = end
      guard let found = LoggedException(trace: begin..<end, in: log) else { continue }
      if found.isUncaught {
        self = found
        return
      }
      if first == nil, !ignored.contains(log[found.line]) { first = found }
    }
    guard let first else { return nil }
    self = first
  }

  /// Frames are indented. Rust, and Ruby for the innermost one, write them into the line that names the exception.
  private static func isOfTrace(_ line: String) -> Bool {
    let (first, last) = (line.utf8.first, line.utf8.last)
    return first == UInt8(ascii: " ") || first == UInt8(ascii: "\t") || line.hasPrefix("thread '")
      || last == UInt8(ascii: ")") && line.contains(":in ")
  }

  private init?(trace: Range<Int>, in log: [String]) {
    let before = max(0, trace.lowerBound - Self.margin)..<trace.lowerBound
    let isPython = before.last.map { log[$0].contains("Traceback (most recent call last)") } ?? false
    // Python names the exception after the trace, the others before it.
    let candidates =
      isPython ? [trace.upperBound].filter(log.indices.contains) : [trace.lowerBound] + before.reversed()
    guard let line = candidates.first(where: { isPython || CrashLogLines.explains(log[$0]) }),
      !Self.harmless.contains(where: log[line].contains)
    else { return nil }
    let frames = trace.compactMap { number -> String? in
      guard !Self.libraries.contains(where: log[number].contains), let place = Self.place(in: log[number])
      else {
        return nil
      }
      let next =
        isPython && trace.contains(number + 1) && Self.place(in: log[number + 1]) == nil
        ? log[number + 1] : nil
      return place + (next.map { " (`\(String($0.drop { $0 == " " }).shortened(to: 60))`)" } ?? "")
    }
    guard !frames.isEmpty else { return nil }
    let continued =
      CrashLogLines.isFirstOfTwo(log[line]) && log.indices.contains(line + 1) ? " \(log[line + 1])" : ""
    text = (log[line] + continued).shortened(to: 200)
    places = Array((isPython ? frames.reversed() : frames).uniqued().prefix(Self.placeLimit))
    isUncaught = log[before.lowerBound...trace.lowerBound].contains { line in
      Self.deaths.contains(where: line.contains)
    }
    self.line = line
  }

  /// The file's name and the line in a frame, such as `File "/a/node.py", line 14` or `at f (/a/node.js:14:5)`.
  private static func place(in frame: String) -> String? {
    let words = String(frame.prefix(500)).replacing("\", line ", with: ":").split { " \t()\",/".contains($0) }
    return words.lazy.compactMap { word -> String? in
      let parts = word.split(separator: ":")
      guard parts.count > 1, parts[0].contains("."), parts[0].last?.isLetter == true, Int(parts[1]) != nil
      else { return nil }
      return "\(parts[0]):\(parts[1])"
    }.first
  }
}

extension Recording {
  /// The earliest exception in the nodes' logs, with a sentence; one that ended a thread comes before others. Nil if there is none.
  var exception: (sentence: String, isUncaught: Bool)? { exception(ignoring: []) }

  /// Like ``exception``, but without the handled exceptions that first occurred before the operations began.
  var exceptionAfterStartup: (sentence: String, isUncaught: Bool)? {
    exception(ignoring: Set(marks.lazy.filter { $0.time < .zero }.map(\.text)))
  }

  private func exception(ignoring ignored: Set<String>) -> (sentence: String, isUncaught: Bool)? {
    let found = zip(nodes.indices, logs).compactMap {
      node, log -> (node: Int, exception: LoggedException, time: Instant?)? in
      guard let exception = LoggedException(in: log, ignoring: ignored) else { return nil }
      return (node, exception, marks.first { $0.node == node && $0.text == log[exception.line] }?.time)
    }
    let first = found.min {
      ($0.exception.isUncaught ? 0 : 1, $0.time ?? .zero) < (
        $1.exception.isUncaught ? 0 : 1, $1.time ?? .zero
      )
    }
    guard let (node, exception, time) = first else { return nil }
    let others = found.filter { $0.node != node && $0.exception.places == exception.places }.map {
      nodes[$0.node]
    }
    let subject =
      exception.isUncaught ? "A thread of \(nodes[node]) died from an uncaught" : "\(nodes[node]) logged an"
    let when: String = time.map { " at \($0.seconds)" } ?? ""
    let stack = exception.places.joined(separator: ", called from ")
    let also =
      others.isEmpty ? "" : " An exception with the same stack occurred on \(others.enumerated(limit: 4))."
    let summary = """
      \(subject) exception\(when), in \(stack).\(also) See line \(exception.line + 1) of \
      node-logs/\(nodes[node]).log. The exception:
      """
    let sentence = summary.quoting([exception.text])
    return (sentence, exception.isUncaught)
  }
}
