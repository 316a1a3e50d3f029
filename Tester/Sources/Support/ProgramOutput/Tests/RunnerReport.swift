import EddyText

/// Whether the failed tests that a program's output names are all of its failures, and whether all tests ran.
package struct RunnerReport: Sendable, Equatable {
  /// Why there may be other failures, and how to proceed.
  package var mismatch: String?
  /// Why tests may not have run, and how to proceed.
  package var earlyStop: String?
  /// The exceptions and failed checks that belong to no test.
  package var complaints: [String] = []
  /// The exit codes that the failed tests explain. A script may turn any of them into 1.
  package var exitCodes: [Int] = [1]

  package init() {}

  /// - Parameters:
  ///   - arguments: The command line, which may contain a shell script.
  ///   - childSignal: The signal with which another process of the command has crashed.
  package init(_ failed: FailedTests, arguments: [String] = [], childSignal: String? = nil) {
    self = Audit(failed, command: arguments.flatMap { $0.commandWords }).report
    // `node --test` omits the crash of a file in which a test has failed. Other runners count it.
    if let childSignal, failed.tests.contains(where: { $0.runner == .node || $0.runner == .tap }) {
      complaints.append("a child process was killed by \(childSignal)")
    }
  }
}

/// Checks that each failed test belongs to totals that agree with it, and each failed target to such totals.
private struct Audit {
  private static let showAll: String =
    "Let the runner finish, and print its whole report without -qq or a filter."

  private(set) var report = RunnerReport()
  private let tests: [FailedTest]
  private let entries: [RunnerMarks.Entry]
  private var command: [String]
  /// The tests that no totals have counted yet.
  private var open: [FailedTest]
  /// The runs with failed tests that no failed target has claimed yet.
  private var failedRuns: [RunnerName] = []
  private var targets: [(runner: RunnerName, name: String)] = []

  init(_ failed: FailedTests, command: [String]) {
    tests = failed.tests
    entries = failed.marks.entries
    open = tests.filter { $0.isCounted }
    self.command = command
    guard !tests.isEmpty else { return }
    if let test = tests.first(where: { $0.preventsOthers }) {
      report.earlyStop =
        "the failure of \(Self.quote(test.name)) kept other tests from running. Fix it, or skip them."
    }
    if tests.contains(where: { $0.runner == .tap }) { checkPlans() }
    for entry in entries { check(entry) }
    if let test = open.first {
      doubt("the runner printed no totals for \(Self.quote(test.name)). \(Self.showAll)")
    }
    if failed.marks.hasUnfinishedRun { doubt("a run of pytest ended without its totals. \(Self.showAll)") }
    if failed.isIncomplete {
      doubt("the runner reported more than Eddy stores. Split the suite into several commands.")
    }
    report.complaints = failed.marks.complaints
    checkCommand()
  }

  private mutating func check(_ entry: RunnerMarks.Entry) {
    let line: FailedTests.Line = entry.source
    switch entry.mark {
    case .totals(let runner, let failed, let isComplete):
      close(runner, failed: failed, at: line)
      if !isComplete { stop(runner, at: line) }
    case .files(let failed, let isComplete):
      let previous: RunnerMarks.Entry? = entries.last {
        if case .files = $0.mark { $0.source.number < line.number } else { false }
      }
      let numbers: Range<Int> = (previous?.source.number ?? 0)..<line.number
      let files: [String] = tests.filter({ numbers.contains($0.number) }).compactMap { $0.name.scriptFile }
      if failed > Set(files).count { unexplained(line) }
      if !isComplete { stop(.jest, at: line) }
    case .target(let runner, let name):
      if let index = failedRuns.firstIndex(of: runner) {
        failedRuns.remove(at: index)
      } else {
        unexplained(line)
      }
      targets.append((runner, name))
    case .targets(let failed):
      if failed > targets.count { unexplained(line) } else { targets.removeLast(max(failed, 0)) }
    case .stop(let runner, let code):
      stop(runner, at: line)
      report.exitCodes.append(code)
    case .error: unexplained(line)
    case .command(let words): command += [";"] + words
    case .exit(let code):
      if report.exitCodes.contains(code) { report.exitCodes.append(2) } else { unexplained(line) }
    case .start, .passed, .plan, .point, .complaint: break
    }
  }

