import EddyHistory
import EddyRun
import EddyRunner
import EddySimulatedRuns
import EddySweeps

/// What the seeds of a test stand for: a plan each, or a fault of `--suite` each.
protocol SeedSource {
  /// Whether reruns look for the cause of a failure.
  var searchesForCauses: Bool { get }

  func run(_ plan: SimulationPlan, _ settings: RunSettings) throws(Runner.Problem) -> SimulationOutcome
  /// What the progress line calls a run.
  func title(of seed: UInt64) -> String
  /// Throws if a number is no seed.
  func check(_ seed: UInt64) throws
  /// The seeds of a sweep, and those of them to run first.
  func select(for test: PreparedTest, _ observer: any TestObserver) throws -> (
    all: SeedRanges, first: [UInt64]
  )
  var mayAddSeeds: Bool { get }
  /// The seeds that a sweep should add after the run that a batch has just made. Suspects come early, and others last.
  func seeds(following plan: SimulationPlan, _ settings: RunSettings) throws -> (
    suspects: [UInt64], others: [UInt64]
  )
  /// Whether the first selected seed is likely to fail.
  var hasSuspects: Bool { get }
  /// The names of the faults that the seeds from 1 on stand for; empty if they stand for plans.
  var faultNames: [String] { get }
  /// Why a shard without seeds passes; nil if it is a mistake.
  var reasonForEmptyShard: String? { get }
  /// Called before a sweep's first fork.
  func beginSweep(of count: Int, _ observer: any TestObserver)
  /// Sentences on what a sweep of some seeds leaves out.
  func omissions(besides isTried: (UInt64) -> Bool) -> String?
}

/// Every number is a seed, whose plan follows from the flags.
struct PlannedSeeds: SeedSource {
  let runner: Runner

  var searchesForCauses: Bool { true }
  var reasonForEmptyShard: String? { nil }
  var faultNames: [String] { [] }
  var hasSuspects: Bool { false }
  var mayAddSeeds: Bool { false }

  func run(_ plan: SimulationPlan, _ settings: RunSettings) throws(Runner.Problem) -> SimulationOutcome {
    try runner.run(plan, settings)
  }

  func title(of seed: UInt64) -> String { "simulating seed \(seed)" }
  func check(_ seed: UInt64) {}

  /// `--budget` must not leave out the seeds that are listed one by one.
  func select(for test: PreparedTest, _ observer: any TestObserver) -> (all: SeedRanges, first: [UInt64]) {
    let sweep: SweepOptions = test.request.sweep
    guard let list = sweep.seeds else { return (SeedRanges(), []) }
    return (list.seeds, sweep.budget == nil ? [] : Array(list.singles.ranges.joined()))
  }

  func seeds(following plan: SimulationPlan, _ settings: RunSettings) -> (
    suspects: [UInt64], others: [UInt64]
  ) { ([], []) }
  func beginSweep(of count: Int, _ observer: any TestObserver) {}
  func omissions(besides isTried: (UInt64) -> Bool) -> String? { nil }
}

extension SeedSource {
  func faultName(of seed: UInt64) -> String? {
    seed == 0 ? nil : faultNames.dropFirst(Int(clamping: seed - 1)).first
  }
}
