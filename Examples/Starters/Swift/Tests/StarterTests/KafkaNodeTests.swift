import EddySimulationTesting
import Testing

@testable import Starter

@Test func aMessageIsPolledAndCommitted() throws {
  let cluster = Simulation(nodes: 1, seed: 1) { KafkaNode() }
  try cluster.drawingFailures("kafka", in: "diagrams") {
    let sent = try cluster.request("n0", "send", ["key": "a", "msg": 42]).decode(KafkaNode.SendOK.self)
    let offsets: JSONValue = ["a": .integer(sent.offset)]
    let poll = try cluster.request("n0", "poll", ["offsets": offsets]).decode(KafkaNode.PollOK.self)
    #expect(poll.msgs["a"] == [[sent.offset, 42]])
    try cluster.request("n0", "commit_offsets", ["offsets": offsets])
    let committed = try cluster.request("n0", "list_committed_offsets", ["keys": ["a"]])
    #expect(committed["offsets"] == offsets)
  }
}
