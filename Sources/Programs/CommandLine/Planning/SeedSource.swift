import EddyHistory
import EddyRun
import EddyRunner
import EddySimulation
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
  /// The seeds of a sweep, given those of `--seeds`.
  func select(_ requested: SeedRanges?) throws -> SeedRanges
  /// Why a shard without seeds passes; nil if it is a mistake.
  var reasonForEmptyShard: String? { get }
  /// Called before a sweep's first fork.
  func beginSweep(of count: Int, _ console: Console)
  /// Sentences on what a sweep leaves out if it ends at a seed.
  func omissions(after seed: UInt64) -> String?
}

/// Every number is a seed, whose plan follows from the flags.
struct PlannedSeeds: SeedSource {
  let runner: Runner

  var searchesForCauses: Bool { true }
  var reasonForEmptyShard: String? { nil }

  func run(_ plan: SimulationPlan, _ settings: RunSettings) throws(Runner.Problem) -> SimulationOutcome {
    try runner.run(plan, settings)
  }

  func title(of seed: UInt64) -> String { "simulating seed \(seed)" }
  func check(_ seed: UInt64) {}
  func select(_ requested: SeedRanges?) -> SeedRanges { requested ?? SeedRanges() }
  func beginSweep(of count: Int, _ console: Console) {}
  func omissions(after seed: UInt64) -> String? { nil }
}

extension SuiteRunner: SeedSource {
  /// A run has only one fault.
  var searchesForCauses: Bool { false }
  /// Nobody knows in advance how many faults a suite has.
  var reasonForEmptyShard: String? {
    "the suite passes without faults, and other shards try all of its faults."
  }

  func title(of seed: UInt64) -> String {
    seed == 0 ? "running the suite without faults" : "simulating seed \(seed)"
  }

  func check(_ seed: UInt64) throws {
    guard let baseline, seed > baseline.faults.count else { return }
    throw FileProblem("there is no seed \(seed): \(baseline.seedsInWords)")
  }

  func select(_ requested: SeedRanges?) throws -> SeedRanges {
    guard let baseline else { preconditionFailure("a sweep begins after a baseline that has passed") }
    let standard: SeedRanges = SeedRanges(baseline.defaultSeeds.map { UInt64($0)...UInt64($0) })
    let seeds: SeedRanges = (requested ?? standard).within(1...UInt64(baseline.faults.count))
    guard seeds.count > 0 else { throw FileProblem("--seeds selects no fault: \(baseline.seedsInWords)") }
    return seeds
  }

  func beginSweep(of count: Int, _ console: Console) {
    cache.createDirectory()
    console.print("The suite passes without faults. Trying \(count.counted("fault")), one per seed.")
  }

  func omissions(after seed: UInt64) -> String? { baseline?.omissions(after: Int(clamping: seed)) }
}
