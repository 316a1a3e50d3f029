/// A node's side of a workload: the state machine that a user of this library writes.
///
/// A handler gets messages and timers only through the ``Node`` it is passed, so it runs unchanged on the
/// event loop and in a simulation. It must take time from ``Node/now`` and randomness from ``Node/random``,
/// and the order of a `Set` or `Dictionary` must not reach a message. Then the same seed gives the same
/// bytes.
public protocol Handler: AnyObject {
  /// Called once, when the node has learned its name and its cluster. What it sends follows the reply to `init`. Does
  /// nothing by default.
  func start(on node: Node)

  /// Called once, when the process ends and can still send: at the end of its input, SIGTERM or SIGINT. Does nothing by default.
  func stop(on node: Node)

  /// Whether the process may exit after ``stop(on:)``. True by default.
  ///
  /// Until then, and for at most three seconds, the node handles timers and the messages of peers and services, and rejects
  /// client requests with error 11. At the end of its input, the process does not wait.
  func isReadyToExit(on node: Node) -> Bool

  /// Whether the node has acknowledged data that no disk, service or peer is known to have. False by default.
  ///
  /// Called once, at the end of a stop that a signal began or cut short. If it returns true, the node logs an error, and
  /// the process exits with 1.
  func wouldLoseData(on node: Node) -> Bool

  /// Called for every message that is neither `init` nor a reply to a
  /// ``Node/call(_:type:timeout:_:then:)-(_,StaticString,_,_,_)``.
  ///
  /// A thrown error is logged and, if the message asks for a reply (has a `msg_id`), sent as the reply. For
  /// a type it does not know, a handler throws `RPCError.notSupported(type:)`.
  func receive(_ message: Message, on node: Node) throws(RPCError)

  /// Writes the node's state as the members of a JSON object. The page of a run shows it before and after
  /// each step. Writes nothing by default.
  ///
  ///     func writeState(to state: inout JSONWriter, on node: Node) {
  ///       state.field("values", values.sorted())
  ///       state.field("waiting", waiting.count)
  ///     }
  ///
  /// Write few members under plain names, the most important first, in the same order each time.
  ///
  /// It is called only while a simulated run is recorded: after every step of a node that has started, and less
  /// often once the states are long. It costs as much as reading all that it writes. Other nodes never pay for it.
  ///
  /// It must change neither the handler nor the node: a run is the same whether it is recorded or not.
  func writeState(to state: inout JSONWriter, on node: Node)
}

extension Handler {
  public func start(on node: Node) {}
  public func stop(on node: Node) {}
  public func isReadyToExit(on node: Node) -> Bool { true }
  public func wouldLoseData(on node: Node) -> Bool { false }
  public func writeState(to state: inout JSONWriter, on node: Node) {}
}
