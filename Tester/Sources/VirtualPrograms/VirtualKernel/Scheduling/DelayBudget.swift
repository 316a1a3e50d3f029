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
  /// A throttled container holds a thread back for up to about 128 ms.
  private static let longExponents: Range<Int> = 0..<7
  private static let longestOrdinary: Duration = .milliseconds(1 << longExponents.upperBound)

  /// The sum of some delays, of which those that overlap count once.
  private struct Account {
    let allowance: Duration
    /// The time that must pass for each unit of delay beyond the allowance.
    let timePerDelay: Int
    var lastEnd: Instant = .zero
    var repaidAt: Instant = .zero

    mutating func admit(_ delay: Duration, at now: Instant) -> Bool {
      let added: Duration = max(.zero, now + delay - max(now, lastEnd))
      let end: Instant = max(repaidAt, now) + added * timePerDelay
      guard end - now <= allowance * timePerDelay else { return false }
      (repaidAt, lastEnd) = (end, max(lastEnd, now + delay))
      return true
    }
  }

  private var credit: Int = workAllowance
  package private(set) var callCount: Int = 0
  /// Beyond their allowances, short delays take up a twentieth of the time, and long ones an eighth.
  private var short = Account(allowance: .milliseconds(5), timePerDelay: 20)
  private var long: Account
  private let limit: Duration

  /// - Parameter limit: That of a single delay. It matters here only if it is above the longest ordinary one.
  package init(limit: Duration = .zero) {
    self.limit = max(limit, Self.longestOrdinary)
    long = Account(allowance: self.limit * 3 - Self.longestOrdinary, timePerDelay: 8)
  }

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
    return short.admit(delay, at: now) ? delay : .nanoseconds(delay.nanoseconds / 1_000)
  }

  /// The same for 1 to 128 ms.
  package static func longDelay(scale: UInt64, jitter: UInt64) -> Duration {
    let low: Int = 1_000 << Int(scale % UInt64(longExponents.count))
    return .microseconds(low + Int(jitter % UInt64(low + 1)))
  }

  /// Under a raised limit, lengthens some delays: two thirds of them to the limit, and the others to 128 ms or more.
  ///
  /// - Parameter draw: A random number from 0 to 1.
  package func lengthen(_ delay: Duration, share: Double, draw: Double) -> Duration {
    guard limit > Self.longestOrdinary, draw < share else { return delay }
    return min(limit, Self.longestOrdinary + (limit - Self.longestOrdinary) * (3 * draw / share))
  }

  package mutating func admitLongDelay(_ delay: Duration, at now: Instant) -> Bool {
    long.admit(delay, at: now)
  }
}
