import EddyCheckers
import EddyHistory
import EddyTiming
import EddyWire

// The phase machine: the effects of timers, and the transitions between phases.

extension TestRun {
  /// Handles a timer that is due. A timer of an earlier phase has no effect.
  func run(_ timer: RunContext.Timer) {
    switch timer {
    case .requestTimeout(let client): timeOut(client)
    case .request(let request, let worker): clients.send(delayed: request, on: worker, in: &context)
    case .nextOperation: clients.invokeNext(in: &context)
    case .nemesis where phase == .running:
      apply(nemesis?.act(at: now, leader: leader) ?? [])
      scheduleNemesis()
    case .nemesis: break
    case .restart: apply(nemesis?.restartEnded(at: now) ?? [])
    case .endOfOperations:
      phase = .draining
      if diskProbe != nil { context.perform(.setDiskFaults(false)) }
      clients.endOperations(at: now)
      let overtime = Overtime(options, steps: clients.stepCount)
      context.schedule(.endOfOvertime, at: now + overtime.duration)
      self.overtime = overtime
    case .endOfOvertime: overtime?.hasExpired = true
    case .endOfSilence: beginLiveness()
    case .endOfRecovery:
      phase = .final
      clients.beginFinalOperations(on: requiredNodes.map(Set.init), in: &context)
    case .finalOperation(let invocation, let worker): clients.invoke(invocation, on: worker, in: &context)
    case .probe(let worker): clients.invokeProbe(on: worker, in: &context)
    case .endOfLiveness(let groupsLeft): if groupsLeft == probeGroups.count { clients.expireProbes() }
    }
  }

  private func timeOut(_ client: Int) {
    switch context.clients.role(of: client) {
    case .initializing(let node, _) where nemesis?.isPaused(node) == true:
      let timer = context.schedule(.requestTimeout(client: client), at: now + options.initTimeout)
      context.clients.assign(.initializing(node: node, timer: timer), to: client)
    case .initializing(let node, _): fail(RunFailure(.noAnswer(to: "init"), node: options.nodes[node]))
    case .settingUp(let node, _):
      fail(RunFailure(.noAnswer(to: setup.request?.type ?? "setup"), node: options.nodes[node]))
    case .worker(let worker): clients.timeOut(worker, in: &context)
    case nil: break
    }
  }

  /// Enters the next phase if nothing is left to do in the current one. Called after each event.
  func enterNextPhase() {
    switch phase {
    case .initializing, .setup:
      if options.isOwnTest { return }
      if setup.isComplete { beginOperations() } else if setup.isSettingUp { phase = .setup }
    case .draining where clients.isIdle:
      if options.keepsFaults { return keepFaults() }
      guard options.livenessBound != nil else { return beginRecovery() }
      heal()
      probeGroups = [Array(options.nodes.indices)]
      beginLiveness()
    case .liveness where clients.isIdle:
      clients.closeProbes(in: &context)
      beginLiveness()
    case .final where clients.isIdle: phase = .finished
    default: if overtime?.isExceeded(bySteps: clients.stepCount) == true { giveUp() }
    }
  }

  /// Ends a run whose clients do not. The history says so, for whoever judges it.
  private func giveUp() {
    guard let overtime, !isFinished else { return }
    let reason = overtime.reason(steps: clients.stepCount, in: phase, after: now - origin - options.timeLimit)
    context.history.append(Results.earlyEnd(because: reason, at: context.relativeNow))
    phase = .finished
  }

  private func beginOperations() {
    beginRunning()
    clients.open(in: &context)
    makeNemesis()
    context.schedule(.endOfOperations, at: now + options.timeLimit)
    clients.beginOperations(in: &context)
    scheduleNemesis()
  }

  /// Times count from here, and disks may have faults.
  func beginRunning() {
    phase = .running
    context.origin = now
    if diskProbe != nil { context.perform(.setDiskFaults(true)) }
  }

