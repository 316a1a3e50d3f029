/// It prints `● group › test` below `FAIL file`.
struct Jest: TestRunner {
  static let advice: String = "Run it without --bail."

  private var file: String?

  static func isStarted(by step: [String]) -> Bool { step.contains("jest") }

  func mark(in line: PrintedLine) -> RunnerMark? {
    guard line.depth == 0, line.first == "T" else { return nil }
    if let rest = line.text.following("Tests:  ") { return .end(of: .jest, Counts(rest)) }
    return line.text.following("Test Suites: ").map { .files(Counts($0)) }
  }

  mutating func take(_ line: PrintedLine, into list: inout FailureList) -> Bool {
    if line.first == "F", let rest = line.text.following("FAIL "), rest.scriptFile == rest.upTo(" (") {
      file = rest.scriptFile
      return true
    }
    guard let file, line.depth == 2, let name = line.text.following("● "), name != "Console" else {
      return false
    }
    return list.add("\(file) › \(name)", in: line, of: .jest) {
      $0.isCounted = !name.hasSuffix("Test suite failed to run")
    }
  }

  func hasPassedTests(_ words: [Substring]) -> Bool? {
    words[0] == "Tests:" ? words.totalsHavePasses : nil
  }

  static func isProgress(_ line: PrintedLine) -> Bool {
    line.text.hasPrefix("○ ") || line.text.hasPrefix("✕ ") || line.text.following("PASS ")?.scriptFile != nil
  }

  static func read(_ report: TestReport, into message: inout TestMessage) {
    // A summary may repeat the report.
    message.readStack(report.summary ?? report.block)
  }
}
