public import EddyHistory
public import EddyVerdicts
import EddyWire

/// Demands that the operations on each register are linearizable: that each took effect at one moment between
/// its invocation and its completion.
///
/// Registers are read, written, and changed by compare-and-set; a missing key counts as `null`. An operation
/// that failed did not happen. One of unknown outcome took effect at any time after its invocation, or never.
/// The verdict on each key is that of Knossos' `cas-register`, with two exceptions: there a read of `null` is
/// always accepted, and a read that failed because the key was missing claims nothing. The error of a
/// compare-and-set must also agree with the writes before it.
///
/// A register with too many possible orders is undecided, and the verdict `unknown` if no other is invalid.
/// The verdict is also `unknown` if no register was read after a write.
public struct LinearizabilityChecker: Checker {
  /// The number of configurations of one register after which the search gives up.
  public var configurationLimit: Int
  /// What registers hold at the beginning, where that is not `null`.
  package var initialValues = InitialValues()
  /// Whether the explanation of a value that nobody wrote mentions `--initial-value`.
  package var suggestsInitialValue = false

  /// A checker that gives up on a register after this number of configurations, by default about a gigabyte.
  public init(configurationLimit: Int? = nil) {
    self.configurationLimit = configurationLimit ?? RegisterVerdict.configurationLimit
  }

  public func check(_ history: History) -> CheckResult {
    let histories = RegisterHistories(history, initial: initialValues)
    var failures: [(register: RegisterHistories.Register, offender: Int)] = []
    var undecided: [RegisterHistories.Register] = []
    for register in histories.registers where histories.areWritesKnown(register) {
      switch RegisterVerdict(register.trace, limit: configurationLimit) {
      case .linearizable: break
      case .impossible(let offender): failures.append((register, offender))
      case .undecided: undecided.append(register)
      }
    }
    let explainer = LinearizabilityExplainer(history, histories)
    var anomalies =
      explainer.explain(malformed: histories.malformed)
      + Anomaly.group(
        "nonlinearizable", .stale, failures,
        "\(failures.count.grouped) of \(histories.registers.count.counted("key")) are not linearizable."
      ) { register, offender in
        let proof = RegisterProof(register.trace, offender: offender, limit: configurationLimit)
        let account = RegisterExplanation(proof, of: register, explainer)
        var example = account.example
        if suggestsInitialValue, account.isValueUnexplained {
          example.remarks.append("If this is the initial value, specify it with --initial-value.")
        }
        return example
      }
    if anomalies.isEmpty { anomalies = wrongErrors(in: history) }
    let names = { (registers: [RegisterHistories.Register]) in
      JSONValue.array(
        registers.map {
          histories.arguments.isKeyed ? histories.arguments.values.value($0.key).decoded() : .null
        })
    }
    var details: JSONObject = [
      "key-count": JSONValue(histories.registers.count), "failures": names(failures.map(\.register)),
    ]
    if !undecided.isEmpty { details["undecided"] = names(undecided) }
    let tested = histories.registers.count { $0.trace.isTested(hasGivenValue: $0.hasGivenValue) }
    let observations = histories.registers.reduce(0) {
      $0 + $1.trace.operations.count { $0.isDefinite && $0.observes }
    }
    return CheckResult(
      !anomalies.isEmpty ? .invalid : !undecided.isEmpty || tested == 0 ? .unknown : .valid,
      details: details, anomalies: anomalies,
      reason: explainer.reason(undecided: undecided, configurationLimit), needsMore: undecided.isEmpty
    ).covering(
      "\(observations.counted("result")) compared",
      histories.registers.count > 1
        ? "\(tested.grouped) of \(histories.registers.count.grouped) keys read after a write" : nil)
  }

  private func wrongErrors(in history: History) -> [Anomaly] {
    var reader = RegisterArguments(history)
    let null = reader.null()
    let errors = WrongCASError.all(in: history, null: null) {
      (invocation: Int, isCAS: Bool) -> (key: Int32, from: Int32?, to: Int32)? in
      guard let parts = reader.parts(of: invocation, in: history, isPair: isCAS) else { return nil }
      if isCAS { return (parts.key, parts.first, parts.second) }
      return (parts.key, nil, parts.first)
    }
    return Anomaly.group(
      "wrong-error", .stale, errors,
      "\(errors.count.grouped) `cas` operations failed with an error that contradicts an earlier write.",
      explain: \.example
    ).map(\.beyondMaelstrom)
  }
}

extension RegisterTrace {
  /// Whether a result could have been wrong. Writes alone are always linearizable, and so are reads of the initial value
  /// among writes that timed out.
  fileprivate func isTested(hasGivenValue: Bool) -> Bool {
    let firstWrite = operations.first { $0.isDefinite && !$0.changesNothing }?.invocation ?? .max
    return operations.contains {
      $0.isDefinite && $0.observes && (hasGivenValue || $0.expected != initial || $0.completion > firstWrite)
    }
  }
}
