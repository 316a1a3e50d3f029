import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// Warnings and evidence on services that ended too early or too late, and on data that faults cannot reach.

extension RunningProject {
  /// Warns if the time limit has cut off a test that consists of its services, or the faults of a singleton driver.
  func warnOfTimeLimit() {
    let limit = options.timeLimit.short
    let exits = run.testRecord.endedServices.filter { $0.ending == .exited(code: 0) && $0.end > run.origin }
    // A run that checks only the health after faults has no workload, and another warning says so.
    let isHealthTest =
      checksOnlyHealth && run.effectiveFaultCount > 0 && exits.isEmpty && run.testRecord.observations.isEmpty
    if test.consistsOfServices, !test.usesMessages, !isHealthTest {
      let names = services.indices.filter { !states[$0].hasExited }.map { services[$0].name }
      let text =
        "the time limit ended the test after \(limit), with \(names.enumerated(limit: 4)) still running. To let a "
        + "workload finish, pass its service to --until, or raise --time-limit."
      run.warn(.warning(.endedByTimeLimit, text, about: names.enumerated(limit: 4)))
    }
    let singleton = commands.running.first { $0.command.kind == .singletonDriver }?.command.name
    if let name = singleton ?? test.until.map({ services[$0].name }),
      run.startedFaultCount > rollout.stepCount + run.lastingRecords.count
    {
      let text = """
        faults ended after \(limit), and \(name) kept running without faults. To inject faults for longer, \
        raise --time-limit.
        """
      run.warn(.warning(.faultsEndedEarly, text, about: name))
    }
  }

  /// The exit of one job is no result while another, which may be the test, still runs.
  private func addEvidenceOfJobs() {
    let ended: [Int] = test.possibleTests.filter { states[$0].hasExited }
    guard test.consistsOfServices, !test.usesMessages, !ended.isEmpty, !hasAssertions,
      CheckerRegistry.checker(options) is NoChecker,
      run.testRecord.endedServices.allSatisfy({ $0.failure == nil })
    else { return }
    let needed = test.composition.withDependencies(ended)
    let running: [String] = test.possibleTests.filter {
      !needed.contains($0) && states[$0].isUp && !isServer($0) && services[$0].restart != .always
    }.map { services[$0].name }
    run.evidence.add(
      Evidence.Item(
        .service, "the end of the jobs", count: running.isEmpty ? 1 : 0, need: .run,
        ifNever:
          "\(running.enumerated(limit: 4)) never ended, and may be the test. Pass the test's service to --until, or raise --time-limit."
      ))
  }

  private var hasAssertions: Bool {
    run.testRecord.observations.contains { if case .assertion = $0.kind { true } else { false } }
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

  /// Adds what is known only when the run is over.
  func addEvidence() {
    rollout.addEvidence()
    hangs.addEvidence()
    crashLoops.recordExitsWithoutFault()
    recordExceptionsOfChildren()
    crashLoops.warnOfRestarts()
    recordTestsOfRunningServices()
    addEvidenceOfTests()
    addEvidenceOfJobs()
    requireChecker()
    addEvidenceOfSecurityProfiles()
    health.warnOfUnhealthyStarts()
    warnOfUnusedReplicas()
    if let until = test.until, hasRestarted(until) {
      let text = """
        a fault killed \(services[until].name), so the result of --until comes from the restarted service. \
        To prevent this, give the service the label com.antithesis.exclude_from_faults: kill.
        """
      run.warn(.warning(.awaitedServiceKilled, text, about: services[until].name))
    }
    if let count = commands.schedule?.drawnCount,
      let number = options.skippedOperations.filter({ $0 >= count }).min()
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
      let check: Evidence.Name =
        if case .restarted = ended.ending { .restarts } else { .exitCode(service: name) }
      run.evidence.add(Evidence.Item(check, need: .optional))
    }
  }

  /// Fails a service that keeps running after its tests have failed, as with `pytest; sleep infinity`.
  private func recordTestsOfRunningServices() {
    guard !test.isOnlySetup, run.failure == nil,
      run.testRecord.endedServices.allSatisfy({ $0.failure == nil })
    else { return }
    for node in services.indices where states[node].isUp {
      guard let failure = hosts.testOutcome(of: nil, on: node).failure else { continue }
      var ended: CommandRun = record(of: node, .exited(code: 0))
      ended.ending = .failed("\(failure), and kept running", code: 1)
      run.testRecord.endedServices.append(ended)
    }
  }

