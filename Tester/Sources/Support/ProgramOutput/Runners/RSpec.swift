struct RSpec: TestRunner {
  static let countsFirst: Bool = true
  static let stopFlags: (long: [String], short: Character?) = (["--fail-fast"], nil)

  static func isStarted(by step: [String]) -> Bool { step.contains("rspec") }

  func mark(in line: PrintedLine) -> RunnerMark? {
    guard line.depth == 0, line.beginsWithDigit, line.text.drop(while: \.isNumber).hasPrefix(" example"),
      line.text.contains(" failure")
    else { return nil }
    return line.text.contains(" outside of examples") ? .error : .end(of: .rspec, Counts(line.text))
  }

  func take(_ line: PrintedLine, into list: inout FailureList) -> Bool {
    guard line.first == "r", let rest = line.text.following("rspec "), rest.contains(".rb") else {
      return false
    }
    return list.add(rest.after(" # ")?.withoutMargins, in: line, of: .rspec)
  }

  func hasPassedTests(_ words: [Substring]) -> Bool? {
    guard words.count > 3, words[1].hasPrefix("example"), words[3] == "failures" else { return nil }
    return words[0] != "0" && words.suffix(2) != [words[0], "pending"]
  }

  static func isProgress(_ line: PrintedLine) -> Bool {
    line.last == ")" && line.text.containsAny(" (FAILED - ", " (PENDING: ")
  }

  static func read(_ report: TestReport, into message: inout TestMessage) {
    message.readStack(
      report.all.below { $0 == "Failures:" }.below { $0.hasPrefix("  1) ") }.indented(beyond: 2))
    message.place = message.place ?? StackFrame(report.test.line)
  }
}
