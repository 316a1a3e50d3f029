/// What a fault of `--suite` has tested.
package enum SuiteCoverage: String, Sendable {
  case full
  /// The suite was told of the fault, so its answers prove nothing.
  case recovery
  /// The rules could not tell a bug from correct behavior.
  case unchecked
}
