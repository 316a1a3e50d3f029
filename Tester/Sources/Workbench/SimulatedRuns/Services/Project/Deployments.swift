import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

/// The containers that Eddy deploys by itself: at startup, for the fault `recreate` and for the steps of a rolling upgrade.
final class Deployments: ProjectPart {
  /// The default time for a deployment to go on after the faults. It is less than the project's patience, because drivers cost CPU time.
  private static let deploymentPatience = Duration.seconds(100)

  unowned let project: RunningProject
  /// The first `docker compose up`.
  let startup: Deployment
  /// The upgrades and the faults `recreate` that are in progress.
  private var deployments: [Deployment] = []
  /// The services whose next start would use a new container, if this were not a rerun that keeps them.
  private var keptContainers: Set<Int> = []

  init(_ project: RunningProject) {
    self.project = project
    let all: [Int] = Array(project.states.indices)
    startup = Deployment([ControlStep(.start(after: all), all)], by: .startup, on: project)
  }

  var isEmpty: Bool { deployments.isEmpty }
  var awaitedServices: [Int] { deployments.compactMap { $0.wait?.node } }

  var nextDeadline: Instant? { deployments.reduce(nil) { Instant.earliest($0, timeToGiveUp($1)) } }

  /// The services that Eddy may restart with a dependency, without ending a part of the test.
  var restartableServices: [Int] {
    states.indices.filter {
      !states[$0].hasExited && !states[$0].isStoppedByTest && !test.clients.contains($0)
    }
  }

  func advanceStartup() throws(Deployment.Failure) {
    precondition(project.period == .startup, "the startup has its own period")
    _ = try startup.advance(act)
  }

  /// Carries out the fault `recreate`, which holds the service down for as long as it lasts.
  func recreate(_ node: Int) {
    // An upgrade or a call of eddy-ctl has already planned its container.
    guard states[node].nextContainer == nil, !keptContainers.contains(node) else { return }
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
    project.send(.reserve, to: node)
    let deployment = Deployment(steps, by: .eddy, on: project)
    deployments.append(deployment)
    return deployment
  }

  func checkHealthAgain() {
    for deployment in deployments { deployment.checkHealthAgain() }
    advance()
  }

  func advance() {
    for deployment in deployments {
      if (try? deployment.advance(act)) == false {
        guard let limit = timeToGiveUp(deployment), now >= limit else { continue }
        if let wait = deployment.wait, let dependent = wait.dependent, states[wait.node].isHeldByTest {
          // The test wants to go on without the dependency.
          project.send(.unreserve, to: dependent)
          continue
        }
        giveUp(deployment)
      }
      deployments.removeAll { $0 === deployment }
    }
  }

  /// Begins an action of the startup or of one of ``deployments``.
  private func act(_ action: ControlStep.Action, on node: Int) {
    if case .start = action { return project.send(.start, to: node) }
    let state: ServiceLifecycle = states[node]
    guard action.stopsService, state.isReserved || state.isUp || state.isLive else { return }
    if !state.isReserved, !state.isStoppedByTest {
      project.send(.reserve, to: node)
      if action == .stop { run.noteRestart(of: node, as: .dependentRestart) }
    }
    project.send(.stop(timeout: nil), to: node)
  }

  /// The end of a wait for a service. The time under faults does not count.
  func endOfPatience(with node: Int, since start: Instant) -> Instant? {
    let service: ServiceDefinition = states[node].service
    var allowed: Duration =
      (options.livenessBound ?? Self.deploymentPatience) + service.stop.gracePeriod + RunningProject.startTime
    if let check = service.healthCheck { allowed += check.startPeriod + check.interval }
    return project.endOfFaults.map { max($0, start) + allowed }
  }

  private func timeToGiveUp(_ deployment: Deployment) -> Instant? {
    guard let wait = deployment.wait, !states[wait.node].isStopping else { return nil }
    if states[wait.node].isHeldByTest, wait.dependent != nil {
      let awaited: [Int] = project.calls.awaitedServices
      if project.period == .finalChecks || awaited.contains(where: { states[$0].isReserved }) { return now }
    } else if states[wait.node].isStoppedByTest, deployment !== project.rollout.current?.deployment {
      // `eddy-ctl fault` may hold a service for as long as the test likes, unless the load waits for its upgrade.
      return nil
    }
    return endOfPatience(with: wait.node, since: wait.since)
  }

  /// Starts the waiting services anyway, so that the final checks blame only the one that is not ready.
  private func giveUp(_ deployment: Deployment) {
    if deployment === project.rollout.current?.deployment { project.rollout.giveUp() }
    for node in deployment.steps.flatMap(\.nodes) { project.send(.unreserve, to: node) }
    guard let wait = deployment.wait, let dependent = wait.dependent else { return }
    let (name, other) = (services[dependent].name, services[wait.node].name)
    let gap = """
      the deployment of \(name) waited in vain for its dependency \(other), so Eddy started it anyway. If \(other) \
      only needs more time, raise --liveness.
      """
    project.noteVainWait()
    run.addGap(.service, "deployment of \(name)", need: .everyRun, gap, cause: other)
  }
}

// MARK: - New containers

// The evidence that a new container has caused a failure: what it changed, and a rerun that keeps the old one.
extension Deployments {
  /// Whether a fault only restarts a service. The test's own faults keep their effect.
  func keepsContainer(of node: Int, in fault: Fault) -> Bool {
    guard options.keepsContainers else { return false }
    let name: String = services[node].name
    return !run.activeRecords.contains { $0.isByTest && $0.fault == fault && $0.victims.contains(name) }
  }

  func planContainer(of node: Int, for fault: Fault, version: Int? = nil, atNewAddress: Bool = false) {
    if keepsContainer(of: node, in: fault) {
      keptContainers.insert(node)
    } else {
      project.send(.replace(version: version, atNewAddress: atNewAddress), to: node)
    }
  }

  func noteStart(of node: Int) { keptContainers.remove(node) }

  func noteNewContainer(_ reported: NewContainer) {
    var container: NewContainer = reported
    let node: Int = container.node
    container.followers = test.composition.followers(of: [node])
    if let names = services[node].previous?.names,
      project.rollout.changes.last(where: { $0.node == node })?.time == now
    {
      let version: Int = states[node].version
      container.versions = (from: names[1 - version], to: names[version])
      for other in states.indices where states[other].isUp && states[other].version != version {
        guard let name = services[other].previous?.names[1 - version] else { continue }
        container.otherVersions.append((node: other, version: name))
      }
    }
    run.testRecord.newContainers.append(container)
  }

  func noteUse(ofVacantAddress address: String, by node: Int) {
    guard let index = run.testRecord.newContainers.lastIndex(where: { $0.oldAddress == address }) else {
      return
    }
    run.testRecord.newContainers[index].staleCallers[node] = now
  }
}
