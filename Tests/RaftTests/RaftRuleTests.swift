import EddyRaft
import EddyTiming
import TestSupport
import Testing

/// Single rules, each asked of one node by itself.
@Suite(.threaded) struct RaftRuleTests {
  /// Paper, section 5.2; thesis, section 3.8.
  @Test func aVoteIsStoredBeforeItIsTold() {
    var node = RaftNode(.new)
    let request = RaftMessage.VoteRequest(last: .zero, isPreliminary: false, isTransfer: true)
    node.raft.receive(RaftMessage(term: 1, .voteRequest(request)), from: 1, at: node.now)
    let directives = node.raft.takeDirectives()
    expectContains(directives, .persist(.vote(term: 1, candidate: 1)))
    expectEmpty(node.sent(in: directives))
    node.raft.noteDurable(RaftNode.records(in: directives), at: node.now)
    expectAny(
      node.sent(in: node.raft.takeDirectives())
    ) {
      if case .vote(let vote) = $0.body { vote.isGranted } else { false }
    }
  }

  /// Paper, section 5.2. Who has the vote is told of it again if it asks again.
  @Test func aNodeHasOneVoteInATerm() {
    var node = RaftNode(.new)
    let request = RaftMessage.VoteRequest(last: .zero, isPreliminary: false, isTransfer: true)
    let answers = [1, 2, 1].map { candidate in
      node.raft.receive(RaftMessage(term: 1, .voteRequest(request)), from: candidate, at: node.now)
      let directives = node.raft.takeDirectives()
      node.raft.noteDurable(RaftNode.records(in: directives), at: node.now)
      return (node.sent(in: directives) + node.sent(in: node.raft.takeDirectives())).contains {
        if case .vote(let vote) = $0.body { vote.isGranted } else { false }
      }
    }
    expectEqual(answers, [true, false, true])
  }

  /// Paper, section 5.4.2 and figure 8.
  @Test func entriesOfAnOlderTermAreCommittedWithOneOfTheLeadersTerm() {
    var node = RaftNode(.recovered([.vote(term: 1, candidate: nil), .entries(after: 0, [Entry(term: 1)])]))
    node.becomeLeader()
    node.report(.matches(1), term: node.raft.term)
    expectEqual(node.raft.commit, 0)
    node.report(.matches(2), term: node.raft.term)
    expectEqual(node.raft.commit, 2)
  }

  /// A follower's log may have lost since what it reported to a leader of an earlier term.
  @Test func aReportOfAnOlderTermCommitsNothing() {
    var node = RaftNode(.recovered([.vote(term: 1, candidate: nil), .entries(after: 0, [Entry(term: 1)])]))
    node.becomeLeader()
    node.report(.matches(2), term: node.raft.term - 1)
    expectEqual(node.raft.commit, 0)
    node.report(.matches(2), term: node.raft.term)
    expectEqual(node.raft.commit, 2)
  }

  /// Seeds 892 and 908 of lin-kv's swarm: two nodes that asked within a message's way voted for each other, three times.
  @Test(arguments: [(Position.zero, 0), (Position(term: 1, index: 1), 1)])
  func aCandidateThatAsksAgainGivesWayToALongerLogOrASmallerIndex(last: Position, votes: Int) {
    var node = RaftNode(.new)
    for _ in 0..<3 {
      if let deadline = node.raft.nextDeadline { node.now = max(node.now, deadline) }
      node.raft.advance(to: node.now)
    }
    _ = node.raft.takeDirectives()
    let request = RaftMessage.VoteRequest(last: last, isPreliminary: true, isTransfer: false)
    node.raft.receive(RaftMessage(term: 1, .voteRequest(request)), from: 1, at: node.now)
    let directives = node.raft.takeDirectives()
    node.raft.noteDurable(RaftNode.records(in: directives), at: node.now)
    let given = (node.sent(in: directives) + node.sent(in: node.raft.takeDirectives())).count {
      if case .vote(let vote) = $0.body { vote.isGranted && $0.route == nil } else { false }
    }
    expectEqual(given, votes)
  }

  /// Thesis, section 6.4.1: the process before may have promised itself to a leader that relies on it.
  @Test(arguments: [(100, false), (600, true)])
  func aNodeThatHasRestartedKeepsItsPromise(milliseconds: Int, isGiven: Bool) {
    var node = RaftNode(.recovered([.vote(term: 1, candidate: nil)]))
    node.now = node.now + .milliseconds(milliseconds)
    let request = RaftMessage.VoteRequest(last: .zero, isPreliminary: false, isTransfer: false)
    node.raft.receive(RaftMessage(term: 2, .voteRequest(request)), from: 1, at: node.now)
    expectEqual(node.raft.takeDirectives().contains(.persist(.vote(term: 2, candidate: 1))), isGiven)
  }

  /// Thesis, section 3.10: the follower that is to be the leader may be elected at any time.
  @Test func aLeaderThatHandsOverHasNoLease() {
    var node = RaftNode(.recovered([.vote(term: 1, candidate: nil), .entries(after: 0, [Entry(term: 1)])]))
    node.becomeLeader()
    node.report(.matches(2), term: node.raft.term, echo: node.lastStamp)
    expectEqual(node.raft.readability(at: node.now), .everything)
    node.raft.transferLeadership(at: node.now)
    expectEqual(node.raft.readability(at: node.now), .nothing)
  }

  /// Thesis, section 6.4. The leader's commit index stays ahead of this follower's log.
  @Test func aFollowerReadsOnceItHasAppliedTheReadIndex() {
    var node = RaftNode(.new)
    let number = node.raft.requestRead(at: node.now)
    let first = node.append([Entry(term: 1)], after: .zero, commit: 2, confirmedRead: number)
    expectLacks(first, .serveReads(through: number))
    let second = node.append([Entry(term: 1)], after: Position(term: 1, index: 1), commit: 3)
    expectContains(second, .serveReads(through: number))
    expectEqual(node.raft.readability(at: node.now), .nothing)
  }

  /// Paper, section 7.
  @Test func aSnapshotOfWhatIsAppliedIsRefused() {
    var node = RaftNode(.new)
    node.append([Entry(term: 1), Entry(term: 1)], after: .zero, commit: 2)
    expectEqual(node.raft.commit, 2)
    let directives = node.snapshot(at: Position(term: 1, index: 1), sessions: [0, 0, 0])
    expectNone(directives) { if case .restore = $0 { true } else { false } }
    expectEqual(node.raft.commit, 2)
  }

  /// Thesis, section 6.3: which commands were executed is part of the state.
  @Test func aCommandThatASnapshotHoldsIsNotExecutedAgain() {
    var node = RaftNode(.new)
    let position = Position(term: 1, index: 5)
    _ = node.snapshot(at: position, sessions: [0, 10, 0])
    let known = Batch(origin: 1, session: 10, first: 10, commands: [[1]])
    let new = Batch(origin: 1, session: 10, first: 11, commands: [[2]])
    let entries = [Entry(term: 1, batch: known), Entry(term: 1, batch: new)]
    let applied = node.append(entries, after: position, commit: 7).compactMap { directive -> Batch? in
      if case .apply(_, let batch, _) = directive { batch } else { nil }
    }
    expectEqual(applied, [new])
  }
}
