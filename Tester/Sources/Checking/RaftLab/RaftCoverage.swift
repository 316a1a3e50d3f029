import EddyHistory

/// Which of Raft's rules a trace allows Eddy to check.
struct RaftCoverage {
  /// Why the verdict cannot be valid: the trace is incomplete, or lacks fields that `--raft` requires.
  private(set) var gaps: [Evidence.Item] = []
  /// A sentence on the rules that were not checked; nil if all were.
  private(set) var remark: Diagnostic?
  /// Whether any node logs its vote.
  let hasVotes: Bool
  /// Whether the trace has the exact time of every commit.
  let hasAllCommits: Bool

  init(_ trace: RaftTrace, _ options: RaftLabOptions) {
    let cluster = ClusterView(trace)
    let fields: [(name: String, nodes: Set<Int>, level: RaftRequirement)] = [
      ("state line, such as `role=follower term=0 vote=-`,", trace.nodes { _ in true }, .elections),
      ("vote=", trace.nodes { $0.vote != nil }, .elections),
      ("log=", trace.nodes { $0.log != nil }, .replication),
      ("commit=", trace.nodes { $0.commit != nil }, .replication),
      ("line with applied= and state=", trace.nodes { $0.checksum != nil }, .snapshots),
    ]
    let missing = fields.first { $0.nodes.count < cluster.group.count }
    hasVotes = !fields[1].nodes.isEmpty
    hasAllCommits =
      trace.isOrdered && !trace.hasServices && trace.gap == nil
      && (missing == nil || missing?.level == .snapshots)

    if let gap = trace.gap {
      let advice =
        options.isLab || gap == RaftTrace.damagedFile
        ? "" : " To skip Raft's checks, pass --raft off to 'eddy test' or 'eddy simulate'."
      addGap(
        "Raft's invariants were not checked to the end, because \(gap).\(advice)",
        cause: trace.gapCause ?? gap)
    } else if let missing, missing.level != .snapshots || options.requires(.snapshots) {
      let nodes =
        missing.nodes.isEmpty
        ? "the nodes" : cluster.list(cluster.group.filter { !missing.nodes.contains($0) })
      let cause = "\(nodes) logged no \(missing.name)"
      if options.requires(missing.level) {
        addGap(
          "Raft's invariants were not all checked, because \(cause) on standard error. "
            + (trace.noteOnIgnoredLines
              ?? "If the node prints such lines, flush each one. See docs/reference/raft-lab.md."),
          cause: cause)
      } else if missing.level == .replication {
        remark = Diagnostic.note(
          .missingRaftField, "Raft's rules for logs were not all checked, because \(cause) field.",
          about: cause)
      } else {
        remark = Diagnostic.note(
          .missingRaftField, "Raft's invariants were not all checked, because \(cause) on standard error.",
          about: cause)
      }
    } else if let commit = Self.commitBeyondAllLogs(in: trace) {
      addGap(
        "Raft's rules for logs were not checked, because a node logged commit=\(commit), but no log= ever had that entry.",
        cause: "commit")
    } else if !trace.isOrdered {
      remark =
        Diagnostic.note(
          .unorderedStates,
          "Only eddy simulate checks the Raft rules \(RaftRule.needingOrder.map(\.rawValue).enumerated(limit: .max))."
        )
    }
    if trace.hasInferredLogs {
      let rule = RaftRule.logsDoNotMatch.rawValue
      addRemark(
        Diagnostic.note(
          .inferredLogs, "The Raft rule \(rule) was not checked, because a node logged last= instead of log=."
        ))
    }
    // Not a gap: a correct node prints the same line if it quotes a stale message.
    if let line = trace.ignoredChange {
      let text = """
        Lines such as `\(line)` differ from the node's state, but were not checked, because they look like debugging \
        output. If they report a state, print all fields and no other words.
        """
      addRemark(Diagnostic.note(.ignoredStateLines, text))
    }
    if trace.hasSkippedChecksums {
      addRemark(
        Diagnostic.note(
          .skippedChecksums, "A node's state= was not compared, because applied= was not on the same line."))
    }
  }

  private mutating func addRemark(_ note: Diagnostic) {
    if gaps.isEmpty { remark = [remark, note].compactMap { $0 }.combined }
  }

  /// The highest commit index, if no log reaches it. A sentinel entry may account for a difference of one.
  private static func commitBeyondAllLogs(in trace: RaftTrace) -> Int? {
    let states = trace.changes.lazy.compactMap(\.state).filter { $0.log != nil }
    let end = states.compactMap { $0.log?.last }.filter { $0.term > 0 }.map(\.index).max() ?? 0
    return states.compactMap(\.commit).max().flatMap { $0 > end + 1 ? $0 : nil }
  }

  private mutating func addGap(_ text: String, cause: String) {
    gaps.append(Evidence.Item(.input, "Raft state lines", count: 0, need: .everyRun, gap: text, cause: cause))
  }
}
