import EddyHistory
import EddyTiming

// What is known about the end of a lease without choosing an order of the operations.

extension LockHistory.Lock {
  /// The operations of one owner that can set the duration of its lease.
  private struct Durations {
    /// The successful acquires, by their places.
    var acquires: [Int] = []
    /// The operations with an unknown outcome. Each began later than the one before it, and is shorter.
    var unknown: [(time: Int, duration: Int)] = []
    /// The same for the acquires among them.
    var shortestUnknownAcquire: [(start: Int, duration: Int)] = []
    /// Whether a renewal with an unknown outcome has no duration.
    var hasPlainRenewal = false
  }

  /// Sets the earliest time at which the lease of each acquire and renewal can end.
  mutating func setDeadlines(defaultDuration: Int) {
    var byOwner = Array(repeating: Durations(), count: owners.count)
    for (place, step) in steps.enumerated() where step.action != .release {
      guard !step.isCertain else {
        if step.action == .acquire { byOwner[step.owner].acquires.append(place) }
        continue
      }
      if step.action == .acquire,
        step.duration ?? 0 < byOwner[step.owner].shortestUnknownAcquire.last?.duration ?? .max
      {
        byOwner[step.owner].shortestUnknownAcquire.append((step.start, step.duration ?? 0))
      }
      if step.action == .renew, step.duration == nil { byOwner[step.owner].hasPlainRenewal = true }
      // An owner without a name cannot acquire the lease that it holds.
      if let duration = step.duration, step.action == .renew || hasName(step.owner),
        duration < byOwner[step.owner].unknown.last?.duration ?? .max
      {
        byOwner[step.owner].unknown.append((step.time, duration))
      }
    }
    for place in steps.indices where steps[place].action != .release {
      let step = steps[place]
      let own = byOwner[step.owner]
      let inherited = shortestAcquire(before: step, own) ?? defaultDuration
      var deadline = step.time + (step.duration ?? (step.action == .renew ? inherited : 0))
      // A renewal with an unknown outcome may return to the duration of the acquire.
      if step.action == .renew, own.hasPlainRenewal { deadline = min(deadline, step.time + inherited) }
      for other in own.unknown { deadline = min(deadline, max(step.time, other.time) + other.duration) }
      steps[place].deadline = deadline
    }
  }

  /// The shortest duration among the acquires that can be the last acquire before a renewal; nil if there is none.
  private func shortestAcquire(before renewal: LockHistory.Step, _ own: Durations) -> Int? {
    guard renewal.action == .renew else { return nil }
    var shortest = own.shortestUnknownAcquire.last { $0.start < renewal.end }?.duration
    // An acquire is out if another acquire lies wholly between it and the renewal.
    var barrier = -1
    let begun = own.acquires[..<own.acquires.partitioningIndex { steps[$0].start > renewal.end }]
    for place in begun.reversed() {
      guard steps[place].end > barrier else { break }
      shortest = min(shortest ?? .max, steps[place].duration ?? 0)
      if steps[place].end < renewal.start { barrier = max(barrier, steps[place].start) }
    }
    return shortest
  }

  mutating func markLateReleases(in history: History) {
    var holds = Array(repeating: [Int](), count: owners.count)
    var firstAcquire = Array(repeating: Int.max, count: owners.count)
    for (place, step) in steps.enumerated() where step.action != .release {
      holds[step.owner].append(place)
      if step.action == .acquire { firstAcquire[step.owner] = min(firstAcquire[step.owner], step.start) }
    }
    for place in steps.indices where steps[place].action == .release && steps[place].isCertain {
      let release = steps[place]
      guard firstAcquire[release.owner] < release.end else { continue }
      let (own, now) = (holds[release.owner], history.outline(of: release.end).time.nanoseconds)
      // Back to the last lease that the owner surely had when the release began.
      for hold in own[..<own.partitioningIndex { steps[$0].start > release.end }].reversed() {
        steps[place].isLate = steps[hold].deadline <= now
        if steps[place].isLate || steps[hold].end < release.start { break }
      }
    }
  }
}
