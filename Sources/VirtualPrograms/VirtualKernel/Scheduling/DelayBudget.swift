package import EddyTiming

/// Limits the thread delays of a node: their cost in real time, and their sum in virtual time.
///
/// Both have an allowance that is enough for a short test. After that, the work on breakpoints is a fraction of the work on
/// the program's system calls, and the delays are a fraction of the elapsed time.
package struct DelayBudget {
  /// The raw values are rough multiples of the cost of an intercepted call.
  package enum Work: Int {
    case step = 1
    case hit = 4
    /// Finding a thread that spins, perhaps on a lock of a delayed thread.
    case spinProbe = 256
  }

  private static let workAllowance: Int = 4_096
  private static let callsPerCredit: Int = 16
  private static let creditPerProcess: Int = 64

  /// Computation takes no virtual time, so the shortest delay already lets all other threads run until they block. The
  /// longest, about a time slice of Linux, also lets timers and messages overtake the thread.
  private static let exponents: Range<Int> = 10..<22
  private static let timeAllowance: Duration = .milliseconds(5)
  private static let timePerDelay: Int = 20

  private var credit: Int = workAllowance
  package private(set) var callCount: Int = 0
  private var lastEnd: Instant = .zero
  private var repaidAt: Instant = .zero

  package init() {}

  package var hasCredit: Bool { credit > 0 }

  /// Whether a new breakpoint would leave enough to explore the code behind it.
  package var mayArm: Bool { credit > 64 }

  /// Whether there is enough for a short process. Otherwise each of many would spend its share before it got anywhere.
  package var mayStartProcess: Bool { credit > 512 }

  /// Whether work that is less likely to find a race may go on.
  package var hasSpareCredit: Bool { credit > Self.workAllowance / 2 }

  package mutating func spend(on work: Work) {
    credit = max(-Work.spinProbe.rawValue, credit - work.rawValue)
  }

  /// - Parameter isNewProgram: Whether it is the first process of its executable, which gets a whole allowance.
  package mutating func countProcess(isNewProgram: Bool) {
    credit = isNewProgram ? Self.workAllowance : min(Self.workAllowance, credit + Self.creditPerProcess)
  }

  package mutating func countCall() {
    callCount += 1
    if callCount.isMultiple(of: Self.callsPerCredit) { credit = min(Self.workAllowance, credit + 1) }
  }

  /// Returns 1 µs to 4 ms, evenly on a logarithmic scale. Beyond the allowance, it returns a thousandth of that.
  ///
  /// - Parameters:
  ///   - scale: A random number that chooses the power of two.
  ///   - jitter: A random number that chooses the rest.
  package mutating func takeDelay(scale: UInt64, jitter: UInt64, at now: Instant) -> Duration {
    let low: Int = 1 << (Self.exponents.lowerBound + Int(scale % UInt64(Self.exponents.count)))
    let delay: Duration = .nanoseconds(low + Int(jitter % UInt64(low)))
    // Delays that overlap count once.
    let added: Duration = max(.zero, now + delay - max(now, lastEnd))
    let end: Instant = max(repaidAt, now) + added * Self.timePerDelay
    guard end - now <= Self.timeAllowance * Self.timePerDelay else {
      return .nanoseconds(delay.nanoseconds / 1_000)
    }
    repaidAt = end
    lastEnd = max(lastEnd, now + delay)
    return delay
  }
}
