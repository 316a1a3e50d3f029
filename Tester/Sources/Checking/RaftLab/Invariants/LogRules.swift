import EddyHistory
import EddyTiming
import EddyVerdicts

/// The rules for logs that do not depend on what is committed.
struct LogRules {
  /// By term: the entry before the term's first entry, and where it was first seen.
  private var predecessors: [Int: (entry: LogPosition, node: Int, name: String, time: Instant)] = [:]

  private static let matchQuestion =
    "Does a follower check the index and the term of the previous entry, and remove conflicting entries, before it appends?"

  mutating func check(_ step: Transition) throws(RaftFinding) {
    guard let log = step.new.log, log != step.old?.log else { return }
    if let old = step.old?.log, !step.isRestart { try checkChange(from: old, to: log, step) }
    var previous = log.snapshot
    for span in log.spans {
      // The snapshot may end within a term.
      if span.term != previous.term { try checkStart(of: span, after: previous, step) }
      previous = span.last
    }
  }

  private func checkChange(from old: LogOutline, to log: LogOutline, _ step: Transition) throws(RaftFinding) {
    if log.snapshot.index < old.snapshot.index {
      throw RaftFinding(
        .snapshotWentBack,
        "\(step.name) replaced its snapshot of entry \(old.snapshot.index) with an older snapshot of entry "
          + "\(log.snapshot.index) at \(step.time.seconds).",
        "That undoes committed entries, which the leader may have counted on.",
        question: "What does a follower do with a snapshot that arrives late?")
    }
    guard step.wasLeader, step.new.role == .leader, !log.contains(old.last) else { return }
    throw RaftFinding(
      .leaderRewroteLog,
      "\(step.name) removed entry \(old.last.index) from its log at \(step.time.seconds), while it led term \(step.new.term).",
      "It went from \(old) to \(log).",
      question: "Can a message from another leader change the log of a node that stays the leader?")
  }

  private mutating func checkStart(of span: LogOutline.Span, after previous: LogPosition, _ step: Transition)
    throws(RaftFinding)
  {
    func start(after entry: LogPosition) -> String {
      "at index \(entry.index + 1)" + (entry.term > 0 ? ", after an entry of term \(entry.term)" : "")
    }
    let first = predecessors[span.term] ?? (previous, step.node, step.name, step.time)
    predecessors[span.term] = first
    guard first.entry != previous || span.term < previous.term else { return }
    let isAppend = step.new.role == .follower && !step.isRestart && step.old?.log?.contains(previous) == true
    let mistake =
      isAppend
      ? "appended entries after an entry that does not match the leader's log"
      : "has a log that no leader had"
    throw RaftFinding(
      .logsDoNotMatch,
      "\(step.name) \(mistake): at \(step.time.seconds), its entries of term \(span.term) start \(start(after: previous)).",
      first.entry == previous
        ? "The terms in a log never decrease."
        : "In the log of \(first.name) at \(first.time.seconds), they start \(start(after: first.entry)).",
      question: Self.matchQuestion
    ).resting(on: [first.node], at: first.time)
  }
}
