import EddyNode
import Foundation
import TesterSupport
import Testing

@testable import EddyCommandLine

/// `eddy challenge`.
@Suite(.threaded) final class ChallengeCommandTests {
  private let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  func challenge(_ arguments: String...) throws -> (code: Int32, text: String) {
    try eddy(["challenge", "--store", store.path] + arguments)
  }

  @Test(.needsPtrace) func aSolvedChallengeNamesTheNextAndStandsInTheTable() throws {
    let node = Files.node("echo")
    let result = try challenge("1", "--bin", node, "--simulate", "--seeds", "1..2")
    expectEqual(result.code, 0, "\(result.text)")
    expectContains(result.text, "Challenge 1 is solved.\nNext: run 'eddy new unique-ids'")
    expectContains(result.text, "--language.\nThen: eddy challenge 2 --bin unique-ids/node.py --simulate")
    let table = try challenge()
    expectEqual(table.code, 0)
    #expect(table.text.contains(/\n1 +echo +valid/))
    expectSuffix(table.text, "Next: eddy challenge 2 --bin ./node.py\n")
  }

  @Test(.needsPtrace) func aMistakenProgramGetsNoUsageOfAnotherCommand() throws {
    let result = try challenge("1", "--bin", "/etc/passwd", "--simulate")
    expectContains(result.text, "is not executable")
    expectLacks(result.text, "eddy simulate")
  }

  @Test func shrinkingRequiresASimulation() throws {
    try expectContains(challenge("1", "--bin", "node", "--shrink").text, "--shrink requires --simulate")
  }

  @Test(.needsPtrace, arguments: [true])
  func theAdviceMentionsPartitionsOnlyIfTheFailureNeedsThem(needsThem: Bool) throws {
    let node = needsThem ? [Files.example("BuggyNodes/flood.py")] : [Files.node("mistaken"), "--", "twice"]
    let flags = "simulate -w broadcast --node-count 2 --time-limit 2 --rate 10 --seed 1".components(
      separatedBy: " ")
    let run = try eddy(flags + ["--fault", "partition n0|n1 0..2", "--store", store.path, "--bin"] + node)
    let results = try JSONValue(
      parsing: String(contentsOf: store.appending(path: "latest/results.json"), encoding: .utf8))
    let row = ChallengeTable.Row(Challenge.named("3e")[0], RunFigures(results: results))
    let advice = ChallengeVerdict(row: row, command: { $0.word }).text
    expectEqual(run.code, 1, "\(run.text)")
    expectEqual(advice.contains("survive partitions"), needsThem, "\(run.text)")
    expectEqual(run.text.contains("Maelstrom does not check for this anomaly"), !needsThem, "\(run.text)")
  }

  /// Each process has begun one seed when the first fails.
  @Test(.needsPtrace) func aSweepEndsAtItsFirstFailure() throws {
    let result = try eddy([
      "simulate", "-w", "echo", "--node-count", "1", "--time-limit", "1", "--seeds", "1..100", "--jobs", "1",
      "--until-failure", "--store", store.path, "--bin", "/bin/false",
    ])
    expectContains(result.text, "\n1 of 100 seeds, 1 failing")
  }

  @Test(
    arguments: [
      (["7"], "unknown challenge 7. Challenges: 1, 2, 3a, 3b"),
      (["3d"], "with --bin. Example: eddy challenge 3d --bin ./node.py"),
      (["--bin", "x"], "no challenge specified"), (["1", "--all", "--bin", "x"], "not both"),
      (["1", "--bin", "x", "--seeds", "1..2"], "--seeds requires --simulate"),
    ])
  func whatIsMissingIsNamed(arguments: [String], reason: String) throws {
    let result = try eddy(["challenge"] + arguments)
    expectEqual(result.code, 254)
    expectContains(result.text, reason)
  }

  @Test(.needsPtrace) func aCrashIsAFailedChallenge() throws {
    let result = try challenge("1", "--bin", "/bin/false", "--simulate")
    expectEqual(result.code, 255)
    expectContains(result.text, "\nInvalid: challenge 1 is not solved: the run was aborted.")
    expectEqual(result.text.ranges(of: "Invalid:").count, 1, "\(result.text)")
  }

  @Test func aProgramThatDoesNotExistIsNoFailedChallenge() throws {
    let result = try challenge("1", "--bin", "./missing")
    expectEqual(result.code, 254)
    expectContains(result.text, "there is no program ./missing")
    expectLacks(result.text, "is not solved")
  }
}

/// The conditions of challenges in virtual time.
@Suite(.threaded) enum DrawnTimingTests {
}

/// The outcome of a challenge in words.
@Suite(.threaded) struct ChallengeVerdictTests {
  private func text(valid: JSONValue = true, messages: JSONValue = 18.2, longest: JSONValue = 581) throws
    -> String
  {
    let results: JSONValue = [
      "valid?": valid, "net": ["servers": ["msgs-per-op": messages]],
      "workload": ["stable-latencies": ["0.5": 376, "1": longest]], "availability": ["ok-fraction": 1],
    ]
    let challenge = try require(Challenge.named("3d").first)
    return ChallengeVerdict(row: .init(challenge, RunFigures(results: results))) {
      "eddy challenge \($0.word)"
    }.text
  }

  @Test func figuresAreComparedWithTheirLimits() throws {
    try expectEqual(
      text(),
      """
      Challenge 3d is solved.
        18.20 messages per operation, the limit is 30
        376 ms median latency, the limit is 400 ms
        581 ms maximum latency, the limit is 600 ms
      Next: eddy challenge 3e
      """)
  }

  @Test func aMissedLimitIsNamedWithAdvice() throws {
    let slow = try text(longest: 1712)
    expectPrefix(slow, "Challenge 3d is not solved: the run missed a limit.\n")
    expectContains(
      slow, "\n  1712 ms maximum latency, over the limit of 600 ms\nNext: run 'eddy open', find a value")
    try expectContains(text(messages: 31.2), "over the limit of 30")
  }

  @Test func anInvalidRunEndsWithItsVerdict() throws {
    try expectEqual(text(valid: false), "Invalid: challenge 3d is not solved.")
  }
}
