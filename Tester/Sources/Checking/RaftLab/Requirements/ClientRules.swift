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

  /// The time by which a state line may follow a reply, apart from the fsyncs between them.
  private static let slack = Duration.milliseconds(20)

  /// The latest time of the state line that belongs to a reply. Any node may be the leader that has committed the entry.
  private func deadline(after reply: Instant, disks: DiskRecord) -> Instant {
    let usual: Instant = reply + Self.slack
    var deadlines: [Int: Instant] = [:]
    let first: Int = disks.events.partitioningIndex { $0.time > reply }
    // The limit keeps the check linear if a node never stops syncing.
    for event in disks.events[first...].prefix(16 * trace.nodes.count) {
      let deadline: Instant = deadlines[event.node] ?? usual
      guard case .sync(_, let start, _) = event.kind, start < deadline else { continue }
      let wait: Duration = event.time - max(start, reply)
      deadlines[event.node] = deadline + wait
    }
    return deadlines.values.max() ?? usual
  }

  /// Checks that some node committed something during each successful write. This catches state lines that are made up.
  func checkAcknowledgements(disks: DiskRecord) throws(RaftFinding) {
    // A snapshot takes several fsyncs. They are not recorded in real time, and a very long run drops the oldest.
    let hasSnapshots = trace.changes.contains { ($0.state?.log?.snapshot ?? .zero) != LogPosition.zero }
    let lacksSyncs: Bool = disks.events.isEmpty || disks.lastDroppedSync != nil
    let unrecorded = Duration.milliseconds(hasSnapshots && lacksSyncs ? 80 : 0)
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
        let node = history[span.completion ?? span.invocation].node.flatMap(trace.nodes.firstIndex)
      else { continue }
      let latest: Instant = deadline(after: end, disks: disks) + unrecorded
      func overlap(_ times: [Instant]) -> Bool {
        times[times.partitioningIndex { $0 >= span.start }...].first.map { $0 <= latest } ?? false
      }
      // A crash may come between a reply and its state line.
      guard latest <= trace.end, !overlap(rises), !overlap(crashes) else { continue }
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
