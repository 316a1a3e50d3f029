package import EddyTiming

/// Makes a thread pay for a flood of log lines in virtual time. Otherwise a loop that logs while it waits would write
/// millions of them.
package struct LogBudget {
  /// The nanoseconds that a line takes, and each of its bytes.
  private static let cost: (line: Int, byte: Int) = (10_000, 20)
  /// With ``shortestDelay``, about 3,000 short lines are free, so that ordinary logging leaves the schedule as it is.
  private static let allowance: Duration = .milliseconds(20)
  /// The thread may sleep with Python's GIL. Another one asks for that only after it has waited for 5 ms.
  private static let shortestDelay: Duration = .milliseconds(12)

  private var bookedUntil: Instant = .zero

  package mutating func charge(lines: Int, bytes: Int, at now: Instant) {
    bookedUntil = max(bookedUntil, now) + .nanoseconds(lines * Self.cost.line + bytes * Self.cost.byte)
  }

  /// How long the thread must sleep before its next call.
  package func delay(at now: Instant) -> Duration? {
    let debt: Duration = bookedUntil - now - Self.allowance
    return debt > Self.shortestDelay ? debt : nil
  }
}
