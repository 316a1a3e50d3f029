import EddyHistory
import EddyNetwork
import EddyNode
import EddySimulatedRuns
import EddyTiming
import EddyWire
import EddyWorkloads
import TesterSupport
import Testing

@testable import WorkloadsTests

/// An entry that takes long to cross a link. Its sender is not silent meanwhile, unless it has failed.
@Suite(.threaded) struct LongEntryTests {
  /// n2 has just restarted, and lacks long values and then a short one. All other nodes have them.
  func begin(
    length: Int, count: Int = 1, nodes: Int = 3, kilobits: Int, latency: Double = 5
  ) -> Simulation {
    let cluster = Simulation(nodes: nodes, seed: 1, latency: Latency(mean: latency)) { TxnRegister() }
    cluster.advance(by: .seconds(3))
    cluster.kill(2)
    for key in 0..<count {
      cluster.post("n0", "txn", ["txn": [["w", JSONValue(key), longValue(0, length: length)]]])
    }
    cluster.post("n0", "txn", ["txn": [["w", "short", 1]]])
    cluster.advance(by: .seconds(5))
    cluster.limitBandwidth(to: kilobits * 1000)
    cluster.restart(2)
    return cluster
  }

  /// The time until n2 has the short value.
  func wait(_ cluster: Simulation) throws -> Duration {
    let start = cluster.now
    while try cluster.request("n2", "txn", ["txn": [["r", "short", nil]]])["txn"]?[0]?[2] == .null,
      cluster.now - start < .seconds(120)
    {
      cluster.advance(by: .milliseconds(50))
    }
    return cluster.now - start
  }

  /// The manual's bound: a second, a window and two round trips, for the next sender's offer and its answer.
  func takeover(at latency: Double) -> Duration { .milliseconds(1250 + 4 * latency) }

  /// Runs until the hub's offer has arrived, and nothing after it.
  func awaitOffer(_ cluster: Simulation) {
    while !cluster.traffic(during: { cluster.advance(by: .milliseconds(1)) }).contains(where: {
      $0.source == "n2" && $0.destination == "n0" && String(decoding: $0.line, as: UTF8.self).contains("echo")
    }) {}
  }

  @Test(arguments: [(100_000, 5.0), (400_000, 5), (100_000, 100)])
  func `a dead sender is replaced within a second, a window and two round trips`(length: Int, latency: Double)
    throws
  {
    let cluster = begin(length: length, kilobits: 1_000_000, latency: latency)
    awaitOffer(cluster)
    cluster.kill(0)
    try expectAtMost(wait(cluster), takeover(at: latency))
  }

  @Test(arguments: [5.0, 100])
  func `a sender that no longer hears the receiver is replaced as quickly`(latency: Double) {
    let cluster = begin(length: 100_000, kilobits: 1_000_000, latency: latency)
    awaitOffer(cluster)
    cluster.drop(from: 2, to: 0)
    let traffic = cluster.traffic { cluster.advance(by: takeover(at: latency)) }
    expectAny(traffic) { $0.source == "n1" && $0.line.count > 4000 }
  }

  /// The link from one node to the hub loses long lines.
  private final class BehindSmallLink: Handler {
    private let register = TxnRegister()
    private let sender: String

    init(from sender: String) { self.sender = sender }

    func start(on node: Node) { register.start(on: node) }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      if message.source == sender, message.destination == "n0", message.lineLength > 1400 { return }
      try register.receive(message, on: node)
    }
  }

  @Test(arguments: ["n1", "n2"])
  func `a sender whose entries never arrive is replaced although it echoes`(sender: String) throws {
    let cluster = Simulation(nodes: 3, seed: 1, latency: Latency(mean: 5)) { BehindSmallLink(from: sender) }
    cluster.advance(by: .seconds(3))
    cluster.kill(0)
    for key in 0..<200 {
      cluster.post("n1", "txn", ["txn": [["w", JSONValue(key), longValue(0, length: 500)]]])
    }
    cluster.post("n1", "txn", ["txn": [["w", "short", 1]]])
    cluster.advance(by: .seconds(5))
    cluster.restart(0)
    cluster.advance(by: .seconds(6))
    try expectEqual(cluster.request("n0", "txn", ["txn": [["r", "short", nil]]])["txn"]?[0]?[2], 1)
  }

  /// - Parameter time: The milliseconds from the restart to the partition.
  @Test(arguments: [(5, 100.0, 1500), (7, 5, 1000)])
  func `several senders that are cut off at once are replaced as quickly`(
    nodes: Int, latency: Double, time: Int
  ) throws {
    let cluster = begin(length: 200_000, nodes: nodes, kilobits: 400, latency: latency)
    cluster.advance(by: .milliseconds(time))
    cluster.partition([[2, nodes - 1]])
    let start = cluster.now
    let traffic = cluster.traffic { cluster.advance(by: .seconds(4)) }
    let first = try require(traffic.first { $0.source == cluster.nodes.last && $0.line.count > 4000 })
    expectAtMost(first.sent - start, takeover(at: latency))
  }

  /// The first value has made the link's round trips seconds long.
  @Test func `a sender that dies during a later value is replaced as quickly`() throws {
    let cluster = begin(length: 100_000, count: 2, kilobits: 400)
    cluster.advance(by: .seconds(4))
    cluster.partition([[0]])
    let traffic = cluster.traffic { cluster.advance(by: .milliseconds(1250)) }
    expectAny(traffic) { $0.source == "n1" && $0.line.count > 4000 }
  }

  @Test(arguments: [(64, 1), (64, 5), (64, 25), (100, 12), (1000, 1)])
  func `a live sender on a narrow link finishes alone`(kilobits: Int, count: Int) throws {
    let length = 100_000
    let cluster = begin(length: length / count, count: count, nodes: 5, kilobits: kilobits)
    let traffic = try cluster.traffic {
      try expectLess(wait(cluster), .milliseconds(length * 8 / kilobits) * 2 + .seconds(1))
      cluster.advance(by: .seconds(10))
    }
    expectAtMost(traffic.reduce(0) { $0 + ($1.destination == "n2" ? $1.line.count : 0) }, length * 5 / 2)
    expectNone(cluster.log.filter { $0.time > .zero + .seconds(8) }) { $0.text.contains("is silent") }
  }

  /// Hardly any attempt brings all of its parts.
  @Test func `it arrives although many messages are lost`() throws {
    let cluster = begin(length: 200_000, kilobits: 1_000_000)
    cluster.loss = 0.3
    try expectLess(wait(cluster), .seconds(20))
  }
}
