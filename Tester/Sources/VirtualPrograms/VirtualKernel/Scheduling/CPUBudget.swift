package import EddyTiming

/// The cost model: makes the system calls of a busy node take about as much virtual time as they would take on Linux.
///
/// **Design.** Each call books its cost on the node's only CPU. Up to ``allowance``, the bookings may run ahead of virtual
/// time. So an ordinary start or request takes no virtual time, and does not depend on the exact number of its calls. Beyond
/// the allowance, the threads that make calls sleep until virtual time has caught up.
///
/// A traced call takes several times as long as a native call. To let a run with an endless loop finish, a node that never
/// rests is slowed down further: after n seconds, its calls cost n times as much, up to ``maximumSlowdown``.
package struct CPUBudget {
  package static let allowance = Duration.milliseconds(200)
  /// The nanoseconds of what has no row in ``SyscallTraits``.
  package static let threadSwitchCost = 3_000
  /// Includes the thread's end.
  package static let threadCost: Int = 40_000
  package static let forkCost = 200_000
  package static let execCost = 500_000
  /// A spin wait uses up a time slice.
  package static let spinCost = 1_000_000
  package static let maximumSlowdown = 50
  /// The shortest sleep of a busy thread. A node that makes no call for this long has rested.
  private static let tick = Duration.milliseconds(1)

  private var bookedUntil = Instant.zero
  /// When the node last made a call, or when the last sleep of a busy thread ends.
  private var activeUntil = Instant.zero
  /// Since when the node has been over its allowance without resting.
  private var busySince: Instant?

  package init() {}

  /// The factor by which costs are multiplied.
  package func slowdown(at now: Instant) -> Int {
    min(Self.maximumSlowdown, max(1, (now - (busySince ?? now)).nanoseconds / 1_000_000_000))
  }

  package func isBusy(at now: Instant) -> Bool { busySince != nil && now < activeUntil + Self.tick }

  package mutating func charge(_ nanoseconds: Int, at now: Instant) {
    if !isBusy(at: now) { busySince = nil }
    activeUntil = max(activeUntil, now)
    bookedUntil = max(bookedUntil, now) + .nanoseconds(nanoseconds * slowdown(at: now))
  }

  /// How long a thread must sleep before it makes more calls. Nil while the node is within its allowance.
  package mutating func takeDelay(at now: Instant) -> Duration? {
    let debt = bookedUntil - now - Self.allowance
    guard debt > .zero else { return nil }
    let delay = max(debt, Self.tick)
    busySince = busySince ?? now
    activeUntil = max(activeUntil, now + delay)
    return delay
  }
}
