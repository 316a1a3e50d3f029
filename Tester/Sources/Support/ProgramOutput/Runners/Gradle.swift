struct Gradle: TestRunner {
  static let advice: String = "Pass --continue to Gradle."
  static let stopFlags: (long: [String], short: Character?) = (["--fail-fast"], nil)

  static func isStarted(by step: [String]) -> Bool { Maven.isStarted(by: step) }

  static func mayStop(after target: String, command: [String]) -> Bool {
    target.dropFirst().contains(":") && !command.containsAny("--continue", target)
  }

  func mark(in line: PrintedLine) -> RunnerMark? {
    guard line.depth == 0 else { return nil }
    if line.first == "E", let rest = line.text.following("Execution failed for task '") {
      return .target(.gradle, rest.upTo("'"))
    }
    guard line.beginsWithDigit, line.text.drop(while: \.isNumber).hasPrefix(" test"),
      line.text.contains(" completed, ")
    else { return nil }
    return .end(of: .gradle, Counts(line.text))
  }

  func take(_ line: PrintedLine, into list: inout FailureList) -> Bool {
    let text: String = line.text
    guard line.last == "D", text.hasSuffix(" FAILED"), !text.hasSuffix(" ... FAILED"),
      text.following(text.upTo(" > ") + " > ")?.first?.isNumber == false
    else { return false }
    return list.add(text.upToLast(" FAILED"), in: line, of: .gradle)
  }

  /// It counts tests only after a failure, but says whether their task has run.
  func hasPassedTests(_ words: [Substring]) -> Bool? {
    let rest: ArraySlice<Substring> = words.starts(with: [">", "Task"]) ? words.dropFirst(2) : words[...]
    guard let task = rest.first, task.hasPrefix(":"), task.hasSuffix(":test") || task.hasSuffix("Test"),
      rest.count <= 2
    else { return nil }
    return !["UP-TO-DATE", "FROM-CACHE", "NO-SOURCE", "SKIPPED"].contains(rest.last)
  }

  static func isProgress(_ line: PrintedLine) -> Bool {
    line.text.contains(" > ") && [" STARTED", " PASSED", " SKIPPED"].contains { line.text.hasSuffix($0) }
  }

  static func read(_ report: TestReport, into message: inout TestMessage) {
    message.readStack(report.block)
    message.place = message.place ?? message.text.first?.after(" at ").flatMap { StackFrame($0) }
  }
}
