import EddyHistory
import EddyTiming
import EddyVerdicts

/// The rules for committed entries.
///
/// ``LogRules`` ensures that logs with a common entry agree before it. So most rules need only the last committed entry.
struct CommitRules {
  /// A step in which a node replaced its state machine.
  private struct Reload {
    let node: Int
    let name: String
    let time: Instant
    let isRestart: Bool
  }

  private var committed: CommittedLog
  private var checksums: [Int: (text: String, node: Int, name: String, time: Instant, reload: Reload?)] = [:]
  /// By node, until its checksum has agreed with an earlier checksum.
  private var reloads: [Int: Reload] = [:]
  /// The nodes that log their log. Before its first state line, such a node has no entries.
  private let nodesWithLogs: Set<Int>
  private let isOrdered: Bool

  init(_ trace: RaftTrace) {
    isOrdered = trace.isOrdered
    nodesWithLogs = trace.nodes { $0.log != nil }
    let hasSentinel = trace.changes.contains { $0.state?.term == 0 && $0.state?.commit == 1 }
    committed = CommittedLog(after: hasSentinel ? 1 : 0)
  }

  /// Checks the term of a new snapshot. A wrong term would otherwise be reported as a mismatch of logs.
  func checkSnapshot(_ step: Transition) throws(RaftFinding) {
    guard let log = step.new.log, log.snapshot.index > 0, log.snapshot != step.old?.log?.snapshot else {
      return
    }
    // A leader installs no snapshots, so its own log shows the term of an entry that it commits and compacts in one step.
    let own = step.wasLeader && step.new.role == .leader ? step.old?.log?.term(at: log.snapshot.index) : nil
    guard let term = committed.conflict(with: log.knownSpans[0], through: .max)?.part.span.term ?? own,
      term != log.snapshot.term
    else { return }
    let mistake = log.snapshot.term == step.new.term ? "its current term" : "the wrong term"
    throw RaftFinding(
      .appliedDiffers,
      "\(step.name) stored \(mistake) \(log.snapshot.term) with its snapshot of entry \(log.snapshot.index) at "
        + "\(step.time.seconds), but the committed entry \(log.snapshot.index) has term \(term).",
      question: "Which term does a node store with a snapshot?")
  }

  mutating func check(_ step: Transition, _ cluster: ClusterView) throws(RaftFinding) {
    if isOrdered, step.isElection { try checkCompleteness(step, cluster) }
    try checkAgreement(step)
    let isNewCommit = committed.extend(by: step)
    if isOrdered, let last = committed.parts.last {
      let holders = cluster.group.filter { holds($0, last.span.last, cluster) }
      if holders.count < cluster.majority {
        var finding =
          isNewCommit
          ? earlyCommit(of: last, holders, step, cluster) : loss(of: last, holders, step, cluster)
        let others = cluster.group.filter { !holders.contains($0) }
        if isNewCommit {
          finding.shortfall = (
            LateLines.Missing.entry(last.span.last), others, cluster.majority - holders.count
          )
        }
        // A follower that commits all that it appends would look like a node that omits lines.
        if step.new.role != .leader, step.new.committedIndex == step.new.log?.last.index {
          finding.shortfall = nil
        }
        throw finding.resting(on: others, at: step.time).resting(on: [last.node], at: last.time)
      }
      if isNewCommit { try checkTerm(of: last.span.last, holders, step, cluster) }
    }
    try checkChecksum(step)
  }

  private func holds(_ node: Int, _ entry: LogPosition, _ cluster: ClusterView) -> Bool {
    let member = cluster.members[node]
    if member.hasRestarted || !nodesWithLogs.contains(node) { return true }
    return member.state.map { $0.log?.contains(entry) ?? true } ?? false
  }

  private func checkCompleteness(_ step: Transition, _ cluster: ClusterView) throws(RaftFinding) {
    guard let log = step.new.log, let part = committed.parts.last(where: { $0.commitTerm < step.new.term }),
      !log.contains(part.span.last)
    else { return }
    var finding = RaftFinding(
      .leaderLacksCommitted,
      "\(step.name) became the leader of term \(step.new.term) at \(step.time.seconds) without "
        + "\(log.missingPart(of: part.span).words), which \(part.committer) had committed.",
      question: "Does a voter compare the candidate's log with its own, the last term first?"
    ).resting(on: [part.node], at: part.time)
    // The leader may already have appended an entry of its new term.
    let last = log.knownSpans.last { $0.term < step.new.term }?.last ?? LogPosition.zero
    for node in cluster.group {
      guard let state = cluster.members[node].state, state.term == step.new.term, node != step.node,
        state.vote == .node(step.node), let own = state.log?.last, own.isAhead(of: last)
      else { continue }
      let length = last.index > own.index ? "longer but " : ""
      finding.facts.insert(
        "\(cluster.names[node]) voted for \(step.name), whose log was \(length)less up to date than its own (last entry \(last) against \(own)).",
        at: 0)
      throw finding.resting(on: [node], at: step.time)
    }
    throw finding
  }

  private func checkAgreement(_ step: Transition) throws(RaftFinding) {
    for span in step.new.log?.spans ?? [] where span.term > 0 {
      guard let (index, part) = committed.conflict(with: span, through: step.new.committedIndex) else {
        continue
      }
      let mistake =
        step.new.role == .leader
        ? "" : "advanced its commit index beyond the entries that match the leader's log: it "
      throw RaftFinding(
        .appliedDiffers,
        "\(step.name) \(mistake)committed entry \(index) of term \(span.term) at \(step.time.seconds), but \(part.committer) had "
          + "committed an entry of term \(part.span.term) at that index.",
        question: step.new.role == .leader
          ? "Can a node win an election without all committed entries?"
          : "Which entries has a follower compared with the leader's log when it advances its commit index, even after a heartbeat?"
      ).resting(on: [part.node], at: part.time)
    }
  }

