package import EddyTiming

/// Decides when services start and when their health is checked, as Docker Compose does.
///
/// A check is made until it has a result. Later ones would change nothing, and each costs the start of a program.
package struct ServiceStartup {
  package enum Action: Equatable {
    case start(service: Int)
    case check(service: Int)
    /// The check has taken too long, and has failed.
    case killCheck(service: Int)
  }

  private enum Health: Equatable {
    /// The time of the next check.
    case awaited(Instant)
    /// The time at which the running check has failed.
    case checking(Instant)
    case healthy, unhealthy
  }

  private struct State {
    /// Nil before the first start.
    var start: Instant?
    /// Nil before the start, and without a health check.
    var health: Health?
    var failures = 0
    var hasCompleted = false
    /// Since when it is checked until it passes, however often it fails; nil if `retries` counts.
    var insistence: Instant?
  }

  private var services: [ServiceDefinition]
  private let numbers: [String: Int]
  private var states: [State]

  package init(_ services: [ServiceDefinition]) {
    self.services = services
    numbers = Dictionary(zip(services.map(\.name), services.indices)) { first, _ in first }
    states = services.map { _ in State() }
  }

  /// When ``advance(to:)`` is next due; nil if only the end of a program can change anything.
  package var nextDeadline: Instant? {
    states.lazy.compactMap { state -> Instant? in
      switch state.health {
      case .awaited(let time), .checking(let time): time
      default: nil
      }
    }.min()
  }

  package var haveAllStarted: Bool { states.allSatisfy { $0.start != nil } }
  /// Whether all have started, and each health check has its result.
  package var isSettled: Bool { haveAllStarted && nextDeadline == nil }
  /// The first service whose health check has failed too often, and that another service cannot start without.
  package var unhealthy: Int? {
    states.indices.first { service in
      isUnhealthy(service)
        && states.indices.contains { other in
          states[other].start == nil
            && services[other].dependencies.contains(.init(on: services[service].name, .healthy))
        }
    }
  }
  package func isUnhealthy(_ service: Int) -> Bool { states[service].health == .unhealthy }
  /// The first service whose health is not known yet.
  package var unchecked: Int? { states.indices.first(where: isChecking) }
  package func isChecking(_ service: Int) -> Bool {
    ![nil, .healthy, .unhealthy].contains(states[service].health)
  }
  package func isHealthy(_ service: Int) -> Bool { states[service].health == .healthy }
  package func hasCompleted(_ service: Int) -> Bool { states[service].hasCompleted }

  /// The first service that has not started, and what it waits for.
  package var waiting: (service: Int, dependency: ServiceDefinition.Dependency)? {
    for service in states.indices where states[service].start == nil {
      if let unmet = services[service].dependencies.first(where: { !isMet($0) }) { return (service, unmet) }
    }
    return nil
  }

  package mutating func advance(to now: Instant) -> [Action] {
    var actions: [Action] = []
    while let service = states.indices.first(where: mayStart) {
      noteStart(of: service, at: now)
      actions.append(.start(service: service))
    }
    for service in states.indices {
      guard let check = services[service].healthCheck else { continue }
      switch states[service].health {
      case .awaited(let time) where time <= now:
        states[service].health = .checking(now + check.timeout)
        actions.append(.check(service: service))
      case .checking(let end) where end <= now:
        noteCheck(of: service, hasPassed: false, at: now)
        actions.append(.killCheck(service: service))
      default: break
      }
    }
    return actions
  }

  /// A service has started, or has started again: its health is not known.
  package mutating func noteStart(of service: Int, at now: Instant) {
    states[service] = State(start: now)
    awaitCheck(of: service, at: now)
  }

  /// Leaves a service to the test, which has stopped or started it: it is neither started nor checked.
  package mutating func reset(_ service: Int, at now: Instant) { states[service] = State(start: now) }

  /// A service has started in another version, which may have another health check, or none.
  package mutating func replace(_ service: Int, with version: ServiceDefinition, at now: Instant) {
    services[service] = version
    if version.healthCheck == nil { reset(service, at: now) }
  }

  /// Checks a service now, and then until it passes. The intervals grow with the time, because each check starts a program.
  package mutating func checkUntilHealthy(_ service: Int, at now: Instant) {
    guard services[service].healthCheck != nil else { return }
    states[service].insistence = now
    if case .checking = states[service].health { return }
    states[service].health = .awaited(now)
  }

  package mutating func noteCheck(of service: Int, hasPassed: Bool, at now: Instant) {
    guard case .checking = states[service].health, let check = services[service].healthCheck else { return }
    if !hasPassed, !isInStartPeriod(service, at: now) { states[service].failures += 1 }
    if hasPassed || states[service].insistence == nil && states[service].failures >= max(1, check.retries) {
      states[service].health = hasPassed ? .healthy : .unhealthy
    } else {
      awaitCheck(of: service, at: now)
    }
  }

  /// A service has exited for good, and the test continues without it.
  package mutating func noteCompletion(of service: Int) {
    states[service].hasCompleted = true
    if states[service].health != .healthy { states[service].health = nil }
  }

  /// Makes no more checks of services whose health is not known.
  package mutating func endChecks() {
    for service in states.indices where states[service].health != .healthy { states[service].health = nil }
  }

  private mutating func awaitCheck(of service: Int, at now: Instant) {
    guard let check = services[service].healthCheck else { return }
    let interval = isInStartPeriod(service, at: now) ? check.startInterval : check.interval
    let backoff = states[service].insistence.map { (now - $0) / 4 } ?? .zero
    states[service].health = .awaited(now + max(interval, backoff, .milliseconds(1)))
  }

  private func isInStartPeriod(_ service: Int, at now: Instant) -> Bool {
    guard let start = states[service].start, let check = services[service].healthCheck else { return false }
    return now < start + check.startPeriod
  }

  private func mayStart(_ service: Int) -> Bool {
    states[service].start == nil && services[service].dependencies.allSatisfy(isMet)
  }

  private func isMet(_ dependency: ServiceDefinition.Dependency) -> Bool {
    guard let state = numbers[dependency.service].map({ states[$0] }) else { return true }
    return switch dependency.condition {
    case .started: state.start != nil
    case .healthy:
      state.health == .healthy || !dependency.isRequired && (state.health == .unhealthy || state.hasCompleted)
    case .completedSuccessfully: state.hasCompleted
    }
  }
}
