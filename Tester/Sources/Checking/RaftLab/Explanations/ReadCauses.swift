import EddyHistory
import EddyTiming
import EddyVerdicts

/// Finds which of Raft's two conditions for a read did not hold when a client got a wrong answer.
struct ReadCauses {
  let trace: RaftTrace
  let history: History

  /// The workload's anomaly, beginning with its cause if the state lines show one.
  func explaining(_ anomaly: Anomaly) -> Anomaly {
    // A stale read returns a state that once existed, so it breaks only the order in time.
    let name = anomaly.name
    guard name == "nonlinearizable" || name.hasSuffix("-realtime") || name.hasSuffix("-process") else {
      return anomaly
    }
    guard let index = anomaly.operations.first, history.indices.contains(index), let cause = cause(of: index)
    else { return anomaly }
    var result = anomaly
    let advice = "\(cause.question) See section 8 of the Raft paper."
    result.examples[0].explanation = "\(cause.sentence) \(anomaly.examples[0].explanation)"
    result.examples[0].remarks.append(advice.quoting(trace.quotes(cause.lines)))
    result.explanation =
      anomaly.isOneCase ? result.examples[0].explanation : "\(cause.sentence) \(anomaly.explanation)"
    return result
  }

  /// A leader may step down before its answer reaches the client, so its line at the start of the read counts.
  private func decidingLine(of node: Int, from start: Instant, to end: Instant) -> Int? {
    if let first = trace.lastLine(of: node, at: start), trace.changes[first].state?.role == .leader {
      return first
    }
    return trace.lastLine(of: node, at: end)
  }

  private func cause(of operation: Int) -> RaftCause? {
    let span = history.span(at: history.invocationIndex(of: operation))
    guard history[span.invocation].isRead, let end = span.end, let completion = span.completion,
      span.outcome == .ok || history.error(of: completion)?.name == "key-does-not-exist",
      let node = history[completion].node.flatMap(trace.nodes.firstIndex),
      let own = decidingLine(of: node, from: span.start, to: end), let term = trace.changes[own].state?.term,
      let election = trace.changes.firstIndex(where: { $0.state?.leads(term) == true }),
      trace.changes[election].time <= end
    else { return nil }
    let leader = trace.changes[election].node
    let answer = "\(trace.nodes[node]) answered a read at \(end.seconds)"
    let earlier = trace.changes.prefix { $0.time < span.start }
    for (index, change) in earlier.enumerated() {
      guard let state = change.state, state.role == .leader, state.term > term else { continue }
      return RaftCause(
        sentence: "\(answer) from term \(term), whose leader \(trace.nodes[leader]) was deposed: "
          + "\(trace.nodes[change.node]) had become the leader of term \(state.term) at \(change.time.seconds).",
        question: ClientRules.questionOnLeading, lines: [own, index])
    }
    let line = max(election, trace.lastLine(of: leader, at: span.start) ?? election)
    guard let state = trace.changes[line].state, let log = state.log,
      log.term(at: state.committedIndex) != term,
      let ahead = earlier.lastIndex(where: { ($0.state?.committedIndex ?? 0) > state.committedIndex })
    else { return nil }
    return RaftCause(
      sentence:
        "\(answer) that arrived before the leader \(trace.nodes[leader]) had committed an entry of its term \(term), "
        + "when the leader's commit index \(state.committedIndex) was out of date.",
      question: "Does a new leader commit an entry of its own term before it chooses the index of a read?",
      lines: [ahead, line])
  }
}
