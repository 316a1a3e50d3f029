import EddyCheckers
import EddyHistory
import EddyNode
import EddyReport
import EddyRun
import EddySimulatedRuns
import EddyStore
import TesterSupport
import Testing

@testable import EddyCommandLine

/// What the runs of a challenge test, and what they tell a learner.
@Suite(.threaded) struct ChallengeRunTests {
  private func partitioned(nodes: Int, seed: Int, hasRules: Bool = true) throws -> SimulationOutcome {
    var plan = try SimulationPlan([
      "workload": "echo", "seed": "\(seed)", "node-count": "\(nodes)", "time-limit": "20", "rate": "1",
      "nemesis": "partition",
    ])
    plan.options.hasChallengeRules = hasRules
    let outcome = plan.run(makeHandler: { _ in LazyNode("echo", .nothing, LazyNode.State()) })
    return try require(outcome)
  }

  @Test(arguments: [2, 3, 5, 25]) func everyPartitionSeparatesNodes(nodes: Int) throws {
    for seed in 1...10 {
      let outcome = try partitioned(nodes: nodes, seed: seed)
      expectEqual(Set(outcome.run.history.faults.map(\.record.isEffective)), [true], "seed \(seed)")
      expectEqual(outcome.results.validity, .valid)
    }
  }

  /// A course's plan may run a challenge on one node.
  @Test func aSingleNodeNeedsNoPartition() throws {
    try expectEqual(partitioned(nodes: 1, seed: 1).results.validity, .valid)
  }

  /// Passes each value around a ring of eight nodes, after 10 ms.
  private final class RingNode: Handler {
    var values: [Int] = []

    func receive(_ message: Message, on node: Node) {
      if let value = message.body["message"]?.integer, !values.contains(value) {
        values.append(value)
        let next: String = "n\((Int(node.id.dropFirst())! + 1) % 8)"
        node.after(.milliseconds(10)) { $0.send(to: next, type: "pass") { $0.field("message", value) } }
      }
      guard message.id != nil else { return }
      node.reply(to: message, type: message.type + "_ok") {
        if message.type == "read" { $0.field("messages", values) }
      }
    }
  }

  @Test func aMissedLatencyShowsTheHopsOfTheSlowestValue() throws {
    let plan = try SimulationPlan([
      "workload": "broadcast", "seed": "1", "node-count": "8", "time-limit": "2", "rate": "100",
      "latency": "100",
    ])
    let outcome = try require(plan.run(makeHandler: { _ in RingNode() }))
    let results: JSONValue = outcome.results.json
    let row = ChallengeTable.Row(Challenge.named("3d")[0], RunFigures(results: results))
    let slowest = SlowestValue(Recording(outcome.run, log: []), results: results)
    let text: String = ChallengeVerdict(row: row, slowest: slowest, command: \.word).text
    expectContains(text, "700 ms in the network and 70 ms in the nodes")
    expectEqual(text.ranges(of: "waited 10 ms, traveled 100 ms").count, 7)
    expectContains(text, "Next: use fewer hops, because 7 hops cannot meet 600 ms.")
  }

  @Test(.needsPtrace, arguments: ["3d --simulate", "3e"]) func theLimitsComeFirst(words: String) throws {
    let (_, text) = try ProjectFolder(services: "").eddy("challenge \(words) --verbose --bin /bin/false")
    expectContains(text, "--latency 100")
    expectLacks(text, "--nemesis")
  }

  @Test(.needsPtrace) func aSweepOfCrashingNodesKeepsItsVerdict() throws {
    let (_, text) = try ProjectFolder(services: "").eddy("challenge 1 --simulate --bin /bin/false")
    expectContains(text, "\nInvalid: ")
  }

  /// The node never answers `init`.
  @Test(
    .needsPtrace,
    arguments: [
      "challenge 1 --simulate --seeds 1..1", "challenge raft-1 --jobs 1", "grade plan.json",
      "simulate -w echo --node-count 1 --challenge-rules",
    ])
  func adviceFitsTheTypedCommand(command: String) throws {
    let project = try ProjectFolder(services: "")
    try project.write(
      "plan.json", #"{"runs": 1, "time": \#(hangLimit), "challenges": [{"challenge": "1", "points": 1}]}"#)
    var (_, text) = try project.eddy("\(command) --bin /bin/sh -- -c 'exec sleep 1000'")
    if command.hasPrefix("grade") { text = try project.text(of: "grades/junit.xml") }
    expectContains(text, "The timeout was")
    expectEqual(text.contains("--init-timeout"), command.hasPrefix("simulate"), "\(text)")
    expectLacks(text, "torn writes")
  }
}
