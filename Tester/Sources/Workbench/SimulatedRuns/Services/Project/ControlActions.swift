import EddyHistory
import EddyRun
import EddyServices

/// What the steps of `eddy-ctl` do to services. A fault of the test holds each service that it has stopped or paused.
final class ControlActions: ProjectPart {
  unowned let project: RunningProject
  /// The faults that `heal` ends.
  private var injected: [FaultRecord] = []
  /// For each service that the test has stopped or paused, the test commands that may have done so.
  private var owners: [Int: [Int]] = [:]
  /// The volumes that the next container to mount them gets empty.
  private var removedVolumes: Set<String> = []

  init(_ project: RunningProject) { self.project = project }

  func act(_ action: ControlStep.Action, on node: Int, for call: ControlCall) throws(Deployment.Failure) {
    let state: ServiceLifecycle = states[node]
    let hasEnded: Bool = state.phase == .absent || state.hasExited
    switch action {
    case .stop: if !hasEnded { hold(node, by: .stop, for: call) }
    case .kill:
      if !state.isUp, hasEnded || state.isStoppedByTest { warnOfLostSignal(to: node, by: call) }
      if !hasEnded { hold(node, by: .kill, for: call) }
    case .replace(nil):
      guard state.phase != .absent else { return }
      project.send(.replace(version: nil, atNewAddress: false), to: node)
      hold(node, by: .recreate, for: call)
    case .replace(let isUpgrade?):
      guard state.isUpgraded != isUpgrade else { return }
      project.send(.replace(version: isUpgrade ? 1 : 0, atNewAddress: false), to: node)
      hold(node, by: isUpgrade ? Fault.upgrade : Fault.rollback, for: call)
    case .remove:
      guard state.phase != .absent else { return }
      guard state.status == "exited" else {
        throw project.failure(of: node, "was started again by another call")
      }
      project.send(.remove, to: node)
    case .removeVolumes(let includesNamed): removeVolumes(of: node, includesNamed: includesNamed, for: call)
    case .signal(let number):
      if state.isUp { project.send(.signal(number), to: node) } else { warnOfLostSignal(to: node, by: call) }
    case .pause:
      if hasEnded || state.isStoppedByTest {
        if call.command?.operands.isEmpty == true { return }
        throw project.failure(of: node, "is not running")
      }
      hold(node, by: .pause, for: call)
    case .unpause: unpauseByTest(node)
    case .start:
      if state.holds.contains(.pausedByTest) { throw project.failure(of: node, "is paused. Use unpause") }
      startByTest(node)
    case .awaitCondition, .awaitStart, .awaitStop: break
    }
  }

  func hold(_ node: Int, by fault: Fault, for call: ControlCall?) {
    let victims: [String] = [services[node].name]
    if fault.has(.endsGracefully) { project.send(.stop(timeout: call?.command?.timeout), to: node) }
    run.beginTestFault(FaultRecord(fault, victims: victims))
    injected.removeAll { $0.fault == fault && $0.victims == victims }
    if fault.endsNodes {
      project.send(.unreserve, to: node)
      // Docker resumes a paused container, so that it can handle its stop signal.
      unpauseByTest(node)
    }
    owners[node] = call?.commands
  }

  private func unpauseByTest(_ node: Int) {
    let victims: [String] = [services[node].name]
    run.endTestFaults { $0.fault == .pause && $0.victims == victims }
    if !states[node].isStoppedByTest { owners[node] = nil }
  }

  /// Starts a service as soon as no injected fault holds it down.
  private func startByTest(_ node: Int) {
    let victims: [String] = [services[node].name]
    owners[node] = nil
    run.endTestFaults { $0.fault.endsNodes && $0.victims == victims }
    // A fault or an upgrade starts the services that it has reserved, in the right order.
    if !states[node].isReserved || !project.deployments.startup.steps.isEmpty {
      project.send(.start, to: node)
    }
  }

