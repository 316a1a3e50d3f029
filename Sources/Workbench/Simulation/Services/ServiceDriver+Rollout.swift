import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// Rolling upgrades: the automatic steps, those of eddy-ctl, and what the report says about them.

extension ServiceDriver {
  func beginRollout(at now: Instant) {
    run.reserveFaultNumbers(rollout.stepCount)
    rollout.lastStepEnd = now
  }

  /// When the rollout can next go on without an event.
  var nextRolloutTime: Instant? {
    guard rollout.current == nil, let step = rollout.pending.first else { return nil }
    return max(rollout.lastStepEnd + step.pause, run.endOfQuietPeriod)
  }

  func advanceRollout(at now: Instant) {
    if let (node, deployment) = rollout.current {
      guard deployment.steps.isEmpty else { return }
      rollout.current = nil
      rollout.lastStepEnd = states[node].hasHealthCheck || states[node].hasExited ? now : now + Self.startTime
      rollout.endOfLoad = rollout.lastStepEnd + Self.startTime
    }
    while let step = rollout.pending.first, let due = nextRolloutTime, due <= now {
      if isOmitted(step) {
        rollout.pending.removeFirst()
        rollout.lastStepEnd = now
        continue
      }
      if mayReplace(step.service) { beginRolloutStep(step) }
      return
    }
  }

  /// Whether the load must continue past the time limit. Gives up a rollout that makes no progress without faults.
  func rolloutNeedsMoreTime(at now: Instant) -> Bool {
    if let step = rollout.pending.first, let due = nextRolloutTime,
      let limit = endOfPatience(with: step.service, since: due), now >= limit
    {
      rollout.giveUp()
    }
    return rollout.current != nil || !rollout.pending.isEmpty || now < rollout.endOfLoad
  }

  /// A step that `--without-faults` omits takes with it the steps that depend on it.
  private func isOmitted(_ step: RolloutPlan.Step) -> Bool {
    if let number = step.number, options.skippedFaults.contains(number) { return true }
    let upgraded = Set<Int>(states.indices.filter { countsAsUpgraded($0) })
    if upgraded.contains(step.service) == step.isUpgrade { return true }
    return rollout.plan.breaksOrder(step, among: rollout.automatic, upgraded: upgraded)
  }

  /// A rerun that keeps containers takes the same steps, although no version changes.
  private func countsAsUpgraded(_ node: Int) -> Bool {
    guard options.keepsContainers else { return states[node].isUpgraded }
    return rollout.changes.last(where: { $0.node == node })?.isUpgrade == true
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
    rollout.changes.map(\.node).uniqued().filter { services.setupJobs.contains(services[$0].name) }
  }

  /// Those that have yet to succeed, and can do so by themselves.
  var unfinishedJobs: [Int] { changedJobs.filter { states[$0].isLive } }

  /// Replaces one replica, and waits until it is ready.
  private func steps(of step: RolloutPlan.Step) -> [ControlStep] {
    test.composition.replacing([step.service], isUpgrade: step.isUpgrade, restartable: restartableServices)
      + test.composition.awaitingReadiness(of: [step.service])
  }

  private func beginRolloutStep(_ step: RolloutPlan.Step) {
    let node: Int = step.service
    rollout.pending.removeFirst()
    let fault: Fault = step.isUpgrade ? .upgrade : .rollback
    planContainer(of: node, for: fault, version: step.isUpgrade ? 1 : 0)
    rollout.current = (node, deploy(node, steps(of: step)))
    if options.keepsContainers { rollout.noteStart(of: node, isUpgrade: step.isUpgrade, at: now) }
    run.noteRestart(of: node, as: fault, number: step.number)
    guard run.phase != .running, !options.faults.isEmpty else { return }
    let text = "faults ended before the rolling upgrade did. To inject faults for longer, raise --time-limit."
    run.warnOnce(.warning(.faultsEndedEarly, text, about: "rolling upgrade"))
  }

  // MARK: eddy-ctl

  /// The steps of `eddy-ctl upgrade` or `rollback`.
  func rolloutSteps(of command: ControlCommand, on targets: [Int]) throws -> [ControlStep] {
    let replicas: [Int] = targets.filter { services[$0].previous != nil }
    if !command.operands.isEmpty, let other = targets.first(where: { !replicas.contains($0) }) {
      throw ControlCommand.Problem("\(services[other].name) declares no previous version under x-eddy")
    }
    if replicas.isEmpty {
      throw ControlCommand.Problem("no service declares a previous version under x-eddy")
    }
    if !rollout.isLedByTest, states.contains(where: \.isUpgraded) {
      let text = "Eddy began the upgrade before the test did. Add 'upgrade: manual' under x-eddy."
      run.warnOnce(.warning(.versions, text, about: "manual"))
    }
    let isUpgrade: Bool = command.verb == .upgrade
    var all: [ControlStep] = rollout.current.map { test.composition.awaitingReadiness(of: [$0.node]) } ?? []
    rollout.cancelSteps()
    rollout.isLedByTest = true
    for step in rollout.plan.steps(for: replicas, isUpgrade: isUpgrade) {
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

  func addRolloutEvidence() {
    for node in changedJobs where states[node].isHeldByTest && !rollout.finished.contains(node) {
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
      let isTested: Bool = rollout.tested.contains(node)
      let reason = reasonForNoUpgrade(of: node)
      let gap: String? = isTested ? nil : "the upgrade of \(name) never happened: \(reason.text)."
      let need: Evidence.Need = rollout.isStuck ? .everyRun : .run
      let item = Evidence.Item(
        .service, "upgrade of \(name)", count: isTested ? 1 : 0, need: need, gap: gap, cause: reason.cause)
      run.evidence.add(item)
      var sentence = "\(name) ran its previous version"
      for change in rollout.changes where change.node == node {
        let time: Instant = Instant.zero + max(change.time - run.origin, Duration.zero)
        let version: String = change.isUpgrade ? "new" : "previous"
        sentence += ", then the \(version) one from \(time.seconds)"
      }
      sentences.append(sentence + ".")
    }
    if !sentences.isEmpty { notes.append(Diagnostic.note(.versions, sentences.joined(separator: " "))) }
  }

  private func reasonForNoUpgrade(of node: Int) -> (cause: String, text: String) {
    if rollout.isLedByTest || !rollout.automatic.contains(node) {
      return ("manual", "the test did not complete eddy-ctl upgrade for it")
    }
    if let name = heldDependency(of: node) {
      return ("held", "the test kept its dependency \(name) stopped or paused")
    }
    if rollout.isStuck {
      return ("stuck", "a replica stayed stopped or unhealthy. If it only needs more time, raise --liveness")
    }
    let count: Int = rollout.stepCount
    if options.skippedFaults.contains(where: { $0 < count }) {
      return ("removed", "--without-faults omits a step of the rollout")
    }
    return ("too-short", "the test ended first. Make it longer, lower --time-limit, or call eddy-ctl upgrade")
  }
}
