import EddyText

/// It lists `1) Class::method` below `There was 1 failure:`. With `--testdox`, it prints `✘ Name` below the class.
struct PHPUnit: TestRunner {
  static let advice: String =
    "Run PHPUnit without --stop-on-failure, and without stopOnFailure in phpunit.xml."
  static let stopFlags: (long: [String], short: Character?) = (
    ["--stop-on-failure", "--stop-on-error", "--stop-on-defect"], nil
  )

  private var isRunning: Bool = false
  /// Whether its latest row of dots ends before the last test. Nil once the report has begun.
  private var isMidway: Bool?
  private var hasStopped: Bool = false
  /// The numbers that the current list of failures has yet to show.
  private var expected: Range<Int> = 0..<0
  /// The latest line that may be the heading of a class.
  private var heading: FailedTests.Line?

  /// An error gives 2.
  static func exitCodes(failures: Int) -> [Int] { [1, 2] }

  static func isStarted(by step: [String]) -> Bool { step.contains { $0.upTo(".phar").hasSuffix("phpunit") } }

  func mark(in line: PrintedLine) -> RunnerMark? {
    guard line.depth == 0 else { return nil }
    if line.first == "O", line.text.hasPrefix("OK ("), line.text.contains(" assertion") {
      return .passed(.phpunit)
    }
    guard line.first == "T", line.text.hasPrefix("Tests: "), line.text.contains(", Assertions: ") else {
      return nil
    }
    let failed: Int = Counts(line.text.upTo(".")).failed
    return failed == 0 ? .passed(.phpunit) : .totals(.phpunit, failed: failed, isComplete: !hasStopped)
  }

  mutating func take(_ line: PrintedLine, into list: inout FailureList) -> Bool {
    let text: String = line.text
    if line.first == "P", text.hasPrefix("PHPUnit "), text.contains(" by Sebastian Bergmann") {
      self = Self()
      (isRunning, isMidway) = (true, false)
      return true
    }
    if line.first == "T", let rest = text.following("There was ") ?? text.following("There were ") {
      let words: [Substring] = rest.split(separator: " ")
      let isOfFailures: Bool =
        words.count == 2 && ["failure:", "failures:", "error:", "errors:"].contains(words[1])
      let count: UInt16? = isOfFailures ? UInt16(words[0]) : nil
      expected = 1..<Int(count ?? 0) + 1
      return count != nil
    }
    if line.beginsWithDigit, let number = expected.first, let name = Self.name(in: text, number: number) {
      expected.removeFirst()
      // Only the class is named if `setUpBeforeClass` fails.
      return list.add(name, in: line, of: .phpunit) { $0.isSetup = !name.containsAny("::", ".phpt") }
    }
    guard isRunning else { return false }
    if mark(in: line) != nil { isRunning = false }
    return takeProgress(line) || takeTestDox(line, into: &list)
  }

  /// `stopOnFailure` shows only in the progress, which then lacks its last count.
  private mutating func takeProgress(_ line: PrintedLine) -> Bool {
    guard let wasMidway = isMidway, !line.text.isEmpty else { return false }
    if line.text.hasPrefix("Time: "), line.text.contains(", Memory: ") {
      (hasStopped, isMidway) = (wasMidway, nil)
      return true
    }
    let hasCount: Bool = line.text.hasSuffix("%)") && line.text.contains(" / ")
    guard hasCount || line.text.allSatisfy(".FEWRSIDN".contains) else { return false }
    // A test may print after the count.
    isMidway = line.text.hasSuffix("(100%)") ? nil : true
    return isMidway != wasMidway
  }

  private mutating func takeTestDox(_ line: PrintedLine, into list: inout FailureList) -> Bool {
    // An excerpt has a note in place of the lines that it omits.
    if line.depth == 0, !line.text.isEmpty, !line.text.hasPrefix("… ") { heading = line.source }
    guard line.depth == 1, let heading, let title = line.text.following("✘ ") else { return false }
    list.sources.append(heading)
    // With --verbose, the duration follows.
    let name: String = title.hasSuffix(" ms]") ? title.upToLast(" [") : title
    return list.add("\(heading.text) > \(name)", in: line, of: .phpunit)
  }

  /// The name of a test with its data set, but without the values. JUnit's titles have parentheses instead of `::`.
  private static func name(in line: String, number: Int) -> String? {
    guard let title = line.following("\(number)) ") else { return nil }
    let start: String = title.upTo(" ")
    guard !start.upTo("@").contains("("),
      start.contains("::") || start == title && start.containsAny("Test", ".phpt")
    else { return nil }
    if title.contains(" with data set \"") {
      return title.upTo("\" (") + (title.contains("\" (") ? "\"" : "")
    }
    return title.contains(" with data set #") ? title.upTo(" (") : title.upTo(" with data (")
  }

  static func isProgress(_ line: PrintedLine) -> Bool {
    ["Test '", "Test Prepar", "Test Passed (", "Test Finished ("].contains { line.text.hasPrefix($0) }
  }

  func hasPassedTests(_ words: [Substring]) -> Bool? {
    if words == ["No", "tests", "executed!"] { return false }
    if words.count == 5, words[0] == "OK", words[4].hasPrefix("assertion") { return true }
    guard words.count > 3, words[0] == "Tests:", words[2] == "Assertions:" else { return nil }
    return !zip(words, words.dropFirst()).contains {
      $0 == "Skipped:" && $1.prefix(while: \.isNumber) == words[1]
    }
  }

  /// A message, and then the frames from the inside out.
  static func read(_ report: TestReport, into message: inout TestMessage) {
    let block: [String] =
      report.test.line.hasPrefix("✘")
      ? report.block.map { $0.after("│") ?? $0 }
      : report.rest.prefix { !["--", "FAILURES!", "ERRORS!"].contains($0) && !$0.hasPrefix("2) ") }
    func frame(_ line: String) -> StackFrame? {
      let text: String = line.withoutMargins
      return text.contains(".php:") && text.last?.isNumber == true ? StackFrame(startOf: text) : nil
    }
    message.text = block.prefix { frame($0) == nil }
    message.place = .ofTest(nil, in: block.compactMap(frame))
  }
}
