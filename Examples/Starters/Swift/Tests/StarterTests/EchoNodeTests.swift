import EddySimulationTesting
import Testing

@testable import Starter

@Test func anEchoComesBack() throws {
  let cluster = Simulation(nodes: 1, seed: 1) { EchoNode() }
  try cluster.drawingFailures("echo", in: "diagrams") {
    let reply = try cluster.request("n0", "echo", ["echo": "hello"])
    #expect(reply["echo"] == "hello")
  }
}
