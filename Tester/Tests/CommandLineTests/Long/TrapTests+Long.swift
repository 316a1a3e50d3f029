import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension TrapTests {
  @Suite(.long) struct Long {
    private let suite = TrapTests()

    @Test func durableNodesThatAreKilledHaveDisksUnlessToldOtherwise() throws {
      for workload in ["lin-kv", "txn-list-append"] {
        let killed = "-w \(workload) --node-count 3 --nemesis kill"
        try expectContains(suite.replay(killed), "--disk ")
        try expectContains(suite.replay("\(killed) --no-disk"), "--no-disk ")
        try expectLacks(suite.replay("-w \(workload) --node-count 3"), "disk")
      }
      try expectLacks(suite.replay("-w kafka --node-count 3 --nemesis kill"), "disk")
    }

    @Test(arguments: [(5, "--rate 50 --planted-trap 20")])
    func aRunWithATrapIsShrunk(nodes: Int, flags: String) throws {
      try suite.aRunWithATrapIsShrunk(nodes: nodes, flags: flags)
    }
  }
}
