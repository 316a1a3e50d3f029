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
  private var lockLoopCount = 0
  package var lockStopCount = 0
  /// The real CPU time of the process after the first few stops at locks, in nanoseconds.
  package var lockStartTime: Int64?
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

  /// Counts the end of the lock countdown. Returns how long the thread sleeps: as long as the locks take on Linux, and after
  /// 20 million locks ever longer, so that a run with an endless loop finishes.
  package mutating func countLockLoop() -> Duration {
    lockLoopCount += 1
    let level = max(1, lockLoopCount / 64 - 15)
    return .microseconds(min(200_000, 500 * level * level))
  }
}
