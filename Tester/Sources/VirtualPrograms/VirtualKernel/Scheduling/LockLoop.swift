import EddyTiming

/// Decides how much virtual time passes while a thread takes locks without making a system call.
///
/// The loop is counted in rounds of about 18,000 locks, each of which takes about as long as on Linux. So waiting in such a
/// loop would take as much real time as virtual time. To avoid that, rounds get longer while the process provably makes no
/// progress, and after a billion locks.
package struct LockLoop {
  private static let roundTime: Duration = .microseconds(500)
  private static let longestRound: Duration = .milliseconds(200)
  private static let roundLimit: Int = 55_000
  /// The most states in a check for progress. The rounds of a loop with several locks end at different ones.
  private static let stateLimit: Int = 8

  private var rounds: Int = 0
  private var nextCheck: Int = 1_024
  private var states: [Int] = []
  private var isWaiting: Bool = false
  private var elapsed: Duration = .zero
  package var stopCount: Int = 0
  /// The real CPU time of the process, in nanoseconds, from which the time until a preemption counts.
  package var startTime: Int?

  /// Whether the loop is slower than on Linux, although it may be a computation.
  package var isSlowedDown: Bool { rounds > Self.roundLimit && !isWaiting }

  /// Returns how long the thread sleeps. Nil during a check for progress, because other threads would change the state.
  ///
  /// - Parameter state: Returns a hash of the registers and the memory, or nil if there is none.
  package mutating func endRound(state: () -> Int?) -> Duration? {
    if rounds == nextCheck {
      let current: Int? = state()
      isWaiting = states.contains { $0 == current }
      if let current, !isWaiting, states.count + 1 < Self.stateLimit {
        states.append(current)
        return nil
      }
      states = []
      nextCheck += isWaiting ? 16 : rounds
    }
    rounds += 1
    let pause: Duration = isWaiting || isSlowedDown ? min(Self.longestRound, elapsed / 32) : Self.roundTime
    elapsed += pause
    return pause
  }
}
