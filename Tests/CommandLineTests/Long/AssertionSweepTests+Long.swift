import EddyNode
import Expectations
import Foundation
import Skipping
import TestPaths
import TestThreads
import Testing

@testable import CommandLineTests

extension AssertionSweepTests {
  @Suite(.long) struct Long {
    private let suite: AssertionSweepTests

    init() throws { suite = try AssertionSweepTests() }

    @Test(.needsNamespaces) func aSearchGivesThePlanOfARecordToLaterSeedsWhateverTheJobs() throws {
      let search = "simulate -w echo --bin NODE --node-count 1 --time-limit 1 --search --seeds 1..12"
      let runs = try [1, 2].map { jobs in
        _ = try suite.run("\(search) --jobs \(jobs) --findings \(jobs) 1000")
        return try suite.text("\(jobs)").split(separator: "\n").filter { $0.contains(#""checks""#) }.sorted()
      }
      expectEqual(runs[0], runs[1])
      expectEqual(runs[0].count, 12)
      let lines = try runs[0].map { try JSONValue(parsing: String($0)) }
      let taker = try require(lines.first { $0["plan"] != nil })
      let giver = try require(lines.first { $0["seed"] == taker["plan"] })
      let commands = [taker, giver].map { "\($0["command"] ?? "")".replacing(/--seed \d+/, with: "") }
      expectEqual(commands[0], commands[1])
    }
  }
}
