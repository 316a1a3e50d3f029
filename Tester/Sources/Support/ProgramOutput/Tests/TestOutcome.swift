/// What the test runners of one program have shown, whatever the program's own exit code is.
package struct TestOutcome: Sendable, Equatable {
  /// How the program has hidden a failure, as a predicate: `reported a failed test`. Nil if a retry has passed.
  package var failure: String?
  /// The line of a failed test that no totals follow.
  package var openFailure: String?
  /// The line that says that no test ran. Nil if any test has passed.
  package var emptyRun: String?
  /// The line in which a shell says that it cannot start a test.
  package var missingRunner: String?
  /// The last line that counts passed tests.
  package var passes: String?
  /// The failure of a script that is only named like a test. It counts if failed totals confirm it.
  package var scriptFailure: String?
  /// The failure of a step whose name does not say whether it is a test.
  package var stepFailure: String?
  /// The arguments of a retry that has run only some of the tests.
  package var selection: [String] = []
  /// The names of the tests that have failed at any time; nil if no totals have had a failure.
  package var failedTests: [String]?
  /// The number of runners that have started, and the number of totals.
  package var runnerCount: Int = 0
  package var totalsCount: Int = 0

  package init() {}

  /// Why an exit code of 0 does not show that the tests have passed, as a predicate with advice; nil if it does.
  package var doubt: String? {
    if let openFailure {
      return "exited with code 0 before its totals, although a test had failed: \(openFailure). "
        + "Fix what ends the runner, and print its whole report."
    }
    if let missingRunner {
      return
        "ran no test in one step: it printed \"\(missingRunner)\". Install it, make it executable, or remove its step."
    }
    if let emptyRun {
      let isCached: Bool = emptyRun.containsAny("(cached)", "UP-TO-DATE", "FROM-CACHE")
      let advice: String =
        !isCached
        ? "Check the directory, the names of the tests and the variables that they need."
        : emptyRun.contains("(cached)") ? "Add -count=1 to go test." : "Pass --rerun-tasks to Gradle."
      return "ran no test: it printed \"\(emptyRun)\". \(advice)"
    }
    if !selection.isEmpty, (failedTests ?? []).isEmpty || failedTests?.allSatisfy(isSelected) == false {
      return
        "passed after a failed run, but with other arguments or variables, which may have left out the failed tests. "
        + "Repeat the same command, or name those tests."
    }
    if let stepFailure { return "\(stepFailure). If that step may fail, add `|| true` to it." }
    guard totalsCount < runnerCount else { return nil }
    return "started a test runner that printed no totals, so its tests may not have finished. "
      + "Let the runner print its summary, without -qq or a redirection."
  }

  private func isSelected(_ test: String) -> Bool {
    func words(in text: String) -> [Substring] { text.split { !$0.isLetter && !$0.isNumber && $0 != "_" } }
    let name: Substring = words(in: test).last ?? ""
    return selection.contains { test.hasPrefix($0) || words(in: $0).contains(name) }
  }

  /// The outcome of a program whose output and processes were read separately.
  package func adding(processes other: TestOutcome) -> TestOutcome {
    var sum: TestOutcome = self
    sum.failure = failure ?? other.failure ?? (failedTests == nil ? nil : other.scriptFailure)
    sum.stepFailure = stepFailure ?? other.stepFailure
    sum.selection += other.selection
    sum.runnerCount = max(runnerCount, other.runnerCount)
    return sum
  }
}
