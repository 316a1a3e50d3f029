import EddyHistory
import EddyNetwork
import EddyRun
import EddyServices
import EddyTiming

// Connects the state machines of the services to the faults and to the hosts.

extension RunningProject: ServiceEngine {
  func mayBeUnhealthyByFault(_ node: Int, since time: Instant) -> Bool {
    excuses.mayBeUnhealthyByFault(node, since: time)
  }

  func carryOut(_ order: ServiceLifecycle.Order, on node: Int) {
    switch order {
    case .host(.start):
      deployments.noteStart(of: node)
      if states[node].startCount == 0 { actions.renewRemovedVolumes(of: node) }
      if run.network.isDown(node) { run.planFaults(afterRestartOf: node) }
      run.carryOut(.start, on: node)
      // No client waits for the reply to `init`, so the node receives messages at once.
      run.network.admit(node)
    case .host(let order):
      if order != .resume { hangs.findDeadlocks(in: node) }
      run.carryOut(order, on: node)
    case .signal(let number): hosts.send(signal: number, to: node)
    // A service with `restart: true` need not cope with a new address while it runs.
    case .endpoint(.attachedAtNewAddress)
    where test.composition.followers(of: [node]).contains(where: { states[$0].isUp }):
      hosts.setEndpoint(.attached, of: node)
    case .endpoint(let endpoint): hosts.setEndpoint(endpoint, of: node)
    case .newContainer(let changesVersion):
      hosts.setVersion(states[node].version, of: node)
      actions.renewRemovedVolumes(of: node)
      if changesVersion { rollout.noteStart(of: node, isUpgrade: states[node].isUpgraded, at: now) }
    case .check(let arguments): run.perform(.startSide(SideProgram(.healthCheck, arguments), node: node))
    case .killCheck: run.perform(.killSide(.healthCheck, node: node))
    case .warnOfSlowStop(let time, let wasIgnored):
      run.warnOfSlowStop(of: node, after: time, wasIgnored: wasIgnored)
    }
  }

  func take(_ order: NodeOrder, for node: Int) {
    switch order {
    case .wipe where deployments.keepsContainer(of: node, in: .wipe): send(.kill(.kill), to: node)
    case .kill, .cutPower, .wipe: send(.kill(order), to: node)
    // A deployment stops a reserved service in its turn.
    case .terminate: if !states[node].isReserved { send(.stop(timeout: nil), to: node) }
    case .recreate: deployments.recreate(node)
    // These follow from the holds.
    case .start, .pause, .resume: break
    }
  }

  func faultsDidChange() {
    let records: [FaultRecord] = run.activeRecords
    for (node, name) in options.nodes.enumerated() {
      var holds: ServiceLifecycle.Holds = []
      for record in records where record.victims.contains(name) {
        if record.fault.endsNodes { holds.insert(record.isByTest ? .stoppedByTest : .stoppedByFault) }
        if record.fault == .pause { holds.insert(record.isByTest ? .pausedByTest : .pausedByFault) }
      }
      send(.held(holds), to: node)
    }
  }

  func status(of node: Int) -> NodeStatus {
    switch states[node].phase {
    case .absent: .absent
    case .exited: .exited
    case .stopping(nil) where !states[node].isReserved: .normal
    case .stopping: .stopping(restarts: true)
    case .waiting: states[node].isReserved ? .awaitingDependencies : .normal
    case .starting, .running: states[node].isReserved ? .stopping(restarts: true) : .normal
    }
  }
}