  /// Compares the totals of one run with its failed tests.
  private mutating func close(_ runner: RunnerName, failed: Int?, at line: FailedTests.Line) {
    let next: RunnerMarks.Entry? = entries.first {
      $0.source.number > line.number && $0.mark.endedRunner == runner
    }
    let end: Int = runner.type.countsFirst ? next?.source.number ?? .max : line.number
    let own: [FailedTest] = open.filter { $0.runner == runner && $0.number <= end }
    open.removeAll { $0.runner == runner && $0.number <= end }
    let names: Set<String> = Set(own.filter({ !$0.isSubtest }).map { $0.name })
    let named: Int = names.count + own.count(where: { $0.isSubtest })
    var counted: Int = failed ?? named
    if runner.type.countsGroups {
      // Node.js counts some groups as tests, and does not count a test that timed out as failed.
      counted = max(own.count, counted - own.reduce(0) { $0 + $1.groupCount })
    }
    // If full names are unique, a test that is listed twice has also failed in its teardown.
    let hasFullNames: Bool = runner.type.hasUniqueNames && !own.contains { $0.isHeading }
    if counted != named, !hasFullNames || counted != own.count {
      let advice: String =
        own.count == counted
        ? "Give each test its own name."
        : "Print the runner's whole report, and fix the other failures in it."
      doubt(
        "the runner counted \(counted.counted("failure")), but named \(named.counted("failed test")). \(advice)"
      )
    }
    guard !own.isEmpty else { return }
    failedRuns.append(runner)
    report.exitCodes += runner.type.exitCodes(failures: counted)
  }

  /// TAP has no totals, but numbers its results, and has a plan before or after them.
  private mutating func checkPlans() {
    var plan: (count: Int, line: FailedTests.Line)?
    var last = 0
    func finish(at line: FailedTests.Line) {
      if let plan {
        close(.tap, failed: nil, at: line)
        if last < plan.count, report.earlyStop == nil {
          report.earlyStop =
            "the runner reported \(last) of \(plan.count.counted("planned test")). \(TAP.advice)"
        }
        if last > plan.count { unexplained(plan.line) }
      } else if last > 0 {
        doubt(
          "the TAP output does not say how many tests there are. Print the plan, such as 1..\(last), and let the runner finish."
        )
      }
      (plan, last) = (nil, 0)
    }
    for (mark, line) in entries {
      if case .plan(let count) = mark {
        if plan != nil { finish(at: line) }
        plan = (count, line)
        if last > 0 { finish(at: line) }
      } else if case .point(let printed) = mark {
        let number: Int = printed ?? last + 1
        if number == 1, last > 0 { finish(at: line) }
        if number > 1, last == 0 { doubt("the TAP output begins with test \(number). \(Self.showAll)") }
        last = number
        if last == plan?.count { finish(at: line) }
      }
    }
    finish(at: (number: .max, text: ""))
  }

  private mutating func checkCommand() {
    var stops: [String] = []
    for runner in tests.map({ $0.runner }).uniqued() {
      if let flag = runner.stopFlag(in: command, failures: tests.count) {
        stops.append("\(flag) makes the runner skip the tests after a failure. Run it without \(flag).")
      }
      let runs: Int = runner == .pytest ? entries.count(where: { $0.mark.endedRunner == runner }) : 1
      if runner.skipsStep(of: command, runs: runs) {
        stops.append("a failed test skips what follows &&. Give each step its own command.")
      }
      if let text = runner.type.doubt(about: command) { doubt(text) }
    }
    for (runner, name) in targets where runner.type.mayStop(after: name, command: command) {
      stops.append(
        "the runner skips any tests that come after those of \(Self.quote(name)). \(runner.type.advice)")
    }
    report.earlyStop = report.earlyStop ?? stops.first
  }

  private mutating func doubt(_ text: String) { report.mismatch = report.mismatch ?? text }

  private mutating func unexplained(_ line: FailedTests.Line) {
    doubt(
      "the failed tests do not explain \(Self.quote(line.text)). Fix that failure, or move it to its own command."
    )
  }

  private mutating func stop(_ runner: RunnerName, at line: FailedTests.Line) {
    report.earlyStop =
      report.earlyStop ?? "the runner stopped early, with \(Self.quote(line.text)). \(runner.type.advice)"
  }

  /// The text in quotation marks, without the rules that pad it.
  private static func quote(_ text: String) -> String {
    let words: [Substring] = text.split(whereSeparator: \.isWhitespace).filter {
      !$0.allSatisfy("=!.".contains)
    }
    return "\"\(words.joined(separator: " ").visible(limit: 160))\""
  }
}
