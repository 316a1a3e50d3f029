import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// The stages of a self-driven test from the drivers on. The rules for test commands are those of Antithesis.

extension ServiceDriver {
  /// The time for which a singleton driver may run on after the time limit.
  static let singletonOvertime = Duration.seconds(3_600)
  /// The time that the last command waits for restarted services to become healthy.
  private static let recoveryTime = Duration.seconds(60)

  private var isSingletonRunning: Bool { running.contains { $0.command.kind == .singletonDriver } }

  func drive(at now: Instant) -> Bool {
    let isSingletonOver = schedule?.singleton != nil && !isSingletonRunning
    if !isSingletonOver, !hasUntilEnded {
      advanceRollout(at: now)
      if now >= deadline, rolloutNeedsMoreTime(at: now) {
        endFaults(at: now)
        deadline = now + Duration.seconds(1)
      }
    }
    guard now >= deadline || isSingletonOver || hasUntilEnded else {
      let (nextFault, kinds) = (run.nextFault, running.map(\.command.kind))
      for command in schedule?.take(at: now, nextFault: nextFault, running: kinds) ?? [] { start(command) }
      return false
    }
    rollout.cancelSteps()
    endFaults(at: now)
    return enter(.finishingSingleton, for: Self.singletonOvertime)
  }

  private func endFaults(at now: Instant) {
    // After a long pause, and at the end of a long rollout, the drivers run without faults.
    guard run.phase == .running else { return }
    if now >= deadline { warnOfTimeLimit() }
    run.endFaults()
    endOfFaults = now
    for deployment in deployments { deployment.checkHealthAgain() }
    advanceDeployments()
  }

  func awaitSingleton(at now: Instant) -> Bool {
    if isSingletonRunning {
      guard now >= deadline else { return false }
      abandon(
        running.filter { $0.command.kind == .singletonDriver }, after: Self.singletonOvertime,
        raise: "--time-limit")
      return false
    }
    // Stops and deployments outlast the other faults, and must not hit the final checks.
    if states.contains(where: \.isStopping)
      || !deployments.isEmpty && !run.activeRecords.contains(where: \.isByTest)
    {
      deadline = now + Self.singletonOvertime
      return false
    }
    // Before an `eventually_` the other commands are killed. A slow command may hang, and gets time to show that.
    if lastCommand?.kind == .eventually {
      kill(running.filter { !isUnusuallySlow($0.index) && !isControlling($0.index) })
    }
    return enter(.settling, for: patience)
  }

  /// Whether a running command has already taken longer than usual, or has never ended by itself.
  private func isUnusuallySlow(_ index: Int) -> Bool {
    let command = run.testRecord.commands[index]
    let usual = run.testRecord.commands.filter { $0.name == command.name && $0.node == command.node }
      .usualDuration
    return usual.map { run.now - command.start > $0 } ?? true
  }

  /// Kills commands that have not ended in time. They may hang because of a bug, so the run cannot be valid.
  private func abandon(
    _ commands: [(index: Int, command: TestTemplate.Command)], after time: Duration, raise flag: String
  ) {
    for (index, command) in commands {
      let title = title(of: command)
      let gap =
        """
        \(title) was still running \(time.short) after the faults had ended, so Eddy killed it. It may be \
        hanging. If it only needs more time, raise \(flag).
        """
      let count = run.testRecord.commands.count {
        $0.title(among: options.nodes) == title && $0.ending != .killed
      }
      guard command.kind == .anytime, count == 0 else {
        endOfVainWait = now
        run.evidence.add(Evidence.Item(.command, title, count: count, need: .everyRun, gap: gap, cause: flag))
        continue
      }
      // It may be a monitor that loops on purpose.
      let hasReported = run.testRecord.observations.contains { $0.command == index }
      let warning =
        """
        \(title) never exited, so Eddy killed it. If it loops on purpose, make it exit after one check \
        instead. Eddy runs it repeatedly.
        """
      run.addGap(.command, title, need: hasReported ? .optional : .sweep, warning, cause: "endless")
    }
    kill(commands)
  }

