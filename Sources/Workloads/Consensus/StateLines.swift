import EddyNode
import EddyRaft

/// Logs the Raft state lines on which `eddy` checks Raft's invariants; see docs/reference/raft-lab.md.
///
/// The term and the vote in a line are durable, so that no power loss contradicts a line. A learner has lost both, and logs no
/// state.
struct StateLines {
  private struct Ballot: Equatable {
    var term: Int
    var vote: Int?
  }

  private struct Summary: Equatable {
    var role: String
    var ballot: Ballot
    var last, snapshot: Position?
    var commit = 0
  }

  /// Whether lines have the log and the commit index, which change with every batch of commands.
  private let includesLog: Bool
  private let firstRecord: Int
  private var durable: Ballot
  /// The ballots that are not yet durable, each with the number of its record.
  private var written: [(record: Int, ballot: Ballot)] = []
  private var logged: Summary?

  /// - Parameter firstRecord: The number of the record that holds the current term and vote; 0 if they were recovered.
  init(_ raft: Raft, includesLog: Bool, firstRecord: Int) {
    self.firstRecord = firstRecord
    self.includesLog = includesLog
    durable = Ballot(term: raft.term, vote: raft.votedFor)
  }

  mutating func noteWritten(_ record: RaftRecord, number: Int) {
    if case .vote(let term, let candidate) = record {
      written.append((number, Ballot(term: term, vote: candidate)))
    }
  }

  /// Logs what has changed.
  ///
  /// - Parameters:
  ///   - durableCount: The number of records that are durable.
  ///   - checksum: Returns the checksum of the state machine, if lines are to have one.
  mutating func log(_ raft: borrowing Raft, durableCount: Int, on node: Node, checksum: () -> String?) {
    guard durableCount >= firstRecord else { return }
    while let (record, ballot) = written.first, record <= durableCount {
      durable = ballot
      written.removeFirst()
      if ballot.vote != nil { logChange(raft, on: node, checksum: checksum) }
    }
    logChange(raft, on: node, checksum: checksum)
  }

  private mutating func logChange(_ raft: borrowing Raft, on node: Node, checksum: () -> String?) {
    let role = raft.term != durable.term ? "follower" : raft.roleName
    var summary = Summary(role: role, ballot: durable)
    if includesLog {
      (summary.last, summary.snapshot, summary.commit) = (
        raft.lastPosition, raft.snapshotPosition, raft.commit
      )
    }
    guard summary != logged else { return }
    logged = summary
    var fields = [
      ("role", role), ("term", "\(durable.term)"), ("vote", durable.vote.map { node.cluster[$0] } ?? "-"),
    ]
    if includesLog {
      let ends = raft.termEnds.map { "\($0.index):\($0.term)" }
      if let snapshot = summary.snapshot { fields.append(("snapshot", "\(snapshot.index):\(snapshot.term)")) }
      fields += [("log", ends.isEmpty ? "-" : ends.joined(separator: ",")), ("commit", "\(summary.commit)")]
      if let checksum = checksum() { fields += [("applied", "\(summary.commit)"), ("state", checksum)] }
    }
    node.log(.info, "raft state", fields: fields)
  }
}

extension StateMachine {
  /// The FNV-1a hash of a snapshot. O(size of the state).
  var checksum: String {
    var writer = JSONWriter()
    writeSnapshot(to: &writer)
    return String(writer.bytes.reduce(0x811C_9DC5 as UInt32) { ($0 ^ UInt32($1)) &* 0x100_0193 }, radix: 16)
  }
}
