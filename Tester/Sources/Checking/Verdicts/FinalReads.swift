package import EddyHistory
import EddyTiming

/// The reads that must show every update. Sets, counters and banks all use this rule.
///
/// A final read is marked as final and begins after the last update. Many tools mark nothing. Then a read is final if it
/// begins at least 5 s after the last update.
///
/// A test may read until a node has caught up, so a read does not count if a later read of the same node succeeded. A
/// read without a node counts as a read of its client's own node.
package struct FinalReads {
  package typealias Read = (invocation: Int, completion: Int)

  /// The time that nodes get to converge if no read is marked. Maelstrom waits for 10 s, and marks only some reads.
  fileprivate static let rest = Duration.seconds(5)

  /// Why a history without final reads cannot prove that an update is lost.
  static func reasonIfMissing(for anomalies: [Anomaly]) -> String {
    guard !anomalies.contains(where: { $0.category == .unread }) else {
      return """
        some records were never polled, but the history ends too early to prove that they are lost. After the last \
        send, poll for 5 s with "final?": true, or for 10 s without that field.
        """
    }
    return """
      some updates are missing on some nodes, but the history has no final reads, so the updates may have arrived \
      later. After the last update has ended, read with "final?": true, or wait for 5 s and then read.
      """
  }

  /// The final reads that succeeded, in the order of their completions.
  package private(set) var reads: [Read] = []
  /// For a history without final reads: each node's last read that began after the last update. These reads can show
  /// that nothing is lost, but not that something is.
  package private(set) var lastReads: [Read] = []
  /// Whether the history marks its final reads.
  package let areMarked: Bool
  /// The number of readers whose marked reads all failed or timed out.
  private var failedCount = 0
  /// The number of marked reads that began before the last update had ended.
  private let earlyCount: Int

  /// - Parameter updates: The functions that a final read must follow.
  /// - Complexity: O(length of the history).
  package init(_ history: History, read: String, after updates: Set<String>) {
    let isRead = history.entryLabels.map { $0.function.lowercased() == read.lowercased() }
    let isUpdate = history.entryLabels.map { updates.contains($0.function) }
    // An update without an acknowledgment may be completed by a timeout long after the final reads.
    var lastEffect = -1
    var lastEntry = -1
    for span in history.spans where isUpdate[span.label] {
      lastEntry = max(lastEntry, span.completion ?? span.invocation)
      guard span.outcome != .fail else { continue }
      lastEffect = max(lastEffect, span.outcome == .ok ? span.completion ?? 0 : span.invocation)
    }
    let later = history.spans.filter { isRead[$0.label] && $0.invocation > lastEffect }
    func isMarked(_ span: OperationSpan) -> Bool {
      history.outline(of: span.invocation).isFinal
        || history.outline(of: span.completion ?? span.invocation).isFinal
    }
    let marked = later.filter(isMarked)
    earlyCount = history.spans.count { isRead[$0.label] && $0.invocation < lastEffect && isMarked($0) }
    areMarked = !marked.isEmpty
    func reader(of span: OperationSpan) -> Reader {
      history.entryLabels[span.label].node.map(Reader.node) ?? .client(history.client(of: span.invocation))
    }
    guard !areMarked else {
      reads = Self.lastSuccesses(among: marked, by: reader)
      failedCount = Set(marked.map(reader)).subtracting(marked.filter { $0.outcome == .ok }.map(reader)).count
      return
    }
    let last = Self.lastSuccesses(among: later.filter { $0.invocation > lastEntry }, by: reader)
    let calm = lastEntry < 0 ? .zero : history.outline(of: lastEntry).time + Self.rest
    reads = last.filter { history.outline(of: $0.invocation).time >= calm }
    if reads.isEmpty { lastReads = last }
  }

  /// A clause for ``CheckResult/coverage``.
  package var coverage: String {
    let failed = failedCount == 0 ? "" : " (\(failedCount.grouped) more did not succeed)"
    let early =
      earlyCount == 0 ? "" : " (not counting \(earlyCount.counted("marked read")) before the last update)"
    return (reads.isEmpty ? "no final read" : reads.count.counted("final read")) + failed + early
  }

  private enum Reader: Hashable {
    case node(String)
    case client(Int)
  }

  /// The successful reads after whose end no successful read of the same reader began.
  private static func lastSuccesses(among reads: [OperationSpan], by reader: (OperationSpan) -> Reader)
    -> [Read]
  {
    var lastStart: [Reader: Int] = [:]
    var last: [Read] = []
    for read in reads.reversed() where read.outcome == .ok {
      let start = lastStart[reader(read)] ?? read.invocation
      lastStart[reader(read)] = start
      if let completion = read.completion, completion > start { last.append((read.invocation, completion)) }
    }
    return last.sorted { $0.completion < $1.completion }
  }
}

extension History {
  /// Whether the history of a set, a counter or a log ends before its final reads.
  ///
  /// A log is polled until every record has been seen, so its final polls must continue for 5 s.
  package var endsEarly: Bool {
    let updates: Set = ["add", "broadcast", "send"]
    guard let update = last(where: { $0.isClient && updates.contains($0.function) }) else { return false }
    guard update.function == "send" else {
      return FinalReads(self, read: "read", after: updates).reads.isEmpty
    }
    let polls = self[update.index...].filter { entry in
      entry.isClient && entry.function == "poll"
        && (entry.isFinal || entry.kind == .invoke && entry.time - update.time >= FinalReads.rest)
    }
    guard let first = polls.first, let last = polls.last else { return true }
    return last.time - first.time < FinalReads.rest
  }
}
