import EddyServices
import EddyTiming
import TestThreads
import Testing

@Suite(.threaded) struct ServiceStartupTests {
  private func service(
    _ name: String, check: ((inout HealthCheck) -> Void)? = nil,
    after dependencies: ServiceDefinition.Dependency...
  ) -> ServiceDefinition {
    var service = ServiceDefinition(name: name, program: ServiceProgram(["program"]))
    service.dependencies = dependencies
    if let check {
      var health = HealthCheck(["check"])
      check(&health)
      service.healthCheck = health
    }
    return service
  }

  private func second(_ seconds: Int) -> Instant { .zero + .seconds(seconds) }

  @Test func eachConditionHoldsItsServiceBack() {
    var startup = ServiceStartup([
      service("late", after: .init(on: "job", .completedSuccessfully), .init(on: "database", .healthy)),
      service("job", after: .init(on: "database", .started)),
      service("database", check: { $0.interval = .seconds(2) }),
    ])
    #expect(startup.advance(to: .zero) == [.start(service: 2), .start(service: 1)])
    #expect(startup.waiting?.dependency.service == "job")
    startup.noteCompletion(of: 1)
    #expect(startup.advance(to: second(1)) == [])
    #expect(startup.nextDeadline == second(2))
    #expect(startup.advance(to: second(2)) == [.check(service: 2)])
    startup.noteCheck(of: 2, hasPassed: true, at: second(2))
    #expect(!startup.isSettled)
    #expect(startup.advance(to: second(2)) == [.start(service: 0)])
    #expect(startup.isSettled && !startup.isUnhealthy(0))
  }

  @Test func failuresCountOnlyAfterTheStartPeriod() throws {
    var startup = ServiceStartup([
      service("server") {
        ($0.interval, $0.retries, $0.startPeriod, $0.startInterval) = (
          .seconds(10), 2, .seconds(3), .seconds(1)
        )
      }
    ])
    _ = startup.advance(to: .zero)
    var checks: [Instant] = []
    while let time = startup.nextDeadline {
      try #require(startup.advance(to: time) == [.check(service: 0)])
      checks.append(time)
      startup.noteCheck(of: 0, hasPassed: false, at: time)
    }
    #expect(checks == [1, 2, 3, 13].map(second))
    #expect(startup.isUnhealthy(0))
  }

  @Test func aCheckThatTakesTooLongIsKilledAndFails() {
    var startup = ServiceStartup([
      service("server") { ($0.interval, $0.timeout, $0.retries) = (.seconds(1), .seconds(3), 1) }
    ])
    _ = startup.advance(to: .zero)
    _ = startup.advance(to: second(1))
    #expect(startup.advance(to: second(4)) == [.killCheck(service: 0)])
    startup.noteCheck(of: 0, hasPassed: true, at: second(4))
    #expect(startup.isUnhealthy(0))
  }
}
