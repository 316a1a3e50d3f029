public import EddyNode
public import EddyWire

/// A handler that may wait: for the replies of other nodes, for services, for time.
///
///     final class Register: AsyncHandler {
///       func handle(_ request: Message, on node: Node) async throws {
///         let newest = try await node.call("n2", type: "newest").integer("value")
///         node.reply(to: request, type: "read_ok") { $0.field("value", newest) }
///       }
///     }
///
/// Each request is handled by a task of its own, on the node's one thread. While one waits, others run: what the
/// handler knows may have changed after each `await`. Between two of them nothing else runs.
///
/// In a simulation the same seed gives the same order of all steps.
public protocol AsyncHandler: Handler {
  /// Called for every message that is neither `init` nor the reply to a call.
  ///
  /// An error that it throws becomes the reply, as with `Handler.receive(_:on:)`. An error other than an
  /// `RPCError` is sent as one of code 13, crash.
  func handle(_ request: Message, on node: Node) async throws
}

extension AsyncHandler {
  public func receive(_ request: Message, on node: Node) {
    node.task { node in
      do {
        try await self.handle(request, on: node)
      } catch {
        node.reject(request, error as? RPCError ?? .crash("\(error)"))
      }
    }
  }
}
