import EddyText

/// Follows the output of one program, and the exits of the tests that it starts.
///
/// The last totals decide, because a suite may quote the failures of another, and a script may retry. An exit code also shows
/// the failures whose output is redirected or followed by that of another suite.
package struct TestOutcomeReader {
  /// Totals are shorter. Longer lines are not split into words.
  private static let longestTotals: Int = 200

  private var runners: [any TestRunner] = RunnerName.readers
  private var list = FailureList()
  private var result = TestOutcome()
  private var hasFailedTotals: Bool = false
  /// Jest and Vitest count a file that does not load before their totals, which leave it out.
  private var hasFailedFile: Bool = false
  /// Go has totals for each package. These have failed, and so has the current one if it has printed `FAIL`.
  private var failedPackages: Set<String> = []
  private var isPackageFailed: Bool = false
  private var hasPassedTest: Bool = false
  private var startCount: Int = 0
  /// The first ones.
  private var failedTests: [String] = []
  private var hadFailedTotals: Bool = false
  private var failedProcesses: [(process: TestProcess, code: Int)] = []
  /// The failed programs that are not named like tests, and whose results no shell has looked at.
  private var failedSteps: [(process: TestProcess, code: Int)] = []

  package init() {}

  package var outcome: TestOutcome {
    var outcome: TestOutcome = result
    // An optional runner may have failed because it is not installed.
    let optional: Int = failedProcesses.count {
      $0.process.origin == .optionalStep && $0.process.printsTotals
    }
    outcome.runnerCount = max(result.runnerCount + optional, startCount)
    if hasPassedTest { outcome.emptyRun = nil }
    if hasFailedTotals || hasFailedFile || isPackageFailed || !failedPackages.isEmpty {
      outcome.failure = "reported a failed test"
    } else if let (process, code) = failedProcesses.first(where: { $0.process.isCertain || hadFailedTotals })
    {
      outcome.failure = process.clause(onIgnored: code)
    }
    outcome.scriptFailure = failedProcesses.first.map { $0.process.clause(onIgnored: $0.code) }
    outcome.stepFailure = failedSteps.first.map { $0.process.clause(onIgnored: $0.code) }
    outcome.failedTests = hadFailedTotals ? failedTests : nil
    return outcome
  }

  /// - Parameter code: Nil if another process has ended it.
  package mutating func noteExit(of process: TestProcess, code: Int?) {
    // A script that fails has passed the failures of its steps on to its caller.
    if code != 0, let id = process.lineage.first { failedSteps.removeAll { $0.process.lineage.contains(id) } }
    guard process.isTest else { return noteExit(ofStep: process, code: code) }
    if process.printsTotals, code == 0 || code == nil { result.runnerCount += 1 }
    if code == 0 {
      for (earlier, _) in failedProcesses where process.repeats(earlier) {
        // A suite may start itself to test a failure.
        if earlier.isRunner || earlier.origin != .program {
          result.selection += process.selection(after: earlier)
        }
        // A script may have failed only because of the runner that it has started.
        if earlier.isRunner { failedProcesses.removeAll { !$0.process.isRunner && !$0.process.isCertain } }
      }
      failedProcesses.removeAll { process.repeats($0.process) }
    } else if let code, process.isFailure(code) {
      failedProcesses.append((process, code))
    }
  }

  /// A test may let its children crash, so a signal does not count.
  private mutating func noteExit(ofStep process: TestProcess, code: Int?) {
    guard let code, !(129...159).contains(code) else { return }
    failedSteps.removeAll { (earlier: TestProcess, _: Int) -> Bool in
      earlier.arguments == process.arguments && earlier.context == process.context
    }
    if code != 0, process.origin == .step { failedSteps.append((process, code)) }
  }

  package mutating func take(_ printed: String) {
    let line = PrintedLine(GoTest.output(ofEvent: printed) ?? printed)
    var mark: RunnerMark?
    var isUsed: Bool = false
    for index in runners.indices {
      if mark == nil { mark = runners[index].mark(in: line) }
      if !isUsed { isUsed = runners[index].take(line, into: &list) }
    }
    if let test = list.tests.last {
      result.openFailure = test.line.shortened(to: 160)
      if failedTests.count < 100 { failedTests.append(test.name) }
      // TAP has no totals.
      if test.runner == .tap { hasFailedTotals = true }
    } else if Pytest.showsFailure(line) || Unittest.showsFailure(line) {
      result.openFailure = line.text.shortened(to: 160)
    }
    let isFailedPoint: Bool = list.tests.last?.runner == .tap
    list = FailureList()
    if let mark { take(mark, in: line, isFailedPoint: isFailedPoint) }
    hadFailedTotals = hadFailedTotals || hasFailedTotals || isPackageFailed || !failedPackages.isEmpty
    if TestProcess.isMissing(in: line.text) { result.missingRunner = line.text.shortened(to: 160) }
    // A test of Go may quote the failure of another.
    if line.text == "PASS" { (isPackageFailed, result.openFailure) = (false, nil) }
    if !line.text.isEmpty, line.text.utf8.count <= Self.longestTotals { readPasses(in: line) }
  }

  private mutating func take(_ mark: RunnerMark, in line: PrintedLine, isFailedPoint: Bool) {
    switch mark {
    case .start: startCount += 1
    case .files(let failed, _): hasFailedFile = failed > 0
    case .target(.go, let package):
      failedPackages.insert(package)
      isPackageFailed = false
    case .totals(.go, nil, _): isPackageFailed = isPackageFailed || result.openFailure != nil
    case .passed(.go):
      // `TestMain` may drop the result of its tests.
      let package: String = line.text.dropFirst("ok  \t".count).prefix { $0 != "\t" }.description
      if isPackageFailed { failedPackages.insert(package) } else { failedPackages.remove(package) }
      (isPackageFailed, hasFailedTotals) = (false, false)
    case .passed, .totals(_, 0?, _):
      (hasFailedTotals, isPackageFailed, failedPackages) = (false, false, [])
      if mark.endedRunner != .jest, mark.endedRunner != .vitest { hasFailedFile = false }
    case .totals, .targets: hasFailedTotals = true
    case .point(1?): hasFailedTotals = isFailedPoint || line.first == "n" && hasFailedTotals
    case .plan: result.totalsCount += 1
    default: break
    }
    guard mark.endedRunner != nil else { return }
    result.totalsCount += 1
    result.openFailure = nil
  }

  private mutating func readPasses(in line: PrintedLine) {
    let words: [Substring] = line.text.utf8.split { " \t,;=".utf8.contains($0) }.map { Substring($0) }
    guard !words.isEmpty else { return }
    var found: (runner: RunnerName?, hasPassed: Bool)?
    for (index, name) in RunnerName.allCases.enumerated() where found == nil {
      found = runners[index].hasPassedTests(words).map { (name, $0) }
    }
    guard let (runner, hasPassed) = found ?? words.countsPasses.map({ (nil, $0) }) else { return }
    let text: String = line.text.split(whereSeparator: \.isWhitespace).filter { !$0.hasPrefix("=") }.joined(
      separator: " ")
    // Node.js reports a group of skipped tests as a passed result of TAP.
    hasPassedTest =
      hasPassed || hasPassedTest && !(runner == .node && result.passes?.hasPrefix("ok ") == true)
    if hasPassed { result.passes = text } else { result.emptyRun = text }
    if runner == .prove { result.totalsCount += 1 }
  }
}

extension [Substring] {
  /// Whether a line such as `2 passed` counts more than none. Many runners and scripts print one.
  var countsPasses: Bool? {
    for (count, label) in zip(self, dropFirst())
    where ["passed", "xpassed", "xfailed", "passing"].contains(label) {
      if let count = Int(count), count > 0 || self[0] == "0" { return count > 0 }
    }
    return nil
  }

  /// The same for totals such as `2 passed, 1 skipped`.
  var totalsHavePasses: Bool? { countsPasses ?? (contains("skipped") ? false : nil) }
}
