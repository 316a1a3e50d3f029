import EddyNode
import EddyRaft

/// The replicated state. All nodes of a cluster execute the same commands on it, in the same order.
protocol StateMachine: SendableMetatype {
  associatedtype Command: ReplicatedCommand

  /// The name that the data directory records.
  static var workload: String { get }

  /// The state before the first command.
  init()
  /// The state that a snapshot holds.
  init(restoring snapshot: inout JSONReader) throws(JSONError)
  /// Writes the state as one array.
  func writeSnapshot(to writer: inout JSONWriter)

  /// Writes the state as a member of an object.
  func writeState(to state: inout JSONWriter)

  /// Executes a command.
  ///
  /// - Parameter wantsReply: Whether a client of this node waits for the outcome; nil may be returned if not.
  mutating func execute(_ command: Command, wantsReply: Bool) -> Outcome?

  /// The outcome of a command that would change nothing in the present state; nil if it would change it.
  func outcomeWithoutChange(_ command: Command) -> Outcome?
}

/// A client's request as a command of the log, in JSON.
protocol ReplicatedCommand: JSONEncodable, JSONDecodable, SendableMetatype {
  /// Throws error 10 for an unknown type and error 12 for a malformed body.
  init(request: Message) throws(RPCError)
  /// Whether the command changes no state.
  var isReadOnly: Bool { get }
  /// The keys on which the outcome depends.
  var keys: [CanonicalJSON] { get }
  /// The keys that the command may change.
  var writtenKeys: [CanonicalJSON] { get }
}

/// The reply to a client, or the error.
typealias Outcome = Result<ClientReply, RPCError>

struct ClientReply {
  var type: StaticString
  /// The field beside the type, if there is one.
  var field: (name: StaticString, value: RawJSON)?

  init(_ type: StaticString, _ field: (name: StaticString, value: RawJSON)? = nil) {
    self.type = type
    self.field = field
  }
}

/// The handler of a workload whose state Raft replicates.
protocol ReplicatedHandler: Handler {
  var host: any RaftHandler { get }
}

extension ReplicatedHandler {
  public func start(on node: Node) { host.start(on: node) }

  public func stop(on node: Node) { host.stop(on: node) }

  public func isReadyToExit(on node: Node) -> Bool { host.isReadyToExit(on: node) }

  public func wouldLoseData(on node: Node) -> Bool { host.wouldLoseData(on: node) }

  public func receive(_ message: Message, on node: Node) throws(RPCError) {
    try host.receive(message, on: node)
  }

  public func writeState(to state: inout JSONWriter, on node: Node) { host.writeState(to: &state, on: node) }
}

/// A handler with a Raft engine.
protocol RaftHandler: Handler {
  /// The engine; nil before the start.
  var raft: Raft? { get }
}
