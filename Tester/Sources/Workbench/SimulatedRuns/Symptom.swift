import EddyCheckers
import EddyHistory
package import EddyRun
import EddyTiming

/// The failure of a run, without the details that differ from run to run.
///
/// Two runs have the same symptom if they ended early with the same kind of failure, or if exactly the same
/// set of anomalies was found. The whole set counts because a shrunk run stands in for the original one: if
/// an anomaly is missing, it no longer shows that error; if one is new, it shows another error and would
/// mislead the reader.
package enum Symptom: Hashable, Sendable {
  /// The run ended early, with a failure of this kind.
  case failure(kind: String)
  /// These anomalies were found.
  case anomalies(Set<String>)

  /// Whether it is the kind of failure `name`, or includes the anomaly `name`.
  package func contains(_ name: String) -> Bool {
    switch self {
    case .failure(let kind): kind == name
    case .anomalies(let names): names.contains(name)
    }
  }
}

extension Symptom {
  /// The kind of failure, or the sorted names of the anomalies.
  package var names: [String] {
    switch self {
    case .failure(let kind): [kind]
    case .anomalies(let names): names.sorted()
    }
  }
}

extension Symptom: CustomStringConvertible {
  /// Such as `lost, stale` or `ended early (crashed)`.
  package var description: String {
    switch self {
    case .failure(let kind): "ended early (\(kind))"
    case .anomalies(let names): names.sorted().joined(separator: ", ")
    }
  }
}

extension RunFailure.Cause {
  /// The kind of failure in words, without details: `malformed line`.
  package var kind: String {
    let label = Mirror(reflecting: self).children.first?.label ?? "\(self)"
    return label.reduce(into: "") { words, letter in
      words += letter.isUppercase ? " \(letter.lowercased())" : String(letter)
    }
  }
}

extension SimulationOutcome {
  /// The symptom of the run's failure; nil if it is valid, or if nobody knows whether it is (see `doubt`).
  package var symptom: Symptom? {
    if let decisiveFailure { return .failure(kind: decisiveFailure.cause.kind) }
    if let cause = results.raftCause { return .anomalies([cause.name]) }
    guard results.validity == .invalid else { return nil }
    var names = results.anomalies.map(\.name)
    // The crash that loses acknowledged values may or may not take an unacknowledged one along.
    if names.contains("lost") { names.removeAll { $0 == FailureSignature.unacknowledgedLoss } }
    return .anomalies(names.isEmpty ? ["invalid"] : Set(names))
  }

  /// The size of the run in words.
  package var size: String {
    let options = plan.options
    let steps: Int = run.history.faults.count(where: {
      $0.fault == Fault.upgrade || $0.fault == Fault.rollback
    })
    var faults: [String] = [
      options.faults.isEmpty ? nil : options.faults.count.counted("kind") + " of fault",
      options.script.isEmpty ? nil : options.script.count.counted("scripted fault"),
    ].compactMap(\.self)
    if steps > 0 { faults.append(steps.counted("version change")) }
    let work =
      results.clients == nil
      ? [(run.testRecord.commands.count, "test command run"), (run.history.invocationCount, "operation")]
        .filter { $0.0 > 0 }.map { $0.counted($1) }
      : [options.concurrency.counted("client"), run.progress.invoked.counted("operation")]
    let rest = [
      faults.isEmpty ? "no faults" : faults.joined(separator: " and "),
      "\(PlanOption.timeLimit.text(plan) ?? "") s",
    ]
    let nodes = options.nodes.count.counted(run.hasServices ? "service" : "node")
    return ([nodes] + work + rest).joined(separator: ", ")
  }
}
