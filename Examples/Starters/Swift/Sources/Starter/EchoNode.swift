import Eddy

/// Challenge 1: echo.
final class EchoNode: AsyncHandler {
  struct Echo: Codable { var echo: JSONValue }
  struct EchoOK: Codable { var echo: JSONValue }

  /// Returns what the client has sent.
  func echo(_ request: Echo, on node: Node) async throws -> EchoOK {
    EchoOK(echo: request.echo)
  }

  func handle(_ request: Message, on node: Node) async throws {
    switch request.type {
    case "echo":
      let reply = try await echo(request.decode(Echo.self), on: node)
      try node.reply(to: request, type: "echo_ok", reply)
    default:
      throw RPCError.notSupported(type: request.type)
    }
  }
}
