import EddyHistory

/// How often the situations that test a Raft node occurred in a run.
struct RaftSituations {
  /// Each situation, with the words for its absence.
  static let all: [(situation: RaftRequirement, absence: String)] = [
    (.leaderChange, "the leader never changed"),
    (.rivalCandidates, "no two nodes were candidates at the same time"),
    (.truncation, "no node removed entries from its log"),
    (.recovery, "no node restarted with a stored term"),
    (.installation, "no node installed a snapshot from another node"),
    (.retry, "no client retried a request"),
  ]

  private var counts: [RaftRequirement: Int] = [:]

  init(_ trace: RaftTrace) {
    counts[.retry] = trace.usage.retries
    var cluster = ClusterView(trace)
    var lastLeader: Int?
    var newestSnapshot = 0
    for change in trace.changes {
      let member = cluster.members[change.node]
      cluster.apply(change)
      guard let new = change.state else { continue }
      if RaftTrigger.leader.occurs(from: member.liveState, to: new, on: change.node) {
        count(.leaderChange, if: lastLeader ?? change.node != change.node)
        lastLeader = change.node
      }
      if RaftTrigger.candidate.occurs(from: member.liveState, to: new, on: change.node) {
        count(.rivalCandidates, if: cluster.members.count { $0.liveState?.role == .candidate } > 1)
      }
      // `term-went-back` checks that the term is still there.
      count(.recovery, if: member.hasRestarted && member.state?.term ?? 0 > 0)
      guard let old = member.liveState?.log, let log = new.log else { continue }
      count(.truncation, if: !log.contains(old.last))
      count(.installation, if: !old.contains(log.snapshot) && log.snapshot.index <= newestSnapshot)
      newestSnapshot = max(newestSnapshot, log.snapshot.index)
    }
  }

  subscript(situation: RaftRequirement) -> Int { counts[situation, default: 0] }

  private mutating func count(_ situation: RaftRequirement, if hasOccurred: Bool) {
    if hasOccurred { counts[situation, default: 0] += 1 }
  }

  /// An item for each situation that the options require.
  func evidence(for options: RaftLabOptions) -> [Evidence.Item] {
    Self.all.filter { options.requires($0.situation) }.map { situation, absence in
      Evidence.Item(
        .checker, "--raft \(situation.rawValue)", count: self[situation], need: .run,
        ifNever: "\(absence), so that situation was not tested (--raft \(situation.rawValue)).")
    }
  }
}
