/// What a line of a test runner says about its run, apart from the names of failed tests.
enum RunnerMark: Equatable {
  /// pytest has begun.
  case start
  case passed(RunnerName)
  /// The end of a run with failures. Go does not count them.
  case totals(RunnerName, failed: Int?, isComplete: Bool = true)
  case files(failed: Int, isComplete: Bool)
  /// A package, target, module or task has failed.
  case target(RunnerName, String)
  /// Cargo has run all targets.
  case targets(failed: Int)
  /// TAP's number of tests, and the result of one, which may lack its number.
  case plan(Int)
  case point(Int?)
  case stop(RunnerName, exitCode: Int)
  /// A failure that is no failed test.
  case error
  /// A line of the user's own code that reports a failure.
  case complaint
  /// A command line that npm, make or a shell has echoed.
  case command([String])
  /// The exit code that make has replaced with its own.
  case exit(Int)

  /// The runner whose run it ends.
  var endedRunner: RunnerName? {
    switch self {
    case .passed(let runner), .totals(let runner, _, _): runner
    default: nil
    }
  }

  static func end(of runner: RunnerName, _ counts: Counts) -> RunnerMark {
    counts.failed == 0
      ? .passed(runner) : .totals(runner, failed: counts.failed, isComplete: counts.isComplete)
  }

  static func files(_ counts: Counts) -> RunnerMark {
    .files(failed: counts.failed, isComplete: counts.isComplete)
  }
}

// MARK: - Scripts and coverage tools

extension RunnerMark {
  private static let prompts: [String] = ["> ", "+ ", "$ ", "go test ", "python", "bundle exec ", "npx "]
  private static let coverageTools: [String] = [
    "Coverage", "ERROR: Coverage", "FAIL ", "Jest: ", "Line cov", "Branch cov",
  ]

  /// The mark in a line of the programs around a runner.
  init?(ofScript line: PrintedLine) {
    guard line.depth == 0 else { return nil }
    let mark: RunnerMark? =
      switch line.first {
      case "F": Self.coverage(line.text) ?? Self.check(line.text)
      case "[": Self.check(line.text)
      case "B", "C", "E", "J", "L": Self.coverage(line.text)
      case ">", "+", "$", "b", "g", "m", "n", "p": Self.echo(line.text)
      default: nil
      }
    guard let mark else { return nil }
    self = mark
  }

  private static func echo(_ line: String) -> RunnerMark? {
    if line.hasPrefix("make"), let code = line.after("] Error ").flatMap({ Int($0) }) { return .exit(code) }
    guard prompts.contains(where: { line.hasPrefix($0) }), !line.hasPrefix(">  "),
      line.utf8.contains(where: { $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "&") })
    else { return nil }
    let words: [String] = line.commandWords
    let stops: Bool = RunnerName.allCases.contains { $0.stopFlag(in: words, failures: .max) != nil }
    return stops || words.contains("&&") ? .command(words) : nil
  }

  private static func check(_ line: String) -> RunnerMark? {
    let isCheck: Bool = line.hasPrefix("FAIL: ") || line.hasPrefix("FAILED: ") || line.hasPrefix("[FAIL] ")
    return isCheck && Unittest.name(in: line) == nil ? .complaint : nil
  }

  private static func coverage(_ line: String) -> RunnerMark? {
    guard coverageTools.contains(where: { line.hasPrefix($0) }), line.contains("overage ") else { return nil }
    return line.containsAny("Coverage failure", " not reached", " not met", " not meet", " is below")
      ? .error : nil
  }
}

/// The numbers of a list such as `1 failed, 2 passed, 3 total`, `failures=1, errors=2` or `1 failed | 2 passed (3)`.
struct Counts {
  private static let failures: [String] = [
    "failed", "failure", "failures", "error", "errors", "unexpected successes",
  ]

  private(set) var failed = 0
  /// False if the list ends with a total that is greater than its parts.
  private(set) var isComplete = true

  init(_ list: String) {
    var sum = 0
    for item in list.lowercased().split(whereSeparator: { ",;|(".contains($0) }) {
      let words: [Substring] = item.split(whereSeparator: { " =:)".contains($0) })
      guard let number = words.compactMap({ UInt32($0) }).last else { continue }
      let label: String = words.filter({ UInt32($0) == nil }).joined(separator: " ")
      if Self.failures.contains(label) { failed += Int(number) }
      if label.isEmpty || label.hasSuffix("total") { isComplete = sum >= number }
      sum += Int(number)
    }
  }
}
