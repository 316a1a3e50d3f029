import EddyCheckers
import EddyHistory
import EddyNetwork
package import EddyRun
import EddyServices
import EddyTiming
import EddyWire

extension SuiteScene {
  package static let outageTime: Duration = .seconds(20)
}

/// The phase of a run of `--suite` after its setup.
///
///     test pass, with the fault and the hold → wait → recovery passes, until one succeeds
///
/// It only records the passes. What they mean follows from a comparison with other runs.
final class SuitePhase: ProjectPhase {
  private enum Step {
    case running(CommandRun.Pass)
    /// The suite's time stands still. Its pass has this much time left.
    case held(ServiceRest, remaining: Duration)
    /// Between two passes of an outage, or of scouting.
    case repeating
    /// Before a recovery pass.
    case waiting(ServiceRest)
    /// The last packets arrive, in a run without recovery passes.
    case ending
  }

  /// Longer than most callers retry.
  private static let receiverDowntime = Duration.seconds(10)
  private static let senderDowntime = Duration.seconds(1)
  /// The least length of the wait.
  private static let restTime = Duration.seconds(30)
  /// Keeps the packets of two passes apart, and the names that a suite derives from the time.
  private static let gap = Duration.seconds(1)
  /// Of each kind. An outage leaks more with each pass, and each stale connection may fail one pass.
  private static let mostPasses: Int = 3

  private var scene: SuiteScene
  private let command: TestTemplate.Command
  unowned let project: RunningProject
  private var step = Step.running(.test)
  /// Nil unless the fault is active.
  private var endOfFault: Instant?
  /// That of the current step.
  private var deadline: Instant = .zero
  /// A host learns of a cut only after its turn. What it has sent on that connection meanwhile is lost too.
  private var cutWrite: (route: [String?], time: Instant)?

  init(_ scene: SuiteScene, _ command: TestTemplate.Command, _ project: RunningProject) {
    self.scene = scene
    self.command = command
    self.project = project
  }

  func begin() -> PhaseStep {
    if scene.exposesLoopback { hosts.exposeLoopback(of: command.service) }
    if let query = scene.senderQuery { hosts.findSender(of: query.segment, on: query.node) }
    if case .outage(let name, let isPartition)? = scene.fault {
      inject(
        isPartition ? isolation(of: name) : FaultRecord(.kill, victims: [name]), for: SuiteScene.outageTime)
    }
    if case .end = start(.test) { return .end }
    return .next(self)
  }

  func nextDeadline(after last: Instant) -> Instant? { .earliest(deadline, endOfFault) }

  func advance() -> PhaseStep {
    if let end = endOfFault, now >= end {
      endOfFault = nil
      run.endSceneFault()
    }
    switch step {
    case .running(let pass): return project.commands.awaitAll(until: deadline) ? follow(pass) : .wait
    case .held(let rest, let remaining):
      guard endOfFault == nil, advance(rest) else { return .wait }
      hosts.setTimeFlow(.behind, of: command.service)
      project.commands.noteHold(until: now)
      return enter(.running(.test), until: now + remaining)
    case .ending: return now >= deadline ? .end : .wait
    case .repeating: return now >= deadline ? start(.test) : .wait
    case .waiting(let rest):
      guard endOfFault == nil else { return .wait }
      if run.phase == .running {
        run.endFaults()
        project.actions.end()
      }
      guard advance(rest) else { return .wait }
      return rest.failUnreadyServices() ? .fail : start(.recovery)
    }
  }

  /// Returns whether the rest is over.
  private func advance(_ rest: ServiceRest) -> Bool {
    guard let next = rest.advance() else { return true }
    deadline = next
    return false
  }

  private func enter(_ next: Step, until deadline: Instant) -> PhaseStep {
    step = next
    self.deadline = deadline
    return .again
  }

  // MARK: Passes

  private func count(_ pass: CommandRun.Pass) -> Int { run.testRecord.commands.count { $0.pass == pass } }

  private func start(_ pass: CommandRun.Pass) -> PhaseStep {
    project.commands.startOrReport(command, as: pass)
    if project.commands.running.isEmpty { return .end }
    let limit: Duration = scene.passLimit ?? TestCommands.singletonOvertime
    // A pass may wait for the end of an outage.
    return enter(.running(pass), until: (endOfFault ?? now) + limit)
  }

