import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// The stages of a self-driven test, in their order.

extension ServiceDriver {
  /// The time that services have to come up, and that a command has which the run waits for.
  static let longestWait = Duration.seconds(300)
  /// The time after which healthy services count as set up, if nothing else in the cluster is at work.
  private static let waitForSetup = Duration.seconds(3)
  /// The time in which drivers may end by themselves after the time limit.
  private static let waitForDrivers = Duration.seconds(60)

  private var options: TestOptions { run.options }
  private var patience: Duration { options.livenessBound ?? Self.longestWait }

  /// When the stage next needs a look, beside its deadline.
  func stageDeadline(after last: Instant) -> Instant? {
    switch stage {
    case .awaitingSetup(let since): since + Self.waitForSetup > last ? since + Self.waitForSetup : nil
    case .driving: schedule?.nextDeadline
    default: nil
    }
  }

  /// Does what is due. Returns whether another stage has begun.
  func advanceStage(at now: Instant) -> Bool {
    for action in startup.advance(to: now) { carryOut(action) }
    if isOver {
      finish()
      return false
    }
    return switch stage {
    case .starting: advanceStart(at: now)
    case .awaitingSetup(let since): awaitSetup(since: since, at: now)
    case .first: awaitFirst(at: now)
    case .driving: drive(at: now)
    case .settling: settle(at: now)
    case .recovering(let command): recover(before: command, at: now)
    case .last: awaitLast(at: now)
    }
  }

  private func enter(_ stage: Stage, for duration: Duration) -> Bool {
    (self.stage, deadline) = (stage, run.now + duration)
    return true
  }

  private func carryOut(_ action: ServiceStartup.Action) {
    switch action {
    case .start(let service): run.perform(.order(.start, node: service))
    case .check(let service):
      run.perform(
        .startSide(SideProgram(.healthCheck, services[service].healthCheck?.arguments ?? []), node: service))
    case .killCheck(let service): run.perform(.killSide(.healthCheck, node: service))
    }
  }

  /// Whether the services that the test consists of have ended.
  private var isOver: Bool {
    schedule == nil
      && (test.until.map(startup.hasCompleted) ?? services.indices.allSatisfy(startup.hasCompleted))
  }

  /// The service of `--until`, unless it has ended.
  private var awaited: Int? { test.until.flatMap { startup.hasCompleted($0) ? nil : $0 } }
}

// MARK: - Set-up

extension ServiceDriver {
  private func advanceStart(at now: Instant) -> Bool {
    if isSetupSaid, startup.haveAllStarted, !isAnyStarting { return beginFirst() }
    if let service = startup.unhealthy {
      let retries = services[service].healthCheck?.retries ?? 1
      let last = lastChecks[service] ?? "took too long"
      failSetup(
        of: service, "its health check failed \(retries.counted("time")) in a row; the last one \(last)")
    } else if startup.isSettled, !isAnyStarting {
      return test.awaitsSetup ? enter(.awaitingSetup(since: now), for: options.initTimeout) : beginFirst()
    } else if now >= deadline {
      failSlowStart(after: now - .zero)
    }
    return false
  }

  /// Whether a service has been told to start, and has not said that it has.
  private var isAnyStarting: Bool {
    services.indices.contains { starts[$0] == nil && !startup.hasCompleted($0) }
  }

  private func failSlowStart(after time: Duration) {
    let advice = "--init-timeout gives more time"
    guard let (service, dependency) = startup.waiting,
      let other = options.nodes.firstIndex(of: dependency.service)
    else {
      return failSetup(of: startup.unchecked ?? 0, "it was not healthy after \(time.short); \(advice)")
    }
    let state = dependency.condition == .completedSuccessfully ? "had not ended" : "was not healthy"
    failSetup(
      of: other, "it \(state) after \(time.short), and \(services[service].name) waits for that; \(advice)")
  }

