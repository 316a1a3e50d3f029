import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

/// A rolling upgrade: the automatic steps, those of `eddy-ctl`, and what the report says about them.
///
/// Invariant: one automatic step is in progress at a time, and none begins once the test leads or the rollout is stuck.
final class Rollout: ProjectPart {
  unowned let project: RunningProject
  private let plan: RolloutPlan
  /// The replicas that Eddy upgrades by itself.
  private let automatic: [Int]
  /// The number of steps that the seed has drawn.
  let stepCount: Int
  private var pending: [RolloutPlan.Step]
  /// The step in progress.
  private(set) var current: (node: Int, deployment: Deployment)?
  /// When the pause before the next step began.
  private var lastStepEnd = Instant.zero
  /// The load continues at least until this instant, so that it meets the last version.
  private var endOfLoad = Instant.zero
  /// Whether a step was still waiting long after the faults had ended.
  private var isStuck = false
  /// Whether the test has called `eddy-ctl upgrade` or `rollback`, which ends the automatic steps.
  private var isLedByTest = false
  /// The replicas whose new version has started while the test could use it.
  private var tested: Set<Int> = []
  /// The services that have exited for good since their version last changed.
  private var finished: Set<Int> = []
  /// Each start in another version.
  private(set) var changes: [(node: Int, isUpgrade: Bool, time: Instant)] = []

  init(_ project: RunningProject) {
    self.project = project
    let services: [ServiceDefinition] = project.services
    automatic = services.indices.filter {
      services[$0].previous?.isManual == false && !project.test.composition.onDemand.contains($0)
    }
    plan = RolloutPlan(services)
    pending = plan.draw(for: automatic, seed: project.options.seed, timeLimit: project.options.timeLimit)
    stepCount = pending.count
  }

  func noteStart(of node: Int, isUpgrade: Bool, at now: Instant) {
    changes.append((node: node, isUpgrade: isUpgrade, time: now))
    finished.remove(node)
    if isUpgrade, isLedByTest || current?.node == node { tested.insert(node) }
  }

  func noteExit(of node: Int) { finished.insert(node) }

  func giveUp() {
    isStuck = true
    cancelSteps()
  }

  /// A replica that is being replaced still starts in its other version.
  func cancelSteps() {
    pending = []
    current = nil
  }

  // MARK: Automatic steps

  func begin(at now: Instant) {
    run.reserveFaultNumbers(stepCount)
    // A lost replica could not be upgraded, and each step takes down another one.
    if stepCount > 0 { run.postponeLastingFaults() }
    lastStepEnd = now
  }

  /// When the rollout can next go on without an event.
  var nextStepTime: Instant? {
    guard current == nil, let step = pending.first else { return nil }
    return max(lastStepEnd + step.pause, run.endOfQuietPeriod)
  }

  func advance(at now: Instant) {
    if let (node, deployment) = current {
      guard deployment.steps.isEmpty else { return }
      current = nil
      lastStepEnd =
        states[node].hasHealthCheck || states[node].hasExited ? now : now + RunningProject.startTime
      endOfLoad = lastStepEnd + RunningProject.startTime
    }
    while let step = pending.first, let due = nextStepTime, due <= now {
      if isOmitted(step) {
        pending.removeFirst()
        lastStepEnd = now
        continue
      }
      if mayReplace(step.service) { begin(step) }
      return
    }
  }

  /// Whether the load must continue past the time limit. Gives up a rollout that makes no progress without faults.
  func needsMoreTime(at now: Instant) -> Bool {
    if let step = pending.first, let due = nextStepTime,
      let limit = project.deployments.endOfPatience(with: step.service, since: due), now >= limit
    {
      giveUp()
    }
    return current != nil || !pending.isEmpty || now < endOfLoad
  }

  /// A step that `--without-faults` omits takes with it the steps that depend on it.
  private func isOmitted(_ step: RolloutPlan.Step) -> Bool {
    if let number = step.number, options.skippedFaults.contains(number) { return true }
    let upgraded = Set<Int>(states.indices.filter { countsAsUpgraded($0) })
    if upgraded.contains(step.service) == step.isUpgrade { return true }
    return plan.breaksOrder(step, among: automatic, upgraded: upgraded)
  }

  /// A rerun that keeps containers takes the same steps, although no version changes.
  private func countsAsUpgraded(_ node: Int) -> Bool {
    guard options.keepsContainers else { return states[node].isUpgraded }
    return changes.last(where: { $0.node == node })?.isUpgrade == true
  }

  private func mayReplace(_ node: Int) -> Bool {
    let state: ServiceLifecycle = states[node]
    return state.holds.isEmpty && !state.isStopping && state.phase != .absent && state.phase != .starting
      && heldDependency(of: node) == nil
  }

  /// A dependency without which a service cannot be upgraded, and that the test has stopped or paused.
  private func heldDependency(of node: Int) -> String? {
    let held: [String] = states.filter(\.isHeldByTest).map(\.service.name)
    return services[node].dependencies.first { entry in
      guard entry.isRequired, held.contains(entry.service) else { return false }
      return entry.condition == .healthy
        || entry.condition == .started && services.setupJobs.contains(services[node].name)
    }?.service
  }

  /// The migrations that have started in their other version.
  private var changedJobs: [Int] {
    changes.map(\.node).uniqued().filter { services.setupJobs.contains(services[$0].name) }
  }

