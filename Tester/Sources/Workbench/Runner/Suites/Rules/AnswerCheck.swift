import EddyCheckers
import EddyHistory
import EddyRun
import EddyTraffic

/// Checks the test pass of a run: gathers the facts for ``AnswerRules``, and runs the controls on their decision.
struct AnswerCheck {
  private let story: SuiteStory
  private let control: SuiteControl.Source
  /// The suite's calls from the fault on.
  private var matches: [CallMatch] = []
  /// Those that were open when a service had a reason for another answer.
  private var affected: [CallMatch] = []

  private var baseline: SuiteBaseline { story.baseline }
  private var fault: SuiteFault { story.fault }
  private var pass: SuiteRun.Pass { story.pass }
  private var isInside: Bool { fault.peer != nil }

  init(_ story: SuiteStory, _ control: @escaping SuiteControl.Source) {
    (self.story, self.control) = (story, control)
    guard !pass.hasPassed else { return }
    matches = CallMatch.all(pass.calls, with: baseline.calls).filter {
      $0.call.end >= fault.time || $0.fallsSilent(at: fault.time)
    }
    let times: [Int] = troubleTimes
    affected = matches.filter { (match: CallMatch) -> Bool in
      let next: Int = times.partitioningIndex { $0 >= match.call.start }
      return next < times.count && times[next] <= match.call.end
    }
  }

  private var troubleTimes: [Int] {
    let (routine, polls): (Set<String>, Set<String>) = (Set(baseline.routineTroubles), Set(baseline.polls))
    let times: [Int] = story.run.troubles.filter {
      !routine.contains($0.key) && !polls.contains($0.call.kind)
    }
    .map(\.time)
    return (story.run.incidents + [fault.time] + times).sorted()
  }

  var verdict: SuiteVerdict {
    if pass.hasPassed { return verdictOnSuccess }
    guard baseline.rank(of: pass) != nil else { return story.unranked(.answers) }
    let signs = ReactionSigns(of: fault, in: pass, baseline)
    let (isRetried, isRaised): (Bool, Bool) = (
      signs?.isRetried(control) == true, signs?.isRaised(in: story.run) == true
    )
    if isRaised, !isRetried { return .raised }
    let rules = AnswerRules(
      loss: fault.cut.map { fault.isRequest ? .request : $0.isPartial ? .partOfReply : .reply },
      peer: fault.peer,
      hasNewError: baseline.hasNewErrors(pass) || matches.contains(where: \.hasNewError), answers: answers,
      answer: pass.answer(for: fault), namesError: affected.contains(where: \.namesNewError),
      isDeferred: isDeferred)
    let decision: AnswerRules.Decision = rules.decide(twin: twin)
    if decision == .reportedByError { return .onlyRecovery }
    // The error of a failed retry may have the reset as its cause.
    if isRaised, decision != .wrongAnswer, decision != .unknown(.testClient) { return .raised }
    if pass.command.ending == .overdue { return unclear("the suite did not end") }
    if decision == .reportedInOwnWords {
      return story.excused(
        "The answer names an error, and the test fails whether the request or the reply is lost", witness)
    }
    let sender: Sender? = isInside ? story.sender() : nil
    if let sender, sender.origin == .test {
      return story.excused("Test code has sent the call, in \(sender.line)", hit)
    }
    if decision == .unknown(.ignoredError) { return unclear(AnswerRules.Doubt.ignoredError.words) }
    guard let differing = matches.witness else {
      return unclear("the suite failed, although it got the same answers as without faults")
    }
    if !isInside, let verdict = verdictOfHolds { return verdict }
    let afterRetry: CallMatch? = isInside ? ownWitness(from: story.retry) : nil
    switch decision {
    case .unknown(.testClient): return story.unclearRetry(AnswerRules.Doubt.testClient.words, afterRetry)
    case .unknown(let doubt): return story.unclear(.answers, doubt.words, witness)
    default:
      guard sender?.origin == .testOrPackage else { return story.wrongAnswer(afterRetry ?? differing) }
      return story.unclearRetry(AnswerRules.Doubt.testClient.words, afterRetry)
    }
  }

