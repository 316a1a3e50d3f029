import EddyHistory
import EddyTiming
import EddyVerdicts

// A proof for a failure that no two or three operations show: each way in which the earlier operations can end, and why
// it leaves no room for the failing operation.

extension LockExplanation {
  private static let caseLimit = 6

  private var rules: LockRules { failure.rules }

  var proofByCases: Anomaly.Example {
    var seen: Set<[Int?]> = []
    let cases = failure.states.filter { seen.insert([$0.hold, $0.fence, lastSteps(of: $0).last]).inserted }
    var cited = [place]
    var sentences = cases.prefix(Self.caseLimit).map { state in
      let last = lastSteps(of: state)
      cited += last.reversed()
      let order = last.map { "the \(sentence(steps[$0]))" }.joined(separator: ", then ")
      let opening =
        last.isEmpty
        ? "No other operation takes effect first." : "Last to take effect before it: \(order)."
      return ([opening] + obstacles(in: state, cited: &cited)).joined(separator: " ")
    }
    if cases.count > Self.caseLimit {
      sentences.append(
        "The checker ruled out \((cases.count - Self.caseLimit).counted("more case")) in the same way.")
    }
    let problem =
      switch kind {
      case .twoHolders: "\(lock.name) cannot have been free"
      case .release, .renewal: "\(name(ofOwner: step.owner)) cannot have held \(lock.name)"
      case .token:
        "the holders of \(lock.name) cannot have followed each other in the order of their fencing tokens"
      }
    var example = Anomaly.Example(
      "The \(sentence(step)) succeeded, but \(problem). "
        + (cases.count == 1
          ? "The other operations leave one possibility."
          : "The other operations leave \(cases.count) possibilities."),
      steps: sentences, operations: cited.uniqued().prefix(4 * Anomaly.operationLimit).map { entry(of: $0) })
    example.concernsWholeRun = true
    return example
  }

  private func entry(of place: Int) -> Int { locks.calls[steps[place].start].entry }

  private func numbers(_ places: [Int]) -> String {
    "operation\(places.count == 1 ? "" : "s") \(places.map { "\(entry(of: $0))" }.enumerated(limit: 5))"
  }

  /// The last two successful operations of an order that leads to a state.
  private func lastSteps(of state: LockState) -> [Int] {
    rules.orders?.leading(to: state).lazy.filter { !$0.isInserted }.prefix(2).map(\.step).reversed() ?? []
  }

  /// Why the operation cannot take effect in a state.
  private func obstacles(in state: LockState, cited: inout [Int]) -> [String] {
    let holder = rules.holder(in: state)
    var sentences: [String] = []
    // The operation that has to take effect next.
    var next = place
    if step.action != .acquire, holder != step.owner,
      let acquire = running(.acquire, of: step.owner, in: state)
    {
      next = acquire
      sentences.append("The owner must first get the lock through the \(sentence(steps[next])).")
      cited.append(next)
    }
    if rules.acceptsToken(of: next, in: state), let lower = waiter(withLowerTokenThan: next, in: state) {
      next = lower
      sentences.append(
        "The \(sentence(steps[next])) received the lower token \(steps[next].token ?? 0), so it must come next."
      )
      cited.append(next)
    }
    if let fence = state.fence, !rules.acceptsToken(of: next, in: state) {
      cited.append(fence)
      return sentences + [
        "By then, \(numbers([fence])) has received token \(steps[fence].token ?? 0), which rules out token \(steps[next].token ?? 0)."
      ]
    }
    let action = steps[next].action
    if action != .acquire, !hasUnusedOperation(.acquire, of: step.owner, in: state) {
      let status = holder.map { "\(name(ofOwner: $0)) holds the lock" } ?? "the lock is free"
      return ["Then \(status).", noneLeft(.acquire, of: step.owner, in: state, cited: &cited)]
    }
    guard let holder else {
      return sentences + (next == place ? [] : ["That order belongs to another case."])
    }
    let until =
      locks.isLease ? ", with a lease until \(Instant(nanoseconds: rules.deadline(of: state)).seconds)" : ""
    sentences.append("Then \(name(ofOwner: holder)) holds the lock\(until).")
    if locks.isLease, next != place, rules.deadline(of: state) <= steps[next].time {
      return sentences + ["That lease has expired by then, so this order belongs to another case."]
    }
    if let release = running(.release, of: holder, in: state) {
      return sentences + ["Its release, \(numbers([release])), belongs to another case."]
    }
    sentences.append(noneLeft(.release, of: holder, in: state, cited: &cited))
    if state.lastFree > step.start, step.action == .acquire, kind != .token, holder != step.owner {
      sentences.append(
        "If \(numbers([place])) comes before that hold, \(name(ofOwner: step.owner)) must give up the lock first."
      )
      if locks.isLease, let duration = step.duration {
        let begun = locks.calls.history.outline(of: state.lastFree).time
        sentences.append(
          "Its lease lasts until \(Instant(nanoseconds: step.time + duration).seconds), but that hold began by \(begun.seconds)."
        )
      }
      sentences.append(noneLeft(.release, of: step.owner, in: state, cited: &cited))
    }
    return sentences
  }

  /// An operation of an owner that will succeed and has not taken effect in a state.
  private func running(_ action: LockHistory.Action, of owner: Int, in state: LockState) -> Int? {
    failure.running.first {
      steps[$0].owner == owner && steps[$0].action == action && !state.early.contains($0)
    }
  }

  private func waiter(withLowerTokenThan acquire: Int, in state: LockState) -> Int? {
    guard kind == .token, let token = steps[acquire].token else { return nil }
    return failure.running.filter { !state.early.contains($0) && steps[$0].token ?? .max < token }
      .min { steps[$0].token ?? 0 < steps[$1].token ?? 0 }
  }

  private func pools(_ action: LockHistory.Action, of owner: Int) -> [Int] {
    rules.poolsOfOwner[owner].filter { rules.pools[$0].action == action }
  }

  private func hasUnusedOperation(_ action: LockHistory.Action, of owner: Int, in state: LockState) -> Bool {
    pools(action, of: owner).contains { pool in
      rules.pools[pool].usedCount + state.spent.count { $0 == pool }
        < rules.begunCount(in: pool, before: step.end)
    }
  }

  /// Why an owner has no further acquire or release that can take effect in time.
  private func noneLeft(_ action: LockHistory.Action, of owner: Int, in state: LockState, cited: inout [Int])
    -> String
  {
    let name = name(ofOwner: owner)
    let pools = pools(action, of: owner)
    let unknown = pools.flatMap { rules.pools[$0].places }.filter { steps[$0].start < step.end }.sorted()
    let users =
      rules.orders?.leading(to: state).filter { $0.spent.contains(where: pools.contains) }.map(\.step) ?? []
    guard !users.isEmpty else { return "No \(action) by \(name) can take effect at that point." }
    cited += unknown.suffix(3) + users.prefix(3)
    let several = unknown.count > 1
    return
      "By then, \(name) has invoked \(unknown.count.counted(action.rawValue)) with an unknown outcome (\(numbers(unknown))), "
      + "but this order needs \(several ? "them" : "it") earlier, for \(numbers(users.reversed()))."
  }
}
