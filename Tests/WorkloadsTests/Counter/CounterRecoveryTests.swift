import EddyNetwork
import EddyNode
import EddySimulation
import EddyTiming
import EddyWorkloads
import TestSupport
import Testing

/// Counters with a store that is stale, slow or failing, and with nodes that stay dead.
@Suite(.threaded) struct CounterRecoveryTests {
  @Test func aStateOfAnEarlierProcessIsNotTakenForTheNodesOwnWrite() throws {
    let node = ScriptedNode(Counter(.init(growsOnly: true)), of: 1)
    node.receive("add", ["delta": 1])
    node.answer(try require(node.take("read")), "read_ok", ["value": [2, 1]])
    let refused = try require(node.take("cas"))
    node.answer(refused, error: 22)
    // The earlier process has written exactly what this one has tried to write.
    node.answer(try require(node.take("read")), "read_ok", ["value": try refused.value("to")])
    expectNil(node.take("add_ok"))
    var stored = try refused.value("to")
    while let write = node.take("cas") {
      expectEqual(write.body["from"], stored)
      stored = try write.value("to")
      node.answer(write, "cas_ok")
    }
    expectNotNil(node.take("add_ok"))
    expectEqual(stored[1], 2)
  }

  @Test(arguments: [11, 13, 22]) func aStoreThatRejectsWritesIsNotHammered(code: Int) throws {
    let node = ScriptedNode(Counter(.init(growsOnly: true)), of: 1)
    node.receive("add", ["delta": 1])
    var writes = 0
    for _ in 0..<200 {
      while let read = node.take("read"), writes < 1000 {
        node.answer(read, "read_ok", ["value": [1, 0]])
        node.answer(try require(node.take("cas")), error: code)
        writes += 1
      }
      node.advance(by: .milliseconds(100))
    }
    expectContains((8...25), writes)
  }

  @Test(arguments: [510, 1500, 4000]) func addsAreStoredOverASlowNetwork(latency: Int) throws {
    let cluster = Simulation(nodes: 3, seed: 1, latency: Latency(mean: Double(latency))) {
      Counter(.init(growsOnly: true))
    }
    try cluster.request("n1", "add", ["delta": 1], timeout: .milliseconds(latency * 16))
    try cluster.request("n1", "add", ["delta": 1], timeout: .milliseconds(latency * 2 + 600))
  }

  @Test func addsThatWaitForTheStoreAreBounded() throws {
    let node = ScriptedNode(Counter(.init(growsOnly: true)), of: 1)
    for _ in 0..<8192 { node.receive("add", ["delta": 1]) }
    expectNil(node.take("error"))
    node.receive("add", ["delta": 1])
    try expectEqual(node.take("error")?.integer("code"), 11)
  }

  @Test(arguments: [0, 2], [true, false])
  func aReadMakesTheClusterFindTheStoredAddOfALostNode(victim: Int, isKilled: Bool) throws {
    let cluster = Simulation(nodes: 3, seed: 1) { Counter(.init(growsOnly: true)) }
    cluster.advance(by: .seconds(10))
    cluster.partition([[victim]])
    try cluster.request("n\(victim)", "add", ["delta": 5])
    if isKilled { cluster.kill(victim) }
    cluster.advance(by: .seconds(60))
    try cluster.request("n1", "read")
    cluster.advance(by: .seconds(5))
    try expectEqual(cluster.request("n1", "read")["value"], 5)
  }

  @Test func aHealthyClusterIsSilentAgainAfterARead() throws {
    let cluster = Simulation(nodes: 3, seed: 1) { Counter(.init(growsOnly: true)) }
    cluster.advance(by: .seconds(10))
    let rollCall = try cluster.traffic {
      try cluster.request("n1", "read")
      cluster.advance(by: .seconds(10))
    }
    expectEach(rollCall) { $0.type == "gossip" }
    expectAtMost(rollCall.count, 10)
    expectEqual(cluster.traffic { cluster.advance(by: .seconds(60)) }.count, 0)
  }
}
