import EddyCheckers
package import EddyHistory
import EddyNetwork
package import EddyRun
package import EddyServices
package import EddyTiming
import EddyWire

/// The services and test commands of a self-driven test: a Compose project, or one program on each node.
package struct ServiceTest {
  package var composition: Composition
  /// The service whose end is the end of the test.
  package var until: Int?
  /// Whether the nodes are programs of `--bin`: they are sent `init`, and may send messages by their standard streams.
  private(set) var usesMessages = false
  /// Whether a service reports the end of its setup, so that the run waits for that.
  package var awaitsSetup = false
  /// Whether the run only finds that out, and ends with its setup.
  package var isOnlySetup = false
  /// What the run lacks and another start can have. The run ends at the first call that needs one of them.
  package var obtainable: [ControlNeed] = []
  /// Whether the user has asked for a run without disks, in which a power loss only reboots a host.
  package var rebootsWithoutDisks = false
  /// The assertions that the source files of the services declare.
  package var declarations: [Observation] = []
  /// What is known before any run, such as a list of assertions that could not be made.
  package var evidence = Evidence()
  /// Adds the result of the check of `eddy crash` to the record of a run that has ended.
  package var concludeCrash: ((inout TestRecord, Instant) -> Void)?
  /// The folder from which the reader names files.
  package var workingDirectory = "."

  package init(_ composition: Composition) { self.composition = composition }

  /// Programs that are their own clients, one on each node.
  package init(programs: [(node: String, path: String)]) {
    let services = programs.map { ServiceDefinition(name: $0.node, program: ServiceProgram([$0.path])) }
    composition = Composition(name: TestOptions.selfDriven, services: services)
    usesMessages = true
  }

  var hasCommands: Bool { !composition.templates.isEmpty }
  /// Whether nothing says which of the programs are the test.
  var consistsOfServices: Bool { !hasCommands && until == nil }

  /// The services whose main programs may be the test.
  var possibleTests: [Int] {
    guard consistsOfServices else { return until.map { [$0] } ?? [] }
    let jobs: Set<String> = composition.services.setupJobs
    return composition.services.indices.filter { !jobs.contains(composition.services[$0].name) }
  }

  /// Whether the test does not begin as soon as all services are up.
  var waitsAfterStart: Bool { awaitsSetup || isOnlySetup || hasCommands }

  /// Whether the test goes on after these failures. A known failure must not hide an unhealthy service.
  func knows(_ failures: [FailureSignature]) -> Bool {
    failures.allSatisfy { $0.isKnown(among: composition.knownFailures) }
  }

  /// The template that a seed draws, with its commands.
  func schedule(_ options: TestOptions) -> CommandSchedule? {
    var random = SeededGenerator(seed: options.seed, stream: .commands)
    guard let template = random.pick(composition.templates) else { return nil }
    var settings = CommandSchedule.Settings(rate: options.rate, concurrency: options.concurrency)
    settings.latency = .nanoseconds(Int(options.latency.mean * 1e6))
    (settings.limit, settings.skipped) = (options.operationLimit, options.skippedOperations)
    return CommandSchedule(template, settings, seed: random.next())
  }

  /// Names the source files of assertions as they are on the machine, where an editor or a reader of SARIF finds them.
  fileprivate func locateAssertions(in record: inout TestRecord) {
    for index in record.observations.indices {
      guard let assertion = locatedAssertion(of: record.observations[index]) else { continue }
      record.observations[index].kind = .assertion(assertion)
    }
  }

  func locatedAssertion(of observation: Observation) -> Assertion? {
    guard case .assertion(var assertion) = observation.kind else { return nil }
    assertion.file = hostPath(of: assertion.file, in: observation.node) ?? assertion.file
    return assertion
  }

  /// Gives the rows of test commands and services their places on the host.
  fileprivate func locate(_ checks: inout [CheckTally]) {
    let names = composition.services.map(\.name)
    var places = Dictionary(composition.places.map { (CheckTally(.service, id: $0).key, $1) }) { first, _ in
      first
    }
    for command in composition.templates.flatMap(\.commands) {
      let title = CommandRun(node: command.service, name: command.name, start: .zero).title(among: names)
      places[CheckTally(.command, id: title).key] =
        hostPath(of: command.path, in: command.service).map { SourcePlace(file: $0, line: 0) }
        ?? composition.places[names[command.service]]
    }
    for index in checks.indices {
      if let place = places[checks[index].key] {
        (checks[index].file, checks[index].line) = (place.file, place.line)
      }
    }
  }

  /// The host's path of a file that is mounted into a service.
  private func hostPath(of path: String, in service: Int) -> String? {
    composition.services[service].files.source(of: path).map {
      String($0.trimmingPrefix(workingDirectory + "/"))
    }
  }

  /// The services in which the test runs.
  var clients: [Int] { composition.templates.flatMap(\.commands).map(\.service) + [until].compactMap(\.self) }

  package var spared: SparedNodes {
    func names(_ kinds: ServiceDefinition.FaultKinds) -> Set<String> {
      Set(composition.services.filter { $0.sparedFrom.contains(kinds) }.map(\.name))
    }
    let over = composition.services.setupJobs
    var spared = SparedNodes()
    spared.byNetwork = names(.network).union(over)
    (spared.byKills, spared.byPauses) = (names(.kill).union(over), names(.pause).union(over))
    spared.byStops = names(.stop)
    spared.byDNS = Set(composition.services.filter { !$0.hasDefaultResolver }.map(\.name))
    spared.byMostPartitions = Set(clients.map { composition.services[$0].name })
    // Test commands may keep their notes in the writable layer.
    spared.byRecreation = names(.recreate).union(spared.byMostPartitions)
    spared.byWipes = Set(composition.services.filter { $0.disposableVolumes.isEmpty }.map(\.name))
    return spared
  }

  /// What a swarm needs to know of the project.
  package var structure: SwarmTarget.Project {
    var project = SwarmTarget.Project()
    let clients: Set<String> = spared.byMostPartitions
    for service in composition.services {
      for mount in service.files.mounts where !mount.isReadOnly {
        if case .volume = mount.source { project.writers.insert(service.name) }
      }
      if !service.ownBindMounts.isEmpty { project.writers.insert(service.name) }
      if !clients.contains(service.name) { project.backends.formUnion(service.dependencies.map(\.service)) }
    }
    project.setupJobs = composition.services.setupJobs
    project.lossGroups = composition.lossGroups.map { ($0.count, $0.members) }
    let kinds = Set(composition.templates.flatMap(\.commands).map(\.kind))
    project.hasCommands = hasCommands
    project.isSuite =
      kinds.contains(.singletonDriver) && kinds.isDisjoint(with: [.parallelDriver, .serialDriver])
    project.hasFinalCommand = !kinds.isDisjoint(with: [.eventually, .finally])
    project.endsWithService = until != nil
    return project
  }
}

