import EddyRaft
import EddyTiming
import TestSupport
import Testing

/// Nodes that are killed without a disk: they take part as learners, and there may be too few voters left.
@Suite(.threaded) struct LostVoteTests {
  private func learner() -> RaftMessage.Body {
    .report(
      .init(
        outcome: .none, echo: 0, stamp: 10, batch: nil, isComplete: false, read: 0, isActive: false,
        isLearner: true))
  }

  @Test(arguments: [2, 3, 4, 5]) func aLeaderWhoseMajorityHasLostItsVotesStepsDownAndKnowsWhy(count: Int) {
    var node = RaftNode(.new, count: count)
    node.becomeLeader()
    for other in 1..<count {
      expectEqual(node.raft.canHaveLeader, count - other + 1 > count / 2)
      node.receive(learner(), term: node.raft.term, from: other)
    }
    expectTrue(!node.raft.isLeader)
    expectTrue(!node.raft.canHaveLeader)
    expectEqual(node.raft.nodesWithoutVote, Array(1..<count))
    expectEqual(node.raft.readability(at: node.now), .nothing)
  }

  @Test func aLearnerTellsACandidateThatItHasNoVote() {
    var node = RaftNode(.lost)
    let request = RaftMessage.VoteRequest(last: .zero, isPreliminary: true, isTransfer: false)
    node.receive(.voteRequest(request), term: 1, from: 1)
    let reports = node.sent(in: node.raft.takeDirectives()).compactMap {
      if case .report(let report) = $0.body { report.isLearner } else { nil }
    }
    expectEqual(reports, [true])
  }

  /// Random kills, after which nodes remember nothing: no invariant breaks, and no read is wrong.
  @Test(.slowInDebugBuilds, arguments: 0..<16 as Range<UInt64>) func forgetfulNodesAreSilentRatherThanWrong(
    seed: UInt64
  ) {
    var random = TestRandom(seed: seed)
    let count = 2 + Int(seed % 4)
    let cluster = RaftCluster(count: count, seed: seed)
    cluster.network.latency = 0...20_000_000
    cluster.startAll()
    for time in stride(from: 500, to: 12_000, by: 50) {
      let (node, key) = (random.within(0...(count - 1)), random.within(0...3))
      cluster.at(time) { random.chance(0.5) ? cluster.write(key, at: node) : cluster.read(key, at: node) }
    }
    for time in stride(from: 1_500, to: 10_000, by: 1_500) {
      let node = random.within(0...(count - 1))
      cluster.at(time) { cluster.kill(node, losesAll: true) }
      cluster.at(time + random.within(1...1_000)) { cluster.start(node, lost: true) }
    }
    cluster.run(untilMilliseconds: 15_000)
    expectEqual(cluster.violation, nil)
  }
}
