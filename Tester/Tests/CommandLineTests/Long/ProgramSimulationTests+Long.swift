import EddyEventLoop
import EddyProcess
import EddyTiming
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests
@testable import EddyRunner

extension ProgramSimulationTests {
  @Suite(.long) struct Long {
    private let suite: ProgramSimulationTests

    init() throws { suite = try ProgramSimulationTests() }

    @Test(.needsNamespaces) func aRunIsTheSameOnEveryProcessor() throws {
      defer { suite.remove() }
      let flags = [
        "--node-count", "5", "--time-limit", "4", "--rate", "10", "--latency", "40", "--nemesis",
        "partition,pause,kill,loss,duplicate", "--nemesis-interval", "1", "--clock-skew", "40",
        "--clock-jump",
        "500", "--slow-nodes", "2", "--link-spread", "30",
        // One in which no value is lost: the search for the causes would take many more runs.
        "--seed", "12",
      ]
      let runs = try [[], ["--processor", "0"]].map { processor in
        let arguments =
          [
            "simulate", "-w", "broadcast", "--bin", ProgramSimulationTests.example, "--store",
            suite.directory.path,
          ] + flags
        let text = try eddy(arguments + processor).text
        return (text: text, log: try suite.file("node-logs/n0.log") + suite.file("node-logs/n4.log"))
      }
      expectContains(runs[0].text, "reproducible: yes")
      let digests = runs.map { $0.text.split(separator: "\n").first { $0.hasPrefix("digest") } }
      try require(digests[0])
      expectEqual(digests[0], digests[1])
      expectEqual(runs[0].log, runs[1].log)
    }

    /// Python's start reads files and the clock and draws random numbers, and does more of each if more is installed.
    @Test(.needsNamespaces) func aRunDoesNotDependOnWhatIsInstalledBesideTheProgram() throws {
      defer { suite.remove() }
      let base = suite.directory.appending(path: "base").path
      let place = try output(
        of: "/usr/bin/env",
        ["PYTHONUSERBASE=\(base)", "python3", "-c", "import site; print(site.getusersitepackages())"]
      ).text.trimmingCharacters(in: .newlines)
      try FileManager.default.createDirectory(atPath: place, withIntermediateDirectories: true)
      // Python executes such a line of a package at each start.
      try "import random, uuid, http.client, subprocess; uuid.uuid4()\n".write(
        toFile: place + "/package.pth", atomically: true, encoding: .utf8)
      let environments = [
        [], ["PYTHONUSERBASE=\(base)"], ["PYTHONDONTWRITEBYTECODE=1", "PYTHONPYCACHEPREFIX=\(base)"],
        ["HOME=\(base)", "NODE_OPTION=" + String(repeating: "x", count: 3_000), "LC_ALL=POSIX"],
      ]
      let digests = try environments.map { variables in
        let run = try output(
          of: "/usr/bin/env",
          variables + [
            Files.executable("eddy"), "simulate", "-w", "broadcast", "--bin", ProgramSimulationTests.example,
            "--store",
            suite.directory.path, "--node-count", "3", "--rate", "10", "--latency", "30", "--time-limit", "5",
            "--seed", "7",
          ])
        expectEqual(run.code, 0, "\(run.text)")
        return run.text.split(separator: "\n").first { $0.hasPrefix("digest") }
      }
      try require(digests[0], "\(digests)")
      expectEach(digests, "\(digests)") { $0 == digests[0] }
    }

    @Test(.needsNamespaces) func aWrongProgramIsFoundAndReplayed() throws {
      defer { suite.remove() }
      let flood = TestPath.root.appending(path: "Examples/BuggyNodes/flood.py").path
      let sweep = try suite.simulate(
        "broadcast", flood, "--node-count", "3", "--time-limit", "4", "--rate", "5", "--nemesis", "partition",
        "--nemesis-interval", "1", "--latency", "50", "--seeds", "1..3")
      expectEqual(sweep.code, 1)
      expectNotNil(suite.line("3 seeds", sweep.lines), "\(sweep.lines)")
      let replay = try require(suite.line("replay: eddy simulate ", sweep.lines)).dropFirst(
        "replay: eddy ".count)
      let again = try eddy(replay.split(separator: " ").map(String.init) + ["--store", suite.directory.path])
      expectEqual(again.code, 1)
      expectContains(again.text, try require(suite.line("digest", sweep.lines)))
      expectContains(again.text, "reproducible: yes")
    }

    @Test(.needsNamespaces) func aSweepNamesTheSeedsThatAreInDoubt() throws {
      defer { suite.remove() }
      let run = try suite.simulate(
        "echo", try suite.uncertain(), "--node-count", "1", "--time-limit", "1", "--rate", "5", "--seeds",
        "1..2",
        "--verify")
      for seed in 1...2 {
        expectNotNil(suite.line("not reproducible: seed \(seed): a second run", run.lines), "\(run.lines)")
      }
      expectSuffix(suite.line("2 seeds, ", run.lines), ", 2 not reproducible", "\(run.lines)")
    }
  }
}
