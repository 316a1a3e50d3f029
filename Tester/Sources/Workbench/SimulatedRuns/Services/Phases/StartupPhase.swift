import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

/// Starts the services, waits for their setup, and runs the `first_` command.
final class StartupPhase: ProjectPhase {
  /// In their order.
  private enum Stage {
    case starting
    /// The services have been up since this instant, and one may still report the end of the setup.
    case awaitingSetup(since: Instant)
    case first
  }

  /// The number of instants after which the search for a report of the setup no longer waits beyond `--init-timeout`.
  private static let setupSearchLimit = 2_000

  unowned let project: RunningProject
  private var stage = Stage.starting
  /// When the stage ends at the latest.
  private var deadline: Instant
  /// The number of instants that the run has had.
  private var instantCount = 0
  private var lastInstant: Instant?

  init(_ project: RunningProject, initTimeout: Duration) {
    self.project = project
    deadline = Instant.zero + max(RunningProject.longestWait, initTimeout)
  }

  func nextDeadline(after last: Instant) -> Instant? {
    guard case .awaitingSetup(let since) = stage else { return deadline }
    return .earliest(deadline, (since + RunningProject.startTime).ifLater(than: last))
  }

  func advance() -> PhaseStep {
    if lastInstant != now { instantCount += 1 }
    lastInstant = now
    return switch stage {
    case .starting: advanceStart()
    case .awaitingSetup(let since): awaitSetup(since: since)
    case .first: awaitFirst()
    }
  }

  private func enter(_ stage: Stage, for duration: Duration) -> PhaseStep {
    project.enter(.test)
    self.stage = stage
    deadline = run.now + duration
    return .again
  }

  var awaited: String? {
    if case .awaitingSetup = stage { return "the services to finish their setup" }
    guard case .starting = stage else { return nil }
    if let service = firstUnchecked { return "\(services[service].name) to become healthy" }
    let jobs = services.setupJobs
    let job: Int? = services.indices.first { states[$0].isUp && jobs.contains(services[$0].name) }
    return job.map { "\(services[$0].name) to exit" }
  }

  private var firstUnchecked: Int? { states.firstIndex { $0.isCheckingHealth && !$0.isReserved } }

  private func advanceStart() -> PhaseStep {
    do {
      try project.deployments.advanceStartup()
    } catch {
      failStartup(at: error.node)
      return .wait
    }
    for node in states.indices { project.send(.checkHealth(.verdict, since: .zero), to: node) }
    project.health.noteUnhealthyServices()
    if !project.setupReporters.isEmpty, !project.isAnyStarting { return beginFirst() }
    if project.isStartupSettled, !project.isAnyStarting {
      guard test.waitsAfterStart, !test.composition.isOneCommand else { return beginFirst() }
      let longest = max(RunningProject.longestWait, options.initTimeout)
      return enter(
        .awaitingSetup(since: now), for: test.awaitsSetup || test.isOnlySetup ? longest : options.initTimeout)
    } else if now >= deadline {
      if project.crashLoops.recordFailures().isEmpty {
        failSlowStart(after: now - .zero)
      } else {
        return .fail
      }
    }
    return .wait
  }

  private func failStartup(at service: Int) {
    guard states[service].isUp else {
      return project.failSetup(of: service, "it ended before it became healthy")
    }
    let reason = "its \(project.health.healthFailure(of: service))"
    let last: String? = states[service].health.lastResult.lastLine
    project.failSetup(of: service, last.map { "\(reason) Its last output:".quoting([$0]) } ?? reason)
  }

  private func failSlowStart(after time: Duration) {
    let advice = "To allow more time, raise --init-timeout."
    guard case (let other, let service?, _)? = project.deployments.startup.wait else {
      return project.failSetup(of: firstUnchecked ?? 0, "it was not healthy after \(time.short). \(advice)")
    }
    let isJob: Bool = services.setupJobs.contains(services[other].name)
    let state: String = isJob ? "had not exited" : "was not healthy"
    let deadlock: String = isJob ? project.hangs.recordOfOverdue(other).deadlockEvidence : ""
    let reason: String = "it \(state) after \(time.short), and \(services[service].name) depends on it."
    project.failSetup(
      of: other, deadlock.isEmpty ? "\(reason) \(advice)" : "\(reason) It is in a deadlock.\(deadlock)")
  }

  private func awaitSetup(since: Instant) -> PhaseStep {
    // A test command cannot start in a service that waits for its restart.
    guard !project.isAnyStarting || now >= deadline else { return .wait }
    guard project.setupReporters.isEmpty else { return beginFirst() }
    if test.isOnlySetup {
      // Idle time costs nothing, so only busy services end the search early.
      let isCostly = now >= since + options.initTimeout && instantCount >= Self.setupSearchLimit
      return now >= deadline || isCostly ? .end : .wait
    }
    let waited = (now - since).short
    if test.awaitsSetup {
      guard now >= deadline else { return .wait }
      let gap =
        """
        no service reported that setup is complete within \(waited), although a service did in a trial \
        run. Raise --init-timeout.
        """
      run.addGap(.service, "setup", need: .everyRun, gap, cause: "timeout")
      return beginFirst()
    }
    // A service without a health check may still be starting as long as it has a timer.
    let isAnyAtWork = services.indices.contains { service in
      !states[service].hasHealthCheck && hosts.nextDeadline(of: service).map { $0 <= deadline } == true
    }
    guard now >= deadline || now >= since + RunningProject.startTime && !isAnyAtWork else { return .wait }
    if hasCheckedAllServers, now <= since + RunningProject.startTime { return beginFirst() }
    let healthChecks =
      states.contains { !$0.hasHealthCheck } ? "give each service a healthcheck, or " : ""
    project.addNote(
      Diagnostic.note(
        .setupNotReported,
        """
        Waited \(waited) (virtual) for setup after all services were up, but no service reported that setup \
        is complete. To start sooner, \(healthChecks)call \
        setup_complete(). If setup needs longer, raise --init-timeout.
        """))
    return beginFirst()
  }

  /// Whether health checks cover all running services, except for clients that hold test commands.
  private var hasCheckedAllServers: Bool {
    let clients: [Int] = test.composition.templates.flatMap(\.commands).map(\.service)
    let unchecked: [Int] = services.indices.filter { !states[$0].hasHealthCheck }
    guard unchecked.count < services.count else { return false }
    return unchecked.allSatisfy { clients.contains($0) || !states[$0].isLive }
  }

  private func beginFirst() -> PhaseStep {
    for node in states.indices { project.send(.cancelHealthChecks, to: node) }
    guard !test.isOnlySetup else { return .end }
    project.health.keepCheckingUnhealthyServices()
    if let ended = test.composition.templates.flatMap(\.commands).map(\.service).first(
      where: { states[$0].hasExited })
    {
      project.failSetup(
        of: ended,
        """
        it has exited, so its test commands cannot run. Keep the service running with "command: [sleep, \
        infinity]".
        """
      )
      return .wait
    }
    if let first = project.commands.schedule?.first { project.commands.start(first) }
    return enter(.first, for: project.patience)
  }

  private func awaitFirst() -> PhaseStep {
    guard project.commands.awaitAll(until: deadline) else { return .wait }
    guard run.testRecord.commands.allSatisfy({ $0.ending == .exited(code: 0) }) else { return .fail }
    project.beginFaults()
    guard let scene = options.suite, let command = project.commands.schedule?.singleton else {
      return CommandPhase(project).begin()
    }
    return SuitePhase(scene, command, project).begin()
  }
}