  func makeNemesis() {
    nemesis = FaultInjector(
      options, random: context.random.split(), start: now, origin: origin, disks: diskProbe)
  }

  /// Ends the faults that do not last, records what is left of the cluster, and plans the checks of progress.
  ///
  /// Probes begin after a silence, and with a single node: the requests to other nodes could hide that this node does not
  /// recover by itself.
  private func keepFaults() {
    let rule = ProgressRule(options)
    guard let (directives, kept) = nemesis?.keepLastingFaults(at: now, allowsProgress: rule.allowsProgress)
    else { return beginRecovery() }
    apply(directives)
    var lasting = kept
    lasting.needsMajority = rule.needsMajority
    context.history.append(lasting.entry(at: context.relativeNow))
    let required = rule.requiredNodes(lasting, among: options.nodes)
    requiredNodes = required
    guard rule.livenessBound != nil, let first = context.random.pick(required) else { return beginRecovery() }
    probeGroups = [[first], required]
    phase = .recovering
    context.schedule(.endOfSilence, at: now + TestOptions.recoveryTime)
  }

  /// Starts additional clients that ask each node of the next group for every function. Begins recovery if no group is left.
  ///
  /// Their operations are ordinary ones, which all checkers check. A nemesis entry marks the beginning, and tells
  /// ``LivenessChecker`` what is required.
  private func beginLiveness() {
    guard !probeGroups.isEmpty, let bound = ProgressRule(options).livenessBound else {
      return beginRecovery()
    }
    let nodes = probeGroups.removeFirst()
    phase = .liveness
    let functions = clients.workload.probedFunctions.joined()
    context.history.append(
      LivenessChecker.demand(
        functions, of: nodes.map { options.nodes[$0] }, within: bound, at: context.relativeNow))
    context.schedule(.endOfLiveness(groupsLeft: probeGroups.count), at: now + bound)
    clients.openProbes(of: nodes, in: &context)
  }

  /// Begins recovery before the final operations. Without final operations the run is over.
  private func beginRecovery() {
    guard clients.hasFinalOperations else {
      phase = .finished
      return
    }
    heal()
    phase = .recovering
    context.schedule(.endOfRecovery, at: now + TestOptions.recoveryTime)
  }

  /// Ends all faults. No more faults start.
  func heal() {
    apply(nemesis?.stopAll(at: now) ?? [])
  }

  func scheduleNemesis() {
    if let next = nemesis?.nextDeadline { context.schedule(.nemesis, at: next) }
  }
}

extension TestRun.Phase {
  /// A short name of the phase.
  package var name: String {
    switch self {
    case .initializing: "starting the nodes"
    case .setup: "setting up"
    case .running: "running"
    case .draining: "waiting for outstanding operations"
    case .liveness: "waiting for an answer from every node"
    case .recovering: "recovering"
    case .final: "final operations"
    case .finished: "finished"
    case .failed: "failed"
    }
  }
}

/// Counts of a run's operations so far.
public struct Progress: Sendable {
  /// Operations that clients have invoked.
  public package(set) var invoked = 0
  /// Operations that succeeded.
  public package(set) var ok = 0
  /// Operations that definitely did not happen.
  public package(set) var failed = 0
  /// Operations whose outcome is unknown (`info`).
  public package(set) var indeterminate = 0
  /// Those of them that are client crashes invoked by the workload itself, such as kafka's `crash`.
  public package(set) var crashed = 0
  /// Operations that have completed, with any outcome.
  public var completed: Int { ok + failed + indeterminate }
  /// Operations that have not completed.
  public var outstanding: Int { invoked - completed }

  public init() {}

  mutating func note(_ outcome: Outcome, of invocation: Invocation) {
    switch outcome {
    case .ok: ok += 1
    case .fail: failed += 1
    case .info:
      indeterminate += 1
      if invocation.function == "crash" { crashed += 1 }
    }
  }
}
