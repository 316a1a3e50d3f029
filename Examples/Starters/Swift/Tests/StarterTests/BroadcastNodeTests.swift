import EddySimulationTesting
import Testing

@testable import Starter

@Test func aBroadcastValueIsRead() throws {
  // In challenge 3a, only n0 has the value. From 3b on, read from n1.
  let reader = "n1"
  let cluster = Simulation(nodes: 2, seed: 1) { BroadcastNode() }
  try cluster.drawingFailures("broadcast", in: "diagrams") {
    let topology: JSONValue = ["n0": ["n1"], "n1": ["n0"]]
    for node in ["n0", "n1"] { try cluster.request(node, "topology", ["topology": topology]) }
    try cluster.request("n0", "broadcast", ["message": 42])
    cluster.advance(by: .seconds(5))
    let read = try cluster.request(reader, "read")
    #expect(read["messages"] == [42])
  }
}
