/// What a line of a test runner says about its run, apart from the names of failed tests.
enum RunnerMark: Equatable {
  /// pytest has begun.
  case start
  case passed(TestRunner)
  /// The end of a run with failures. Go does not count them.
  case totals(TestRunner, failed: Int?, isComplete: Bool = true)
  case files(failed: Int, isComplete: Bool)
  /// A package, target, module or task has failed.
  case target(TestRunner, String)
  /// Cargo has run all targets.
  case targets(failed: Int)
  /// TAP's number of tests, and the result of one, which may lack its number.
  case plan(Int)
  case point(Int?)
  case stop(TestRunner, exitCode: Int)
  /// A failure that is no failed test.
  case error
  /// A line of the user's own code that reports a failure.
  case complaint
  /// A command line that npm, make or a shell has echoed.
  case command([String])
  /// The exit code that make has replaced with its own.
  case exit(Int)

  /// What pytest counts.
  private static let outcomes: [String] = [
    " failed", " passed", " skipped", " deselected", " xfailed", " xpassed", " warning", " error",
    " subtests",
  ]
  private static let prompts: [String] = ["> ", "+ ", "$ ", "go test ", "python", "bundle exec ", "npx "]
  private static let coverageTools: [String] = [
    "Coverage", "ERROR: Coverage", "FAIL ", "Jest: ", "Line cov", "Branch cov",
  ]

  /// Runners indent most of the output that they quote, so a mark counts only at its own indentation.
  init?(_ line: String, depth: Int) {
    guard let mark = depth == 0 ? Self.unindented(line) : Self.indented(line, depth) else { return nil }
    self = mark
  }

  /// It sees every line that a command prints, so the first byte selects the readers.
  private static func unindented(_ line: String) -> RunnerMark? {
    // A run that died may have left its last line open.
    if line.hasSuffix("="), line.contains("= test session starts =") { return .start }
    switch Unicode.Scalar(line.utf8.first ?? 0) {
    case "0"..."9":
      guard let end = line.utf8.firstIndex(where: { $0 < 0x30 || $0 > 0x39 }) else { return nil }
      guard line.utf8[end] == UInt8(ascii: " ") else { return line.hasPrefix("1..") ? tap(line) : nil }
      let rest: String = String(line[end...])
      if rest.hasPrefix(" example") { return rspec(line) }
      if rest.hasPrefix(" test"), line.contains(" completed, ") { return Self.end(of: .gradle, Counts(line)) }
      return outcomes.contains(where: { rest.hasPrefix($0) }) ? pytestTotals(line) : nil
    case "O", "I", "=", "!": return python(line)
    case "F": return python(line) ?? go(line) ?? coverage(line) ?? check(line)
    case "o", "B": return go(line) ?? tap(line) ?? coverage(line)
    case "n": return python(line) ?? tap(line) ?? echo(line)
    case "t", "e": return cargo(line)
    // The last is the first byte of `ℹ`.
    case "T", "#", "\u{E2}": return javaScript(line) ?? java(line)
    case "E": return line.hasPrefix("Ex") ? java(line) : coverage(line)
    case "[": return java(line) ?? check(line)
    case "C", "J", "L": return coverage(line)
    case ">", "+", "$", "b", "g", "m", "p": return go(line) ?? echo(line)
    default: return nil
    }
  }

  /// The runner whose run it ends.
  var endedRunner: TestRunner? {
    switch self {
    case .passed(let runner), .totals(let runner, _, _): runner
    default: nil
    }
  }

  private static func end(of runner: TestRunner, _ counts: Counts) -> RunnerMark {
    counts.failed == 0
      ? .passed(runner) : .totals(runner, failed: counts.failed, isComplete: counts.isComplete)
  }

  private static func python(_ line: String) -> RunnerMark? {
    if line == "OK" || line.hasPrefix("OK (") { return .passed(.unittest) }
    if let rest = line.following("FAILED (") { return end(of: .unittest, Counts(rest)) }
    if line.hasPrefix("!"), line.containsAny("! stopping after ", "Interrupt", ".Exit: ") {
      return .stop(.pytest, exitCode: 2)
    }
    let text: String = line.banner ?? line
    if text.hasPrefix("no tests ran in ") || text.hasPrefix("INTERNALERROR>") { return .error }
    return line.hasPrefix("=") ? pytestTotals(text) : nil
  }

  private static func pytestTotals(_ text: String) -> RunnerMark? {
    guard Int(text.upTo(" ")) != nil, let time = text.after(" in ")?.upTo(" "),
      time.hasSuffix("s"), time.contains("."), Double(time.dropLast()) != nil
    else { return nil }
    return end(of: .pytest, Counts(text.upTo(" in ")))
  }

  private static func go(_ line: String) -> RunnerMark? {
    if line == "FAIL" { return .totals(.go, failed: nil) }
    if line.hasPrefix("ok  \t") { return .passed(.go) }
    if line.hasPrefix("panic: "), line.contains("[recovered") {
      return .totals(.go, failed: nil, isComplete: false)
    }
    guard let rest = line.following("FAIL\t") else { return nil }
    return rest.hasSuffix(" failed]") ? .stop(.go, exitCode: 2) : .target(.go, rest.upTo("\t"))
  }

