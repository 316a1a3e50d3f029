import EddyText

/// Perl's `prove`. Its summary has only the numbers of the failed tests, so their names come from the diagnostics of
/// Test::More. With `-v`, it prints the tests as ``TAP``.
struct Prove: TestRunner {
  /// The latest file of the summary.
  private var file: (name: String, failed: Int)?
  /// The failures of the current run by their diagnostics, and by their numbers in the summary.
  private var named: [FailedTest] = []
  private var numbered = FailureList()
  /// The number of top-level tests in ``named``. The summary counts only those.
  private var namedCount: Int = 0
  /// The failures within the current top-level test, and whether only its file is missing.
  private var open = FailureList()
  private var awaitsPlace: Bool = false
  private var isVerbose: Bool = false
  /// Whether the list of numbers may continue in the next line.
  private var isInNumbers: Bool = false

  static func isStarted(by step: [String]) -> Bool { step.contains("prove") }

  /// Test::More may have reported only some of the failures.
  private var failures: [FailedTest] { namedCount == numbered.tests.count ? named : numbered.tests }

  func mark(in line: PrintedLine) -> RunnerMark? {
    let text: String = line.text
    if line.depth == 0 {
      if line.first == "B", text.hasPrefix("Bailout called.") { return .stop(.prove, exitCode: 255) }
      guard line.first == "R", text == "Result: FAIL", !isVerbose else { return nil }
      return .totals(.prove, failed: failures.count)
    }
    guard line.depth == 2, let file else { return nil }
    if text.hasPrefix("Parse errors: ") || text.hasPrefix("Non-zero wait status: ") { return .error }
    guard let code = text.following("Non-zero exit status: ").flatMap({ Int($0) }) else { return nil }
    // Test::More exits with the number of failed tests, and other libraries with 1.
    return file.failed > 0 && [1, min(file.failed, 254)].contains(code) ? nil : .error
  }

  mutating func take(_ line: PrintedLine, into list: inout FailureList) -> Bool {
    let text: String = line.text
    if line.first == "#" { return takeDiagnostic(line) }
    if line.first == "n", text.hasPrefix("not ok") { isVerbose = true }
    if line.last == ")", text.contains("(Wstat: "),
      let failed = UInt32(text.after(" Failed: ")?.dropLast() ?? "")
    {
      file = (text.upTo("(Wstat: ").withoutMargins, Int(failed))
      return true
    }
    guard let file else { return false }
    if line.first == "R", text.hasPrefix("Result: ") {
      if !isVerbose { list.tests += failures }
      self = Self()
      return true
    }
    let start: String? = text.following("Failed test:") ?? text.following("Failed tests:")
    isInNumbers = start != nil || isInNumbers && line.depth > 2 && line.beginsWithDigit
    guard isInNumbers else { return false }
    for item in (start ?? text).split(whereSeparator: { ", ".contains($0) }) {
      let ends: [Int] = item.split(separator: "-").compactMap { UInt32($0) }.map { Int($0) }
      guard let first = ends.first, let last = ends.last, first <= last else { continue }
      for number in (first...last).prefix(max(FailedTests.lineLimit - numbered.tests.count, 0)) {
        _ = numbered.add("\(file.name) > \(number)", in: line, of: .prove)
      }
    }
    return true
  }

  /// `#   Failed test 'name'` and `#   at t/a.t line 2.`, in one line if the test has no name. A group follows its tests.
  private mutating func takeDiagnostic(_ line: PrintedLine) -> Bool {
    var place: String? = awaitsPlace && line.depth == 0 ? line.text.following("#   at ") : nil
    if let rest = line.text.following("#   Failed test ") {
      place = rest.following("at ")
      let name: String =
        place.map { "line \(Self.frame(at: $0).line)" }
        ?? String(rest.trimmingPrefix("'").dropLast(rest.hasSuffix("'") ? 1 : 0))
      if !open.closeGroup(name, in: line) {
        _ = open.add(name, in: line, of: .prove) { $0.depth = line.depth }
      }
      awaitsPlace = line.depth == 0
    } else if place == nil {
      return false
    }
    guard awaitsPlace, let place else { return true }
    for index in open.tests.indices {
      open.tests[index].name = "\(Self.frame(at: place).file) > \(open.tests[index].name)"
    }
    named += open.tests
    (namedCount, open, awaitsPlace) = (namedCount + 1, FailureList(), false)
    return true
  }

  /// Reads `t/a.t line 2.`
  private static func frame(at place: String) -> StackFrame {
    StackFrame(file: place.upToLast(" line "), line: Int(place.after(" line ")?.dropLast() ?? "") ?? 0)
  }

  static func isProgress(_ line: PrintedLine) -> Bool {
    line.text.hasPrefix("#   ") || line.text.contains(".t ..")
  }

  func hasPassedTests(_ words: [Substring]) -> Bool? {
    words == ["Result:", "PASS"] ? true : words == ["Result:", "NOTESTS"] ? false : nil
  }

  static func read(_ report: TestReport, into message: inout TestMessage) {
    guard report.test.line.hasPrefix("#") else { return }
    let notes: [String] = report.rest.prefix { $0.withoutMargins.hasPrefix("# ") }.compactMap {
      $0.after("# ")
    }
    .prefix { !$0.hasPrefix("Looks like") && !$0.hasPrefix("  Failed test ") }
    let place: String? = report.test.line.after("Failed test at ") ?? notes.first?.following("  at ")
    message.place = place.map(frame(at:))
    message.text = notes.filter { !$0.hasPrefix("  at ") }
  }
}
