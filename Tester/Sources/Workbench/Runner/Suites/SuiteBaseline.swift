import EddyCheckers
import EddyHistory
import EddyServices
package import EddySimulatedRuns
package import EddyText
import EddyTiming
import EddyTraffic

/// What a suite does without faults, and the faults that follow from it.
package struct SuiteBaseline: Sendable {
  /// The most faults of one family. A suite may make a hundred thousand writes.
  private static let listLimit = 2_000

  /// In the order in which a sweep tries them. Seed 1 selects the first. Empty if the suite fails without faults.
  package private(set) var faults: [SuiteFault] = []
  /// The number of faults that a sweep selects without `--seeds`. They are the first.
  private(set) var defaultCount = 0
  private var totalCount = 0
  private(set) var ownPolls = OwnPolls()
  private(set) var ownKinds = OwnCallKinds()

  /// The tests that fail without faults. Other runs ignore their results.
  package private(set) var failingTests: [String] = []

  let client: String
  /// The calls of the test pass.
  private(set) var calls: [SuiteCall] = []
  private(set) var isComplete = true
  private(set) var hasFailedLookup = false
  /// How the suite ends when it runs again.
  private(set) var rerun: SuiteControl.Rank?
  /// The first new error of its second pass, if that keeps recovery from being checked.
  private var rerunError: String?
  /// The keys of the troubles that need no fault, such as a health check that ends with a reset.
  private(set) var routineTroubles: [String] = []
  /// The kinds of the idle calls of services that nobody calls. No call of the suite waits for them.
  private(set) var polls: [String] = []
  /// See ``SuiteCall/work``. That of the services in the test pass, without what they also do while idle.
  private(set) var work: Set<String> = []
  /// What findings compare with: the work of idle services, and the other writes of the test pass.
  private(set) var idleWork: Set<String> = []
  private(set) var writes: [SuiteCall] = []
  private(set) var sources: TestSources?
  private(set) var peers: SuitePeers = SuitePeers()
  /// The kinds of call that the suite leaves out when it passes for the second time.
  private(set) var firstTimeKinds: [String] = []
  let healthChecks: Set<Int>

  package init(_ outcome: SimulationOutcome, _ test: ServiceTest) {
    let services: [ServiceDefinition] = test.composition.services
    let client: String = test.composition.suite.map { services[$0.service].name } ?? ""
    self.init(SuiteRun(outcome, client: client), services: services)
    sources = TestSources(composition: test.composition, directory: test.workingDirectory)
  }

  init(_ run: SuiteRun, services: [ServiceDefinition]) {
    client = run.client
    healthChecks = run.healthChecks
    guard let pass = run.tests.first, pass.hasPassed else { return }
    failingTests = pass.command.accountedFailures.compactMap(\.test)
    calls = pass.calls
    peers = SuitePeers(run, pass, services: services)
    isComplete = pass.isComplete
    hasFailedLookup = pass.hasFailedLookup
    rerun = run.recoveries.last.flatMap { rank(of: $0) }
    if let second = run.recoveries.last, rerun == .failedWithErrors {
      let call: SuiteCall? = newErrors(in: second).first.map { second.calls[$0] }
      rerunError = call.map { "\($0.fullWords) got \($0.error ?? "")" } ?? "a name did not resolve"
    }
    if let second = run.recoveries.last, second.hasPassed { firstTimeKinds = missingKinds(in: second) }
    routineTroubles = run.troubles.map { $0.key }.uniqued()
    let servers: Set<String> = Set(pass.calls.map(\.callee)).union(run.inner.map(\.callee))
    let idle: [SuiteCall] = run.idle.filter { !servers.contains($0.caller) }
    let kinds: [String] = idle.flatMap { (call: SuiteCall) -> [String] in [call.kind, "\(call.link) connect"]
    }
    polls = kinds.uniqued()
    // A suite that calls no service cannot notice a fault.
    guard !calls.isEmpty else { return }

    work = Set(SuiteTarget.all(in: run, pass).filter { !$0.isBackground }.map(\.call.work))
    idleWork = Set(run.idle.map(\.work))
    writes = run.attemptedWrites(in: pass, without: idleWork).filter(\.hasReply)
    faults = SuiteFaultList(run, pass, services: services).faults
    faults += OwnResets(pass, peers, services: services).faults
    faults += OtherEndings(of: faults).faults
    faults.assignPositions()
    totalCount = faults.count
    var counts: [String: Int] = [:]
    faults = faults.filter { counts.next("\($0.family)") < Self.listLimit }.sorted { $0.family < $1.family }
    ownPolls = OwnPolls(calls)
    ownKinds = OwnCallKinds(faults, calls: calls, polls: ownPolls)
    for index in ownKinds.repetitions { faults[index].isRepetition = true }
    let seconds: Int = (pass.command.end.nanoseconds - pass.command.start.nanoseconds) / 1_000_000_000
    for index in faults.indices {
      (faults[index].passLimit, faults[index].testsRecovery) = (150 + 3 * seconds, rerunError == nil)
    }
    let selected: [Int] = selection
    let order: [Int] = (selected + faults.indices).uniqued()
    let places: [Int] = order.indices.sorted { order[$0] < order[$1] }
    (faults, defaultCount) = (order.map { faults[$0] }, selected.count)
    ownKinds.move { places[$0] }
  }

  /// Why no seed can be valid; nil if the suite can run twice.
  package var recoveryGap: String? {
    rerunError.map {
      "recovery cannot be checked, because the suite cannot run twice: the second time, \($0). "
        + "Make it clean up, or use unique names."
    }
  }

  /// Says what some seeds leave out; nil if they are all.
  package func omissions(besides isTried: (UInt64) -> Bool) -> String? {
    let untried: [Int] = faults.indices.filter { !isTried(UInt64($0 + 1)) }
    let count: Int = totalCount - faults.count + untried.count
    guard count > 0 else { return nil }
    let start = "Left out \(count.grouped) of \(totalCount.counted("fault"))"
    let rest: [SuiteFault] = untried.map { faults[$0] }.filter { !$0.isRepetition }
    var ranges: [(first: Int, last: Int)] = []
    for index in untried where rest.isEmpty || !faults[index].isRepetition {
      // A range also covers the few seeds in it that the sweep has chosen.
      if let end = ranges.last?.last, index - end < 4 {
        ranges[ranges.count - 1].last = index + 1
      } else {
        ranges.append((index + 1, index + 1))
      }
    }
    if ranges.count > 8, let last = ranges.last?.last { ranges = [(ranges[0].first, last)] }
    let seeds: String = ranges.map { "\($0.first)..\($0.last)" }.joined(separator: ",")
    let advice: String = ranges.isEmpty ? "" : " Try them with --seeds \(seeds)."
    guard !rest.isEmpty else {
      return "\(start), which repeat a fault at a call of the same kind.\(advice)"
    }
    let names: [String] = rest.map { $0.endpoint.isEmpty ? $0.link : $0.endpoint }
    let places: String = names.isEmpty ? "" : " (\(names.uniqued().enumerated(limit: 3)))"
    return "\(start), including \(rest.count.counted("new kind"))\(places).\(advice)"
  }

  /// What keeps the rules from finding bugs with this suite.
  package var warnings: [Diagnostic] {
    var found: [Diagnostic] = []
    func warn(_ subject: String, _ text: String) {
      found.append(.warning(.missingEvidence, text, about: "suite", subject))
    }
    if !failingTests.isEmpty {
      warn(
        "failing-tests",
        "\(failingTests.enumerated(limit: 3)) \(failingTests.count == 1 ? "fails" : "fail") without faults (seed 0), "
          + "so only the other tests can find bugs.")
    }
    if !isComplete {
      warn(
        "journal",
        "the run has more messages than Eddy keeps, so failures cannot be checked. Run a part of the suite.")
    }
    if !firstTimeKinds.isEmpty, !peers.areAllDependencies {
      warn(
        "second-pass",
        "when the suite runs a second time, it leaves out \(firstTimeKinds.enumerated(limit: 3)). "
          + "Recovery is not tested for that.")
    }
    let dependencies: [String] = peers.names(of: .dependency)
    if !dependencies.isEmpty {
      warn(
        "in-process",
        "the code that calls \(dependencies.enumerated(limit: 3)) runs inside the suite. Resets test its retries, "
          + "but not its crashes or whether it reconnects. To test those, run it as a service.")
    }
    // A server that the suite has started cannot be given a volume.
    let servers: [String] = peers.names(of: .unclear).filter { !$0.hasPrefix(SuiteCall.localPrefix) }
    if !servers.isEmpty, !faults.isEmpty, faults.allSatisfy({ $0.peer != nil }) {
      warn(
        "only-own",
        "Eddy can only reset the suite's own connections to \(servers.enumerated(limit: 3)), which tests the caller's "
          + "retries. To test a service's crashes and recovery too, give it a named volume or a dependency.")
    }
    let prepared: [String] = peers.names(of: .fixture).filter { (name: String) -> Bool in
      calls.contains { $0.callee == name && $0.effect == .change }
    }
    if !prepared.isEmpty {
      warn(
        "fixture",
        "the suite's own writes to \(prepared.enumerated(limit: 3)) look like fixtures, and get no resets. "
          + "If some tests run your code in their own process, run them as a separate suite.")
    }
    return found
  }

  /// The kinds of call that a pass lacks, such as `tests>api POST /visits`. Those of fixtures do not count.
  func missingKinds(in pass: SuiteRun.Pass) -> [String] {
    guard pass.isComplete else { return [] }
    // A probe that fails, and makes the suite skip its tests, may be of the same kind as their calls.
    let failed: Set<Int> = Set(newErrors(in: pass))
    let answered: [SuiteCall] = pass.calls.indices.filter {
      pass.command.pass == .test || !failed.contains($0)
    }
    .map { pass.calls[$0] }
    let (expected, made): ([SuiteCall], [SuiteCall]) = (calls.firstOfEachKind, answered.firstOfEachKind)
    let common: Set<String> = Set(expected.map(\.kind)).intersection(made.map(\.kind))
    // A random name in a path or a table makes one kind go, and a similar one come.
    var counts: [String: Int] = [:]
    for call in made where !common.contains(call.kind) { counts[call.family, default: 0] -= 1 }
    return expected.filter {
      peers.role(of: $0.callee) != .fixture && !common.contains($0.kind) && counts.next($0.family) >= 0
    }.map(\.kind)
  }

  func hasNewErrors(_ pass: SuiteRun.Pass) -> Bool {
    (pass.hasFailedLookup && !hasFailedLookup) || !newErrors(in: pass).isEmpty
  }

  /// Nil if the pass was cut short, or its messages are missing.
  func rank(of pass: SuiteRun.Pass) -> SuiteControl.Rank? {
    if pass.hasPassed { return .passed }
    guard isComplete, pass.isComplete, pass.command.ending != .killed else { return nil }
    return hasNewErrors(pass) ? .failedWithErrors : .failed
  }

  /// The indices of the calls with errors, beyond those that the tests expect.
  func newErrors(in pass: SuiteRun.Pass) -> [Int] {
    var counts: [String: Int] = [:]
    for call in calls where call.error != nil { counts[call.result, default: 0] -= 1 }
    return pass.calls.indices.filter {
      pass.calls[$0].error != nil && counts.next(pass.calls[$0].result) >= 0
    }
  }
}

extension [SuiteCall] {
  var firstOfEachKind: [SuiteCall] {
    var seen: Set<String> = []
    return filter { $0.effect != .setup && seen.insert($0.kind).inserted }
  }
}

extension SuiteCall {
  /// The kind without any name.
  var family: String {
    wire == .opaque ? link : "\(link) \(label.prefix { $0 != " " }) \(label.count { $0 == "/" })"
  }
}