  func settle(at now: Instant) -> Bool {
    let awaited = hasUntilEnded ? nil : test.until
    guard running.isEmpty, awaited == nil else {
      guard now >= deadline else { return false }
      if let awaited {
        run.testRecord.endedServices.append(record(of: awaited, .overdue))
        return end()
      }
      abandon(running, after: patience, raise: "--liveness")
      return false
    }
    endTestActions()
    guard awaitJobs() else { return false }
    if let length = pendingPause { return beginLongPause(for: length, at: now) }
    guard let last = chooseLastCommand() else { return beginHealthChecks() }
    return enter(.recovering(last, since: now), for: Self.recoveryTime)
  }

  /// Returns whether the migrations have finished, or have used up their time without faults.
  func awaitJobs() -> Bool {
    healTestFaults()
    jobDeadline = unfinishedJobs.isEmpty ? nil : jobDeadline ?? now + patience
    if let end = jobDeadline, now < end {
      deadline = end
      return false
    }
    for name in unfinishedJobs.map({ services[$0].name }) {
      let gap =
        "\(name) did not finish after its version changed. It may be hanging. If it only needs more time, raise --liveness."
      endOfVainWait = now
      run.addGap(.service, "completion of \(name)", need: .everyRun, gap)
    }
    return true
  }

  /// The first command that a fault or the end of the drivers has killed.
  private var firstKilled: CommandRun? {
    let commands = run.testRecord.commands
    return commands.indices.first { index in
      commands[index].ending == .killed && !running.contains { $0.index == index }
    }
    .map { commands[$0] }
  }

  /// The command that ends the test: a `finally_` only if no command was killed, and otherwise an `eventually_`.
  private var lastCommand: TestTemplate.Command? {
    schedule?.last?.kind == .finally && firstKilled != nil ? schedule?.eventually : schedule?.last
  }

  /// Returns the last command if it may run, and records why one does not.
  private func chooseLastCommand() -> TestTemplate.Command? {
    guard let schedule else { return nil }
    if schedule.hasDrivers, !run.testRecord.commands.contains(where: \.isDriver) {
      let skipped = schedule.last.map { ", so \($0.name) did not run" } ?? ""
      let gap = "no driver command started\(skipped). Raise --time-limit, --rate or --operations."
      run.addGap(.command, Evidence.anyDriver, need: .run, gap, cause: "not-started")
      return nil
    }
    let last = lastCommand
    if let planned = schedule.last, planned != last, let killed = firstKilled {
      let hasHung = run.evidence.items.contains { $0.kind == .command && $0.gap != nil }
      let advice =
        last.map { " \($0.name) ran instead." }
        ?? (hasHung
          ? " Make the killed command exit, or use an eventually_ command." : " " + Evidence.exemption)
      let gap = "\(title(of: planned)) did not run, because \(killed.name) was killed.\(advice)"
      run.addGap(
        .command, title(of: planned), need: last == nil ? .run : .sweep, gap,
        cause: "skipped \(killed.name) \(last?.name ?? "") \(hasHung)")
    }
    if let last, last.kind == .eventually, !schedule.hasDrivers {
      let text =
        "the test template has no driver command. Eddy runs \(last.name) anyway, but Antithesis would not."
      run.warn(.warning(.noDriver, text, about: last.name))
    }
    return last
  }

  /// The command runs whatever the health checks find, because it may be what repairs a service.
  func recover(before command: TestTemplate.Command, since: Instant, at now: Instant) -> Bool {
    for node in states.indices where hasRestarted(node) && states[node].isLive {
      guard let check = states[node].service.healthCheck else { continue }
      // It gets as much time as if it had just started.
      let interval: Duration = check.startPeriod > .zero ? check.startInterval : check.interval
      send(.checkHealth(.verdict, since: since + interval), to: node)
    }
    guard now >= deadline || isStartupSettled && !isAnyStarting else { return false }
    startOrReport(command)
    return enter(.last, for: patience)
  }