  /// Those that have yet to succeed, and can do so by themselves.
  var unfinishedJobs: [Int] { changedJobs.filter { states[$0].isLive } }

  /// Replaces one replica, and waits until it is ready.
  private func steps(of step: RolloutPlan.Step) -> [ControlStep] {
    test.composition.replacing(
      [step.service], isUpgrade: step.isUpgrade, restartable: project.deployments.restartableServices)
      + test.composition.awaitingReadiness(of: [step.service])
  }

  private func begin(_ step: RolloutPlan.Step) {
    precondition(current == nil && !isLedByTest && !isStuck, "an automatic step has the rollout to itself")
    let node: Int = step.service
    pending.removeFirst()
    let fault: Fault = step.isUpgrade ? .upgrade : .rollback
    project.deployments.planContainer(of: node, for: fault, version: step.isUpgrade ? 1 : 0)
    current = (node, project.deployments.deploy(node, steps(of: step)))
    if options.keepsContainers { noteStart(of: node, isUpgrade: step.isUpgrade, at: now) }
    run.noteRestart(of: node, as: fault, number: step.number)
    guard run.phase != .running, !options.faults.isEmpty else { return }
    let text = "faults ended before the rolling upgrade did. To inject faults for longer, raise --time-limit."
    run.warnOnce(.warning(.faultsEndedEarly, text, about: "rolling upgrade"))
  }

  // MARK: eddy-ctl

  /// The steps of `eddy-ctl upgrade` or `rollback`.
  func steps(of command: ControlCommand, on targets: [Int]) throws -> [ControlStep] {
    let replicas: [Int] = targets.filter { services[$0].previous != nil }
    if !command.operands.isEmpty, let other = targets.first(where: { !replicas.contains($0) }) {
      throw ControlCommand.Problem("\(services[other].name) declares no previous version under x-eddy")
    }
    if replicas.isEmpty {
      throw ControlCommand.Problem("no service declares a previous version under x-eddy")
    }
    if !isLedByTest, states.contains(where: \.isUpgraded) {
      let text = "Eddy began the upgrade before the test did. Add 'upgrade: manual' under x-eddy."
      run.warnOnce(.warning(.versions, text, about: "manual"))
    }
    let isUpgrade: Bool = command.verb == .upgrade
    var all: [ControlStep] = current.map { test.composition.awaitingReadiness(of: [$0.node]) } ?? []
    cancelSteps()
    isLedByTest = true
    for step in plan.steps(for: replicas, isUpgrade: isUpgrade) {
      let service: ServiceDefinition = services[step.service]
      // An old migration usually fails on the new schema.
      let isForwardOnly: Bool =
        services.setupJobs.contains(service.name) && service.previous?.allowsRollback == false
      if !isUpgrade, isForwardOnly, command.operands.isEmpty { continue }
      if states[step.service].isUpgraded != isUpgrade { all += steps(of: step) }
    }
    return all
  }

  // MARK: The report

  func addEvidence() {
    for node in changedJobs where states[node].isHeldByTest && !finished.contains(node) {
      let name: String = services[node].name
      let gap =
        "\(name) did not finish after its version changed, because the test stopped or paused it. Let it finish."
      run.addGap(.service, "completion of \(name)", need: .everyRun, gap, cause: "held")
    }
    var sentences: [String] = []
    for node in services.indices where services[node].previous != nil && states[node].startCount > 0 {
      let name: String = services[node].name
      if let reason = services[node].previous?.unchangedReason {
        let gap = "the upgrade of \(name) was not tested: \(reason)."
        run.addGap(.service, "upgrade of \(name)", need: .everyRun, gap, cause: "unchanged")
        continue
      }
      let isTested: Bool = tested.contains(node)
      let reason = reasonForNoUpgrade(of: node)
      let gap: String? = isTested ? nil : "the upgrade of \(name) never happened: \(reason.text)."
      let need: Evidence.Need = isStuck ? .everyRun : .run
      let item = Evidence.Item(
        .service, "upgrade of \(name)", count: isTested ? 1 : 0, need: need, gap: gap, cause: reason.cause)
      run.evidence.add(item)
      var sentence = "\(name) ran its previous version"
      for change in changes where change.node == node {
        let time: Instant = Instant.zero + max(change.time - run.origin, Duration.zero)
        let version: String = change.isUpgrade ? "new" : "previous"
        sentence += ", then the \(version) one from \(time.seconds)"
      }
      sentences.append(sentence + ".")
    }
    if !sentences.isEmpty { project.addNote(Diagnostic.note(.versions, sentences.joined(separator: " "))) }
  }

  private func reasonForNoUpgrade(of node: Int) -> (cause: String, text: String) {
    if isLedByTest || !automatic.contains(node) {
      return ("manual", "the test did not complete eddy-ctl upgrade for it")
    }
    if let name = heldDependency(of: node) {
      return ("held", "the test kept its dependency \(name) stopped or paused")
    }
    if isStuck {
      return ("stuck", "a replica stayed stopped or unhealthy. If it only needs more time, raise --liveness")
    }
    let count: Int = stepCount
    if options.skippedFaults.contains(where: { $0 < count }) {
      return ("removed", "--without-faults omits a step of the rollout")
    }
    return ("too-short", "the test ended first. Make it longer, lower --time-limit, or call eddy-ctl upgrade")
  }
}
