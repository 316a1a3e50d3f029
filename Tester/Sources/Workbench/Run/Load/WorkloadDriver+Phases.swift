import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

// The phase machine: the effects of timers, and the transitions between phases.

extension WorkloadDriver {
  /// Handles a timer that is due. A timer of an earlier phase has no effect.
  func fire(_ timer: RunContext.Timer, _ run: TestRun) {
    switch timer {
    case .requestTimeout(let client): timeOut(client, run)
    case .request(let request, let worker): clients.send(delayed: request, on: worker, in: &run.context)
    case .nextOperation: clients.invokeNext(in: &run.context)
    case .endOfOperations:
      run.phase = .draining
      run.updateHostFaults()
      clients.endOperations(at: run.now)
      let overtime = Overtime(run.options, run.policy, steps: clients.stepCount)
      run.context.schedule(.endOfOvertime, at: run.now + overtime.duration)
      self.overtime = overtime
    case .nemesis, .restart, .endOfQuietPeriod, .endOfGrace: break
    case .endOfOvertime: overtime?.hasExpired = true
    case .loopCheck: checkForLoops(run)
    case .endOfSilence: beginLiveness(run)
    case .endOfRecovery:
      run.phase = .final
      clients.beginFinalOperations(on: requiredNodes.map(Set.init), in: &run.context)
    case .finalOperation(let invocation, let worker): clients.invoke(invocation, on: worker, in: &run.context)
    case .probe(let worker): clients.invokeProbe(on: worker, in: &run.context)
    case .endOfLiveness(let groupsLeft): if groupsLeft == probeGroups.count { clients.expireProbes() }
    }
  }

  private func timeOut(_ client: Int, _ run: TestRun) {
    switch run.context.clients.role(of: client) {
    case .initializing(let node, _):
      let deadline: Instant = run.faults.endOfPauses(of: node, at: run.now) + run.options.initTimeout
      guard deadline > run.now else {
        return run.fail(RunFailure(.noAnswer(to: "init"), node: run.options.nodes[node]))
      }
      let timer = run.context.schedule(.requestTimeout(client: client), at: deadline)
      run.context.clients.assign(.initializing(node: node, timer: timer), to: client)
    case .settingUp(let node, _):
      run.fail(RunFailure(.noAnswer(to: setup.request?.type ?? "setup"), node: run.options.nodes[node]))
    case .worker(let worker): clients.timeOut(worker, in: &run.context)
    case nil: break
    }
  }

  /// Enters the next phase if nothing is left to do in the current one. Called after each event.
  func enterNextPhase(_ run: TestRun) {
    switch run.phase {
    case .initializing, .setup:
      if setup.isComplete { beginOperations(run) } else if setup.isSettingUp { run.phase = .setup }
    case .draining where clients.isIdle && terminating.isEmpty:
      if run.options.keepsFaults { return keepFaults(run) }
      if run.policy.recoversBeforeProbes { return beginCalm(run) }
      if run.policy.probesAfterFailures, hasTooManyFailures(run) { return beginCalm(run) }
      guard run.options.livenessBound != nil else { return beginRecovery(run) }
      run.heal()
      probeGroups = [Array(run.options.nodes.indices)]
      beginLiveness(run)
    case .liveness where clients.isIdle:
      clients.closeProbes(in: &run.context)
      beginLiveness(run)
    case .final where clients.isIdle: finish(run)
    case .recovering where run.context.loops?.isWaiting == true: break
    default: if overtime?.isExceeded(bySteps: clients.stepCount) == true { giveUp(run) }
    }
  }

  /// Ends a run whose clients are done, unless it must wait for their unanswered requests.
  private func finish(_ run: TestRun) {
    // A breach of the protocol already explains the missing replies.
    guard let loops = run.context.loops, loops.hasOpenRequests, run.context.replies.stray == nil,
      run.oddLines.firstUnread == nil
    else { return run.finish() }
    run.heal()
    run.phase = .recovering
    loops.beginWaiting(at: run.now, after: run.network.statistics)
    checkForLoops(run)
  }