  private var hit: CallMatch? { story.request.map { CallMatch(call: $0) } }

  /// Exit code 0 proves nothing about tests that were skipped.
  private var verdictOnSuccess: SuiteVerdict {
    guard let skip = story.skip(of: baseline.missingKinds(in: pass)) else { return .passed }
    if isInside { return .untested(reason: skip) }
    return baseline.hasNewErrors(pass) ? .onlyRecovery : unclear(skip)
  }

  private var answers: AnswerRules.Answers {
    if affected.contains(where: \.mayHaveNewStatus) { return .otherStatus }
    if affected.contains(where: \.hasNewShape) { return .otherContent }
    return affected.allSatisfy(\.isCertain) ? .same : .unmatched
  }

  private func twin(losing loss: AnswerRules.Loss) -> AnswerRules.Twin? {
    guard let twins = fault.write?.twins else { return nil }
    let scene: SuiteScene = fault.makeScene(
      .cut(message: loss == .request ? twins.request : twins.reply, by: fault.cut?.whole ?? .reset))
    var twin: AnswerRules.Twin? = control(scene.withoutRecovery)?.test
    // A client may first look whether the call has taken effect, and then retry in only one twin.
    if let other = twin, other.hasRetried, let signs = ReactionSigns(of: fault, in: pass, baseline),
      !signs.hasRetry(of: other) || !signs.canBeRetry(control)
    {
      twin?.hasRetried = false
    }
    return twin
  }

  /// Nil unless the length of the hold explains the failure.
  private var verdictOfHolds: SuiteVerdict? {
    guard let held = control(fault.makeScene(.hold(message: fault.message)).withoutRecovery)?.test else {
      return unclear(SuiteStory.noControl)
    }
    guard held.hasPassed else {
      return .untested(reason: "the suite also fails if it is only paused, without the fault")
    }
    switch LongHold(fault, after: pass, baseline, control) {
    case nil: return unclear(SuiteStory.noControl)
    case .stillFails?, .expired?: return nil
    case .repaired?:
      return story.excused(
        "It passes if it waits five minutes", witness)
    case .unclear?: return unclear("the suite failed, but passes if it waits five minutes")
    }
  }

  /// HTTP 202 promises no effect, and the state of a job may report its failure with status 200.
  private var isDeferred: Bool {
    story.request?.code == 202 || matches.contains { $0.namesNewError && !$0.call.isRejected }
  }

  /// The call that tells the user most.
  private var witness: CallMatch? {
    if isInside { return ownWitness(from: story.request) }
    return affected.filter(\.hasNewShape).witness ?? matches.witness
  }

  /// The first other answer from an attempt at the reset call on, while the calls follow the baseline's; else that attempt.
  private func ownWitness(from attempt: SuiteCall?) -> CallMatch? {
    guard let attempt, let owner = fault.owner else { return nil }
    let own: [SuiteCall] = pass.calls.drop { $0.messages != attempt.messages }.filter { $0.effect != .setup }
    let pairs: [CallMatch] = zip(own, baseline.calls[owner...].filter { $0.effect != .setup })
      .prefix { $0.action == $1.action }.map { CallMatch(call: $0, original: $1) }
    return pairs.first { $0.hasNewShape && !$0.hasNewError } ?? pairs.first
  }

  private func unclear(_ reason: String) -> SuiteVerdict { story.unclear(.answers, reason, witness) }
}

extension AnswerRules.Doubt {
  fileprivate var words: String {
    switch self {
    case .lateError: "the suite got an error after the fault, but none if the other half of the call was lost"
    case .testClient: "only a lost reply fails the suite, but the unsafe retry may be that of a test client"
    case .noRetry: "only a lost reply fails the suite, although its client did not repeat the call"
    case .deferredWork:
      "the suite failed after work that the service had only accepted, or that it reported as failed"
    case .ignoredError: "the code carried on after a reset, and a test failed without naming the error"
    case .unmatched: "the suite failed, but its calls cannot be matched with those of the run without faults"
    case .changedAnswer: "the suite failed after an answer that is either wrong or a report of the fault"
    }
  }
}
