import EddyHistory
import EddyTiming

/// The states that a lock can have after one more successful operation.
///
/// An operation with an unknown outcome takes effect only when a successful operation needs it: a release just before
/// another owner's acquire, an acquire just before its owner's release or renewal, and a short lease in place of a long
/// lease. So it is enough to count such operations in pools.
struct LockRules {
  /// The operations with an unknown outcome that have the same owner, action and duration.
  struct Pool {
    let action: LockHistory.Action
    let duration: Int?
    var places: [Int] = []
    /// How many of them have taken effect in every state.
    var usedCount = 0
  }

  let locks: LockHistory
  let lock: LockHistory.Lock
  let checksTokens: Bool
  var pools: [Pool] = []
  /// By owner: its pools, those with the longest duration first.
  private(set) var poolsOfOwner: [[Int]]
  var orders: LockOrders?
  /// The index and the time of the completion that the search has reached.
  private(set) var now = (index: 0, time: 0)

  private struct PoolKey: Hashable {
    let owner: Int
    let action: LockHistory.Action
    let duration: Int?
  }

  init(_ lock: LockHistory.Lock, of locks: LockHistory, checksTokens: Bool) {
    self.locks = locks
    self.lock = lock
    self.checksTokens = checksTokens
    poolsOfOwner = Array(repeating: [], count: lock.owners.count)
    var numbers: [PoolKey: Int] = [:]
    for (place, step) in lock.steps.enumerated() where !step.isCertain {
      let duration = locks.isLease && step.action != .release ? step.duration : nil
      let key = PoolKey(owner: step.owner, action: step.action, duration: duration)
      let pool = numbers[key] ?? pools.count
      if pool == pools.count {
        numbers[key] = pool
        pools.append(Pool(action: step.action, duration: duration))
        poolsOfOwner[step.owner].append(pool)
      }
      pools[pool].places.append(place)
    }
    for owner in poolsOfOwner.indices where poolsOfOwner[owner].count > 1 {
      poolsOfOwner[owner].sort { [pools] in pools[$0].duration ?? 0 > pools[$1].duration ?? 0 }
    }
  }

  mutating func advance(to index: Int) { now = (index, time(of: index)) }

  private func time(of index: Int) -> Int { locks.calls.history.outline(of: index).time.nanoseconds }

  func holder(in state: LockState) -> Int? { state.hold.map { lock.steps[$0].owner } }

  /// When the holder's lease ends, unless an operation with an unknown outcome shortens it.
  func deadline(of state: LockState) -> Int {
    guard locks.isLease, let hold = state.hold else { return .max }
    return lock.steps[hold].time + (lock.steps[hold].duration ?? state.granted)
  }

  /// The number of a pool's operations that began before an index of the history.
  func begunCount(in pool: Int, before index: Int) -> Int {
    pools[pool].places.partitioningIndex { lock.steps[$0].start > index }
  }

  /// Whether the token of an acquire may follow the tokens that were issued so far.
  func acceptsToken(of place: Int, in state: LockState) -> Bool {
    guard checksTokens, let token = lock.steps[place].token, let fence = state.fence,
      let greatest = lock.steps[fence].token
    else { return true }
    let owner = lock.steps[place].owner
    return token > greatest
      || token == greatest && lock.steps[fence].owner == owner && locks.mayAcquireAgain(owner, of: lock)
  }
}

// MARK: - Taking effect now

extension LockRules {
  /// Appends the states in which an operation has taken effect now.
  ///
  /// - Parameter isAwaited: Whether other operations are running, for which it matters when the lock was last free.
  func apply(_ place: Int, to state: LockState, isAwaited: Bool, _ results: inout [LockState]) {
    guard acceptsToken(of: place, in: state) else { return }
    let (action, owner) = (lock.steps[place].action, lock.steps[place].owner)
    let holds = holder(in: state) == owner
    func finish(_ next: LockState) {
      results.append(moved(from: state, to: taking(place, in: next), by: place))
    }
    if lock.steps[place].isLate, !holds { return results.append(moved(from: state, to: state, by: place)) }
    if holds, action != .acquire || locks.mayAcquireAgain(owner, of: lock) {
      finish(state)
      // The holder may have lost the lease and got it again. That admits a waiter, or changes the duration.
      guard action != .release, isAwaited || action == .renew && poolsOfOwner[owner].count > 0 else { return }
    }
    if holds, action == .renew, locks.mayAcquireAgain(owner, of: lock) {
      acquireUnknown(for: place, in: state, before: now.index) {
        if $0.granted < state.granted { finish($0) }
      }
    }
    free(state) { next in
      if action == .acquire {
        finish(next)
      } else {
        acquireUnknown(for: place, in: next, before: now.index, finish)
      }
    }
  }

