package import EddyHistory
package import EddyTiming

/// The state of one service. Startup, restart policies, faults, `eddy-ctl` and upgrades change it only through
/// ``handle(_:at:)``, and nothing else orders a service to start, stop or pause.
///
///     absent → waiting → starting → running → stopping → waiting
///                                           ↘ exited, or waiting for its restart policy
///
/// Invariants:
/// - A service starts only when nothing holds it, and after the end of its last program has been reported.
/// - DNS lists it from the order to start until that report.
/// - Its health is checked only while it runs and is not paused.
package struct ServiceLifecycle {
  package enum Phase: Equatable {
    /// It has no container: its profile is inactive, or the test has removed it.
    case absent
    /// It starts at this time, or as soon as nothing holds it.
    case waiting(until: Instant)
    /// The host has yet to report the start.
    case starting
    case running
    /// It has got its stop signal, and is killed at the deadline. Without a deadline, it has been killed.
    case stopping(deadline: Instant?)
    /// It has exited by itself, and only a deployment or the test can start it.
    case exited(code: Int)
  }

  /// Those who keep a service down or paused.
  package struct Holds: OptionSet, Sendable {
    package let rawValue: Int

    package init(rawValue: Int) { self.rawValue = rawValue }

    package static let stoppedByTest = Self(rawValue: 1)
    package static let stoppedByFault = Self(rawValue: 2)
    package static let pausedByTest = Self(rawValue: 4)
    package static let pausedByFault = Self(rawValue: 8)
    /// A deployment will start it when its dependencies are ready.
    package static let reserved = Self(rawValue: 16)
  }

  package enum Event {
    /// ``nextDeadline`` has come.
    case deadline
    /// These are now the holds of all faults, including those of the test.
    case held(Holds)
    case reserve, unreserve
    /// As `docker start`, but it waits for the end of faults.
    case start
    /// The timeout replaces the grace period.
    case stop(timeout: Duration?)
    /// One of the orders that end a node at once.
    case kill(NodeOrder)
    case signal(Int32)
    /// A kill at the end of a grace period must not fall into the quiet period that now begins.
    case quietPeriod
    /// The next start uses a new container, of the same version if none is given.
    case replace(version: Int?, atNewAddress: Bool)
    /// Discards the container of a service that is down.
    case remove
    case checkHealth(HealthMonitor.Goal, since: Instant)
    case cancelHealthChecks
    // The reports of the host.
    case started, ignoredStop, wasKilled
    /// An excused exit is followed by a restart, whatever the policy is.
    case exited(code: Int, isExcused: Bool)
    case checked(HealthCheckResult)
  }

  package enum Order: Equatable {
    case host(NodeOrder)
    case signal(Int32)
    case endpoint(ServiceEndpoint)
    /// The start that follows uses a new container of ``version``.
    case newContainer(changesVersion: Bool)
    case check([String])
    case killCheck
    case warnOfSlowStop(gracePeriod: Duration, wasIgnored: Bool)
  }

  /// The exit codes by which a shell reports that SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV or SIGSYS killed its child.
  package static let crashCodes: [Int] = [4, 5, 6, 7, 8, 11, 31].map { 128 + $0 }
  /// SIGINT, SIGQUIT and SIGTERM.
  private static let exitSignals: [Int32] = [2, 3, 15]

  package private(set) var phase: Phase
  package private(set) var holds: Holds
  /// The index of its container's version in `ServiceDefinition.versions`.
  package private(set) var version: Int = 0
  package private(set) var nextContainer: (version: Int, atNewAddress: Bool)?
  package private(set) var health = HealthMonitor()
  package private(set) var restarts = RestartBackoff()
  package private(set) var startCount: Int = 0
  package private(set) var lastStart = Instant.zero
  private let versions: [ServiceDefinition]
  private var lastSignal: (number: Int32, time: Instant)?
  private var lastStop: (gracePeriod: Duration, isIgnored: Bool) = (.zero, false)

  /// An active service is reserved for the startup.
  package init(_ service: ServiceDefinition, isActive: Bool) {
    versions = service.versions
    phase = isActive ? .waiting(until: .zero) : .absent
    holds = isActive ? .reserved : []
  }
}

// MARK: - State

extension ServiceLifecycle {
  /// The service in the version of its container.
  package var service: ServiceDefinition { versions[version] }
  var name: String { versions[0].name }
  /// Whether it runs its new version, or will at its next start.
  package var isUpgraded: Bool { (nextContainer?.version ?? version) > 0 }

  package var isUp: Bool { phase == .running || isStopping }
  package var isStopping: Bool { if case .stopping = phase { true } else { false } }
  package var hasExited: Bool { if case .exited = phase { true } else { false } }
  package var isPaused: Bool { !holds.isDisjoint(with: [.pausedByTest, .pausedByFault]) }
  package var isReserved: Bool { holds.contains(.reserved) }
  package var isStoppedByTest: Bool { phase == .absent || holds.contains(.stoppedByTest) }
  package var isHeldByTest: Bool { isStoppedByTest || holds.contains(.pausedByTest) }
  /// Whether it runs or will run again without a call of `eddy-ctl`.
  package var isLive: Bool { !hasExited && !isHeldByTest }
  package var hasHealthCheck: Bool { versions[version].healthCheck != nil }
  package var isCheckingHealth: Bool { health.goal != nil && hasHealthCheck && isLive }

  /// The state that `ps` prints; nil without a container.
  package var status: String? {
    switch phase {
    case .absent: nil
    case .starting, .running, .stopping: isPaused ? "paused" : "running"
    case .waiting: isStoppedByTest ? "exited" : startCount == 0 ? "created" : "restarting"
    case .exited: "exited"
    }
  }

