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
  /// The nodes whose first state after their last restart had an earlier vote.
  private var rememberingNodes: Set<Int> = []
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

  mutating func noteCrash(of node: Int, at time: Instant) {
    lastCrash[node] = time
    rememberingNodes.remove(node)
  }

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
    let mistake = step.isRestart ? "forgot its term in a restart, and " : ""
    throw RaftFinding(
      .termWentBack,
      "\(step.name) \(mistake)went back from term \(old.term) to term \(step.new.term) at \(step.time.seconds).",
      question: step.isRestart
        ? "Is the term on disk, with fsync of the file and of a changed directory, before the node logs it or sends a message?"
        : "What does the node do with a message from an older term?")
  }

  private mutating func checkVote(_ step: Transition, _ cluster: ClusterView) throws(RaftFinding) {
    guard case .node(let candidate) = step.new.vote else { return }
    let key = NodeTerm(node: step.node, term: step.new.term)
    let first = votes[key] ?? (candidate, step.time)
    votes[key] = first
    guard first.candidate != candidate else {
      if step.isRestart { rememberingNodes.insert(step.node) }
      return
    }
    let hasRestarted = lastCrash[step.node].map { $0 >= first.time } ?? false
    let hasForgotten = hasRestarted && !rememberingNodes.contains(step.node)
    let mistake = hasForgotten ? "forgot its vote in a restart, and " : ""
    throw RaftFinding(
      .twoVotes,
      "\(step.name) \(mistake)voted twice in term \(key.term): for \(cluster.names[first.candidate]) at \(first.time.seconds), "
        + "and for \(cluster.names[candidate]) at \(step.time.seconds).",
      "With such votes, two candidates can both win the term.",
      question: hasForgotten
        ? "Is the vote on disk before the node replies, and does the node load it?"
        : "When may a node grant a vote, and when may it forget its vote?"
    ).resting(on: [step.node], at: first.time)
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
    ).resting(on: [first.node], at: first.time)
  }

  private func checkMajority(_ step: Transition, _ cluster: ClusterView) throws(RaftFinding) {
    guard let missing = missingVotes(step, cluster) else { return }
    let count = cluster.group.count - missing.others.count
    // With a vote from another node, the candidate may just as well have counted that vote twice.
    let old = count == 1 ? oldVote(for: step, among: missing.others) : nil
    let clause =
      old.map { ": the vote of \(cluster.names[$0.node]) was for the earlier term \($0.term)" } ?? ""
    var finding = RaftFinding(
      .leaderWithoutVotes,
      "\(step.name) became the leader of term \(step.new.term) at \(step.time.seconds)\(missing.phrase)\(clause).",
      missing.voters, question: Self.questionOnCounting)
    if let old, let vote = votes[old] { finding = finding.resting(on: [old.node], at: vote.time) }
    let vote = LateLines.Missing.vote(candidate: step.node, term: step.new.term)
    finding.shortfall = (vote, missing.others, cluster.majority - count)
    throw finding.resting(on: cluster.group, at: step.time)
  }

  /// A vote for a new leader in the previous term, if it did not win that term.
  private func oldVote(for step: Transition, among nodes: [Int]) -> NodeTerm? {
    let term = step.new.term - 1
    guard leaders[term]?.node != step.node else { return nil }
    return nodes.map { NodeTerm(node: $0, term: term) }.first { votes[$0]?.candidate == step.node }
  }

  private static let questionOnCounting =
    "What does a candidate do with a vote that arrives twice, or with a vote from an earlier term?"

  /// Describes the votes for a new leader; nil if a majority may have voted for it.
  private func missingVotes(_ step: Transition, _ cluster: ClusterView) -> (
    phrase: String, voters: String, others: [Int]
  )? {
    let logged = supporters[NodeTerm(node: step.node, term: step.new.term), default: []]
    let voters = cluster.group.filter {
      $0 == step.node || logged.contains($0) || !knownVoters.contains($0) || cluster.members[$0].hasRestarted
    }
    guard voters.count < cluster.majority else { return nil }
    return (
      " with \(voters.count) of the \(cluster.majority) votes that it needs",
      "Only \(cluster.list(voters)) had voted for \(step.name) in term \(step.new.term).",
      cluster.group.filter { !voters.contains($0) }
    )
  }
}