  private static func cargo(_ line: String) -> RunnerMark? {
    if let rest = line.following("test result: ") { return end(of: .cargo, Counts(rest)) }
    guard let rest = line.following("error: ") else { return nil }
    if let target = rest.after("test failed, to rerun pass ") {
      return .target(.cargo, String(target.dropFirst().dropLast()))
    }
    if rest.hasSuffix(" failed:"), let count = Int(rest.upTo(" target")) { return .targets(failed: count) }
    return rest.hasPrefix("could not compile ") ? .error : nil
  }

  private static func javaScript(_ line: String) -> RunnerMark? {
    if let rest = line.following("Tests:  ") { return end(of: .jest, Counts(rest)) }
    if let rest = line.following("Test Suites: ") { return files(Counts(rest)) }
    if let count = line.following("ℹ fail ").flatMap({ Int($0) }) { return .totals(.node, failed: count) }
    let isNote: Bool = line.hasPrefix("# ") || line.hasPrefix("ℹ ")
    return isNote && line.contains(" generated asynchronous activity ") ? .error : nil
  }

  private static func files(_ counts: Counts) -> RunnerMark {
    .files(failed: counts.failed, isComplete: counts.isComplete)
  }

  /// Mocha, Vitest and prove.
  private static func indented(_ line: String, _ depth: Int) -> RunnerMark? {
    switch depth {
    case 1: return line.following("Test Files  ").map { files(Counts($0)) }
    case 2 where line.hasSuffix(" failing"):
      return Int(line.upTo(" failing")).map { .totals(.mocha, failed: $0) }
    case 2 where line.hasPrefix("Parse errors: No plan"): return .error
    case 2 where line.first?.isNumber == true:
      return Int(line.upTo(" passing (")) == nil ? nil : .passed(.mocha)
    case 5: return line.hasPrefix("Errors  ") ? .error : nil
    case 6: return line.following("Tests  ").map { end(of: .vitest, Counts($0)) }
    default: return nil
    }
  }

  private static func tap(_ line: String) -> RunnerMark? {
    if line.hasPrefix("Bail out!") { return .stop(.tap, exitCode: 255) }
    if let rest = line.following("1..") { return UInt32(rest.upTo(" ")).map { .plan(Int($0)) } }
    guard let rest = line.following("ok ") ?? line.following("not ok ") else { return nil }
    if let number = UInt32(rest.upTo(" ")) { return .point(Int(number)) }
    // ``FailedTests`` reads no name from a line without a number or a dash.
    return rest.hasPrefix("-") ? .point(nil) : line.hasPrefix("not") ? .error : nil
  }

  private static func rspec(_ line: String) -> RunnerMark? {
    guard line.contains(" failure") else {
      return nil
    }
    return line.contains(" outside of examples") ? .error : end(of: .rspec, Counts(line))
  }

  private static func java(_ line: String) -> RunnerMark? {
    if let rest = line.following("Execution failed for task '") { return .target(.gradle, rest.upTo("'")) }
    if line.hasPrefix("[INFO] "), !line.hasPrefix("[INFO] Tests"), !line.hasSuffix("SKIPPED") { return nil }
    let text: String = line.following("[ERROR] ") ?? line.following("[INFO] ") ?? line
    if text.hasPrefix("Tests run: "), !text.contains("Time elapsed") { return end(of: .maven, Counts(text)) }
    guard line.hasPrefix("[") else { return nil }
    if text.hasSuffix(". SKIPPED") { return .stop(.maven, exitCode: 1) }
    if text.hasPrefix("mvn <") { return .command(text.commandWords) }
    if text.hasSuffix("?"), text.contains("The forked VM terminated") { return .error }
    guard text.hasPrefix("Failed to execute goal ") else { return nil }
    guard text.containsAny("surefire", "failsafe"), !text.contains("timeout") else { return .error }
    return .target(.maven, text.after(" on project ")?.upTo(":") ?? "")
  }

  private static func echo(_ line: String) -> RunnerMark? {
    if line.hasPrefix("make"), let code = line.after("] Error ").flatMap({ Int($0) }) { return .exit(code) }
    guard prompts.contains(where: { line.hasPrefix($0) }), !line.hasPrefix(">  "),
      line.utf8.contains(where: { $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "&") })
    else { return nil }
    let words: [String] = line.commandWords
    let stops: Bool = TestRunner.allCases.contains { $0.stopFlag(in: words, failures: .max) != nil }
    return stops || words.contains("&&") ? .command(words) : nil
  }

  private static func check(_ line: String) -> RunnerMark? {
    let isCheck: Bool = line.hasPrefix("FAIL: ") || line.hasPrefix("FAILED: ") || line.hasPrefix("[FAIL] ")
    return isCheck && FailedTests.unittestName(in: line) == nil ? .complaint : nil
  }

  private static func coverage(_ line: String) -> RunnerMark? {
    guard coverageTools.contains(where: { line.hasPrefix($0) }), line.contains("overage ") else { return nil }
    return line.containsAny("Coverage failure", " not reached", " not met", " not meet", " is below")
      ? .error : nil
  }
}

/// The numbers of a list such as `1 failed, 2 passed, 3 total`, `failures=1, errors=2` or `1 failed | 2 passed (3)`.
private struct Counts {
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
