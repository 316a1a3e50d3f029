import EddyCheckers
import EddyHistory
import EddyRun
import EddyTraffic

/// What a check of a run under one fault says about the services.
enum SuiteVerdict {
  case passed
  /// The suite got an error, so its failure means nothing.
  case onlyRecovery
  /// A test has failed with the error of a connection of the suite itself.
  case raised
  /// The suite failed without an error from a service, and other runs show a harmless reason.
  case excused(story: String)
  /// The run says nothing about the services. The reason is a clause without a period.
  case untested(reason: String)
  /// A pass may show a bug, but the rules cannot tell.
  case undecided(CommandRun.Finding, pass: Int)
  case failed(CommandRun.Finding, pass: Int)
}

extension SuiteBaseline {
  /// The verdict on the answers, and that on the recovery unless the services have recovered.
  ///
  /// - Parameter sender: Finds the line that has sent the fault's call. That costs a run.
  func check(
    _ run: SuiteRun, of fault: SuiteFault, sender: @escaping () -> Sender? = { nil },
    control: @escaping SuiteControl.Source
  ) -> [SuiteVerdict] {
    guard run.hasFault, let pass = run.tests.first else {
      return [.untested(reason: "the run did not reach its fault")]
    }
    let story = SuiteStory(baseline: self, run: run, fault: fault, pass: pass, sender: sender)
    if let owner = fault.owner, pass.isComplete,
      pass.calls.dropFirst(owner).first?.start != calls[owner].start
    {
      return [story.unclear(.answers, "the run differed from the run without faults before its fault")]
    }
    // The error may have reached only a test that fails anyway.
    let isUnnoticed: Bool = pass.command.failsOnlyAsUsual && hasNewErrors(pass)
    let answers: SuiteVerdict =
      fault.isOutage || isUnnoticed ? .onlyRecovery : AnswerCheck(story, control).verdict
    if case .failed = answers { return [answers] }
    if fault.isOutage, !fault.testsRecovery {
      return [.untested(reason: "the fault could only test recovery, but the suite cannot run twice")]
    }
    guard fault.scene.testsRecovery else { return [answers] }
    let recovery = RecoveryCheck(baseline: self, run: run, fault: fault, control: control)
    return [answers, recovery.verdict].compactMap(\.self)
  }
}
