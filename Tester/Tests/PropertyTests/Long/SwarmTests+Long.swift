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

extension SwarmTests {
  @Suite(.long) struct Long {
    private let suite = SwarmTests()

    @Test(arguments: ["lin-kv", "txn-list-append", "txn-rw-register", "g-counter"])
    func fewSeedsOfASwarmAreUnknown(workload: String) throws {
      let makeHandler = try require(try HandlerRegistry.factory(workload, arguments: []))
      let unknown = try (UInt64(1)...100).filter { seed in
        try SimulationPlan.drawn(workload, seed: seed).run { _ in makeHandler() }?.results.validity != .valid
      }
      expectAtMost(unknown.count, 2, "\(unknown)")
    }

    @Test(arguments: ["txn-list-append"])
    func nodesThatAreKilledWithoutDisksAreNeverWrongAndNeverMute(workload: String) throws {
      try suite.nodesThatAreKilledWithoutDisksAreNeverWrongAndNeverMute(workload: workload)
    }

    /// A batch waits for a slot just before the next round of its parent. By a slow clock the round comes first,
    /// every time: it must not put the batch off for as long as rounds go on.
    @Test(arguments: ["g-counter", "pn-counter"], [0, 5_000, 20_000])
    func newsOfANodeWithASlowClockAreSent(workload: String, slowness: Int) throws {
      let makeHandler = try require(try HandlerRegistry.factory(workload, arguments: []))
      let cluster = Simulation(nodes: 3, seed: 1, latency: Latency(mean: 1), handler: makeHandler)
      cluster.setClockDrift(-slowness, of: 2)
      var slowest = Duration.zero
      for number in 1...20 as ClosedRange<Int> {
        let start = cluster.now
        cluster.post("n2", "add", ["delta": 1_000_000])
        var known: Int = 0
        // The others go on, so that rounds do too.
        while known < number, cluster.now - start < .seconds(20) {
          for node in ["n0", "n1"] { cluster.post(node, "add", ["delta": 1]) }
          cluster.advance(by: .milliseconds(100))
          guard case .integer(let sum)? = try cluster.request("n0", "read")["value"] else { continue }
          known = sum / 1_000_000
        }
        slowest = max(slowest, cluster.now - start)
      }
      // It is gathered with others for 500 ms, and waits for a round of 2 s, or for the one after it.
      expectLess(slowest, .seconds(5))
    }

    /// A workload joins by a line in `HandlerRegistry.all`. `make simulate` runs ten thousand seeds of each.
    @Test(arguments: HandlerRegistry.all.map { $0.workload })
    func noSeedOfASwarmViolatesTheWorkload(workload: String) throws {
      try suite.noSeedOfASwarmViolatesTheWorkload(workload: workload, seeds: 1...25)
    }

    @Test(arguments: HandlerRegistry.all.map { $0.workload }.dropFirst(3))
    func sameSeedGivesTheSameHistoryToTheByte(workload: String) throws {
      try suite.sameSeedGivesTheSameHistoryToTheByte(workload: workload)
    }

    @Test(
      arguments: ["kill", "partition", "power-loss", "stop", "wipe", "pause", "loss"], ["lin-kv", "g-set"])
    func anExcludedFaultIsInNoPlan(name: String, workload: String) throws {
      try suite.anExcludedFaultIsInNoPlan(name: name, workload: workload)
    }
  }
}
