package import EddyTiming
package import EddyWire

/// Makes a history of the values of `eddy_operation` lines.
package struct OperationLines: Sendable {
  package init() {}

  /// Sentences on the lines that could not be used.
  package var problems: [String] { [] }

  /// Adds an invocation or a completion to a history.
  ///
  /// - Parameter node: The name of the writer's node.
  package mutating func add(
    _ value: RawJSON, by writer: EventWriter, on node: String, at time: Instant, to history: inout History
  ) {}

  /// Completes the open operations of writers that have ended: their outcome is unknown.
  package mutating func abandon(
    where hasEnded: (EventWriter) -> Bool, at time: Instant, in history: inout History
  ) {}
}
