package import EddyHistory
package import EddyTiming

extension CrashSite {
  /// A command may take its time to exit after an exception.
  private static let traceLineCount = 500

  /// The site of a program's failure; nil if it is no crash.
  ///
  /// - Parameters:
  ///   - signal: What the tracer has seen.
  ///   - message: The program's last words.
  ///   - log: Its lines, the last one first.
  package static func of(
    _ signal: CrashSite?, message: String?, at time: Instant, reversedLog log: some Sequence<LogLine>
  ) -> CrashSite? {
    // A runtime may abort after an exception.
    guard let message, !message.isEmpty, signal == nil || signal?.kind == "SIGABRT" else { return signal }
    let recent = log.enumerated().prefix {
      $0.offset < traceLineCount || time - $0.element.time <= OutputExcerpt.crashTime
    }
    return CrashSite(ofException: message, in: recent.reversed().map(\.element.text)) ?? signal
  }

  /// The lines to quote for a signal, from those that were written before it.
  ///
  /// A server may print a long report before it aborts. What went wrong comes before the report's stack trace.
  package static func excerpt(of log: [LogLine], beforeSignalAt time: Instant) -> [String] {
    let start: Int = log.lastIndex { time - $0.time > OutputExcerpt.crashTime }.map { $0 + 1 } ?? 0
    let heading: Int? = log[start...].firstIndex {
      $0.text.utf8.count < 80
        && ["stacktrace", "backtrace", "stackbacktrace"].contains($0.text.lowercased().filter(\.isLetter))
    }
    var excerpt = OutputExcerpt()
    for line in log[max(0, start - OutputExcerpt.lastLineCount)..<(heading ?? log.count)]
    where !line.text.allSatisfy(\.isWhitespace) {
      excerpt.take(line.text, at: line.time)
    }
    return excerpt.lines(hasPassed: false, isKilled: true, at: time, mayBeScript: true)
  }
}

extension LogLine {
  /// The line as a test command wrote it; nil if it is of another program.
  package func removing(label: String) -> LogLine? {
    guard text.utf8.starts(with: label.utf8) else { return nil }
    return LogLine(
      time: time, node: node, text: String(decoding: text.utf8.dropFirst(label.utf8.count), as: UTF8.self))
  }
}
