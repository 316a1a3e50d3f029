/// `node --test` with the reporter `spec`. It reports a group after its tests.
struct NodeTest: TestRunner {
  static let countsGroups: Bool = true

  private var isInSummary: Bool = false

  static func isStarted(by step: [String]) -> Bool { TAP.isStarted(by: step) }

  func mark(in line: PrintedLine) -> RunnerMark? {
    guard line.depth == 0, line.first == "#" || line.first == "\u{E2}" else { return nil }
    if let count = line.text.following("ℹ fail ").flatMap({ Int($0) }) {
      return .totals(.node, failed: count)
    }
    let isNote: Bool = line.text.hasPrefix("# ") || line.text.hasPrefix("ℹ ")
    return isNote && line.text.contains(" generated asynchronous activity ") ? .error : nil
  }

  mutating func take(_ line: PrintedLine, into list: inout FailureList) -> Bool {
    guard line.first == "\u{E2}" else { return false }
    let text: String = line.text
    if text == "✖ failing tests:" {
      isInSummary = true
      return true
    }
    guard text.hasSuffix("ms)"), let name = (text.following("✖ ") ?? text.following("▶ "))?.upToLast(" (")
    else { return false }
    if list.closeGroup(name, in: line) { return true }
    let isRepeated: Bool = isInSummary && list.tests.contains(where: { $0.line == text })
    return !isRepeated && !text.hasPrefix("▶")
      && list.add(name, in: line, of: .node) { $0.depth = line.depth }
  }

  func hasPassedTests(_ words: [Substring]) -> Bool? {
    words.count == 3 && words[1] == "pass" && (words[0] == "#" || words[0] == "ℹ") ? words[2] != "0" : nil
  }

  static func isProgress(_ line: PrintedLine) -> Bool {
    line.text.hasPrefix("▶ ") || line.text.hasPrefix("# Subtest: ")
  }

  /// Newer versions have the details only in their summary.
  static func read(_ report: TestReport, into message: inout TestMessage) {
    message.readStack(report.summary ?? report.block)
  }
}
