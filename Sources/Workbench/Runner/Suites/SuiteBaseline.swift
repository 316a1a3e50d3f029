import EddyHistory
import EddyServices
package import EddySimulation
package import EddyText
import EddyTiming

/// What a suite does without faults, and the faults that follow from it.
package struct SuiteBaseline: Sendable {
  private static let defaultLimit = 60
  /// A suite may make a hundred thousand writes.
  private static let listLimit = 2_000

  /// Seed 1 selects the first. Empty if the suite fails without faults.
  package private(set) var faults: [SuiteFault] = []
  private var totalCount = 0
  private var distinctCount = 0

  let client: String
  /// The calls of the test pass.
  private(set) var calls: [SuiteCall] = []
  private(set) var isComplete = true
  private(set) var hasFailedLookup = false
  /// How the suite ends when it runs again.
  private(set) var rerun: SuiteControl.Rank?
  /// The keys of the troubles that need no fault, such as a health check that ends with a reset.
  private(set) var routineTroubles: [String] = []
  /// The kinds of the idle calls of services that nobody calls. No call of the suite waits for them.
  private(set) var polls: [String] = []

  package init(_ outcome: SimulationOutcome, _ test: ServiceTest) {
    let services: [ServiceDefinition] = test.composition.services
    let client: String = test.composition.suite.map { services[$0.service].name } ?? ""
    self.init(SuiteRun(outcome, client: client), services: services)
  }

  init(_ run: SuiteRun, services: [ServiceDefinition]) {
    client = run.client
    guard let pass = run.tests.first, pass.hasPassed else { return }
    calls = pass.calls
    isComplete = pass.isComplete
    hasFailedLookup = pass.hasFailedLookup
    rerun = control(from: run).recovery
    routineTroubles = run.troubles.map { $0.key }.uniqued()
    let servers: Set<String> = Set(pass.calls.map(\.callee)).union(run.inner.map { $0.call.callee })
    let idle: [SuiteCall] = run.idle.filter { !servers.contains($0.caller) }
    let kinds: [String] = idle.flatMap { (call: SuiteCall) -> [String] in [call.kind, "\(call.link) connect"]
    }
    polls = kinds.uniqued()
    // A suite that calls no service cannot notice a fault.
    guard !calls.isEmpty else { return }

    let list = SuiteFaultList(run, pass, services: services)
    faults = Array(list.faults.prefix(Self.listLimit))
    totalCount = list.faults.count
    distinctCount = list.distinctCount
    let seconds: Int = (pass.command.end.nanoseconds - pass.command.start.nanoseconds) / 1_000_000_000
    for index in faults.indices { faults[index].passLimit = 150 + 3 * seconds }
  }

  /// The number of faults to try without `--seeds`.
  package var defaultCount: Int { min(faults.count, Self.defaultLimit) }

  /// Says what the first `count` faults leave out; nil if they are all.
  package func omissions(after count: Int) -> String? {
    guard count < totalCount else { return nil }
    let start = "Left out \((totalCount - count).grouped) of \(totalCount.counted("fault"))"
    let last: Int = min(count < distinctCount ? distinctCount : totalCount, faults.count)
    let advice: String = count < last ? " Try them with --seeds \(count + 1)..\(last)." : ""
    guard count < distinctCount else {
      return "\(start), which repeat a fault at a call of the same kind.\(advice)"
    }
    let rest: ArraySlice<SuiteFault> = faults.prefix(distinctCount).dropFirst(count)
    let names: [String] = rest.map { $0.endpoint.isEmpty ? $0.link : $0.endpoint }
    let places: String = names.isEmpty ? "" : " (\(names.uniqued().enumerated(limit: 3)))"
    return "\(start), including \((distinctCount - count).counted("new kind"))\(places).\(advice)"
  }

  /// What keeps the rules from finding bugs with this suite.
  package var warnings: [Diagnostic] {
    var found: [Diagnostic] = []
    func warn(_ subject: String, _ text: String) {
      found.append(.warning(.missingEvidence, text, about: "suite", subject))
    }
    if !isComplete {
      warn(
        "journal",
        "the run has more messages than Eddy keeps, so failures cannot be checked. Run a part of the suite.")
    } else if rerun == .failedWithErrors {
      warn(
        "rerun",
        "the suite gets errors when it runs a second time, so recovery cannot be checked. "
          + "Make it clean up, or use unique names.")
    }
    let requests: [SuiteCall] = calls.filter { $0.effect != .setup }
    if !requests.isEmpty, requests.allSatisfy({ $0.wire == .postgreSQL || $0.wire == .redis }) {
      warn(
        "in-process",
        "the suite calls only databases, so the application seems to run inside it, where Eddy cannot see its answers. "
          + "To find wrong answers, call the application over the network.")
    }
    return found
  }

  package func control(from outcome: SimulationOutcome) -> SuiteControl {
    control(from: SuiteRun(outcome, client: client))
  }

  func control(from run: SuiteRun) -> SuiteControl {
    SuiteControl(
      hasPassedTest: run.tests.first?.hasPassed == true,
      recovery: run.recoveries.last.flatMap { rank(of: $0) })
  }

  /// Nil if the pass was cut short, or its messages are missing.
  func rank(of pass: SuiteRun.Pass) -> SuiteControl.Rank? {
    if pass.hasPassed { return .passed }
    guard isComplete, pass.isComplete, pass.command.ending != .killed else { return nil }
    let hasErrors: Bool = (pass.hasFailedLookup && !hasFailedLookup) || !newErrors(in: pass).isEmpty
    return hasErrors ? .failedWithErrors : .failed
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
