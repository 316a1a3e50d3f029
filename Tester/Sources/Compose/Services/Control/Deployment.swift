package import EddyTiming

/// The services on which a ``Deployment`` acts.
package protocol ServiceEngine: AnyObject {
  var states: [ServiceLifecycle] { get }
  var now: Instant { get }

  func send(_ event: ServiceLifecycle.Event, to node: Int)
  /// Whether a fault that the test does not know of may have made a service unhealthy since that time.
  func mayBeUnhealthyByFault(_ node: Int, since time: Instant) -> Bool
}

/// Carries out ``ControlStep``s, as Docker Compose does: those of the startup, of a call of `eddy-ctl`, of a rolling upgrade
/// or of the fault `recreate`.
package final class Deployment {
  package enum Owner {
    case startup
    /// A call of `eddy-ctl`, which waits out random faults.
    case test
    /// An upgrade or a fault. It waits where a call would fail.
    case eddy
  }

  package struct Failure: Error, CustomStringConvertible {
    package let node: Int
    package let description: String
  }

  private struct Requirement: Hashable {
    let node: Int
    let condition: ServiceDefinition.Dependency.Condition
    let isRequired: Bool
  }

  /// Begins an action on a service.
  package typealias Act = (ControlStep.Action, _ node: Int) throws(Failure) -> Void

  /// The steps that are not complete.
  package private(set) var steps: [ControlStep]
  /// The service for which the current step waits, and the one that cannot start without it.
  package private(set) var wait: (node: Int, dependent: Int?, since: Instant)?
  private unowned let engine: any ServiceEngine
  private let owner: Owner
  private var waitTimeout: Duration?
  private var stopped: Set<Int> = []
  /// Nil until the current step has begun.
  private var stepStart: Instant?
  private var startCounts: [Int] = []
  /// The services of a `start` step whose turn has not come.
  private var unstarted: Set<Int> = []
  /// For each service, the dependencies that this step honors.
  private var dependencies: [[Requirement]] = []
  /// For each service, the time before which a verdict on its health is too old.
  private var healthDates: [Int: Instant] = [:]

  package init(
    _ steps: [ControlStep], by owner: Owner, on engine: any ServiceEngine, waitTimeout: Duration? = nil
  ) {
    self.steps = steps
    self.owner = owner
    self.engine = engine
    self.waitTimeout = waitTimeout
  }

  /// The end of `--wait-timeout`, which limits each wait but no stop.
  package var deadline: Instant? {
    guard let waitTimeout, steps.first?.action.stopsService == false else { return nil }
    return stepStart.map { $0 + waitTimeout }
  }

  /// Takes the steps as far as they can go now. Returns whether all are complete.
  package func advance(_ act: Act) throws(Failure) -> Bool {
    while let step = steps.first {
      if stepStart == nil { try begin(step, act) }
      var open: (node: Int, dependent: Int?)? = try startReadyServices { (node) throws(Failure) in
        try act(step.action, node)
      }
      for node in step.nodes where try !isComplete(step.action, on: node) { open = open ?? (node, nil) }
      if let open {
        if wait?.node != open.node || wait?.dependent != open.dependent {
          wait = (open.node, open.dependent, engine.now)
        }
        guard let deadline, engine.now >= deadline else { return false }
        throw engine.failure(of: open.node, "was not ready within --wait-timeout")
      }
      steps.removeFirst()
      (stepStart, wait) = (nil, nil)
    }
    return true
  }

  /// Cancels the rest, except for the start of the services that it has stopped in order to start them again.
  package func cancel() {
    var restarting: [Int] = []
    for step in steps {
      if case .start = step.action { restarting += step.nodes.filter { stopped.remove($0) != nil } }
    }
    steps = [ControlStep(.awaitStop, restarting), ControlStep(.start(after: []), restarting)]
    (stepStart, wait, waitTimeout) = (nil, nil, nil)
  }

  /// Checks the health of the awaited services at once, however long the intervals have grown.
  package func checkHealthAgain() { healthDates = [:] }

  private func begin(_ step: ControlStep, _ act: Act) throws(Failure) {
    (stepStart, healthDates, unstarted) = (engine.now, [:], [])
    startCounts = engine.states.map(\.startCount)
    if step.action.stopsService { stopped.formUnion(step.nodes) }
    guard case .start(let awaited) = step.action else {
      for node in step.nodes { try act(step.action, node) }
      return
    }
    unstarted = Set(step.nodes)
    let numbers: [String: Int] = Dictionary(
      awaited.map { (engine.states[$0].name, $0) }, uniquingKeysWith: min)
    dependencies = engine.states.map { state in
      state.service.dependencies.compactMap { entry in
        numbers[entry.service].map {
          Requirement(node: $0, condition: entry.condition, isRequired: entry.isRequired)
        }
      }
    }
  }

  private func isComplete(_ action: ControlStep.Action, on node: Int) throws(Failure) -> Bool {
    let state: ServiceLifecycle = engine.states[node]
    switch action {
    case .signal, .pause, .unpause, .remove, .removeVolumes: return true
    case .stop, .kill, .replace: return !state.isStopping
    // A deployment stops a reserved service after its dependents.
    case .awaitStop: return !state.isStopping && !(state.isReserved && state.isUp)
    case .start, .awaitStart:
      let runs: Bool = state.phase == .running && state.holds.isEmpty
      return runs || !state.isLive || state.startCount > startCounts[node]
    case .awaitCondition(let condition, let isRequired):
      return try isMet(condition, by: node, isRequired: isRequired)
    }
  }

  /// Returns what the first of the other services waits for.
  private func startReadyServices(_ start: (Int) throws(Failure) -> Void) throws(Failure) -> (
    node: Int, dependent: Int?
  )? {
    // The test or another deployment may have taken a service over.
    if owner != .test { unstarted = unstarted.filter { engine.states[$0].isReserved } }
    var open: (node: Int, dependent: Int?)?
    var known: [Requirement: Bool] = [:]
    var count: Int
    repeat {
      (open, count) = (nil, unstarted.count)
      for node in unstarted.sorted() {
        if owner == .eddy, !engine.states[node].holds.isSubset(of: [.reserved, .pausedByTest]) {
          open = open ?? (node, nil)
        } else if let other = try unmetDependency(of: node, &known) {
          if !unstarted.contains(other) { open = open ?? (other, node) }
        } else {
          unstarted.remove(node)
          stopped.remove(node)
          try start(node)
        }
      }
    } while unstarted.count < count
    return open
  }

  /// Asks all dependencies, so that their health checks run at the same time.
  private func unmetDependency(of node: Int, _ known: inout [Requirement: Bool]) throws(Failure) -> Int? {
    var first: Int?
    for need in dependencies[node] {
      if known[need] == nil, !unstarted.contains(need.node) {
        known[need] = try isMet(need.condition, by: need.node, isRequired: need.isRequired)
      }
      if known[need] != true { first = first ?? need.node }
    }
    return first
  }
}

