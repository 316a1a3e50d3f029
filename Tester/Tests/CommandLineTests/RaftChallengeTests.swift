import EddyRaftLab
import Foundation
import TesterSupport
import Testing

/// `eddy challenge raft-N`, `eddy new raft`, and the steps in `eddy grade`.
@Suite(.threaded) final class RaftChallengeTests {
  static let reference = Files.example("../Tester/Tests/Scripts/RaftLab/reference.py")
  let directory = TestPath.temporary()

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: directory) }

  func run(_ command: String, _ more: String...) throws -> (code: Int32, text: String) {
    try output(
      of: Files.executable("eddy"), command.split(separator: " ").map(String.init) + more, in: directory)
  }

  @Test(.needsPtrace) func theStarterFailsTheFirstStep() throws {
    try expectPrefix(run("new raft-1").text, "raft: node.py, runtime.py, README.md\n")
    let result = try run("challenge raft --bin raft/node.py")
    expectEqual(result.code, 1, "\(result.text)")
    expectContains(result.text, "\nInvalid: challenge raft-1 is not solved")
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
}
