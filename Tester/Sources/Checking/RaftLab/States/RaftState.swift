import EddyHistory

/// What a node has logged about its Raft state since it last started. A field is nil until the node logs it.
package struct RaftState: Equatable, Sendable {
  package enum Role: String, Sendable {
    case follower, candidate, leader
  }

  package enum Vote: Equatable, Sendable {
    case nobody
    /// The index of the node that got the vote.
    case node(Int)
  }

  /// A checksum of the state machine after the entry at an index.
  package struct Checksum: Equatable, Sendable {
    package var index: Int
    package var text: String
  }

  package var role = Role.follower
  package var term = 0
  package var vote: Vote?
  package var log: LogOutline?
  package var commit: Int?
  package var checksum: Checksum?

  package init() {}

  /// The index up to which the node considers its own log committed. A snapshot contains only committed entries.
  package var committedIndex: Int {
    guard let log else { return commit ?? 0 }
    return min(max(commit ?? 0, log.snapshot.index), log.last.index)
  }

  func leads(_ term: Int) -> Bool { role == .leader && self.term == term }
}

extension RaftTrigger {
  /// - Parameter old: Nil for the first state of a process, whose vote and snapshot come from its disk.
  func occurs(from old: RaftState?, to new: RaftState, on node: Int) -> Bool {
    switch self {
    case .leader: return new.role == .leader && old?.leads(new.term) != true
    case .candidate: return new.role == .candidate && (old?.role != .candidate || old?.term != new.term)
    case .vote:
      guard let old, case .node(let candidate) = new.vote, candidate != node else { return false }
      return old.vote != new.vote || old.term != new.term
    case .commit: return new.role == .leader && old.map { new.commit ?? 0 > $0.commit ?? 0 } == true
    case .snapshot: return old.map { new.log?.snapshot.index ?? 0 > $0.log?.snapshot.index ?? 0 } == true
    }
  }
}
