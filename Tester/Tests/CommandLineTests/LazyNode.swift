import EddyHistory
import EddyNode

/// A node for any workload that takes one shortcut. Otherwise it is correct, because all nodes share their memory.
final class LazyNode: Handler {
  enum Shortcut: Equatable, Sendable {
    case nothing
    /// Answers a type of request with an error: everywhere, or except on the first node.
    case rejects(String)
    case onlyFirstServes(String)
    /// The other nodes reject read-only transactions.
    case onlyFirstServesReads
    /// Answers a type of request without doing the work.
    case ignores(String)
    /// Has its own memory, and tells the other nodes nothing, or tells them without retries.
    case local, sendsOnce
    /// Forwards requests to the first node.
    case asksFirst
    /// Fails every third `commit_offsets`, as if it had lost a race for a key.
    case losesCommitRaces
    case localCommits, listsEnds, listsNextOffsets, keepsFirstWrites
    /// Uses one code for every failed `cas`.
    case casError(Int)
  }

  final class State {
    var sum = 0
    var elements: [JSONValue] = []
    var logs: [String: [JSONValue]] = [:]
    var commits: [String: Int] = [:]
    var values: [JSONValue: JSONValue] = [:]
  }

  private let workload: String
  private let shortcut: Shortcut
  private let state, commitState: State

  init(_ workload: String, _ shortcut: Shortcut, _ shared: State) {
    let state = shortcut == .local || shortcut == .sendsOnce ? State() : shared
    self.workload = workload
    self.shortcut = shortcut
    self.state = state
    commitState = shortcut == .localCommits ? State() : state
  }

  func receive(_ message: Message, on node: Node) throws(RPCError) {
    let (type, body) = (message.type, message.body)
    if let request = body["request"], case .string(let original)? = request["type"] {
      _ = try apply(original, request)
      return
    }
    if shortcut == .rejects(type) { throw RPCError.temporarilyUnavailable() }
    if shortcut == .onlyFirstServes(type), node.index > 0 { throw RPCError.temporarilyUnavailable() }
    if shortcut == .onlyFirstServesReads, node.index > 0, let steps = body["txn"] {
      let isReadOnly: Bool = steps.elements.allSatisfy { $0.elements.first == JSONValue.string("r") }
      if isReadOnly { throw RPCError.temporarilyUnavailable() }
    }
    if shortcut == .losesCommitRaces, type == "commit_offsets" {
      state.sum += 1
      if state.sum % 3 == 0 { throw RPCError.preconditionFailed("conflict") }
    }
    if shortcut == .asksFirst, node.index > 0 { return node.forward(message, to: node.cluster[0]) }
    if shortcut == .sendsOnce, type != "topology" {
      for peer in node.peers { node.send(to: peer, type: "copy") { $0.field("request", body) } }
    }
    let fields = try apply(type, body)
    let replyType: String = type + "_ok"
    node.reply(to: message, type: replyType) { writer in
      for (key, value) in fields { writer.field(key: key, value) }
    }
  }

  /// Returns the fields of the reply.
  private func apply(_ type: String, _ body: JSONValue) throws(RPCError) -> JSONObject {
    func field(_ name: String) -> JSONValue { body[name] ?? JSONValue.null }
    let works = shortcut != .ignores(type)
    switch type {
    case "echo": return ["echo": works ? field("echo") : JSONValue.string("x")]
    case "generate":
      state.sum += 1
      return ["id": JSONValue(state.sum)]
    case "broadcast" where works: state.elements.append(field("message"))
    case "add" where works:
      if case .integer(let delta) = field("delta") {
        state.sum += delta
      } else {
        state.elements.append(field("element"))
      }
    case "read" where workload == "broadcast": return ["messages": .array(state.elements)]
    case "read" where workload == "g-set": return ["value": .array(state.elements)]
    case "read" where workload == "lin-kv":
      guard let value = state.values[field("key")] else { throw RPCError.keyDoesNotExist() }
      return ["value": works ? value : JSONValue.null]
    case "read": return ["value": JSONValue(state.sum)]
    case "write": state.values[field("key")] = field("value")
    case "cas":
      guard let value = state.values[field("key")] else { throw casError(20) }
      guard works, value == field("from") else { throw casError(22) }
      state.values[field("key")] = field("to")
    case "txn": return ["txn": transact(field("txn"), commits: works)]
    case "send":
      guard case .string(let key) = field("key") else { break }
      let offset = JSONValue(state.logs[key]?.count ?? 0)
      state.logs[key, default: []].append(.array([offset, field("msg")]))
      return ["offset": offset]
    case "poll":
      var records = JSONObject()
      for (key, start) in offsets(in: body) where works {
        records[key] = JSONValue.array(Array(state.logs[key, default: []].dropFirst(start)))
      }
      return ["msgs": .object(records)]
    case "commit_offsets" where works:
      for (key, offset) in offsets(in: body) { commitState.commits[key] = offset }
    case "list_committed_offsets": return ["offsets": list(field("keys"))]
    default: break
    }
    return [:]
  }

  private func casError(_ code: Int) -> RPCError {
    if case .casError(let only) = shortcut { return RPCError(code: only, text: "failed") }
    return RPCError(code: code, text: "failed")
  }

  private func offsets(in body: JSONValue) -> [(String, Int)] {
    guard case .object(let object)? = body["offsets"] else { return [] }
    return object.map { ($0.key, $0.value.integer ?? 0) }
  }

  private func list(_ keys: JSONValue) -> JSONValue {
    var listed = JSONObject()
    for key in keys.strings ?? [] {
      let end: Int? = state.logs[key].map { $0.count - 1 }
      if let offset = shortcut == .listsEnds ? end : commitState.commits[key] {
        listed[key] = JSONValue(shortcut == .listsNextOffsets ? offset + 1 : offset)
      }
    }
    return .object(listed)
  }

  private func transact(_ steps: JSONValue, commits: Bool) -> JSONValue {
    var values = state.values
    var results: [JSONValue] = []
    for step in steps.elements {
      var parts = step.elements
      let current: JSONValue = values[parts[1]] ?? JSONValue.null
      switch parts[0] {
      case .string("w"): values[parts[1]] = parts[2]
      case .string("append"): values[parts[1]] = JSONValue.array(current.elements + [parts[2]])
      default: parts[2] = current
      }
      results.append(.array(parts))
    }
    if shortcut == .keepsFirstWrites { values.merge(state.values) { _, old in old } }
    if commits { state.values = values }
    return .array(results)
  }
}
