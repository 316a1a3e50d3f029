import EddyNetwork
import EddyNode
import EddySimulation
import EddyTiming
import TestSupport
import Testing

/// Promises that must not rest on a clock, or on what a restart forgets.
@Suite(.threaded) struct RestartTests {
  @Test(arguments: Subject.sets + ["txn-rw-register"])
  func `two processes that meet different peers after a reboot keep their values apart`(subject: Subject)
    throws
  {
    let cluster = try subject.cluster()
    cluster.restart(2)
    try subject.add(0, at: 2, cluster)
    for isolated in [0, 1] {
      cluster.advance(by: .seconds(1))
      cluster.cutPower(2)
      cluster.partition([[isolated]])
      cluster.restart(2)
      cluster.advance(by: .seconds(2))
      try subject.add(1 + isolated, at: 2, cluster)
    }
    cluster.heal()
    cluster.advance(by: .seconds(5))
    try expectEqual((0..<3).map { try subject.count(at: $0, cluster) }, [3, 3, 3])
  }

  @Test(arguments: Subject.stateful) func `a node serves its clients after each of several reboots`(
    subject: Subject
  ) throws {
    let cluster = try subject.cluster(hasDisks: Subject.durable.contains { $0.name == subject.name })
    cluster.advance(by: .seconds(20))
    cluster.restart(2)
    for number in 0..<5 {
      cluster.advance(by: .seconds(3))
      try expectEqual(subject.count(at: 2, cluster), number)
      try subject.add(number, at: number < 2 ? 1 : 2, cluster)
      cluster.cutPower(2)
      cluster.restart(2)
    }
  }

  @Test(arguments: Subject.raft) func `a follower without a disk serves its clients after a reboot`(
    subject: Subject
  ) throws {
    let cluster = try subject.cluster()
    cluster.advance(by: .seconds(100))
    for number in 0..<3 {
      try subject.add(number, at: 2, cluster)
      cluster.cutPower(2)
      cluster.restart(2)
      try expectEqual(subject.count(at: 2, cluster), number + 1)
    }
  }

  @Test(arguments: Subject.replicatedSets)
  func `a retry after a restart waits for a second copy`(subject: Subject) throws {
    let cluster = try subject.cluster(hasDisks: true)
    cluster.partition([[2]])
    let (type, fields) = subject.update(7)
    cluster.post("n2", type, fields)
    cluster.advance(by: .seconds(2))
    cluster.restart(2)
    let retry = cluster.post("n2", type, fields)
    cluster.advance(by: .seconds(2))
    try expectEqual(subject.count(at: 2, cluster), 0)
    expectEqual(cluster.reply(to: retry)?.type, nil)
    cluster.heal()
    cluster.advance(by: .seconds(2))
    expectEqual(cluster.reply(to: retry)?.type, type + "_ok")
  }

  @Test(arguments: Subject.replicatedSets, [0, 2])
  func `an acknowledged value is on two disks`(subject: Subject, writer: Int) throws {
    for lost in 0..<3 {
      let cluster = try Simulation(
        nodes: 3, seed: 1, latency: Latency(mean: 1), disks: DiskConditions(latency: .milliseconds(20)),
        handler: subject.factory())
      cluster.advance(by: .seconds(5))
      try subject.add(7, at: writer, cluster)
      (0..<3).forEach(cluster.cutPower)
      cluster.wipe(lost)
      (0..<3).forEach(cluster.restart)
      cluster.advance(by: .seconds(3))
      try expectEqual(subject.count(at: lost, cluster), 1, "n\(lost) has lost its disk")
    }
  }
}
