import EddyRaft
import EddyTiming
import TestSupport
import Testing

/// A round need not wait for its window when all clients wait. A client that was answered waits no more: if it still
/// counts, rounds are sent too early, and each carries little.
@Suite(.threaded) struct CompletenessRuleTests {
  private func reports(_ sent: [(RaftMessage, Int)]) -> [RaftMessage.Report] {
    sent.compactMap { if case .report(let report) = $0.0.body { report } else { nil } }
  }

  private func appends(_ sent: [(RaftMessage, Int)]) -> [RaftMessage.Append] {
    sent.compactMap { if case .append(let append) = $0.0.body { append } else { nil } }
  }

  @Test func aFollowerDoesNotCountAClientThatItHasAnswered() throws {
    var node = RaftNode(.new)
    node.append([], after: .zero, commit: 0)
    _ = node.pass(milliseconds: 100)
    _ = node.raft.propose([1], token: 1, at: node.now)
    node.raft.flush(isComplete: true, at: node.now)
    let report = try require(reports(node.pass(milliseconds: 0)).first)
    let batch = try require(report.batch)
    expectTrue(report.isComplete)
    // The client is answered, and may ask again soon: the answer waits for that.
    node.append([Entry(term: 1, batch: batch)], after: .zero, commit: 1)
    expectEmpty(reports(node.pass(milliseconds: 90)))
    expectEqual(reports(node.pass(milliseconds: 10)).map(\.isComplete), [false])
  }

  /// Once the read is confirmed, the client is free to bring a command.
  @Test func aFollowerDoesNotCountAClientWhoseReadItHasServed() throws {
    var node = RaftNode(.new)
    node.append([], after: .zero, commit: 0)
    node.append([Entry(term: 1)], after: .zero, commit: 0)
    _ = node.pass(milliseconds: 100)
    _ = node.raft.propose([1], token: 1, at: node.now)
    let number = node.raft.requestRead(at: node.now)
    node.raft.flush(isComplete: true, at: node.now)
    expectEqual(reports(node.pass(milliseconds: 0)).map(\.read), [number])
    node.append([], after: Position(term: 1, index: 1), commit: 1, confirmedRead: number)
    expectEmpty(reports(node.pass(milliseconds: 90)))
    expectEqual(reports(node.pass(milliseconds: 10)).map(\.isComplete), [false])
  }

  /// The client that was answered asks for a read.
  @Test func anAnswerThatWaitsForCommandsGoesWhenAllClientsWait() throws {
    var node = RaftNode(.new)
    node.append([], after: .zero, commit: 0)
    _ = node.pass(milliseconds: 100)
    _ = node.raft.propose([1], token: 1, at: node.now)
    node.raft.flush(isComplete: true, at: node.now)
    let batch = try require(reports(node.pass(milliseconds: 0)).first?.batch)
    node.append([Entry(term: 1, batch: batch), Entry(term: 1)], after: .zero, commit: 1)
    expectEmpty(reports(node.pass(milliseconds: 10)))
    _ = node.raft.requestRead(at: node.now)
    node.raft.flush(isComplete: true, at: node.now)
    expectEqual(reports(node.pass(milliseconds: 0)).map(\.outcome), [.matches(2)])
  }

  @Test func aLeaderDoesNotCountAFollowersClientThatItHasToldTheOutcome() throws {
    var node = RaftNode(.new)
    node.becomeLeader()
    let batch = Batch(origin: 1, session: 10, first: 10, commands: [[1]])
    func report(_ batch: Batch?) -> RaftMessage.Body {
      .report(
        .init(
          outcome: .matches(node.raft.lastPosition.index), echo: node.lastStamp, stamp: 0, batch: batch,
          isComplete: true, read: 0, isActive: true, isLearner: false))
    }
    node.receive(report(batch), term: node.raft.term, from: 1)
    expectAny(appends(node.pass(milliseconds: 0))) { !$0.entries.isEmpty }
    // The entry is committed, and the next append says so: all who are known to have clients wait for it.
    node.receive(report(nil), term: node.raft.term, from: 1)
    expectAny(appends(node.pass(milliseconds: 0))) { $0.commit == node.raft.lastPosition.index }
    _ = node.raft.propose([2], token: 1, at: node.now)
    node.raft.flush(isComplete: true, at: node.now)
    expectEmpty(appends(node.pass(milliseconds: 190)))
    expectAny(appends(node.pass(milliseconds: 10))) { !$0.entries.isEmpty }
  }
}
