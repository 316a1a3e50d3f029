extension CrashSite {
  /// What Rust says in a thread that only passes on the panic of another.
  private static let echoes: [String] = ["Any { .. }", "PoisonError", "JoinError::Panic", "cannot unwind"]
  private static let goRuntime: [String] = [
    "panic(", "runtime.", "runtime/", "internal/", "sync.", "reflect.", "testing.", "log.",
  ]

  /// The site of the exception or panic with which a program has ended. Nil unless its stack trace shows a line outside the
  /// language's runtime.
  ///
  /// - Parameter message: The program's last words.
  /// - Complexity: O(length of the output).
  package init?(ofException message: String, in output: [String]) {
    let lines: [String] = output.map(\.plainLine)
    let index: Int? = lines.lastIndex {
      $0.first?.isWhitespace == false && (message == $0.withoutMargins || Self.isContinued($0, in: message))
    }
    guard let index else { return nil }
    let isGo: Bool = message.hasPrefix("panic: ") || message.hasPrefix("fatal error: ")
    let stack: [StackFrame] = isGo ? Self.goroutine(in: lines[index...]) : Self.stack(at: index, in: lines)
    guard stack.first?.origin != .runtime else { return nil }
    let frames: [Frame] = stack.map { Frame(function: $0.function ?? "", place: $0.place) }
    // A library raises the errors of all its callers in a few lines.
    let own: Int? = stack.first?.origin == .program ? frames.firstIndex { !$0.mayReportErrors } : nil
    var kept: [Frame] = own.map { Array(frames[...$0]) } ?? frames
    // A helper fails for several callers. Their lines do not count, nor does a caller without a name, such as `<module>`.
    if own == 0, let caller = frames.first(where: { $0.function != frames[0].function })?.function,
      !caller.isEmpty, !caller.hasPrefix("<")
    {
      kept.append(Frame(function: caller, place: ""))
    }
    self.init(kind: Self.type(of: lines[index]), frames: kept)
  }

  private static func isContinued(_ line: String, in message: String) -> Bool {
    message.hasPrefix(line) && (CrashLogLines.isFirstOfTwo(line) || line == "AssertionError")
  }

  /// The frames of the exception that a line names.
  private static func stack(at index: Int, in lines: [String]) -> [StackFrame] {
    var start: Int = index
    if lines[index].contains("panicked at "), lines[index...].prefix(2).contains(where: isEcho) {
      start = lines[..<index].firstIndex { $0.contains("panicked at ") } ?? index
    }
    let all: [LoggedException] = LoggedException.all(in: lines)
    let own: LoggedException? =
      all.last { $0.line == start } ?? LoggedException.all(in: Array(lines[start...])).first { $0.line == 0 }
    // Java leaves out the frames that a cause shares with its exception.
    guard own?.frames[0].origin != .program, lines[index].hasPrefix("Caused by: ") else {
      return own?.frames ?? []
    }
    return all.last { $0.line < index }?.frames ?? []
  }

  private static func isEcho(_ line: String) -> Bool { echoes.contains { line.contains($0) } }

  /// The frames of the first goroutine. Each has a line for its function, and an indented one for its file.
  private static func goroutine(in lines: ArraySlice<String>) -> [StackFrame] {
    let trace: ArraySlice<String> = lines.drop { !$0.hasPrefix("goroutine ") }.dropFirst().prefix {
      !$0.hasPrefix("goroutine ") && !$0.hasPrefix("created by ")
    }
    let stack: [StackFrame] = zip(trace, trace.dropFirst()).compactMap { (call: String, file: String) in
      guard file.hasPrefix("\t"), !goRuntime.contains(where: call.hasPrefix) else { return nil }
      return StackFrame(goFunction: call.upToLast("("), file: file)
    }
    return StackFrame.excerpt(of: stack)
  }

  /// The name of an exception's type.
  private static func type(of line: String) -> String {
    if line.contains("panicked at ") { return "panic" }
    if line.contains(":in "), line.last == ")" {
      return String(line.dropLast().split(separator: "(").last ?? "")
    }
    let rest: String =
      line.following("Caused by: ") ?? line.following("Exception in thread ")?.after("\" ") ?? line
    return rest.upTo(": ")
  }
}
