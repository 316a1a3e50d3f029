import EddyWire

/// Probabilistic concurrency testing (PCT): random priorities with rare demotions, so that one thread can be delayed for as
/// long as the other threads keep running.
///
/// A thread runs while no thread with a higher priority is runnable. After a random number of stops, the running thread gets
/// the lowest priority.
struct ThreadPriorities {
  private var random: SeededGenerator
  /// The most stops between two demotions. It is chosen once for each node, because some races need a demotion between two
  /// consecutive calls, and other races need a long time without a demotion.
  private let longestGap: Int
  /// Like ``longestGap``, for the next gap. On half of the nodes it starts small and doubles, because a short test would
  /// otherwise end before its first demotion.
  private var nextLimit: Int
  /// The number of stops until the next demotion.
  private var gap: Int
  private var lowest = 0

  init(seed: UInt64) {
    random = SeededGenerator(seed: seed)
    let startsSmall: Bool = random.chance(0.5)
    longestGap = 1 << ((startsSmall ? 3 : 8) + random.below(5))
    nextLimit = startsSmall ? 8 : longestGap
    gap = 1 + random.below(nextLimit)
  }

  /// Gives a new thread a random priority.
  mutating func assign(to thread: VirtualThread) {
    if thread.priority == nil { thread.priority = 1 + random.below(1 << 32) }
  }

  /// Counts a stop of the running thread, and demotes the thread at the end of the gap.
  mutating func countStop(of thread: VirtualThread) {
    gap -= 1
    guard gap == 0 else { return }
    nextLimit = min(longestGap, 2 * nextLimit)
    gap = 1 + random.below(nextLimit)
    demote(thread)
  }

  /// Gives a thread the lowest priority.
  mutating func demote(_ thread: VirtualThread) {
    lowest -= 1
    thread.priority = lowest
  }
}
