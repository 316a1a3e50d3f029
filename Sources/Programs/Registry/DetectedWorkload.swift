package import EddyNode

/// A node without a workload argument. It runs the workload of the first request or peer message that identifies one.
///
/// A plain `read` identifies none, and a restarted node may get no other message. Then the node asks its peers.
package final class DetectedWorkload: Handler {
  private var chosen: (name: String, handler: any Handler)?

  /// The messages that wait for the peers' answers; nil if no question is open.
  private var held: [Message]?

  /// Whether only a plain `read` speaks for the chosen workload.
  private var isGuess = false
  /// The peers whose gossip has named the counter. They may have guessed too.
  private var counterPeers: Set<String> = []
  /// The number of questions so far. Each goes to the next peer, because the first ones may be down.
  private var questionCount = 0

  package init() {}

  package func start(on node: Node) {
    node.after(node.isRestart ? .zero : .seconds(1)) { [unowned self] in askPeers(on: $0) }
  }

  package func receive(_ message: Message, on node: Node) throws(RPCError) {
    guard message.type != "which_workload" else {
      return node.reply(to: message, type: "which_workload_ok") {
        $0.field("workload", isGuess ? nil : chosen?.name)
      }
    }
    if chosen == nil, let name = Self.workload(of: message) {
      guard !Self.ambiguous.contains(name) else { return giveUp(message, belongsTo: name, on: node) }
      isGuess = name == Self.counter && message.type == "gossip"
      choose(name, on: node)
    }
    guard let (name, handler) = chosen else { return try hold(message, on: node) }
    let named = Self.workload(of: message)
    if let named, Self.lookalikes[name]?.contains(named) == true {
      return giveUp(message, belongsTo: named, on: node)
    }
    if message.type == "gossip" {
      // A node of another workload would acknowledge entries without keeping them.
      if isGuess {
        if named == name { counterPeers.insert(message.source) }
        guard counterPeers.contains(message.source) else {
          return verifyGuess(with: message.source, on: node)
        }
        // A counter has entries only after an `add`.
        if message.contains("entries") { isGuess = false }
      }
      if name != Self.counter, named == Self.counter { return }
    } else if named == name {
      isGuess = false
    }
    try handler.receive(message, on: node)
  }

  package func stop(on node: Node) { chosen?.handler.stop(on: node) }

  package func isReadyToExit(on node: Node) -> Bool { chosen?.handler.isReadyToExit(on: node) ?? true }

  package func wouldLoseData(on node: Node) -> Bool { chosen?.handler.wouldLoseData(on: node) ?? false }

  private func choose(_ name: String, on node: Node) {
    // A handler that starts now would miss the stop, and confirm data that it does not keep.
    guard !node.isStopping else { return }
    guard chosen == nil, let handler = (try? HandlerRegistry.flags(name, arguments: []))?.makeHandler() else {
      return
    }
    chosen = (name, handler)
    node.log(.info, "detected the workload", ["workload": name])
    handler.start(on: node)
    for message in held.take() ?? [] {
      do { try receive(message, on: node) } catch { node.reject(message, error) }
    }
  }

  private func hold(_ message: Message, on node: Node) throws(RPCError) {
    guard ["read", "gossip"].contains(message.type) else {
      throw RPCError(code: RPCError.Code.notSupported, text: Self.advice(for: message))
    }
    if held == nil { askPeers(holding: [message], on: node) } else { held?.append(message) }
  }

  private func askPeers(holding messages: [Message] = [], on node: Node) {
    guard chosen == nil, held == nil else { return }
    held = messages
    let all = Array(node.peers)
    let peers = (0..<min(4, all.count)).map { all[(questionCount + $0) % all.count] }
    questionCount += peers.count
    var awaited = peers.count
    for peer in peers {
      ask(peer, on: node) { [unowned self] name, node in
        if let name { choose(name, on: node) }
        awaited -= 1
        if awaited == 0 { guess(on: node) }
      }
    }
    if peers.isEmpty { guess(on: node) }
  }

  private func ask(_ peer: String, on node: Node, then: @escaping (String?, Node) -> Void) {
    node.call(peer, type: "which_workload", timeout: .milliseconds(500)) { _ in
    } then: { result, node in
      then(try? result.get().string("workload"), node)
    }
  }

  private func verifyGuess(with peer: String, on node: Node) {
    ask(peer, on: node) { [unowned self] name, node in
      guard let name else { return }
      if name == Self.counter { isGuess = false } else { giveUp(nil, belongsTo: name, on: node) }
    }
  }

  /// Among Fly.io's challenges, only the counter can begin with a `read`: a new broadcast node gets `topology` first.
  private func guess(on node: Node) {
    if !node.isRestart, held?.contains(where: { $0.type == "read" }) == true {
      isGuess = true
      choose(Self.counter, on: node)
    }
    for message in held.take() ?? [] {
      node.reject(message, .temporarilyUnavailable(Self.advice(for: message)))
    }
  }

  private static func advice(for message: Message) -> String {
    "cannot tell the workload from \"\(message.type)\". Add '-- WORKLOAD' to the command"
  }

  /// Stops the node, because it or its peers may already have given wrong answers.
  private func giveUp(_ message: Message?, belongsTo name: String, on node: Node) {
    let reason = "cannot detect the workload \(name) reliably. Add '-- \(name)' to the command"
    if let message {
      node.reply(to: message, error: RPCError(code: RPCError.Code.notSupported, text: reason))
    }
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
