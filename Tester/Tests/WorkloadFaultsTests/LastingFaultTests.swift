import EddyNetwork
import EddyNode
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

@testable import WorkloadsTests

/// A cluster of a workload that gossips, with 100 ms between nodes, that has been idle since one update.
final class GossipScene {
  let cluster: Simulation
  let window: Duration
  private let workload: String
  private var updates = 0

  init(_ workload: String, nodes: Int, seed: UInt64 = 1, topology: JSONObject? = nil) throws {
    self.workload = workload
    window = workload == "counter" ? .seconds(2) : workload == "txn" ? .milliseconds(250) : .milliseconds(200)
    cluster = Simulation(nodes: nodes, seed: seed) {
      switch workload {
      case "broadcast": Broadcast(.init(topology: topology == nil ? .relay : .given))
      case "g-set": GSet()
      case "counter": Counter(.init(growsOnly: true))
      default: TxnRegister()
      }
    }
    if let topology {
      for node in cluster.nodes { try cluster.request(node, "topology", ["topology": .object(topology)]) }
    }
    cluster.advance(by: .seconds(3))
    try update(on: 0)
    cluster.advance(by: .seconds(15))
  }

  func update(on node: Int) throws {
    updates += 1
    let (name, value) = (cluster.nodes[node], JSONValue(updates))
    switch workload {
    case "broadcast": try cluster.request(name, "broadcast", ["message": value])
    case "g-set": try cluster.request(name, "add", ["element": value])
    case "counter": try cluster.request(name, "add", ["delta": 1])
    default: try cluster.request(name, "txn", ["txn": [["w", value, 1]]])
    }
  }

  /// The nodes among these that lack an update.
  func lacking(_ nodes: some Sequence<Int>) throws -> [Int] {
    try nodes.filter { try count(on: $0) != updates }
  }

  private func count(on node: Int) throws -> Int {
    let name = cluster.nodes[node]
    let reads = JSONValue.array((1...updates).map { ["r", JSONValue($0), nil] })
    let reply =
      try workload == "txn" ? cluster.request(name, "txn", ["txn": reads]) : cluster.request(name, "read")
    switch reply["messages"] ?? reply["value"] ?? reply["txn"] {
    case .integer(let sum)?: return sum
    case .array(let values)?: return values.count { workload != "txn" || $0[2] == 1 }
    default: return -1
    }
  }

  /// Waits for the time within which an update must spread: 2.5 s with a window of 200 ms, and a second for each extra hop.
  func wait(extraHops: Int = 0) {
    cluster.advance(by: .milliseconds(2100) + window * 2 + .seconds(extraHops))
  }
}

/// Gossip under faults that never heal.
@Suite(.threaded) struct LastingFaultTests {
  static let workloads = ["broadcast", "g-set", "counter", "txn"]

  @Test(arguments: workloads, [0, 1, 2])
  func anUpdateGoesAroundALinkThatBrokeWhileTheClusterWasIdle(workload: String, writer: Int) throws {
    for (from, to) in [(0, 2), (2, 0), (-1, -1)] {
      let scene = try GossipScene(workload, nodes: 3)
      if from < 0 { scene.cluster.cut(0, 2) } else { scene.cluster.drop(from: from, to: to) }
      for _ in 0..<3 {
        try scene.update(on: writer)
        scene.wait(extraHops: 1)
        try expectEqual(scene.lacking(0..<3), [], "cut from \(from) to \(to)")
      }
    }
  }

  @Test(arguments: workloads.prefix(1)) func theChildrenOfADeadRelayGetUpdates(workload: String) throws {
    let scene = try GossipScene(workload, nodes: 70)
    scene.cluster.kill(1)
    try scene.update(on: 2)
    scene.wait(extraHops: 1)
    try expectEqual(scene.lacking([0] + Array(2..<70)), [])
  }

  @Test func theNodesBehindADeadNodeOfAGivenLineGetUpdates() throws {
    let line = JSONObject(
      (0..<9).map { ("n\($0)", .array([$0 - 1, $0 + 1].filter((0..<9).contains).map { .string("n\($0)") })) })
    let scene = try GossipScene("broadcast", nodes: 9, topology: line)
    scene.cluster.kill(6)
    try scene.update(on: 0)
    scene.wait(extraHops: 1)
    try expectEqual(scene.lacking([0, 1, 2, 3, 4, 5, 7, 8]), [])
  }

  @Test(arguments: workloads, [true, false])
  func whatALostRootHasSentToSomeChildrenReachesAll(workload: String, isKilled: Bool) throws {
    let scene = try GossipScene(workload, nodes: 5)
    for child in [3, 4] { scene.cluster.drop(from: 0, to: child) }
    try scene.update(on: 0)
    scene.cluster.advance(by: .milliseconds(110))
    if isKilled { scene.cluster.kill(0) } else { scene.cluster.partition([[0]]) }
    scene.wait()
    try expectEqual(scene.lacking(1..<5), [])
    scene.cluster.advance(by: .seconds(30))
    let traffic = scene.cluster.traffic { scene.cluster.advance(by: .seconds(30)) }
    expectEqual(traffic.count { $0.source != "n0" && $0.destination != "n0" }, 0)
  }

