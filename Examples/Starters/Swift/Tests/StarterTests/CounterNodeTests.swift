import EddySimulationTesting
import Testing

@testable import Starter

@Test func additionsOnTwoNodesAddUp() throws {
  let cluster = Simulation(nodes: 3, seed: 1) { CounterNode() }
  try cluster.drawingFailures("g-counter", in: "diagrams") {
    try cluster.request("n0", "add", ["delta": 2])
    try cluster.request("n1", "add", ["delta": 3])
    cluster.advance(by: .seconds(5))
    let read = try cluster.request("n2", "read")
    #expect(read["value"] == 5)
  }
}
