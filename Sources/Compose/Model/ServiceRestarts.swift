package import EddyTiming

/// The `restart` key of a service.
package enum RestartPolicy: Sendable, Equatable {
  case no, always
  /// Restarts after a nonzero exit code, at most `limit` times.
  case onFailure(limit: Int?)
}

/// Decides whether and when services restart after they exit, as the Docker engine does.
package struct ServiceRestarts {
  /// Docker's delays: the delay doubles with each exit, and starts over once a service has been up for ``resetTime``.
  private static let firstDelay = Duration.milliseconds(100)
  private static let longestDelay = Duration.seconds(60)
  private static let resetTime = Duration.seconds(10)
  /// A service that exits with code 0 after this time has done its work, and is not in a crash loop.
  private static let shortestWork = Duration.seconds(1)

  private struct State {
    var count = 0
    var delay = Duration.zero
    /// When the next restart is due; nil if none is pending.
    var due: Instant?
    /// How long the service must stay up to show that it can.
    var probation = Duration.zero
  }

  private let policies: [RestartPolicy]
  private var states: [State]

  package init(_ policies: [RestartPolicy]) {
    self.policies = policies
    states = policies.map { _ in State() }
  }

  package func count(of service: Int) -> Int { states[service].count }
  package func dueTime(of service: Int) -> Instant? { states[service].due }

  /// How long a service must stay up after its latest start: longer than it has ever lasted before a failure.
  package func probation(of service: Int) -> Duration { states[service].probation }

  /// Schedules a restart if the service's policy asks for one. Returns whether it does.
  package mutating func noteExit(of service: Int, code: Int, after uptime: Duration, at now: Instant) -> Bool
  {
    switch policies[service] {
    case .no: return false
    case .onFailure(let limit): guard code != 0, states[service].count < limit ?? .max else { return false }
    case .always: break
    }
    var state = states[service]
    state.count += 1
    state.delay =
      uptime >= Self.resetTime
      ? Self.firstDelay : min(max(state.delay * 2, Self.firstDelay), Self.longestDelay)
    state.due = now + state.delay
    let hasWorked = code == 0 && uptime >= Self.shortestWork
    state.probation = hasWorked ? .zero : max(Self.resetTime, uptime + uptime / 4, state.probation)
    states[service] = state
    return true
  }

  /// The service has been told to start, by its policy or at the end of a fault.
  package mutating func noteStart(of service: Int) { states[service].due = nil }
}
