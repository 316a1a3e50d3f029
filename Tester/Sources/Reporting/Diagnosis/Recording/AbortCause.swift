/// The node whose failure aborted a run. It has an exit code or a signal if its program crashed.
package struct AbortCause: Equatable, Sendable {
  package let node: String?
  package let code: Int?
  package let signal: Int?

  package init(node: String?, code: Int?, signal: Int?) {
    self.node = node
    self.code = code
    self.signal = signal
  }
}

/// What kind of failure has aborted a run, as far as its explanation depends on that.
package enum AbortKind: Sendable {
  /// A node has ended or does not start, as one does that cannot read or write its files.
  case nodeDown
  /// A node has sent what the protocol does not allow.
  case protocolError
  /// The run has exceeded a limit, or lacks a program.
  case resource
}
