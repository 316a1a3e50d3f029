import EddyHistory
import EddyVerdicts
import EddyWire

/// Keeps the plans that hold the records of the programs' guidance, for `--search`.
///
/// Seeds run in rounds. Half of the seeds of a round take the plan of an earlier run that holds a record, with their own
/// seed. A round depends only on the rounds before it, so the number of jobs and interruptions change nothing.
package struct SweepGuide {
  /// Seeds, and those from which the plans that they may take are drawn.
  typealias Round = (seeds: ClosedRange<UInt64>, plans: [UInt64])

  private static let shortestRound: UInt64 = 8
  private static let planLimit = 32

  private let seeds: ClosedRange<UInt64>
  /// The runs that have guidance, without their other checks.
  private var runs: [SeedChecks] = []
  private var rounds: [Round] = []

  init(seeds: ClosedRange<UInt64>) { self.seeds = seeds }

  /// The seed from which the plan of a seed is drawn.
  package static func planSeed(of seed: UInt64, among plans: [UInt64]) -> UInt64 {
    var random = SeededGenerator(seed: seed, stream: .guidance)
    return random.chance(0.5) ? random.pick(plans) ?? seed : seed
  }

  /// The plans that a seed of a round that has begun may take.
  func plans(for seed: UInt64) -> [UInt64] { rounds.last { $0.seeds.contains(seed) }?.plans ?? [] }

  mutating func add(_ run: SeedChecks) {
    let numbers = run.checks.filter(\.kind.isGuidance)
    if !numbers.isEmpty {
      runs.append(SeedChecks(seed: run.seed, planSeed: run.planSeed, command: "", checks: numbers))
    }
  }

  /// Begins a round, when the one before it is over; nil after the last.
  mutating func nextRound() -> Round? {
    guard rounds.last?.seeds.upperBound != seeds.upperBound else { return nil }
    let first = rounds.last.map { $0.seeds.upperBound + 1 } ?? seeds.lowerBound
    let earlier = runs.filter { $0.seed < first }.sorted { $0.seed < $1.seed }
    // Jobs wait for each other at the end of a round, so rounds grow, and fast if programs give no guidance.
    let done = min(first - seeds.lowerBound, 1 << 32)
    let length = max(Self.shortestRound, earlier.isEmpty ? 16 * done : done / 4)
    rounds.append((first...(first + min(length - 1, seeds.upperBound - first)), Self.plans(of: earlier)))
    return rounds.last
  }

  /// The plans of the latest records. A record that most drawn plans reach says nothing about its plan.
  private static func plans(of runs: [SeedChecks]) -> [UInt64] {
    var records: [CheckTally.Key: (number: CheckTally, run: SeedChecks, reached: Int)] = [:]
    for run in runs {
      for number in run.checks {
        guard let value = number.record else { continue }
        if records[number.key]?.number.isExceeded(by: value) ?? true {
          records[number.key] = (number, run, 0)
        }
        if run.planSeed == run.seed, records[number.key]?.number.record == value {
          records[number.key]?.reached += 1
        }
      }
    }
    let drawn = runs.count { $0.planSeed == $0.seed }
    let holders = records.values.filter { $0.reached == 1 || 2 * $0.reached <= drawn }.map(\.run).sorted {
      $0.seed > $1.seed
    }
    return Array(holders.map(\.planSeed).uniqued().prefix(planLimit))
  }
}
