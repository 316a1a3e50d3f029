/// Decides what it means that the suite has failed under a fault. docs/reference/suites.md has the same rules.
///
/// The twins of a call are two runs: one loses its request, and the other its reply. The caller sees the same ending in
/// both, so an honest error fails both. The affected calls are those of the suite that were open during the trouble.
struct AnswerRules {
  enum Loss { case request, reply, partOfReply }

  struct Twin: Codable, Equatable, Sendable {
    let hasPassed: Bool
    let hasErrors: Bool
    /// Whether the suite itself has made the call again.
    var hasRetried: Bool = false
    var retry: Retry?
    var answer: Answer?
  }

  struct Retry: Codable, Equatable, Sendable {
    /// The number of calls to the same service since the reset.
    let position: Int
    /// False if it is only of the same kind as the first attempt, as with a new ID.
    let isEqual: Bool
  }

  /// What the suite got for the call that has led to the fault.
  struct Answer: Codable, Equatable, Sendable {
    /// Nil unless it is HTTP.
    let code: Int?
    let shape: Int
  }

  /// How the affected answers compare with the baseline's.
  enum Answers { case same, unmatched, otherContent, otherStatus }

  enum Decision: Equatable {
    case reportedByError, reportedInOwnWords
    case wrongAnswer
    case unknown(Doubt)
  }

  enum Doubt {
    case lateError, testClient, noRetry, deferredWork, ignoredError, unmatched, changedAnswer
  }

  /// Nil for a crash.
  let loss: Loss?
  /// Nil unless the connection is the suite's own. Eddy then sees neither the errors nor the answers of the code under test.
  let peer: SuitePeers.Role?
  let hasNewError: Bool
  let answers: Answers
  var answer: Answer?
  /// Whether an affected answer has words of an error that the baseline's lacks.
  var namesError: Bool = false
  /// Whether the service has only accepted the work, or has reported its failure later.
  var isDeferred: Bool = false

  /// - Parameter twin: Nil if the call has no such twin. Each costs a run, so it is asked last.
  func decide(twin: (Loss) -> Twin?) -> Decision {
    let isInsideSuite: Bool = peer != nil
    let keptStatus: Bool = isInsideSuite || answers != .otherStatus

    // 1. The suite got a new error. If that came later and only in this twin, it may be the bug's consequence.
    if hasNewError, !isInsideSuite {
      guard let loss, keptStatus, let other = twin(loss == .request ? .reply : .request) else {
        return .reportedByError
      }
      return other.hasPassed && !other.hasErrors ? .unknown(.lateError) : .reportedByError
    }

    // 2. No affected answer differs from the baseline's.
    if answers == .same, !isInsideSuite, !isDeferred { return .wrongAnswer }

    // A part of a reply is no twin of anything, so it is compared with the loss of the whole.
    if loss == .partOfReply {
      guard let whole = twin(.reply) else { return .unknown(.changedAnswer) }
      if keptStatus, whole.hasErrors || whole.answer?.code != answer?.code { return .wrongAnswer }
      if whole.hasErrors || whole.hasPassed || keptStatus && whole.answer != answer {
        return .unknown(.changedAnswer)
      }
    }

    // 3. Only the lost reply fails, and the affected calls kept their status.
    if loss == .reply || loss == .partOfReply, keptStatus, let other = twin(.request), other.hasPassed {
      if isInsideSuite, !other.hasRetried { return .unknown(.noRetry) }
      return peer == .unclear ? .unknown(.testClient) : .wrongAnswer
    }

    // 4. The answer names an error, and both twins fail without an error status.
    func failsQuietly(_ lost: Loss) -> Bool {
      lost == loss || twin(lost).map { !$0.hasPassed && !$0.hasErrors } == true
    }
    if !isInsideSuite, namesError, failsQuietly(.request), failsQuietly(.reply) { return .reportedInOwnWords }

    // 5. Otherwise only the user can tell.
    if isInsideSuite { return .unknown(.ignoredError) }
    return .unknown(answers == .same ? .deferredWork : answers == .unmatched ? .unmatched : .changedAnswer)
  }
}
