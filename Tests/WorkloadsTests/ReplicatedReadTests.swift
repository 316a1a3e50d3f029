import EddyNetwork
import EddyNode
import EddySimulation
import EddyTiming
import EddyWorkloads
import TestSupport
import Testing

/// `--ack replicated`: a read shows only the values that a second node has had.
@Suite(.threaded) struct ReplicatedReadTests {
  typealias SetWorkload = AcknowledgementTests.SetWorkload

  private let sets = AcknowledgementTests()

  /// n2 is isolated. It has acknowledged 1, and got 2 from n0 and 3 from a client who still waits.
  private func isolate(_ workload: SetWorkload, disks: DiskConditions? = nil) throws -> Simulation {
    let cluster = Simulation(nodes: 3, seed: 7, disks: disks, handler: workload.make)
    try sets.add(1, at: "n2", cluster, workload)
    try sets.add(2, at: "n0", cluster, workload)
    cluster.advance(by: .seconds(2))
    cluster.partition([[2]])
    cluster.post("n2", workload.add, [workload.field: 3])
    cluster.advance(by: .seconds(2))
    return cluster
  }

  @Test(arguments: AcknowledgementTests.workloads, [nil, DiskConditions()])
  func `an isolated node leaves out what only it has`(workload: SetWorkload, disks: DiskConditions?) throws {
    let cluster = try isolate(workload, disks: disks)
    try expectEqual(sets.read(cluster, "n2", workload), [1, 2])
    cluster.heal()
    cluster.advance(by: .seconds(3))
    for node in cluster.nodes { try expectEqual(sets.read(cluster, node, workload), [1, 2, 3]) }
  }

  @Test(arguments: AcknowledgementTests.workloads)
  func `its disk remembers which values only it has`(workload: SetWorkload) throws {
    let cluster = try isolate(workload, disks: DiskConditions())
    for _ in 0..<2 {
      cluster.cutPower(2)
      cluster.restart(2)
      try expectEqual(Set(sets.read(cluster, "n2", workload)), [1, 2])
      cluster.advance(by: .seconds(1))
    }
    cluster.heal()
    cluster.advance(by: .seconds(3))
    try expectEqual(Set(sets.read(cluster, "n2", workload)), [1, 2, 3])
  }

  @Test(arguments: AcknowledgementTests.workloads)
  func `a value is shown after a power loss that follows its acknowledgment`(workload: SetWorkload) throws {
    let cluster = Simulation(nodes: 3, seed: 7, disks: DiskConditions(), handler: workload.make)
    try sets.add(1, at: "n2", cluster, workload)
    cluster.partition([[2]])
    cluster.cutPower(2)
    cluster.restart(2)
    try expectEqual(sets.read(cluster, "n2", workload), [1])
  }

  @Test(arguments: AcknowledgementTests.workloads)
  func `a value that a stopping peer hands over is shown`(workload: SetWorkload) throws {
    let node = ScriptedNode(workload.make())
    ScriptedPeer("n1").say(["has": [1, 7, 1], "entries": [[1, 7, 0, "left"]], "leaving": true], to: node)
    node.receive("read")
    try expectEqual(node.take("read_ok")?.value(workload.values), ["left"])
  }

  @Test(arguments: AcknowledgementTests.workloads, [nil, DiskConditions()])
  func `a value that a stopping peer hands back is shown`(workload: SetWorkload, disks: DiskConditions?)
    throws
  {
    let cluster = Simulation(
      nodes: 2, seed: 7, latency: Latency(mean: 5), disks: disks, handler: workload.make)
    try sets.add(7, at: "n1", cluster, workload)
    try sets.add(8, at: "n0", cluster, workload)
    cluster.advance(by: .seconds(1))
    cluster.wipe(1)
    cluster.restart(1)
    cluster.stop(0)
    cluster.advance(by: .seconds(4))
    try expectEqual(Set(sets.read(cluster, "n1", workload)), [7, 8])
    guard disks != nil else { return }
    cluster.cutPower(1)
    cluster.restart(1)
    try expectEqual(Set(sets.read(cluster, "n1", workload)), [7, 8])
  }

  @Test func `a direct broadcast is read after one hop`() throws {
    let workload = AcknowledgementTests.workloads[0]
    let cluster = Simulation(nodes: 3, seed: 7) {
      Broadcast(.init(window: .seconds(2), acknowledgement: .replicated, isDirect: true))
    }
    cluster.post("n1", "broadcast", ["message": 1])
    cluster.advance(by: .milliseconds(110))
    try expectEqual(sets.read(cluster, "n2", workload), [1])
  }
}
