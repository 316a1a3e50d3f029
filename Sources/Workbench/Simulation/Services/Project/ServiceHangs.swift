import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyRun
import EddyServices
import EddyTiming

/// Tells a service that hangs from one that serves.
struct ServiceHangs: ProjectPart {
  let project: RunningProject

  /// The record of a service that should have exited by now.
  func recordOfOverdue(_ node: Int) -> CommandRun {
    var record: CommandRun = project.record(of: node, .overdue)
    record.deadlock = hosts.deadlock(DeadlockQuery(node: node, purpose: nil, isOverdue: true))
    return record
  }

  /// Records the deadlocks in a service, before a kill or the end of the run hides them.
  func findDeadlocks(in node: Int) {
    guard states[node].isUp, !test.isOnlySetup else { return }
    for entry in project.commands.running where entry.command.service == node {
      project.commands.failIfDeadlocked(entry, isOverdue: false)
    }
    guard !run.testRecord.endedServices.contains(where: { $0.node == node && $0.ending == .overdue }),
      case let threads = hosts.deadlock(DeadlockQuery(node: node, purpose: nil, isOverdue: false)),
      !threads.isEmpty
    else { return }
    guard node == test.until || test.possibleTests.contains(node) && !states[node].hasHealthCheck else {
      let name: String = services[node].name
      let time: String = (Instant.zero + (now - run.origin)).seconds
      let text: String =
        "\(name) may be in a deadlock: at \(time), all of its threads were waiting for each other."
      return run.warnOnce(.warning(.possibleDeadlock, text, about: name))
    }
    var record: CommandRun = project.record(of: node, .overdue)
    record.deadlock = threads
    run.testRecord.endedServices.append(record)
  }

  /// Without test commands and `--until`, only its exit in another seed or replica shows that a program is meant to exit.
  func addEvidence() {
    guard test.consistsOfServices, !run.testRecord.endedServices.contains(where: { $0.failure != nil }),
      run.failure == nil
    else { return }
    for node in test.possibleTests where states[node].hasExited || mayHang(node) {
      let name: String = services[node].name
      guard !states[node].hasExited, !serves(node), let twin = finishedTwin(of: node) else {
        run.evidence.add(
          Evidence.Item(.service, "exit of \(name)", count: states[node].hasExited ? 1 : 0, need: .allOrNone))
        continue
      }
      let gap: String =
        "\(name) was still running at the time limit, although the same program had exited in \(services[twin].name). "
        + "It may be hanging. If it only needs more time, raise --time-limit."
      run.addGap(.service, "exit of \(name)", need: .everyRun, gap)
    }
  }

  /// A restart costs a program its progress, and the time limit is meant to cut off a client that has a checker.
  private func mayHang(_ node: Int) -> Bool {
    guard states[node].isUp, states[node].isLive, !states[node].hasHealthCheck else { return false }
    return hosts.nextDeadline(of: node) == nil || !project.hasRestarted(node) && options.check.name == nil
  }

  /// The same program may be a client on one node, and a server on another.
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