  /// Whether a test command may be about to start a service that it has stopped.
  func isControlling(_ command: Int) -> Bool {
    owners.values.contains { $0.contains(command) }
  }

  /// Ends the test's faults before the final checks, and starts what a command would have started had it not been killed.
  func end() {
    func wasKilled(_ commands: [Int]) -> Bool {
      commands.contains { run.testRecord.commands[$0].ending == .killed }
    }
    heal()
    project.calls.dropCalls(ofCommands: wasKilled)
    for node in owners.keys.sorted() where wasKilled(owners[node] ?? []) {
      unpauseByTest(node)
      if states[node].isStoppedByTest { startByTest(node) }
    }
  }

  // MARK: Faults

  /// Returns the services that the faults hold down.
  func inject(_ records: [FaultRecord]) -> [Int] {
    for record in records where !run.activeRecords.contains(record) {
      injected.append(record)
      run.beginTestFault(record)
    }
    return nodes(endedBy: records)
  }

  /// Ends the faults of `eddy-ctl fault`. Returns the services that they have held down.
  @discardableResult
  func heal() -> [Int] {
    let records: [FaultRecord] = exchange(&injected, with: [])
    run.endTestFaults { records.contains($0) }
    return nodes(endedBy: records)
  }

  private func nodes(endedBy records: [FaultRecord]) -> [Int] {
    let names: [String] = records.filter { $0.fault.endsNodes }.flatMap { $0.victims }
    return services.indices.filter { names.contains(services[$0].name) }
  }

  // MARK: Volumes

  /// As in Docker, a named volume stays while any container uses it.
  private func removeVolumes(of node: Int, includesNamed: Bool, for call: ControlCall) {
    for mount in services[node].files.mounts where !mount.isExternal {
      guard case .volume(let volume) = mount.source else { continue }
      let isAnonymous: Bool = volume.hasPrefix(services[node].name + "@")
      guard isAnonymous || includesNamed else { continue }
      // Without names, Docker would have removed the caller too. One that can write would lose its later writes.
      let mayWrite: Bool = services[call.node].files.mounts.contains {
        $0.source == mount.source && !$0.isReadOnly
      }
      let ignored: Int? = call.command?.operands.isEmpty == true && !mayWrite ? call.node : nil
      let users: [String] = services.indices.filter {
        $0 != ignored && states[$0].phase != .absent && services[$0].volumes.contains(volume)
      }.map { services[$0].name }
      if isAnonymous || users.isEmpty {
        removedVolumes.insert(volume)
      } else {
        warn(of: call, "kept the volume \(volume), which is still in use by \(users.enumerated(limit: 4))")
      }
    }
  }

  func renewRemovedVolumes(of node: Int) {
    let removed: [String] = services[node].volumes.filter { removedVolumes.remove($0) != nil }
    if !removed.isEmpty { hosts.wipe(volumes: removed, of: node) }
  }

  // MARK: Warnings

  /// The call succeeds, because a test cannot know whether a random fault has the service down.
  private func warnOfLostSignal(to node: Int, by call: ControlCall) {
    // Without names, the call means the running services.
    let targets: [Int] = call.deployment?.steps.flatMap { $0.nodes } ?? []
    if call.command?.operands.isEmpty == true, targets.contains(where: { states[$0].isUp }) { return }
    warn(of: call, "had no effect on \(services[node].name), which was not running")
  }

  /// Tells the caller and the user what a successful call has left undone.
  private func warn(of call: ControlCall, _ words: String) {
    call.errors += "\(ControlCommand.program): \(words)\n"
    run.warnOnce(.warning(.failedControlCall, "\(call.quoted) \(words).", about: call.quoted, words))
  }

  func warnOfIgnoredSignal(_ signal: Int32, to node: Int) {
    let subject = "\(services[node].name) ignored \(StopPolicy.signalName(signal))"
    let text: String =
      "\(subject), because PID 1 of a container gets only the signals that it handles. Add a handler, or set init: true."
    run.warnOnce(.warning(.failedControlCall, text, about: subject))
  }
}
