import EddyHistory

/// Counts of a run's operations so far.
package struct Progress: Sendable {
  /// Operations that clients have invoked.
  package var invoked = 0
  /// Operations that succeeded.
  package var ok = 0
  /// Operations that definitely did not happen.
  package var failed = 0
  /// Operations whose outcome is unknown (`info`).
  package var indeterminate = 0
  /// Those of them that are client crashes invoked by the workload itself, such as kafka's `crash`.
  package var crashed = 0
  /// Operations that have completed, with any outcome.
  package var completed: Int { ok + failed + indeterminate }
  /// Operations that have not completed.
  package var outstanding: Int { invoked - completed }

  package init() {}

  mutating func note(_ outcome: Outcome, of invocation: Invocation) {
    switch outcome {
    case .ok: ok += 1
    case .fail: failed += 1
    case .info:
      indeterminate += 1
      if invocation.function == "crash" { crashed += 1 }
    }
  }
}
