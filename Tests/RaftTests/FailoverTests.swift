import EddyRaft
import EddyTiming
import TestSupport
import Testing

/// How long, in virtual time, nothing is committed after the leader is lost, at 100 ms between nodes.
@Suite(.threaded) struct FailoverTests {
  @Test(.slowInDebugBuilds, arguments: [3], [false, true]) func theMajorityGoesOnWithinASecond(
    count: Int, isKilled: Bool
  )
    throws
  {
    for isBusy in [false, true] {
      // Rounds are 200 ms apart, so that each part of one is met.
      let times = try stride(from: 2_000, to: 2_400, by: 10).map {
        try time(toCommitAfter: $0, count: count, isKilled: isKilled, isBusy: isBusy)
      }
      expectAtMost(times.max()!, 1_000, "\(times) ms")
    }
  }

  /// How long after `moment`, when the leader is killed or cut off, the next entry is committed, in milliseconds.
  private func time(toCommitAfter moment: Int, count: Int, isKilled: Bool, isBusy: Bool) throws -> Int {
    let cluster = RaftCluster(count: count, seed: UInt64(moment))
    cluster.network.latency = 100_000_000...100_000_000
    cluster.startAll()
    cluster.run(untilMilliseconds: 1_500)
    let leader = try require(cluster.leader)
    for time in stride(
      from: isBusy ? 1_500 : moment - 300, to: isBusy ? 4_000 : moment, by: isBusy ? 30 : 300)
    {
      cluster.at(time) { cluster.write(time % 4, at: isBusy ? time / 30 % count : leader) }
    }
    cluster.run(untilMilliseconds: moment)
    if isKilled { cluster.kill(leader) } else { cluster.isolate([leader]) }
    let term = cluster.processes.compactMap { $0?.raft.term }.max()!
    var time = moment
    // The first entry of the new leader's term is committed: from then on so are commands.
    while !isCommitted(after: term, in: cluster) {
      time += 10
      cluster.run(untilMilliseconds: time)
      try #require(time < moment + 5_000)
    }
    expectEqual(cluster.violation, nil)
    return time - moment
  }

  /// Swarm seed 9860 of lin-kv: all nodes are paused for a while, and go on with patience for a leader as long as that.
  /// Then several ask at once, are all supported, and split the votes, again and again.
  @Test func fiveNodesAgreeSoonAfterAllWerePaused() throws {
    var longest = 0
    for seed in 0..<8 {
      let cluster = RaftCluster(count: 5, seed: UInt64(seed))
      cluster.network.latency = 160_000_000...300_000_000
      cluster.syncTime = 40_000_000...60_000_000
      cluster.startAll()
      cluster.run(untilMilliseconds: 3_000)
      for node in 0..<5 { cluster.at(3_000 + 10 * node) { cluster.write(0, at: node) } }
      cluster.at(3_300) { for node in 0..<5 { cluster.pause(node) } }
      cluster.at(7_800) { for node in 0..<5 { cluster.resume(node) } }
      cluster.run(untilMilliseconds: 7_801)
      for node in 0..<5 { cluster.write(1, at: node) }
      var time = 7_800
      while cluster.pendingCount > 0 {
        time += 50
        cluster.run(untilMilliseconds: time)
        try #require(time < 30_000)
      }
      longest = max(longest, time - 7_800)
      expectEqual(cluster.violation, nil)
    }
    // An election takes up to 2 s here, and one may fail. Without an order of candidates several do.
    expectAtMost(longest, 6_000, "\(longest) ms")
  }

  /// A follower of an idle leader waits for an answer as long as its estimate of the round trip suggests.
  @Test func `an outage during a request does not delay the next failover`() throws {
    var options = RaftOptions()
    options.window = .zero
    let cluster = RaftCluster(count: 3, seed: 1, options: options)
    cluster.network.latency = 5_000_000...5_000_000
    cluster.startAll()
    cluster.run(untilMilliseconds: 1_000)
    let leader = try require(cluster.leader)
    let follower = (leader + 1) % 3
    cluster.write(0, at: follower)
    cluster.pause(follower)
    cluster.at(4_000) { cluster.resume(follower) }
    cluster.run(untilMilliseconds: 15_000)
    try requireEqual(cluster.leader, leader)
    try requireEqual(cluster.pendingCount, 0)

    cluster.kill(leader)
    cluster.write(0, at: follower)
    cluster.run(untilMilliseconds: 16_000)
    expectEqual(cluster.pendingCount, 0)
    expectEqual(cluster.violation, nil)
  }

  private func isCommitted(after term: Int, in cluster: RaftCluster) -> Bool {
    cluster.processes.contains { process in
      guard let raft = process?.raft, raft.isLeader, raft.term > term else { return false }
      return raft.readability(at: cluster.clock(raft.id)) == .everything
    }
  }
}
