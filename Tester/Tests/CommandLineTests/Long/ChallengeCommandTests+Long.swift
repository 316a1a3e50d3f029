import EddyNode
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests
@testable import EddyCommandLine

extension ChallengeCommandTests {
  @Suite(.long) struct Long {
    private let suite = ChallengeCommandTests()

    @Test(.needsPtrace) func theNextChallengeOfTheSameWorkloadHasTheSameProgram() throws {
      let daemon = Files.executable("eddy-node")
      let result = try suite.challenge("3a", "--bin", daemon, "--simulate", "--seeds", "7", "--", "broadcast")
      expectContains(result.text, "--seeds 7..7 ")
      expectContains(result.text, "\n1 seed, 0 failing")
      expectContains(result.text, "Next: eddy challenge 3b --bin \(daemon) ")
      expectLacks(result.text, "eddy new")
    }

    @Test(.needsPtrace) func aProgramForAllWorkloadsTakesTheirNames() throws {
      let daemon = Files.executable("eddy-node")
      let result = try suite.challenge(
        "3A", "--bin", daemon, "--simulate", "--seeds", "1..1", "--", "{workload}")
      expectEqual(result.code, 0, "\(result.text)")
      expectContains(result.text, "Next: eddy challenge 3b ")
      expectContains(result.text, "-- '{workload}'")
    }

    @Test(.needsPtrace, arguments: [("3a", "3a --simulate"), ("raft", "raft-1")])
    func theReplayCommandOfAChallengeCanBeShrunk(starter: String, challenge: String) throws {
      let folder = try ProjectFolder(services: "")
      try folder.shell(
        #"rm compose.yaml; eddy new \#(starter) s; sed -i 's/raise RPCError(10.*/return {"messages": []}/' s/node.py"#
      )
      let first = try folder.eddy("challenge \(challenge) --bin s/node.py --seeds 1..1")
      let replay = try require(first.text.firstMatch(of: /replay: (eddy challenge .*)/), "\(first.text)")
      let (code, text) = try folder.shell("\(replay.1) --shrink")
      expectEqual(code, 1, "\(text)")
      expectContains(text, "\nshrunk: ")
      expectContains(text, "\nreplay: eddy simulate ")
    }

    @Test(.needsPtrace, arguments: [false])
    func theAdviceMentionsPartitionsOnlyIfTheFailureNeedsThem(needsThem: Bool) throws {
      try suite.theAdviceMentionsPartitionsOnlyIfTheFailureNeedsThem(needsThem: needsThem)
    }
  }
}

extension DrawnTimingTests {
  @Suite(.long) struct Long {
    private static let examples = TestPath.root.appending(path: "Examples").path

    private let store = TestPath.temporary()

    /// It reads a value and writes it back: without latency nobody writes in between.
    @Test(.needsPtrace) func aWrongCounterIsFoundInTheFirstSeeds() throws {
      defer { try? FileManager.default.removeItem(at: store) }
      let result = try eddy([
        "challenge", "4", "--bin", Self.examples + "/BuggyNodes/counter.py", "--simulate", "--seeds",
        "1..1000",
        "--store", store.path,
      ])
      expectEqual(result.code, 1, "\(result.text)")
      expectSuffix(result.text, "Invalid: challenge 4 is not solved.\n")
    }

    @Test func aRunWithDrawnLatenciesCanBeReplayed() throws {
      defer { try? FileManager.default.removeItem(at: store) }
      func line(_ prefix: String, _ text: String) -> String? {
        text.split(separator: "\n").first { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
      }
      var latencies: Set<String> = []
      for seed in 1...6 {
        let run = try eddy([
          "simulate", "-w", "broadcast", "--node-count", "3", "--time-limit", "1", "--draw-timing", "--seed",
          "\(seed)", "--store", store.path, "--verbose",
        ])
        let replay = try require(line("all flags: eddy ", run.text))
        expectLacks(replay, "draw-timing")
        latencies.formUnion(replay.matches(of: /--latency [0-9]+/).map { String($0.output) })
        let again = try eddy(replay.split(separator: " ").map(String.init) + ["--store", store.path])
        expectNotNil(line("digest: ", run.text))
        expectEqual(line("digest: ", run.text), line("digest: ", again.text))
      }
      expectGreater(latencies.count, 1)
      let given = try eddy([
        "simulate", "-w", "broadcast", "--latency", "77", "--time-limit", "1", "--draw-timing", "--store",
        store.path,
      ])
      expectContains(given.text, "--latency 77 ")
    }
  }
}
