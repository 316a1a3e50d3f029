import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyRun
import EddyServices
import EddyTiming

/// Tells a service that hangs from one that serves, and records who waits for what at a failure.
final class ServiceHangs: ProjectPart {
  unowned let project: RunningProject
  /// The first deadlock of each service. Only the end of the run shows whether the service is the test.
  private var found: [(record: CommandRun, hasCycle: Bool)] = []
  private var isConcluded: Bool = false
  /// A failure may occur thousands of times, and only its first occurrence is explained.
  private var seenFailures: Set<FailureSignature> = []

  init(_ project: RunningProject) { self.project = project }

  /// The record of a service that should have exited by now.
  func recordOfOverdue(_ node: Int) -> CommandRun {
    var record: CommandRun = project.record(of: node, .overdue)
    record.deadlock = hosts.deadlock(DeadlockQuery(node: node, purpose: nil, isOverdue: true))?.threads ?? []
    noteWaits(of: node, isStuck: true)
    return record
  }

  /// Looks for deadlocks in a service, before a kill or the end of the run hides them.
  func findDeadlocks(in node: Int) {
    guard states[node].isUp, !test.isOnlySetup, !isConcluded else { return }
    for entry in project.commands.running where entry.command.service == node {
      project.commands.failIfDeadlocked(entry, isOverdue: false)
    }
    let known: [CommandRun] =
      found.map(\.record) + run.testRecord.endedServices.filter { $0.ending == .overdue }
    guard !known.contains(where: { $0.node == node }),
      let deadlock = hosts.deadlock(DeadlockQuery(node: node, purpose: nil, isOverdue: false))
    else { return }
    var record: CommandRun = project.record(of: node, .overdue)
    record.deadlock = deadlock.threads
    found.append((record, deadlock.hasCycle))
  }

  /// Turns each deadlock into a failure or a warning, at the end of the test.
  func conclude() {
    guard !isConcluded else { return }
    for node in states.indices { findDeadlocks(in: node) }
    isConcluded = true
    let hasFailed: Bool =
      (run.testRecord.commands + run.testRecord.endedServices).contains(where: \.failsRun)
      || run.testRecord.observations.contains {
        if case .assertion(let one) = $0.kind { one.fails } else { false }
      }
    for (record, hasCycle) in found {
      let (node, name) = (record.node, services[record.node].name)
      // A server's deadlock is no second failure beside the one that it has caused, which may be known.
      if isTest(node) || hasCycle && (mayBeTest(node) || !hasFailed) {
        run.testRecord.endedServices.removeAll { $0.node == node && $0.ending == .overdue }
        run.testRecord.endedServices.insert(
          record, at: run.testRecord.endedServices.count { $0.end <= record.end })
        continue
      }
      let time: String = (Instant.zero + (record.end - run.origin)).seconds
      let text: String =
        "\(name) \(hasCycle ? "was" : "may be") in a deadlock: at \(time), its threads were waiting for each other."
      if mayBeTest(node) {
        let gap: String = "\(text) If it is only idle, pass the test's service to --until."
        run.evidence.add(Evidence.Item(.exit(service: name, underFaults: false), need: .everyRun, gap: gap))
      } else if hosts.hasAcceptedConnection(node), !hasFailed {
        let gap: String = "\(text) None waited for a connection. If it is meant to stop serving, let it exit."
        run.addGap(.service, "deadlock of \(name)", need: .everyRun, gap)
      } else {
        run.warn(.warning(.possibleDeadlock, text, about: name))
      }
    }
  }

  private func mayBeTest(_ node: Int) -> Bool {
    test.possibleTests.contains(node) && !project.isServer(node) && states[node].service.restart != .always
  }

  /// In a project that does not name its test, no other job must have taken that place.
  private func isTest(_ node: Int) -> Bool {
    if node == test.until || test.usesMessages { return true }
    let own: [Int] = test.composition.withDependencies([node])
    return mayBeTest(node)
      && (finishedTwin(of: node) != nil
        || !test.possibleTests.contains { !own.contains($0) && states[$0].hasExited })
  }

  // MARK: Waits

  /// Records the waits that may explain a failure at this instant, and returns them. Call it before the program is killed.
  ///
  /// - Parameter isStuck: Whether the program has failed by not ending or by being unhealthy.
  @discardableResult
  func noteWaits(of node: Int, command: Int? = nil, isStuck: Bool = false) -> [Wait] {
    if let known = run.testRecord.waits(at: now, node: node, command: command) { return known }
    let start: Instant = command.map { run.testRecord.commands[$0].start } ?? states[node].lastStart
    let waits: [Wait] = WaitChoice(
      hosts.waits(), at: now, node: node, command: command, start: start, isStuck: isStuck
    ).result
    let entry: FailureWaits = FailureWaits(time: now, node: node, command: command, waits: waits)
    run.testRecord.failureWaits.append(entry)
    return waits
  }

