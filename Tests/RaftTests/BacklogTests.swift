import EddyRaft
import TestSupport
import Testing

/// More commands than a message holds, and states that are larger than the log between two snapshots.
///
/// The cluster checks the length of every message.
@Suite(.threaded) struct BacklogTests {
  /// Three nodes with short messages, and their leader.
  private func cluster(threshold: Int = 1 << 22, seed: UInt64 = 1) throws -> (RaftCluster, leader: Int) {
    var options = RaftOptions()
    options.messageLimit = 40
    options.compactionThreshold = threshold
    let cluster = RaftCluster(count: 3, seed: seed, options: options)
    cluster.network.latency = 10_000_000...10_000_000
    cluster.startAll()
    cluster.run(untilMilliseconds: 1_000)
    return (cluster, try require(cluster.leader))
  }

  /// Writes at a node every 5 ms.
  private func write(_ cluster: RaftCluster, at node: Int, from start: Int, to end: Int) {
    for time in stride(from: start, to: end, by: 5) { cluster.at(time) { cluster.write(time % 4, at: node) } }
  }

  @Test func commandsThatALostLeaderHadAreForwardedAgainInShortMessages() throws {
    let (cluster, leader) = try cluster()
    cluster.isolate([leader])
    write(cluster, at: leader, from: 1_000, to: 2_000)
    cluster.at(4_000) { cluster.heal() }
    cluster.run(untilMilliseconds: 8_000)
    expectEqual(cluster.violation, nil)
    expectEqual(cluster.completedCount, 200)
  }

  /// They are about 30 messages, and a window is 200 ms.
  @Test(arguments: 0...1) func aBacklogDoesNotWaitAWindowForEachMessage(distance: Int) throws {
    let (cluster, leader) = try cluster()
    for number in 0..<200 { cluster.write(number % 4, at: (leader + distance) % 3) }
    cluster.run(untilMilliseconds: 2_600)
    expectEqual(cluster.violation, nil)
    expectEqual(cluster.completedCount, 200)
  }

  @Test func appendsThatOvertakeEachOtherAreNotSentAgainAndAgain() throws {
    let (cluster, leader) = try cluster()
    cluster.network.latency = 0...50_000_000
    var sent = 0
    cluster.onSend = { message, _, _ in
      if case .append(let append) = message.body {
        sent += append.entries.reduce(0) { $0 + ($1.batch?.commands.count ?? 0) }
      }
    }
    for number in 0..<400 { cluster.write(number % 4, at: leader) }
    cluster.run(untilMilliseconds: 4_000)
    expectEqual(cluster.completedCount, 400)
    expectEqual(cluster.violation, nil)
    expectLess(sent, 2 * 400 * 3 / 2)
  }

  /// The leader's rounds arrive, and the follower's reports are still on their way.
  @Test func aLongCommandIsNotForwardedWithEveryReport() {
    var node = RaftNode(.new)
    node.append([Entry(term: 1)], after: .zero, commit: 1)
    _ = node.raft.propose(Array(repeating: 1, count: 8 << 20), token: 1, at: node.now)
    node.raft.flush(isComplete: true, at: node.now)
    var sent = node.pass(milliseconds: 0).map(\.0)
    for _ in 0..<50 {
      sent += node.sent(in: node.append([], after: Position(term: 1, index: 1), commit: 1))
      sent += node.pass(milliseconds: 200).map(\.0)
    }
    let copies = sent.count { if case .report(let report) = $0.body { report.batch != nil } else { false } }
    expectContains((2...4), copies)
  }

  @Test func aDeadFollowerIsSentNoBytesOfASnapshot() throws {
    let (cluster, leader) = try cluster(threshold: 300)
    cluster.kill((leader + 1) % 3)
    var (direct, relayed, bytes) = (0, 0, 0)
    cluster.onSend = { message, _, _ in
      guard case .snapshot(let piece) = message.body else { return }
      if message.route == nil { direct += 1 } else { relayed += 1 }
      bytes += piece.bytes.count
    }
    write(cluster, at: leader, from: 1_000, to: 4_000)
    cluster.run(untilMilliseconds: 5_000)
    expectGreater(direct, 0)
    expectGreater(relayed, 0)
    expectEqual(bytes, 0)
  }

  /// The leader has fallen silent before, and no client wakes it.
  @Test(.slowInDebugBuilds, arguments: UInt64(1)...4) func aSnapshotOfManyPiecesArrivesThroughLossAndARestart(
    seed: UInt64
  ) throws {
    let (cluster, leader) = try cluster(threshold: 300, seed: seed)
    let other = (leader + 1) % 3
    cluster.kill(other)
    write(cluster, at: leader, from: 1_000, to: 7_000)
    cluster.run(untilMilliseconds: 12_000)
    cluster.network = .init(latency: 0...100_000_000, loss: 0.1, duplication: 0.1, lateCopies: 0.1)
    cluster.start(other)
    var restarts = 0
    cluster.onSend = { message, _, _ in
      guard restarts == 0, case .snapshot(let piece) = message.body, piece.offset > piece.total / 2 else {
        return
      }
      restarts += 1
      cluster.schedule(after: 0, .run { cluster.kill(other) })
      cluster.schedule(after: 1, .run { cluster.start(other) })
    }
    cluster.run(untilMilliseconds: 27_000)
    expectEqual(restarts, 1)
    expectEqual(cluster.violation, nil)
    expectEqual(cluster.processes[other]!.lists, cluster.processes[leader]!.lists)
  }

  /// Each snapshot has all commands so far. At a fixed interval these would be a hundred times the commands.
  @Test func allSnapshotsTogetherAreAFewTimesTheCommands() {
    var options = RaftOptions()
    options.compactionThreshold = 1_000
    var raft = Raft(id: 0, count: 1, options: options, session: 1, start: .new, at: .zero)
    var (state, written) = ([UInt8](), 0)
    for token in 0..<200 {
      _ = raft.propose(Array(repeating: 1, count: 1_000), token: token, at: .zero)
      raft.flush(isComplete: true, at: .zero)
      while case let directives = raft.takeDirectives(), !directives.isEmpty {
        for case .apply(_, let batch, _) in directives { state += batch.commands.joined() }
        if directives.last == .takeSnapshot {
          written += state.count
          raft.compact(state, at: .zero)
        }
        raft.noteDurable(.max, at: .zero)
      }
    }
    expectEqual(state.count, 200_000)
    expectContains((100_000...400_000), written)
  }

  @Test(.slowInDebugBuilds) func aFollowerThatLagsALittleNeedsNoSnapshotHoweverLargeTheState() throws {
    let (cluster, leader) = try cluster(threshold: 300)
    write(cluster, at: leader, from: 1_000, to: 9_000)
    var pieces = 0
    cluster.at(5_000) {
      cluster.onSend = { message, _, _ in if case .snapshot = message.body { pieces += 1 } }
    }
    cluster.run(untilMilliseconds: 10_000)
    expectEqual(cluster.completedCount, 1_600)
    expectEqual(pieces, 0)
  }
}
