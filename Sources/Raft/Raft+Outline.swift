// The parts of the state that a host needs to log it.

extension Raft {
  /// The node that this node has voted for in its current term.
  package var votedFor: Int? { vote }

  package var snapshotPosition: Position? { snapshot?.position }

  /// The last entry of each term after the snapshot, in order. O(terms × log entries).
  package var termEnds: [Position] {
    var ends: [Position] = []
    let start = snapshot?.position.index ?? log.base.index
    var end = log.last.index
    while end > start {
      let term = log[end].term
      ends.append(Position(term: term, index: end))
      var (before, first) = (start, end)
      while first - before > 1 {
        let middle = (before + first) / 2
        if log[middle].term < term { before = middle } else { first = middle }
      }
      end = before
    }
    return ends.reversed()
  }
}
