import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

/// Watches the services that their restart policy has restarted. One that never stays up has failed, and so has one that
/// an uncaught exception ends before any fault.
final class CrashLoops: ProjectPart {
  unowned let project: RunningProject
  /// The only services that can still turn out to be in a crash loop; nil for all.
  private(set) var suspects: [Int]?
  /// When the wait for them ran out of time.
  private var lastChance: Instant?
  private var exitsWithoutFault: [CommandRun] = []
  /// Those of them that came soon after a start.
  private var earlyExits: [CommandRun] = []

  init(_ project: RunningProject) { self.project = project }

  /// When the last service that its policy has restarted will have shown that it can stay up.
  var endOfProbations: Instant? { states.filter(\.isUp).map { $0.lastStart + $0.restarts.probation }.max() }

  /// The services that have not stayed up since their last failure.
  var unstableServices: [Int] {
    services.indices.filter { service in
      let state: ServiceLifecycle = states[service]
      return state.restarts.probation > .zero && suspects?.contains(service) != false
        && project.mustWork(service)
        && (!state.isUp || now < state.lastStart + state.restarts.probation)
    }
  }

  /// The deadline of a wait for stable services; nil if the wait must end. At the first deadline, a restarted service gets one
  /// more chance to stay up.
  func extend(_ deadline: Instant) -> Instant? {
    let unstable: [Int] = unstableServices
    if let start = lastChance {
      let hasFailedAgain: Bool = run.testRecord.endedServices.contains {
        $0.end > start && unstable.contains($0.node)
      }
      return now >= deadline || unstable.isEmpty || hasFailedAgain ? nil : deadline
    }
    guard now >= deadline else { return deadline }
    let ends: [Instant] = unstable.map { states[$0] }.map {
      ($0.isUp ? $0.lastStart : max(now, $0.nextDeadline ?? now)) + $0.restarts.probation
    }
    if !unstable.isEmpty { giveLastChance(to: unstable) }
    return ends.max()
  }

  /// From now on, only these services can be in a crash loop, and only while they are down.
  func giveLastChance(to services: [Int]) { (lastChance, suspects) = (now, services) }

  /// Chooses the services that are worth watching after a failure. Returns whether there are any.
  ///
  /// - Parameter unstarted: The service whose start has failed.
  func watchSuspects(besides unstarted: Int?) -> Bool {
    let exits: [CommandRun] = run.testRecord.endedServices
    let failed: [Int?] = exits.filter { $0.failure != nil }.map(\.node) + [unstarted]
    let gone: [Int] = services.indices.filter {
      failed.contains($0) || (states[$0].startCount == 0 ? states[$0].isLive : states[$0].isHeldByTest)
    }
    /// Whether a service may exit only because another is gone.
    func mayNeed(_ node: Int, _ other: Int) -> Bool {
      if test.composition.withDependencies([node]).contains(other) { return true }
      if test.clients.contains(other) || test.composition.withDependencies([other]).contains(node) {
        return false
      }
      return other == unstarted || !failed.contains(other) || project.isServer(other)
    }
    let found: [Int] = unstableServices.filter { (node: Int) -> Bool in
      let state: ServiceLifecycle = states[node]
      guard state.restarts.count > 1, let last = exits.last(where: { $0.node == node }),
        !gone.contains(where: { mayNeed(node, $0) })
      else { return false }
      // One that has far outlived its last attempt has got past the cause.
      return state.isUp ? now - state.lastStart <= (last.end - last.start) * 2 : last.start == state.lastStart
    }
    (lastChance, suspects) = (nil, found)
    return !found.isEmpty
  }

