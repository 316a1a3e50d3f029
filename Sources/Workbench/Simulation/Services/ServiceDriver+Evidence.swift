import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// Warnings and evidence on services that ended too early or too late, and on data that faults cannot reach.

extension ServiceDriver {
  /// Warns if the time limit has cut off a test that consists of its services, or the faults of a singleton driver.
  func warnOfTimeLimit() {
    let limit = options.timeLimit.short
    let exits = run.testRecord.endedServices.filter { $0.ending == .exited(code: 0) && $0.end > run.origin }
    if checksOnlyHealth, run.effectiveFaultCount == 0, !exits.isEmpty {
      let names = exits.map { services[$0.node].name }.enumerated(limit: 4)
      let text = "\(names) exited with code 0, which counts as a pass. A server that exits may have failed."
      run.warn(.warning(.exitCountsAsPass, text, about: names))
    }
    // A run that checks only the health after faults has no workload, and another warning says so.
    let isHealthTest =
      checksOnlyHealth && run.effectiveFaultCount > 0 && exits.isEmpty && run.testRecord.observations.isEmpty
    if schedule == nil, test.until == nil, !test.usesMessages, !isHealthTest {
      let names = services.indices.filter { !states[$0].hasExited }.map { services[$0].name }
      let text =
        "the time limit ended the test after \(limit), with \(names.enumerated(limit: 4)) still running. To let a "
        + "workload finish, pass its service to --until, or raise --time-limit."
      run.warn(.warning(.endedByTimeLimit, text, about: names.enumerated(limit: 4)))
    }
    let singleton = running.first { $0.command.kind == .singletonDriver }?.command.name
    if let name = singleton ?? test.until.map({ services[$0].name }),
      run.startedFaultCount > rollout.stepCount
    {
      let text = """
        faults ended after \(limit), and \(name) kept running without faults. To inject faults for longer, \
        raise --time-limit.
        """
      run.warn(.warning(.faultsEndedEarly, text, about: name))
    }
  }

  /// Warns of a service that has exited with code 0, if nothing suggests that it was meant to.
  func warnOfEarlyExit(of node: Int) {
    let name = services[node].name
    guard !test.usesMessages, node != test.until, !services.setupJobs.contains(name),
      setupReporters[node] == nil, !test.composition.onDemand.contains(node)
    else { return }
    let isInSetup = run.phase == .setup
    // Without commands and --until, the service may be the workload.
    guard schedule != nil || test.until != nil || isInSetup && services.count > 1 else { return }
    let mayBeJob: Bool = isInSetup && !states[node].hasHealthCheck
    if mayBeJob, services[node].hasExplicitRestart { return }
    let advice: String = mayBeJob ? " If it is a one-shot job, give it restart: \"no\"." : ""
    let time = isInSetup ? "during setup" : "at \((Instant.zero + (run.now - run.origin)).seconds)"
    let text = "\(name) exited with code 0 \(time) and was not restarted.\(advice)"
    run.warn(.warning(.earlyExit, text, about: name, isInSetup ? "setup" : "test"))
  }

  private func warnOfUnhealthyStarts() {
    for (service, failure) in unhealthyAtStart.sorted(by: { $0.key < $1.key }) {
      let name = services[service].name
      let cause = failure.cause
      let sentence =
        "\(name) was unhealthy at startup: its \(failure.text) No service requires it to be healthy, so the test went on."
      guard !states[service].health.hasEverPassed else {
        let text = "\(sentence) To make the test wait for \(name), raise its start_period."
        run.warn(.warning(.unhealthyStart, text, about: name, cause))
        continue
      }
      let gap =
        "\(sentence) It was still not healthy at the end. Raise its start_period, fix the health check, or turn it off with healthcheck: {disable: true}."
      let isOnlyCheck = checksOnlyHealth && run.effectiveFaultCount > 0
      run.addGap(.service, name, need: isOnlyCheck ? .everyRun : .optional, gap, cause: cause)
    }
  }

