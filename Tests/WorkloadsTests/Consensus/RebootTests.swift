import EddyNetwork
import EddyNode
import EddySimulation
import EddyTiming
import TestSupport
import Testing

@testable import EddyWorkloads

/// A host that reboots sets its clock back, so a Raft node cannot number its commands and reads by it.
@Suite(.threaded) struct RebootTests {
  /// Each process of n2 gets a write as soon as it starts, and then a read.
  func reboot(times: Int, options: ConsensusOptions = ConsensusOptions(), disks: DiskConditions? = nil) throws
  {
    let cluster = Simulation(nodes: 3, seed: 1, latency: Latency(mean: 1), disks: disks) { LinKV(options) }
    try cluster.request("n0", "write", ["key": 0, "value": 0])
    for boot in 1...times {
      cluster.cutPower(2)
      try cluster.request("n0", "write", ["key": 1, "value": JSONValue(boot)])
      cluster.restart(2)
      let start = cluster.now
      try cluster.request("n2", "cas", ["key": 0, "from": JSONValue(boot - 1), "to": JSONValue(boot)])
      try requireEqual(cluster.request("n2", "read", ["key": 0])["value"], JSONValue(boot))
      expectLess(cluster.now - start, .seconds(1), "boot \(boot)")
    }
  }

  @Test func `a node without a disk still answers after many reboots`() throws { try reboot(times: 70) }

  @Test(arguments: [nil, DiskConditions()])
  func `a write that waits for a snapshot is answered`(disks: DiskConditions?) throws {
    var options = ConsensusOptions()
    options.compactionThreshold = 1
    try reboot(times: 12, options: options, disks: disks)
  }
}
