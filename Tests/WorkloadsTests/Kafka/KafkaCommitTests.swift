import EddyNode
import EddySimulation
import EddyTiming
import EddyWorkloads
import TestSupport
import Testing

/// A committed offset is stored before it is acknowledged.
@Suite(.threaded) struct KafkaCommitTests {
  private let kafka: Subject = "kafka"

  private func committed(at node: Int, _ cluster: Simulation) throws -> JSONValue? {
    try cluster.request("n\(node)", "list_committed_offsets", ["keys": ["0"]])["offsets"]
  }

  @Test(arguments: [(1, 0), (3, 0), (3, 1)], [true, false])
  func `an offset survives a kill of all nodes`(place: (nodes: Int, node: Int), isWriting: Bool) throws {
    let cluster = try kafka.cluster(nodes: place.nodes)
    try kafka.add(0, at: place.node, cluster)
    if isWriting { cluster.post("n\(place.node)", "send", ["key": "other", "msg": 1]) }
    try cluster.request("n\(place.node)", "commit_offsets", ["offsets": ["0": 0]])
    (0..<place.nodes).forEach(cluster.kill)
    cluster.restart(place.nodes - 1)
    try expectEqual(committed(at: place.nodes - 1, cluster), ["0": 0])
  }

  @Test func `a node stores an offset itself if the owner is gone`() throws {
    let cluster = try kafka.cluster()
    try kafka.add(0, at: 1, cluster)
    cluster.kill(0)
    try cluster.request("n1", "commit_offsets", ["offsets": ["0": 0]])
    cluster.kill(1)
    cluster.advance(by: .seconds(2))
    try expectEqual(committed(at: 2, cluster), ["0": 0])
  }

  @Test func `an offset is neither acknowledged nor listed before it is stored`() throws {
    let node = ScriptedNode(Kafka(), of: 1)
    while let read = node.take("read") { node.answer(read, error: 20) }
    node.receive("send", ["key": "a", "msg": 1])
    node.advance(by: .milliseconds(100))
    node.answer(try require(node.take("cas")), "cas_ok")
    for client in ["c1", "c2"] { node.receive("commit_offsets", ["offsets": ["a": 0]], from: client) }
    node.advance(by: .milliseconds(100))
    node.receive("list_committed_offsets", ["keys": ["a"]])
    expectEqual(node.take("list_committed_offsets_ok")?.body["offsets"], [:])
    expectNil(node.take("commit_offsets_ok"))
    node.answer(try require(node.take("cas")), "cas_ok")
    expectEqual((0..<3).map { _ in node.take("commit_offsets_ok")?.destination }, ["c1", "c2", nil])
  }
}
