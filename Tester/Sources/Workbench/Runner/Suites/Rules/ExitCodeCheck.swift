import EddyCheckers
import EddyHistory
import EddyRun
import EddyTraffic

/// Notices a command that hides failed tests, such as `pytest | tee log`.
struct ExitCodeCheck {
  let baseline: SuiteBaseline
  let run: SuiteRun
  let fault: SuiteFault

  /// Whether the suite can fail; nil if it had no reason to.
  func evidence(_ control: SuiteControl.Source) -> Evidence.Item? {
    let passes: [SuiteRun.Pass] = run.tests + run.recoveries
    let shown = Evidence.Item(.suiteExitCode, need: .run)
    if passes.contains(where: { !$0.hasPassed && $0.command.ending.exitCode != nil }) { return shown }
    guard !baseline.failingTests.isEmpty || passes.contains(where: hadReasonToFail) else { return nil }
    guard let cut = runWithoutServices(control), let test = cut.test, !cut.isOverdue else {
      let gap: String =
        "the suite did not fail, and it does not end if its connections keep breaking. "
        + "To show that it can fail, give it a timeout, or make it stop at the first failed test."
      return Evidence.Item(.suiteExitCode, need: .sweep, gap: gap)
    }
    let gap: String =
      baseline.failingTests.isEmpty
      ? "the suite exits with 0 even if its connections keep breaking, so bugs may be missed. "
        + "Check that no pipe or later command hides its exit code."
      : "no further test fails even if the suite's connections keep breaking, so bugs may be missed. "
        + "Make the tests that call the services pass without faults."
    return test.hasPassed ? Evidence.Item(.suiteExitCode, need: .everyRun, gap: gap) : shown
  }

  /// Resets all of the suite's requests from some point on. That is never the start, where a script may wait for the services.
  private func runWithoutServices(_ control: SuiteControl.Source) -> SuiteControl? {
    let requests: [Int] = baseline.calls.filter { $0.effect != .setup }.compactMap {
      $0.writes.first(where: \.isRequest)?.messages[0]
    }
    let middle: Int = (requests.count - 1) / 2
    var result: SuiteControl?
    // The last few come first, because each test may retry for a minute. But they may be a teardown that ignores errors,
    // and any one may be a probe that skips the tests.
    for start in [max(middle, requests.count - 8), middle, middle + 1] where start < requests.count {
      var scene = SuiteScene(fault: .disconnect(message: requests[start]))
      scene.passLimit = .seconds(fault.passLimit + 300)
      result = control(scene.withoutRecovery)
      if result?.test?.hasPassed != true { break }
    }
    return result
  }

  private func hadReasonToFail(_ pass: SuiteRun.Pass) -> Bool {
    guard pass.hasPassed else { return false }
    if baseline.hasNewErrors(pass) { return true }
    // Later passes meet other data.
    guard pass.number == run.tests.first?.number else { return false }
    // A poll may take other rounds than in the baseline, but gets no other answers.
    let known: Set<String> = Set(baseline.calls.map { "\($0.kind) \($0.shape)" })
    return pass.calls.contains { !known.contains("\($0.kind) \($0.shape)") }
      || CallMatch.all(AnswerEvidence.settled(pass.calls), with: AnswerEvidence.settled(baseline.calls))
        .contains(where: \.hasNewShape)
  }
}
