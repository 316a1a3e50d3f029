import ArgumentParser
import EddyHistory
import EddyRun
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests
@testable import EddyCommandLine

extension PowerLossFlagTests {
  @Suite(.long) struct Long {
    private let suite = PowerLossFlagTests()

    @Test(
      .needsPtrace,
      arguments: [
        "\(program) --search --nemesis kill -- {dir}", "-w kafka --swarm",
        "-w lin-kv --swarm --no-disk", "-w lin-kv --swarm --no-heal --no-disk",
        "\(program) --swarm --no-heal",
        "-w broadcast --swarm --no-disk",
      ])
    func aSwarmOfNodesWithoutDisksHasNoLossOfPower(flags: String) throws {
      try suite.aSwarmOfNodesWithoutDisksHasNoLossOfPower(flags: flags)
    }

    @Test func aSwarmKillsBroadcastNodesOnlyIfTheyHaveDisks() throws {
      let plans = try suite.plans("-w broadcast --swarm", seeds: 1...40)
      expectAny(plans) { $0.options.has(.kill) }
      expectEach(plans) { !$0.options.faults.contains(.kill) || $0.disks != nil }
      let diskless = try suite.plans("-w broadcast --swarm --no-disk", seeds: 1...40)
      expectEach(diskless) { !$0.options.faults.contains(.kill) }
    }

    @Test func aSwarmFitsItsNodesAndItsLoadToTheFlags() throws {
      func options(_ flags: String) throws -> [TestOptions] {
        try suite.plans(flags, seeds: 1...30).map(\.options)
      }
      try expectAny(options("-w broadcast --swarm --no-heal")) { $0.livenessBound != nil }
      try expectEach(options("-w broadcast --swarm --read-only-nodes 2")) { $0.nodes.count > 2 }
      try expectEach(
        options("-w broadcast --swarm --no-heal -- --ack replicated")
      ) {
        $0.livenessBound == nil
      }
      try expectEach(
        options("\(PowerLossFlagTests.program) --swarm --no-heal")
      ) { $0.capacity == nil }
    }

    @Test(arguments: ["lin-kv", "txn-list-append"])
    func eddysOwnNodesSurviveTornWritesAndFailedSyncs(workload: String) throws {
      let flags = "--nemesis power-loss,partition,kill --disk-faults tear,fail --time-limit 3 --rate 20"
      let (code, text) = try ProjectFolder(services: "").eddy(
        "simulate -w \(workload) --swarm --seeds 9..16 \(flags)")
      expectEqual(code, 0, "\(text)")
    }
  }
}
