import EddyHistory
import EddyNetwork
package import EddyRun
import EddyServices
import EddyTiming

extension SuiteScene {
  package static let outageTime: Duration = .seconds(20)
}

/// The course of a run of `--suite` after its setup. The driver's deadline is that of the current step.
///
///     test pass, with the fault and the hold → wait → recovery passes, until one succeeds
///
/// It only records the passes. What they mean follows from a comparison with other runs.
final class SuiteCourse {
  private enum Step {
    case running(CommandRun.Pass)
    /// The suite's time stands still. Its pass has this much time left.
    case held(ServiceRest, remaining: Duration)
    /// Between two passes of an outage.
    case repeating
    /// Before a recovery pass.
    case waiting(ServiceRest)
  }

  /// Longer than most callers retry.
  private static let receiverDowntime = Duration.seconds(10)
  private static let senderDowntime = Duration.seconds(1)
  /// The least length of the hold and of the wait.
  private static let restTime = Duration.seconds(30)
  /// Keeps the packets of two passes apart, and the names that a suite derives from the time.
  private static let gap = Duration.seconds(1)
  /// Of each kind. An outage leaks more with each pass, and each stale connection may fail one pass.
  private static let mostPasses: Int = 3

  private let scene: SuiteScene
  private let command: TestTemplate.Command
  private unowned let driver: ServiceDriver
  private var step = Step.running(.test)
  /// Nil unless the fault is active.
  private(set) var endOfFault: Instant?

  private var run: TestRun { driver.run }
  private var now: Instant { driver.now }

  init(_ scene: SuiteScene, _ command: TestTemplate.Command, _ driver: ServiceDriver) {
    self.scene = scene
    self.command = command
    self.driver = driver
  }

  func begin() -> Bool {
    if case .outage(let name, let isPartition)? = scene.fault {
      inject(
        isPartition ? isolation(of: name) : FaultRecord(.kill, victims: [name]), for: SuiteScene.outageTime)
    }
    return start(.test)
  }

  /// Does what is due. Returns whether another step has begun.
  func advance() -> Bool {
    if let end = endOfFault, now >= end {
      endOfFault = nil
      run.endSceneFault()
    }
    switch step {
    case .running(let pass):
      if driver.running.isEmpty { return follow(pass) }
      if now >= driver.deadline { driver.kill(driver.running, as: .overdue) }
      return false
    case .held(let rest, let remaining):
      guard endOfFault == nil, rest.advance() else { return false }
      driver.hosts.setTimeFlow(.behind, of: command.service)
      return enter(.running(.test), until: now + remaining)
    case .repeating: return now >= driver.deadline && start(.test)
    case .waiting(let rest):
      guard endOfFault == nil else { return false }
      if run.phase == .running {
        run.endFaults()
        driver.endTestActions()
      }
      guard rest.advance() else { return false }
      return rest.failUnreadyServices() ? driver.end() : start(.recovery)
    }
  }

  private func enter(_ next: Step, until deadline: Instant) -> Bool {
    step = next
    driver.deadline = deadline
    return true
  }

  // MARK: Passes

  private func count(_ pass: CommandRun.Pass) -> Int { run.testRecord.commands.count { $0.pass == pass } }

  private func start(_ pass: CommandRun.Pass) -> Bool {
    driver.startOrReport(command, as: pass)
    if driver.running.isEmpty { return driver.end() }
    let limit: Duration = scene.passLimit ?? ServiceDriver.singletonOvertime
    // A pass may wait for the end of an outage.
    return enter(.running(pass), until: (endOfFault ?? now) + limit)
  }

  /// Begins what comes after a pass.
  private func follow(_ pass: CommandRun.Pass) -> Bool {
    let ending: CommandRun.Ending? = run.testRecord.commands.last?.ending
    let hasPassed: Bool = ending == .exited(code: 0)
    let mayRepeat: Bool = count(pass) < Self.mostPasses
    if pass == .recovery {
      // Each further hour would cost minutes of CPU time.
      let isTooSlow: Bool = ending == .overdue && scene.passLimit == nil
      return hasPassed || !mayRepeat || isTooSlow ? driver.end() : wait(Self.gap)
    }
    if scene.fault == nil, !hasPassed { return driver.end() }
    if mayRepeat, let end = endOfFault, now + Self.gap < end {
      return enter(.repeating, until: now + Self.gap)
    }
    driver.hosts.setTimeFlow(.normal, of: command.service)
    return wait(Self.restTime + scene.extraWait)
  }

  private func wait(_ time: Duration) -> Bool {
    let end: Instant = (endOfFault ?? now) + time
    return enter(.waiting(ServiceRest(until: end, driver)), until: end)
  }

  // MARK: Faults

  /// Starts the scene's fault if this is its write. Returns whether the write is lost.
  func intercept(_ write: SocketTransmission, id: Int) -> Bool {
    guard count(.recovery) == 0, let fault = scene.fault else { return false }
    let names: [String] = run.options.nodes
    var isLost: Bool = false
    switch fault {
    case .reset(let message) where message == id:
      isLost = inject(FaultRecord(.reset), for: .milliseconds(1))
      if isLost { driver.hosts.resetConnection(of: write) }
    case .killReceiver(let message) where message == id:
      inject(FaultRecord(.kill, victims: [names[write.destination]]), for: Self.receiverDowntime)
    case .killSender(let message) where message == id:
      inject(FaultRecord(.kill, victims: [names[write.source]]), for: Self.senderDowntime)
    case .hold(let message) where message == id: break
    case .interrupt(let message) where message == id:
      driver.kill(driver.running)
      return false
    default: return false
    }
    driver.hosts.setTimeFlow(.stopped, of: command.service)
    let end: Instant = now + Self.restTime
    _ = enter(.held(ServiceRest(until: end, driver), remaining: driver.deadline - now), until: end)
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
