import EddyHistory
import EddyServices
import EddyTiming
import TesterSupport
import Testing

@Suite(.threaded) struct ServiceLifecycleTests {
  private static let pass = HealthCheckResult(ending: .exited(code: 0), lastLine: nil)
  private static let failure = HealthCheckResult(ending: .exited(code: 1), lastLine: nil)

  /// A service that has started at time 0, and whose health is awaited.
  private func running(_ policy: RestartPolicy = .no, check: ((inout HealthCheck) -> Void)? = nil)
    -> ServiceLifecycle
  {
    var service = ServiceDefinition(name: "db", program: ServiceProgram(["program"]))
    service.restart = policy
    if let check {
      var health = HealthCheck(["check"])
      check(&health)
      service.healthCheck = health
    }
    var state = ServiceLifecycle(service, isActive: true)
    expectEqual(state.handle(.start, at: .zero), [.endpoint(.attached), .host(.start)])
    _ = state.handle(.started, at: .zero)
    _ = state.handle(.checkHealth(.verdict, since: .zero), at: .zero)
    return state
  }

  private func second(_ seconds: Int) -> Instant { .zero + .seconds(seconds) }

  /// The delays in milliseconds after exits with a code and these uptimes in seconds; nil where there is no restart.
  private func delays(
    _ policy: RestartPolicy, code: Int = 1, uptimes: [Int], restart: ServiceLifecycle.Event = .deadline
  ) -> [Int?] {
    var state = running(policy)
    return uptimes.map { uptime in
      let now = state.lastStart + .seconds(uptime)
      _ = state.handle(.exited(code: code, isExcused: false), at: now)
      guard let due = state.nextDeadline else { return nil }
      _ = state.handle(restart, at: due)
      _ = state.handle(.started, at: due)
      return (due - now).nanoseconds / 1_000_000
    }
  }

  @Test func `the delay doubles up to a minute, and starts over after ten seconds of uptime`() {
    expectEqual(delays(.always, uptimes: [0, 0, 9, 10, 0]), [100, 200, 400, 100, 200])
    expectEqual(delays(.always, uptimes: Array(repeating: 0, count: 12)).suffix(3), [51_200, 60_000, 60_000])
  }

  @Test func `the policy decides which exits are followed by a restart`() {
    expectEqual(delays(.no, uptimes: [0]), [nil])
    expectEqual(delays(.onFailure(limit: 2), uptimes: [0, 20, 0]), [100, 100, nil])
    expectEqual(delays(.onFailure(limit: nil), code: 0, uptimes: [0]), [nil])
    expectEqual(delays(.always, code: 0, uptimes: [0]), [100])
  }

  @Test func aManualStartResetsTheLimitAndTheDelay() {
    expectEqual(delays(.onFailure(limit: 2), uptimes: [0, 0, 0], restart: .start), [100, 100, 100])
  }

  @Test func failuresCountOnlyAfterTheStartPeriod() throws {
    var state = running {
      ($0.interval, $0.retries) = (.seconds(10), 2)
      ($0.startPeriod, $0.startInterval) = (.seconds(3), .seconds(1))
    }
    var checks: [Instant] = []
    while let time = state.nextDeadline {
      try requireEqual(state.handle(.deadline, at: time), [.check(["check"])])
      checks.append(time)
      _ = state.handle(.checked(Self.failure), at: time)
    }
    expectEqual(checks, [1, 2, 3, 13].map(second))
    expectEqual(state.health.isHealthy(since: .zero), false)
  }

  @Test func aCheckThatTakesTooLongIsKilledAndFails() {
    var state = running { ($0.interval, $0.timeout, $0.retries) = (.seconds(1), .seconds(3), 1) }
    _ = state.handle(.deadline, at: second(1))
    expectEqual(state.handle(.deadline, at: second(4)), [.killCheck])
    _ = state.handle(.checked(Self.pass), at: second(4))
    expectEqual(state.health.isHealthy(since: .zero), false)
  }

  @Test func aPauseFailsNoCheckAndAnOldVerdictDoesNotCount() {
    var state = running { ($0.interval, $0.retries) = (.seconds(1), 1) }
    _ = state.handle(.deadline, at: second(1))
    expectEqual(state.handle(.held(.pausedByFault), at: second(1)), [.killCheck, .host(.pause)])
    expectEqual(state.nextDeadline, nil)
    _ = state.handle(.held([]), at: second(90))
    expectEqual(state.handle(.deadline, at: second(90)), [.check(["check"])])
    _ = state.handle(.checked(Self.pass), at: second(90))
    expectEqual([90, 91].map { state.health.isHealthy(since: second($0)) }, [true, nil])
  }

  @Test func anExitDuringAnIgnoredStopCancelsTheKill() {
    var state = running(.always)
    for event in [
      ServiceLifecycle.Event.stop(timeout: nil), .ignoredStop, .exited(code: 1, isExcused: false),
    ] {
      _ = state.handle(event, at: .zero)
    }
    _ = state.handle(.deadline, at: second(1))
    _ = state.handle(.started, at: second(1))
    expectEqual(state.phase, .running)
    expectEqual(state.nextDeadline, nil)
  }
}
