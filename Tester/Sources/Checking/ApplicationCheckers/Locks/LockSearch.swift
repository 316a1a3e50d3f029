import EddyHistory

/// Searches for an order of the operations on one lock in which each operation is allowed.
///
/// The search follows the completions, and keeps the states that the lock can have. An operation takes effect as late as
/// possible: at its own completion, or at the completion of an operation that it precedes (Lowe, "Testing for
/// linearizability", 2017).
///
/// States that differ in which operations with an unknown outcome they have used can multiply without bound. So one
/// search keeps only the best of them, and an order that it finds is legal. Another search merges them generously, and
/// its failure is a proof. A verdict always comes from the side that is certain.
struct LockSearch {
  enum Outcome {
    /// The state at the end of a legal order.
    case legal(LockState)
    case impossible(Failure)
    /// No search was certain. The failure is that of a search that had dropped states.
    case undecided(Failure)
  }

  /// The completion after which no state is left.
  struct Failure {
    let step: Int
    /// The states that the lock can have before that operation.
    let states: [LockState]
    /// The other running operations.
    let running: [Int]
    /// The rules at that moment, with the recorded orders.
    let rules: LockRules
  }

  /// What to do with too many states that have the same holder and early operations.
  private enum Overflow {
    case keepBest(Int)
    case merge
  }

  /// The maximum number of states that are tried for one completion.
  private static let stateLimit = 512
  /// The number of states, and of operations in which they differ, beyond which `merge` merges.
  private static let mergeLimit = 8

  private var rules: LockRules
  private let overflow: Overflow
  /// By owner: the number of its running operations.
  private var busy: [Int]
  /// The operations that have begun and will succeed, in the order of their invocations.
  private var running: [Int] = []
  /// By owner: its successful operations that have not completed, the last first. Empty for a mutex.
  private var pending: [[Int]] = []
  private var hasDropped = false
  private var hasMerged = false

  private var steps: [LockHistory.Step] { rules.lock.steps }

  /// - Parameter checksTokens: Whether the tokens of acquires must grow.
  static func decide(_ lock: LockHistory.Lock, of locks: LockHistory, checksTokens: Bool) -> Outcome {
    let rules = LockRules(lock, of: locks, checksTokens: checksTokens)
    let completions = lock.steps.indices.filter { lock.steps[$0].isCertain }
      .map { (end: lock.steps[$0].end, place: $0) }.sorted { $0.end < $1.end }.map(\.place)
    var undecided: Failure?
    for overflow in [Overflow.keepBest(2), .merge, .keepBest(32)] {
      var search = LockSearch(rules, overflow)
      switch search.run(completions) {
      case .legal(let state): if !search.hasMerged { return .legal(state) }
      case .undecided(let failure): undecided = failure
      case .impossible:
        var recording = LockSearch(rules, overflow)
        recording.rules.orders = LockOrders()
        return recording.run(completions)
      }
    }
    guard let undecided else { preconditionFailure("a search that keeps the best states never merges") }
    return .undecided(undecided)
  }

  private init(_ rules: LockRules, _ overflow: Overflow) {
    self.rules = rules
    self.overflow = overflow
    busy = Array(repeating: 0, count: rules.lock.owners.count)
    guard rules.locks.isLease else { return }
    pending = Array(repeating: [], count: busy.count)
    for place in steps.indices.reversed() where steps[place].isCertain {
      pending[steps[place].owner].append(place)
    }
  }

  private mutating func run(_ completions: [Int]) -> Outcome {
    var states = [LockState()]
    var after: [LockState] = []
    var next = 0
    for step in completions {
      rules.advance(to: steps[step].end)
      while next < steps.count, steps[next].start < rules.now.index {
        if steps[next].isCertain {
          running.append(next)
          busy[steps[next].owner] += 1
        }
        next += 1
      }
      running.removeAll { $0 == step }
      complete(step, from: &states, into: &after)
      guard !after.isEmpty else {
        let failure = Failure(step: step, states: states, running: running, rules: rules)
        return hasDropped ? .undecided(failure) : .impossible(failure)
      }
      busy[steps[step].owner] -= 1
      if rules.locks.isLease { dropExpiredHolds(in: &after, after: step) }
      prune(&after)
      swap(&states, &after)
      after.removeAll(keepingCapacity: true)
    }
    return .legal(states.min { $0.delayedCount < $1.delayedCount } ?? LockState())
  }

  /// Finds the states in which an operation has taken effect.
  ///
  /// - Parameter states: Gets the states in which running operations have taken effect first.
  private mutating func complete(_ step: Int, from states: inout [LockState], into after: inout [LockState]) {
    var successors: [LockState] = []
    // A waiter can take effect after a release as well as before it.
    let ordersTokens = steps[step].action != .release || busy[steps[step].owner] > 1
    var index = 0
    while index < states.count {
      var state = states[index]
      index += 1
      if let position = state.early.firstIndex(of: step) {
        state.early.remove(at: position)
        after.append(state)
        continue
      }
      let lowest = lowestWaitingToken(in: state, besides: step)
      if isNextByToken(step, lowest) { rules.apply(step, to: state, isAwaited: !running.isEmpty, &after) }
      rules.insert(step, into: state, &after)
      let holder = rules.holder(in: state)
      for other in running where !state.early.contains(other) {
        guard
          lowest != nil && steps[other].token != nil
            ? ordersTokens && steps[other].token == lowest : matters(other, holder: holder)
        else { continue }
        rules.apply(other, to: state, isAwaited: true, &successors)
        while var next = successors.popLast() {
          next.early.insertSorted(other)
          guard !states.contains(where: { areAlike($0, next) && $0.dominates(next) }) else { continue }
          if states.count < Self.stateLimit { states.append(next) } else { hasDropped = true }
        }
      }
    }
  }

