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
