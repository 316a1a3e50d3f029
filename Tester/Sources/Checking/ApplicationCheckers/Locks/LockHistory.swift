import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// The operations on locks that did not fail, by lock.
struct LockHistory {
  enum Action: String { case acquire, release, renew }

  struct Step {
    /// The operation, and ``Call/end``.
    let start, end: Int
    /// The time of the invocation, in nanoseconds.
    let time: Int
    let action: Action
    /// An index of the lock's ``Lock/owners``.
    let owner: Int
    let token: Int128?
    /// The duration of a lease in nanoseconds; nil for a renewal that has the duration of its acquire.
    var duration: Int?
    /// Until when the hold lasts at least after an acquire or a renewal, in any order of the operations.
    var deadline = Int.max
    /// Whether it is a release that ended after the owner's lease may have ended. It may then have had no effect.
    var isLate = false

    var isCertain: Bool { end != .max }
  }

  enum Owner: Hashable {
    /// The number of a name that the operations give.
    case named(Int)
    case client(Int)
  }

  struct Lock {
    /// "lock a" or "the lock".
    let name: String
    let isNamed: Bool
    /// In the order of the invocations.
    var steps: [Step] = []
    var owners: [Owner] = []

    /// Whether the operations name the owner, so that any client can act for it.
    func hasName(_ owner: Int) -> Bool { if case .named = owners[owner] { true } else { false } }
  }

  private struct Claim: Hashable {
    let lock: Int
    let owner: Owner
  }

  /// About 31 years, in nanoseconds.
  static let longestLease = 1_000_000_000_000_000_000

  let calls: Calls
  let isLease: Bool
  private(set) var locks: [Lock] = []
  private(set) var unusedFields = UnusedLockFields()
  private var ownerNames = Names()

  /// - Parameter duration: The duration of a lease whose operations have none, in nanoseconds.
  init(_ history: History, isLease: Bool, duration: Int?) throws(MalformedHistory) {
    calls = Calls(history, isLease ? .lease : .mutex)
    self.isLease = isLease
    var lockNames = Names()
    var owners: [Claim: Int] = [:]
    try calls.each { (call) throws(MalformedHistory) in
      guard let action = Action(rawValue: call.function) else { return }
      let value = try LockValue(call, isAcquire: action == .acquire)
      unusedFields.add(value, of: call, isLease: isLease)
      let lock = lockNames.number(of: value.lock ?? "")
      if lock == locks.count {
        let isNamed = value.lock?.isEmpty == false
        locks.append(Lock(name: isNamed ? "lock \(lockNames[lock])" : "the lock", isNamed: isNamed))
      }
      let claim = Claim(
        lock: lock, owner: value.owner.map { .named(ownerNames.number(of: $0)) } ?? .client(call.client))
      let owner = owners[claim] ?? locks[lock].owners.count
      if owner == locks[lock].owners.count {
        owners[claim] = owner
        locks[lock].owners.append(claim.owner)
      }
      guard call.outcome != .fail else { return }
      locks[lock].steps.append(
        Step(
          start: call.start, end: call.end, time: call.span.start.nanoseconds, action: action, owner: owner,
          token: call.outcome == .ok ? value.token : nil, duration: value.duration))
    }
    try checkNames()
    for lock in locks.indices where isLease {
      try setDurations(ofLock: lock, default: duration)
      locks[lock].setDeadlines(defaultDuration: duration ?? 0)
      locks[lock].markLateReleases(in: history)
    }
  }

  /// Rejects a history in which a release cannot be matched with its acquire, as only one of them names lock or owner.
  private func checkNames() throws(MalformedHistory) {
    for part in ["lock", "owner"] {
      // The first successful acquire and the first other operation, without the part and with it.
      var acquires: [Int?] = [nil, nil]
      var others: [Int?] = [nil, nil]
      for lock in locks {
        let isOfLock = part == "lock"
        for step in lock.steps where step.isCertain || step.action != .acquire {
          let side = (isOfLock ? lock.isNamed : lock.hasName(step.owner)) ? 1 : 0
          if step.action == .acquire {
            acquires[side] = acquires[side] ?? step.start
          } else {
            others[side] = others[side] ?? step.start
          }
        }
      }
      let side = acquires[1] == nil ? 0 : 1
      guard let acquire = acquires[side], acquires[1 - side] == nil, let odd = others[1 - side] else {
        continue
      }
      let (with, without) = side == 1 ? (acquire, odd) : (odd, acquire)
      throw MalformedHistory(
        "the \(calls[with].sentence) specifies the \(part), but the \(calls[without].sentence) does not. "
          + "Specify the \(part) in both operations or in neither.", entry: without)
    }
  }

  private mutating func setDurations(ofLock lock: Int, default duration: Int?) throws(MalformedHistory) {
    for place in locks[lock].steps.indices {
      let step = locks[lock].steps[place]
      guard step.action == .acquire, step.duration == nil else { continue }
      guard duration != nil || !step.isCertain else {
        let call = calls[step.start]
        throw MalformedHistory(
          call, has: call.argument,
          expected: #"a lease duration, as {"duration": SECONDS} in the value or with --lease-duration"#)
      }
      locks[lock].steps[place].duration = duration
    }
  }

  /// Whether the owner may acquire what it holds, and may get its last token again.
  func mayAcquireAgain(_ owner: Int, of lock: Lock) -> Bool { isLease && lock.hasName(owner) }

  /// "owner a" or "process 3".
  func name(ofOwner owner: Int, of lock: Lock) -> String {
    switch lock.owners[owner] {
    case .named(let name): "owner \(ownerNames[name])"
    case .client(let client): calls.history.name(ofClient: client)
    }
  }
}
