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

/// An entry that takes long to cross a link.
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

  @Test(arguments: [false, true]) func `another peer sends it if the hub fails`(isKilled: Bool) throws {
    let cluster = begin(length: 100_000, count: 2, kilobits: 400)
    cluster.advance(by: .seconds(1))
    if isKilled { cluster.kill(0) } else { cluster.drop(from: 2, to: 0) }
    try expectLess(wait(cluster), .seconds(15))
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

  @Test(arguments: [(64, 1), (64, 5), (64, 25), (100, 12), (1000, 1)])
  func `it crosses a narrow link`(kilobits: Int, count: Int) throws {
    let length = 100_000
    let cluster = begin(length: length / count, count: count, nodes: 5, kilobits: kilobits)
    try expectLess(wait(cluster), .milliseconds(length * 8 / kilobits) * 2 + .seconds(1))
  }

  @Test func `it arrives although many messages are lost`() throws {
    let cluster = begin(length: 200_000, kilobits: 1_000_000)
    cluster.loss = 0.3
    try expectLess(wait(cluster), .seconds(20))
  }
}
