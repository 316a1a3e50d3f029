package import EddyHistory
import EddyTiming
package import EddyVerdicts
import EddyWire

/// Requires that nodes serve every kind of request. Errors alone violate no consistency model.
package enum RequestRules {
  private struct Tally {
    var count = 0
    var okCount = 0
    var firstFailure: Operation?
  }

  /// The functions of which a node served less than a quarter while no fault was active. A node may lose many races for a
  /// key of a service, and return the error.
  package static func unservedByNodes(in history: History, unchecked: inout [UncheckedRule]) -> [Anomaly] {
    let faults = history.faults
    let all = tallies(history) { end in
      let start = history.outline(of: history.invocationIndex(of: end.index)).time
      for fault in faults where fault.start <= end.time && start <= (fault.end ?? start) { return nil }
      return "`\(end.function)` operations on \(end.node ?? "a node") succeeded while no fault was active"
    }
    if all.isEmpty {
      unchecked.append(UncheckedRule(name: "rarely-ok", reason: "no operation ran while no fault was active"))
    }
    let unserved: [String: Tally] = all.filter { $0.value.okCount * 4 < $0.value.count }
    return anomalies(unserved, minimum: 10, unchecked: &unchecked)
  }

  /// The functions that never succeeded anywhere, whatever the faults. Followers may reject requests, and four of five
  /// `cas` expect another value.
  package static func unservedByCluster(in history: History, unchecked: inout [UncheckedRule]) -> [Anomaly] {
    let all = tallies(history) { "`\($0.function)` operations succeeded" }
    return anomalies(all.filter { $0.value.okCount == 0 }, minimum: 100, unchecked: &unchecked)
  }

  /// The operations of lin-kv that got error 22 for a key that no client had begun to write.
  package static func wrongErrorsForMissingKeys(in history: History) -> [Anomaly] {
    var written: Set<JSONValue> = []
    var wrong: [Operation] = []
    for entry in history.clientEntries {
      guard let key = entry.value?.decoded()[0] else { continue }
      if entry.function == "write" { written.insert(key) }
      if entry.error?.name == "precondition-failed", !written.contains(key) { wrong.append(entry) }
    }
    return Anomaly.group(
      "wrong-error", .other, wrong,
      "\(wrong.count.grouped) operations on missing keys failed with error 22, not 20."
    ) { entry in
      Anomaly.Example(
        """
        The `\(entry.function)` \(entry.shortValue) \(entry.whereAndWhen) failed with precondition-failed, but no client \
        had written the key. Reply with error 20 (key-does-not-exist).
        """, operations: [entry.index])
    }
  }

  /// - Parameter subject: The words for the group of a completion; nil if it does not count.
  private static func tallies(_ history: History, by subject: (Operation) -> String?) -> [String: Tally] {
    var tallies: [String: Tally] = [:]
    for end in history.entries(where: { $0.isClient && $0.kind != .invoke && !$0.isFinal }) {
      guard end.function != "crash", let subject = subject(end) else { continue }
      var tally = tallies[subject] ?? Tally()
      tally.count += 1
      if end.kind == .ok { tally.okCount += 1 } else { tally.firstFailure = tally.firstFailure ?? end }
      tallies[subject] = tally
    }
    return tallies
  }

  private static func anomalies(_ unserved: [String: Tally], minimum: Int, unchecked: inout [UncheckedRule])
    -> [Anomaly]
  {
    var examples: [Anomaly.Example] = []
    for (subject, tally) in unserved.sorted(by: { $0.key < $1.key }) {
      guard let first = tally.firstFailure else { continue }
      guard tally.count >= minimum else {
        let reason = "it requires \(minimum) attempts, and \(tally.okCount) of \(tally.count) \(subject)"
        unchecked.append(UncheckedRule(name: "rarely-ok", reason: reason))
        continue
      }
      let error: String = first.error.map { ", with the error \($0)" } ?? ""
      let text = """
        \(tally.okCount.grouped) of \(tally.count.grouped) \(subject). The first failure was \(first.whereAndWhen)\(error).
        """
      examples.append(Anomaly.Example(text, operations: [first.index]))
    }
    return Anomaly.group("rarely-ok", .unavailable, examples, "Too few requests succeeded.", explain: { $0 })
  }
}
