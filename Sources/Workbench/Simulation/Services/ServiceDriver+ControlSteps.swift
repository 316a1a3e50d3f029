import EddyHistory
import EddyRun
import EddyServices

// What the steps of eddy-ctl do to services. A fault of the test holds each service that it has stopped or paused.

extension ServiceDriver {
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
      send(.replace(version: nil, atNewAddress: false), to: node)
      hold(node, by: .recreate, for: call)
    case .replace(let isUpgrade?):
      guard state.isUpgraded != isUpgrade else { return }
      send(.replace(version: isUpgrade ? 1 : 0, atNewAddress: false), to: node)
      hold(node, by: isUpgrade ? Fault.upgrade : Fault.rollback, for: call)
    case .remove:
      guard state.phase != .absent else { return }
      guard state.status == "exited" else { throw failure(of: node, "was started again by another call") }
      send(.remove, to: node)
    case .removeVolumes(let includesNamed): removeVolumes(of: node, includesNamed: includesNamed, for: call)
    case .signal(let number):
      if state.isUp { send(.signal(number), to: node) } else { warnOfLostSignal(to: node, by: call) }
    case .pause:
      if hasEnded || state.isStoppedByTest {
        if call.command?.operands.isEmpty == true { return }
        throw failure(of: node, "is not running")
      }
      hold(node, by: .pause, for: call)
    case .unpause: unpauseByTest(node)
    case .start:
      if state.holds.contains(.pausedByTest) { throw failure(of: node, "is paused. Use unpause") }
      startByTest(node)
    case .awaitCondition, .awaitStart, .awaitStop: break
    }
  }

  func hold(_ node: Int, by fault: Fault, for call: ControlCall?) {
    let victims: [String] = [services[node].name]
    if fault.has(.endsGracefully) { send(.stop(timeout: call?.command?.timeout), to: node) }
    run.beginTestFault(FaultRecord(fault, victims: victims))
    control.injected.removeAll { $0.fault == fault && $0.victims == victims }
    if fault.endsNodes {
      send(.unreserve, to: node)
      // Docker resumes a paused container, so that it can handle its stop signal.
      unpauseByTest(node)
    }
    control.owners[node] = call?.commands
  }

  func unpauseByTest(_ node: Int) {
    let victims: [String] = [services[node].name]
    run.endTestFaults { $0.fault == .pause && $0.victims == victims }
    if !states[node].isStoppedByTest { control.owners[node] = nil }
  }

  /// Starts a service as soon as no injected fault holds it down.
  func startByTest(_ node: Int) {
    let victims: [String] = [services[node].name]
    control.owners[node] = nil
    run.endTestFaults { $0.fault.endsNodes && $0.victims == victims }
    // A fault or an upgrade starts the services that it has reserved, in the right order.
    if !states[node].isReserved || !startup.steps.isEmpty { send(.start, to: node) }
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
        control.removedVolumes.insert(volume)
      } else {
        warn(of: call, "kept the volume \(volume), which is still in use by \(users.enumerated(limit: 4))")
      }
    }
  }

  func renewRemovedVolumes(of node: Int) {
    let removed: [String] = services[node].volumes.filter { control.removedVolumes.remove($0) != nil }
    if !removed.isEmpty { hosts.wipe(volumes: removed, of: node) }
  }
}