  private func checkForLoops(_ run: TestRun) {
    switch run.context.loops?.decide(at: run.now, faults: run.history.faults, origin: run.origin) {
    case .wait: run.context.schedule(.loopCheck, at: run.now + LoopWatch.interval)
    case .loop(let request):
      run.context.history.append(request.entry(at: run.context.relativeNow))
      run.finish()
    case .noLoop, nil: run.finish()
    }
  }

  /// Ends a run whose clients do not. The history says so, for whoever judges it.
  private func giveUp(_ run: TestRun) {
    guard let overtime, !run.isFinished else { return }
    let reason = overtime.reason(
      steps: clients.stepCount, in: run.phase, after: run.now - run.origin - run.options.timeLimit,
      run.options)
    run.context.history.append(Results.earlyEnd(because: reason, at: run.context.relativeNow))
    run.phase = .finished
  }

  private func beginOperations(_ run: TestRun) {
    run.beginRunning()
    clients.open(in: &run.context)
    run.makeNemesis()
    run.context.schedule(.endOfOperations, at: run.now + run.options.timeLimit)
    clients.beginOperations(in: &run.context)
    run.scheduleNemesis()
  }

  private func hasTooManyFailures(_ run: TestRun) -> Bool {
    var unchecked: [UncheckedRule] = []
    return !RequestRules.unservedByNodes(in: run.history, unchecked: &unchecked).isEmpty
      || AvailabilityChecker(run.options.availability).check(run.history).validity == .invalid
      || WorkloadRegistry.statsChecker(run.options).check(run.history).validity == .invalid
  }

  /// Ends all faults, and gives the nodes time to elect a leader and to catch up before every node must answer.
  private func beginCalm(_ run: TestRun) {
    run.heal()
    requiredNodes = Array(run.options.nodes.indices)
    probeGroups = [Array(run.options.nodes.indices)]
    run.phase = .recovering
    run.context.schedule(.endOfSilence, at: run.now + run.policy.recoveryTime)
  }

  /// Ends the faults that do not last, records what is left of the cluster, and plans the checks of progress.
  ///
  /// Probes begin after a silence, and with a single node: the requests to other nodes could hide that this node does not
  /// recover by itself.
  private func keepFaults(_ run: TestRun) {
    let rule = ProgressRule(run.options)
    run.nemesis?.keepLastingFaults(at: run.now, allowsProgress: rule.allowsProgress)
    run.applyFaults()
    var lasting = run.faults.lasting
    lasting.needsMajority = rule.needsMajority
    run.context.history.append(lasting.entry(at: run.context.relativeNow))
    let required = rule.requiredNodes(lasting, among: run.options.nodes)
    requiredNodes = required
    guard run.policy.livenessBound != nil, let first = run.context.random.pick(required) else {
      return beginRecovery(run)
    }
    probeGroups = [[first], required]
    run.phase = .recovering
    run.context.schedule(.endOfSilence, at: run.now + TestOptions.recoveryTime)
  }

  /// Starts additional clients that ask each node of the next group for every function. Begins recovery if no group is left.
  ///
  /// Their operations are ordinary ones, which all checkers check. A nemesis entry marks the beginning, and tells
  /// ``LivenessChecker`` what is required.
  private func beginLiveness(_ run: TestRun) {
    guard !probeGroups.isEmpty, let bound = run.policy.livenessBound else {
      return beginRecovery(run)
    }
    let nodes = probeGroups.removeFirst()
    run.phase = .liveness
    let functions = clients.workload.probedFunctions.joined()
    run.context.history.append(
      LivenessChecker.demand(
        functions, of: nodes.map { run.options.nodes[$0] }, within: bound, at: run.context.relativeNow,
        fullDisks: run.fullDiskPeriods, limitsOutages: !run.policy.probesAfterFailures))
    run.context.schedule(.endOfLiveness(groupsLeft: probeGroups.count), at: run.now + bound)
    clients.openProbes(of: nodes, in: &run.context)
  }

  /// Begins recovery before the final operations. Without final operations the run is over.
  private func beginRecovery(_ run: TestRun) {
    guard clients.hasFinalOperations else { return finish(run) }
    if !run.options.keepsFaults { run.heal() }
    run.phase = .recovering
    run.context.schedule(.endOfRecovery, at: run.now + run.policy.waitBeforeFinalOperations)
  }
}