  /// DNS shuffles the replicas, but a client may sort the addresses or keep one connection.
  private func warnOfUnusedReplicas() {
    for group in test.composition.groups where group.nodes.contains(where: hosts.hasAcceptedConnection) {
      let unused: [Int] = group.nodes.filter { states[$0].startCount > 0 && !hosts.hasAcceptedConnection($0) }
      guard !unused.isEmpty else { continue }
      let text = """
        \(unused.map { services[$0].name }.enumerated(limit: 4)) never got a connection, so the test did not reach all \
        replicas of \(group.name). Open more connections, or call the replicas by their own names.
        """
      run.warn(.warning(.unusedReplica, text, about: group.name))
    }
  }

  /// Records that the services were healthy after the faults, and which services that does not cover.
  func addHealthEvidence(checked: [Int], live: [Int]) {
    guard run.effectiveFaultCount > 0, !checked.isEmpty || checksOnlyHealth else { return }
    run.evidence.add(Evidence.Item(.checker, Evidence.healthAfterFaults, count: live.count, need: .optional))
    guard checksOnlyHealth else { return }
    let unchecked = live.filter { !states[$0].hasHealthCheck }.map { services[$0].name }
    if !unchecked.isEmpty {
      let text =
        "without a healthcheck, a service counts as healthy if it keeps running: \(unchecked.enumerated(limit: 6))."
      run.warn(.warning(.noHealthCheck, text, about: unchecked.enumerated(limit: 6)))
    }
    for ended in run.testRecord.endedServices where ended.ending == .exited(code: 0) && ended.end > run.origin
    {
      // A service without a health check may be the workload.
      let service = states[ended.node].service
      let gap =
        "\(service.name) exited with code 0 during the test, so its health after the faults was not checked. If it is meant to "
        + "exit, pass it to --until."
      run.addGap(.service, service.name, need: service.healthCheck == nil ? .optional : .everyRun, gap)
    }
  }

  /// Adds what is known only when the run is over.
  func addEvidence() {
    addRolloutEvidence()
    warnOfRestarts()
    warnOfUnhealthyStarts()
    warnOfUnusedReplicas()
    if let until = test.until, hasRestarted(until) {
      let text = """
        a fault killed \(services[until].name), so the result of --until comes from the restarted service. \
        To prevent this, give the service the label com.antithesis.exclude_from_faults: kill.
        """
      run.warn(.warning(.awaitedServiceKilled, text, about: services[until].name))
    }
    if let count = schedule?.drawnCount, let number = options.skippedOperations.filter({ $0 >= count }).min()
    {
      let gap = "--without \(number) has no effect: the run has only \(count.counted("test command"))."
      run.addGap(.command, "--without", need: .optional, gap, cause: "too-few")
    }
    let jobs = services.setupJobs
    for ended in run.testRecord.endedServices {
      if case .optional = ended.ending { continue }
      // A setup job tests nothing.
      guard case let name = services[ended.node].name, !jobs.contains(name) || ended.node == test.until else {
        continue
      }
      let check = if case .restarted = ended.ending { Evidence.restarts } else { "exit code of \(name)" }
      run.evidence.add(Evidence.Item(.checker, check, count: 1, need: .optional))
    }
    // This adds nothing unless the run has ended before the awaited service.
    if let until = test.until {
      run.evidence.add(
        Evidence.Item(.checker, "exit code of \(services[until].name)", count: 0, need: .optional))
    }
  }
}

extension ServiceTest {
  /// A warning for each volume that disk faults cannot reach because several services write to it.
  var warningsOnSharedVolumes: [Diagnostic] {
    composition.services.flatMap(\.volumes).uniqued().compactMap { volume -> Diagnostic? in
      let writers = composition.services.writers(ofVolume: volume).map(\.service)
      guard writers.count > 1 else { return nil }
      return Diagnostic.warning(
        .sharedVolume,
        """
        power losses and disk faults do not affect the volume \(volume), because \
        \(writers.enumerated(limit: 4)) can write to it. Mount it read-only (:ro) in all services but one, \
        or make one service depend on the other writers with service_completed_successfully.
        """, about: volume)
    }
  }
}