  /// Begins what comes after a pass.
  private func follow(_ pass: CommandRun.Pass) -> PhaseStep {
    let ending: CommandRun.Ending? = run.testRecord.commands.last?.ending
    excuseUsualFailures(of: pass)
    let hasPassed: Bool = run.testRecord.commands.last?.isPassed == true
    let mayRepeat: Bool = count(pass) < Self.mostPasses
    if pass == .recovery {
      // Each further hour would cost minutes of CPU time.
      let isTooSlow: Bool = ending == .overdue && scene.passLimit == nil
      return hasPassed || !mayRepeat || isTooSlow ? .end : wait(Self.gap)
    }
    if scene.fault == nil, !hasPassed { return .fail }
    if case .scouting(let scout)? = scene.fault, ending != .overdue, scout.needsAnotherPass() {
      return enter(.repeating, until: now + Self.gap)
    }
    guard scene.testsRecovery else { return enter(.ending, until: now + Self.gap) }
    if mayRepeat, let end = endOfFault, now + Self.gap < end {
      return enter(.repeating, until: now + Self.gap)
    }
    hosts.setTimeFlow(.normal, of: command.service)
    return wait(Self.restTime + scene.extraWait)
  }

  /// A test that fails without faults says nothing about them, and must not keep them from the other tests.
  private func excuseUsualFailures(of pass: CommandRun.Pass) {
    let isFirstOfBaseline: Bool = scene.fault == nil && pass == .test
    guard isFirstOfBaseline || !scene.failingTests.isEmpty, let last = run.testRecord.commands.indices.last
    else { return }
    let failed: Set<String> = Set(run.testRecord.commands[last].accountedFailures.compactMap(\.test))
    if isFirstOfBaseline { scene.failingTests = failed }
    run.testRecord.commands[last].failsOnlyAsUsual =
      !failed.isEmpty && failed.isSubset(of: scene.failingTests)
  }

  private func wait(_ time: Duration) -> PhaseStep {
    let end: Instant = (endOfFault ?? now) + time
    return enter(.waiting(ServiceRest(until: end, project)), until: end)
  }

  // MARK: Faults

  /// Starts the scene's fault if this is its write. Returns whether the write is lost.
  func intercept(_ write: SocketTransmission, id: Int) -> Bool {
    guard count(.recovery) == 0, let fault = scene.fault else { return false }
    let names: [String] = run.options.nodes
    var isLost: Bool = false
    switch fault {
    case .cut(let message, let cut) where message == id:
      isLost = inject(FaultRecord(cut.fault), for: .milliseconds(1))
      if isLost { hosts.cutConnection(of: write, by: cut) }
      if isLost, cut != .reset { cutWrite = (write.route, now) }
    case .cut: return cutWrite?.time == now && cutWrite?.route == write.route
    case .killReceiver(let message) where message == id:
      inject(FaultRecord(.kill, victims: [names[write.destination]]), for: Self.receiverDowntime)
    case .killSender(let message) where message == id:
      inject(FaultRecord(.kill, victims: [names[write.source]]), for: Self.senderDowntime)
    case .hold(let message) where message == id: break
    case .findSender where write.line == scene.senderQuery?.segment:
      project.commands.kill(project.commands.running)
      return false
    case .interrupt(let message) where message == id:
      project.commands.kill(project.commands.running)
      return false
    case .disconnect(let message) where id >= message && write.source == command.service && write.isData:
      hosts.cutConnection(of: write, by: .reset)
      return true
    case .scouting(let scout):
      isLost = scout.loses(MessageRecord(pending: write.line, id: id, at: now), run.network.journal)
      if isLost { hosts.cutConnection(of: write, by: .reset) }
      return isLost
    default: return false
    }
    guard let time = scene.holdTime else { return isLost }
    hosts.setTimeFlow(.stopped, of: command.service)
    let end: Instant = now + time
    project.commands.noteHold(until: end)
    _ = enter(.held(ServiceRest(until: end, project), remaining: deadline - now), until: end)
    return isLost
  }

  /// Returns whether the fault has started. The run takes the same course if a rerun omits it.
  @discardableResult
  private func inject(_ record: FaultRecord, for time: Duration) -> Bool {
    endOfFault = now + time
    return run.beginSceneFault(record)
  }

  /// The suite can still reach the service, which may be a mock that it sets up.
  private func isolation(of name: String) -> FaultRecord {
    let names: [String] = run.options.nodes
    let others: [String] = names.filter { $0 != name && $0 != names[command.service] }
    var isolated: [CutLinks.Isolation] = others.map { CutLinks.Isolation(node: $0, unheard: [name]) }
    isolated.append(CutLinks.Isolation(node: name, unheard: others))
    return FaultRecord(.partition, links: CutLinks(kind: CutLinks.scripted, isolated: isolated))
  }
}

extension SocketTransmission {
  fileprivate var isData: Bool { (try? Message(parsing: line).string("tcp")) == "data" }

  fileprivate var route: [String?] {
    let message: Message? = try? Message(parsing: line)
    return ["from", "to"].map { try? message?.string($0) }
  }
}
