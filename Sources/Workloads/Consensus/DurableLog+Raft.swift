import EddyNode
import EddyRaft

// What a Raft node starts from.

extension DurableLog {
  /// Marks the directory of a learner. Without it, a restart would turn the learner into a voter that has promised nothing.
  private static let lostRecord = Array(#"["lost"]"#.utf8)

  /// Keeps the node a learner until all records are replaced.
  func markLost() {
    append(Self.lostRecord)
    requestSync()
  }

  /// Reads and claims the directory.
  ///
  /// - Parameter wasMember: Whether the node is known to have run before.
  func startRaft<Machine: StateMachine>(_ machine: Machine.Type, wasMember: Bool, on node: Node)
    throws(RPCError) -> Raft.Start
  {
    if wasEmpty {
      guard !wasMember || node.cluster.count > 1 else {
        throw .crash("it is empty after a restart, and there is no other node to copy the data from")
      }
      // The mark comes first, because a power loss may keep only the first of the two records.
      if wasMember { markLost() }
      claim(on: node)
      return wasMember ? .lost : .new
    }
    let stored = recovered
    let records: [RaftRecord]
    do {
      records = try ([stored.snapshot].compactMap(\.self) + stored.records).filter { $0 != Self.lostRecord }
        .map(RaftRecord.init(stored:))
    } catch {
      throw .crash("cannot read a record of its disk: \(error)")
    }
    guard RaftRecord.areWellFormed(records, count: node.cluster.count) else {
      throw .crash("its disk has a record that no node of a cluster of \(node.cluster.count) writes")
    }
    guard wasClaimed || records.allSatisfy({ Self.isReadable($0, by: machine) }) else {
      throw .crash("it holds the data of another workload")
    }
    claim(on: node)
    return stored.records.contains(Self.lostRecord) ? .lost : .recovered(records)
  }

  private static func isReadable<Machine: StateMachine>(_ record: RaftRecord, by machine: Machine.Type)
    -> Bool
  {
    switch record {
    case .vote: true
    case .snapshot(let snapshot, _): (try? ReplicatedState<Machine>(snapshot: snapshot.data)) != nil
    case .entries(_, let entries):
      entries.flatMap { $0.batch?.commands ?? [] }.allSatisfy {
        (try? LoggedCommand<Machine.Command>($0)) != nil
      }
    }
  }
}
