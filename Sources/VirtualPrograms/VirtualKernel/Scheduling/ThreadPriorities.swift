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
  /// The number of stops until the next demotion.
  private var gap: Int
  private var lowest = 0

  init(seed: UInt64) {
    random = SeededGenerator(seed: seed)
    longestGap = 1 << (3 + random.below(10))
    gap = 1 + random.below(longestGap)
  }

  /// Gives a new thread a random priority.
  mutating func assign(to thread: VirtualThread) {
    if thread.priority == nil { thread.priority = 1 + random.below(1 << 32) }
  }

  /// Counts a stop of the running thread, and demotes the thread at the end of the gap.
  mutating func countStop(of thread: VirtualThread) {
    gap -= 1
    guard gap == 0 else { return }
    gap = 1 + random.below(longestGap)
    demote(thread)
  }

  /// Gives a thread the lowest priority.
  mutating func demote(_ thread: VirtualThread) {
    lowest -= 1
    thread.priority = lowest
  }
}
