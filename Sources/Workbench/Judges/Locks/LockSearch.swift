import EddyHistory
import EddyTiming

/// Searches for an order of the operations on one lock in which each is allowed.
///
/// It follows the completions, and keeps every state that the lock can have. An operation takes effect as late as
/// possible: at its own completion, or at that of one that it precedes (Lowe, "Testing for linearizability", 2017). One
/// of unknown outcome takes effect only when a successful one needs it: a release just before another's acquire, an
/// acquire just before its owner's release or renewal. So it is enough to count those by owner.
struct LockSearch {
  /// Operations are identified by their places in the lock's steps.
  struct State: Hashable {
    /// The operation that took effect last. Its owner holds the lock unless it is a release.
    var last: Int?
    /// The acquire with the greatest token.
    var fence: Int?
    /// The running operations that have taken effect, ascending.
    var early: [Int] = []
    /// The operations of unknown outcome that have taken effect, as ascending indices of `spare`.
    var spent: [Int] = []
  }

  /// The completion after which no state is left.
  struct Failure {
    let step: Int
    /// The states before it.
    let states: [State]
    /// False if states were dropped, because there were too many.
    let isProved: Bool
  }

  /// The maximum number of states that are looked at for one completion.
  private static let stateLimit = 256
  /// The maximum number of ways to spend that lead to one state, and of operations in which they differ.
  private static let spendingLimit = 8

  private let locks: LockHistory
  private var steps: [LockHistory.Step] = []
  private let checksTokens: Bool
  /// By twice the owner: its acquires of unknown outcome that have begun and are not spent in every state. One further:
  /// its releases.
  private var spare: [Int]
  /// By owner: the number of its running operations.
  private var busy: [Int]
  /// The operations that have begun and will succeed.
  private var running: [Int] = []
  private var hasDropped = false

  /// - Parameter checksTokens: Whether the tokens of acquires must grow.
  init(_ locks: LockHistory, checksTokens: Bool) {
    (self.locks, self.checksTokens) = (locks, checksTokens)
    spare = Array(repeating: 0, count: 2 * locks.ownerCount)
    busy = Array(repeating: 0, count: locks.ownerCount)
  }

  /// Nil if there is an order. Each lock is searched at most once.
  mutating func failure(ofLock lock: Int) -> Failure? {
    (steps, running, hasDropped) = (locks.steps[lock], [], false)
    var states = [State()]
    var next = 0
    for step in steps.indices.filter({ steps[$0].isCertain }).sorted(by: { steps[$0].end < steps[$1].end }) {
      while next < steps.count, steps[next].start < steps[step].end {
        begin(next)
        next += 1
      }
      let after = complete(step, from: states)
      guard !after.isEmpty else { return Failure(step: step, states: states, isProved: !hasDropped) }
      running.removeAll { $0 == step }
      busy[steps[step].owner] -= 1
      states = pruned(after)
    }
    return nil
  }

  private mutating func begin(_ place: Int) {
    let step = steps[place]
    if step.isCertain {
      running.append(place)
      busy[step.owner] += 1
    } else if step.action != .renew {
      spare[2 * step.owner + (step.action == .release ? 1 : 0)] += 1
    }
  }

  /// The states in which an operation has taken effect, after any running ones.
  private mutating func complete(_ step: Int, from states: [State]) -> [State] {
    let now = locks.calls.history.outline(of: steps[step].end).time.nanoseconds
    // An acquire that nothing can follow yet need not take effect early. Most of those that wait are such.
    let others = running.filter { other in
      let (owner, action) = (steps[other].owner, steps[other].action)
      return other != step
        && (action != .acquire || busy[owner] > 1 || spare[2 * owner + 1] > 0 || steps[other].deadline <= now)
    }
    var (queue, seen, after, place) = (states, Set(states), [State](), 0)
    while place < queue.count {
      var state = queue[place]
      place += 1
      if let index = state.early.firstIndex(of: step) {
        state.early.remove(at: index)
        after.append(state)
        continue
      }
      if let next = successor(of: state, by: step, at: now) { after.append(next) }
      for other in others where !state.early.contains(other) {
        guard var next = successor(of: state, by: other, at: now) else { continue }
        next.early.insert(other, at: next.early.partitioningIndex { $0 > other })
        guard seen.insert(next).inserted else { continue }
        guard queue.count < Self.stateLimit else {
          hasDropped = true
          break
        }
        queue.append(next)
      }
    }
    return after
  }

  /// The state after an operation; nil if the operation is not allowed.
  private func successor(of state: State, by place: Int, at now: Int) -> State? {
    let step = steps[place]
    let hold = state.last.flatMap { steps[$0].action == .release ? nil : steps[$0] }
    var next = state
    next.last = place
    let holds = hold?.owner == step.owner
    let mayRepeat = locks.mayAcquireAgain(step.owner)
    if step.isLate, !holds { return state }
    if checksTokens, let token = step.token {
      if let fence = state.fence.map({ steps[$0] }), let greatest = fence.token {
        guard token > greatest || token == greatest && mayRepeat && fence.owner == step.owner else {
          return nil
        }
      }
      next.fence = place
    }
    if holds, step.action != .acquire || mayRepeat { return next }
    if let hold, hold.deadline > now, !spend(2 * hold.owner + 1, in: &next) { return nil }
    return step.action == .acquire || spend(2 * step.owner, in: &next) ? next : nil
  }

  private func spend(_ kind: Int, in state: inout State) -> Bool {
    guard state.spent.count(where: { $0 == kind }) < spare[kind] else { return false }
    state.spent.insert(kind, at: state.spent.partitioningIndex { $0 > kind })
    return true
  }

  /// The states without those that have only spent more than another. What all have spent is taken from `spare`.
  private mutating func pruned(_ states: [State]) -> [State] {
    var kept: [State] = []
    var spendings: [State: [[Int]]] = [:]
    for state in states.count == 1 ? [] : states.sorted(by: { $0.spent.count < $1.spent.count }) {
      var rest = state
      rest.spent = []
      if spendings[rest]?.contains(where: { $0.subtracting(state.spent).isEmpty }) == true { continue }
      spendings[rest, default: []].append(state.spent)
      kept.append(state)
    }
    if kept.isEmpty { kept = states }
    let common = kept.reduce(kept[0].spent) { $0.subtracting($0.subtracting($1.spent)) }
    for kind in common { spare[kind] -= 1 }
    for index in kept.indices where !common.isEmpty {
      kept[index].spent = kept[index].spent.subtracting(common)
    }
    // Ways to spend that never meet again would multiply. To forget them allows more orders, so a failure stays a proof.
    guard
      spendings.count + Self.spendingLimit < kept.count
        || kept.contains(where: { $0.spent.count > Self.spendingLimit })
    else { return kept }
    return kept.map { State(last: $0.last, fence: $0.fence, early: $0.early) }.uniqued()
  }
}

extension [Int] {
  /// The difference of two multisets.
  fileprivate func subtracting(_ other: [Int]) -> [Int] {
    other.reduce(into: self) { rest, element in
      if let index = rest.firstIndex(of: element) { rest.remove(at: index) }
    }
  }
}
