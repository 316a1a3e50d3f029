import EddyCheckers
import EddyHistory
import EddyReport
import EddyRun
import EddyRunner
import EddySimulatedRuns
import EddyStore
import EddySweeps
import EddyWire

extension SuiteRunner: SeedSource {
  /// A run has only one fault.
  var searchesForCauses: Bool { false }
  /// Nobody knows in advance how many faults a suite has.
  var reasonForEmptyShard: String? {
    "other shards try all faults of the suite."
  }

  func title(of seed: UInt64) -> String {
    seed == 0 ? "running the suite without faults" : "simulating seed \(seed)"
  }

  func check(_ seed: UInt64) throws {
    guard let baseline, seed > baseline.faults.count else { return }
    throw FileProblem("there is no seed \(seed): \(baseline.seedsInWords)")
  }

  var faultNames: [String] { baseline?.faults.map(\.name.text) ?? [] }

  func select(for test: PreparedTest, _ observer: any TestObserver) throws -> (
    all: SeedRanges, first: [UInt64]
  ) {
    guard let baseline else { preconditionFailure("a sweep begins after a baseline that has passed") }
    let request: TestRequest = test.request
    var seeds: [Int] = try request.project.suiteFaults.flatMap { (name: SuiteFaultName) -> [Int] in
      let found: [Int] = baseline.seeds(named: name)
      guard found.isEmpty else { return found }
      throw missing(name, from: try test.planner.plan(seed: 0))
    }
    func numbers(_ ranges: SeedRanges) -> [Int] {
      ranges.within(1...UInt64(baseline.faults.count)).ranges.joined().map { Int($0) }
    }
    let list: SeedList? = request.sweep.seeds
    if list != nil || seeds.isEmpty {
      seeds += list.map { numbers($0.singles) } ?? []
      let settings: RunSettings = test.settings(showing: "looking for calls that hide an error", observer)
      defer { observer.clear() }
      let mayStop: Bool = request.sweep.endsAtFailure || request.sweep.budget != nil
      seeds += try order(
        list.map { numbers($0.seeds) }, mayStopEarly: mayStop, test.planner.plan(seed: 0), settings)
    }
    guard !seeds.isEmpty else { throw FileProblem("--seeds selects no fault: \(baseline.seedsInWords)") }
    if !baseline.failingTests.isEmpty {
      // The baseline reports its own failures. Only the replay of a named fault comes before it.
      let isReplay: Bool = !request.project.suiteFaults.isEmpty && request.sweep.budget == nil
      seeds.insert(0, at: isReplay ? seeds.count : 0)
      hasBaselineInSweep = true
    }
    let all: [UInt64] = seeds.map { UInt64($0) }
    return (SeedRanges(all.map { $0...$0 }), all.filter { !mayAddSeeds || !baseline.isLate(Int($0)) })
  }

  func seeds(following plan: SimulationPlan, _ settings: RunSettings) throws -> (
    suspects: [UInt64], others: [UInt64]
  ) {
    let others: [Int] = seeds(afterReactionIn: Int(clamping: plan.options.seed))
    return (try suspects(after: plan, settings).map { UInt64($0) }, others.map { UInt64($0) })
  }

  /// The seeds that now have the fault of a stored run. Throws ``NothingToTest`` if its call is gone.
  func seeds(of stored: StoredRun, plan: SimulationPlan, _ observer: any TestObserver) throws -> [UInt64] {
    let seed: UInt64 = plan.options.seed
    guard let baseline else { return [seed] }
    let name: SuiteFaultName? = stored.options[Self.faultOption]?.text.flatMap { SuiteFaultName($0) }
    guard
      var found = name.map(baseline.seeds(named:))
        ?? stored.seeds(withoutFaultName: seed, in: baseline, observer)
    else { return [seed] }
    guard !found.isEmpty else { throw missing(name, from: plan) }
    if let name {
      observer.print("Stored fault: \(name.text)")
      // The tests may run in another order now, which gives the position to another test's call.
      if found != [Int(clamping: seed)] {
        found = (found + baseline.seeds(named: name.withoutPosition)).uniqued()
      }
    }
    if found.count > 1 {
      observer.print(
        "The suite's calls have changed, and \(found.count) of them fit. Trying the fault at each, until one fails."
      )
    }
    return found.map { UInt64($0) }
  }

  /// The field of `options.json` with the name of a run's fault.
  static let faultOption: String = "suite-fault"

  private func missing(_ name: SuiteFaultName?, from plan: SimulationPlan) -> NothingToTest {
    let fault: String = name.map { "the fault \($0.text.shellQuoted)" } ?? "the stored fault"
    var reason: String = "the suite causes no such call, or its service is spared."
    let names: [String] = baseline?.faults.map(\.name.withoutPosition.text) ?? []
    if let start = name?.withoutPosition.text, let whole = names.first(where: { $0.hasPrefix("\(start) ") }) {
      reason = "no fault has exactly that name. A similar one is \(whole.shellQuoted)."
    }
    let advice: String = "To see the current faults, run: \(plan.suiteCommand(with: ["--list-faults"]))"
    return NothingToTest(reason: "\(fault) cannot be injected: \(reason) \(advice)")
  }

  func beginSweep(of count: Int, _ observer: any TestObserver) {
    cache.createDirectory()
    if let gap = baseline?.recoveryGap {
      observer.print(.warning(.missingEvidence, "\(gap) Until then, the sweep can be Invalid or Unknown."))
    }
    guard let failing = baseline?.failingTests.count, failing > 0 else {
      let more: String = mayAddSeeds ? ", and more wherever an error vanishes" : ""
      return observer.print(
        "The suite passes without faults. Trying \(count.counted("fault")), one per seed\(more).")
    }
    observer.print(
      "Without faults, the suite fails in \(failing.counted("test")). Trying faults on the others, one per seed."
    )
  }

  func omissions(besides isTried: (UInt64) -> Bool) -> String? { baseline?.omissions(besides: isTried) }
}
