import EddyRaft
import EddyTiming
import TestSupport
import Testing

/// What a process may rely on of the one before it, and others of either.
@Suite(.threaded) struct RestartRuleTests {
  private func report(
    _ outcome: RaftMessage.Report.Outcome, stamp: Int, isLearner: Bool
  ) -> RaftMessage.Body {
    .report(
      .init(
        outcome: outcome, echo: 0, stamp: stamp, batch: nil, isComplete: false, read: 0, isActive: false,
        isLearner: isLearner))
  }

  /// The learner may have voted for another leader before it lost its vote: what it stores since commits nothing.
  @Test func aLateReportDoesNotMakeALearnerAVoter() {
    var node = RaftNode(.recovered([.vote(term: 1, candidate: nil), .entries(after: 0, [Entry(term: 1)])]))
    node.becomeLeader()
    let term = node.raft.term
    node.receive(report(.matches(2), stamp: 20, isLearner: true), term: term, from: 1)
    node.receive(report(.none, stamp: 10, isLearner: false), term: term, from: 1)
    expectEqual(node.raft.commit, 0)
    node.receive(report(.matches(2), stamp: 10, isLearner: false), term: term, from: 2)
    expectEqual(node.raft.commit, 2)
  }

  /// It would be a voter after the next restart if its disk had a log again.
  @Test func aLearnerStoresNothing() {
    var node = RaftNode(.lost)
    let directives =
      node.append([Entry(term: 1)], after: .zero, commit: 1)
      + node.snapshot(at: Position(term: 1, index: 5), sessions: [0, 0, 0])
    expectEqual(node.raft.commit, 5)
    expectEqual(RaftNode.records(in: directives), 0)
    expectEqual(node.sent(in: directives).count, 2)
  }

  /// The clock of a machine begins anew when it starts. A command that has a number of an earlier process's is taken
  /// for that process's command, and is answered with its result.
  @Test func twoProcessesNumberTheirCommandsDifferentlyThoughTheClockWasSetBack() throws {
    let known = Batch(origin: 0, session: 1_000, first: 1_000, commands: [[1]])
    let records: [RaftRecord] = [
      .vote(term: 1, candidate: nil), .entries(after: 0, [Entry(term: 1, batch: known)]),
    ]
    let sessions = try [5, 9].map { clock in
      let start = Instant(nanoseconds: clock * 1_000)
      var raft = Raft(id: 0, count: 3, session: clock, start: .recovered(records), at: start)
      let append = RaftMessage.Append(
        previous: Position(term: 1, index: 1), entries: [], commit: 0, stamp: 1,
        confirmedRead: nil, isQuiet: false)
      raft.receive(RaftMessage(term: 1, .append(append)), from: 1, at: start)
      _ = raft.propose([2], token: 1, at: start)
      raft.flush(isComplete: true, at: start)
      let batches = raft.takeDirectives().compactMap { directive -> Batch? in
        guard case .send(let message, _) = directive, case .report(let report) = message.body else {
          return nil
        }
        return report.batch
      }
      return try require(batches.first).session
    }
    expectGreater(sessions[0], 1_000)
    expectGreater(sessions[1], sessions[0])
  }

  /// The sum of the sessions in a log can exceed the greatest number, so a new session must not be derived from it.
  @Test func aLogWithVastSessionsLeavesRoomForNewCommands() throws {
    let entries = [1 << 60, 1 << 61, 3 << 60].map {
      Entry(term: 1, batch: Batch(origin: 0, session: $0, first: $0, commands: [[1]]))
    }
    var node = RaftNode(.lost)
    _ = node.append(entries, after: .zero, commit: 3)
    _ = node.raft.propose([2], token: 1, at: node.now)
    node.raft.flush(isComplete: true, at: node.now)
    let batches = node.pass(milliseconds: 100).compactMap { message, _ in
      if case .report(let report) = message.body { report.batch } else { nil }
    }
    try expectWithin(require(batches.first).session - 3 << 60, 1..<1 << 34)
  }
}
