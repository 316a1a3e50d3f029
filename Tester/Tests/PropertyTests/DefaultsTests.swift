import EddyCheckers
import EddyHistory
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// The latency and the cost of the built-in nodes, with default flags and with batching.
@Suite(.threaded) struct DefaultsTests {
  func run(_ subject: String, _ flags: [String: String]) throws -> SimulationOutcome {
    let words = subject.split(separator: " ").map(String.init)
    let standard = [
      "workload": words[0], "node-count": "3", "concurrency": "4n", "rate": "100", "time-limit": "5",
    ]
    let makeHandler = try require(try HandlerRegistry.factory(words[0], arguments: Array(words.dropFirst())))
    let outcome = try require(try SimulationPlan(standard.merging(flags) { $1 }).run { _ in makeHandler() })
    expectEqual(outcome.results.validity, .valid, "\(outcome.results.consoleText)")
    expectNone(outcome.run.history) { $0.error?.name == "net-timeout" }
    return outcome
  }

  func number(_ value: JSONValue?) throws -> Double {
    try require(value.flatMap { Double($0.description) })
  }

  /// A subject, its function that writes, and the round trips that a write needs.
  static let writes = [
    ("lin-kv", "write", 2), ("txn-list-append", "txn", 2), ("g-counter", "add", 1), ("pn-counter", "add", 1),
    ("broadcast --ack replicated", "broadcast", 1),
  ]

  @Test(arguments: zip(writes, [100, 100, 0, 100, 100]))
  func `a write takes at most one more round trip than it needs`(write: (String, String, Int), latency: Int)
    throws
  {
    let perf = try run(write.0, ["latency": "\(latency)", "node-count": "5"]).results.json["perf"]
    try expectAtMost(

      number(perf?["latencies"]?[write.1]?["ok"]?["quantiles"]?["0.5"]),
      Double((write.2 + 1) * 2 * latency) + 0.001)
  }

  @Test(arguments: [("txn-list-append --window 1", "4n", "100", 10.0, 5)])
  func `an operation costs few messages`(
    subject: String, clients: String, rate: String, limit: Double, seconds: Int
  ) throws {
    let flags = [
      "concurrency": clients, "rate": rate, "time-limit": "\(seconds)",
      "node-count": subject == "kafka" ? "2" : "3",
    ]
    try expectAtMost(number(run(subject, flags).results.net.details["servers"]?["msgs-per-op"]), limit)
  }

  @Test(arguments: [2]) func `no kafka node starves`(nodes: Int) throws {
    let fault = "partition \(TestOptions.nodeNames(nodes).joined(separator: "|")) 1.."
    _ = try run(
      "kafka",
      [
        "node-count": "\(nodes)", "concurrency": "20n", "latency": "100", "time-limit": "15", "fault": fault,
        "no-heal": "yes",
      ])
  }
}
