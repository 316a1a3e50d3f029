import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// What the steps of eddy-ctl do to services, and when they are complete.

extension ServiceDriver {
  /// SIGINT, SIGQUIT and SIGTERM.
  private static let exitSignals: [Int32] = [2, 3, 15]

  /// Whether the test has stopped or paused a service, or has yet to start it.
  func isHeldByTest(_ node: Int) -> Bool { run.isStoppedByTest(node) || run.isPausedByTest(node) }

  /// Keeps the services of inactive profiles down until the test starts them.
  func holdOnDemandServices() {
    for node in test.composition.onDemand {
      startup.reset(node, at: run.now)
      run.setIdle(true, node)
    }
  }

  /// Returns whether all steps are complete.
  func advanceSteps(of call: ControlCall) throws -> Bool {
    while let step = call.steps.first {
      if call.startCounts == nil {
        switch step.action {
        case .changeVersion, .remove: if step.nodes.contains(where: isAboutToStart) { return false }
        default: break
        }
        call.startCounts = control.startCounts
        for node in step.nodes { try beginStep(step.action, on: node, for: call) }
      }
      let open: [Int] = try step.nodes.filter { try !isComplete(step.action, on: $0, for: call) }
      if let node = open.first {
        guard let limit = call.deadline, run.now >= limit else { return false }
        throw ControlCommand.Problem("\(services[node].name) was not ready within --wait-timeout")
      }
      call.steps.removeFirst()
      call.startCounts = nil
    }
    return true
  }

  private func beginStep(_ action: ControlStep.Action, on node: Int, for call: ControlCall) throws {
    let name: String = services[node].name
    let hasEnded: Bool = run.isIdle(node) || startup.hasCompleted(node)
    switch action {
    case .stop: if !hasEnded { hold(node, by: .stop, for: call) }
    case .kill:
      if starts[node] == nil, hasEnded || run.isStoppedByTest(node) { warnOfLostSignal(to: node, by: call) }
      if !hasEnded { hold(node, by: .kill, for: call) }
    case .remove(let volumes):
      guard !run.isIdle(node) else { return }
      hold(node, by: .recreate, for: call)
      let own: [String] = volumes == .kept ? [] : services.ownVolumes(of: node)
      let lost: [String] = own.filter { volumes == .all || $0.hasPrefix(name + "@") }
      if !lost.isEmpty { hosts.wipe(volumes: lost, of: node) }
    case .changeVersion(let isUpgrade):
      guard rollout.upgraded.contains(node) != isUpgrade else { return }
      selectVersion(of: node, isUpgrade: isUpgrade)
      hold(node, by: isUpgrade ? Fault.upgrade : Fault.rollback, for: call)
    case .signal(let number):
      guard starts[node] != nil else { return warnOfLostSignal(to: node, by: call) }
      control.signals[node] = (number: number, time: run.now)
      hosts.send(signal: number, to: node)
    case .pause:
      if hasEnded || run.isStoppedByTest(node) {
        if call.command?.operands.isEmpty == true { return }
        throw ControlCommand.Problem("\(name) is not running")
      }
      hold(node, by: .pause, for: call)
    case .unpause: unpauseByTest(node)
    case .start: startByTest(node)
    case .awaitHealth, .awaitStart, .awaitStop, .awaitCompletion: break
    }
  }

  private func isComplete(_ action: ControlStep.Action, on node: Int, for call: ControlCall) throws -> Bool {
    // Another call may have undone the step.
    let isStopped: Bool = run.isStoppedByTest(node)
    switch action {
    case .signal, .pause, .unpause: return true
    case .stop, .kill, .remove, .changeVersion, .awaitStop:
      return !isStopped || (starts[node] == nil && !run.isTerminating(node))
    case .start, .awaitStart:
      if isStopped || startup.hasCompleted(node) { return true }
      let before: [Int: Int] = call.startCounts ?? [:]
      if control.startCounts[node] != before[node] { return true }
      return starts[node] != nil && !run.isTerminating(node)
    case .awaitCompletion: return isStopped || startup.hasCompleted(node)
    case .awaitHealth(let isRequired):
      do {
        return try hasBecomeHealthy(node, for: call)
      } catch {
        if isRequired { throw error }
        return true
      }
    }
  }

