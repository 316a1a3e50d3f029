public import EddyTiming

extension Raft {
  /// Takes the state machine's state after all that was applied, in place of the log up to there.
  ///
  /// A leader keeps the entries that a follower within reach still lacks, up to twice the interval between snapshots:
  /// sending the state may take as long. Thesis, chapter 5.
  public mutating func compact(_ data: [UInt8], at now: Instant) {
    self.now = max(self.now, now)
    guard let position = log.position(at: commit), position.index > 0 else { return }
    snapshot = Snapshot(position: position, sessions: executed.last, data: data)
    var kept = commit
    if case .leader(let leader) = role {
      let earliest = log.index(before: commit, by: 2 * min(snapshotInterval, .max / 2))
      for (node, progress) in leader.progress.enumerated()
      where node != id && progress.keptIndex >= earliest
        && !progress.isUnresponsive(at: self.now, probeInterval: probeInterval)
      {
        kept = min(kept, progress.keptIndex)
      }
    }
    log.compact(through: kept)
    rewriteStorage()
  }

  /// The number of bytes that the log grows by between two snapshots.
  var snapshotInterval: Int { max(options.compactionThreshold, snapshot?.data.count ?? 0) }

  /// Asks the host to replace everything stored by the snapshot, the vote, and the entries that are kept.
  mutating func rewriteStorage() {
    guard !isLearner else { return }
    durability.write(keeping: log.last.index, lastIndex: log.last.index)
    let records: [RaftRecord?] = [
      snapshot.map { .snapshot($0, base: log.base) }, .vote(term: term, candidate: vote),
      .entries(after: log.base.index, log.entries(from: log.base.index + 1, limit: .max)),
    ]
    directives.append(.rewrite(records.compactMap(\.self)))
  }
}

// MARK: - The leader's side

extension Raft {
  /// Asks a follower that lacks compacted entries how much of the snapshot it has.
  mutating func offerSnapshot(to node: Int) {
    guard case .leader(let leader) = role, let snapshot else { return }
    let outgoing =
      if case .snapshot(let begun) = leader.progress[node].state { begun } else { OutgoingSnapshot(snapshot) }
    send([outgoing.received..<outgoing.received], of: outgoing, to: node)
  }

  /// Answers a follower's report of how much it has of the snapshot at an index.
  mutating func continueSnapshot(at index: Int, to node: Int, received: Int, echo: Int) {
    guard case .leader(let leader) = role, case .snapshot(var outgoing) = leader.progress[node].state,
      outgoing.snapshot.position.index == index
    else { return }
    let pieces = outgoing.pieces(afterReportOf: received, echo: echo, at: stamp, options)
    send(pieces, of: outgoing, to: node)
  }

  private mutating func send(_ pieces: [Range<Int>], of outgoing: OutgoingSnapshot, to node: Int) {
    guard case .leader(let leader) = role else { return }
    withLeader { [now] in
      $0.progress[node].state = .snapshot(outgoing)
      if !pieces.isEmpty { $0.progress[node].lastSent = now }
    }
    let snapshot = outgoing.snapshot
    for range in pieces {
      let piece = RaftMessage.SnapshotPiece(
        position: snapshot.position, sessions: snapshot.sessions, offset: range.lowerBound,
        total: snapshot.data.count, bytes: Array(snapshot.data[range]), stamp: leader.lastStamp)
      send(.snapshot(piece), to: node)
    }
  }
}
