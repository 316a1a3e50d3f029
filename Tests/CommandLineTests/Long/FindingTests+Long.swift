import Expectations
import Foundation
import Skipping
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
