// What a node of a cluster can have sent or stored. The engine relies on it, and would trap at anything else.

extension RaftMessage {
  /// Whether the message can come from a node of a cluster of `count`. Anything else is ignored.
  func isWellFormed(count: Int) -> Bool {
    guard term >= 0, isRouteWellFormed(count: count) else { return false }
    switch body {
    case .append(let append):
      return append.previous.isWellFormed && append.commit >= 0
        && append.entries.allSatisfy { $0.term <= term && $0.batch?.isWellFormed(count: count) ?? true }
    case .report(let report):
      let isOutcomeWellFormed =
        switch report.outcome {
        case .none: true
        case .matches(let index): index >= 0
        case .differs(let index, let hint): index >= 0 && hint.isWellFormed
        case .snapshot(let index, let received): index >= 0 && received >= 0
        }
      return isOutcomeWellFormed && report.batch?.isWellFormed(count: count) ?? true
    case .voteRequest(let request): return request.last.isWellFormed
    case .vote(let vote): return vote.leader.map((0..<count).contains) ?? true
    case .snapshot(let piece):
      return piece.position.isWellFormed && areSessions(piece.sessions, count: count) && piece.offset >= 0
        && piece.total >= 0
    case .transfer, .doubt: return true
    }
  }
}

extension RaftMessage {
  private func isRouteWellFormed(count: Int) -> Bool {
    if case .through(let relay) = hearing, !(0..<count).contains(relay) { return false }
    guard let route else { return true }
    return route.origin != route.destination && (0..<count).contains(route.origin)
      && (0..<count).contains(route.destination)
  }
}

extension RaftRecord {
  /// Whether a node of a cluster of `count` can have stored the record. An engine must not be recovered from any other, such
  /// as one of a larger cluster.
  ///
  /// - Parameter count: The number of nodes.
  package func isWellFormed(count: Int) -> Bool {
    switch self {
    case .vote(let term, let candidate): term >= 0 && candidate.map((0..<count).contains) ?? true
    case .entries(let index, let entries):
      index >= 0 && entries.allSatisfy { $0.term >= 0 && $0.batch?.isWellFormed(count: count) ?? true }
    case .snapshot(let snapshot, let base):
      snapshot.position.isWellFormed && base.isWellFormed && areSessions(snapshot.sessions, count: count)
    }
  }

  /// Whether a node of a cluster of `count` can have stored these records in this order: each is well-formed, and the
  /// entries leave no gap and replace nothing that a snapshot holds. An engine must not be recovered from any others.
  ///
  /// - Parameters:
  ///   - records: All that a node has stored.
  ///   - count: The number of nodes.
  public static func areWellFormed(_ records: [RaftRecord], count: Int) -> Bool {
    var (base, commit, end) = (0, 0, 0)
    for record in records {
      guard record.isWellFormed(count: count) else { return false }
      switch record {
      case .vote: break
      case .entries(let index, let entries):
        guard (base...end).contains(index), index <= .max - entries.count else { return false }
        end = index + entries.count
      case .snapshot(let snapshot, let kept):
        (base, commit, end) = (kept.index, snapshot.position.index, kept.index)
      }
    }
    return (base...end).contains(commit)
  }
}

/// Whether these can be the numbers of the last commands of `count` nodes.
private func areSessions(_ sessions: [Int], count: Int) -> Bool {
  sessions.count == count && sessions.allSatisfy { (0...Batch.greatestNumber).contains($0) }
}

extension Position {
  fileprivate var isWellFormed: Bool { term >= 0 && index >= 0 }
}

extension Batch {
  /// Sums of numbers must not overflow.
  static let greatestNumber = Int.max / 2

  fileprivate func isWellFormed(count: Int) -> Bool {
    (0..<count).contains(origin) && session > 0 && first >= session && !commands.isEmpty
      && first <= Self.greatestNumber - commands.count
  }
}
