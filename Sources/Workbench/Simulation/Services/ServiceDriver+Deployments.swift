import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// The new containers that Eddy deploys by itself, for the fault `recreate` and for the steps of a rolling upgrade.

extension ServiceDriver {
  /// The default time for a deployment to go on after the faults. It is less than ``patience``, because drivers cost CPU time.
  private static let deploymentPatience = Duration.seconds(100)

  /// The services that Eddy may restart with a dependency, without ending a part of the test.
  var restartableServices: [Int] {
    states.indices.filter {
      !states[$0].hasExited && !states[$0].isStoppedByTest && !test.clients.contains($0)
    }
  }

  /// Carries out the fault `recreate`, which holds the service down for as long as it lasts.
  func recreate(_ node: Int) {
    guard !states[node].hasExited, !states[node].isStoppedByTest else {
      return planContainer(of: node, for: .recreate)
    }
    let restartable: [Int] = restartableServices.filter {
      services[$0].sparedFrom.isDisjoint(with: [.kill, .stop])
    }
    planContainer(of: node, for: .recreate, atNewAddress: true)
    deploy(node, test.composition.replacing([node], isUpgrade: nil, restartable: restartable))
  }

  @discardableResult
  func deploy(_ node: Int, _ steps: [ControlStep]) -> Deployment {
    send(.reserve, to: node)
    let deployment = Deployment(steps, by: .eddy, on: self)
    deployments.append(deployment)
    return deployment
  }

  func advanceDeployments() {
    for deployment in deployments {
      if (try? deployment.advance(act)) == false {
        guard let limit = timeToGiveUp(deployment), now >= limit else { continue }
        if let wait = deployment.wait, let dependent = wait.dependent, states[wait.node].isHeldByTest {
          // The test wants to go on without the dependency.
          send(.unreserve, to: dependent)
          continue
        }
        giveUp(deployment)
      }
      deployments.removeAll { $0 === deployment }
    }
  }

  /// Begins an action of the startup or of one of ``deployments``.
  func act(_ action: ControlStep.Action, on node: Int) {
    if case .start = action { return send(.start, to: node) }
    let state: ServiceLifecycle = states[node]
    guard action.stopsService, state.isReserved || state.isUp || state.isLive else { return }
    if !state.isReserved, !state.isStoppedByTest {
      send(.reserve, to: node)
      if action == .stop { run.noteRestart(of: node, as: .dependentRestart) }
    }
    send(.stop(timeout: nil), to: node)
  }

  /// The end of a wait for a service. The time under faults does not count.
  func endOfPatience(with node: Int, since start: Instant) -> Instant? {
    let service: ServiceDefinition = states[node].service
    var allowed: Duration =
      (options.livenessBound ?? Self.deploymentPatience) + service.stop.gracePeriod + Self.startTime
    if let check = service.healthCheck { allowed += check.startPeriod + check.interval }
    return endOfFaults.map { max($0, start) + allowed }
  }

  func timeToGiveUp(_ deployment: Deployment) -> Instant? {
    guard let wait = deployment.wait, !states[wait.node].isStopping else { return nil }
    if states[wait.node].isHeldByTest, wait.dependent != nil {
      let awaited: [Int] = control.calls.compactMap { $0.deployment?.wait?.node }
      if isInFinalChecks || awaited.contains(where: { states[$0].isReserved }) { return now }
    } else if states[wait.node].isStoppedByTest, deployment !== rollout.current?.deployment {
      // `eddy-ctl fault` may hold a service for as long as the test likes, unless the load waits for its upgrade.
      return nil
    }
    return endOfPatience(with: wait.node, since: wait.since)
  }

  /// Starts the waiting services anyway, so that the final checks blame only the one that is not ready.
  private func giveUp(_ deployment: Deployment) {
    if deployment === rollout.current?.deployment { rollout.giveUp() }
    for node in deployment.steps.flatMap(\.nodes) { send(.unreserve, to: node) }
    guard let wait = deployment.wait, let dependent = wait.dependent else { return }
    let (name, other) = (services[dependent].name, services[wait.node].name)
    let gap = """
      the deployment of \(name) waited in vain for its dependency \(other), so Eddy started it anyway. If \(other) \
      only needs more time, raise --liveness.
      """
    endOfVainWait = now
    run.addGap(.service, "deployment of \(name)", need: .everyRun, gap, cause: other)
  }
}
