import EddyRaft
import EddyTiming
import TestSupport
import Testing

/// Snapshots while the log goes on. Thesis, chapter 5.
@Suite(.threaded) struct SnapshotTests {
  /// The host gives its state as it is when it carries the directive out. If more was executed by then than is said, or
  /// less, a node that restarts loses commands or executes them twice.
  @Test func aSnapshotIsAskedForAfterAllThatIsExecuted() {
    var options = RaftOptions()
    options.compactionThreshold = 10
    var raft = Raft(id: 0, count: 3, options: options, session: 1, start: .new, at: .zero)
    for index in 1...2 {
      let batch = Batch(origin: 1, session: 10, first: 9 + index, commands: [[1]])
      let append = RaftMessage.Append(
        previous: Position(term: index - 1 == 0 ? 0 : 1, index: index - 1),
        entries: [Entry(term: 1, batch: batch)],
        commit: index, stamp: index, confirmedRead: nil, isQuiet: false)
      raft.receive(RaftMessage(term: 1, .append(append)), from: 1, at: .zero)
    }
    let directives = raft.takeDirectives()
    expectEqual(directives.count { $0 == .takeSnapshot }, 1)
    expectEqual(directives.last, .takeSnapshot)
  }

  /// The transfer takes longer than it takes until the leader has a later snapshot.
  @Test(arguments: [false, true]) func aSnapshotArrivesThoughLaterOnesAreTaken(isRestarted: Bool) throws {
    var options = RaftOptions()
    options.compactionThreshold = 300
    options.messageLimit = 40
    let cluster = RaftCluster(count: 3, seed: 1, options: options)
    cluster.network.latency = 50_000_000...50_000_000
    cluster.startAll()
    cluster.run(untilMilliseconds: 1_000)
    let leader = try require(cluster.leader)
    let other = (leader + 1) % 3
    cluster.kill(other)
    for time in stride(from: 1_000, to: 15_000, by: 40) {
      cluster.at(time) { cluster.write(time / 40 % 4, at: leader) }
    }
    cluster.at(5_000) { cluster.start(other) }
    if isRestarted {
      cluster.at(5_600) {
        cluster.kill(other)
        cluster.start(other)
      }
    }
    cluster.run(untilMilliseconds: 12_000)
    let commits = cluster.processes.map { $0!.raft.commit }
    expectLess(commits[leader] - commits[other], 10, "\(commits)")
    expectEqual(cluster.violation, nil)
  }
}
