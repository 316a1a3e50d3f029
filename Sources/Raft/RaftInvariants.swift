public import EddyTiming

/// Watches all nodes of a simulated cluster, and tells which of the paper's properties they violate.
///
/// It is called after every event. Figure 3 of the Raft paper; the sixth is about leases, the seventh about indices. O(nodes² × entries that
/// are new or not committed) per call.
public struct RaftInvariants: Sendable {
  /// The leader of each term.
  private var leaders: [Int: Int] = [:]
  /// The entries that were committed, from index 1 on, as some node applied them, with the term in which it did. Those
  /// that no node had when it first applied a later one, by a snapshot, are nil.
  private var committed: [(entry: Entry, term: Int)?] = []
  /// Each node's log when it was last seen as a leader, with the term.
  private var leaderLogs: [Int: (term: Int, last: Position)] = [:]

  /// The index up to which each node's applied entries were compared with `committed`.
  private var comparedIndex: [Int: Int] = [:]
  /// The leader whose log holds the first `count` of `committed`.
  private var complete: (leader: Int, term: Int, count: Int) = (0, 0, 0)

  public init() {}

  /// Checks the nodes after an event. Nodes that are down are not given.
  ///
  /// - Parameters:
  ///   - nodes: The nodes that run.
  ///   - clock: The reading of the clock of the node with this index; nil if the node stands still, so that it reads
  ///     nothing.
  /// - Returns: A violated property in words; nil if there is none.
  public mutating func check(_ nodes: [Raft], clock: (Int) -> Instant?) -> String? {
    for node in nodes {
      if let violation = checkIndices(node) ?? checkLeader(node) ?? noteCommitted(node) { return violation }
    }
    return checkLogMatching(nodes) ?? checkLeaderCompleteness(nodes) ?? checkElectability(nodes)
      ?? checkAcknowledged(nodes) ?? checkReaders(nodes, clock) ?? checkLeases(nodes, clock)
  }

  private func checkIndices(_ node: Raft) -> String? {
    let end = node.log.last.index
    guard (node.log.base.index...end).contains(node.commit), node.durability.durableIndex <= end else {
      return "indices: node \(node.id) has committed or stored more than its log"
    }
    guard case .leader(let leader) = node.role else { return nil }
    let unsound = leader.progress.indices.first { $0 != node.id && !leader.progress[$0].isInOrder(upTo: end) }
    return unsound.map { "indices: leader \(node.id) has lost track of node \($0)" }
  }

  private mutating func checkLeader(_ node: Raft) -> String? {
    guard node.isLeader else {
      leaderLogs[node.id] = nil
      return nil
    }
    if let other = leaders[node.term], other != node.id {
      return "election safety: nodes \(other) and \(node.id) are both leaders of term \(node.term)"
    }
    leaders[node.term] = node.id
    if let (term, last) = leaderLogs[node.id], term == node.term,
      last.index > node.log.last.index || node.log.term(at: last.index).map({ $0 != last.term }) ?? false
    {
      return "leader append-only: leader \(node.id) of term \(term) has changed entry \(last.index)"
    }
    leaderLogs[node.id] = (node.term, node.log.last)
    return nil
  }

  private mutating func noteCommitted(_ node: Raft) -> String? {
    let compared = min(comparedIndex[node.id] ?? 0, node.commit)
    comparedIndex[node.id] = node.commit
    for index in stride(from: max(node.log.base.index, compared) + 1, through: node.commit, by: 1) {
      while committed.count < index { committed.append(nil) }
      if let known = committed[index - 1]?.entry, known != node.log[index] {
        return
          "state-machine safety: node \(node.id) has applied another entry \(index) than a node before it"
      }
      committed[index - 1] = committed[index - 1] ?? (node.log[index], node.term)
    }
    return nil
  }

