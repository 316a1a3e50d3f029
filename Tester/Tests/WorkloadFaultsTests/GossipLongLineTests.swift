import EddyNetwork
import EddyNode
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

@testable import WorkloadsTests

/// Workloads that gossip, with backlogs and values that do not fit into a line.
@Suite(.threaded) struct GossipLongLineTests {
  /// A workload that keeps values.
  enum Keeper: CaseIterable, Sendable {
    case broadcast, direct, replicated, set, registers

    func makeHandler() -> any Handler {
      switch self {
      case .broadcast: Broadcast()
      case .direct: Broadcast(.init(isDirect: true))
      case .replicated: Broadcast(.init(acknowledgement: .replicated))
      case .set: GSet()
      case .registers: TxnRegister()
      }
    }

    func write(_ value: JSONValue, as number: Int) -> (type: String, fields: JSONObject) {
      switch self {
      case .set: ("add", ["element": value])
      case .registers: ("txn", ["txn": [["w", JSONValue(number), value]]])
      default: ("broadcast", ["message": value])
      }
    }

    /// The values of a node, if those written have numbers below `count`.
    func values(at node: String, of cluster: Simulation, count: Int) throws -> Set<JSONValue> {
      guard self == .registers else {
        return Set(try cluster.request(node, "read")[self == .set ? "value" : "messages"]?.listed ?? [])
      }
      let replies = try stride(from: 0, to: count, by: 50).flatMap { first in
        let reads: [JSONValue] = (first..<min(first + 50, count)).map { ["r", JSONValue($0), .null] }
        return try cluster.request(node, "txn", ["txn": .array(reads)])["txn"]?.listed ?? []
      }
      return Set(replies.map { $0.listed[2] }).subtracting([.null])
    }
  }

  enum Absence: CaseIterable, Sendable { case childRestarted, rootRestarted, childCutOff, rootCutOff }

  private static let line = 2048

  private func cluster(_ keeper: Keeper, nodes: Int = 3, latency: Double = 20) -> Simulation {
    let cluster = Simulation(
      nodes: nodes, seed: 1, latency: Latency(mean: latency), maximumLineLength: Self.line,
      handler: keeper.makeHandler)
    cluster.advance(by: .seconds(3))
    return cluster
  }

  private func post(_ values: [JSONValue], to node: String, of cluster: Simulation, _ keeper: Keeper) {
    for (number, value) in values.enumerated() {
      let (type, fields) = keeper.write(value, as: number)
      cluster.post(node, type, fields)
    }
  }

  @Test(arguments: Keeper.allCases.prefix(1), Absence.allCases)
  func aNodeThatWasAwayCatchesUp(keeper: Keeper, absence: Absence) throws {
    let cluster = cluster(keeper)
    let away = [.childRestarted, .childCutOff].contains(absence) ? 2 : 0
    let isKilled = [.childRestarted, .rootRestarted].contains(absence)
    if isKilled { cluster.kill(away) } else { cluster.partition([[away]]) }
    let values = (0..<20).map { longValue($0, length: 1500) } + (20..<600).map { JSONValue($0) }
    post(values, to: "n1", of: cluster, keeper)
    cluster.advance(by: .seconds(5))
    if isKilled { cluster.restart(away) } else { cluster.heal() }
    cluster.advance(by: .seconds(5))
    for node in cluster.nodes {
      try expectEqual(keeper.values(at: node, of: cluster, count: 600).symmetricDifference(values).count, 0)
    }
    expectEqual(cluster.droppedLines, 0)
    let sent = cluster.journal.messageCount
    cluster.advance(by: .seconds(90))
    expectEqual(cluster.journal.messageCount, sent, "the cluster falls silent")
  }

  /// Four peers have the backlog. With losses, hardly any attempt brings all parts of a slice.
  @Test(arguments: [300], [0, 0.2])
  func aBacklogArrivesInParts(count: Int, loss: Double) throws {
    let cluster = cluster(.broadcast, nodes: 5)
    cluster.partition([[4]])
    post((0..<count).map { longValue($0, length: 1000) }, to: "n1", of: cluster, .broadcast)
    cluster.advance(by: .seconds(5))
    let before = cluster.bytes(to: "n4")
    cluster.heal()
    cluster.loss = loss
    cluster.advance(by: .seconds(loss > 0 ? 15 : 3))
    try expectEqual(Keeper.broadcast.values(at: "n4", of: cluster, count: count).count, count)
    if loss == 0 { expectLess(cluster.bytes(to: "n4") - before, count * 2000) }
  }

  @Test func aNodeThatIsDownCostsSmallProbes() throws {
    let cluster = Simulation(nodes: 3, seed: 1) { Broadcast() }
    cluster.kill(2)
    post((0..<4).map { longValue($0, length: 20_000) }, to: "n0", of: cluster, .broadcast)
    cluster.advance(by: .seconds(3))
    let before = cluster.bytes(to: "n2")
    cluster.advance(by: .seconds(10))
    expectLess(cluster.bytes(to: "n2") - before, 20_000)
  }

