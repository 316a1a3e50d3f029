import EddyRaft
import EddyTiming
import TestSupport
import Testing

/// Rules that keep votes from being split again and again, asked of one node of five. Each comes from a run in which
/// swarm seed 9860 of lin-kv, or one like it, found no leader for seconds.
@Suite(.threaded) struct ElectionRuleTests {
  private func request(isPreliminary: Bool = true, isTransfer: Bool = false) -> RaftMessage.Body {
    .voteRequest(.init(last: .zero, isPreliminary: isPreliminary, isTransfer: isTransfer))
  }

  private func vote(isPreliminary: Bool, isGranted: Bool = true) -> RaftMessage.Body {
    .vote(.init(last: .zero, isPreliminary: isPreliminary, isGranted: isGranted, leader: nil, leaderTerm: 0))
  }

  /// Who was told that it has, or would have, a vote.
  private func supported(_ sent: [(RaftMessage, Int)]) -> [Int] {
    sent.compactMap { message, receiver in
      if case .vote(let vote) = message.body, vote.isGranted { receiver } else { nil }
    }
  }

  /// The term for which the node asks last; nil if it does not ask.
  private func termAskedFor(_ sent: [(RaftMessage, Int)]) -> Int? {
    sent.last { message, _ in
      if case .voteRequest(let request) = message.body { request.isPreliminary } else { false }
    }?.0.term
  }

  @Test func whoHasVotedWaitsForThatCandidateBeforeItSupportsAnother() {
    var node = RaftNode(.recovered([.vote(term: 1, candidate: nil)]), count: 5)
    _ = node.pass(milliseconds: 500)
    node.receive(request(isPreliminary: false), term: 2, from: 1)
    expectEqual(supported(node.pass(milliseconds: 0)), [1])
    node.receive(request(), term: 3, from: 2)
    expectEqual(supported(node.pass(milliseconds: 900)), [])
    expectEqual(supported(node.pass(milliseconds: 1_700)), [2])
  }

  @Test func ofThoseThatAskAtOnceTheFirstInOrderHasTheFirstChance() {
    var node = RaftNode(.new, count: 5)
    node.append([Entry(term: 1)], after: .zero, commit: 1)
    let last = Position(term: 1, index: 1)
    for candidate in [4, 3, 2] {
      node.receive(
        .voteRequest(.init(last: last, isPreliminary: true, isTransfer: false)), term: 2, from: candidate)
    }
    // The leader is node 1, so that node 2 comes first.
    expectEqual(supported(node.pass(milliseconds: 900)), [2])
    expectEqual(supported(node.pass(milliseconds: 700)), [3])
  }

  @Test func whoIsRefusedAsTheTermIsTakenAsksForTheNextAtOnce() {
    var node = RaftNode(.new, count: 5)
    expectEqual(termAskedFor(node.pass(milliseconds: 100)), 1)
    node.receive(vote(isPreliminary: false, isGranted: false), term: 1, from: 1)
    expectEqual(termAskedFor(node.pass(milliseconds: 0)), 2)
  }

  @Test func aPauseIsNotTakenForASlowNetwork() {
    var node = RaftNode(.new, count: 5)
    for _ in 0..<5 {
      node.append([], after: .zero, commit: 0)
      _ = node.pass(milliseconds: 200)
    }
    node.now = node.now + .milliseconds(4_000)
    node.append([], after: .zero, commit: 0)
    // Node 0 is the last in order.
    expectEqual(termAskedFor(node.pass(milliseconds: 1_500)), 2)
  }

  /// Swarm seed 8890 of lin-kv: the network is silent for most of a second every few seconds, and leaders are replaced
  /// that are there.
  @Test func aSilenceIsRememberedForAWhile() {
    var node = RaftNode(.new)
    for gap in [450, 450] + Array(repeating: 100, count: 10) {
      node.append([], after: .zero, commit: 0)
      _ = node.pass(milliseconds: gap)
    }
    node.append([], after: .zero, commit: 0)
    expectEqual(termAskedFor(node.pass(milliseconds: 700)), nil)
    expectEqual(termAskedFor(node.pass(milliseconds: 400)), 2)
  }

  /// The first candidate's election takes one round trip if all doubt the leader, as with three nodes.
  @Test(arguments: [(true, false), (false, true)])
  func aVoteIsGivenBeforehandIfAMajorityDoubtsTheLeader(isDoubted: Bool, isPreliminary: Bool) throws {
    var node = RaftNode(.new, count: 5)
    node.append([], after: .zero, commit: 0)
    _ = node.pass(milliseconds: 400)
    if isDoubted { node.receive(.doubt, term: 1, from: 3) }
    node.receive(request(), term: 2, from: 2)
    let answer = try require(
      node.pass(milliseconds: 100).first { if case .vote = $0.0.body { true } else { false } })
    guard case .vote(let vote) = answer.0.body else { return }
    expectTrue(vote.isGranted)
    expectEqual(vote.isPreliminary, isPreliminary)
    expectEqual(answer.1, 2)
  }
}
