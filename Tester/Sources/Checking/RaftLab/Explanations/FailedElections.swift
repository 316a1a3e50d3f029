import EddyHistory
import EddyTiming

/// Finds why a connected majority elected no leader.
struct FailedElections {
  private typealias Line = (index: Int, node: Int, state: RaftState)

  private let trace: RaftTrace
  private let cluster: ClusterView
  private let nodes: [Int]
  /// For each term with a candidate, in order: the last line of each node in that term.
  private let elections: [[Line]]

  /// - Parameter cluster: The states at the end of the period.
  init(_ trace: RaftTrace, _ cluster: ClusterView, among nodes: [Int], during period: ClosedRange<Instant>) {
    var terms: [Int: [Line]] = [:]
    for (index, change) in trace.changes.enumerated() where period.contains(change.time) {
      guard nodes.contains(change.node), let state = change.state else { continue }
      terms[state.term]?.removeAll { $0.node == change.node }
      terms[state.term, default: []].append((index, change.node, state))
    }
    let ordered: [[Line]] = terms.keys.sorted().compactMap { terms[$0] }
    self.trace = trace
    self.cluster = cluster
    self.nodes = nodes
    elections = ordered.filter { lines in lines.contains { $0.state.role == .candidate } }
  }

  /// Nil if the lines do not show the cause.
  var cause: RaftCause? {
    if let cause = unknownRole { return cause }
    // The period may have cut a single election short.
    guard elections.count > 1, cluster.leader(among: nodes) == nil else { return nil }
    for lines in elections.dropLast() {
      for candidate in lines where candidate.state.role == .candidate {
        if let cause = defeat(of: candidate, lines) { return cause }
      }
    }
    return splitVotes ?? missingCandidate
  }

  private var unknownRole: RaftCause? {
    guard !trace.changes.contains(where: { $0.state?.role == .leader }) else { return nil }
    // A leader has voted for itself. So may a pre-candidate, which rightly counts as a follower.
    for (index, change) in trace.changes.enumerated().reversed()
    where change.state?.vote == .node(change.node) {
      guard let text = change.line, let line = Array(text.utf8).withUnsafeBytes({ StateLine($0) }),
        line.role == nil, let role = line[.role], !role.lowercased().contains("pre")
      else { continue }
      return RaftCause(
        sentence:
          "\(trace.nodes[change.node]) logged `role=\(role.visible(limit: 40))`, which is none of Raft's roles and counts as a follower.",
        question: "Does the node print its role as leader, candidate or follower?", lines: [index])
    }
    return nil
  }

  private func defeat(of candidate: Line, _ lines: [Line]) -> RaftCause? {
    let (name, term) = (trace.nodes[candidate.node], candidate.state.term)
    let voters = lines.filter { $0.state.vote == .node(candidate.node) }
    if voters.count >= cluster.majority {
      return RaftCause(
        sentence: "\(name) did not become the leader of term \(term), although a majority had voted for it.",
        question: "Does a voter reply, and does a candidate count the votes, including its own?",
        lines: voters.map { $0.index })
    }
    let last = candidate.state.log?.last ?? LogPosition.zero
    for voter in lines where voter.state.role == .follower && voter.state.vote == .nobody {
      if let own = voter.state.log?.last, own.isAhead(of: last) { continue }
      let logs = last == .zero ? "" : " and the log of \(name) was at least as up to date as its own"
      return RaftCause(
        sentence:
          "\(trace.nodes[voter.node]) logged no vote for \(name) in term \(term), although it had not voted\(logs).",
        question: last == .zero
          ? "When must a node grant its vote?"
          : "Does a voter compare the last terms first, and the last indexes only if the terms are equal?",
        lines: [candidate.index, voter.index])
    }
    return nil
  }

  private var splitVotes: RaftCause? {
    for lines in elections.dropLast() {
      guard lines.count == nodes.count, lines.allSatisfy({ $0.state.role == .candidate }) else { return nil }
    }
    return RaftCause(
      sentence: "\(cluster.list(nodes)) split the vote in every term, because they all became candidates.",
      question:
        "Do the random timeouts differ from node to node and from election to election, and do requests for votes arrive?",
      lines: elections[0].map { $0.index })
  }

  private var missingCandidate: RaftCause? {
    let candidates: [Line] = elections.joined().filter { $0.state.role == .candidate }
    for node in nodes {
      guard let last = cluster.members[node].state?.log?.last,
        candidates.allSatisfy({ last.isAhead(of: $0.state.log?.last ?? last) })
      else { continue }
      return RaftCause(
        sentence:
          "\(trace.nodes[node]) never became a candidate, although its log was more up to date than that of every candidate.",
        question:
          "Does a deposed leader start its election timer, and does the timer keep running when a node denies a vote?",
        lines: elections[0].map { $0.index })
    }
    return nil
  }
}
