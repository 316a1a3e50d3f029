import EddyCheckers
import EddyHistory
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@testable import PropertyTests

extension DefaultsTests {
  private static let partitions = [
    "nemesis": "partition", "nemesis-interval": "5", "rate": "20",
    "partitions": "one,majority,minority-third,majorities-ring",
  ]

  private static let challenge = [
    "node-count": "25", "concurrency": "25", "latency": "100", "time-limit": "20",
  ]

  @Suite(.long) struct Long {
    private let suite = DefaultsTests()

    @Test(
      arguments: [
        ("txn-list-append --window 0", "4n", "100", 10), ("txn-list-append --window 1", "4n", "100", 10),
        ("lin-kv", "4n", "30", 4.35),
        ("pn-counter --flush 500", "10n", "100", 0.25), ("g-set --window 400", "10n", "100", 0.3),
        ("kafka", "2n", "1000", 0.6),
      ] as [(String, String, String, Double)])
    func `an operation costs few messages`(subject: String, clients: String, rate: String, limit: Double)
      throws
    {
      try suite.`an operation costs few messages`(
        subject: subject, clients: clients, rate: rate, limit: limit, seconds: 20)
    }

    @Test(
      arguments: [
        ("", ["stalls": "150"], 4, 600),
        ("", partitions.merging(["partitions": "one,majority,minority-third"]) { $1 }, 60, 2500),
        // Batches from deeper nodes leave earlier.
        ("--window 400 --topology given", ["topology": "grid"], 1, 1300),
        // An answer announces the next round.
        (
          "--window 1550", ["node-count": "100", "concurrency": "100", "rate": "40", "time-limit": "10"], 1,
          2100
        ),
        // Timeouts follow a short queue.
        (
          "--window 400",
          ["node-count": "50", "concurrency": "50", "capacity": "200", "rate": "20", "latency": "20"], 12,
          4000
        ),
      ] as [(String, [String: String], Int, Double)])
    func `a broadcast arrives in time`(words: String, flags: [String: String], seeds: Int, limit: Double)
      throws
    {
      var flags = DefaultsTests.challenge.merging(flags) { $1 }
      for seed in 1...seeds {
        flags["seed"] = "\(seed)"
        let details = try suite.run("broadcast " + words, flags).results.workload.details
        try expectAtMost(

          suite.number(
            details[flags["nemesis"] == nil ? "stable-latencies" : "connected-latencies"]?["1"]), limit,
          "seed \(seed)")
      }
    }

    @Test(arguments: [5]) func `no kafka node starves`(nodes: Int) throws {
      try suite.`no kafka node starves`(nodes: nodes)
    }

    @Test(arguments: writes, [0, 100])
    func `a write takes at most one more round trip than it needs`(write: (String, String, Int), latency: Int)
      throws
    {
      try suite.`a write takes at most one more round trip than it needs`(write: write, latency: latency)
    }
  }
}