  /// Adds what the test runners of the commands and services that passed have shown.
  private func addEvidenceOfTests() {
    let record: TestRecord = run.testRecord
    let ended: [CommandRun] =
      record.commands.map(excusingStepsUnderFaults)
      + record.endedServices.filter { test.possibleTests.contains($0.node) }
    let passed = Dictionary(grouping: ended.filter { $0.ending == .exited(code: 0) }) {
      $0.title(among: options.nodes)
    }
    var totals: [String] = []
    for (title, runs) in passed.sorted(by: { $0.key < $1.key }) {
      let sound: [CommandRun] = runs.filter { $0.tests.doubt == nil }
      // A driver that runs many times may find nothing to test in some of them.
      let doubtful: CommandRun? = runs.first {
        $0.tests.doubt != nil && (sound.isEmpty || $0.tests.emptyRun == nil)
      }
      if let doubt = doubtful?.tests.doubt {
        run.addGap(
          .command, "tests of \(title)", need: .everyRun, "\(title) \(doubt)", cause: doubt.withoutQuantities)
      } else if let line = sound.last?.tests.passes {
        totals.append("\(title) printed \"\(line.visible(limit: 80))\"")
      }
    }
    guard !passed.isEmpty, ended.allSatisfy({ $0.failure == nil }),
      ended.allSatisfy({ $0.ending != .exited(code: 0) || $0.tests.doubt == nil })
    else { return }
    if !totals.isEmpty {
      addNote(.note(.testTotals, "Tests: \(totals.enumerated(limit: 3))."))
    } else if !hasAssertions, CheckerRegistry.checker(options) is NoChecker,
      test.composition.hostCommand?.crash == nil
    {
      addNote(
        .note(.testTotals, "Eddy knows only the exit \(passed.count == 1 ? "code" : "codes") of the test."))
    }
  }

  /// Commands that repeat under faults are meant to ignore the errors that those cause.
  private func excusingStepsUnderFaults(_ command: CommandRun) -> CommandRun {
    let kinds: [CommandKind] = [.parallelDriver, .serialDriver, .anytime]
    guard command.tests.stepFailure != nil, let fault = run.history.faults.first,
      run.origin + (fault.start - .zero) <= command.end,
      kinds.contains(where: { command.name.hasPrefix($0.rawValue) })
    else { return command }
    var excused: CommandRun = command
    excused.tests.stepFailure = nil
    return excused
  }

  /// A disk fault has not tested a service whose data it could not reach, whatever it did to the others.
  func addEvidenceOfMounts(under disks: DiskConditions) {
    let losses: [FaultRecord] = run.history.faults.map(\.record).filter {
      $0.fault == .powerLoss || $0.fault == .kill && disks.killsLosePower
    }
    let choices: [OptionalFault] = [.script, .random(.powerLoss), .diskFaults]
    let isChosenBySwarm: Bool = options.optionalFaults.contains(where: choices.contains)
    let hasErrors: Bool = disks.faultNames.contains(where: ["fail", "full"].contains)
    for (node, service) in services.enumerated() {
      let losesPower: Bool = losses.contains { $0.victims.contains(service.name) }
      guard losesPower || hasErrors, let index = hosts.diskActivity(of: node).missedMount else { continue }
      let place: String =
        service.files.mounts.dropFirst(index).first.map { "to \($0.target)" } ?? "outside of its volumes"
      let gap: String =
        "the \(losesPower ? "power loss" : "disk errors") of \(service.name) did not reach what it wrote \(place). Mount a named volume there "
        + "that no other service can write to."
      run.addGap(.fault, "power-loss of \(service.name)", need: isChosenBySwarm ? .optional : .everyRun, gap)
    }
  }

