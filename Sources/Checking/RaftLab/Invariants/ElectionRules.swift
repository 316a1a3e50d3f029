import EddyHistory
import EddyTiming
import EddyVerdicts

/// The rules for terms, votes and leaders.
struct ElectionRules {
  private struct NodeTerm: Hashable {
    let node: Int
    let term: Int
  }

  /// The first vote of each voter in each term.
  private var votes: [NodeTerm: (candidate: Int, time: Instant)] = [:]
  /// The nodes that may have voted for a candidate in a term.
  private var supporters: [NodeTerm: Set<Int>] = [:]
  private var leaders: [Int: (node: Int, time: Instant)] = [:]
  private var lastCrash: [Int: Instant] = [:]
  /// The last vote that each node has logged.
  private var lastVotes: [Int: RaftState.Vote] = [:]
  /// The nodes whose votes are all in the trace.
  private var knownVoters: Set<Int>

  init(_ trace: RaftTrace) {
    knownVoters = trace.nodes { $0.vote != nil }
    guard !trace.isOrdered else { return }
    // In real time, a vote may be read after the election that it decided, or not at all if its node was killed.
    if trace.gap != nil { knownVoters = [] }
    for change in trace.changes {
      if let state = change.state {
        noteSupport(by: change.node, state)
      } else {
        knownVoters.remove(change.node)
      }
    }
    lastVotes = [:]
  }

  mutating func noteCrash(of node: Int, at time: Instant) { lastCrash[node] = time }

  mutating func forgetVotes(of node: Int) {
    votes = votes.filter { $0.key.node != node }
    lastVotes[node] = nil
  }

  /// Takes a state from the middle of a handler. Its vote may be left over from the previous term.
  mutating func take(intermediate step: Transition, _ cluster: ClusterView) throws(RaftFinding) {
    // A candidate may set its vote before it raises its term.
    let isCandidacy = step.new.role == .candidate && step.new.term > step.old?.term ?? 0
    let isNewVote =
      step.new.vote != lastVotes[step.node] && (step.new.vote != .node(step.node) || isCandidacy)
    noteSupport(by: step.node, step.new)
    if isNewVote { try checkVote(step, cluster) }
  }

  mutating func check(_ step: Transition, _ cluster: ClusterView) throws(RaftFinding) {
    noteSupport(by: step.node, step.new)
    try checkTerm(step)
    try checkVote(step, cluster)
    guard step.isElection else { return }
    try checkRivals(step, cluster)
    try checkMajority(step, cluster)
  }

  private mutating func noteSupport(by voter: Int, _ state: RaftState) {
    lastVotes[voter] = state.vote ?? lastVotes[voter]
    guard case .node(let candidate) = lastVotes[voter] else { return }
    supporters[NodeTerm(node: candidate, term: state.term), default: []].insert(voter)
  }

  private func checkTerm(_ step: Transition) throws(RaftFinding) {
    guard let old = step.old, step.new.term < old.term else { return }
    throw RaftFinding(
      .termWentBack,
      "\(step.name) went back from term \(old.term) to term \(step.new.term) at \(step.time.seconds)\(step.isRestart ? ", after a restart" : "").",
      question: step.isRestart
        ? "Is the term on disk, with fsync of the file and of a changed directory, before the node logs it or sends a message?"
        : "What does the node do with a message from an older term?")
  }

  private mutating func checkVote(_ step: Transition, _ cluster: ClusterView) throws(RaftFinding) {
    guard case .node(let candidate) = step.new.vote else { return }
    let key = NodeTerm(node: step.node, term: step.new.term)
    let first = votes[key] ?? (candidate, step.time)
    votes[key] = first
    guard first.candidate != candidate else { return }
    let hasRestarted = lastCrash[step.node].map { $0 >= first.time } ?? false
    throw RaftFinding(
      .twoVotes,
      "\(step.name) voted twice in term \(key.term): for \(cluster.names[first.candidate]) at \(first.time.seconds), "
        + "and \(hasRestarted ? "after a restart " : "")for \(cluster.names[candidate]) at \(step.time.seconds).",
      "With such votes, two candidates can both win the term.",
      question: hasRestarted
        ? "Is the vote on disk before the node replies, and does the node load it?"
        : "When may a node grant a vote, and when may it forget its vote?")
  }

  private mutating func checkRivals(_ step: Transition, _ cluster: ClusterView) throws(RaftFinding) {
    let first = leaders[step.new.term] ?? (step.node, step.time)
    leaders[step.new.term] = first
    guard first.node != step.node else { return }
    let missing = missingVotes(step, cluster)
    throw RaftFinding(
      .twoLeaders,
      "\(step.name) became the leader of term \(step.new.term) at \(step.time.seconds)\(missing?.phrase ?? ""), "
        + "but \(cluster.names[first.node]) had become the leader of that term at \(first.time.seconds).",
      missing?.voters,
      question: missing != nil
        ? Self.questionOnCounting
        : "Does each node vote only once per term, and does a candidate count each vote of its current term only once?"
    )
  }

  private func checkMajority(_ step: Transition, _ cluster: ClusterView) throws(RaftFinding) {
    guard let missing = missingVotes(step, cluster) else { return }
    throw RaftFinding(
      .leaderWithoutVotes,
      "\(step.name) became the leader of term \(step.new.term) at \(step.time.seconds)\(missing.phrase).",
      missing.voters, question: Self.questionOnCounting)
  }

  private static let questionOnCounting =
    "What does a candidate do with a vote that arrives twice, or with a vote from an earlier term?"

  /// Describes the votes for a new leader; nil if a majority may have voted for it.
  private func missingVotes(_ step: Transition, _ cluster: ClusterView) -> (phrase: String, voters: String)? {
    let logged = supporters[NodeTerm(node: step.node, term: step.new.term), default: []]
    let voters = cluster.group.filter {
      $0 == step.node || logged.contains($0) || !knownVoters.contains($0) || cluster.members[$0].hasRestarted
    }
    guard voters.count < cluster.majority else { return nil }
    return (
      " with \(voters.count) of the \(cluster.majority) votes that it needs",
      "Only \(cluster.list(voters)) had voted for \(step.name) in term \(step.new.term)."
    )
  }
}
