import EddyNode
import EddyRun
import EddySimulatedRuns
import Foundation
import TesterSupport
import Testing

/// The number of runs that a swarm and a search take to find the planted bugs.
@Suite(.threaded) struct SearchFigures {
  private static let limit = 100

  /// The number of runs up to the first that shows the bug.
  func count(_ design: PlantedBugTests.Design, from first: UInt64, isSearched: Bool) -> Int {
    for number in 0..<Self.limit {
      let seed = first + UInt64(number)
      let plan = isSearched ? SimulationPlan.richest(seed: seed, design.plan) : design.plan(seed: seed)
      let symptom = plan.run(makeHandler: { _ in design.make() })?.symptom
      if symptom?.contains(design.symptom ?? "") == true { return number + 1 }
    }
    return Self.limit
  }

  /// For `make search-figures`.
  @Test(
    .enabled(if: ProcessInfo.processInfo.environment["SEARCH_FIGURES"] != nil, "only for make search-figures")
  )
  func runsUntilABugIsFound() throws {
    let path = try require(ProcessInfo.processInfo.environment["SEARCH_FIGURES"])
    let repetitions = 20
    var rows = [
      """
      # How many runs it takes to find a bug

      `make search-figures` writes this page, which compares `--swarm` with `--search`. A swarm chooses a
      random configuration for each seed. See [Run many seeds](../../../../docs/guides/run-many-seeds.md) for both flags.

      ## Planted bugs

      The bugs are defined in `Tester/Tests/PropertyTests/PlantedBugs/PlantedBugTests.swift`. Each cell gives the
      number of runs until the bug is found: first the median, then the mean, of \(repetitions) attempts with
      different seeds.
      """,
      "",
      "| workload | bug | `--swarm` | `--search` |", "| --- | --- | --- | --- |",
    ]
    var ratios: [Double] = []
    for design in PlantedBugTests.bugs {
      let counts = [false, true].map { isSearched in
        (0..<repetitions).map { count(design, from: UInt64(10_000 * $0 + 1), isSearched: isSearched) }
          .sorted()
      }
      let means = counts.map { Double($0.reduce(0, +)) / Double(repetitions) }
      // A bug that the first run shows tells nothing.
      if means[0] >= 2 { ratios.append(means[1] / means[0]) }
      let cells = zip(counts, means).map { "\($0[repetitions / 2]); \(String(format: "%.1f", $1))" }
      rows.append("| \(design.workload) | \(design.name) | \(cells.joined(separator: " | ")) |")
    }
    let median = ratios.sorted()[ratios.count / 2]
    rows += [
      "",
      "For \(ratios.count) of the bugs, `--swarm` needs at least two runs on average.",
      "For those bugs, `--search` needs \(String(format: "%.2f", median)) times as many runs (median ratio).",
      "",
    ]
    try rows.joined(separator: "\n").write(toFile: path, atomically: true, encoding: .utf8)
  }
}
