import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@testable import PropertyTests

extension LastingFaultRunTests {
  @Suite(.long) struct Long {
    private let suite = LastingFaultRunTests()

    /// Rounds that leave room in a network of limited capacity.
    private func batching() throws -> (() -> any Handler)? {
      try HandlerRegistry.factory("broadcast", arguments: ["--window", "400"])
    }

    /// A fault of all nodes, or of a majority under consensus, is replaced by a smaller fault.
    @Test(arguments: ["partition", "kill", "pause"], ["echo", "lin-kv"])
    func aFaultOfTheNemesisAlwaysLasts(fault: String, workload: String) throws {
      for seed in 1...10 {
        let flags = [
          "nemesis": fault, "nemesis-interval": "1", "no-heal": "yes", "node-count": "5", "seed": "\(seed)",
          "disk": "yes",
        ]
        let outcome = try suite.run(workload, flags)
        let lasting = try require(LastingFaults(outcome.run.history))
        expectTrue(!lasting.isEmpty, "seed \(seed)")
        expectTrue(lasting.allowsProgress, "seed \(seed)")
        expectEqual(outcome.results.liveness?.validity, .valid, "seed \(seed)")
      }
    }

    /// Each round alone waits a quarter of a second in the queue, which is as long as the shortest timeout.
    @Test func aHealthyClusterNearTheCapacityStartsNoStorm() throws {
      let outcome = try suite.run(
        "broadcast", ["node-count": "50", "capacity": "200", "time-limit": "100"], handler: batching())
      expectEqual(outcome.results.validity, .valid)
      expectLess(
        outcome.run.network.journal.records(since: .zero).count {
          !$0.source.hasPrefix("c") && !$0.destination.hasPrefix("c")
        }, 100 * 195)
    }

    @Test(
      arguments: [
        (25, 200, "pause n0 5..7"), (25, 200, "partition n0,n1,n2,n3|others 5..8"),
        (50, 400, "pause n0 5..7"),
      ])
    func anOverloadedClusterReturnsToItsNormalRate(nodes: Int, capacity: Int, fault: String) throws {
      let flags = [
        "node-count": "\(nodes)", "capacity": "\(capacity)", "fault": fault, "rate": "100", "latency": "0",
        "time-limit": "55", "receivers": "independent",
      ]
      let outcome = try suite.run("broadcast", flags, handler: batching())
      let late = outcome.run.network.journal.records(since: outcome.run.origin).filter {
        $0.type == "gossip" && (.zero + .seconds(50)..<(.zero + .seconds(54))).contains($0.sent)
      }
      expectTrue(!late.isEmpty)
      expectAtMost(
        late.count, 26 * (nodes - 1), "two messages per node and window, and some acknowledgements")
      expectEach(late) { $0.received.first ?? $0.sent + .seconds(9) < $0.sent + .milliseconds(300) }
    }

    @Test(arguments: HandlerRegistry.all.map { $0.workload })
    func noSeedOfASwarmWithLastingFaultsFails(workload: String) throws {
      try suite.noSeedOfASwarmWithLastingFaultsFails(workload: workload, seeds: 1...35)
    }
  }
}
