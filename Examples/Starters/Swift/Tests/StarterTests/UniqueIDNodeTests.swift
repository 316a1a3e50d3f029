import EddySimulationTesting
import Testing

@testable import Starter

@Test func idsDifferDuringAPartition() throws {
  let cluster = Simulation(nodes: 2, seed: 1) { UniqueIDNode() }
  try cluster.drawingFailures("unique-ids", in: "diagrams") {
    cluster.partition([[0]])
    var ids: Set<JSONValue?> = []
    for node in ["n0", "n0", "n1", "n1"] {
      let reply = try cluster.request(node, "generate")
      ids.insert(reply["id"])
    }
    #expect(ids.count == 4)
  }
}
