import EddyHistory
import EddyWire

/// Reports what a run with `--no-heal` required, and checks that connected nodes agree on their final transactions.
///
/// The checkers of sets and counters apply the components themselves, and ``LivenessChecker`` checks that nodes answer.
struct LastingFaultsChecker {
  /// A key's value in a final transaction.
  private struct FinalValue {
    let value: CanonicalJSON
    let read: Operation
  }

  /// Two connected nodes whose final values of a key differ.
  private struct Divergence {
    let key: CanonicalJSON
    let first, second: FinalValue
  }

  /// Returns nil if the run healed its faults.
  ///
  /// - Complexity: O(length of the history).
  func check(_ history: History) -> CheckResult? {
    guard let faults = LastingFaults(history) else { return nil }
    if let reason = Self.reasonForNoProgress(faults) {
      return CheckResult.unknown(reason, cause: "no-progress", details: faults.json)
    }
    let divergences = divergences(in: history, faults)
    let anomalies = Anomaly.group(
      "diverged", .stale, divergences,
      "Connected nodes ended with different values for \(divergences.count.counted("key")).", explain: explain
    )
    if anomalies.isEmpty, let reason = missingEvidence(in: history, faults) {
      return CheckResult(.unknown, details: faults.json, reason: reason)
    }
    var result = CheckResult(
      anomalies.isEmpty ? .valid : .invalid, details: faults.json, anomalies: anomalies)
    if !faults.isEmpty { result.note = Diagnostic.note(.lastingFaults, describe(faults)) }
    return result
  }

  /// Why no node had to make progress; nil if some node had to.
  static func reasonForNoProgress(_ faults: LastingFaults) -> String? {
    guard !faults.allowsProgress else { return nil }
    return faults.components.isEmpty
      ? "--no-heal left no node running, so progress was not checked. Let at least one node run."
      : "--no-heal left no node with direct links to a majority, so progress was not checked. "
        + "Keep a majority running and connected."
  }

  /// Why the run does not show that nodes make progress while a fault lasts; nil if it does.
  private func missingEvidence(in history: History, _ faults: LastingFaults) -> String? {
    guard !faults.isEmpty else {
      return
        "no fault was left active for --no-heal to test. Add a partition, kill, pause or power loss to --nemesis, "
        + "or add a --fault without an end time, such as 'kill n0 5..'. "
        + "The cluster must be large enough to survive that fault."
    }
    let finals = history.clientEntries.filter(\.isFinal)
    let answered = Set(finals.filter { $0.kind == .ok }.compactMap(\.node))
    let asked = Set(finals.compactMap(\.node))
    let unread = faults.components.joined().filter { asked.contains($0) && !answered.contains($0) }
    guard !unread.isEmpty else { return nil }
    return
      "no final read succeeded on \(unread.enumerated(limit: 6)), so progress under --no-heal was not checked there."
  }

  /// The first divergence of each key.
  private func divergences(in history: History, _ faults: LastingFaults) -> [Divergence] {
    let indices = faults.componentIndices
    var values = faults.components.map { _ in [CanonicalJSON: FinalValue]() }
    var found: [Divergence] = []
    var divergedKeys: Set<CanonicalJSON> = []
    for read in history.entries(of: "txn", .ok) where read.isFinal {
      guard let component = read.node.flatMap({ indices[$0] }), var reader = read.value?.reader,
        let operations = try? [[RawJSON]](reading: &reader)
      else { continue }
      for operation in operations where operation.count == 3 {
        let key = CanonicalJSON(operation[1])
        let final = FinalValue(value: CanonicalJSON(operation[2]), read: read)
        guard let first = values[component][key] else {
          values[component][key] = final
          continue
        }
        if first.value != final.value, divergedKeys.insert(key).inserted {
          found.append(Divergence(key: key, first: first, second: final))
        }
      }
    }
    return found
  }

  private func explain(_ divergence: Divergence) -> Anomaly.Example {
    let (first, second) = (divergence.first, divergence.second)
    return Anomaly.Example(
      "The final read of key \(divergence.key.json.excerpt) returned \(first.value.json.excerpt) "
        + "\(first.read.whereAndWhen), but \(second.value.json.excerpt) \(second.read.whereAndWhen). "
        + "The two nodes were connected, and had time to exchange their writes.",
      operations: [second.read.index, first.read.index])
  }

  private func describe(_ faults: LastingFaults) -> String {
    let left = [
      faults.down.isEmpty ? nil : "\(faults.down.enumerated(limit: 6)) stayed down",
      faults.cutLinks == 0 ? nil : "\(faults.cutLinks.counted("link")) stayed blocked",
    ].compactMap(\.self)
    let components = faults.components.prefix(6).map { $0.enumerated(limit: 6) }.joined(separator: " | ")
    let rest = faults.components.count > 6 ? " | \(faults.components.count - 6) more" : ""
    return "Faults were not healed: \(left.joined(separator: "; ")). Still connected: \(components)\(rest)."
  }
}