  @Test(arguments: workloads) func aNodeThatWasAloneFindsTheOnlyLinkThatHeals(workload: String) throws {
    let scene = try GossipScene(workload, nodes: 5)
    scene.cluster.partition([[1]])
    for node in [0, 1] { try scene.update(on: node) }
    scene.cluster.advance(by: .seconds(10))
    scene.cluster.heal()
    for other in [0, 2, 3] { scene.cluster.cut(1, other) }
    scene.cluster.advance(by: .seconds(2))
    scene.wait(extraHops: 1)
    try expectEqual(scene.lacking(0..<5), [])
  }

  /// - Parameter isBefore: Whether the isolated node has an update before the heal, or the root has one after it.
  @Test(arguments: 0..<8, [true, false]) func aHealAfterAMinuteIsNoticedInTime(phase: Int, isBefore: Bool)
    throws
  {
    let scene = try GossipScene("broadcast", nodes: 5)
    scene.cluster.partition([[4]])
    try scene.update(on: isBefore ? 4 : 0)
    scene.cluster.advance(by: .seconds(60) + .milliseconds(500) * phase)
    scene.cluster.heal()
    if !isBefore { try scene.update(on: 0) }
    scene.wait(extraHops: 1)
    try expectEqual(scene.lacking(0..<5), [])
  }

  /// The running nodes are connected by a random tree of links and few others.
  @Test(arguments: UInt64(1)...3, [true, false])
  func updatesCrossAnyConnectedGraph(seed: UInt64, isBusy: Bool) throws {
    var random = SeededGenerator(seed: seed)
    let count = 3 + random.below(7)
    let scene = try GossipScene(random.pick(["broadcast", "txn"])!, nodes: count, seed: seed)
    var running = random.shuffle(Array(0..<count))
    if random.chance(0.5) { scene.cluster.kill(running.removeLast()) }
    for (place, node) in running.enumerated().dropFirst() {
      let linked = running[random.below(place)]
      for other in running[..<place] where other != linked && random.chance(0.85) {
        scene.cluster.cut(node, other)
      }
    }
    for _ in 0..<2 {
      try scene.update(on: random.pick(running)!)
      for _ in 0..<(isBusy ? 30 : 0) {
        scene.cluster.advance(by: .milliseconds(100))
        try scene.update(on: random.pick(running)!)
      }
      scene.wait(extraHops: count)
      try expectEqual(scene.lacking(running), [])
      scene.cluster.advance(by: .seconds(5))
    }
  }

  /// No link works in both directions, so nothing is guaranteed. Probes carry small updates all the same.
  @Test func smallUpdatesTravelAlongARingOfOneWayLinks() throws {
    let scene = try GossipScene("broadcast", nodes: 3)
    for node in 0..<3 { scene.cluster.drop(from: (node + 1) % 3, to: node) }
    for node in 0..<3 { try scene.update(on: node) }
    scene.cluster.advance(by: .seconds(5))
    try expectEqual(scene.lacking(0..<3), [])
  }

  /// n2 believes that n1 has the update, and only the restarted n1 can correct that.
  @Test func nodesThatRestartTogetherFindTheOnlyNodeThatRemembers() throws {
    let scene = try GossipScene("broadcast", nodes: 3)
    scene.cluster.cut(0, 2)
    for node in [0, 1] { scene.cluster.restart(node) }
    scene.cluster.advance(by: .seconds(3))
    try expectEqual(scene.lacking(0..<3), [])
  }

  @Test(arguments: [5], [0, 3]) func eachNodeSendsADeadNodeAtMostASmallMessagePerSecond(
    nodes: Int, victim: Int
  ) throws {
    let scene = try GossipScene("broadcast", nodes: nodes)
    scene.cluster.kill(victim)
    func keepBusy(seconds: Int) throws {
      for step in 0..<seconds * 20 {
        try scene.update(on: 1 + step % 2)
        scene.cluster.advance(by: .milliseconds(50))
      }
    }
    try keepBusy(seconds: 40)
    let probes = try scene.cluster.traffic { try keepBusy(seconds: 30) }.filter {
      $0.destination == "n\(victim)"
    }
    expectContains((1...30 * nodes), probes.count)
    expectEach(probes) { $0.line.count < 2500 }
  }

  @Test(arguments: workloads) func aClusterIsSilentAgainAfterItsFaultsHaveHealed(workload: String) throws {
    let scene = try GossipScene(workload, nodes: 7)
    scene.cluster.partition([[0, 3, 4]])
    for node in [1, 4] { try scene.update(on: node) }
    scene.cluster.advance(by: .seconds(30))
    scene.cluster.heal()
    scene.cluster.advance(by: .seconds(20))
    expectEqual(scene.cluster.traffic { scene.cluster.advance(by: .seconds(60)) }.count, 0)
    try expectEqual(scene.lacking(0..<7), [])
  }
}