  /// Starts a command without which the run cannot be valid.
  func startOrReport(_ command: TestTemplate.Command, as pass: CommandRun.Pass? = nil) {
    if !states[command.service].isUp {
      let gap =
        "\(title(of: command)) did not run, because its service had exited. Keep the service running with \"command: [sleep, infinity]\"."
      run.addGap(.command, title(of: command), need: .everyRun, gap, cause: "service-exited")
    }
    start(command, as: pass)
  }
}

// MARK: - Health at the end

extension ServiceDriver {
  /// When the last service that was restarted has run long enough to show that it can.
  var endOfRestarts: Instant? {
    states.indices.filter { hasRestarted($0) && states[$0].isUp && states[$0].restarts.count == 0 }
      .map { states[$0].lastStart + Self.startTime }.max()
  }

  /// A service need not be healthy while the test keeps it or one of its dependencies stopped.
  private var liveServices: [Int] {
    let live: [Int] = services.indices.filter { states[$0].isLive }
    let held = Set(
      services.indices.filter { states[$0].isHeldByTest && !services.setupJobs.contains(services[$0].name) })
    return held.isEmpty
      ? live : live.filter { held.isDisjoint(with: test.composition.withDependencies([$0])) }
  }

  var checkedServices: [Int] {
    liveServices.filter {
      states[$0].hasHealthCheck && (unhealthyAtStart[$0] == nil || states[$0].health.hasEverPassed)
    }
  }

  func beginHealthChecks() -> Bool {
    // A known failure must not hide an unhealthy service.
    let failed: [FailureSignature] = run.testRecord.commands.flatMap(failures(of:))
    guard failed.allSatisfy({ $0.isKnown(among: test.composition.knownFailures) }) else { return end() }
    healTestFaults()
    // A verdict of this instant may be from before the last command.
    return enter(.checkingHealth(since: now + .nanoseconds(1)), for: max(patience, Self.startTime))
  }

  func checkHealth(since start: Instant, at now: Instant) -> Bool {
    let checked: [Int] = checkedServices
    let unhealthy: [Int] = checked.filter { states[$0].health.isHealthy(since: start) != true }
    for service in unhealthy { send(.checkHealth(.healthy, since: start), to: service) }
    let isOver = unhealthy.isEmpty && !isAnyStarting && now >= endOfRestarts ?? now
    guard isOver && unstableServices.isEmpty || isOutOfTime(at: now) else { return false }
    let looping = failCrashLoops()
    for service in checked where !looping.contains(service) {
      let (name, isHealthy) = (services[service].name, !unhealthy.contains(service))
      let (check, wasHealthy) = (states[service].health.lastResult, states[service].health.hasEverPassed)
      // A service that was never restarted may be unhealthy because the test has finished with it.
      let isAfterFault = hasRestarted(service) || checksOnlyHealth && run.effectiveFaultCount > 0
      let isFailure = !isHealthy && isAfterFault && wasHealthy
      if !isHealthy { endOfVainWait = now }
      if isFailure {
        run.testRecord.endedServices.append(record(of: service, .unhealthy(check.recordedCause)))
      }
      let problem =
        wasHealthy
        ? "was unhealthy for \(patience.short) at the end of the test" : "never passed its health check"
      let cause = "\(wasHealthy) \(check.kind) \(check.lastLine?.withoutQuantities ?? "")"
      let gap =
        "\(name) \(problem). \(check.sentence). If the service only needs more time, raise --liveness."
      run.evidence.add(
        Evidence.Item(
          .service, name, count: isHealthy ? 1 : 0, need: isHealthy ? .optional : .everyRun,
          gap: isHealthy || isFailure ? nil : gap, cause: cause))
    }
    if looping.isEmpty { addHealthEvidence(checked: checked, live: liveServices) }
    return end()
  }
}
