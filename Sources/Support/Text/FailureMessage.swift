/// Finds the line that says what failed, at the end of a program's output.
package struct FailureMessage {
  /// What runtimes, shells and build tools print after any failure.
  private static let trailers: [String] = [
    "Node.js v", "Bun v", "exit status ", "make: *** [", "make: *** Error", "make: Leaving", "make[",
    "npm ERR!",
    "npm error", "npm notice", "error Command failed", "info Visit ", " ELIFECYCLE", "note: run with `RUST_",
    "note: Some details are omitted", "Extension modules: ", "FAIL\t", "+ exit ",
  ]
  private static let trailerEndings: [String] = ["(core dumped)", "==ABORTING"]
  private static let wholeTrailers: [String] = ["FAIL", "FAILED", "Aborted", "Killed", "Segmentation fault"]
  /// Stack frames, and the further lines of an exception's message.
  private static let continuations: [String] = [
    " ", "\t", "- ", "+ ", "DETAIL:", "HINT:", "CONTEXT:", "LINE ", "[SQL:", "[parameters:", "(Background on",
  ]
  private static let alarms: [String] = [
    "error", "fatal", "critical", "panic", "fail", "cannot", "could", "unable", "invalid", "corrupt",
  ]
  /// The words of ordinary log lines, of access logs and of shutdowns.
  private static let routines: [String] = [
    "info", "debug", "trace", "notice", "GET", "POST", "PUT", "DELETE", "shutting", "shutdown", "cleaning",
    "cleanup",
  ]
  private static let summaryWords: [Substring] =
    "some test tests check checks failed failure failures passed out of".split(separator: " ")
  private static let failMarks: [String] = ["FAIL", "[FAIL", "✗", "❌"]
  private static let errorMarks: [String] = ["ERROR", "[ERROR", "Error:", "error:"]
  private static let passMarks: [String] = [
    "ok", "OK", "PASS", "PASSED", "Passed", "passed", "✓", "✔", "✔\u{FE0F}", "✅",
  ]

  private let lines: [String]
  private let crash: CrashLogLines

  /// - Parameter isKilled: Whether a signal ended the program, which has then caught its exceptions.
  package init(_ output: [String], isKilled: Bool) {
    let kept: [String] = output.map(\.plainLine).filter { !Self.saysNothing($0) }
    var finder = CrashLogLines(isKilled: isKilled)
    for line in kept { finder.take(line) }
    lines = kept
    crash = finder
  }

  /// A command prints why it fails, so its last line counts whatever its words are.
  package var ofCommand: String? { fatalReason ?? lastError ?? lines.last?.withoutMargins }

  /// Whether the command is a script that may have gone on after a failed check.
  package var endsWithChecks: Bool { ofCommand.map { Self.isSummary($0) || Self.isFailedCheck($0) } ?? false }

  /// One message for each failure of such a script, so that a known one hides no other. Empty for other commands.
  package var ofChecks: [String] {
    guard endsWithChecks, let last = ofCommand else { return [] }
    let end: Int = lines.lastIndex(where: { $0.withoutMargins == last }) ?? lines.count
    let reports: [String] = lines[..<end].filter { !Self.isPassedCheck($0) && !Self.isSummary($0) }
    let checks: [String] = reports.map(\.withoutMargins).filter(Self.isFailedCheck)
    guard Self.isSummary(last) else { return [last] + checks }
    let errors: [String] = reports.map(\.withoutMargins).filter { (line: String) -> Bool in
      Self.errorMarks.contains { line.hasPrefix($0) }
    }
    let before = Self(reports, isKilled: false)
    let unmarked: String? = checks.isEmpty ? reports.last.flatMap { Self.isRoutine($0) ? nil : $0 } : nil
    let latest: String? = before.fatalReason ?? before.lastError ?? unmarked?.withoutMargins
    // The summary stays in the message, because a known failure may quote it.
    return ([latest].compactMap(\.self) + checks + errors).map { "\(last): \($0)" }
  }

  /// A service logs all the time, and may die without a word.
  ///
  /// - Parameter exitsAtOnce: Whether it ended itself right after its last line.
  package func ofService(exitsAtOnce: Bool) -> String? {
    guard exitsAtOnce else { return reason }
    if let line = fatalReason ?? lastError ?? reason { return line }
    guard let last = lines.last, !Self.isRoutine(last) else { return nil }
    return last.withoutMargins
  }

  /// The last exception or panic.
  private var reason: String? {
    guard let number = crash.number else { return nil }
    let text: String = crash.lines.map(\.withoutMargins).joined(separator: " ")
    // Only the source line tells two of Python's bare assertions apart.
    guard text == "AssertionError", number > 0, lines[number - 1].hasPrefix("    ") else { return text }
    return "\(text): \(lines[number - 1].withoutMargins)"
  }

  /// ``reason``, unless the program went on to say something else.
  private var fatalReason: String? {
    guard let number = crash.number else { return nil }
    let later: ArraySlice<String> = lines.dropFirst(number + crash.lines.count)
    func continues(_ line: String) -> Bool { Self.continuations.contains { line.hasPrefix($0) } }
    guard let last = later.last(where: { continues($0) || !Self.isRoutine($0) }) else { return reason }
    return continues(last) ? reason : nil
  }

  /// An error that only routine lines follow.
  private var lastError: String? {
    guard let last = lines.last(where: { !Self.isRoutine($0) }), Self.isAlarming(last) else { return nil }
    return last.withoutMargins
  }

  private static func saysNothing(_ line: String) -> Bool {
    if wholeTrailers.contains(line) || trailers.contains(where: { line.hasPrefix($0) }) { return true }
    if trailerEndings.contains(where: { line.hasSuffix($0) }) { return true }
    return !line.messagePattern.joined().contains(where: \.isLetter)
  }

  private static func isAlarming(_ line: String) -> Bool {
    line.lowercased().comparableWords.contains { (word: String) -> Bool in
      alarms.contains { word.hasPrefix($0) }
    }
  }

  /// Such as `2 checks failed`.
  private static func isSummary(_ line: String) -> Bool {
    let words: [String] = line.lowercased().comparableWords.filter { $0.first?.isLetter == true }
    return isAlarming(line) && words.allSatisfy { summaryWords.contains($0[...]) }
  }

  static func isFailedCheck(_ line: String) -> Bool { failMarks.contains { line.utf8.starts(with: $0.utf8) } }

  private static func isPassedCheck(_ line: String) -> Bool {
    let words: [String] = line.comparableWords.filter { $0 != "[" && $0 != "]" }
    if passMarks.contains(words.first ?? "") || words.last == "PASSED" { return true }
    // Unlike `sum: OK`, the line `the sum is not ok` reports a failure.
    let isMarked: Bool =
      passMarks.contains(words.last ?? "") && [":", "."].contains(words.dropLast().last ?? "")
    return isMarked && !isAlarming(line) && !words.contains("got")
  }

  private static func isRoutine(_ line: String) -> Bool {
    let words: [String] = line.comparableWords
    return words.contains(where: { routines.contains($0) || routines.contains($0.lowercased()) })
      && !isAlarming(line)
  }
}
