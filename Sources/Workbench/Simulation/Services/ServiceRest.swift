import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

/// A time in which a suite leaves the services alone. It grows until those that have restarted are healthy.
final class ServiceRest {
  /// The time that a service's callers get to reconnect and to catch up once it is ready.
  private static let settlingTime = Duration.seconds(15)

  private unowned let driver: ServiceDriver
  private var end: Instant
  private let latestEnd: Instant
  private var nextCheck = Instant.zero

  init(until end: Instant, _ driver: ServiceDriver) {
    self.driver = driver
    self.end = end
    latestEnd = end + driver.patience
  }

  private var unreadyServices: [Int] {
    driver.states.indices.filter { (node: Int) -> Bool in
      let state: ServiceLifecycle = driver.states[node]
      // Its restart policy repeats it after each success.
      let isPeriodicJob: Bool = state.restarts.count > 0 && state.restarts.probation == .zero
      guard state.isLive, !isPeriodicJob else { return false }
      guard state.isUp else { return true }
      return driver.hasRestarted(node) && state.health.isHealthy(since: state.lastStart) != true
        && driver.checkedServices.contains(node)
    }
  }

  /// Returns whether the rest is over, and otherwise sets the driver's deadline.
  func advance() -> Bool {
    let now: Instant = driver.now
    let unready: [Int] = unreadyServices
    if !unready.isEmpty { end = min(max(end, now + Self.settlingTime), latestEnd) }
    if now >= end { return true }
    // A health check's own interval may be minutes.
    if !unready.isEmpty, now >= nextCheck {
      nextCheck = now + ServiceDriver.startTime
      for node in unready where driver.states[node].isUp {
        driver.send(.checkHealth(.healthy, since: now), to: node)
      }
    }
    driver.deadline = unready.isEmpty ? end : min(end, nextCheck)
    return false
  }

  /// Records the failures of the services that have not come back in time. Returns whether there are any.
  func failUnreadyServices() -> Bool {
    let unready: [Int] = unreadyServices
    let unhealthy: [Int] = unready.filter { driver.states[$0].isUp && driver.states[$0].health.hasEverPassed }
    for node in unhealthy {
      let cause: String = driver.states[node].health.lastResult.recordedCause
      let failure: CommandRun = driver.record(of: node, .unhealthy(cause))
      driver.run.testRecord.endedServices.append(failure)
    }
    driver.lastChance = (start: driver.now, services: unready)
    return !driver.failCrashLoops().isEmpty || !unhealthy.isEmpty
  }
}
