import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

/// Runs the drivers under faults, and then the final commands. The rules for test commands are those of Antithesis.
///
/// Invariant: the faults have ended in every stage after `driving`, except those of ``ServiceLosses``.
final class CommandPhase: ProjectPhase {
  /// In their order.
  private enum Stage {
    /// Faults at system calls miss the first instant, in which a command without services may do all its work.
    case awaitingTraps
    case driving
    /// Faults have ended, and the singleton driver runs on.
    case finishingSingleton
    /// Commands and the service of `--until` may end by themselves.
    case settling
    /// The services are paused for `--long-pause`. Then the drivers run again.
    case paused
    /// Services that were killed become healthy.
    case recovering(since: Instant)
    /// The final commands run one after another.
    case last
  }

  /// The time that the final commands wait for restarted services to become healthy.
  private static let recoveryTime = Duration.seconds(60)

  unowned let project: RunningProject
  private var stage: Stage = .driving
  /// When the stage ends at the latest.
  private var deadline: Instant
  /// When the final checks stop waiting for migrations.
  private var jobDeadline: Instant?
  /// The length of the long pause, until its turn comes.
  private var pendingPause: Duration?
  private var pendingFinals: ArraySlice<TestTemplate.Command> = []

  private var commands: TestCommands { project.commands }

  init(_ project: RunningProject) {
    self.project = project
    deadline = project.now
    pendingPause = project.options.longPause
  }

  func begin() -> PhaseStep {
    guard test.composition.isOneCommand else { return beginDrivers() }
    (stage, deadline) = (.awaitingTraps, now + Duration.microseconds(1))
    return .next(self)
  }

  private func beginDrivers() -> PhaseStep {
    (stage, deadline) = (.driving, now + options.timeLimit)
    project.rollout.begin(at: now)
    commands.beginDrivers(nextFault: run.nextFault)
    if let singleton = commands.schedule?.singleton { commands.start(singleton) }
    return .next(self)
  }

  func nextDeadline(after last: Instant) -> Instant? {
    guard case .driving = stage else { return deadline }
    let step: Instant? = project.rollout.nextStepTime?.ifLater(than: last)
    return .earliest(deadline, .earliest(commands.schedule?.nextDeadline, step))
  }

  func advance() -> PhaseStep {
    switch stage {
    case .awaitingTraps: now < deadline ? .wait : beginDrivers()
    case .driving: drive()
    case .finishingSingleton: awaitSingleton()
    case .settling: settle()
    case .paused: endLongPause()
    case .recovering(let since): recover(since: since)
    case .last: runFinalCommands()
    }
  }

  private func enter(_ stage: Stage, for duration: Duration) -> PhaseStep {
    precondition(run.phase != .running, "the faults end with the first stage")
    self.stage = stage
    deadline = run.now + duration
    return .again
  }

  private func drive() -> PhaseStep {
    let isSingletonOver = commands.schedule?.singleton != nil && !commands.isSingletonRunning
    if !isSingletonOver, !project.hasUntilEnded {
      project.rollout.advance(at: now)
      if now >= deadline, project.rollout.needsMoreTime(at: now) {
        endFaults()
        deadline = now + Duration.seconds(1)
      }
    }
    guard now >= deadline || isSingletonOver || project.hasUntilEnded else {
      commands.startDueDrivers()
      return .wait
    }
    project.rollout.cancelSteps()
    endFaults()
    return enter(.finishingSingleton, for: TestCommands.singletonOvertime)
  }

  private func endFaults() {
    // After a long pause, and at the end of a long rollout, the drivers run without faults.
    guard run.phase == .running else { return }
    if now >= deadline { project.warnOfTimeLimit() }
    project.endFaults()
  }

  private func awaitSingleton() -> PhaseStep {
    if commands.isSingletonRunning {
      guard now >= deadline else { return .wait }
      commands.abandon(
        commands.running.filter { $0.command.kind == .singletonDriver },
        after: TestCommands.singletonOvertime,
        raise: "--time-limit")
      return .wait
    }
    // Stops and deployments outlast the other faults, and must not hit the final checks.
    if states.contains(where: \.isStopping)
      || !project.deployments.isEmpty && !run.activeRecords.contains(where: \.isByTest)
    {
      deadline = now + TestCommands.singletonOvertime
      return .wait
    }
    // Only a `finally_` needs the other commands to finish. A slow command may hang, and gets time to show that.
    if case let finals = commands.finalCommands, !finals.isEmpty,
      finals.allSatisfy({ $0.kind == .eventually })
    {
      commands.kill(
        commands.running.filter {
          !commands.isUnusuallySlow($0.index) && !project.actions.isControlling($0.index)
        })
    }
    return enter(.settling, for: project.patience)
  }

