import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// The course of a self-driven test, and its stages up to the start of the drivers.

extension ServiceDriver {
  /// The time that services have to come up, and the default of ``patience``.
  static let longestWait = Duration.seconds(300)
  /// The time after which running services count as started: at the beginning, and after a restart.
  static let startTime = Duration.seconds(3)
  /// The number of instants after which the search for a report of the setup no longer waits beyond `--init-timeout`.
  private static let setupSearchLimit = 2_000

  /// The time that commands and services get to end or to recover while no fault is active.
  var patience: Duration { options.livenessBound ?? Self.longestWait }

  /// Whether the test does not begin as soon as all services are up.
  var waitsAfterStart: Bool { test.awaitsSetup || test.isOnlySetup || schedule != nil }

  /// Whether the test has no test command, checker or `--until` service, so that it checks little more than health.
  var checksOnlyHealth: Bool {
    schedule == nil && test.until == nil && !test.usesMessages && options.check.name == nil
  }

  /// Whether a service is down, and will start by itself.
  var isAnyStarting: Bool { states.contains { $0.isLive && !$0.isUp } }

  /// Whether all services have had their first start, and each health check has its verdict.
  var isStartupSettled: Bool { !states.contains { $0.isReserved || $0.isCheckingHealth } }

  var isInFinalChecks: Bool {
    switch stage {
    case .recovering, .last, .checkingHealth: true
    default: false
    }
  }

  /// When the stage next needs a look, in addition to its deadline.
  func stageDeadline(after last: Instant) -> Instant? {
    func ifLater(_ time: Instant?) -> Instant? { time.flatMap { $0 > last ? $0 : nil } }
    return switch stage {
    case .awaitingSetup(let since): ifLater(since + Self.startTime)
    case .driving: .earliest(schedule?.nextDeadline, ifLater(nextRolloutTime))
    case .suite(let course): course.endOfFault
    case .checkingHealth: .earliest(ifLater(endOfRestarts), ifLater(endOfProbations))
    default: nil
    }
  }

  /// Does what is due. Returns whether another stage has begun.
  func advanceStage(at now: Instant) -> Bool {
    // Without test commands, the test is over when its services are.
    if schedule == nil,
      states.allSatisfy(\.hasExited) || run.phase == .setup && hasUntilEnded
    {
      guard !unstableServices.isEmpty, !test.isOnlySetup else { return end() }
      if case .checkingHealth(let since) = stage { return checkHealth(since: since, at: now) }
      return beginHealthChecks()
    }
    return switch stage {
    case .starting: advanceStart(at: now)
    case .awaitingSetup(let since): awaitSetup(since: since, at: now)
    case .first: awaitFirst(at: now)
    case .suite(let course): course.advance()
    case .driving: drive(at: now)
    case .finishingSingleton: awaitSingleton(at: now)
    case .settling: settle(at: now)
    case .paused: endLongPause(at: now)
    case .recovering(let command, let since): recover(before: command, since: since, at: now)
    case .last: running.isEmpty ? awaitJobs() && beginHealthChecks() : killOverdue(at: now)
    case .checkingHealth(let since): checkHealth(since: since, at: now)
    }
  }

  /// Whether the service of `--until` has exited with code 0.
  var hasUntilEnded: Bool { test.until.map { states[$0].hasExited } ?? false }

  func enter(_ stage: Stage, for duration: Duration) -> Bool {
    self.stage = stage
    deadline = run.now + duration
    return true
  }

  /// Ends the run, as the last step of a stage.
  func end() -> Bool {
    finish()
    return false
  }

  /// Fails the commands that the run waits for, if their time is over.
  private func killOverdue(at now: Instant) -> Bool {
    if now >= deadline { kill(running, as: .overdue) }
    return false
  }
}

// MARK: - Setup

extension ServiceDriver {
  /// What the setup waits for, such as `db to become healthy`.
  var awaited: String? {
    if case .awaitingSetup = stage { return "the services to finish their setup" }
    guard case .starting = stage else { return nil }
    if let service = firstUnchecked { return "\(services[service].name) to become healthy" }
    let jobs = services.setupJobs
    let job: Int? = services.indices.first { states[$0].isUp && jobs.contains(services[$0].name) }
    return job.map { "\(services[$0].name) to exit" }
  }

  private var firstUnchecked: Int? { states.firstIndex { $0.isCheckingHealth && !$0.isReserved } }

