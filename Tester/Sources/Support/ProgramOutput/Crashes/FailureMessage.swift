/// Finds the line that says what failed, at the end of a program's output.
package struct FailureMessage {
  /// What runtimes, shells and build tools print after any failure, and the notes about omitted lines.
  private static let trailers: [String] = [
    "Node.js v", "Bun v", "exit status ", "make: *** [", "make: *** Error", "make: Leaving", "make[",
    "npm ERR!",
    "npm error", "npm notice", "error Command failed", "info Visit ", " ELIFECYCLE", "note: run with `RUST_",
    "note: Some details are omitted", "Extension modules: ", "+ exit ", "… ", "(Use `node --trace-uncaught",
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
  /// The words with which a program announces its own crash.
  private static let crashWords: [String] = [
    "fatal", "critical", "panic", "corrupt", "crash", "segm", "segf", "sigsegv", "sigbus", "signal",
  ]
  /// The words of ordinary log lines, of access logs and of shutdowns.
  private static let routines: [String] = [
    "info", "debug", "trace", "notice", "GET", "POST", "PUT", "DELETE", "shutting", "shutdown", "cleaning",
    "cleanup",
  ]
  private static let summaryWords: [Substring] =
    "some test tests check checks failed failure failures passed skipped out of result results summary total in s"
    .split(separator: " ")
  private static let closings: [String] = ["done", "alldone", "finished"]
  private static let failMarks: [String] = ["FAIL", "FAILED", "FAILURE", "✗", "❌"]
  private static let errorMarks: [String] = ["ERROR", "Error:", "error:"]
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

  /// The failed checks of a script, such as `FAIL: too late`.
  package var checks: [String] {
    lines.map(\.withoutMargins).filter { Self.isSummary($0) ? Self.namesCheck($0) : Self.isFailedCheck($0) }
  }

  /// One message for each failure of a script that has ended, so that a known one hides no other.
  package var ofScript: [String] {
    guard let last = ofCommand else { return [] }
    let others: [String] = checks.filter { $0 != last }
    let end: Int = lines.lastIndex(where: { $0.withoutMargins == last }) ?? lines.count
    let reports: [String] = lines[..<end].filter {
      Self.isSummary($0) ? Self.namesCheck($0) : !Self.isPassedCheck($0) && !Self.isProgress($0)
    }
    let before = Self(reports, isKilled: false)
    let errors: [String] = reports.map(\.withoutMargins).filter { Self.begins($0, with: Self.errorMarks) }
    if Self.isSummary(last), others.isEmpty || !Self.namesCheck(last) {
      let unmarked: String? = others.isEmpty ? reports.last.flatMap { Self.isRoutine($0) ? nil : $0 } : nil
      let latest: String? = before.fatalReason ?? before.lastError ?? unmarked?.withoutMargins
      // The summary stays in the message, because a known failure may quote it.
      return ([latest].compactMap(\.self) + others + errors).map { "\(last): \($0)" }
    }
    let isClosing: Bool = Self.closings.contains(last.lowercased().filter(\.isLetter))
    guard isClosing || Self.isPassedCheck(last), !others.isEmpty else { return [last] + others }
    let latest: String? = before.fatalReason ?? (errors.last == before.lastError ? errors.last : nil)
    return others + [latest].compactMap(\.self)
  }

  /// Whether a service's last words show that it is a script. Servers mark their ordinary errors with `❌` too.
  package static func endsScript(_ line: String) -> Bool {
    isSummary(line) || isFailedCheck(line) && line.contains("FAIL")
  }

  /// Whether a last line says why the program failed, and not only how far it had come.
  ///
  /// - Parameter isKilled: Whether a signal ended it that it did not send itself. An ordinary error does not explain that.
  package static func explains(_ line: String, isKilled: Bool) -> Bool {
    if isProgress(line) || isPassedCheck(line) { return false }
    return !isKilled || CrashLogLines.explains(line) || isAlarming(line) && mentionsCrash(line)
  }

  /// Whether a line is the result of checks, such as `[  FAILED  ] Cart.Sum` or `test_sum: error: 3 != 4`. It explains no
  /// signal.
  package static func isResultOfChecks(_ line: String) -> Bool {
    if isFailedCheck(String(line.drop { $0 == "[" || $0 == " " })) || isSummary(line) { return true }
    return line.upTo(":").looksLikeTestName && isAlarming(line) && !CrashLogLines.explains(line)
      && !mentionsCrash(line)
  }

  private static func mentionsCrash(_ line: String) -> Bool {
    line.lowercased().comparableWords.contains { (word: String) -> Bool in
      crashWords.contains { word.hasPrefix($0) }
    }
  }

  /// Whether a known failure that quotes this much of a last line means the exit after it, and not a test or a check.
  package static func identifiesExit(_ quote: String, after line: String) -> Bool {
    if isPassedCheck(quote) { return line.messagePattern.firstRange(of: quote.messagePattern) != nil }
    if isProgress(line) || isPassedCheck(line) || isResultOfChecks(line) { return false }
    return quote.messagePattern == line.messagePattern && !quote.looksLikeTestName
  }

  static func isProgress(_ text: String) -> Bool {
    let line = PrintedLine(text)
    return RunnerName.allCases.contains { $0.type.isProgress(line) }
  }

  /// Whether a message says that the program has crashed, although a test runner may have gone on.
  package static func isFatalPanic(_ message: String) -> Bool { GoTest.isFatalPanic(message) }

  /// The panic that ended a test program, whatever its runner printed afterward.
  package static func fatalPanic(in output: [String]) -> String? { GoTest.fatalPanic(in: output) }

  /// The line with the place of a message, which PHP prints after the stack trace.
  package static func place(of message: String, in output: [String]) -> String? {
    message.hasPrefix("PHP ") ? output.last(where: { $0.hasPrefix("  thrown in ") }) : nil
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
    // `go test` ends with the package and its time.
    if line.hasPrefix("FAIL\t"), let last = line.split(separator: "\t").last {
      return last.hasSuffix(" failed]") || last.hasSuffix("s") && Double(last.dropLast()) != nil
    }
    if isFailedCheck(line.withoutMargins), line.contains(where: \.isNumber) { return false }
    return !line.messagePattern.joined().contains(where: \.isLetter)
  }

  private static func isAlarming(_ line: String) -> Bool {
    if isFailedCheck(line.withoutMargins) { return true }
    return line.lowercased().comparableWords.contains { (word: String) -> Bool in
      alarms.contains { word.hasPrefix($0) }
    }
  }

  /// Whether a line with only the words of a summary is one check, such as `❌ check 2 failed` or `FAILED: total 90`.
  private static func namesCheck(_ line: String) -> Bool {
    guard isFailedCheck(line.withoutMargins) else { return false }
    let words: [String] = line.lowercased().comparableWords.filter { !["[", "]", ":", "#"].contains($0) }
    let rest: [String] = Array(words.dropFirst().drop { $0 == "fail" || $0 == "failed" })
    if rest.count > 1, ["test", "check"].contains(rest[0]), Int(rest[1]) != nil { return true }
    if rest.contains(where: { $0.hasPrefix("fail") || ["passed", "tests", "checks"].contains($0) }) {
      return false
    }
    return rest.first?.first?.isLetter == true || line.contains(where: { "=<>≠".contains($0) })
  }

  /// Such as `2 checks failed`.
  private static func isSummary(_ line: String) -> Bool {
    let words: [String] = line.lowercased().comparableWords
    return words.contains(where: { $0.hasPrefix("fail") })
      && words.allSatisfy { $0.first?.isLetter != true || summaryWords.contains($0[...]) }
  }

  /// `FAILED to connect` is a log line.
  package static func isFailedCheck(_ line: String) -> Bool {
    begins(line, with: failMarks) && !line.hasPrefix("FAILED to ")
  }

  /// Whether a line begins with a mark, which may be in brackets but not part of a longer word.
  private static func begins(_ line: String, with marks: [String]) -> Bool {
    let text: Substring = line.dropFirst(line.utf8.first == UInt8(ascii: "[") ? 1 : 0)
    guard let mark = marks.last(where: { text.utf8.starts(with: $0.utf8) }) else { return false }
    guard mark.last?.isLetter == true, let next = text.dropFirst(mark.count).first else { return true }
    return !next.isLetter && next != "_"
  }

  static func isPassedCheck(_ line: String) -> Bool {
    if isFailedCheck(line.withoutMargins) { return false }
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
