import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// Compares what the clients of `lin-kv` and `txn-list-append` saw with what the nodes logged.
struct ClientRules {
  let trace: RaftTrace
  let history: History

  static let questionOnLeading =
    "Before a leader answers, has a majority replied to a message that it sent after the request arrived?"

  /// The time by which a state line may follow a reply. A handler that stores a snapshot in between needs up to six fsyncs:
  /// a file and its directory for each of the snapshot, the log and the state.
  private func slack(on disks: DiskRecord) -> Duration {
    // A run in real time does not record its fsyncs.
    let hasSnapshots = trace.changes.contains { ($0.state?.log?.snapshot ?? .zero) != LogPosition.zero }
    if hasSnapshots, disks.events.isEmpty { return Duration.milliseconds(100) }
    var longestSync = Duration.zero
    for event in disks.events {
      if case .sync(_, let start, _) = event.kind { longestSync = max(longestSync, event.time - start) }
    }
    return max(Duration.milliseconds(20), longestSync * 6)
  }

  /// Checks that some node committed something during each successful write. This catches state lines that are made up.
  func checkAcknowledgements(disks: DiskRecord) throws(RaftFinding) {
    let slack = slack(on: disks)
    var commits = trace.nodes.map { _ in 0 }
    let rises = trace.changes.compactMap { change -> Instant? in
      guard let commit = change.state?.commit else { return nil }
      defer { commits[change.node] = commit }
      return commit > commits[change.node] ? change.time : nil
    }
    let crashes = trace.changes.filter { $0.kind == .stopped }.map(\.time)
    var written: Set<String> = []
    // If indices start at 0, the commit of the first entry is no rise.
    var mayBeFirstEntry = true
    for span in history.spans {
      let request = history[span.invocation]
      // Writing a value again may change nothing, and then needs no entry.
      guard let effect = request.effect, written.insert(effect).inserted, span.outcome == .ok,
        let end = span.end,
        end + slack <= trace.end,
        let node = history[span.completion ?? span.invocation].node.flatMap(trace.nodes.firstIndex)
      else { continue }
      func overlap(_ times: [Instant]) -> Bool {
        times[times.partitioningIndex { $0 >= span.start }...].first.map { $0 <= end + slack } ?? false
      }
      // A crash may come between a reply and its state line.
      guard !overlap(rises), !overlap(crashes) else { continue }
      if mayBeFirstEntry, rises.first.map({ $0 > end }) ?? true {
        mayBeFirstEntry = false
        continue
      }
      throw RaftFinding(
        .acknowledgedWithoutCommit,
        "\(trace.nodes[node]) acknowledged a `\(request.function)` at \(end.seconds), but no node had committed an entry since the "
          + "request arrived at \(span.start.seconds).",
        question:
          "Does the leader reply only after it has committed the entry, and does it log every new commit index?"
      ).at(end, on: node, in: trace).citing([span.completion ?? span.invocation]).resting(
        on: Array(trace.nodes.indices), at: end)
    }
  }

  /// The first operation of an anomaly that a leader answered after a later term had got its own leader.
  func deposedLeader(in example: Anomaly.Example) -> RaftFinding? {
    for index in example.operations.prefix(Anomaly.operationLimit) where history.indices.contains(index) {
      let span = history.span(at: history.invocationIndex(of: index))
      let request = history[span.invocation]
      guard let end = span.end, let completion = span.completion,
        span.outcome == .ok || history.error(of: completion)?.name == "key-does-not-exist",
        let node = history[completion].node.flatMap(trace.nodes.firstIndex),
        let state = ClusterView(trace, at: end).members[node].liveState, state.role == .leader,
        let election = trace.changes.first(where: {
          $0.state?.role == .leader && $0.state?.term ?? 0 > state.term
        }),
        election.time < span.start, let term = election.state?.term
      else { continue }
      return RaftFinding(
        "deposed-leader-answered",
        "\(trace.nodes[node]) answered a `\(request.function)` at \(end.seconds) as the leader of term \(state.term), but "
          + "\(trace.nodes[election.node]) had become the leader of term \(term) at \(election.time.seconds).",
        question:
          "\(Self.questionOnLeading) See section 8 of the Raft paper."
      ).at(end, on: node, in: trace).citing([completion]).resting(on: [node], at: end).resting(
        on: [election.node], at: election.time)
    }
    return nil
  }
}

extension Operation {
  var isRead: Bool {
    function == "read" || function == "txn" && value?.decoded().elements.allSatisfy { $0[0] == "r" } == true
  }

  /// What an invocation writes, as text; nil if it may write nothing.
  fileprivate var effect: String? {
    guard let value = value?.decoded() else { return nil }
    switch function {
    case "write": return value.description
    case "cas": return JSONValue.array([value[0] ?? .null, value[1]?[1] ?? .null]).description
    case "txn": return value.elements.first { $0[0] == "append" }?.description
    default: return nil
    }
  }
}
