/// The `restart` key of a service.
package enum RestartPolicy: Sendable, Equatable {
  case no, always
  /// Restarts after a nonzero exit code, at most `limit` times.
  case onFailure(limit: Int?)
}

/// Decides whether and when a service restarts after it exits, as the Docker engine does.
package struct RestartBackoff {
  /// Docker's delays: the delay doubles with each exit, and starts over once a service has been up for ``resetTime``.
  private static let firstDelay = Duration.milliseconds(100)
  private static let longestDelay = Duration.seconds(60)
  private static let resetTime = Duration.seconds(10)
  /// A service that exits with code 0 after this time has done its work, and is not in a crash loop.
  private static let shortestWork = Duration.seconds(1)

  /// The restarts of the whole run.
  package private(set) var count: Int = 0
  /// How long the service must stay up after its latest start: longer than it has ever lasted before a failure.
  package private(set) var probation = Duration.zero
  /// The restarts that count toward the policy's limit.
  private var attempts: Int = 0
  private var delay = Duration.zero

  var isAtLongestDelay: Bool { delay == Self.longestDelay }

  /// The delay before the restart that follows an exit; nil if none does.
  ///
  /// - Parameter isExcused: Restarts the service whatever its policy is.
  mutating func noteExit(code: Int, after uptime: Duration, policy: RestartPolicy, isExcused: Bool)
    -> Duration?
  {
    if !isExcused {
      switch policy {
      case .no: return nil
      case .onFailure(let limit): guard code != 0, attempts < limit ?? .max else { return nil }
      case .always: break
      }
      attempts += 1
    }
    count += 1
    delay =
      uptime >= Self.resetTime ? Self.firstDelay : min(max(delay * 2, Self.firstDelay), Self.longestDelay)
    let hasWorked: Bool = code == 0 && uptime >= Self.shortestWork
    probation = hasWorked ? .zero : max(Self.resetTime, uptime + uptime / 4, probation)
    return delay
  }

  /// `docker start` resets the limit and the delay.
  mutating func reset() { (attempts, delay) = (0, .zero) }
}
