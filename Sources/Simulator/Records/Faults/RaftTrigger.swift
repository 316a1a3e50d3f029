/// A change of a node's Raft state that can trigger a fault, as named in `--fault` and in a history.
package enum RaftTrigger: String, CaseIterable, Sendable {
  /// A node became the leader.
  case leader
  /// A node started an election.
  case candidate
  /// A node voted for another node.
  case vote
  /// A leader advanced its commit index.
  case commit
  /// A node took or installed a snapshot.
  case snapshot
}
