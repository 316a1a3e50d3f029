import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension FindingTests {
  @Suite(.long, .needsPtrace) struct Long {
    private let test: FindingTests
    private let flood: String = Files.example("BuggyNodes/flood.py")

    init() throws { test = try FindingTests() }

    /// Runs the one replay command of a failure, which must give the same run.
    @discardableResult
    private func expectOneShortFinding(in lines: [String]) throws -> String {
      let rest: [String] = lines.filter { !$0.hasPrefix("seed ") }
      expectWithin(rest.count, 1...20, "\(rest.joined(separator: "\n"))")
      for label in ["FAILED ", "replay: ", "digest: ", "reproducible: ", "Page: ", "Invalid: "] {
        expectEqual(test.values(of: label, in: lines).count, 1, "\(label)")
      }
      expectContains(lines.last ?? "", "Invalid: ")
      try expectEqual(test.values(of: "Page: ", in: lines), [test.openedPage()])
      let command: String = try require(test.values(of: "replay: ", in: lines).first)
      let again: String = try output(
        of: "/bin/sh", ["-c", Files.executable("eddy") + command.dropFirst("eddy".count)], in: test.directory
      ).text
      expectContains(again, "digest: \(test.values(of: "digest: ", in: lines).joined())")
      return command
    }

    @Test(arguments: ["3c", "3d"]) func aFailedChallengeFitsTwentyLines(number: String) throws {
      let lines: [String] = try test.run(["challenge", number, "--bin", flood, "--simulate", "--jobs", "1"])
      expectEqual(
        try expectOneShortFinding(in: lines),
        "eddy challenge \(number) --bin \(flood) --simulate --seeds 1..1")
    }

    @Test func aFailingSwarmFitsTwentyLines() throws {
      let flags: [String] = [
        "-w", "broadcast", "--bin", flood, "--swarm", "--node-count", "3", "--time-limit", "5",
      ]
      try expectOneShortFinding(in: test.run(["simulate", "--seeds", "1..4"] + flags))
    }

    /// A node that crashes after a second, as the leader of a term in which it has only its own vote.
    private func writeUsurper() throws {
      let node: String = """
        import json, sys, time
        m = json.loads(input())
        print("role=follower term=0 vote=-", file=sys.stderr, flush=True)
        body = {"type": "init_ok", "in_reply_to": m["body"]["msg_id"]}
        print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
        time.sleep(1)
        for role in "candidate", "leader": print(f"role={role} term=1 vote={m['dest']}", file=sys.stderr, flush=True)
        time.sleep(1)
        {}["boom"]
        """
      try node.write(to: test.directory.appending(path: "node.py"), atomically: false, encoding: .utf8)
    }

    @Test func aRaftChallengeShowsAllRolesAndALaterCrash() throws {
      try writeUsurper()
      let lines: [String] = try test.run(["challenge", "raft-1", "--bin", "python3", "--", "node.py"])
      expectEqual(test.values(of: "FAILED  ", in: lines).count, 2, "\(lines)")
      expectContains(lines, "  | KeyError: 'boom'")
      for node in ["n0", "n1", "n2"] { expectAny(lines) { $0.hasPrefix("  | \(node)  ") } }
      expectNone(lines) { $0.hasPrefix("Testing ") || $0.hasPrefix("Replaying ") }
    }

    @Test func theReportsOfACrashHaveItsExceptionAndPlace() throws {
      try writeUsurper()
      let flags: String =
        "-w echo --node-count 1 --rate 0 --junit a.xml --sarif a.sarif --bin python3 -- node.py"
      _ = try test.run(["simulate"] + flags.components(separatedBy: " "))
      for file in ["a.xml", "a.sarif"] {
        for part in ["KeyError", "at node.py:9"] { try expectContains(test.text(of: file), part) }
      }
    }

    @Test func aSweepOfACrashIsBriefAndAReplayKeepsItsCause() throws {
      let flags: [String] = [
        "-w", "echo", "--node-count", "2", "--time-limit", "3", "--fault", "kill n1 2..2.2", "--bin",
        Files.example("../Tester/Tests/CommandLineTests/Nodes/crashing.py"), "--", "{dir}", "lock",
      ]
      let lines: [String] = try test.run(["simulate", "--seeds", "1..2", "--jobs", "1"] + flags)
      let cause: String = try require(test.values(of: "Cause: ", in: lines).first)
      expectNone(lines) { $0.contains("in a rerun") }
      try expectEqual(test.values(of: "Cause: ", in: test.run(["replay"])), [cause])
    }

    @Test func aSweepWithShrinkShowsOnlyTheOriginalAndTheShrunkFailure() throws {
      let flags: String = "simulate -w echo --node-count 1 --bin /bin/false --seeds 1..1 --shrink"
      try expectEqual(test.values(of: "FAILED  ", in: test.run(flags.components(separatedBy: " "))).count, 2)
    }

    @Test func aSweepNamesTheSeedOfACauseIfAnotherGaveTheProof() throws {
      let flags: String = "simulate -w echo --bin /bin/false --seeds 9,1..2 --budget 10m --jobs 1"
      try expectContains(test.run(flags.components(separatedBy: " ")), "Replaying seed 1:")
    }

    @Test(.needsNamespaces) func aSweepWhoseServiceDoesNotStartHasACommand() throws {
      let project = try ProjectFolder(services: "db: {command: /missing}")
      try expectContains(project.eddy("simulate --seeds 1..2 --awaits-setup false").text, "\nreplay: eddy ")
    }

    @Test(.needsNamespaces) func everyReportSelectsTheFaultOfASuiteByName() throws {
      for name in try FileManager.default.contentsOfDirectory(atPath: Files.example("Deposits")) {
        try FileManager.default.copyItem(
          atPath: Files.example("Deposits/\(name)"), toPath: test.directory.appending(path: name).path)
      }
      let lines: [String] = try test.run([
        "simulate", "--suite", "python3 -m unittest", "--seeds", "3", "--findings", "a.jsonl", "--junit",
        "a.xml",
        "--sarif", "a.sarif",
      ])
      let page: String = try test.text(of: test.openedPage())
      let files: [String] = try ["a.xml", "a.sarif", "store/latest/results.json", "store/sweeps/latest"].map(
        test.text)
      let summary: String = try test.run(["summary", "a.jsonl"]).joined()
      for report in files + [page, summary] {
        #expect(report.contains(/--suite-fault.{1,8}lose-reply/), "\(report.suffix(1_000))")
      }
      expectContains(try expectOneShortFinding(in: lines), "--suite-fault 'lose-reply ")
    }
  }
}