  func noteWaits(of node: Int, command: Int?, ifNew failures: [FailureSignature]) {
    guard !seenFailures.isSuperset(of: failures) else { return }
    seenFailures.formUnion(failures)
    noteWaits(of: node, command: command)
  }

  // MARK: Other hangs

  /// Only its exit in another seed or replica shows that a program is meant to exit, unless the test waits for it.
  func addEvidence() {
    guard run.failure == nil, run.testRecord.endedServices.allSatisfy({ $0.failure == nil }) else { return }
    let hasFaults: Bool = run.effectiveFaultCount > 0
    guard test.consistsOfServices else { return addEvidenceBesideTest(hasFaults: hasFaults) }
    for node in test.possibleTests {
      let name: String = services[node].name
      func add(underFaults: Bool, count: Int) {
        run.evidence.add(
          Evidence.Item(.exit(service: name, underFaults: underFaults), count: count, need: .allOrNone))
      }
      if successfulExit(of: node) != nil { add(underFaults: false, count: 1) }
      if hasExitedEarly(node) { add(underFaults: true, count: 1) }
      guard mayHang(node) else { continue }
      guard !serves(node), let twin = finishedTwin(of: node), !hasFaults || hasExitedEarly(twin) else {
        add(underFaults: hasFaults, count: 0)
        continue
      }
      let gap: String =
        "\(name) was still running at the time limit, although the same program had exited in \(services[twin].name). "
        + "It may be hanging. If it only needs more time, raise --time-limit."
        + (test.usesMessages ? "" : " If it is a server, pass the test's service to --until.")
      run.evidence.add(Evidence.Item(.exit(service: name, underFaults: false), need: .everyRun, gap: gap))
    }
  }

  /// The test may end while a correct job is still at work. So only an exit in the first quarter of another run counts.
  private func addEvidenceBesideTest(hasFaults: Bool) {
    let quarter: Instant = run.origin + (now - run.origin) / 4
    for node in services.indices where !test.clients.contains(node) && !project.isServer(node) {
      let name = Evidence.Name.exit(service: services[node].name, underFaults: false)
      if let exit = successfulExit(of: node), exit.end <= quarter {
        run.evidence.add(Evidence.Item(name, count: 1, need: .allOrNone))
      } else if !hasFaults, !project.isDisturbed, states[node].isUp, states[node].startCount == 1,
        states[node].lastStart <= run.origin
      {
        run.evidence.add(Evidence.Item(name, count: 0, need: .allOrNone))
      }
    }
  }

  /// Nil if the program has not ended for good, or has failed, as an optional dependency may.
  private func successfulExit(of node: Int) -> CommandRun? {
    guard states[node].hasExited else { return nil }
    let exit: CommandRun? = run.testRecord.endedServices.last { $0.node == node }
    return exit?.ending == .exited(code: 0) ? exit : nil
  }

  /// Whether so much time was left that faults should not delay the exit beyond the time limit.
  private func hasExitedEarly(_ node: Int) -> Bool {
    guard let exit = successfulExit(of: node) else { return false }
    return exit.end - run.origin <= options.timeLimit / 4
  }

  /// A restart costs a program its progress, and the time limit is meant to cut off a client that has a checker.
  private func mayHang(_ node: Int) -> Bool {
    guard states[node].isUp, project.mustWork(node) else { return false }
    if hosts.nextDeadline(of: node) == nil { return true }
    return !project.hasRestarted(node) && CheckerRegistry.checker(options) is NoChecker
  }

  /// The same program may be a client on one node, and a server on another. Replicas share their health check, so that
  /// does not tell them apart.
  private func serves(_ node: Int) -> Bool {
    hosts.hasAcceptedConnection(node) || test.usesMessages && run.network.journal.messageCount > 0
  }

  private func finishedTwin(of node: Int) -> Int? {
    let replicas: [Int] = test.composition.groups.first { $0.nodes.contains(node) }?.nodes ?? []
    return (test.usesMessages ? Array(services.indices) : replicas).first {
      states[$0].hasExited && services[$0].program.arguments == services[node].program.arguments
    }
  }
}