extension SimulationPlan {
  /// Runs a self-driven test on hosts that have not been started.
  ///
  /// - Parameter watch: Called at each instant with what the setup waits for. Returns whether the run continues.
  package func run(_ test: ServiceTest, on hosts: any ServiceHosts, watch: ((String?) -> Bool)? = nil)
    -> SimulationOutcome
  {
    let driver = ServiceDriver(test, self, hosts, watch: watch)
    let project: RunningProject = driver.project
    let run = TestRun(options, driver: driver)
    let cluster = SimulatedRun(run, conditions: conditions, nodes: hosts)
    cluster.runToEnd()
    if case let end = run.now, run.failure == nil { test.concludeCrash?(&run.testRecord, end) }
    project.addEvidence()
    // A test may let a child crash on purpose, and then says itself whether that is a failure.
    let tests: [Int] = test.possibleTests.filter { $0 == test.until || project.states[$0].hasExited }
    if !test.isOnlySetup { run.record(hosts.workerCrashes.filter { !tests.contains($0.node) }) }
    // `eddy crash` has checked beforehand that its disk has the files of its command.
    if let disks, test.composition.hostCommand?.crash == nil { project.addEvidenceOfMounts(under: disks) }
    run.doubtFailures(after: hosts.refusedCalls + project.crossings)
    test.locateAssertions(in: &run.testRecord)
    var outcome = SimulationOutcome(plan: self, cluster, checker: CheckerRegistry.checker(options))
    // A service that the test never started has passed nothing.
    for node in test.composition.onDemand where project.states[node].startCount == 0 {
      let key = CheckTally(.service, id: options.nodes[node]).key
      outcome.results.checks.removeAll { $0.key == key }
    }
    // Nor has a command that is meant to crash.
    for driver in run.testRecord.commands
    where driver.isDriver && driver.ending == .killed && test.concludeCrash != nil {
      let key = CheckTally(.command, id: driver.title(among: options.nodes)).key
      outcome.results.checks.removeAll { $0.key == key }
    }
    test.locate(&outcome.results.checks)
    if outcome.results.validity != .valid, let warning = project.losses.warning {
      run.warn(warning)
      outcome.results.evidence.warnings.append(warning)
    }
    outcome.driverEnding = project.ending
    outcome.testServices = test.hasCommands ? [] : test.possibleTests
    outcome.notes = project.notes
    outcome.setupTime = project.setupReporters.values.min()
    outcome.isTrial = test.isOnlySetup
    outcome.unmetNeed = project.calls.unmetNeed
    if let call = project.calls.unmetNeed?.call {
      outcome.results = outcome.results.ofInterruptedRun(because: "It ended at \(call).")
    }
    return outcome
  }
}