  private func earlyCommit(
    of part: CommittedLog.Part, _ holders: [Int], _ step: Transition, _ cluster: ClusterView
  ) -> RaftFinding {
    RaftFinding(
      .committedWithoutMajority,
      "\(step.name) committed entry \(part.span.last.index) of term \(part.span.term) at \(step.time.seconds), when only "
        + "\(cluster.list(holders)) had logged the entry.",
      risk(holders, cluster),
      question: step.new.role == .leader
        ? "What does a reply prove: about which follower, up to which index, and in which term?"
        : "How far may a follower advance its commit index?")
  }

  private func loss(of part: CommittedLog.Part, _ holders: [Int], _ step: Transition, _ cluster: ClusterView)
    -> RaftFinding
  {
    let (verb, question) =
      if step.isRestart {
        (
          "restarted without",
          "Are entries on disk, with fsync of the file and of a changed directory, before the node acknowledges them?"
        )
      } else if step.new.log?.snapshot != step.old?.log?.snapshot {
        (
          "replaced its snapshot and dropped",
          "Which entries must a node keep when it takes or installs a snapshot?"
        )
      } else if isNeedlessTruncation(step, cluster) {
        (
          "truncated its log without a conflict with the leader's log: it removed",
          "Does a follower keep its later entries when an old append message arrives late or twice?"
        )
      } else {
        ("removed", "When may a follower remove entries, given that messages can arrive late?")
      }
    return RaftFinding(
      .committedWithoutMajority,
      "\(step.name) \(verb) \((step.new.log?.missingPart(of: part.span) ?? part.span).words) at \(step.time.seconds), which "
        + "\(part.committer) had committed by \(part.time.seconds).",
      holders.isEmpty ? "No node has entry \(part.span.last.index) now." : risk(holders, cluster),
      question: question)
  }

  private func isNeedlessTruncation(_ step: Transition, _ cluster: ClusterView) -> Bool {
    guard let last = step.old?.log?.last else { return false }
    return cluster.members.contains { member in
      guard let state = member.state, state.leads(step.new.term) else { return false }
      return state.log?.contains(last) == true
    }
  }

  private func risk(_ holders: [Int], _ cluster: ClusterView) -> String {
    let others = cluster.group.filter { !holders.contains($0) }
    return others.count >= cluster.majority
      ? "\(cluster.list(others)) are a majority, and could elect a leader that overwrites the committed entry."
      : "A committed entry must be on \(cluster.majority) of the \(cluster.group.count) nodes."
  }

  private func checkTerm(of entry: LogPosition, _ holders: [Int], _ step: Transition, _ cluster: ClusterView)
    throws(RaftFinding)
  {
    let others = cluster.group.filter { !holders.contains($0) }
    guard step.new.role == .leader, entry.term < step.new.term, !others.isEmpty else { return }
    let rival = others.lazy.compactMap { node -> String? in
      guard let last = cluster.members[node].state?.log?.last, last.term > entry.term else { return nil }
      return "\(cluster.names[node]) lacks the entry, and its log ends in the later term \(last.term). "
        + "If \(cluster.names[node]) won the next election, it would overwrite the entry."
    }
    throw RaftFinding(
      .oldTermCommitted,
      "\(step.name), the leader of term \(step.new.term), committed entry \(entry.index) of the earlier term \(entry.term) at \(step.time.seconds), without committing an entry of its own term.",
      rival.first
        ?? "The entry is missing on \(cluster.list(others)). For all the leader knows, such a node has an entry of a later term, "
        + "with which it could win an election and overwrite the committed entry.",
      question: "Which entries may a leader commit by counting replicas (Figure 8)?"
    ).resting(on: others, at: step.time)
  }

  private mutating func checkChecksum(_ step: Transition) throws(RaftFinding) {
    let snapshot = step.new.log?.snapshot ?? LogPosition.zero
    if step.isRestart || step.old?.log?.contains(snapshot) == false {
      reloads[step.node] = Reload(
        node: step.node, name: step.name, time: step.time, isRestart: step.isRestart)
    }
    // Index 0 may stand for the first entry, or for no entry.
    guard let checksum = step.new.checksum, checksum.index > 0 else { return }
    let first =
      checksums[checksum.index] ?? (checksum.text, step.node, step.name, step.time, reloads[step.node])
    checksums[checksum.index] = first
    guard first.text != checksum.text else {
      if first.reload == nil { reloads[step.node] = nil }
      return
    }
    var finding = RaftFinding(
      .appliedDiffers,
      "\(step.name) had `state=\(checksum.text)` after entry \(checksum.index) at \(step.time.seconds), but \(first.name) had "
        + "`state=\(first.text)` after the same entry.",
      question:
        "Does a snapshot hold the whole state machine with its client sessions, and does the checksum depend on nothing else, such as the order of a hash map?"
    ).resting(on: [first.node], at: first.time)
    guard let reload = reloads[step.node] ?? first.reload else { throw finding }
    let event = reload.isRestart ? "restarted" : "installed a snapshot"
    finding.facts.insert(
      "\(reload.name) had a different state machine after it \(event) at \(reload.time.seconds).", at: 0)
    if reload.isRestart, snapshot.index > 0 {
      finding.question =
        "Are the snapshot and the shortened log stored in one atomic step, and both loaded? "
        + finding.question
    }
    throw finding.resting(on: [reload.node], at: reload.time)
  }
}
