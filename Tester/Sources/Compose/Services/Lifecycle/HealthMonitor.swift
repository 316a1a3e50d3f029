package import EddyHistory
package import EddyTiming

/// Schedules the health checks of a service, and dates their verdict.
///
/// Docker checks all the time. Each check costs the start of a program, so Eddy checks only while someone waits for a verdict.
package struct HealthMonitor {
  package enum Goal {
    /// One passed check, or `retries` failed ones, at Docker's intervals.
    case verdict
    /// One passed check. The first runs at once, and the intervals grow with the time.
    case healthy
  }

  /// Nil while nobody waits.
  private(set) var goal: Goal?
  package private(set) var lastResult = HealthCheckResult.timedOut
  package private(set) var hasEverPassed: Bool = false
  /// Nil if there has been none since the service started.
  private var verdict: (isHealthy: Bool, time: Instant)?
  private var check: HealthCheck?
  private var serviceStart = Instant.zero
  private var lastRequest = Instant.zero
  private var failures: Int = 0
  private var nextCheck = Instant.zero
  /// When the running check times out; nil if none runs.
  private var timeout: Instant?

  var nextDeadline: Instant? { timeout ?? (goal == nil || check == nil ? nil : max(nextCheck, lastRequest)) }

  /// Nil if there is no verdict from that time or later.
  package func isHealthy(since time: Instant) -> Bool? {
    verdict.flatMap { $0.time >= time ? $0.isHealthy : nil }
  }

  /// Asks for a verdict from `time` or later. To repeat a request changes nothing.
  mutating func request(_ wanted: Goal, since time: Instant) {
    if let isHealthy = isHealthy(since: time), isHealthy || wanted == .verdict { return }
    guard goal == nil || time > lastRequest || goal == .verdict && wanted == .healthy else { return }
    if goal == nil { failures = 0 }
    if goal != .healthy { goal = wanted }
    lastRequest = time
    let start: Instant = max(time, serviceStart)
    nextCheck = min(nextCheck, wanted == .healthy ? start : start + interval(at: start))
  }

  mutating func cancelRequests() { goal = nil }

  mutating func noteStart(with check: HealthCheck?, at now: Instant) {
    (self.check, serviceStart) = (check, now)
    (verdict, failures) = (nil, 0)
    nextCheck = goal == .healthy ? now : now + interval(at: now)
  }

  /// Forgets the running check. Returns whether there was one.
  mutating func abandonCheck() -> Bool { timeout.take() != nil }

  mutating func advance(to now: Instant) -> [ServiceLifecycle.Order] {
    guard let check, let due = nextDeadline, due <= now else { return [] }
    if timeout != nil {
      note(.timedOut, at: now)
      return [.killCheck]
    }
    timeout = now + check.timeout
    return [.check(check.arguments)]
  }

  mutating func note(_ result: HealthCheckResult, at now: Instant) {
    guard abandonCheck(), let check else { return }
    lastResult = result
    if result.ending == .exited(code: 0) {
      hasEverPassed = true
      (verdict, goal) = ((true, now), nil)
      return
    }
    let backoff: Duration = goal == .healthy ? (now - max(lastRequest, serviceStart)) / 4 : .zero
    nextCheck = now + max(interval(at: now), backoff)
    if !isInStartPeriod(at: now) { failures += 1 }
    guard failures >= max(1, check.retries) else { return }
    (verdict, failures) = ((false, now), 0)
    if goal == .verdict { goal = nil }
  }

  private func interval(at now: Instant) -> Duration {
    max((isInStartPeriod(at: now) ? check?.startInterval : check?.interval) ?? .zero, .milliseconds(1))
  }

  /// The first passed check ends the start period.
  private func isInStartPeriod(at now: Instant) -> Bool {
    verdict == nil && now < serviceStart + (check?.startPeriod ?? .zero)
  }
}

/// How a health check ended, and its last line of output.
package struct HealthCheckResult {
  let ending: CommandRun.Ending
  package let lastLine: String?

  package init(ending: CommandRun.Ending, lastLine: String?) {
    (self.ending, self.lastLine) = (ending, lastLine)
  }

  static var timedOut: HealthCheckResult { HealthCheckResult(ending: .killed, lastLine: nil) }

  /// Such as `exited with code 1`.
  package var summary: String { ending == .killed ? "timed out" : ending.inWords }

  /// A sentence without its full stop.
  package var sentence: String {
    "Its last health check \(summary)" + (lastLine.map { " and printed `\($0)`" } ?? "")
  }

  /// The ending without its exit code, as the subject of a warning.
  package var kind: String {
    if case .exited = ending { return "exited" }
    return summary
  }

  /// The text for the run's record. It is part of the run's digest, so its wording must not change.
  package var recordedCause: String {
    let output: String = lastLine.map { ": \($0)" } ?? ""
    if case .exited(let code) = ending { return "ended with exit code \(code)\(output)" }
    return (ending == .killed ? "took too long" : ending.inWords) + output
  }
}