  /// When the event `deadline` is due, which may be in the past.
  package var nextDeadline: Instant? {
    switch phase {
    case .waiting(let time): holds.isEmpty ? time : nil
    case .running: isPaused ? nil : health.nextDeadline
    case .stopping(let deadline): deadline
    case .absent, .starting, .exited: nil
    }
  }

  /// Whether an exit is the answer to `eddy-ctl kill -s`, after which Docker ignores the restart policy.
  package func isAnswerToSignal(code: Int, at now: Instant) -> Bool {
    guard let signal = lastSignal else { return false }
    let asksToExit: Bool = signal.number == service.stop.signal || Self.exitSignals.contains(signal.number)
    let isPrompt: Bool = now <= signal.time + service.stop.gracePeriod
    let isShutdown: Bool = code == 0 || (isPrompt && !Self.crashCodes.contains(code))
    return code == 128 + Int(signal.number) || (asksToExit && isShutdown)
  }
}

// MARK: - Transitions

extension ServiceLifecycle {
  /// Returns what the host has to do, in order. Traps on an event that cannot happen in the current phase.
  package mutating func handle(_ event: Event, at now: Instant) -> [Order] {
    switch event {
    case .deadline: return advance(to: now)
    case .held(let next): return setHolds(next.union(holds.intersection(.reserved)))
    case .reserve:
      precondition(phase != .absent, "only the test creates a container")
      holds.insert(.reserved)
      if hasExited { phase = .waiting(until: now) }
    case .unreserve: holds.remove(.reserved)
    case .start:
      holds.remove(.reserved)
      guard phase != .starting, phase != .running else { return [] }
      restarts.reset()
      if !isStopping { phase = .waiting(until: now) }
      return advance(to: now)
    case .stop(let timeout):
      if case .waiting = phase { phase = .waiting(until: now) }
      guard phase == .starting || phase == .running else { return [] }
      lastStop = (timeout ?? service.stop.gracePeriod, false)
      phase = .stopping(deadline: now + lastStop.gracePeriod)
      return [.host(.terminate)]
    case .kill(let order):
      precondition(order.endsAtOnce, "\(order) is no kill")
      if case .waiting = phase { phase = .waiting(until: now) }
      if isUp || phase == .starting { phase = .stopping(deadline: nil) }
      // The disk of a service that is down can still lose data.
      return [.host(order)]
    case .signal(let number):
      precondition(isUp, "a signal needs a process")
      lastSignal = (number, now)
      return [.signal(number)]
    case .quietPeriod: if case .stopping(_?) = phase, lastStop.isIgnored { return endGracePeriod() }
    case .replace(let next, let atNewAddress):
      nextContainer = (next ?? nextContainer?.version ?? version, atNewAddress)
    case .remove:
      precondition(!isUp && phase != .starting, "a running container cannot be removed")
      phase = .absent
      holds.remove(.reserved)
      nextContainer = (nextContainer?.version ?? version, false)
      return startCount == 0 ? [] : [.endpoint(.removed)]
    case .checkHealth(let goal, let time): health.request(goal, since: time)
    case .cancelHealthChecks: health.cancelRequests()
    case .started:
      precondition(phase == .starting || isStopping, "a start that nobody has ordered")
      if phase == .starting { phase = .running }
      startCount += 1
    case .ignoredStop: lastStop.isIgnored = true
    case .wasKilled: return end(in: .waiting(until: now))
    case .exited(let code, let isExcused):
      guard !Self.crashCodes.contains(code),
        let delay = restarts.noteExit(
          code: code, after: now - lastStart, policy: service.restart, isExcused: isExcused)
      else { return end(in: .exited(code: code)) }
      return end(in: .waiting(until: now + delay))
    case .checked(let result): health.note(result, at: now)
    }
    return []
  }

  private mutating func advance(to now: Instant) -> [Order] {
    guard let due = nextDeadline, due <= now else { return [] }
    if phase == .running { return health.advance(to: now) }
    return isStopping ? endGracePeriod() : launch(at: now)
  }

  private mutating func launch(at now: Instant) -> [Order] {
    var orders: [Order] = []
    var endpoint = ServiceEndpoint.attached
    if let next = nextContainer.take() {
      orders.append(.newContainer(changesVersion: next.version != version))
      version = next.version
      if next.atNewAddress {
        endpoint = .attachedAtNewAddress
      } else if startCount > 0 {
        orders.append(.endpoint(.removed))
      }
    }
    (phase, lastStart, lastSignal) = (.starting, now, nil)
    health.noteStart(with: service.healthCheck, at: now)
    return orders + [.endpoint(endpoint), .host(.start)]
  }

  private mutating func end(in next: Phase) -> [Order] {
    precondition(isUp, "the end of a program that has not started")
    phase = next
    _ = health.abandonCheck()
    return [.endpoint(.detached)]
  }

  private mutating func endGracePeriod() -> [Order] {
    phase = .stopping(deadline: nil)
    if isPaused || lastStop.gracePeriod == .zero { return [.host(.kill)] }
    return [.warnOfSlowStop(gracePeriod: lastStop.gracePeriod, wasIgnored: lastStop.isIgnored), .host(.kill)]
  }

  private mutating func setHolds(_ next: Holds) -> [Order] {
    let wasPaused: Bool = isPaused
    holds = next
    guard isPaused != wasPaused else { return [] }
    guard isPaused else { return [.host(.resume)] }
    return health.abandonCheck() ? [.killCheck, .host(.pause)] : [.host(.pause)]
  }
}
