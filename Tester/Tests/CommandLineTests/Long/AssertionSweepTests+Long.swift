import EddyNode
import EddyText
import Foundation
import TesterSupport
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
      // The giver's own command has --search in place of its plan.
      let own: String = try suite.run(
        "\(search.replacing("--seeds 1..12", with: "--verbose")) --seed \(giver["seed"] ?? 0) 1000"
      ).text
      let plan = try require(own.firstMatch(of: /all flags: (.*) --seed \d+/), "\(own)")
      expectPrefix(taker["command"]?.text ?? "", String(plan.1))
    }

    @Test(.needsNamespaces) func aSweepHasTheSameTableInPartsContinuedAndWithMoreJobs() throws {
      let whole = try suite.table(suite.checkedSweep())
      // The last batch was run, but is not marked as done.
      let results = try suite.text("all").split(separator: "\n").filter { !$0.contains(#""explained""#) }
      let cut = results.dropLast().joined(separator: "\n")
      try Data(cut.utf8).write(to: suite.directory.appending(path: "all"))
      expectEqual(
        suite.table(try suite.run("\(suite.sweep) --jobs 1 --findings all --verbose 6").text), whole)
      for part in 1...2 { _ = try suite.run("\(suite.sweep) --jobs 1 --part \(part)/2 --findings \(part) 6") }
      expectEqual(suite.table(try suite.run("summary 2 1").text), whole)
    }

    @Test(arguments: ["--seeds 2..3 --jobs 1"])
    func runsAndSweepsWithoutAssertionsHaveACaseForTheirJudge(failingSeeds: String) throws {
      try suite.runsAndSweepsWithoutAssertionsHaveACaseForTheirJudge(failingSeeds: failingSeeds)
    }
  }
}
