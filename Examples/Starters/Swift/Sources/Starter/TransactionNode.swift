import Eddy

/// Challenges 6a to 6c: transactions that stay available during a partition.
final class TransactionNode: AsyncHandler {
  struct Txn: Codable { var txn: [[JSONValue]] }
  struct TxnOK: Codable { var txn: [[JSONValue]] }

  /// Runs the operations `["w", key, value]` and `["r", key, null]`, and returns them with the values read.
  func txn(_ request: Txn, on node: Node) async throws -> TxnOK {
    throw RPCError.notSupported("txn is not implemented")
  }

  func handle(_ request: Message, on node: Node) async throws {
    switch request.type {
    case "txn":
      let reply = try await txn(request.decode(Txn.self), on: node)
      try node.reply(to: request, type: "txn_ok", reply)
    default:
      throw RPCError.notSupported(type: request.type)
    }
  }
}
