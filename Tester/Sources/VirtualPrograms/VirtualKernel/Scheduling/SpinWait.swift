/// What a thread has done since its last system call, while it may have waited in a loop for another thread.
package struct SpinWait {
  /// The number of times that a spinning thread only yields, if other threads are runnable.
  private static let yieldLimit = 4

  /// The number of instructions in the cycle at which the thread's last turn ended.
  package var cycleLength: Int32?
  /// The number of consecutive turns that ended in that cycle.
  package private(set) var count = 0
  /// The same for all of the thread's cycles.
  package private(set) var totalCount: UInt32 = 0
  package var lockLoop = LockLoop()
  package var wasPreempted = false

  init(totalCount: UInt32 = 0) { self.totalCount = totalCount }

  /// Notes that the thread has made progress.
  package mutating func reset() { self = SpinWait(totalCount: totalCount) }

  /// Counts a turn that ends in a cycle. Returns how long the thread sleeps, or nil if it yields.
  ///
  /// A thread that has waited for 10 ms sleeps for 2 ms, and after 5 s for 130 ms. One that spins again and again
  /// sleeps longer too, because finding a cycle takes milliseconds of real time.
  package mutating func countCycle(of length: Int32, canYield: Bool) -> Duration? {
    cycleLength = length
    count += 1
    totalCount &+= 1
    let level = max(count, Int(totalCount / 8))
    return canYield && count <= Self.yieldLimit ? nil : .microseconds(min(500_000, 10 * level * level))
  }
}
