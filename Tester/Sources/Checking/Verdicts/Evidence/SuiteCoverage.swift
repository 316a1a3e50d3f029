/// What a fault of `--suite` has tested.
package struct SuiteCoverage: Sendable {
  package enum Kind: String, Sendable {
    case full
    /// The suite got an error, so its answers prove nothing.
    case recovery
    /// A test has failed with the error of one of the suite's own connections.
    case raised
    /// The suite failed, and other runs show a harmless reason.
    case excused
    /// The rules could not tell a bug from correct behavior.
    case unchecked
  }

  package let kind: Kind
  /// The fault, the failure and the reason to excuse it, a line each; empty for other kinds.
  package let excuse: String

  package init(_ kind: Kind, excuse: String = "") { (self.kind, self.excuse) = (kind, excuse) }
}
