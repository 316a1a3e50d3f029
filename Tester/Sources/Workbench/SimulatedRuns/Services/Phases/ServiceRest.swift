import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

/// A time in which a suite leaves the services alone. It grows until those that have restarted are healthy.
final class ServiceRest: ProjectPart {
  /// The time that a service's callers get to reconnect and to catch up once it is ready.
  private static let settlingTime = Duration.seconds(15)

  unowned let project: RunningProject
  private var end: Instant
  private let latestEnd: Instant
  private var nextCheck = Instant.zero

  init(until end: Instant, _ project: RunningProject) {
    self.project = project
    self.end = end
    latestEnd = end + project.patience
  }

  private var unreadyServices: [Int] {
    states.indices.filter { (node: Int) -> Bool in
      let state: ServiceLifecycle = states[node]
      // Its restart policy repeats it after each success.
      let isPeriodicJob: Bool = state.restarts.count > 0 && state.restarts.probation == .zero
      guard state.isLive, !isPeriodicJob else { return false }
      guard state.isUp else { return true }
      return project.hasRestarted(node) && state.health.isHealthy(since: state.lastStart) != true
        && project.health.checkedServices.contains(node)
    }
  }

  /// Returns when it is next due; nil if the rest is over.
  func advance() -> Instant? {
    let unready: [Int] = unreadyServices
    if !unready.isEmpty { end = min(max(end, now + Self.settlingTime), latestEnd) }
    if now >= end { return nil }
    // A health check's own interval may be minutes.
    if !unready.isEmpty, now >= nextCheck {
      nextCheck = now + RunningProject.startTime
      for node in unready where states[node].isUp {
        project.send(.checkHealth(.healthy, since: now), to: node)
      }
    }
    return unready.isEmpty ? end : min(end, nextCheck)
  }

  /// Records the failures of the services that have not come back in time. Returns whether there are any.
  func failUnreadyServices() -> Bool {
    let unready: [Int] = unreadyServices
    let unhealthy: [Int] = unready.filter { states[$0].isUp && states[$0].health.hasEverPassed }
    for node in unhealthy {
      let cause: String = states[node].health.lastResult.recordedCause
      let failure: CommandRun = project.record(of: node, .unhealthy(cause))
      run.testRecord.endedServices.append(failure)
      project.hangs.noteWaits(of: failure.node, isStuck: true)
    }
    project.crashLoops.giveLastChance(to: unready)
    return !project.crashLoops.recordFailures().isEmpty || !unhealthy.isEmpty
  }
}
