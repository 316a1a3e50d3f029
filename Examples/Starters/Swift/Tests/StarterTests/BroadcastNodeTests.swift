import EddySimulationTesting
import Testing

@testable import Starter

/// Passes from challenge 3b on.
@Test func aValueReachesAnotherNode() throws {
  let cluster = Simulation(nodes: 2, seed: 1) { BroadcastNode() }
  try cluster.drawingFailures("broadcast", in: "diagrams") {
    let topology: JSONValue = ["n0": ["n1"], "n1": ["n0"]]
    for node in ["n0", "n1"] { try cluster.request(node, "topology", ["topology": topology]) }
    try cluster.request("n0", "broadcast", ["message": 42])
    cluster.advance(by: .seconds(5))
    let read = try cluster.request("n1", "read")
    #expect(read["messages"] == [42])
  }
}
