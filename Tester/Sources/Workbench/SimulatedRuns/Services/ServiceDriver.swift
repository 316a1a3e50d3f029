import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyRun
import EddyServices
import EddyTiming
import EddyWire

/// The load of a self-driven test. It forwards the run's events to the ``RunningProject`` and to the current ``ProjectPhase``.
final class ServiceDriver: LoadDriver {
  let project: RunningProject
  private var phase: any ProjectPhase
  /// Called at each instant with what the setup waits for. Returns whether the run continues.
  private let watch: ((String?) -> Bool)?
  /// The failures that a rerun has not shown yet; nil if the run goes on after its failures.
  private var awaitedFailures: Set<FailureSignature>?
  /// Nil until the first instant has been handled.
  private var lastInstant: Instant?

  init(
    _ test: ServiceTest, _ plan: SimulationPlan, _ hosts: any ServiceHosts, watch: ((String?) -> Bool)? = nil
  ) {
    project = RunningProject(test, plan, hosts)
    phase = StartupPhase(project, initTimeout: plan.options.initTimeout)
    awaitedFailures = plan.conditions.awaitedFailures
    self.watch = watch
  }

  var faultProfile: FaultProfile { .services }

  var nextDeadline: Instant? {
    guard let lastInstant else { return .zero }
    return .earliest(phase.nextDeadline(after: lastInstant), project.nextDeadline)
  }

  func stopSignal(of node: Int) -> String { StopPolicy.signalName(project.states[node].service.stop.signal) }

  func begin(_ run: TestRun) { project.begin(run) }

  func advance(_ run: TestRun) {
    lastInstant = run.now
    project.advance {
      while !run.isFinished {
        switch advancePhase() {
        case .wait: return
        case .again: continue
        case .next(let next): phase = next
        case .end: project.finish()
        case .fail: project.fail()
        }
      }
    }
    if !run.isFinished, awaitedFailures?.isEmpty == true || watch?(phase.awaited) == false {
      project.finish()
    }
  }

  private func advancePhase() -> PhaseStep {
    if project.period == .afterFailure {
      return phase is FailurePhase ? phase.advance() : .next(FailurePhase(project))
    }
    guard project.haveServicesEndedTest else { return phase.advance() }
    guard !project.crashLoops.unstableServices.isEmpty, !project.test.isOnlySetup else { return .end }
    return project.period == .finalChecks ? phase.advance() : HealthPhase.begin(project)
  }

  func take(_ event: HostEvent, from node: Int, _ run: TestRun) {
    switch event {
    case .started: project.noteStart(of: node)
    case .newContainer(let container): project.deployments.noteNewContainer(container)
    case .usedVacantAddress(let address): project.deployments.noteUse(ofVacantAddress: address, by: node)
    case .control(let id, let arguments): project.calls.add(id, arguments, from: node)
    case .ignoredSignal(let signal): project.actions.warnOfIgnoredSignal(signal, to: node)
    case .abandonedControl(let id): project.calls.abandon(id, from: node)
    case .ended(nil, let ending, _): project.noteEnd(of: node, ending)
    case .ended(.command(let index)?, let ending, let output):
      project.commands.noteEnd(of: index, ending, output: output)
      awaitedFailures?.subtract(project.commands.failures(of: run.testRecord.commands[index]))
    case .exceededMemory: project.noteExceededMemory(of: node)
    case .ignoredStop: project.send(.ignoredStop, to: node)
    case .ended(.exec?, _, _), .ended(.healthCheck?, .killed, _), .tcpFault, .slowLookup: break
    case .ended(.healthCheck?, let ending, let output):
      // Most checks pass, and nobody reads their output.
      let words: String? =
        ending == .exited(code: 0) ? nil : FailureMessage(output, isKilled: ending.isBySignal).ofCommand
      project.send(
        .checked(HealthCheckResult(ending: ending, lastLine: (words ?? output.last)?.excerpt(limit: 300))),
        to: node)
    }
  }

  func take(_ line: EventLine, _ run: TestRun) {
    guard project.period != .afterFailure else { return }
    run.recordOperations(of: line)
    if let last = run.testRecord.observations.last, last.time == run.now,
      case .assertion(let written) = last.kind, written.fails,
      let assertion = project.test.locatedAssertion(of: last)
    {
      let failure: FailureSignature = assertion.signature(named: assertion.failureName)
      awaitedFailures?.remove(failure)
      project.hangs.noteWaits(of: last.node, command: last.command, ifNew: [failure])
    }
    for (name, value) in line.fields {
      switch name {
      case "antithesis_setup" where line.writer.command == nil:
        // The SDK for JavaScript writes the status alone.
        if case let setup = value.decoded(), setup["status"] ?? setup == "complete" {
          project.noteSetup(of: line.writer.node)
        }
      case "eddy_stop_faults":
        guard let seconds = value.decoded().text.flatMap(Double.init), seconds >= 0 else { continue }
        run.suspendFaults(for: .milliseconds(Int(min(seconds, 1e6) * 1000)))
        for node in project.states.indices { project.send(.quietPeriod, to: node) }
      default: continue
      }
    }
  }

  func intercept(_ packet: SocketTransmission, id: Int) -> Bool {
    project.excuses.notePacket(from: packet.source)
    project.checkNetworks(from: packet.source, to: packet.destination)
    return phase.intercept(packet, id: id)
  }

  func take(_ order: NodeOrder, for node: Int, _ run: TestRun) { project.take(order, for: node) }
  func faultsDidChange(_ run: TestRun) { project.faultsDidChange() }
  func status(of node: Int) -> NodeStatus { project.status(of: node) }
  func timeOfLastCheck(_ run: TestRun) -> Instant? { project.timeOfLastCheck }
  func delayCommands(by delay: Duration) { project.commands.delay(by: delay) }
  func discardsMessages(to destination: String) -> Bool { destination == RunningProject.client }

  func results(of run: TestRun, checker: any Checker) -> Results {
    Results(
      selfDriven: run.history, record: run.testRecord.since(run.origin), nodes: run.options.nodes,
      evidence: run.recordedEvidence, network: run.network.statistics, checker: checker)
  }
}
