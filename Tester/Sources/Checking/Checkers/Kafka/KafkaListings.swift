package import EddyHistory
package import EddyVerdicts
import EddyWire

/// Checks the replies to `list_committed_offsets`.
package enum KafkaListings {
  /// The final operation that lists keys with acknowledged commits above 0. Its result is the reply's `offsets`.
  package static let function = "list-offsets"
  /// The error with which a client rejects an offset beyond an uncommitted record. Only the clients can tell, because Jepsen's form
  /// of an `assign` has no offsets.
  package static let uncommitted = "uncommitted-offset"

  static func uncommittedOffsets(in history: History) -> [Anomaly] {
    let failures = history.entries { $0.isClient && $0.hasError }
    let wrong: [Operation] = failures.filter { $0.error?.name == uncommitted }
    let anomalies = Anomaly.group(
      uncommitted, .other, wrong,
      "\(wrong.count.grouped) replies to `list_committed_offsets` skipped a record that no client had committed."
    ) { entry in
      Anomaly.Example(
        """
        The reply to `list_committed_offsets` \(entry.whereAndWhen) is wrong: \(entry.error?.text ?? ""). A consumer \
        that resumes there skips records.
        """, operations: [entry.index])
    }
    return anomalies.map(\.beyondMaelstrom)
  }

  /// The final listings that show none of their commits. Single offsets may be stale, as they are in `seq-kv`.
  package static func missingCommits(in history: History, unchecked: inout [UncheckedRule]) -> [Anomaly] {
    if let rule = UncheckedRule.unanswered(function, rule: "missing-commit", in: history) {
      unchecked.append(rule)
    } else if Array(history.entries(of: function, .ok)).isEmpty {
      let reason = "the run has no final listing, which requires healed faults and commits of many keys"
      unchecked.append(UncheckedRule(name: "missing-commit", reason: reason))
    }
    var examples: [Anomaly.Example] = []
    for listing in history.entries(of: function, .ok) {
      guard let keys = history.invocation(of: listing)?.value?.decoded().strings,
        let offsets = listing.value?.decoded()
      else { continue }
      let listed: [Int] = keys.compactMap { offsets[$0]?.integer }
      guard listed.allSatisfy({ $0 <= 0 }) else { continue }
      let commit = history.entries(of: "poll", .ok).first { poll in
        let polled = KafkaMicroOperation.highestOffsets(KafkaMicroOperation.list(poll.value))
        return keys.contains { polled[$0, default: 0] > 0 }
      }
      guard let commit else { continue }
      let text = """
        The final `list_committed_offsets` \(listing.whereAndWhen) returned \(listing.shortValue) for the keys \
        \(keys.enumerated(limit: 8)). Clients had committed an offset above 0 for each, first after the poll \
        \(commit.whereAndWhen).
        """
      examples.append(Anomaly.Example(text, operations: [listing.index, commit.index]))
    }
    return Anomaly.group(
      "missing-commit", .other, examples,
      "\(examples.count.grouped) final replies to `list_committed_offsets` showed none of the acknowledged commits.",
      explain: { $0 })
  }
}
