/// A rerun that has only some of the faults and conditions of a failing run.
package struct RunVariant: Hashable, Sendable {
  /// The faults that stay, by their indices in the history.
  package var faults: Set<Int>
  /// The conditions that are turned off, by their indices among those of the run.
  package var removedConditions: Set<Int> = []
  /// Whether a power loss only kills its nodes, so that their disks lose nothing.
  package var keepsPower = false

  package init(faults: [Int]) { self.faults = Set(faults) }
}
