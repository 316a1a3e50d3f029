import Expectations
import Foundation
import Skipping
import TestPaths
import TestThreads
import Testing

/// What is said of a run that asks for more than Eddy's nodes promise.
@Suite(.threaded) final class PromiseTests {
  private let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  private func simulate(_ flags: String) throws -> String {
    try eddy(["simulate", "--store", store.path] + flags.split(separator: " ").map(String.init)).text
  }

  private func page() throws -> String {
    try String(contentsOf: store.appending(path: "latest/index.html"), encoding: .utf8)
  }

  /// Joins each note's indented sentences into one line, as in the HTML report.
  private func unwrapped(_ text: String) -> String { text.replacing("\n  ", with: " ") }

  /// Whether a note comes before the verdict.
  private func isSaidBeforeTheVerdict(_ note: String, _ text: String) -> Bool {
    let lines = unwrapped(text).split(separator: "\n").map(String.init)
    guard let said = lines.firstIndex(of: note),
      let verdict = lines.firstIndex(where: { $0.contains(/^(?:Valid|Invalid|Unknown):/) })
    else { return false }
    return said < verdict
  }

  @Test(arguments: ["--seed 1"])
  func staleRestartsWithoutKillsAreReported(seeds: String) throws {
    let run = "-w g-counter --time-limit 2 --stale-seq-kv \(seeds)"
    try expectContains(simulate("\(run) --nemesis pause"), "--stale-seq-kv had no effect")
    try expectLacks(simulate("\(run) --nemesis kill"), "had no effect")
  }

  @Test(arguments: ["broadcast", "g-set"])
  func whatAKillErasesIsSaid(workload: String) throws {
    let run = "-w \(workload) --time-limit 2 --nemesis partition,kill --nemesis-interval 1"
    let local = try simulate(run)
    let note =
      "note: The \(workload) nodes keep values in memory, so a kill loses any value that has not reached another node. "
      + "With '-- --ack replicated', a value survives the crash of any one node. "
      + "To make values survive any crash, use 'eddy simulate --disk' or 'eddy-node --data-dir'."
    expectTrue(isSaidBeforeTheVerdict(note, local), "\(local)")
    try expectContains(page(), note)
    let replicated = try simulate("\(run) -- --ack replicated")
    expectLacks(unwrapped(replicated), note)
    expectContains(replicated, "--ack replicated, \(workload) keeps each acknowledged value")
  }

  @Test(arguments: [
    "-w broadcast --nemesis partition,pause,loss,duplicate", "-w echo --nemesis kill",
    "-w unique-ids --nemesis kill", "-w g-counter --nemesis kill", "-w kafka --nemesis kill",
    "-w txn-rw-register --nemesis kill --consistency-models read-committed",
  ])
  func nothingIsSaidOfWhatIsPromised(flags: String) throws {
    try expectLacks(simulate("\(flags) --time-limit 2 --nemesis-interval 1"), "note:")
  }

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
      #expect(standard.contains(/replay: .*--consistency-models read-atomic/))
      let strict = try suite.simulate("\(run) --consistency-models read-committed,strict-serializable")
      let warning =
        "note: The built-in nodes guarantee only read-atomic, but this run also checks strict-serializable."
      expectTrue(suite.isSaidBeforeTheVerdict(warning, strict), "\(strict)")
      expectContains(strict, "\nInvalid: ")
      #expect(strict.contains(/replay: .*--consistency-models read-committed,strict-serializable/))
      try expectContains(suite.page(), warning)
      let swarm = ["simulate", "-w", "txn-rw-register", "--swarm", "--seeds", "1..10", "--batch"]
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
      #expect(
        note.1.contains("read-atomic") || note.1.contains("serializable") || note.1.contains("view"),
        "\(note.1)")
      #expect(try suite.page().contains(note.0))
      try expectLacks(test(["--consistency-models", "strict-serializable"]), "note:")
    }
  }
}