  /// The lowest token of the acquires that are running and have not taken effect; nil if tokens do not count.
  private func lowestWaitingToken(in state: LockState, besides step: Int) -> Int128? {
    guard rules.checksTokens else { return nil }
    var lowest = steps[step].token
    for place in running {
      guard let token = steps[place].token, token < lowest ?? .max, !state.early.contains(place) else {
        continue
      }
      lowest = token
    }
    return lowest
  }

  private func isNextByToken(_ place: Int, _ lowest: Int128?) -> Bool {
    lowest == nil || steps[place].token == nil || steps[place].token == lowest
  }

  /// Whether it can help another operation that a running operation without a token takes effect now. For the rest, see
  /// ``LockRules/insert(_:into:_:)``.
  private func matters(_ place: Int, holder: Int?) -> Bool {
    steps[place].owner == holder || busy[steps[place].owner] > 1
  }
}

// MARK: - Keeping few states

extension LockSearch {
  /// Whether two states differ only in what ``LockState/dominates(_:)`` compares.
  private func areAlike(_ a: LockState, _ b: LockState) -> Bool {
    (rules.locks.isLease ? a.hold == b.hold : rules.holder(in: a) == rules.holder(in: b))
      && a.fence == b.fence
      && a.early == b.early
  }

  /// Frees the lock in states whose lease has expired and is of no more use to its owner, so that those states are alike.
  private mutating func dropExpiredHolds(in states: inout [LockState], after step: Int) {
    let owner = steps[step].owner
    if let position = pending[owner].lastIndex(of: step) { pending[owner].remove(at: position) }
    for index in states.indices where rules.deadline(of: states[index]) <= rules.now.time {
      guard let holder = rules.holder(in: states[index]), !needsHold(holder, early: states[index].early)
      else { continue }
      states[index].hold = nil
      states[index].granted = 0
    }
  }

  /// Whether an owner may renew its lease, or release it in time, before it acquires the lease again.
  private func needsHold(_ owner: Int, early: [Int]) -> Bool {
    var nextAcquireEnd = Int.max
    for place in pending[owner].reversed() where !early.contains(place) {
      guard steps[place].start < nextAcquireEnd else { break }
      if steps[place].action == .acquire {
        nextAcquireEnd = min(nextAcquireEnd, steps[place].end)
      } else if !steps[place].isLate {
        return true
      }
    }
    return false
  }

  private mutating func prune(_ states: inout [LockState]) {
    if states.count > 1 {
      // When the lock was last free matters only to operations that were running then.
      let oldest = running.first.map { steps[$0].start } ?? .max
      for index in states.indices where states[index].hold == nil || states[index].lastFree < oldest {
        states[index].lastFree = -1
      }
      var groups: [[LockState]] = []
      for (state, _) in states.map({ ($0, rank(of: $0)) }).sorted(by: { $0.1 < $1.1 }) {
        guard let group = groups.firstIndex(where: { areAlike($0[0], state) }) else {
          groups.append([state])
          continue
        }
        if !groups[group].contains(where: { $0.dominates(state) }) { groups[group].append(state) }
      }
      states = groups.flatMap { limited($0) }
      dropCostly(&states)
    }
    guard !states.contains(where: \.spent.isEmpty) else { return }
    let common = Self.commonlySpent(in: states)
    for pool in common { rules.pools[pool].usedCount += 1 }
    for index in states.indices { states[index].spent = states[index].spent.subtracting(common) }
  }

  /// Drops the states that have spent far more operations than another state, whatever its holder. They would otherwise
  /// stay for the whole history, and their lists of operations would keep growing.
  private mutating func dropCostly(_ states: inout [LockState]) {
    guard case .keepBest(let width) = overflow, let least = states.lazy.map(\.spent.count).min() else {
      return
    }
    let count = states.count
    states.removeAll { $0.spent.count > least + 5 * width }
    if states.count < count { hasDropped = true }
  }

  /// Lower for a state that is more likely to allow the rest of the history.
  private func rank(of state: LockState) -> (Int, Double, Int) {
    // An operation from a pool that is almost empty is worth the most.
    let cost = state.spent.reduce(0.0) { sum, pool in
      sum + 1
        / Double(max(1, rules.begunCount(in: pool, before: rules.now.index) - rules.pools[pool].usedCount))
    }
    return (state.delayedCount, cost, -state.lastFree)
  }

  /// Alike states, the best first, reduced to a bounded number with bounded differences.
  private mutating func limited(_ states: [LockState]) -> [LockState] {
    let longest = states.map(\.spent.count).max() ?? 0
    switch overflow {
    case .keepBest(let width):
      let count = longest > 8 * width ? 1 : width
      if states.count > count { hasDropped = true }
      return Array(states.prefix(count))
    case .merge:
      guard states.count > Self.mergeLimit || states.count > 1 && longest > Self.mergeLimit else {
        return states
      }
      hasMerged = true
      var merged = states[0]
      merged.spent = Self.commonlySpent(in: states)
      merged.lastFree = states.map(\.lastFree).max() ?? -1
      merged.granted = states.map(\.granted).min() ?? 0
      return [merged]
    }
  }

  private static func commonlySpent(in states: [LockState]) -> [Int] {
    states.dropFirst().reduce(states[0].spent) { $0.subtracting($0.subtracting($1.spent)) }
  }
}
