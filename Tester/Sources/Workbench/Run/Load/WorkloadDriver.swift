import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

/// The load of a Maelstrom workload: initializes the nodes, and invokes operations through Eddy's clients.
///
/// The phases are Maelstrom's: `init`, the workload's setup, operations with faults until the time limit, then all faults
/// end, ten seconds of recovery, and final operations. A liveness bound adds a phase before recovery, in which every node
/// must answer. With `--no-heal` some faults do not end; see `ProgressRule`.
final class WorkloadDriver: LoadDriver {
  // Every reply goes through these properties. See the comment on the properties of `TestRun`.
  @exclusivity(unchecked) var setup: Setup
  @exclusivity(unchecked) var clients: ClientPool
  /// What clients may still do; nil before the time limit.
  @exclusivity(unchecked) var overtime: Overtime?
  /// The groups of nodes that have yet to be probed for liveness, in order.
  var probeGroups: [[Int]] = []
  /// The nodes that must answer after the time limit; nil for all nodes.
  var requiredNodes: [Int]?
  /// The nodes that have got SIGTERM and have not exited: the end of the grace period, and whether their fault has ended.
  var terminating: [Int: (timer: TimerID, restarts: Bool)] = [:]
  let faultProfile: FaultProfile = .replicas

  init(_ workload: any Workload) {
    setup = Setup(request: workload.setupRequest())
    clients = ClientPool(workload)
  }

  /// The timers of clients are in the run's own queue, so that they keep their order with those of the nemesis.
  var nextDeadline: Instant? { nil }
  func advance(_ run: TestRun) {}

  func begin(_ run: TestRun) { setup.begin(in: &run.context) }

  /// A node that exits fails the run, so there is nothing to track.
  func take(_ event: HostEvent, from node: Int, _ run: TestRun) {}

  func take(_ line: EventLine, _ run: TestRun) {
    for field in line.fields where field.name == ObservationLines.operation {
      run.noteUncheckedOperation(by: line.writer)
    }
  }

  /// Raft's invariants are checked until the end.
  func timeOfLastCheck(_ run: TestRun) -> Instant? { run.policy.requiresRaftStates ? run.now : nil }

  func discardsMessages(to destination: String) -> Bool { false }

  func results(of run: TestRun, checker: any Checker) -> Results {
    let result = checker.check(run.history).includingChallengeRules(run.history, run.options)
    var results = Results(
      history: run.history, network: run.context.loops?.statistics ?? run.network.statistics,
      availability: run.options.availability,
      workload: FixedResult(result), stats: WorkloadRegistry.statsChecker(run.options))
    if run.policy.probesAfterFailures {
      results.liveness?.details["all-replied"] = .bool(!run.context.replies.hasUnanswered)
    }
    let advice: String = run.adviceForMoreOperations
    results.clients?.advice = advice.isEmpty ? nil : advice
    return results.including(
      run.testRecord.since(run.origin), nodes: run.options.nodes, evidence: run.recordedEvidence, run.history
    )
    .requiringLastReply(run.options)
  }
}

// MARK: - Replies

extension WorkloadDriver {
  /// Takes a message for a client. Drops the message if the client does not wait for it.
  func receive(_ message: Message, for client: Int, _ run: TestRun) {
    switch run.context.clients.role(of: client) {
    case .initializing(let node, let timer):
      guard message.inReplyTo == 1 else { return run.context.noteIgnored(message, by: client, awaited: 1) }
      close(client, timer, run)
      run.context.network.admit(node)
      completeSetup(of: node, message, request: "init", run)
    case .settingUp(let node, let timer):
      guard message.inReplyTo == 1 else { return run.context.noteIgnored(message, by: client, awaited: 1) }
      close(client, timer, run)
      completeSetup(of: node, message, request: setup.request?.type ?? "", run)
    case .worker(let worker): clients.receive(message, for: worker, in: &run.context)
    case nil: run.context.noteIgnored(message, by: client, awaited: nil)
    }
  }

  private func completeSetup(of node: Int, _ reply: Message, request: String, _ run: TestRun) {
    do throws(RunFailure) {
      try setup.receive(reply, to: request, from: node, in: &run.context)
    } catch {
      run.fail(error)
    }
  }

  private func close(_ client: Int, _ timer: TimerID, _ run: TestRun) {
    run.context.cancel(timer)
    run.context.clients.close(client)
  }
}
