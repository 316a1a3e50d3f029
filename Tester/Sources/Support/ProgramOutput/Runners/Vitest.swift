/// It prints `FAIL file > group > test`.
struct Vitest: TestRunner {
  static let advice: String = Jest.advice
  static let stopFlags: (long: [String], short: Character?) = (["--bail"], nil)

  static func isStarted(by step: [String]) -> Bool { step.contains("vitest") }

  func mark(in line: PrintedLine) -> RunnerMark? {
    switch line.depth {
    case 1: line.text.following("Test Files  ").map { .files(Counts($0)) }
    case 5: line.text.hasPrefix("Errors  ") ? .error : nil
    case 6: line.text.following("Tests  ").map { .end(of: .vitest, Counts($0)) }
    default: nil
    }
  }

  func take(_ line: PrintedLine, into list: inout FailureList) -> Bool {
    guard line.first == "F", let name = line.text.following("FAIL "), name.scriptFile != nil else {
      return false
    }
    return list.add(name, in: line, of: .vitest) { $0.isCounted = name.contains(" > ") }
  }

  func hasPassedTests(_ words: [Substring]) -> Bool? {
    words[0] == "Tests" ? words.totalsHavePasses : nil
  }

  static func read(_ report: TestReport, into message: inout TestMessage) {
    message.readStack(report.rest.prefix { !$0.hasPrefix("⎯") })
  }
}