  /// Turns the last exit of each service that never stayed up into a failure. Returns those services.
  @discardableResult
  func recordFailures() -> [Int] {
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

  /// Whether a running service has no reason to exit: nothing has disturbed the run, and it no longer waits for a dependency.
  func mustStayUp(_ node: Int) -> Bool {
    guard project.period != .afterFailure, node != test.until, !project.isDisturbed else { return false }
    let state: ServiceLifecycle = states[node]
    if run.phase == .setup {
      return now - state.lastStart >= RunningProject.startTime && state.restarts.count == 0
        && isSetupOnlyWaiting(for: node)
    }
    let hasServed: Bool =
      hosts.hasAcceptedConnection(node) || state.health.isHealthy(since: state.lastStart) == true
    return hasServed && state.restarts.probation == .zero
      || now - state.lastStart >= max(RunningProject.startTime, state.restarts.probation)
  }

  /// A service without a health check prolongs the setup while it sleeps. If the others are ready, it has nothing to wait for.
  private func isSetupOnlyWaiting(for node: Int) -> Bool {
    guard project.isStartupSettled, project.commands.schedule?.first == nil else { return false }
    return services.indices.allSatisfy { other in
      let isIdle: Bool = hosts.nextDeadline(of: other).map { $0 > now + project.patience } ?? true
      return other == node || states[other].hasExited
        || states[other].isUp && (isIdle || project.isServer(other))
    }
  }

  /// Takes the exit of a service that ``mustStayUp(_:)``. It is allowed if a dependency did not listen yet.
  func noteExitWithoutFault(_ exit: CommandRun) {
    let isStarting: Bool = !hosts.hasAcceptedConnection(exit.node)
    if isStarting, exit.output.contains(where: Self.reportsNoPeer) { return }
    if run.phase != .setup || exit.site != nil { exitsWithoutFault.append(exit) }
  }

  /// Takes any other exit. After the setup, an uncaught exception of a young service may be a bug, or its way to wait.
  func noteEarlyExit(_ exit: CommandRun) {
    guard exit.site != nil, run.phase != .setup, project.period != .afterFailure, !project.isDisturbed,
      !exit.output.contains(where: Self.reportsNoPeer)
    else { return }
    exitsWithoutFault.append(exit)
    earlyExits.append(exit)
  }

  private static func reportsNoPeer(_ line: String) -> Bool {
    line.reportsConnectionError || line.reportsUnknownHost
  }

  /// Whether another service may only not have been ready.
  static func reportsMissingPeer(_ message: String) -> Bool {
    ["connection refused", "econnrefused"].contains { message.lowercased().contains($0) }
      || message.reportsUnknownHost
  }

  private static func reportsWait(_ message: String) -> Bool {
    let words: [String] = ["ready", "unavailable", "503", "timeout", "timed out", "starting up", "connect"]
    return words.contains { message.lowercased().contains($0) }
  }

  /// Turns those exits into failures, or into gaps if only their code says that something went wrong. Call it when the run is over.
  func recordExitsWithoutFault() {
    let failed: [Int] = run.testRecord.endedServices.filter { $0.failure != nil }.map(\.node)
    for exit in exitsWithoutFault where !failed.contains(exit.node) {
      guard case .restarted(let code) = exit.ending,
        let index = run.testRecord.endedServices.firstIndex(of: exit)
      else { continue }
      let message: String = exit.message ?? ""
      let mayHaveWaited: Bool =
        Self.reportsMissingPeer(message) || earlyExits.contains(exit)
        || !hosts.hasAcceptedConnection(exit.node) && Self.reportsWait(message)
      if exit.site != nil, !mayHaveWaited {
        run.testRecord.endedServices[index].ending = .failed(
          "exited with code \(code) before any fault", code: code)
        continue
      }
      let name: String = services[exit.node].name
      let printed: String =
        exit.message.flatMap { $0.isEmpty ? nil : " after printing `\($0.excerpt(limit: 200))`" } ?? ""
      let gap: String =
        "\(name) exited with code \(code)\(printed), although no fault had started, and its policy restarted it. "
        + (mayHaveWaited
          ? "If it waits for another service, use depends_on with the condition service_healthy."
          : "If it is meant to exit, let it use the code 0.")
      run.addGap(.service, "exits of \(name)", need: .everyRun, gap)
    }
  }

  /// Adds a warning for each other service that its policy has restarted: while it started, or after a fault.
  func warnOfRestarts() {
    for (node, service) in services.enumerated() where states[node].restarts.count > 0 {
      let exits = run.testRecord.endedServices.filter { $0.node == node }
      let restarted = exits.compactMap {
        if case .restarted(let code) = $0.ending { (code, $0.message ?? "") } else { nil }
      }
      guard exits.allSatisfy({ $0.failure == nil }), !exitsWithoutFault.contains(where: { $0.node == node }),
        let (code, line) = restarted.last(where: { $0.0 != 0 }) ?? restarted.last
      else { continue }
      let printed = line.isEmpty ? "" : " after printing `\(line.excerpt(limit: 200))`"
      let reason: String =
        service.restart == .no ? "because a fault may have disturbed it" : "by its restart policy"
      let text =
        "\(service.name) needed \(restarted.count.counted("restart")) \(reason). It exited with code \(code)\(printed)."
        + (code == 0 || service.restart == .no
          ? "" : #" To make such an exit fail the test, set restart: "no"."#)
      run.warn(
        .warning(
          .restartedByPolicy, text, about: service.name, code == 0 ? "success" : "failure",
          line.messagePattern.joined(separator: " ")))
    }
  }
}
