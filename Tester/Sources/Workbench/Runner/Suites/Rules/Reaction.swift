import EddyHistory
import EddyRun
import EddyTraffic

/// What the code inside a suite has done after a reset of its connection.
enum Reaction: Sendable {
  /// It has sent the call again. The twins decide whether that is safe.
  case retried
  /// A test has failed with the error, so nothing is wrong.
  case raised
  /// The error has vanished, or has been replaced by another.
  case carriedOn
}

/// The signs of a ``Reaction`` in a test pass.
struct ReactionSigns {
  private let baseline: SuiteBaseline
  private let fault: SuiteFault
  private let pass: SuiteRun.Pass
  /// The index of the call that was reset.
  private let hit: Int

  /// Nil unless the fault hits one of the suite's own connections.
  ///
  /// - Parameter scene: That of the pass, if it may reset another call than the fault's.
  init?(of fault: SuiteFault, in pass: SuiteRun.Pass, _ baseline: SuiteBaseline, scene: SuiteScene? = nil) {
    guard fault.peer != nil, var owner = fault.owner else { return nil }
    if case .cut(let id, _)? = scene?.fault {
      owner = baseline.calls.firstIndex { $0.messages.contains(id) } ?? owner
    }
    (self.baseline, self.fault, self.pass, hit) = (baseline, fault, pass, owner)
  }

  func isRetried(_ control: SuiteControl.Source) -> Bool { isRepeated && canBeRetry(control) }

  /// The next round of a poll looks like a retry. So another call on its connection shows whether the client retries at all.
  func canBeRetry(_ control: SuiteControl.Source) -> Bool {
    let call: SuiteCall = baseline.calls[hit]
    guard baseline.ownPolls.contains(call) else { return true }
    let other: SuiteCall? = baseline.calls.first {
      $0.connection == call.connection && $0.effect != .setup && $0.hasReply
        && !baseline.ownPolls.contains($0)
    }
    guard let request = other?.writes.first(where: \.isRequest)
    else { return true }
    return control(fault.makeScene(.cut(message: request.messages[0], by: fault.cut?.whole ?? .reset)))?.test?
      .hasRetried == true
  }

  /// Whether the call was made more often than in the baseline: in the whole pass, or in a row if a failure has ended a test early.
  var isRepeated: Bool {
    let call: SuiteCall = baseline.calls[hit]
    func row(in calls: [SuiteCall], where isLike: (SuiteCall) -> Bool) -> Int {
      calls.dropFirst(hit).filter { $0.effect != .setup && $0.callee == call.callee }.prefix(while: isLike)
        .count
    }
    // A retry may have a new ID, and a poll of the same kind may have fewer rounds.
    let likenesses: [(SuiteCall) -> Bool] = [{ $0.request == call.request }, { $0.kind == call.kind }]
    return likenesses.contains { pass.calls.count(where: $0) > baseline.calls.count(where: $0) }
      || !pass.hasPassed
        && row(in: pass.calls, where: likenesses[0]) > row(in: baseline.calls, where: likenesses[0])
  }

  /// The later calls to the same service.
  private var later: [SuiteCall] {
    let callee: String = baseline.calls[hit].callee
    return pass.calls.dropFirst(hit + 1).filter { $0.effect != .setup && $0.callee == callee }
  }

  /// The later call that is most like the one that was reset.
  var retry: AnswerRules.Retry? {
    let (call, later): (SuiteCall, [SuiteCall]) = (baseline.calls[hit], later)
    let equal: Int? = later.firstIndex { $0.request == call.request }
    guard let position = equal ?? later.firstIndex(where: { $0.kind == call.kind }) else { return nil }
    return AnswerRules.Retry(position: position, isEqual: equal != nil)
  }

  /// Whether this pass has the retry of its twin. A failure can end a test early, so ``isRepeated`` misses some.
  func hasRetry(of twin: AnswerRules.Twin) -> Bool {
    if isRepeated { return true }
    guard let retry = twin.retry, let other = later.dropFirst(retry.position).first else { return false }
    let call: SuiteCall = baseline.calls[hit]
    return retry.isEqual ? other.request == call.request : other.kind == call.kind
  }

  /// Whether the failure of a test names the broken connection.
  func isRaised(in run: SuiteRun) -> Bool {
    !pass.hasPassed && pass.command.ending.exitCode != nil
      && TestMessage.namesBrokenConnection(
        in: run.output(of: pass), excerpt: pass.command.output, besides: baseline.failingTests)
  }
}
