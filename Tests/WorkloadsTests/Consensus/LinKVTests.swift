import EddyNetwork
import EddyNode
import EddySimulation
import EddyTiming
import EddyWorkloads
import TestSupport
import Testing

/// The replicated store as its clients see it.
@Suite(.threaded) struct LinKVTests {
  private func cluster(_ nodes: Int, latency: Latency = Latency(mean: 10), disks: DiskConditions? = nil)
    -> Simulation
  {
    let cluster = Simulation(nodes: nodes, seed: 7, latency: latency, disks: disks) { LinKV() }
    cluster.advance(by: .seconds(1))
    return cluster
  }

  /// The code of the error that a request gets: 0 if no reply comes, nil if it succeeds.
  private func code(_ body: () throws -> Void) -> Int? {
    do {
      try body()
      return nil
    } catch {
      return (error as? RPCError)?.code
    }
  }

  @Test(arguments: [1, 2, 3, 4, 5, 7]) func everyNodeWritesAndReads(count: Int) throws {
    let cluster = cluster(count)
    for (index, node) in cluster.nodes.enumerated() {
      try cluster.request(node, "write", ["key": "x", "value": JSONValue(index)])
      for reader in cluster.nodes {
        try expectEqual(cluster.request(reader, "read", ["key": "x"])["value"], JSONValue(index))
      }
    }
  }

  /// Times are in milliseconds since the start, and the patience is 900.
  @Test(arguments: [(0, 2700), (50, 2750), (3000, 3900)])
  func `a new node waits three times its patience for the first leader`(sent: Int, rejected: Int) throws {
    let node = ScriptedNode(LinKV(), of: 3)
    node.advance(by: .milliseconds(sent))
    node.receive("write", ["key": 1, "value": 1])
    node.advance(by: .milliseconds(rejected - sent - 10))
    expectNil(node.take("error"))
    node.advance(by: .milliseconds(20))
    try expectEqual(node.take("error")?.integer("code"), 11)
  }

  @Test func errorsAreThoseOfMaelstrom() throws {
    let cluster = cluster(3)
    for node in cluster.nodes {
      expectEqual(code { try cluster.request(node, "read", ["key": 1]) }, 20)
      expectEqual(code { try cluster.request(node, "cas", ["key": 1, "from": 1, "to": 2]) }, 20)
    }
    try cluster.request("n1", "cas", ["key": 1, "from": 0, "to": 2, "create_if_not_exists": true])
    for node in cluster.nodes {
      expectEqual(code { try cluster.request(node, "cas", ["key": 1, "from": 1, "to": 3]) }, 22)
      expectEqual(code { try cluster.request(node, "cas", ["key": 1]) }, 12)
      expectEqual(code { try cluster.request(node, "frobnicate") }, 10)
    }
    try cluster.request("n2", "cas", ["key": 1, "from": 2, "to": 3])
    try expectEqual(cluster.request("n0", "read", ["key": 1])["value"], 3)
  }

  /// Of two nodes both must vote, and one has forgotten whom it voted for.
  @Test func whatIsLeftOfAClusterWithoutDisksSaysWhyItCannotAnswer() throws {
    let cluster = cluster(2)
    try cluster.request("n0", "write", ["key": 1, "value": 1])
    cluster.restart(1)
    cluster.advance(by: .seconds(10))
    for (node, reason) in [("n0", "no leader can be elected any more"), ("n1", "without a vote: n1")] {
      for type in ["read", "write"] {
        do throws(RPCError) {
          try cluster.request(node, type, ["key": 1, "value": 2])
          Issue.record("\(node) has answered")
        } catch {
          expectEqual(error.code, 11, "\(error)")
          expectContains(error.text, reason, "\(error)")
        }
      }
    }
  }

  @Test func keysAndValuesAreAnyJSONAndEqualByTheirMeaning() throws {
    let cluster = cluster(3)
    try cluster.request("n0", "write", ["key": ["a", 1], "value": ["b": [1, nil]]])
    try cluster.request("n1", "cas", ["key": ["a", 1], "from": ["b": [1, nil]], "to": "done"])
    try expectEqual(cluster.request("n2", "read", ["key": ["a", 1]])["value"], "done")
  }

  @Test(arguments: [("n0", 0), ("n1", 20)])
  func `the leader reads at once, and a follower after one round trip`(node: String, milliseconds: Int) throws
  {
    let cluster = cluster(3)
    try cluster.request("n1", "write", ["key": 1, "value": 1])
    cluster.advance(by: .milliseconds(450))
    let before = cluster.now
    try expectEqual(cluster.request(node, "read", ["key": 1])["value"], 1)
    expectEqual(cluster.now - before, .milliseconds(milliseconds))
  }

  @Test func `a read lease that a leader grants is ignored`() {
    let node = ScriptedNode(LinKV(), of: 3)
    for _ in 0..<2 {
      node.receive(
        "append_entries", ["term": 1, "after": [0, 0], "commit": 0, "at": 1, "grant": 0], from: "n1")
    }
    node.receive("read", ["key": 1])
    expectNil(node.take("error"))
  }

  @Test func anIdleClusterIsSilent() throws {
    let cluster = cluster(3)
    try cluster.request("n2", "write", ["key": 1, "value": 1])
    cluster.advance(by: .seconds(4))
    let before = cluster.messages(ofType: "append_entries").count + cluster.messages(ofType: "report").count
    cluster.advance(by: .seconds(60))
    let after = cluster.messages(ofType: "append_entries").count + cluster.messages(ofType: "report").count
    expectEqual(after, before)
    try expectEqual(cluster.request("n1", "read", ["key": 1])["value"], 1)
  }

  @Test func aMinorityAnswersWithErrorElevenAndTheMajorityGoesOn() throws {
    let cluster = cluster(3)
    try cluster.request("n0", "write", ["key": 1, "value": 1])
    cluster.partition([[0]])
    cluster.advance(by: .seconds(4))
    expectEqual(code { try cluster.request("n0", "write", ["key": 1, "value": 2]) }, 11)
    try cluster.request("n1", "write", ["key": 1, "value": 3])
    try expectEqual(cluster.request("n2", "read", ["key": 1])["value"], 3)
    cluster.heal()
    cluster.advance(by: .seconds(3))
    try expectEqual(cluster.request("n0", "read", ["key": 1])["value"], 3)
  }

  @Test func whatIsAcknowledgedSurvivesTheDeathOfAllNodes() throws {
    let cluster = cluster(3, disks: DiskConditions(latency: .milliseconds(1), faults: [.lose, .tear]))
    for value in 1...20 {
      try cluster.request("n\(value % 3)", "write", ["key": 1, "value": JSONValue(value)])
    }
    for node in 0..<3 { cluster.kill(node) }
    cluster.advance(by: .milliseconds(100))
    for node in 0..<3 { cluster.restart(node) }
    cluster.advance(by: .seconds(3))
    for node in cluster.nodes { try expectEqual(cluster.request(node, "read", ["key": 1])["value"], 20) }
  }

  @Test func withoutADiskARestartedNodeCountsForNoMajority() throws {
    let cluster = cluster(3)
    try cluster.request("n0", "write", ["key": 1, "value": 1])
    cluster.kill(2)
    cluster.restart(2)
    cluster.advance(by: .seconds(2))
    try expectEqual(cluster.request("n2", "read", ["key": 1])["value"], 1, "it has all entries")
    cluster.kill(1)
    cluster.advance(by: .seconds(3))
    let reply = code { try cluster.request("n0", "write", ["key": 1, "value": 2]) }
    expectEqual(reply, 11, "one voter of three is left, so the leader has stepped down")
  }
}
