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

extension BroadcastFigureTests {
  @Suite(.long) struct Long {
    private let suite = BroadcastFigureTests()

    @Test(arguments: UInt64(2)...2)
    func aWindowOf400MeetsChallenge3dWithFewerMessages(seed: UInt64) throws {
      try suite.aWindowOf400MeetsChallenge3dWithFewerMessages(seed: seed)
    }

    @Test(arguments: UInt64(1)...25, [0, 150])
    func `the default meets challenge 3d on a busy machine too`(seed: UInt64, stalls: Int) throws {
      try suite.`the default meets challenge 3d on a busy machine too`(
        seed: seed, stalls: stalls, seconds: 20)
    }

    @Test func roundsWithoutAWindowGoOnlyWhenThereIsNews() throws {
      let figures = try suite.run(seed: 1, arguments: ["--window", "0"])
      expectAtMost(figures.messagesAnOperation, 14)
      expectAtMost(figures.longest, 205)
    }

    /// Rounds that come late by chance must not make nodes give up their hub.
    @Test(arguments: 2...3 as ClosedRange<UInt64>)
    func exponentialLatenciesCostLittleMore(seed: UInt64) throws {
      let latency = Latency(mean: 100, distribution: .exponential)
      try expectAtMost(

        suite.run(seed: seed, latency: latency, arguments: ["--window", "400"]).messagesAnOperation, 1.98)
    }

    @Test(arguments: 1...5 as ClosedRange<UInt64>)
    func `the default keeps exponential latencies short`(seed: UInt64) throws {
      let latency = Latency(mean: 100, distribution: .exponential)
      try expectLess(suite.run(seed: seed, latency: latency, receivers: .independent).longest, 1600)
    }

    /// Components are whole here: within each everybody hears everybody.
    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func valuesSpreadWithinAComponentAndAfterHealing(seed: UInt64) throws {
      let figures = try suite.run(
        nodes: 10, seed: seed, faults: [.partition], partitions: [.one, .minorityThird, .majority])
      try expectAtMost(require(figures.longestConnected), 2500)
    }

    @Test(arguments: [(5, 2), (5, 3), (25, 1)] as [(Int, UInt64)])
    func valuesSpreadThroughARingOfMajorities(nodes: Int, seed: UInt64) throws {
      try suite.valuesSpreadThroughARingOfMajorities(nodes: nodes, seed: seed)
    }

    @Test(arguments: [4, 8, 9] as [UInt64])
    func `the default takes a detour within 13 messages per operation`(seed: UInt64) throws {
      try suite.`the default takes a detour within 13 messages per operation`(seed: seed, seconds: 20)
    }

    @Test(arguments: [4, 9, 14] as [UInt64])
    func nodesReturnToTheirPlacesInAGivenTree(seed: UInt64) throws {
      let figures = try suite.run(
        nodes: 9, seed: seed, faults: [.partition], partitions: [.minorityThird], interval: .seconds(10),
        topology: .line, arguments: ["--topology", "given", "--window", "400"])
      expectAtMost(figures.messagesAnOperation, 1.2)
      try expectAtMost(require(figures.longestConnected), 4000)
    }

    @Test(arguments: ["partition n0|others 0..20", "partition n0,n1|others 1..19", "kill n0 1..19"])
    func `a cluster without its hub needs at most 13 messages per operation`(fault: String) throws {
      let flags = [
        "node-count": "25", "concurrency": "25", "latency": "100", "time-limit": "20", "fault": fault,
        "disk": "yes",
      ]
      let plan = try SimulationPlan(flags.merging(["workload": "broadcast", "rate": "100"]) { $1 })
      let makeHandler = try require(try HandlerRegistry.factory("broadcast", arguments: []))
      let results = try require(plan.run { _ in makeHandler() }).results
      expectEqual(results.workload.validity, .valid)
      try expectAtMost(DefaultsTests().number(results.net.details["servers"]?["msgs-per-op"]), 13)
    }

    @Test func directBroadcastTakesOneLatency() throws {
      try suite.directBroadcastTakesOneLatency(seconds: 20)
    }
  }
}
