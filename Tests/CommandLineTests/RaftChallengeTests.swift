import EddyRaftLab
import Expectations
import Foundation
import Skipping
import TestPaths
import TestThreads
import Testing

/// `eddy challenge raft-N`, `eddy new raft`, and the steps in `eddy grade`.
@Suite(.threaded) final class RaftChallengeTests {
  private static let reference = Files.example("../Tests/RaftLab/reference.py")
  private let directory = TestPath.temporary()

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: directory) }

  private func run(_ command: String, _ more: String...) throws -> (code: Int32, text: String) {
    try output(
      of: Files.executable("eddy"), command.split(separator: " ").map(String.init) + more, in: directory)
  }

  @Test(.needsPtrace) func theStarterFailsTheFirstStep() throws {
    try expectPrefix(run("new raft-1").text, "raft: node.py, runtime.py, README.md\n")
    let result = try run("challenge raft --bin raft/node.py")
    expectEqual(result.code, 1, "\(result.text)")
    expectContains(result.text, "\nChallenge raft-1 is not solved")
    expectContains(result.text, "\nPage: ")
    expectLacks(result.text, "raft-2")
  }

  @Test(
    .needsPtrace,
    arguments: [("empty-entry", 0, "Valid")])
  func aRunWithoutClientsCanBeCheckedAgain(variant: String, code: Int32, words: String) throws {
    let flags = "-w lin-kv --node-count 3 --rate 0 --time-limit 4 --raft elections --election-timeout 300"
    try expectEqual(run("simulate \(flags) --seed 1 --bin", Self.reference, "--", variant).code, code)
    let again = try run("check latest")
    expectEqual(again.code, code, "\(again.text)")
    expectContains(again.text, words)
  }

  @Test func theListHasALineForEachSchedule() throws {
    let rows = try run("challenge raft-5 --list --election-timeout 600").text.split(separator: "\n")
    let schedules = RaftStep.all[4].schedules
    expectEqual(rows.count, schedules.count)
    for (row, schedule) in zip(rows, schedules) {
      expectPrefix(row, "\(schedule.name)\t\(schedule.seedCount)\teddy simulate ")
      #expect(row.contains("--election-timeout 600"))
    }
    try expectSuffix(run("challenge raft-5 --list --bin x").text, " --bin x -- '{dir}'\n")
  }

  @Test(arguments: [
    ("challenge raft-1", "with --bin"), ("challenge raft-8", "raft-7, raft"),
    ("challenge raft-1 --bin ./missing", "there is no program"),
    ("challenge 1 --list", "--list requires a step"),
    ("challenge raft-1 --list --schedule x", "has no schedule x"),
    ("challenge raft-1 --list --election-timeout 2m", "must be from"),
    ("new raft -l go", "eddy new echo --language go"),
  ])
  func aUsageErrorSaysWhatToChange(command: String, reason: String) throws {
    let result = try run(command)
    expectEqual(result.code, 254, "\(result.text)")
    expectContains(result.text, reason)
  }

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
        "simulate \(flags) --raft replication,log-free-reads --availability total --seeds 1..1 --batch --bin",
        RaftChallengeTests.reference, "--", "reads-in-log")
      expectContains(result.text, #""text":"reads-in-log, unavailable"#)
    }
  }
}
