import EddySimulationTesting
import Testing

@testable import Starter

@Test func aTransactionSeesAnEarlierWrite() throws {
  let cluster = Simulation(nodes: 1, seed: 1) { TransactionNode() }
  try cluster.drawingFailures("txn-rw-register", in: "diagrams") {
    try cluster.request("n0", "txn", ["txn": [["w", 1, 6]]])
    let reply = try cluster.request("n0", "txn", ["txn": [["r", 1, nil]]])
    let expected: JSONValue = [["r", 1, 6]]
    #expect(reply["txn"] == expected)
  }
}
