import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

@testable import WorkloadsTests

/// Raft on slow networks, with lasting faults, and with nodes that have lost their logs.
@Suite(.threaded) struct RaftRecoveryTests {
  /// A cluster that has stored one value and has fallen silent. Its leader is n0.
  private func quietCluster(nodes: Int = 3, handler: @escaping () -> any Handler = { LinKV() }) throws
    -> Simulation
  {
    let cluster = Simulation(nodes: nodes, seed: 1, latency: Latency(mean: 20), handler: handler)
    try cluster.request("n0", "write", ["key": 1, "value": 1])
    cluster.advance(by: .seconds(10))
    return cluster
  }

  /// The value of the first read that succeeds, of at most so many.
  private func read(on node: String, _ cluster: Simulation, attempts: Int) -> JSONValue? {
    for _ in 0..<attempts {
      if let reply = try? cluster.request(node, "read", ["key": 1]) { return reply["value"] }
    }
    return nil
  }

  @Test func aLearnerFindsASilentLeader() throws {
    let cluster = try quietCluster()
    cluster.restart(2)
    cluster.advance(by: .seconds(10))
    expectEqual(read(on: "n2", cluster, attempts: 1), 1)
    cluster.advance(by: .seconds(10))
    expectEqual(cluster.traffic { cluster.advance(by: .seconds(30)) }.count, 0)
  }

  @Test(arguments: [true, false]) func aLearnerReachesOrReplacesALostLeader(isKilled: Bool) throws {
    let cluster = try quietCluster(nodes: 5)
    cluster.restart(2)
    if isKilled { cluster.kill(0) } else { cluster.cut(0, 2) }
    cluster.advance(by: .seconds(10))
    expectEqual(read(on: "n2", cluster, attempts: 3), 1)
  }

  /// n2 cannot be elected, and n1 has no reason of its own to suspect the silent leader.
  @Test func aNodeWithAShorterLogMakesAQuietFollowerReplaceALostLeader() throws {
    let cluster = Simulation(nodes: 3, seed: 1, latency: Latency(mean: 20), disks: DiskConditions()) {
      LinKV()
    }
    try cluster.request("n0", "write", ["key": 1, "value": 0])
    cluster.kill(2)
    try cluster.request("n0", "write", ["key": 1, "value": 1])
    cluster.advance(by: .seconds(10))
    cluster.kill(0)
    cluster.restart(2)
    cluster.advance(by: .seconds(10))
    expectEqual(read(on: "n2", cluster, attempts: 3), 1)
  }

  /// Passes on to a handler that is replaced without notice, as when Maelstrom restarts a node.
  private final class Forgetful: Handler {
    private var inner = LinKV()
    /// The timers of a replaced handler still refer to it.
    private var replaced: [LinKV] = []

    func start(on node: Node) { inner.start(on: node) }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      guard message.type == "forget" else { return try inner.receive(message, on: node) }
      replaced.append(inner)
      inner = LinKV()
      inner.start(on: node)
    }
  }

  @Test func aFollowerThatHasLostItsLogUnannouncedBecomesALearner() throws {
    let cluster = try quietCluster { Forgetful() }
    cluster.post("n2", "forget")
    cluster.advance(by: .seconds(2))
    try cluster.request("n2", "write", ["key": 2, "value": 2])
    expectEqual(read(on: "n2", cluster, attempts: 1), 1)
    expectAny(cluster.log) { $0.node == 2 && $0.text.contains("takes part as a learner") }
    cluster.advance(by: .seconds(10))
    expectEqual(cluster.traffic { cluster.advance(by: .seconds(30)) }.count, 0)
  }

  @Test(arguments: [1000], [3, 5]) func aLeaderStaysOnASlowNetwork(
    latency: Int, nodes: Int
  )
    throws
  {
    let cluster = Simulation(nodes: nodes, seed: 1, latency: Latency(mean: Double(latency))) { LinKV() }
    func write(on node: String) -> Bool {
      (try? cluster.request(node, "write", ["key": 1, "value": 1], timeout: .milliseconds(latency * 7)))
        != nil
    }
    while cluster.now < .zero + .milliseconds(latency * 60) { _ = write(on: "n1") }
    let start = cluster.now
    expectEach(cluster.nodes, satisfies: write)
    expectNone(cluster.log) { $0.time > start && $0.text.contains("becomes") }
  }

  @Test func probesOfADeadFollowerBackOff() throws {
    let cluster = try quietCluster()
    cluster.kill(2)
    func keepBusy(seconds: Int) throws {
      let end = cluster.now + .seconds(seconds)
      while cluster.now < end { try cluster.request("n0", "write", ["key": 1, "value": 1]) }
    }
    try keepBusy(seconds: 20)
    let probes = try cluster.traffic { try keepBusy(seconds: 20) }.filter { $0.destination == "n2" }
    expectContains((1...12), probes.count)
  }

  /// n0 reaches only n4, and n1 reaches only n2 and n3: from n0 to n1 a message would need two relays.
  @Test func aLeaderAtTheEdgeHandsOverToANodeThatReachesAMajority() throws {
    let cluster = try quietCluster(nodes: 5)
    for other in [1, 2, 3] { cluster.cut(0, other) }
    cluster.cut(1, 4)
    for _ in 0..<20 {
      _ = try? cluster.request("n0", "write", ["key": 1, "value": 1])
      cluster.advance(by: .milliseconds(200))
    }
    expectEqual(read(on: "n1", cluster, attempts: 5), 1)
  }
}