  private func awaitSetup(since: Instant, at now: Instant) -> Bool {
    if isSetupSaid { return beginFirst() }
    // Whoever will say so has no health check, and looks at the others from time to time.
    let isAnyAtWork = services.indices.contains { service in
      services[service].healthCheck == nil && hosts.nextDeadline(of: service).map { $0 <= deadline } == true
    }
    guard now >= deadline || now >= since + Self.waitForSetup && !isAnyAtWork else { return false }
    notes.append(
      "No program said that the set-up is complete (antithesis_setup), so the test began "
        + "\((now - since).short) after all services were up.")
    return beginFirst()
  }

  private func beginFirst() -> Bool {
    startup.endChecks()
    let used = test.composition.templates.flatMap(\.commands).map(\.service)
    if test.isOnlySetup {
      finish()
    } else if let ended = used.first(where: startup.hasCompleted) {
      failSetup(
        of: ended,
        "its program has ended, so its test commands cannot run; keep it up with \"command: [sleep, infinity]\""
      )
    } else if let first = schedule?.first {
      start(first)
    }
    return enter(.first, for: patience)
  }

  private func awaitFirst(at now: Instant) -> Bool {
    guard running.isEmpty else { return giveUp(at: now) }
    guard run.testRecord.commands.allSatisfy({ $0.ending == .exited(code: 0) }) else {
      finish()
      return false
    }
    run.beginFaults()
    let nextFault = run.nextFault
    schedule?.begin(at: now, nextFault: nextFault)
    if let singleton = schedule?.singleton { start(singleton) }
    return enter(.driving, for: options.timeLimit)
  }

  /// Kills a command that the run waits for, if its time is over. Its end is reported at the same instant.
  private func giveUp(at now: Instant) -> Bool {
    if now >= deadline { endCommands(as: .overdue) }
    return false
  }
}

// MARK: - Drivers and the end

extension ServiceDriver {
  private func drive(at now: Instant) -> Bool {
    let isSingletonOver =
      schedule?.singleton != nil && !running.contains { $0.command.kind == .singletonDriver }
    guard now >= deadline || isSingletonOver || test.until != awaited else {
      let (nextFault, kinds) = (run.nextFault, running.map(\.command.kind))
      for command in schedule?.take(at: now, nextFault: nextFault, running: kinds) ?? [] { start(command) }
      return false
    }
    guard schedule != nil || test.until != nil else {
      finish()
      return false
    }
    run.endFaults()
    if schedule?.last?.kind == .eventually { endCommands(as: .killed) }
    return enter(.settling, for: awaited == nil ? min(patience, Self.waitForDrivers) : patience)
  }

  private func settle(at now: Instant) -> Bool {
    guard now >= deadline || running.isEmpty && awaited == nil else { return false }
    if let until = awaited {
      run.testRecord.endedServices.append(record(of: until, .overdue))
      finish()
      return false
    }
    var last = schedule?.last
    if let slow = running.first?.command {
      let name = last.map { ", and \($0.name) did not run" } ?? ""
      notes.append("\(slow.name) had not ended long after the time limit: it was killed\(name).")
      last = schedule?.eventually
      endCommands(as: .killed)
    }
    guard let last else { return enter(.last, for: patience) }
    for service in services.indices where restarted.contains(service) || starts[service] == nil {
      if !startup.hasCompleted(service) { startup.noteStart(of: service, at: now) }
    }
    return enter(.recovering(last), for: Self.waitForDrivers)
  }

  /// Whether a service recovers is for the command to say, so it runs whatever the checks find.
  private func recover(before command: TestTemplate.Command, at now: Instant) -> Bool {
    guard now >= deadline || running.isEmpty && startup.isSettled && !isAnyStarting else { return false }
    startup.endChecks()
    if starts[command.service] == nil {
      notes.append("\(command.name) did not run: \(services[command.service].name) had ended.")
    }
    start(command)
    return enter(.last, for: patience)
  }

  private func awaitLast(at now: Instant) -> Bool {
    if running.isEmpty { finish() }
    return giveUp(at: now)
  }
}