  private func checkLogMatching(_ nodes: [Raft]) -> String? {
    for (index, a) in nodes.enumerated() {
      for b in nodes[(index + 1)...] {
        var agrees = false
        // Entries that both have applied were compared already.
        let low = max(a.log.base.index, b.log.base.index, min(a.commit, b.commit))
        for index in stride(from: min(a.log.last.index, b.log.last.index), to: low, by: -1) {
          if a.log[index].term == b.log[index].term { agrees = true }
          if agrees, a.log[index] != b.log[index] {
            return "log matching: nodes \(a.id) and \(b.id) differ at \(index), and agree after it"
          }
        }
      }
    }
    return nil
  }

  private mutating func checkLeaderCompleteness(_ nodes: [Raft]) -> String? {
    guard let leader = nodes.filter(\.isLeader).max(by: { $0.term < $1.term }) else { return nil }
    let known = complete.leader == leader.id && complete.term == leader.term ? complete.count : 0
    for index in stride(from: max(leader.log.base.index, known) + 1, through: committed.count, by: 1) {
      // An earlier leader may still be one. It can lack an older entry that was committed after its term.
      guard let (entry, term) = committed[index - 1], term <= leader.term else { continue }
      guard index <= leader.log.last.index, leader.log[index] == entry else {
        return
          "leader completeness: leader \(leader.id) of term \(leader.term) lacks committed entry \(index)"
      }
    }
    complete = (leader.id, leader.term, committed.count)
    return nil
  }

  /// No node that lacks a committed entry can be elected, even if all nodes restart now: a majority has stored more.
  private func checkElectability(_ nodes: [Raft]) -> String? {
    guard let last = committed.last??.entry else { return nil }
    for node in nodes where !node.isLearner && !node.log.holds(last, at: committed.count) {
      let supporters = nodes.count { !$0.isLearner && $0.storedPosition <= node.log.last }
      if supporters >= node.majority {
        return "electability: node \(node.id) could be elected, and lacks committed entry \(committed.count)"
      }
    }
    return nil
  }

  /// What a leader counts as stored by a follower is in that follower's log.
  private func checkAcknowledged(_ nodes: [Raft]) -> String? {
    for node in nodes {
      guard case .leader(let leader) = node.role else { continue }
      for follower in nodes where follower.id != node.id && follower.term == node.term && !follower.isLearner
      {
        let index = leader.progress[follower.id].match
        guard index > follower.log.base.index, let term = node.log.term(at: index) else { continue }
        if follower.log.term(at: index) != term {
          return "acknowledgement: leader \(node.id) takes entry \(index) for stored by node \(follower.id)"
        }
      }
    }
    return nil
  }

  /// While a leader may read locally, no majority is free to elect another (thesis, section 6.4.1).
  private func checkLeases(_ nodes: [Raft], _ clock: (Int) -> Instant?) -> String? {
    for leader in nodes.indices where nodes[leader].isLeader && nodes[leader].majority > 1 {
      guard let now = clock(nodes[leader].id), nodes[leader].readability(at: now) != .nothing else {
        continue
      }
      let free = nodes.indices.count {
        $0 != leader && !nodes[$0].isLearner
          && (clock(nodes[$0].id).map { [node = nodes[$0]] in $0 >= node.contact.promise(node.options) }
            ?? false)
      }
      if free >= nodes[leader].majority {
        return
          "leases: leader \(nodes[leader].id) may read locally, and \(free) others are free to elect another"
      }
    }
    return nil
  }

  private func checkReaders(_ nodes: [Raft], _ clock: (Int) -> Instant?) -> String? {
    // By index, as a copy of each node after every event takes long.
    for index in nodes.indices {
      guard let now = clock(nodes[index].id), nodes[index].readability(at: now) != .nothing else { continue }
      let node = nodes[index]
      guard node.commit >= committed.count else {
        return "readers: node \(node.id) may read locally and lacks committed entry \(committed.count)"
      }
    }
    return nil
  }
}

extension RaftLog {
  /// Whether the log has a committed entry, which may be compacted away. Logs that agree at an index agree before it.
  fileprivate func holds(_ entry: Entry, at index: Int) -> Bool {
    index <= base.index || term(at: index) == entry.term
  }
}

extension Raft {
  /// The place of the last entry that this node would have after a crash, if that is known.
  fileprivate var storedPosition: Position { log.position(at: durability.durableIndex) ?? log.last }
}
