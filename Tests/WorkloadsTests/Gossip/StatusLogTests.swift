import EddyNode
import EddyRecords
import EddySimulation
import EddyTiming
import TestSupport
import Testing

@Suite(.threaded) struct StatusLogTests {
  /// The events of log lines, without level, time and node.
  private func events(_ lines: [String]) -> [String] {
    lines.map { String($0.split(separator: " ", maxSplits: 4)[4]) }
  }

  @Test(arguments: Subject.gossiping) func `an outage takes one line at each end`(subject: Subject) throws {
    let cluster = try subject.cluster()
    let start = cluster.log.count
    func logged(by node: Int) -> [String] {
      events(cluster.log[start...].filter { $0.node == node }.map(\.text))
    }
    cluster.kill(2)
    try subject.add(0, at: 1, cluster)
    cluster.advance(by: .seconds(30))
    for node in [0, 1] { expectEqual(logged(by: node), ["a peer is silent peer=n2"]) }
    cluster.restart(2)
    cluster.advance(until: { !logged(by: 2).isEmpty })
    try expectEqual(subject.count(at: 2, cluster), 1)
    cluster.advance(by: .seconds(30))
    expectEqual(logged(by: 2), ["has caught up"])
    for node in [0, 1] {
      expectEqual(
        logged(by: node).filter { $0.contains("peer") },
        ["a peer is silent peer=n2", "a peer is back peer=n2"])
    }
  }

  @Test func `a dead peer is not back because the hub has restarted`() throws {
    let subject: Subject = "broadcast"
    let cluster = try subject.cluster()
    cluster.kill(2)
    try subject.add(0, at: 1, cluster)
    cluster.advance(by: .seconds(10))
    cluster.restart(0)
    cluster.advance(by: .seconds(10))
    expectEqual(
      events(cluster.log.filter { $0.node == 1 }.map(\.text)).filter { $0.hasSuffix("n2") },
      ["a peer is silent peer=n2"])
  }

  @Test(.slowInDebugBuilds) func `a node has not caught up before its hub has`() throws {
    let subject: Subject = "broadcast"
    let cluster = try subject.cluster()
    for number in 0..<4 { try subject.add(number, value: longValue(number, length: 100_000), at: 1, cluster) }
    cluster.advance(by: .seconds(5))
    cluster.limitBandwidth(to: 500_000)
    let start = cluster.log.count
    for node in [0, 2] { cluster.restart(node) }
    let hasLogged = cluster.advance(until: {
      cluster.log[start...].contains { $0.text.hasSuffix("n2 has caught up") }
    })
    expectTrue(hasLogged)
    try expectEqual(subject.count(at: 2, cluster), 4)
  }

  @Test(
    arguments: ["broadcast", "lin-kv"] as [Subject], [["n1", "n0"], ["n0", "n1", "n2"]] as [JSONValue])
  func `peers with other node_ids are rejected with one line and few messages`(
    subject: Subject, names: JSONValue
  ) throws {
    let nodes = try [1, 2].map { Node(try subject.factory()(), seed: $0) }
    for (index, list) in [["n0", "n1"], names].enumerated() {
      let body = #"{"type":"init","msg_id":1,"node_id":"n\#(index)","node_ids":\#(list)}"#
      nodes[index].receive(#"{"src":"c0","dest":"n\#(index)","body":\#(body)}"#, at: .zero)
    }
    var messages = 0
    for step in 0..<2000 {
      let (sender, receiver, now) = (
        nodes[step % 2], nodes[1 - step % 2], Instant.zero + .milliseconds(5 * step)
      )
      sender.fireTimers(at: now)
      sender.drainOutput { output in
        for line in output.split(separator: 10)
        where (try? Message(parsing: Array(line)))?.destination == receiver.id {
          receiver.receive(String(decoding: line, as: UTF8.self), at: now)
          messages += 1
        }
      }
    }
    expectLess(messages, 50)
    expectEqual(nodes.map { $0.takeLog().count { $0.contains("node_ids") } }, [1, 1])
  }
}