  /// The state after an operation that the state allows.
  private func taking(_ place: Int, in state: LockState) -> LockState {
    var next = state
    let action = lock.steps[place].action
    next.hold = action == .release ? nil : place
    if action != .renew {
      next.granted = action == .acquire && locks.isLease ? lock.steps[place].duration ?? 0 : 0
    }
    if checksTokens, lock.steps[place].token != nil { next.fence = place }
    return next
  }

  private func moved(from state: LockState, to next: LockState, by place: Int, isInserted: Bool = false)
    -> LockState
  {
    guard let orders else { return next }
    var next = next
    next.move = orders.moves.count
    orders.moves.append(
      .init(
        previous: state.move, step: place, spent: next.spent.subtracting(state.spent), isInserted: isInserted)
    )
    return next
  }

  /// Calls `body` with each way in which the lock can be free now.
  private func free(_ state: LockState, _ body: (LockState) -> Void) {
    var free = state
    free.hold = nil
    free.lastFree = now.index
    guard let hold = state.hold else { return body(free) }
    end(hold, in: free, at: now, body)
  }

  /// Calls `body` with each way in which the hold of an acquire or a renewal can be over at some moment.
  private func end(
    _ hold: Int, in state: LockState, at moment: (index: Int, time: Int), _ body: (LockState) -> Void
  ) {
    let (owner, since) = (lock.steps[hold].owner, lock.steps[hold].time)
    if locks.isLease, since + (lock.steps[hold].duration ?? state.granted) <= moment.time {
      return body(state)
    }
    // Of the renewals that are short enough, the longest leaves the shorter renewals for later.
    var hasRenewed = false
    for pool in poolsOfOwner[owner] {
      let action = pools[pool].action
      if action == .release {
        let begun = begunCount(in: pool, before: moment.index)
        if let next = ending(hold, by: pool, among: begun, in: state) { body(next) }
      } else if locks.isLease,
        action == .renew ? !hasRenewed || pools[pool].duration == nil : lock.hasName(owner),
        let duration = pools[pool].duration ?? (action == .renew ? state.granted : nil),
        since + duration <= moment.time
      {
        let begun = pools[pool].places.partitioningIndex { lock.steps[$0].time + duration > moment.time }
        guard let next = ending(hold, by: pool, among: begun, in: state) else { continue }
        if action == .renew { hasRenewed = true }
        body(next)
      }
    }
  }

  /// The state in which one of the first operations of a pool has ended a hold; nil if all of them are spent.
  private func ending(_ hold: Int, by pool: Int, among begun: Int, in state: LockState) -> LockState? {
    guard var next = spending(pool, among: begun, in: state) else { return nil }
    if case let ending = pools[pool].places[begun - 1], ending < hold {
      next.delayedCount += 1
      next.firstDelayed = next.firstDelayed ?? .init(hold: hold, ending: ending)
    }
    return next
  }

  /// Calls `body` with each way in which the owner of a release or a renewal got the lock with an unknown outcome.
  private func acquireUnknown(
    for place: Int, in state: LockState, before index: Int, _ body: (LockState) -> Void
  ) {
    for pool in poolsOfOwner[lock.steps[place].owner] where pools[pool].action == .acquire {
      guard var next = spending(pool, among: begunCount(in: pool, before: index), in: state) else { continue }
      next.granted = pools[pool].duration ?? 0
      body(next)
      // The duration does not matter to a release, so it takes the longest.
      if lock.steps[place].action == .release { return }
    }
  }

  private func spending(_ pool: Int, among begun: Int, in state: LockState) -> LockState? {
    guard state.spent.count(where: { $0 == pool }) + pools[pool].usedCount < begun else { return nil }
    var next = state
    next.spent.insertSorted(pool)
    return next
  }
}

// MARK: - Taking effect earlier

extension LockRules {
  /// Appends the states in which an operation took effect when the lock was last free, and left it free again.
  ///
  /// A waiting acquire may have got the lock long before its reply, and lost it to an expiry or to a release with an
  /// unknown outcome. Such a hold changes nothing for other operations, so it can be inserted afterward. Trying it in
  /// advance would need a state for every subset of the waiters.
  func insert(_ place: Int, into state: LockState, _ results: inout [LockState]) {
    guard state.hold != nil, state.lastFree > lock.steps[place].start else { return }
    let step = lock.steps[place]
    let holds = holder(in: state) == step.owner
    guard !checksTokens || step.token == nil, !holds || step.action == .acquire || step.isLate else { return }
    let moment = (index: state.lastFree, time: time(of: state.lastFree))
    func finish(_ inserted: LockState) {
      var next = inserted
      next.granted = state.granted
      results.append(moved(from: state, to: next, by: place, isInserted: true))
    }
    switch step.action {
    case .acquire:
      var held = state
      held.granted = step.duration ?? 0
      end(place, in: held, at: moment, finish)
    case .release where step.isLate: if holds { finish(state) }
    case .release: acquireUnknown(for: place, in: state, before: moment.index, finish)
    case .renew:
      acquireUnknown(for: place, in: state, before: moment.index) { end(place, in: $0, at: moment, finish) }
    }
  }
}