  private func hasBecomeHealthy(_ node: Int, for call: ControlCall) throws -> Bool {
    let name: String = services[node].name
    if isHeldByTest(node) { throw ControlCommand.Problem("\(name) is stopped or paused") }
    if startup.hasCompleted(node) {
      if services[node].healthCheck == nil || services.setupJobs.contains(name) { return true }
      throw ControlCommand.Problem("\(name) exited with code 0")
    }
    if services[node].healthCheck == nil { return starts[node] != nil }
    if control.healthy.contains(node) { return true }
    if startup.isChecking(node) { return false }
    // Checks that an injected fault may have failed are repeated.
    if startup.isUnhealthy(node), let start = call.checkStarts[node], !hadInjectedFault(since: start) {
      let check: HealthCheckResult = lastChecks[node] ?? .timedOut
      let printed: String = check.lastLine.map { " and printed `\($0)`" } ?? ""
      throw ControlCommand.Problem("\(name) is unhealthy. Its last health check \(check.summary)\(printed)")
    }
    call.checkStarts[node] = run.now
    startup.noteStart(of: node, at: run.now)
    return false
  }

  private func hadInjectedFault(since start: Instant) -> Bool {
    let first: Instant = Instant.zero + (start - run.origin)
    let last: Instant = Instant.zero + (run.now - run.origin)
    return run.history.faults.contains { !$0.record.isByTest && $0.overlaps(first...last) }
  }

  private func hold(_ node: Int, by fault: Fault, for call: ControlCall?) {
    let victims: [String] = [services[node].name]
    run.beginTestFault(FaultRecord(fault, victims: victims), timeout: call?.command?.timeout)
    control.injected.removeAll { $0.fault == fault && $0.victims == victims }
    if fault.endsNodes {
      call?.stopped.insert(node)
      // Docker resumes a paused container, so that it can handle its stop signal.
      unpauseByTest(node)
      if !startup.hasCompleted(node) { startup.reset(node, at: run.now) }
    }
    control.owners[node] = call?.commands
  }

  func unpauseByTest(_ node: Int) {
    let victims: [String] = [services[node].name]
    run.endTestFaults { $0.fault == .pause && $0.victims == victims }
    if !run.isStoppedByTest(node) { control.owners[node] = nil }
  }

  /// Starts a service as soon as no injected fault holds it down.
  func startByTest(_ node: Int) {
    let (name, now) = (services[node].name, run.now)
    let hasExited: Bool = startup.hasCompleted(node) || restarts.dueTime(of: node) != nil
    if starts[node] == nil, hasExited { run.setIdle(true, node) }
    guard run.isStoppedByTest(node) else { return }
    control.owners[node] = nil
    startup.reset(node, at: now)
    hosts.allowRestart(of: node)
    run.endTestFaults { $0.fault.endsNodes && $0.victims == [name] }
    run.setIdle(false, node)
  }

  /// Keeps a service down that has ended because of `eddy-ctl kill -s`, as Docker does whatever its restart policy is.
  /// Returns false for any other exit.
  func holdIfSignaled(_ node: Int, _ ending: CommandRun.Ending) -> Bool {
    guard let signal = control.signals[node], let code = ending.exitCode, node != test.until else {
      return false
    }
    let policy: StopPolicy = services[node].stop
    let asksToExit: Bool = signal.number == policy.signal || Self.exitSignals.contains(signal.number)
    let isPrompt: Bool = run.now <= signal.time + policy.gracePeriod
    let isShutdown: Bool = code == 0 || (isPrompt && !Self.crashCodes.contains(code))
    let isBySignal: Bool = code == 128 + Int(signal.number)
    guard isBySignal || (asksToExit && isShutdown) else { return false }
    hold(node, by: .kill, for: nil)
    return true
  }
}
