import EddyHistory
package import EddyTiming
import EddyWire

// The changes of phase that every load driver asks for.

extension TestRun {
  /// When a fault next begins or ends; nil if none does.
  package var nextFault: Instant? { phase == .running ? nemesis?.nextTimedFault : nil }

  package func beginSetup() { phase = .setup }

  /// Ends the setup and starts the nemesis. Times count from here, unless the history already has times that are checked.
  package func beginFaults() {
    let start = origin
    beginRunning()
    if checksTimes, !history.isEmpty { context.origin = start }
    makeNemesis()
    scheduleNemesis()
  }

  /// Ends all faults that do not last. The run stays in this phase until its driver ends it.
  package func endFaults() {
    phase = .recovering
    updateHostFaults()
    heal()
  }

  /// Ends the active faults, and starts no fault for the duration.
  package func suspendFaults(for duration: Duration) {
    nemesis?.postponeActive()
    faults.suspend(at: now, until: now + duration)
    nemesis?.cancelEvents()
    applyFaults()
    updateHostFaults()
    context.schedule(.endOfQuietPeriod, at: faults.quietEnd)
  }

  func updateHostFaults() {
    let next: HostFaults = now < faults.quietEnd ? .suspended : phase == .running ? .on : .off
    if exchange(&hostFaults, with: next) != next { context.perform(.setHostFaults(next)) }
  }

  package func finish() { if !isFinished { phase = .finished } }

  /// Times count from here, and disks may have faults.
  func beginRunning() {
    phase = .running
    context.origin = now
    // This also makes the setup durable, so it cannot wait for the end of a quiet period.
    hostFaults = .on
    context.perform(.setHostFaults(.on))
    updateHostFaults()
  }

  func makeNemesis() {
    let earlier: EventFaults? = nemesis?.eventFaults
    nemesis = FaultInjector(
      options, table: faults, profile: driver.faultProfile, random: context.random.split(), start: now,
      disks: diskProbe)
    if let earlier { nemesis?.eventFaults = earlier }
    if let failingDisks { diskErrors = DiskErrors(failingDisks, options, start: now) }
    nemesis?.cluster.isAbsent = { [driver] in driver.status(of: $0) == .absent }
    let earlyEvents = context.raft.takeEvents(at: now)
    nemesis?.eventFaults.events = earlyEvents
  }

  func scheduleNemesis() {
    if let timer = nemesisTimer { context.cancel(timer) }
    nemesisTimer = nemesis?.nextDeadline.map { context.schedule(.nemesis, at: $0) }
  }

  /// Ends all faults. No more faults start.
  func heal() {
    nemesis?.stopAll(at: now)
    applyFaults()
  }

  /// Handles a timer that is due. A timer of an earlier phase has no effect.
  func fire(_ timer: RunContext.Timer) {
    switch timer {
    case .nemesis where [.initializing, .setup, .running].contains(phase):
      nemesisTimer = nil
      nemesis?.act(at: now, leader: context.raft.leader)
      applyFaults()
      scheduleNemesis()
    case .restart:
      faults.endDue(at: now) { $0 == .diskError }
      applyFaults()
    case .endOfQuietPeriod: updateHostFaults()
    case .endOfGrace(let node): workloadDriver?.endGracePeriod(of: node, self)
    default: workloadDriver?.fire(timer, self)
    }
    workloadDriver?.enterNextPhase(self)
  }
}

extension TestRun.Phase {
  /// A short name of the phase.
  package var name: String {
    switch self {
    case .initializing: "starting the nodes"
    case .setup: "setting up"
    case .running: "running"
    case .draining: "waiting for outstanding operations"
    case .liveness: "waiting for an answer from every node"
    case .recovering: "recovering"
    case .final: "final operations"
    case .finished: "finished"
    case .failed: "failed"
    }
  }
}