  @Test(arguments: Keeper.allCases)
  func aValueIsRefusedWithTheLimitOrSpreads(keeper: Keeper) throws {
    let cluster = cluster(keeper)
    let (type, fields) = keeper.write(longValue(0, length: Self.line - 100), as: 0)
    let limit = try cluster.limit(refusing: type, fields)
    expectGreater(limit, Self.line - 400)
    var accepted: Set<JSONValue> = []
    for (number, length) in ((limit - 40)...(limit + 1)).enumerated() {
      let value = longValue(number, length: length)
      let (type, fields) = keeper.write(value, as: number)
      if (try? cluster.request("n1", type, fields)) != nil { accepted.insert(value) }
    }
    // The entry of a transaction has its stamp and its keys too.
    #expect(
      keeper == .registers ? (1..<41).contains(accepted.count) : accepted.count == 41, "\(accepted.count)")
    cluster.advance(by: .seconds(3))
    for node in cluster.nodes {
      try expectEqual(keeper.values(at: node, of: cluster, count: 50).symmetricDifference(accepted).count, 0)
    }
    expectEqual(cluster.droppedLines, 0)
  }

  /// Each start of a node that is given a value leaves an origin, which every complete message names.
  @Test func moreOriginsThanALineCanNameSpread() throws {
    let cluster = Simulation(nodes: 3, seed: 1, latency: Latency(mean: 1), maximumLineLength: 512) { GSet() }
    cluster.partition([[2]])
    for number in 0..<60 {
      cluster.restart(1)
      try cluster.request("n1", "add", ["element": JSONValue(number)])
      cluster.advance(by: .milliseconds(200))
    }
    cluster.heal()
    cluster.advance(by: .seconds(5))
    for node in cluster.nodes {
      try expectEqual(Keeper.set.values(at: node, of: cluster, count: 60).count, 60)
    }
    expectEqual(cluster.droppedLines, 0)
  }

  @Test func countersOfMoreNodesThanALineCanNameAgree() throws {
    let cluster = Simulation(nodes: 30, seed: 1, latency: Latency(mean: 10), maximumLineLength: 512) {
      Counter(.init(growsOnly: false))
    }
    for node in cluster.nodes { try cluster.request(node, "add", ["delta": -1_000_000_000_000]) }
    cluster.advance(by: .seconds(5))
    cluster.restart(7)
    cluster.advance(by: .seconds(10))
    for node in cluster.nodes { try expectEqual(cluster.request(node, "read")["value"], -30_000_000_000_000) }
    expectEqual(cluster.droppedLines, 0)
  }

  /// n0 has overwritten what n1 still holds, and dies while n2 fetches. If n2 counted the overwritten transactions without
  /// those that replace them, it would never get them from n1.
  @Test(arguments: 1...4) func aBacklogThatArrivesInPartHidesNoWrite(seed: UInt64) throws {
    let cluster = Simulation(nodes: 3, seed: seed, latency: Latency(mean: 20), maximumLineLength: Self.line) {
      TxnRegister()
    }
    cluster.partition([[2]])
    for generation in 0..<2 {
      post((0..<20).map { longValue(100 * generation + $0, length: 900) }, to: "n0", of: cluster, .registers)
      cluster.advance(by: .seconds(3))
      cluster.partition([[0], [1], [2]])
    }
    cluster.partition([[1]])
    let known = cluster.messages(ofType: "gossip").count
    let isFetching = cluster.advance(
      until: {
        cluster.messages(ofType: "gossip").dropFirst(known).contains {
          $0.contains("part")
        }
      },
      limit: .seconds(3))
    try require(isFetching)
    cluster.loss = 0.2
    cluster.advance(by: .milliseconds(50))
    cluster.kill(0)
    cluster.loss = 0
    cluster.heal()
    cluster.advance(by: .seconds(10))
    let values = try ["n1", "n2"].map { try Keeper.registers.values(at: $0, of: cluster, count: 20) }
    expectEqual(values[0].count, 20)
    expectEqual(values[0].symmetricDifference(values[1]).count, 0)
  }

  @Test(
    arguments: [
      ["part": [1, 5, 2], "data": ""],
      ["part": [1, 0, 1_000_000_000_000], "data": "e30="],
      ["part": [1, 0, 0], "data": ""], ["part": [1, 0, 1], "data": "e30="],
      ["part": [1, 0, 9], "data": "?"],
    ] as [JSONObject])
  func malformedPartsDoNoHarm(fields: JSONObject) throws {
    let node = ScriptedNode(Broadcast())
    let peer = ScriptedPeer("n1")
    node.receive("broadcast", ["message": 1])
    peer.say(["has": [1, 7, 100]], to: node)
    peer.say(fields, to: node)
    node.advance(by: .seconds(1))
    peer.say(["has": [1, 7, 100]], to: node)
    node.receive("read")
    try expectEqual(node.take("read_ok")?.value("messages"), [1])
  }

  @Test func anEchoIsRefusedIfItsReplyWouldNotFit() throws {
    let cluster = Simulation(nodes: 2, seed: 1, maximumLineLength: Self.line) { Echo() }
    let envelope = #"{"src":"n1","dest":"c0","body":{"type":"echo_ok","in_reply_to":3,"echo":}}"#.utf8.count
    let longest = longValue(0, length: Self.line - envelope)
    try expectEqual(cluster.request("n1", "echo", ["echo": longest])["echo"], longest)
    try expectEqual(
      cluster.limit(refusing: "echo", ["echo": longValue(0, length: Self.line - envelope + 1)]), Self.line)
    #expect(throws: RPCError.timeout()) {
      try cluster.request("n1", "echo", ["echo": longValue(0, length: Self.line)])
    }
    expectEqual(cluster.droppedLines, 1)
  }
}
