public import EddyHistory
import EddyTiming
public import EddyVerdicts
import EddyWire

/// Demands that a lock has one holder at a time, that only the holder releases it, and that fencing tokens grow.
///
/// The operations are `acquire` and `release`, or `lock` and `unlock`. The value may name a lock, an owner and a token:
/// `{"lock": "a", "owner": "w1", "token": 7}`. Without an owner the process is the owner. The lock is not reentrant.
///
/// The history is valid if each lock's successful operations, with any of those of unknown outcome, are linearizable. The
/// verdict is unknown if no acquire succeeded, or if an operation has another form.
public struct MutexChecker: Checker {
  /// A checker.
  public init() {}

  /// - Complexity: O(n log n + n × concurrent operations).
  public func check(_ history: History) -> CheckResult {
    MalformedHistory.catching(in: history) { () throws(MalformedHistory) in
      try LockHistory(history, isLease: false, duration: nil).result
    }
  }
}

/// Demands the same as ``MutexChecker`` of a lock whose holds may end by themselves.
///
/// A hold lasts at least for its duration, counted from the invocation of the acquire or of the last successful `renew`. A
/// renewal may succeed later than that, but not after another owner has held the lock. A release that late may succeed
/// without any effect.
public struct LeaseChecker: Checker {
  /// The duration of a lease whose value has no `duration` in seconds; nil if all have one.
  public var duration: Duration?

  /// A checker for leases of this duration.
  public init(duration: Duration? = nil) { self.duration = duration }

  /// - Complexity: O(n log n + n × concurrent operations).
  public func check(_ history: History) -> CheckResult {
    MalformedHistory.catching(in: history) { () throws(MalformedHistory) in
      if let duration, duration <= .zero {
        throw MalformedHistory("the lease duration must be greater than zero.")
      }
      if history.count > 1, history.clientEntries.allSatisfy({ $0.time == .zero }) {
        throw MalformedHistory(
          "no operation has a timestamp, so the checker cannot tell when a lease expires.")
      }
      let nanoseconds = duration.map { min($0, .nanoseconds(LockHistory.longestLease)).nanoseconds }
      return try LockHistory(history, isLease: true, duration: nanoseconds).result
    }
  }
}

extension LockHistory {
  /// The verdict, with the first wrong operation of each lock: what follows it has no meaning.
  fileprivate var result: CheckResult {
    var (proved, undecided) = ([LockExplanation](), [LockExplanation]())
    var delays: [(lock: Lock, end: LockState)] = []
    for lock in locks {
      switch outcome(of: lock) {
      case .legal(let end): if end.delayedCount > 0 { delays.append((lock, end)) }
      case .impossible(let failure): proved.append(LockExplanation(failure))
      case .undecided(let failure):
        let explanation = LockExplanation(failure)
        if explanation.hasPlainProof { proved.append(explanation) } else { undecided.append(explanation) }
      }
    }
    proved.sort { $0.call.entry < $1.call.entry }
    let anomalies = LockExplanation.Kind.allCases.flatMap { kind in
      let found = proved.filter { $0.kind == kind }
      return Anomaly.group(
        kind.rawValue, .stale, found, "\(found.count.grouped) locks \(kind.diagnosis).", explain: \.example)
    }
    let steps = locks.lazy.flatMap(\.steps)
    let acquireCount = steps.count { $0.isCertain && $0.action == .acquire }
    let tokenCount = steps.count { $0.token != nil }
    let reason = undecided.first.map {
      "the checker gave up at the \($0.call.sentence), because too many operations on \($0.lock.name) are concurrent "
        + "or have an unknown outcome."
    }
    let isContended = locks.contains { $0.owners.count > 1 }
    let expiredCount = steps.count { $0.isCertain && $0.action == .acquire && hasExpiredInFlight($0) }
    let lack: String? =
      if acquireCount == 0 {
        "no acquire succeeded."
      } else if steps.allSatisfy({ !$0.isCertain || $0.action == .release || hasExpiredInFlight($0) }) {
        "every lease had expired before its client got the reply, so the checker could not test whether holds overlap. "
          + "A lease counts from the invocation of its acquire. Use longer leases, or let an acquire fail instead of wait."
      } else if !isContended {
        "no lock was requested by more than one owner, so contention was not tested. Let two owners request the same lock."
      } else { reason }
    let remarks: [Diagnostic?] = [
      remark(on: delays),
      expiredCount == 0 || lack != nil
        ? nil
        : Diagnostic.note(
          .expiredLeases,
          "\(expiredCount.counted("lease")) had expired before the reply to the acquire, counting from its invocation. "
            + "The checker cannot detect an overlap with such a lease."),
    ]
    let result = CheckResult(
      anomalies: anomalies,
      details: [
        "lock-count": JSONValue(locks.count), "acquire-count": JSONValue(acquireCount),
        "token-count": JSONValue(tokenCount),
      ], lack: lack, remark: remarks.compactMap { $0 }.combined
    ).covering(
      "\(acquireCount.counted("successful acquire")) of \(locks.count.counted("lock"))",
      tokenCount == 0 ? "no fencing tokens" : "\(tokenCount.counted("fencing token")) compared")
    return unusedFields.applied(to: result)
  }

  /// Tokens narrow the search, so they come first. A failure is then blamed on them only if it goes without them.
  private func outcome(of lock: Lock) -> LockSearch.Outcome {
    let hasTokens = lock.steps.contains { $0.token != nil }
    let outcome = LockSearch.decide(lock, of: self, checksTokens: hasTokens)
    if case .legal = outcome { return outcome }
    guard hasTokens, case .impossible(let failure) = LockSearch.decide(lock, of: self, checksTokens: false)
    else {
      return outcome
    }
    return .impossible(failure)
  }

  /// Sentences on the holds that only an old request with an unknown outcome can have ended; nil if there are none.
  private func remark(on delays: [(lock: Lock, end: LockState)]) -> Diagnostic? {
    guard let (lock, end) = delays.first, let first = end.firstDelayed else { return nil }
    let count = delays.reduce(0) { $0 + $1.end.delayedCount }
    let (hold, ending) = (calls[lock.steps[first.hold].start], calls[lock.steps[first.ending].start])
    return
      Diagnostic.note(
        .delayedRelease,
        "In the order that the checker found, \(count.counted("hold")) \(count == 1 ? "ends" : "end") through an earlier "
          + "request that timed out. For example, the \(ending.sentence) ends the later hold of the \(hold.sentence). "
          + "If the server cannot apply a request that late, \(lock.name) had two holders.",
        about: "\(lock.name)")
  }

  /// Whether the lease of a successful acquire or renewal had expired by the time of the reply.
  private func hasExpiredInFlight(_ step: Step) -> Bool {
    isLease
      && step.duration.map { step.time + $0 } ?? step.deadline
        <= calls.history.outline(of: step.end).time.nanoseconds
  }
}
