import EddyNode
import EddySimulation
import EddyWorkloads
import Expectations
import TestThreads
import Testing

@Suite(.threaded) struct KafkaStopTests {
  @Test func `offsets survive when all inputs end together`() throws {
    let kafka: Subject = "kafka"
    let cluster = try kafka.cluster(wrap: WithoutInput.init)
    for node in 0..<3 { try kafka.add(node, at: node, cluster) }
    for node in 0..<3 {
      try cluster.request("n\(node)", "commit_offsets", ["offsets": .object(["\(node)": 0])])
    }
    (0..<3).forEach(cluster.stop)
    cluster.advance(by: .seconds(1))
    cluster.restart(1)
    try expectEqual(
      cluster.request("n1", "list_committed_offsets", ["keys": ["0", "1", "2"]])["offsets"],
      [
        "0": 0, "1": 0, "2": 0,
      ])
  }

  @Test func `a stop during recovery does not overwrite the offsets of the previous stop`() {
    let node = ScriptedNode(Kafka(), place: 1)
    node.receive("append", ["batch": [0, 1, 0], "commits": ["b": 0]], from: "n0")
    expectNil(node.take("error"))
    node.stop()
    expectNil(node.take("write"))
  }

  @Test(arguments: [(1, 0), (3, 0), (3, 1)], [true, false])
  func `committed offsets survive a stop`(place: (nodes: Int, node: Int), hasInput: Bool) throws {
    let kafka: Subject = "kafka"
    let name = "n\(place.node)"
    for isWriting in [false, true] {
      let cluster = try kafka.cluster(nodes: place.nodes) { hasInput ? $0 : WithoutInput($0) }
      try kafka.add(0, at: place.node, cluster)
      if isWriting { cluster.post(name, "send", ["key": "other", "msg": 1]) }
      try cluster.request(name, "commit_offsets", ["offsets": ["0": 0]])
      cluster.stop(place.node)
      cluster.advance(by: .seconds(1))
      (0..<place.nodes).forEach(cluster.restart)
      try expectEqual(cluster.request("n0", "list_committed_offsets", ["keys": ["0"]])["offsets"], ["0": 0])
    }
  }
}
