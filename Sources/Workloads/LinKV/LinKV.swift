public import EddyNode

/// Maelstrom's `lin-kv`: a linearizable key-value store, replicated by Raft.
///
/// A write or a compare-and-set is a command of the log. A read is answered from memory, once the leader has
/// confirmed that this node is up to date. See docs/internals/node-protocols.md.
public final class LinKV: Handler, ReplicatedHandler {
  let host: any RaftHandler

  public init(_ options: ConsensusOptions = ConsensusOptions()) {
    host = ConsensusHost<KeyValueMachine>(options)
  }
}

/// A key-value store. Keys and values are any JSON, equal if their meanings are.
struct KeyValueMachine: StateMachine {
  static let workload = "lin-kv"

  private var values: [CanonicalJSON: RawJSON] = [:]

  init() {}

  mutating func execute(_ command: KeyValueCommand, wantsReply: Bool) -> Outcome? {
    let effect = command.request.effect(on: values[command.request.key])
    if let written = effect.written { values[command.request.key] = written }
    return wantsReply ? Self.outcome(effect) : nil
  }

  func outcomeWithoutChange(_ command: KeyValueCommand) -> Outcome? {
    let effect = command.request.effect(on: values[command.request.key])
    return effect.written == nil ? Self.outcome(effect) : nil
  }

  private static func outcome(_ effect: KeyValueRequest.Effect) -> Outcome {
    effect.reply.map {
      switch $0 {
      case .read(let value): ClientReply("read_ok", ("value", value))
      case .write: ClientReply("write_ok")
      case .compareAndSet: ClientReply("cas_ok")
      }
    }
  }

  /// Keys and values alternate, in the order of the keys.
  func writeSnapshot(to writer: inout JSONWriter) {
    writer.array {
      for key in values.keys.sorted() {
        $0.value(key.json)
        $0.value(values[key]!)
      }
    }
  }

  func writeState(to state: inout JSONWriter) {
    state.field("values") {
      $0.object { members in
        for key in values.keys.sorted() { members.field(key: key.json.description, values[key]) }
      }
    }
  }

  init(restoring snapshot: inout JSONReader) throws(JSONError) {
    try snapshot.beginArray()
    while try snapshot.nextElement() {
      let key = CanonicalJSON(try snapshot.readRaw())
      guard try snapshot.nextElement() else { throw .notAllowed(at: 0) }
      values[key] = try snapshot.readRaw()
    }
  }
}

/// A request to the store as a command.
///
///     ["read", 1]   ["write", 1, "x"]   ["cas", 1, "x", "y"]   ["create", 1, "x", "y"]
struct KeyValueCommand: ReplicatedCommand {
  var request: KeyValueRequest

  init(request: Message) throws(RPCError) {
    switch request.type {
    case "read", "write", "cas": self.request = try KeyValueRequest(request)
    default: throw .notSupported(type: request.type)
    }
  }

  var isReadOnly: Bool { if case .read = request.action { true } else { false } }

  var keys: [CanonicalJSON] { [request.key] }
  var writtenKeys: [CanonicalJSON] { isReadOnly ? [] : keys }

  func encode(into writer: inout JSONWriter) {
    let key = request.key.json
    writer.array {
      switch request.action {
      case .read:
        $0.value("read")
        $0.value(key)
      case .write(let value):
        $0.value("write")
        $0.value(key)
        $0.value(value)
      case .compareAndSet(let from, let to, let creates):
        $0.value(creates ? "create" : "cas")
        $0.value(key)
        $0.value(from)
        $0.value(to)
      }
    }
  }

  init(reading reader: inout JSONReader) throws(JSONError) {
    try reader.beginArray()
    let type = try reader.nextElement() ? try reader.readString() : ""
    var values: [RawJSON] = []
    while try reader.nextElement() { values.append(try reader.readRaw()) }
    let action: KeyValueRequest.Action
    switch (type, values.count) {
    case ("read", 1): action = .read
    case ("write", 2): action = .write(values[1])
    case ("cas", 3), ("create", 3):
      action = .compareAndSet(from: values[1], to: values[2], createIfNotExists: type == "create")
    default: throw .notAllowed(at: 0)
    }
    request = KeyValueRequest(key: CanonicalJSON(values[0]), action)
  }
}
