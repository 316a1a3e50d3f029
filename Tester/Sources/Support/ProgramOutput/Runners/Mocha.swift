/// After `2 failing`, each title begins with `1)`, has a line for each group, and ends with a colon.
struct Mocha: TestRunner {
  static let countsFirst: Bool = true
  static let stopFlags: (long: [String], short: Character?) = (["--bail"], "b")

  /// How many titles it has yet to print, and the lines of the current one.
  private var count: Int = 0
  private var title: [String] = []

  static func exitCodes(failures: Int) -> [Int] { [min(failures, 255)] }

  static func isStarted(by step: [String]) -> Bool { step.contains("mocha") }

  /// Whether a failure is that of a hook that runs before other tests.
  static func isSetup(_ name: String) -> Bool { name.containsAny(" each\" hook", "\"before all\" hook") }

  func mark(in line: PrintedLine) -> RunnerMark? {
    guard line.depth == 2, line.beginsWithDigit else { return nil }
    if line.text.hasSuffix(" failing") {
      return Int(line.text.upTo(" failing")).map { .totals(.mocha, failed: $0) }
    }
    return Int(line.text.upTo(" passing (")) == nil ? nil : .passed(.mocha)
  }

  mutating func take(_ line: PrintedLine, into list: inout FailureList) -> Bool {
    if case .totals(_, let failed?, _)? = mark(in: line) {
      count = failed
      return true
    }
    guard count > 0 else { return false }
    if title.isEmpty {
      guard line.depth == 2, let number = Int(line.text.upTo(") ")),
        let rest = line.text.following("\(number)) ")
      else { return false }
      title = [rest]
    } else {
      title.append(line.text)
    }
    guard line.last == ":" else { return true }
    let name: String = String(title.joined(separator: " ").dropLast())
    (count, title) = (count - 1, [])
    return list.add(name, in: line, of: .mocha) { $0.isSetup = Self.isSetup(name) }
  }

  static func read(_ report: TestReport, into message: inout TestMessage) {
    message.readStack(report.rest.indented(beyond: 2))
  }
}
