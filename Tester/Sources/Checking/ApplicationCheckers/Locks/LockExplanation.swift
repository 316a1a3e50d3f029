import EddyHistory
import EddyTiming
import EddyVerdicts

/// The first operation on a lock that no order allows, in words.
struct LockExplanation {
  enum Kind: String, CaseIterable {
    case twoHolders = "two-holders"
    case release = "release-without-hold"
    case renewal = "renewal-without-hold"
    case token = "token-order"

    /// What it says of several locks.
    var diagnosis: String {
      switch self {
      case .twoHolders: "were acquired while already held"
      case .release: "were released by an owner that did not hold them"
      case .renewal: "were renewed by an owner that did not hold them"
      case .token: "issued a fencing token that is not greater than an earlier token"
      }
    }
  }

  typealias Step = LockHistory.Step

  let kind: Kind
  let failure: LockSearch.Failure
  /// The place of the operation that has no legal position.
  private(set) var place: Int

  var locks: LockHistory { failure.rules.locks }
  var lock: LockHistory.Lock { failure.rules.lock }
  var steps: [Step] { lock.steps }
  var step: Step { steps[place] }
  var call: Call { locks.calls[step.start] }

  /// - Parameter failure: Of a search with tokens only if there is an order in which tokens do not count.
  init(_ failure: LockSearch.Failure) {
    self.failure = failure
    place = failure.step
    let action = failure.rules.lock.steps[place].action
    kind =
      failure.rules.checksTokens
      ? .token : action == .acquire ? .twoHolders : action == .release ? .release : .renewal
    guard kind == .token else { return }
    // An acquire with a token that is too low blocks the higher tokens while it is still running.
    place = ([place] + failure.running).first { earlierHigherToken(than: steps[$0]) != nil } ?? place
  }

  /// Whether two or three operations prove the anomaly without a search.
  var hasPlainProof: Bool { plainProof != nil }

  var example: Anomaly.Example {
    guard let (sentences, cited) = plainProof else { return proofByCases }
    return Anomaly.Example(sentences, operations: ([step] + cited).map { locks.calls[$0.start].entry })
  }

  func name(ofOwner owner: Int) -> String { locks.name(ofOwner: owner, of: lock) }

  func sentence(_ step: Step) -> String {
    let call = locks.calls[step.start]
    return
      "`\(call.writtenFunction)` \(lock.hasName(step.owner) ? "for \(name(ofOwner: step.owner)) " : "")\(call.place)"
  }

  /// A proof of two or three operations, with those besides the wrong one.
  private var plainProof: (String, [Step])? {
    switch kind {
    case .twoHolders: twoHolders
    case .release, .renewal: noHold
    case .token: fallingToken
    }
  }

  /// An owner's operations that can take effect after one operation and before another.
  private func steps(of owner: Int, after first: Step?, before second: Step) -> [Step] {
    steps.filter {
      $0.owner == owner && $0.end > first?.start ?? -1 && $0.start < second.end && $0.start != second.start
        && $0.start != first?.start
    }
  }

  /// Whether the hold that `first` begins or extends cannot end before `second` has succeeded.
  private func outlasts(_ first: Step, _ second: Step) -> Bool {
    let now = locks.calls.history.outline(of: second.end).time.nanoseconds
    return first.deadline > now
      && steps(of: first.owner, after: first, before: second).allSatisfy {
        $0.action != .release && (!$0.isCertain || $0.deadline > now)
      }
  }

  /// The earliest end of a lease, with the reason if that is earlier than its duration suggests.
  private func deadline(of hold: Step) -> String {
    let time = Instant(nanoseconds: hold.deadline).seconds
    guard let duration = hold.duration, hold.deadline < hold.time + duration else { return time }
    return "at least \(time) (a request of this owner that timed out may have shortened the lease)"
  }

  private var twoHolders: (String, [Step])? {
    let holds = failure.states.compactMap(\.hold).uniqued().map { steps[$0] }
    guard
      let hold = holds.first(where: { hold in
        hold.action != .release && hold.start != step.start && outlasts(hold, step)
          && (hold.end < step.start || outlasts(step, hold))
          && !(hold.owner == step.owner && locks.mayAcquireAgain(hold.owner, of: lock))
      })
    else { return nil }
    let holder = name(ofOwner: hold.owner)
    let release = steps.first { $0.owner == hold.owner && $0.action == .release && $0.start > step.end }
    var text =
      "The \(sentence(step)) succeeded while \(holder) held \(lock.name). "
      + "The \(sentence(hold)) also succeeded"
    if locks.isLease { text += ", with a lease until \(deadline(of: hold))" }
    let time = release.map {
      locks.calls.history.hasTimes ? Instant(nanoseconds: $0.time).seconds : "operation \($0.start)"
    }
    text +=
      time.map { ". The holder did not start to release the lock until \($0)." }
      ?? ". The holder did not release the lock afterward."
    if hold.owner == step.owner {
      text += " The lock is not reentrant, so its holder cannot acquire it again."
    }
    return (text, [hold] + (release.map { [$0] } ?? []))
  }

  private var noHold: (String, [Step])? {
    let claim =
      "The \(sentence(step)) succeeded, but \(name(ofOwner: step.owner)) did not hold "
      + lock.name
    func mayAcquire(after first: Step?) -> Bool {
      steps(of: step.owner, after: first, before: step).contains { $0.action == .acquire }
    }
    guard !step.isLate else { return nil }
    guard mayAcquire(after: nil) else { return (claim + ". This owner had not acquired the lock.", []) }
    let ended = steps.filter { $0.end < step.start }
    let endings = [
      ended.last { $0.owner == step.owner && $0.action == .release },
      ended.last { $0.owner != step.owner && $0.action != .release },
    ]
    guard let ending = endings.compactMap(\.self).first(where: { !mayAcquire(after: $0) }) else { return nil }
    let own = ended.last { $0.owner == step.owner && $0.action == .acquire }
    return (
      claim + ". After this owner last acquired the lock, the \(sentence(ending)) succeeded.",
      [ending] + (own.map { [$0] } ?? [])
    )
  }

  /// The last acquire that ended before an acquire began, and whose token rules out that acquire's token.
  private func earlierHigherToken(than step: Step) -> Step? {
    guard let token = step.token else { return nil }
    let mayRepeat = locks.mayAcquireAgain(step.owner, of: lock)
    return steps.last { other in
      guard let theirs = other.token, other.end < step.start else { return false }
      return theirs > token || theirs == token && !(mayRepeat && other.owner == step.owner)
    }
  }

  private var fallingToken: (String, [Step])? {
    guard let token = step.token else { return nil }
    let earlier = earlierHigherToken(than: step)
    return earlier.map { earlier in
      (
        "The \(sentence(step)) received fencing token \(token) for \(lock.name). "
          + "The earlier \(sentence(earlier)) had received token \(earlier.token ?? 0). "
          + "Each token must be greater than all earlier tokens.", [earlier]
      )
    }
  }
}