  /// Eddy puts all services on one network. Only published ports lead across Docker's.
  func checkNetworks(from sender: Int, to receiver: Int) {
    let (own, other): (ServiceDefinition, ServiceDefinition) = (services[sender], services[receiver])
    guard own.restrictions.unreachable.contains(other.name), own.host.localhost == nil,
      other.host.localhost == nil,
      !crossings.contains(where: { $0.node == sender })
    else { return }
    let clause: String =
      "\(own.name) reached \(other.name), which Docker would forbid, because they share no network"
    crossings.append(RefusedCall(node: sender, time: now, clause: clause, sign: .anyFailure))
    run.addGap(.service, "networks", need: .everyRun, "\(clause). Add one to both.")
  }

  func noteExceededMemory(of node: Int) {
    let (name, limit): (String, Int) = (services[node].name, services[node].memoryLimit ?? 0)
    let gap: String =
      "\(name) used more than its mem_limit of \(limit >> 20) MiB, so Docker might have killed it. Raise the limit."
    run.addGap(.service, "memory of \(name)", need: .everyRun, gap)
  }

  private func addEvidenceOfSecurityProfiles() {
    for service in services {
      guard let profile = service.restrictions.securityProfile else { continue }
      let gap: String =
        "\(service.name) ran without its security_opt \(profile.visible(limit: 80)), which Eddy cannot apply. "
        + "Remove it, or set security_opt: !reset [] in an override file."
      run.addGap(.service, "security_opt of \(service.name)", need: .run, gap)
    }
  }

  private func requireChecker() {
    let count: Int = run.history.count { $0.isClient && $0.kind == .invoke }
    guard options.check.name == nil,
      count > 0 || run.notes.contains(where: { $0.key.code == .unusableOperations })
    else { return }
    let gap: String =
      "\(count > 0 ? count.counted("operation") : "recorded operations") went unchecked. Select a checker with --check, or pass --check none."
    run.addGap(.checker, "--check", need: .everyRun, gap)
  }

  /// A check of the test that has not run yet; nil if each has run at least once.
  var missingCheck: String? {
    let failed: [Int] = run.testRecord.endedServices.filter { $0.failure != nil }.map(\.node)
    let awaited: Int? = services.indices.first { (node: Int) -> Bool in
      guard !states[node].hasExited, !failed.contains(node) else { return false }
      guard test.consistsOfServices else { return node == test.until }
      guard states[node].isLive, period != .finalChecks else { return false }
      // The test may be any service that needs a failed one, or that is still at work.
      let isAtWork: Bool = hosts.nextDeadline(of: node).map { $0 <= now + patience } ?? false
      return test.composition.withDependencies([node]).contains(where: failed.contains)
        || !isServer(node) && states[node].service.restart != .always
          && (isAtWork || failed.contains(where: isServer))
    }
    return commands.missingCommand ?? awaited.map { Evidence.Name.exitCode(service: services[$0].name).text }
  }

  /// The final health checks count only if the test has no other checks.
  var timeOfLastCheck: Instant? {
    if checksOnlyHealth { return run.now }
    let record: TestRecord = run.testRecord
    // Without a checker, the exit of a program of --bin is its result.
    let areExitsResults: Bool = test.usesMessages && options.check.name == CheckerRegistry.none
    let ended: [CommandRun] =
      record.commands
      + record.endedServices.filter {
        $0.node == test.until || areExitsResults && $0.ending == .exited(code: 0)
      }
    var times: [Instant] = ended.filter { $0.ending != .killed }.map(\.end)
    // A final command starts after all faults, even if no time has passed since.
    times += ended.filter { $0.isFinal && $0.ending != .killed }.map { $0.end + .nanoseconds(1) }
    // A fault may end a program at the instant at which it starts.
    for failed in record.commands + record.endedServices where failed.failure != nil {
      times.append(failed.end + .nanoseconds(1))
    }
    if let endOfVainWait { times.append(endOfVainWait) }
    // An SDK reports only the first pass of an assertion, so a program that has one checks as long as it runs under faults.
    for observation in record.observations {
      guard case .assertion(let assertion) = observation.kind, assertion.condition != nil else { continue }
      let exit: CommandRun? =
        observation.command.map { record.commands[$0] }
        ?? record.endedServices.last { $0.node == observation.node && states[$0.node].hasExited }
      times += [observation.time, min(exit?.end ?? run.now, endOfFaults ?? run.now)]
    }
    return times.max()
  }
}
