import EddyRaftLab
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension RaftChallengeTests {
  @Suite(.long) struct Long {
    private let suite: RaftChallengeTests

    init() throws { suite = try RaftChallengeTests() }

    @Test(.needsPtrace) func onlyAWholeStepCountsAsSolved() throws {
      let node = "--bin \(Files.executable("eddy-node")) -- lin-kv"
      let few = try suite.run("challenge raft-2 --seeds 1 \(node)")
      expectEqual(few.code, 0, "\(few.text)")
      expectContains(few.text, "\nAll seeds passed.")
      let part = try suite.run(
        "challenge raft-2 --seeds 1 --schedule healthy --bin", RaftChallengeTests.reference)
      expectEqual(part.code, 0, "\(part.text)")
      expectContains(part.text, "\nSchedule healthy passed.")
      #expect(try suite.run("challenge").text.contains(/\nraft-2 .*  not run\n/))
      let whole = try suite.run("challenge raft-2 \(node)")
      expectEqual(whole.code, 0, "\(whole.text)")
      expectContains(whole.text, "\nChallenge raft-2 is solved.\n")
      expectContains(whole.text, "\nNext: eddy challenge raft-3 ")
      #expect(try suite.run("challenge").text.contains(/\nraft-2 .*  solved\n/))
    }

    @Test(.needsPtrace) func aGradeLinksToTheReportOfTheFailingSeed() throws {
      _ = try suite.run("new raft")
      let plan = #"{"secret": "a", "challenges": [{"challenge": "raft-1", "points": 3}]}"#
      try Data("\u{FEFF}\(plan)\r\n".utf8).write(to: suite.directory.appending(path: "plan.json"))
      let result = try suite.run("grade plan.json --bin {submission}/node.py raft")
      expectEqual(result.code, 1, "\(result.text)")
      expectContains(result.text, "| raft | 0 of 3 | failed |")
      let page = try String(
        contentsOf: suite.directory.appending(path: "grades/raft/grade.html"), encoding: .utf8)
      let link = try require(page.firstMatch(of: /href="([^"]*)">report/))
      expectFile("\(suite.directory.path)/grades/raft/\(link.1)")
    }

    @Test(
      .needsPtrace,
      arguments: [("fixed-timeout", 1, "FAILED  no-leader: ")])
    func aRunWithoutClientsCanBeCheckedAgain(variant: String, code: Int32, words: String) throws {
      try suite.aRunWithoutClientsCanBeCheckedAgain(variant: variant, code: code, words: words)
    }

    @Test(.needsPtrace) func aRunIsCheckedAgainWithItsRequirements() throws {
      let flags = "-w lin-kv --node-count 3 --concurrency 2n --rate 30 --time-limit 4 --raft log-free-reads"
      try expectEqual(
        suite.run("simulate \(flags) --seed 1 --bin", RaftChallengeTests.reference, "--", "reads-in-log")
          .code, 1)
      let again = try suite.run("check latest")
      expectEqual(again.code, 1, "\(again.text)")
      expectContains(again.text, "FAILED  reads-in-log: ")
    }

    /// The grader gives the points of a step to a node whose only symptoms are missed limits.
    @Test(.needsPtrace) func aMissedLimitDoesNotHideOtherAnomalies() throws {
      let flags = "-w lin-kv --node-count 3 --concurrency 2n --rate 30 --time-limit 4 --election-timeout 300"
      let result = try suite.run(
        "simulate \(flags) --raft replication,log-free-reads --availability total --seeds 1..1 --no-reruns --bin",
        RaftChallengeTests.reference, "--", "reads-in-log")
      expectContains(result.text, "seed 1: reads-in-log, unavailable")
    }
  }
}
