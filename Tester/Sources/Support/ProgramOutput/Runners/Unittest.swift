struct Unittest: TestRunner {
  static let hasUniqueNames: Bool = true
  static let stopFlags: (long: [String], short: Character?) = (["--failfast"], "f")

  /// The latest row of dots, and the number of tests in a run whose result has not come yet.
  private var dots: Substring = ""
  private var total: Int = 0

  static func isStarted(by step: [String]) -> Bool { step.contains("unittest") }

  func mark(in line: PrintedLine) -> RunnerMark? {
    guard line.depth == 0, line.first == "O" || line.first == "F" else { return nil }
    if line.text == "OK" || line.text.hasPrefix("OK (") { return .passed(.unittest) }
    return line.text.following("FAILED (").map { .end(of: .unittest, Counts($0)) }
  }

  func take(_ line: PrintedLine, into list: inout FailureList) -> Bool {
    guard line.first == "F" || line.first == "E" else { return false }
    return list.add(Self.name(in: line.text), in: line, of: .unittest) {
      $0.isSubtest = !line.text.hasSuffix($0.name)
      $0.isSetup = $0.name.hasPrefix("setUp") || $0.name.contains("._FailedTest")
    }
  }

  /// It prints `method (module.Class)`, and then the values of a subtest.
  static func name(in line: String) -> String? {
    guard let rest = line.following("FAIL: ") ?? line.following("ERROR: ") else { return nil }
    let words: [Substring] = rest.split(separator: " ")
    guard words.count > 1, words[1].hasPrefix("("), words[1].hasSuffix(")") else { return nil }
    let name: String = words.prefix(2).joined(separator: " ")
    return name.containsAny("test", "Test", "setUp", "tearDown") ? name : nil
  }

  /// Whether a line of `unittest -v` begins a test that did not end.
  static func lacksResult(_ line: String) -> Bool { line.hasPrefix("test") && line.hasSuffix(") ...") }

  /// Whether a line of `unittest -v` reports a failed test.
  static func showsFailure(_ line: PrintedLine) -> Bool {
    line.first == "t" && line.text.containsAny(") ... FAIL", ") ... ERROR")
  }

  /// It counts in one line, and gives the result in another.
  mutating func hasPassedTests(_ words: [Substring]) -> Bool? {
    if words.count == 5, words[0] == "Ran", words[2].hasPrefix("test"), let count = Int(words[1]) {
      total = count
      // The totals mislead if a whole class is skipped.
      return count == 0 ? false : dots.contains(".") ? true : nil
    }
    if total > 0, words[0] == "OK" {
      defer { total = 0 }
      return words != ["OK", "(skipped", "\(total))"]
    }
    if words[0].allSatisfy(".s".contains) { dots = words[0] }
    return words.suffix(2) == ["...", "ok"] ? true : nil
  }

  static func isProgress(_ line: PrintedLine) -> Bool {
    // A test with a docstring takes two lines.
    line.text.containsAny(") ...", " ... ok", " ... skipped") || line.text.hasSuffix(" ... FAIL")
      || line.text.hasPrefix("test") && name(in: "FAIL: " + line.text) == line.text
  }

  static func read(_ report: TestReport, into message: inout TestMessage) {
    message.readTraceback(
      report.rest.below { $0.hasPrefix("-----") }.prefix { !$0.hasPrefix("-----") && !$0.hasPrefix("=====") })
  }
}
