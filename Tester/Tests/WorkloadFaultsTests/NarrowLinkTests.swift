import EddyNetwork
import EddyNode
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

@testable import WorkloadsTests

extension Simulation {
  fileprivate func write(_ value: JSONValue, to key: JSONValue, at node: Int) {
    post(nodes[node], "txn", ["txn": [["w", key, value]]])
  }

  fileprivate func read(_ key: JSONValue, at node: Int) throws -> JSONValue {
    try require(request(nodes[node], "txn", ["txn": [["r", key, nil]]])["txn"]?[0]?[2])
  }

  /// The time until a node has a value for the key.
  fileprivate func wait(for key: JSONValue, at node: Int) throws -> Duration {
    let start = now
    while try read(key, at: node) == .null, now - start < .seconds(60) { advance(by: .milliseconds(100)) }
    return now - start
  }
}

/// Backlogs of txn-rw-register, the workload whose entries are long and supersede each other.
@Suite(.threaded) struct NarrowLinkTests {
  struct Backlog: Sendable {
    static let bytes = 400_000
    var nodes = 3
    var receiver = 2
    var isRestarted = true
    var kilobits = 1000
    var valueLength = 10_000
    var latency = Latency(mean: 5)
    var line: Int?
    /// Whether another node has overwritten an early write.
    var hasOverwrite = false

    var lastKey: JSONValue { JSONValue(Self.bytes / valueLength - 1) }

    /// A cluster in which the receiver has just returned, and lacks what n1 has written.
    func begin() -> Simulation {
      let cluster = Simulation(nodes: nodes, seed: 1, latency: latency, maximumLineLength: line) {
        TxnRegister()
      }
      cluster.advance(by: .seconds(3))
      if isRestarted { cluster.kill(receiver) } else { cluster.partition([[receiver]]) }
      for key in 0..<Self.bytes / valueLength {
        cluster.write(longValue(key, length: valueLength), to: JSONValue(key), at: 1)
      }
      cluster.advance(by: .seconds(5))
      if hasOverwrite { cluster.write(1, to: 0, at: 2 - receiver) }
      cluster.advance(by: .seconds(5))
      cluster.limitBandwidth(to: kilobits * 1000)
      if isRestarted { cluster.restart(receiver) } else { cluster.heal() }
      return cluster
    }
  }

  @Test(arguments: [Backlog(), Backlog(nodes: 5, receiver: 0, hasOverwrite: true)])
  func `a backlog arrives, and then the cluster is silent`(backlog: Backlog) throws {
    let cluster = backlog.begin()
    let transmission = Duration.milliseconds(Backlog.bytes * 8 / backlog.kilobits)
    let time = try cluster.wait(for: backlog.lastKey, at: backlog.receiver)
    expectLess(time, transmission * 2 + .seconds(3) + .milliseconds(backlog.latency.mean * 20))
    cluster.advance(by: transmission + .seconds(10))
    expectEqual(cluster.traffic { cluster.advance(by: .seconds(10)) }.count, 0)
  }

  @Test(arguments: [false, true]) func `another peer takes over from a sender that dies`(hasOverwrite: Bool)
    throws
  {
    let backlog = Backlog(nodes: 4, receiver: 0, hasOverwrite: hasOverwrite)
    let cluster = backlog.begin()
    let traffic = cluster.traffic { cluster.advance(by: .seconds(2)) }
    let sender = try require(traffic.last { $0.line.count > 4000 }).source
    cluster.kill(try require(cluster.nodes.firstIndex(of: sender)))
    try expectLess(cluster.wait(for: backlog.lastKey, at: 0), .seconds(8))
  }

  @Test func `a hub takes the backlogs of all nodes side by side`() throws {
    let cluster = Simulation(nodes: 6, seed: 1, maximumLineLength: 4096) { TxnRegister() }
    cluster.advance(by: .seconds(4))
    for step in 0..<12 {
      for writer in 1..<6 {
        for key in 0..<6 {
          cluster.write(longValue(0, length: 3000), to: .string("\(writer)/\(key)"), at: writer)
        }
        cluster.write(1, to: JSONValue(100 * writer + step), at: writer)
        if step >= 6 { try expectEqual(cluster.read(JSONValue(100 * writer + step - 6), at: 0), 1) }
      }
      cluster.advance(by: .milliseconds(200))
    }
  }

  @Test func `keys that are overwritten faster than the link carries them still arrive`() throws {
    let cluster = Simulation(nodes: 2, seed: 1, latency: Latency(mean: 5)) { TxnRegister() }
    cluster.advance(by: .seconds(3))
    cluster.limitBandwidth(to: 200_000)
    var seen: Set<JSONValue> = []
    for step in 0..<400 {
      cluster.write(longValue(step, length: 3000), to: JSONValue(step % 16), at: 0)
      cluster.advance(by: .milliseconds(50))
      if step > 100, step % 10 == 0 { seen.insert(try cluster.read(0, at: 1)) }
    }
    expectAtLeast(seen.count, 3)
  }

  @Test func `a stop does not send what the peers have`() throws {
    let cluster = Backlog().begin()
    cluster.advance(by: .seconds(10))
    cluster.write(1, to: "last", at: 1)
    let traffic = cluster.traffic { cluster.stop(1) }
    expectEach(traffic) { $0.line.count < 1000 }
    try expectEqual(cluster.read("last", at: 0), 1)
  }
}
