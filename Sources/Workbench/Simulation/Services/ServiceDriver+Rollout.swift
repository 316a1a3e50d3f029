import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// Rolling upgrades: the automatic steps, those of eddy-ctl, and what the report says about them.

extension ServiceDriver {
  /// The default time for a step to become healthy after the faults. It is less than ``patience``, because drivers cost CPU time.
  private static let stepPatience = Duration.seconds(100)

  func beginRollout(at now: Instant) {
    run.reserveFaultNumbers(rollout.stepCount)
    rollout.lastStepEnd = now
  }

  /// When the rollout can next go on without an event.
  var nextRolloutTime: Instant? {
    if let node = rollout.current { return starts[node].map { $0 + Self.startTime } }
    guard let step = rollout.pending.first else { return nil }
    return max(rollout.lastStepEnd + step.pause, run.endOfQuietPeriod)
  }

  func advanceRollout(at now: Instant) {
    if let node = rollout.current {
      guard awaitReadiness(of: node, at: now) else { return }
      rollout.current = nil
      rollout.lastStepEnd = now
      rollout.lastProgress = now
      rollout.endOfLoad = now + Self.startTime
    }
    while let step = rollout.pending.first, let due = nextRolloutTime, due <= now {
      if isOmitted(step) {
        rollout.pending.removeFirst()
        rollout.lastStepEnd = now
        continue
      }
      if !run.isHeldByFault(step.service), !run.isTerminating(step.service), !isAboutToStart(step.service) {
        beginRolloutStep(step, at: now)
      }
      return
    }
  }

  /// Whether the load must continue past the time limit. Gives up a rollout that makes no progress without faults.
  func rolloutNeedsMoreTime(at now: Instant) -> Bool {
    guard let node = rollout.current ?? rollout.pending.first?.service else { return now < rollout.endOfLoad }
    if run.phase == .running { rollout.lastProgress = now }
    var allowed: Duration = options.livenessBound ?? Self.stepPatience
    allowed += services[node].stop.gracePeriod + Self.startTime
    if let check = services[node].healthCheck { allowed += check.startPeriod + check.interval }
    let since: Instant = rollout.current == nil ? nextRolloutTime ?? now : Instant.zero
    let limit: Instant = max(since, rollout.lastProgress) + allowed
    rollout.isStuck = now >= limit
    return now < limit
  }

  /// A step that `--without-faults` omits takes with it the steps that depend on it.
  private func isOmitted(_ step: RolloutPlan.Step) -> Bool {
    if let number = step.number, options.skippedFaults.contains(number) { return true }
    if rollout.upgraded.contains(step.service) == step.isUpgrade { return true }
    return rollout.plan.breaksOrder(step, among: rollout.automatic, upgraded: rollout.upgraded)
  }

  private func beginRolloutStep(_ step: RolloutPlan.Step, at now: Instant) {
    let node: Int = step.service
    rollout.pending.removeFirst()
    rollout.current = node
    rollout.lastProgress = now
    selectVersion(of: node, isUpgrade: step.isUpgrade)
    startup.reset(node, at: now)
    hosts.allowRestart(of: node)
    run.restart(node, as: step.isUpgrade ? Fault.upgrade : Fault.rollback, number: step.number)
    guard run.phase != .running, !options.faults.isEmpty else { return }
    let text = "faults ended before the rolling upgrade did. To inject faults for longer, raise --time-limit."
    run.warnOnce(.warning(.faultsEndedEarly, text, about: "rolling upgrade"))
  }

  /// Whether a replica is ready in its other version. If not, makes sure that its health is being checked.
  private func awaitReadiness(of node: Int, at now: Instant) -> Bool {
    if rollout.changing.contains(node) { return false }
    if startup.hasCompleted(node) { return true }
    guard let start = starts[node] else { return false }
    if services[node].healthCheck == nil {
      guard now >= start + Self.startTime else { return false }
    } else if !control.healthy.contains(node) {
      if !startup.isChecking(node) { startup.checkUntilHealthy(node, at: now) }
      return false
    }
    return !services.setupJobs.contains(services[node].name)
  }

  // MARK: Versions

  /// Whether a start is on its way to the host. A new version or a wipe would apply to that start, and not to the next one.
  func isAboutToStart(_ node: Int) -> Bool { control.orderedStarts[node] == run.now }

  /// Sets the version of a replica's next start.
  func selectVersion(of node: Int, isUpgrade: Bool) {
    if isUpgrade { rollout.upgraded.insert(node) } else { rollout.upgraded.remove(node) }
    rollout.changing.insert(node)
    hosts.setVersion(isUpgrade ? 1 : 0, of: node)
  }

  /// To be called when a service has started.
  func noteVersion(of node: Int) {
    guard !run.isTerminating(node), rollout.changing.remove(node) != nil else { return }
    let isUpgrade: Bool = rollout.upgraded.contains(node)
    let version: ServiceDefinition = test.composition.services[node].versions[isUpgrade ? 1 : 0]
    let now: Instant = run.now
    services[node] = version
    startup.replace(node, with: version, at: now)
    rollout.changes.append((node: node, isUpgrade: isUpgrade, time: now))
    if isUpgrade, rollout.isLedByTest || rollout.current == node { rollout.tested.insert(node) }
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
    if !rollout.isLedByTest, !rollout.upgraded.isEmpty {
      let text = "Eddy began the upgrade before the test did. Add 'upgrade: manual' under x-eddy."
      run.warnOnce(.warning(.versions, text, about: "manual"))
    }
    let jobs: Set<String> = services.setupJobs
    func readiness(of node: Int) -> ControlStep {
      if jobs.contains(services[node].name) { return ControlStep(.awaitCompletion, [node]) }
      return ControlStep(.awaitHealth(isRequired: true), [node])
    }
    let isUpgrade: Bool = command.verb == .upgrade
    var all: [ControlStep] = []
    if let node = rollout.current { all = [ControlStep(.awaitStart, [node]), readiness(of: node)] }
    rollout.cancelSteps()
    rollout.isLedByTest = true
    for step in rollout.plan.steps(for: replicas, isUpgrade: isUpgrade) {
      let node: Int = step.service
      if rollout.upgraded.contains(node) == isUpgrade { continue }
      all.append(ControlStep(.changeVersion(isUpgrade: isUpgrade), [node]))
      all.append(ControlStep(.start, [node]))
      all.append(readiness(of: node))
    }
    return all
  }

  // MARK: The report

  func addRolloutEvidence() {
    var sentences: [String] = []
    for node in services.indices where services[node].previous != nil && control.startCounts[node] != nil {
      let name: String = services[node].name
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
