import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// The exits of services. Those under a restart policy, of optional dependencies and of disturbed setup jobs do not fail a run
// by themselves. A crash, such as SIGSEGV, always fails, and so does a service that never stays up.

extension ServiceDriver {
  func noteEnd(of node: Int, _ ending: CommandRun.Ending) {
    run.abandonOperations { $0.node == node }
    if case .stopping(_?) = states[node].phase { run.noteEnd(of: node) }
    guard ending != .killed, !run.isFinished else { return send(.wasKilled, to: node) }
    // An unknown ending counts as a crash.
    let code: Int = ending.exitCode ?? ServiceLifecycle.crashCodes[0]
    if node != test.until, states[node].isAnswerToSignal(code: code, at: now) {
      send(.wasKilled, to: node)
      return hold(node, by: .kill, for: nil)
    }
    let wasSettled: Bool = isStartupSettled
    let isJob: Bool = node != test.until && services.setupJobs.contains(services[node].name)
    send(.exited(code: code, isExcused: isJob && code != 0 && mayHaveFailedByFault(job: node)), to: node)
    guard states[node].hasExited else {
      return run.testRecord.endedServices.append(record(of: node, .restarted(code: code)))
    }
    rollout.finished.insert(node)
    if excuseOptional(node, ending, isJob: isJob) { return }
    if code == 0 {
      warnOfEarlyExit(of: node)
    } else if case .starting = stage, waitsAfterStart || !wasSettled, node != test.until {
      return failSetup(of: node, "it \(ending.inWords) before all services were up")
    }
    run.testRecord.endedServices.append(record(of: node, ending))
    // A call of eddy-ctl that waits for a job returns its failure.
    if code != 0, !isJob || control.calls.isEmpty { finish() }
  }

  /// When the last service that its policy has restarted will have shown that it can stay up.
  var endOfProbations: Instant? { states.filter(\.isUp).map { $0.lastStart + $0.restarts.probation }.max() }

  /// The services that have not stayed up since their last failure.
  var unstableServices: [Int] {
    services.indices.filter { service in
      let state: ServiceLifecycle = states[service]
      return state.restarts.probation > .zero && lastChance?.services.contains(service) != false
        && state.isLive
        && (!state.isUp || now < state.lastStart + state.restarts.probation)
    }
  }

  /// Whether the final health checks must end. At their deadline, a restarted service gets one more chance to stay up.
  func isOutOfTime(at now: Instant) -> Bool {
    let unstable = unstableServices
    if let start = lastChance?.start {
      return now >= deadline || unstable.isEmpty
        || run.testRecord.endedServices.contains { $0.end > start && unstable.contains($0.node) }
    }
    guard now >= deadline else { return false }
    let ends: [Instant] = unstable.map { states[$0] }.map {
      ($0.isUp ? $0.lastStart : max(now, $0.nextDeadline ?? now)) + $0.restarts.probation
    }
    guard let end = ends.max() else { return true }
    (lastChance, deadline) = ((now, unstable), end)
    return false
  }

  /// Turns the last exit of each service that never stayed up into a failure. Returns those services.
  @discardableResult
  func failCrashLoops() -> [Int] {
    unstableServices.filter { service in
      guard !states[service].isUp || lastChance == nil,
        let last = run.testRecord.endedServices.lastIndex(where: { $0.node == service }),
        case .restarted(let code) = run.testRecord.endedServices[last].ending
      else { return false }
      run.testRecord.endedServices[last].ending = .crashLoop(
        code: code, restarts: states[service].restarts.count - 1)
      return true
    }
  }

  /// Records the failure of a service that the waiting services do not require. Returns false for any other exit.
  private func excuseOptional(_ node: Int, _ ending: CommandRun.Ending, isJob: Bool) -> Bool {
    let name = services[node].name
    let dependencies = services.flatMap(\.dependencies).filter { $0.service == name }
    guard case .exited(let code) = ending, code != 0, !ServiceLifecycle.crashCodes.contains(code) else {
      return false
    }
    let isStarting: Bool = if case .starting = stage { true } else { false }
    guard isStarting || isJob, node != test.until,
      dependencies.contains(where: { $0.condition != .started }),
      !dependencies.contains(where: \.isRequired)
    else { return false }
    run.testRecord.endedServices.append(record(of: node, .optional(code: code)))
    let text =
      "\(name) exited with code \(code). It is an optional dependency (required: false), so the test continues without it."
    run.warnOnce(.warning(.optionalServiceExited, text, about: name))
    return true
  }

  /// Adds a warning for each service that its policy has restarted, because the restarts may hide a bug.
  func warnOfRestarts() {
    for (node, service) in services.enumerated() where states[node].restarts.count > 0 {
      let exits = run.testRecord.endedServices.filter { $0.node == node }
      let restarted = exits.compactMap {
        if case .restarted(let code) = $0.ending { (code, $0.output.last) } else { nil }
      }
      guard exits.allSatisfy({ $0.failure == nil }),
        let (code, line) = restarted.last(where: { $0.0 != 0 }) ?? restarted.last
      else { continue }
      let printed = line.map { " after printing `\($0.excerpt(limit: 200))`" } ?? ""
      let reason: String =
        service.restart == .no ? "because a fault may have disturbed it" : "by its restart policy"
      let text =
        "\(service.name) needed \(restarted.count.counted("restart")) \(reason). It exited with code \(code)\(printed)."
        + (code == 0 || service.restart == .no
          ? "" : #" To make such an exit fail the test, set restart: "no"."#)
      run.warn(
        .warning(
          .restartedByPolicy, text, about: service.name, code == 0 ? "success" : "failure",
          line?.excerpt(limit: 200).withoutQuantities ?? ""))
    }
  }
}
