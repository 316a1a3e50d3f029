import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

/// The end of a test: every service passes its health check once more, and those that have restarted stay up.
final class HealthPhase: ProjectPhase {
  unowned let project: RunningProject
  /// The time before which a verdict on a service's health is too old.
  private let start: Instant
  private var deadline: Instant

  private init(_ project: RunningProject) {
    self.project = project
    // A verdict of this instant may be from before the last command.
    start = project.now + .nanoseconds(1)
    deadline = project.now + max(project.patience, RunningProject.startTime)
  }

  static func begin(_ project: RunningProject) -> PhaseStep {
    let failed: [FailureSignature] = project.run.testRecord.commands.flatMap(project.commands.failures(of:))
    guard project.test.knows(failed) else { return .fail }
    project.actions.heal()
    project.enter(.finalChecks)
    return .next(HealthPhase(project))
  }

  func nextDeadline(after last: Instant) -> Instant? {
    let probation: Instant? = project.crashLoops.endOfProbations?.ifLater(than: last)
    return .earliest(deadline, .earliest(endOfRestarts?.ifLater(than: last), probation))
  }

  /// When the last service that was restarted has run long enough to show that it can.
  private var endOfRestarts: Instant? {
    states.indices.filter { project.hasRestarted($0) && states[$0].isUp && states[$0].restarts.count == 0 }
      .map { states[$0].lastStart + RunningProject.startTime }.max()
  }

  func advance() -> PhaseStep {
    let checked: [Int] = project.health.checkedServices
    let unhealthy: [Int] = checked.filter { states[$0].health.isHealthy(since: start) != true }
    for service in unhealthy { project.send(.checkHealth(.healthy, since: start), to: service) }
    let isOver = unhealthy.isEmpty && !project.isAnyStarting && now >= endOfRestarts ?? now
    if !isOver || !project.crashLoops.unstableServices.isEmpty, let next = project.crashLoops.extend(deadline)
    {
      deadline = next
      return .wait
    }
    let looping = project.crashLoops.recordFailures()
    for service in checked where !looping.contains(service) {
      let (name, isHealthy) = (services[service].name, !unhealthy.contains(service))
      let (check, wasHealthy) = (states[service].health.lastResult, states[service].health.hasEverPassed)
      // A service that was never restarted may be unhealthy because the test has finished with it.
      let isAfterFault =
        project.hasRestarted(service) || project.checksOnlyHealth && run.effectiveFaultCount > 0
      let isFailure = !isHealthy && isAfterFault && wasHealthy
      if !isHealthy { project.noteVainWait() }
      if isFailure {
        run.testRecord.endedServices.append(project.record(of: service, .unhealthy(check.recordedCause)))
        project.hangs.noteWaits(of: service, isStuck: true)
      }
      let problem =
        wasHealthy
        ? "was unhealthy for \(project.patience.short) at the end of the test"
        : "never passed its health check"
      let cause = "\(wasHealthy) \(check.kind) \(check.lastLine?.withoutQuantities ?? "")"
      let gap =
        "\(name) \(problem). \(check.sentence). If the service only needs more time, raise --liveness."
      run.evidence.add(
        Evidence.Item(
          .service, name, count: isHealthy ? 1 : 0, need: isHealthy ? .optional : .everyRun,
          gap: isHealthy || isFailure ? nil : gap, cause: cause))
    }
    if looping.isEmpty { addHealthEvidence(checked: checked, live: project.health.liveServices) }
    return .end
  }

  /// Records that the services were healthy after the faults, and which services that does not cover.
  private func addHealthEvidence(checked: [Int], live: [Int]) {
    guard run.effectiveFaultCount > 0, !checked.isEmpty || project.checksOnlyHealth else { return }
    if !checked.isEmpty {
      run.evidence.add(Evidence.Item(.healthAfterFaults, count: live.count, need: .optional))
    }
    guard project.checksOnlyHealth else { return }
    let unchecked = live.filter { !states[$0].hasHealthCheck }.map { services[$0].name }
    if !unchecked.isEmpty {
      let text =
        "without a healthcheck, a service counts as healthy if it keeps running: \(unchecked.enumerated(limit: 6))."
      run.warn(.warning(.noHealthCheck, text, about: unchecked.enumerated(limit: 6)))
    }
    for ended in run.testRecord.endedServices where ended.ending == .exited(code: 0) && ended.end > run.origin
    {
      // A service without a health check may be the workload.
      let service = states[ended.node].service
      let gap =
        "\(service.name) exited with code 0 during the test, so its health after the faults was not checked. If it is meant to "
        + "exit, pass it to --until."
      run.addGap(.service, service.name, need: service.healthCheck == nil ? .optional : .everyRun, gap)
    }
  }
}
