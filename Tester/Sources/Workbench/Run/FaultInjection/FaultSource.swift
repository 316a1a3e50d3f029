/// What proposes a fault to the ``FaultTable``. The source decides which rules apply to the fault.
enum FaultSource: Hashable {
  /// A kind of `--nemesis`, by the index of its schedule.
  case nemesis(Int)
  /// A kind of `--nemesis` that waits for a system call.
  case call
  /// A `--fault` with fixed times, by its index in the script.
  case script(Int)
  /// A rule `on EVENT: FAULT`, by its index among the rules, and the node that had the event.
  case rule(Int, node: Int)
  case longPause, rollout
  /// A ``SuiteScene``.
  case scene
  /// A call of `eddy-ctl`.
  case test
  /// A node has exited after a disk error.
  case diskError
  /// A service restarts with its dependency.
  case dependency

  /// Whether Eddy chooses to start the fault. Such a fault has a number, and never starts in a quiet period.
  var isInjected: Bool { self != .test && self != .diskError && self != .dependency }

  /// Whether `--faults` limits the source. The script and the project say how many faults they have.
  var isLimited: Bool {
    switch self {
    case .nemesis, .call, .rule, .longPause: true
    case .script, .rollout, .scene, .test, .diskError, .dependency: false
    }
  }

  var isRandom: Bool { if case .nemesis = self { true } else { false } }
  var isScripted: Bool { if case .script = self { true } else { false } }
  var followsEvent: Bool { self == .call || rule != nil }
  var rule: Int? { if case .rule(let index, _) = self { index } else { nil } }

  /// A fault ends the conflicting faults of lower precedence, and does not start beside any other conflicting fault.
  var precedence: Int { isRandom ? 0 : followsEvent ? 1 : 2 }

  /// The order of faults that end at the same instant. It is part of a run's digest.
  var endingOrder: (group: Int, index: Int) {
    switch self {
    case .nemesis(let index): (0, index)
    case .script(let index): (1, index)
    case .diskError: (2, 0)
    case .call, .rule, .longPause, .rollout, .scene, .test, .dependency: (3, 0)
    }
  }
}
