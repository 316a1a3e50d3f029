package import EddyNode
import EddyWorkloads

/// A node whose workload neither an argument nor its run names.
///
/// It runs the workload that its data directory names, or else that of the first message that identifies one. A message that
/// fits several, such as a plain `read`, waits while the node asks its peers. If they do not know either, it gets error 11.
package final class DetectedWorkload: Handler {
  /// The number of peers that one question goes to.
  private static let fanout: Int = 4

  private var chosen: (name: String, handler: any Handler)?
  /// The messages that wait for the peers' answers; nil if no question is open.
  private var held: [Message]?
  /// The number of peers that were asked so far. Each question goes to the next ones, because the first may be down.
  private var askedCount: Int = 0

  package init() {}

  package func start(on node: Node) {
    guard let stored = node.storage?.recovered, stored != RecoveredStorage() else {
      // A restarted node may get no message that identifies the workload.
      node.after(node.isRestart ? .zero : .seconds(1)) { [unowned self] in askPeers(on: $0) }
      return
    }
    if let name = try? DirectoryOwner.fields(in: stored)?.string("workload") {
      choose(name, isStored: true, on: node)
    }
    if chosen == nil { node.rejectStorage("it names no known workload. Add '-- WORKLOAD' to the command") }
  }

  package func receive(_ message: Message, on node: Node) throws(RPCError) {
    guard message.type != "which_workload" else {
      return node.reply(to: message, type: "which_workload_ok") { $0.field("workload", chosen?.name) }
    }
    if chosen == nil, let name = Self.workload(of: message) { choose(name, on: node) }
    if let handler = chosen?.handler { return try handler.receive(message, on: node) }
    guard ["read", "txn", "add"].contains(message.type) || node.cluster.contains(message.source) else {
      throw RPCError(code: RPCError.Code.notSupported, text: Self.advice(for: message))
    }
    if try replyIfAllWorkloadsAgree(to: message, on: node) { return }
    if held == nil { askPeers(holding: [message], on: node) } else { held?.append(message) }
  }

  package func stop(on node: Node) { chosen?.handler.stop(on: node) }

  package func isReadyToExit(on node: Node) -> Bool { chosen?.handler.isReadyToExit(on: node) ?? true }

  package func wouldLoseData(on node: Node) -> Bool { chosen?.handler.wouldLoseData(on: node) ?? false }

  /// - Parameter isStored: Whether the data directory names the workload already.
  private func choose(_ name: String, isStored: Bool = false, on node: Node) {
    // A handler that starts now would miss the stop, and confirm data that it does not keep.
    guard chosen == nil, !node.isStopping, let flags = try? HandlerRegistry.flags(name, arguments: []) else {
      return
    }
    let handler: any Handler = flags.makeHandler()
    chosen = (name, handler)
    node.log(.info, "detected the workload", ["workload": name])
    // A durable workload claims the directory itself.
    if !isStored, !flags.promise.isDurable {
      node.storage?.append(DirectoryOwner.record(of: node, workload: name))
      node.storage?.sync { _, _ in }
    }
    handler.start(on: node)
    for message in held.take() ?? [] {
      do { try handler.receive(message, on: node) } catch { node.reject(message, error) }
    }
  }

  /// A single node that has never been written to reads null, in both workloads of transactions.
  private func replyIfAllWorkloadsAgree(to request: Message, on node: Node) throws(RPCError) -> Bool {
    guard request.type == "txn", node.peers.isEmpty, !node.isRestart else { return false }
    let reads: [[RawJSON]] = try request.value("txn", as: [[RawJSON]].self)
    guard reads.allSatisfy({ $0.count == 3 && $0[0] == RawJSON(string: "r") && $0[2] == .null }) else {
      return false
    }
    node.reply(to: request, type: "txn_ok") { $0.field("txn", reads) }
    return true
  }

  private func askPeers(holding messages: [Message] = [], on node: Node) {
    guard chosen == nil, held == nil else { return }
    held = messages
    let all: [String] = node.peers
    var peers: [String] = (0..<min(Self.fanout, all.count)).map { all[(askedCount + $0) % all.count] }
    askedCount += peers.count
    // A peer that sends a workload's message knows the workload.
    peers += messages.map(\.source).filter { all.contains($0) && !peers.contains($0) }
    var awaited: Int = peers.count
    for peer in peers {
      node.call(peer, type: "which_workload", timeout: .milliseconds(500)) { _ in
      } then: { [unowned self] result, node in
        if let name = try? result.get().string("workload") { choose(name, on: node) }
        awaited -= 1
        if awaited == 0 { rejectHeld(on: node) }
      }
    }
    if peers.isEmpty { rejectHeld(on: node) }
  }

  private func rejectHeld(on node: Node) {
    for message in held.take() ?? [] {
      node.reject(message, .temporarilyUnavailable(Self.advice(for: message)))
    }
  }

  private static func advice(for message: Message) -> String {
    "cannot tell the workload from \"\(message.type)\". Add '-- WORKLOAD' to the command"
  }
}

// MARK: - Messages

extension DetectedWorkload {
  /// The only workload that has such a message; nil if there are several, or none.
  private static func workload(of message: Message) -> String? {
    switch message.type {
    case "echo": "echo"
    case "generate": "unique-ids"
    case "topology", "broadcast": "broadcast"
    // pn-counter answers the requests of g-counter in the same way.
    case "add": message.contains("element") ? "g-set" : message.contains("delta") ? "pn-counter" : nil
    case "send", "poll", "commit_offsets", "list_committed_offsets", "append", "segment", "ping", "pong":
      "kafka"
    case "txn": has("append", message) ? "txn-list-append" : has("w", message) ? "txn-rw-register" : nil
    case "read": message.contains("key") ? "lin-kv" : nil
    case "write", "cas": "lin-kv"
    case "gossip": try? message.optionalString("workload")
    default: nil
    }
  }

  private static func has(_ function: String, _ transaction: Message) -> Bool {
    (try? transaction.value("txn", as: [[RawJSON]].self))?.contains { $0.first == RawJSON(string: function) }
      ?? false
  }
}