  private func advanceStart(at now: Instant) -> Bool {
    do {
      _ = try startup.advance(act)
    } catch {
      failStartup(at: error.node)
      return false
    }
    for node in states.indices { send(.checkHealth(.verdict, since: .zero), to: node) }
    noteUnhealthyServices()
    if !setupReporters.isEmpty, !isAnyStarting { return beginFirst() }
    if isStartupSettled, !isAnyStarting {
      guard waitsAfterStart else { return beginFirst() }
      let longest = max(Self.longestWait, options.initTimeout)
      return enter(
        .awaitingSetup(since: now), for: test.awaitsSetup || test.isOnlySetup ? longest : options.initTimeout)
    } else if now >= deadline {
      if failCrashLoops().isEmpty { failSlowStart(after: now - .zero) } else { finish() }
    }
    return false
  }

  private func healthFailure(of service: Int) -> String {
    let retries: Int = states[service].service.healthCheck?.retries ?? 1
    let last: String = states[service].health.lastResult.summary
    return "health check failed \(retries.counted("time")) in a row. The last check \(last)."
  }

  /// As in Docker Compose, an unhealthy service only stops the services that require it to be healthy.
  private func noteUnhealthyServices() {
    for service in services.indices where unhealthyAtStart[service] == nil {
      guard states[service].health.isHealthy(since: .zero) == false else { continue }
      unhealthyAtStart[service] = (healthFailure(of: service), states[service].health.lastResult.kind)
    }
  }

  private func failStartup(at service: Int) {
    guard states[service].isUp else { return failSetup(of: service, "it ended before it became healthy") }
    let reason = "its \(healthFailure(of: service))"
    let last: String? = states[service].health.lastResult.lastLine
    failSetup(of: service, last.map { "\(reason) Its last output:".quoting([$0]) } ?? reason)
  }

  private func failSlowStart(after time: Duration) {
    let advice = "To allow more time, raise --init-timeout."
    guard let other = startup.wait?.node, let service = startup.wait?.dependent else {
      return failSetup(of: firstUnchecked ?? 0, "it was not healthy after \(time.short). \(advice)")
    }
    let state: String =
      services.setupJobs.contains(services[other].name) ? "had not exited" : "was not healthy"
    failSetup(
      of: other, "it \(state) after \(time.short), and \(services[service].name) depends on it. \(advice)")
  }

  private func awaitSetup(since: Instant, at now: Instant) -> Bool {
    // A test command cannot start in a service that waits for its restart.
    guard !isAnyStarting || now >= deadline else { return false }
    guard setupReporters.isEmpty else { return beginFirst() }
    if test.isOnlySetup {
      // Idle time costs nothing, so only busy services end the search early.
      let isCostly = now >= since + options.initTimeout && instantCount >= Self.setupSearchLimit
      return now >= deadline || isCostly ? end() : false
    }
    let waited = (now - since).short
    if test.awaitsSetup {
      guard now >= deadline else { return false }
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
    guard now >= deadline || now >= since + Self.startTime && !isAnyAtWork else { return false }
    if hasCheckedAllServers, now <= since + Self.startTime { return beginFirst() }
    let healthChecks =
      states.contains { !$0.hasHealthCheck } ? "give each service a healthcheck, or " : ""
    notes.append(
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

  private func beginFirst() -> Bool {
    for node in states.indices { send(.cancelHealthChecks, to: node) }
    guard !test.isOnlySetup else { return end() }
    // These services may only be slow.
    for service in unhealthyAtStart.keys.sorted() { send(.checkHealth(.healthy, since: now), to: service) }
    if let ended = test.composition.templates.flatMap(\.commands).map(\.service).first(
      where: { states[$0].hasExited })
    {
      failSetup(
        of: ended,
        """
        it has exited, so its test commands cannot run. Keep the service running with "command: [sleep, \
        infinity]".
        """
      )
    } else if let first = schedule?.first {
      start(first)
    }
    return enter(.first, for: patience)
  }

  private func awaitFirst(at now: Instant) -> Bool {
    guard running.isEmpty else { return killOverdue(at: now) }
    guard run.testRecord.commands.allSatisfy({ $0.ending == .exited(code: 0) }) else { return end() }
    startsInSetup = states.map(\.startCount)
    run.beginFaults()
    if let scene = options.suite, let command = schedule?.singleton {
      let course = SuiteCourse(scene, command, self)
      stage = .suite(course)
      return course.begin()
    }
    beginRollout(at: now)
    let nextFault = run.nextFault
    schedule?.begin(at: now, nextFault: nextFault)
    if let singleton = schedule?.singleton { start(singleton) }
    return enter(.driving, for: options.timeLimit)
  }
}
