import EddyHistory
import EddyTiming

/// Limits what clients do after the time limit. An operation that asks again and again, or final operations that wait for
/// what never happens, would otherwise keep a run from ending.
struct Overtime {
  /// With fewer steps clients only wait long, as a workload may want them to.
  private static let fewSteps = 100

  /// The time after which clients should be done.
  let duration: Duration
  /// The number of the clients' steps before the time limit.
  private let earlierSteps: Int
  /// Whether the duration has passed.
  var hasExpired = false

  init(_ options: TestOptions, _ policy: RunPolicy, steps: Int) {
    // A run with lasting faults goes through both phases twice.
    let phases = ((policy.livenessBound ?? .zero) + policy.recoveryTime) * (options.keepsFaults ? 2 : 1)
    duration = phases + max(.seconds(120), min(options.timeLimit, .seconds(86_400)) * 10)
    earlierSteps = steps
  }

  /// Whether clients that have taken so many steps in all are given up. Steps need not take any virtual time.
  func isExceeded(bySteps steps: Int) -> Bool {
    steps - earlierSteps > (hasExpired ? Self.fewSteps : 100_000 + 10 * earlierSteps)
  }

  /// Why a run was ended, as a reason for its verdict.
  func reason(steps: Int, in phase: TestRun.Phase, after time: Duration, _ options: TestOptions) -> String {
    """
    Eddy stopped the run in the phase "\(phase.name)", because the clients did not finish. They took \
    \((steps - earlierSteps).grouped) steps in \(time.short) after the time limit. Check whether they wait \
    for something that never happens.
    """ + options.advice(onFlags: " To give them more time, raise --time-limit.")
  }
}