  private func settle() -> PhaseStep {
    let awaited = project.hasUntilEnded ? nil : test.until
    guard commands.running.isEmpty, awaited == nil else {
      guard now >= deadline else { return .wait }
      if let awaited {
        run.testRecord.endedServices.append(project.hangs.recordOfOverdue(awaited))
        return .fail
      }
      commands.abandon(commands.running, after: project.patience, raise: "--liveness")
      return .wait
    }
    project.actions.end()
    guard awaitJobs() else { return .wait }
    if let length = pendingPause { return beginLongPause(for: length) }
    if let end = project.losses.prepareFinalChecks() {
      deadline = end
      return .wait
    }
    pendingFinals = commands.chooseFinalCommands()[...]
    guard !pendingFinals.isEmpty else { return HealthPhase.begin(project) }
    project.enter(.finalChecks)
    return enter(.recovering(since: now), for: Self.recoveryTime)
  }

  /// Returns whether the migrations have finished, or have used up their time without faults.
  private func awaitJobs() -> Bool {
    project.actions.heal()
    jobDeadline = project.rollout.unfinishedJobs.isEmpty ? nil : jobDeadline ?? now + project.patience
    if let end = jobDeadline, now < end {
      deadline = end
      return false
    }
    for name in project.rollout.unfinishedJobs.map({ services[$0].name }) {
      let gap =
        "\(name) did not finish after its version changed. It may be hanging. If it only needs more time, raise --liveness."
      project.noteVainWait()
      run.addGap(.service, "completion of \(name)", need: .everyRun, gap)
    }
    return true
  }

  /// The final commands run whatever the health checks find, because they may be what repairs a service.
  private func recover(since: Instant) -> PhaseStep {
    for node in states.indices where project.hasRestarted(node) && project.mustWork(node) {
      guard let check = states[node].service.healthCheck else { continue }
      // It gets as much time as if it had just started.
      let interval: Duration = check.startPeriod > .zero ? check.startInterval : check.interval
      project.send(.checkHealth(.verdict, since: since + interval), to: node)
    }
    guard now >= deadline || project.isStartupSettled && !project.isAnyStarting else { return .wait }
    return enter(.last, for: project.patience)
  }

  private func runFinalCommands() -> PhaseStep {
    guard commands.awaitAll(until: deadline) else { return .wait }
    guard let next = pendingFinals.popFirst() else {
      return awaitJobs() ? HealthPhase.begin(project) : .wait
    }
    commands.startOrReport(next)
    return enter(.last, for: project.patience)
  }
}

// MARK: - The pause of --long-pause, after which tokens and sessions have expired

extension CommandPhase {
  /// Pauses the services, so that their timers cost no CPU time. No test command is running, so none can time out.
  private func beginLongPause(for length: Duration) -> PhaseStep {
    if now < run.endOfQuietPeriod {
      deadline = run.endOfQuietPeriod
      return .wait
    }
    // A pause would use up the grace period of a stop.
    let isRestarting = project.isAnyStarting || states.contains(where: \.isStopping)
    guard now >= deadline || !isRestarting else { return .wait }
    pendingPause = nil
    let victims: [String] = options.targets(of: .pause).filter {
      states[$0].isUp && !states[$0].holds.contains(.pausedByFault)
    }.map { services[$0].name }
    guard !victims.isEmpty else { return .again }
    // A rerun that omits the pause keeps its commands, or the pause would be blamed for whatever they find.
    guard run.beginLongPause(of: victims) else { return resumeDrivers() }
    return enter(.paused, for: length)
  }

  private func endLongPause() -> PhaseStep {
    guard now >= deadline else { return .wait }
    run.endLongPause()
    return resumeDrivers()
  }

  private func resumeDrivers() -> PhaseStep {
    commands.beginDrivers(nextFault: nil)
    return enter(.driving, for: options.timeLimit / 4)
  }
}
