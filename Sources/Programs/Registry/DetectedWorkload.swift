package import EddyNode

/// A node without a workload argument. It runs the workload of the first request or peer message that identifies one.
package final class DetectedWorkload: Handler {
  private var chosen: (name: String, handler: any Handler)?

  package init() {}

  package func receive(_ message: Message, on node: Node) throws(RPCError) {
    if chosen == nil { try choose(for: message, on: node) }
    guard let (name, handler) = chosen else { return }
    if let others = Self.lookalikes[name], let other = Self.workload(of: message), others.contains(other) {
      return giveUp(message, belongsTo: other, on: node)
    }
    try handler.receive(message, on: node)
  }

  package func stop(on node: Node) { chosen?.handler.stop(on: node) }

  package func isReadyToExit(on node: Node) -> Bool { chosen?.handler.isReadyToExit(on: node) ?? true }

  private func choose(for message: Message, on node: Node) throws(RPCError) {
    // In Fly.io's challenges, a broadcast node gets `topology` first, but not again after a restart.
    let isCounterRead = message.type == "read" && !node.isRestart
    guard let name = Self.workload(of: message) ?? (isCounterRead ? Self.counter : nil) else {
      // A peer sends its gossip again, with the name of the workload.
      guard message.type != "gossip" else { return }
      throw RPCError(
        code: message.type == "read" ? RPCError.Code.temporarilyUnavailable : RPCError.Code.notSupported,
        text: "cannot tell the workload from \"\(message.type)\". Add '-- WORKLOAD' to the command")
    }
    guard !Self.ambiguous.contains(name),
      let handler = (try? HandlerRegistry.flags(name, arguments: []))?.makeHandler()
    else { return giveUp(message, belongsTo: name, on: node) }
    chosen = (name, handler)
    node.log(.info, "detected the workload", ["workload": name])
    handler.start(on: node)
  }

  /// Stops the node, because it or its peers may already have given wrong answers.
  private func giveUp(_ message: Message, belongsTo name: String, on node: Node) {
    let reason = "cannot detect the workload \(name) reliably. Add '-- \(name)' to the command"
    node.reply(to: message, error: RPCError(code: RPCError.Code.notSupported, text: reason))
    node.stopTakingPart(reason)
  }
}

// MARK: - Messages

extension DetectedWorkload {
  /// It serves g-counter too.
  private static let counter = "pn-counter"
  /// For a workload that a read can select: the other workloads with such reads.
  private static let lookalikes = [counter: ["broadcast", "g-set"], "txn-rw-register": ["txn-list-append"]]
  /// Those that can begin with a read, so that some nodes would guess wrong.
  private static let ambiguous = ["g-set", "txn-list-append"]

  private static func workload(of message: Message) -> String? {
    switch message.type {
    case "echo": "echo"
    case "generate": "unique-ids"
    case "topology", "broadcast": "broadcast"
    case "add": message.contains("element") ? "g-set" : counter
    case "send", "poll", "commit_offsets", "list_committed_offsets", "append", "segment", "ping", "pong":
      "kafka"
    case "txn": hasAppend(message) ? "txn-list-append" : "txn-rw-register"
    case "read": message.contains("key") ? "lin-kv" : nil
    case "write", "cas", "request_vote", "append_entries", "report": "lin-kv"
    case "gossip": try? message.optionalString("workload")
    default: nil
    }
  }

  private static func hasAppend(_ request: Message) -> Bool {
    (try? request.value("txn", as: [[RawJSON]].self))?.contains { $0.first == RawJSON(string: "append") }
      ?? false
  }
}
