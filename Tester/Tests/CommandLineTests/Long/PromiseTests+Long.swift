import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension PromiseTests {
  @Suite(.long) struct Long {
    private let suite = PromiseTests()

    @Test(arguments: ["--seeds 1..2", "--swarm --seeds 1..2"])
    func staleRestartsWithoutKillsAreReported(seeds: String) throws {
      try suite.staleRestartsWithoutKillsAreReported(seeds: seeds)
    }

    @Test func transactionsAreCheckedForWhatIsPromisedUnlessToldOtherwise() throws {
      let run = "-w txn-rw-register --node-count 5 --time-limit 5 --rate 100 --latency 50"
      let standard = try suite.simulate("\(run) --verbose")
      let note =
        "note: Transactions are checked for read-atomic, which the built-in nodes guarantee. "
        + "Use --consistency-models to check other models."
      expectTrue(suite.isSaidBeforeTheVerdict(note, standard), "\(standard)")
      expectContains(standard, "\nValid: ")
      #expect(standard.contains(/all flags: .*--consistency-models read-atomic/))
      let strict = try suite.simulate("\(run) --consistency-models read-committed,strict-serializable")
      let warning =
        "note: The built-in nodes guarantee only read-atomic, but this run also checks strict-serializable."
      expectTrue(suite.isSaidBeforeTheVerdict(warning, strict), "\(strict)")
      expectContains(strict, "\nInvalid: ")
      #expect(strict.contains(/replay: .*--consistency-models read-committed,strict-serializable/))
      try expectContains(suite.page(), warning)
      let swarm = [
        "simulate", "-w", "txn-rw-register", "--swarm", "--seeds", "1..10", "--no-reruns", "--store",
        suite.store.path,
      ]
      try expectEqual(eddy(swarm).code, 0)
      try expectEqual(eddy(swarm + ["--consistency-models", "strict-serializable"]).code, 1)
    }

    /// The flag alone decides: what a replay says is what it was checked for.
    @Test func theDefaultOfARealRunIsMaelstromsAndSaidWhereItDecides() throws {
      func test(_ flags: [String]) throws -> String {
        try eddy(
          [
            "test", "-q", "-w", "txn-rw-register", "--bin", Files.executable("eddy-node"), "--store",
            suite.store.path,
          ]
            + ["--node-count", "3", "--rate", "200", "--latency", "50", "--time-limit", "3"] + flags
            + ["txn-rw-register"]
        ).text
      }
      let standard = try test([])
      expectContains(standard, "\nInvalid: ")
      let note = try require(
        suite.unwrapped(standard).firstMatch(
          of:
            /note: The history was checked for strict-serializable, Maelstrom's default for --consistency-models. The strongest models that this history satisfies: (.+)\./
        ))
      #expect(note.1.contains(/causal|read-atomic|serializable|view/), "\(note.1)")
      #expect(try suite.page().contains(note.0))
      try expectLacks(test(["--consistency-models", "strict-serializable"]), "note:")
    }
  }
}