// MARK: - The conditions of depends_on

extension Deployment {
  /// Throws if a required condition can no longer be met.
  private func isMet(_ condition: ServiceDefinition.Dependency.Condition, by node: Int, isRequired: Bool)
    throws(Failure) -> Bool
  {
    let state: ServiceLifecycle = engine.states[node]
    do throws(Failure) {
      switch condition {
      case .started:
        return !state.isLive
          || !state.isStopping && state.holds.isDisjoint(with: [.reserved, .stoppedByFault])
      case .completedSuccessfully:
        if case .exited(let code) = state.phase, code != 0 {
          throw engine.failure(of: node, "exited with code \(code)")
        }
        return state.hasExited || state.isStoppedByTest && owner != .startup
      case .healthy: return try isHealthy(node, goal: owner == .eddy && isRequired ? .healthy : .verdict)
      }
    } catch {
      if isRequired, owner != .eddy { throw error }
      return true
    }
  }

  /// A service without a health check counts as healthy while it runs.
  private func isHealthy(_ node: Int, goal: HealthMonitor.Goal) throws(Failure) -> Bool {
    let state: ServiceLifecycle = engine.states[node]
    let date: Instant = healthDates[node] ?? engine.now
    let verdict: Bool? = state.health.isHealthy(since: date)
    healthDates[node] = date
    if state.isHeldByTest {
      // The test or a setup job may be restarting it.
      if goal == .healthy || owner == .startup && state.phase != .absent { return false }
      throw engine.failure(of: node, "is stopped or paused")
    }
    if case .exited(let code) = state.phase {
      if code == 0, !state.hasHealthCheck || verdict == true { return true }
      throw engine.failure(of: node, "exited with code \(code)")
    }
    guard state.holds.isEmpty else { return false }
    if case .waiting = state.phase, owner == .test, state.restarts.isAtLongestDelay,
      !engine.mayBeUnhealthyByFault(node, since: state.lastStart)
    {
      throw engine.failure(of: node, "keeps exiting")
    }
    guard state.phase == .running else { return false }
    if !state.hasHealthCheck || verdict == true { return true }
    if verdict == false, goal == .verdict {
      guard engine.mayBeUnhealthyByFault(node, since: date) else {
        throw engine.failure(of: node, "is unhealthy. \(state.health.lastResult.sentence)")
      }
      healthDates[node] = engine.now + .nanoseconds(1)
    }
    engine.send(.checkHealth(goal, since: healthDates[node] ?? date), to: node)
    return false
  }
}

extension ServiceEngine {
  /// - Parameter words: What follows the name of the service.
  package func failure(of node: Int, _ words: String) -> Deployment.Failure {
    Deployment.Failure(node: node, description: "\(states[node].name) \(words)")
  }
}
