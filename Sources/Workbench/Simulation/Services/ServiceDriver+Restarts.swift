import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// The exits of services that do not fail a run by themselves: those under a restart policy, and those of optional
// dependencies. A crash, such as SIGSEGV, always fails, and so does a service that never stays up.

extension ServiceDriver {
  /// The exit codes by which a shell reports that SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV or SIGSYS killed its child.
  static let crashCodes = [4, 5, 6, 7, 8, 11, 31].map { 128 + $0 }

  /// When a restart policy next starts a service. A service that a fault holds waits for the end of the fault.
  var nextRestart: Instant? {
    services.indices.lazy.filter { !self.run.isHeldByFault($0) }.compactMap(restarts.dueTime).min()
  }

  /// When the last service that its policy has restarted will have shown that it can stay up.
  var endOfProbations: Instant? {
    services.indices.compactMap { service in starts[service].map { $0 + restarts.probation(of: service) } }
      .max()
  }

  /// The services that have not stayed up since their last failure.
  var unstableServices: [Int] {
    services.indices.filter { service in
      let probation = restarts.probation(of: service)
      return probation > .zero && lastChance?.services.contains(service) != false
        && !startup.hasCompleted(service) && !isHeldByTest(service)
        && starts[service].map { run.now < $0 + probation } ?? true
    }
  }

  /// Records the exit of a service that its policy restarts. Returns false, and does nothing, for any other exit.
  func scheduleRestart(of node: Int, after ending: CommandRun.Ending) -> Bool {
    guard let code = ending.exitCode, !Self.crashCodes.contains(code),
      restarts.noteExit(of: node, code: code, after: run.now - (starts[node] ?? run.now), at: run.now)
    else { return false }
    run.testRecord.endedServices.append(record(of: node, .restarted(code: code)))
    return true
  }

  func startDueRestarts(at now: Instant) {
    for service in services.indices where restarts.dueTime(of: service).map({ $0 <= now }) == true {
      guard !run.isHeldByFault(service) else { continue }
      restarts.noteStart(of: service)
      run.perform(.order(.start, node: service))
    }
  }

  /// A health check that has passed says nothing about a service that has been restarted since.
  func noteRestart(of node: Int) {
    if case .starting = stage, control.startCounts[node, default: 0] > 1 {
      return startup.noteStart(of: node, at: run.now)
    }
    guard restarts.count(of: node) > 0 else { return }
    switch stage {
    case .recovering: startup.noteStart(of: node, at: run.now)
    case .checkingHealth: startup.checkUntilHealthy(node, at: run.now)
    default: break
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
    let ends = unstable.map { (starts[$0] ?? restarts.dueTime(of: $0) ?? now) + restarts.probation(of: $0) }
    guard let end = ends.max() else { return true }
    (lastChance, deadline) = ((now, unstable), end)
    return false
  }

  /// Turns the last exit of each service that never stayed up into a failure. Returns those services.
  @discardableResult
  func failCrashLoops() -> [Int] {
    unstableServices.filter { service in
      guard starts[service] == nil || lastChance == nil,
        let last = run.testRecord.endedServices.lastIndex(where: { $0.node == service }),
        case .restarted(let code) = run.testRecord.endedServices[last].ending
      else { return false }
      run.testRecord.endedServices[last].ending = .crashLoop(
        code: code, restarts: restarts.count(of: service) - 1)
      return true
    }
  }

  /// Records the failure of a service that the waiting services do not require. Returns false for any other exit.
  func excuseOptional(_ node: Int, _ ending: CommandRun.Ending) -> Bool {
    let name = services[node].name
    let dependencies = services.flatMap(\.dependencies).filter { $0.service == name }
    guard case .exited(let code) = ending, code != 0, !Self.crashCodes.contains(code) else { return false }
    // The end of a kill also starts a service that the test has already continued without.
    if startup.hasCompleted(node) { return true }
    guard case .starting = stage, node != test.until,
      dependencies.contains(where: { $0.condition != .started }),
      !dependencies.contains(where: \.isRequired)
    else { return false }
    run.testRecord.endedServices.append(record(of: node, .optional(code: code)))
    startup.noteCompletion(of: node)
    let text =
      "\(name) exited with code \(code). It is an optional dependency (required: false), so the test continues without it."
    run.warn(.warning(.optionalServiceExited, text, about: name))
    return true
  }

  /// Adds a warning for each service that its policy has restarted, because the restarts may hide a bug.
  func warnOfRestarts() {
    for (node, service) in services.enumerated() where restarts.count(of: node) > 0 {
      let exits = run.testRecord.endedServices.filter { $0.node == node }
      let restarted = exits.compactMap {
        if case .restarted(let code) = $0.ending { (code, $0.output.last) } else { nil }
      }
      guard exits.allSatisfy({ $0.failure == nil }),
        let (code, line) = restarted.last(where: { $0.0 != 0 }) ?? restarted.last
      else { continue }
      let printed = line.map { " after printing `\($0.excerpt(limit: 200))`" } ?? ""
      let text =
        "\(service.name) needed \(restarted.count.counted("restart")) by its restart policy. It exited with code \(code)\(printed)."
        + (code == 0 ? "" : #" To make such an exit fail the test, set restart: "no"."#)
      run.warn(
        .warning(
          .restartedByPolicy, text, about: service.name, code == 0 ? "success" : "failure",
          line?.excerpt(limit: 200).withoutQuantities ?? ""))
    }
  }
}
