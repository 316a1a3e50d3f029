import EddyNetwork
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@testable import WorkloadsTests

/// Checks each guarantee of docs/reference/eddy-node.md. The long tests do so for every workload that it names.
@Suite(.threaded) struct GuaranteeTests {
  struct Guarantee: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let check: @Sendable (Subject) throws -> Void
  }

  private static let table: [(String, [Subject], @Sendable (Subject) throws -> Void)] = [
    ("updates reach connected nodes", Subject.gossiping, reachesConnectedNodes),
    (
      "an isolated node answers", Subject.gossiping + ["echo", "unique-ids", "kafka"],
      { try answers($0, side: [2]) }
    ),
    ("two of three nodes answer", Subject.raft + Subject.replicatedSets, { try answers($0, side: [2, 1]) }),
    ("no acknowledgement without a second node", Subject.raft + Subject.replicatedSets, needsSecondNode),
    ("no reply waits for a window", Subject.all + Subject.replicatedSets, repliesAtOnce),
    (
      "a loss is repaired after a tick", Subject.gossiping + ["broadcast --simple"],
      { try retransmits($0, after: 100) }
    ),
    (
      "the tick has a flag", ["g-set --retransmit 600", "broadcast --simple --retransmit 600"],
      { try retransmits($0, after: 600) }
    ),
    ("an idle cluster is silent", Subject.all + ["broadcast --simple"], fallsSilent),
    (
      "a rolling restart loses nothing", Subject.gossiping + ["kafka"],
      { try restartsInTurn($0, hasDisks: false) }
    ),
    ("nor does one with disks", Subject.durable, { try restartsInTurn($0, hasDisks: true) }),
    ("the end of input loses nothing", Subject.stateful + ["broadcast --simple"], survivesEndOfInput),
    ("nor does it if the parent has just died", Subject.sets + ["txn-rw-register"], survivesDeadParent),
    ("nor does it if the peer has just restarted", Subject.sets + ["txn-rw-register"], survivesRestartedPeer),
    ("nor does it after many restarts", Subject.sets + ["txn-rw-register"], survivesManyRestarts),
    ("a restarted node catches up at its first request", Subject.gossiping + ["kafka"], catchesUp),
    ("a stopping node rejects requests", Subject.all, rejectsWhileStopping),
    ("crashes in turn lose nothing", Subject.replicatedSets, survivesCrashesInTurn),
    ("a stop is bounded", Subject.stateful, stopsInTime),
    (
      "a power loss loses nothing", Subject.durable, { try survives($0, crashOf: [0, 1, 2], hasDisks: true) }
    ),
    (
      "data in a service survives", Subject.counters + ["kafka"],
      { try survives($0, crashOf: [0, 1, 2], hasDisks: false) }
    ),
    (
      "one crash loses nothing", Subject.replicatedSets + Subject.raft,
      { try survives($0, crashOf: [1], hasDisks: false) }
    ),
    ("disks can be replaced", Subject.durable, replacesDisks),
    ("a directory has one owner", Subject.durable, checksOwner),
    ("replies wait for the disk", Subject.durable, waitsForDisk),
    ("queues are bounded", Subject.gossiping + ["kafka"], boundsQueue),
    ("a value is rejected or kept", Subject.durable + ["kafka"], rejectsOrKeeps),
    ("the workload is detected", Subject.stateful, isDetected),
  ]

  static let cases = table.flatMap { name, subjects, check in
    subjects.map { (Guarantee(testDescription: name, check: check), $0) }
  }

  /// One workload for each guarantee. The workloads take turns.
  private static let sample = table.enumerated().map { number, row in
    (Guarantee(testDescription: row.0, check: row.2), row.1[number % row.1.count])
  }

  @Test(arguments: sample) func `a guarantee holds`(guarantee: Guarantee, subject: Subject) throws {
    try guarantee.check(subject)
  }

  @Test(arguments: sample) func `it holds if init does not announce a restart`(
    guarantee: Guarantee, subject: Subject
  ) throws {
    var subject = subject
    subject.announcesRestarts = false
    try guarantee.check(subject)
  }
}

// MARK: - The network

private func reachesConnectedNodes(_ subject: Subject) throws {
  let window = subject.name.hasSuffix("counter") ? 2000 : subject.name == "txn-rw-register" ? 250 : 200
  let cluster = try subject.cluster(nodes: 5, latency: 100)
  cluster.partition([[0], [1, 2, 3, 4]])
  try subject.add(0, at: 3, cluster)
  cluster.advance(by: .milliseconds(2100 + 2 * window))
  try expectEqual([4, 2, 1].map { try subject.count(at: $0, cluster) }, [1, 1, 1])
}

private func answers(_ subject: Subject, side: [Int]) throws {
  let cluster = try subject.cluster()
  cluster.partition([side, [0, 1].filter { !side.contains($0) }])
  for node in side { try subject.add(node, at: node, cluster) }
}

private func needsSecondNode(_ subject: Subject) throws {
  let cluster = try subject.cluster()
  cluster.partition([[0], [1], [2]])
  for node in 0..<2 { expectNil((try? subject.add(node, at: node, cluster))) }
}

private func repliesAtOnce(_ subject: Subject) throws {
  let cluster = try subject.cluster(latency: 0)
  for number in 0..<9 {
    cluster.advance(by: .milliseconds(60))
    let start = cluster.now
    try subject.add(number, at: number % 3, cluster)
    expectEqual(cluster.now, start)
  }
}

private func retransmits(_ subject: Subject, after tick: Int) throws {
  for sender in 0..<2 {
    let cluster = try subject.cluster(nodes: 2, latency: 5)
    cluster.advance(by: .milliseconds(30))
    cluster.drop(from: sender, to: 1 - sender)
    let traffic = try cluster.traffic {
      try subject.add(0, at: sender, cluster)
      cluster.advance(by: .seconds(8))
    }
    let times = traffic.filter { $0.destination == "n\(1 - sender)" && $0.carriesUpdates }.map(\.sent)
    try #require(times.count > 2)
    #expect((Duration.milliseconds(tick) ... .milliseconds(2 * tick)).contains(times[1] - times[0]))
    expectLess(times.count, 30, "retries back off")
  }
}

extension MessageRecord {
  fileprivate var carriesUpdates: Bool {
    type == "batch" || String(decoding: line, as: UTF8.self).contains("entries")
  }
}

private func fallsSilent(_ subject: Subject) throws {
  let cluster = try subject.cluster()
  for node in 0..<3 { try subject.add(node, at: node, cluster) }
  cluster.advance(by: .seconds(15))
  expectEmpty(cluster.traffic { cluster.advance(by: .seconds(30)) })
}

private func isDetected(_ subject: Subject) throws {
  let cluster = try subject.cluster { _ in DetectedWorkload() }
  try subject.add(0, at: 2, cluster)
  cluster.advance(by: .seconds(5))
  try expectEqual([0, 1, 2].map { try subject.count(at: $0, cluster) }, [1, 1, 1])
  cluster.restart(1)
  try expect(1, at: 1, subject, cluster)
}

// MARK: - Stops and crashes

/// Waits until a node has so many numbers. Kafka and the counters catch up when they are read.
private func expect(_ count: Int, at node: Int, _ subject: Subject, _ cluster: Simulation) throws {
  cluster.advance(by: .seconds(3))
  _ = try? subject.count(at: node, cluster)
  cluster.advance(by: .seconds(6))
  try expectEqual(subject.count(at: node, cluster), count)
}

/// Each node is stopped before its predecessor has caught up.
private func restartsInTurn(_ subject: Subject, hasDisks: Bool) throws {
  let cluster = try subject.cluster(hasDisks: hasDisks)
  for node in 0..<3 {
    for number in 0..<3 { try subject.add(3 * node + number, at: node, cluster) }
    let start = cluster.now
    cluster.stop(node)
    expectLess(cluster.now - start, .seconds(1))
    cluster.restart(node)
  }
  try expect(9, at: 0, subject, cluster)
}

private func survivesEndOfInput(_ subject: Subject) throws {
  for node in 0..<2 {
    let cluster = try subject.cluster(line: 2048, wrap: WithoutInput.init)
    let padding = String(repeating: "x", count: 900)
    for number in 0..<9 {
      let isLong = !subject.testDescription.contains("--simple")
      try subject.add(number, value: isLong ? .string(padding + "\(number)") : nil, at: node, cluster)
    }
    cluster.stop(node)
    // A poll returns what fits into a line.
    try expect(subject.name == "kafka" ? 1 : 9, at: 2, subject, cluster)
  }
}

private func survivesRestartedPeer(_ subject: Subject) throws {
  let cluster = try subject.cluster(nodes: 2, wrap: WithoutInput.init)
  for number in 0..<4 { try subject.add(number, at: number % 2, cluster) }
  cluster.advance(by: .seconds(3))
  for node in 0..<2 {
    cluster.stop(node)
    cluster.advance(by: .milliseconds(500))
    cluster.restart(node)
    cluster.advance(by: .seconds(1))
  }
  try expect(4, at: 1, subject, cluster)
}

/// So many processes have ended that the nodes abridge their vectors, which a restarted peer cannot read.
private func survivesManyRestarts(_ subject: Subject) throws {
  let cluster = try subject.cluster(nodes: 2, wrap: WithoutInput.init)
  for number in 0..<10 {
    cluster.restart(1)
    try expect(number, at: 1, subject, cluster)
    try subject.add(number, at: 1, cluster)
    cluster.advance(by: .seconds(1))
  }
  cluster.restart(1)
  cluster.stop(0)
  try expect(10, at: 1, subject, cluster)
}

private func catchesUp(_ subject: Subject) throws {
  let cluster = try subject.cluster()
  try subject.add(0, at: 2, cluster)
  for node in 0..<2 {
    cluster.advance(by: .seconds(15))
    cluster.restart(node)
    _ = try subject.count(at: node, cluster)
    cluster.advance(by: .milliseconds(100))
    try expectEqual(subject.count(at: node, cluster), 1)
  }
}

private func survivesDeadParent(_ subject: Subject) throws {
  let cluster = try subject.cluster(wrap: WithoutInput.init)
  cluster.drop(from: 0, to: 2)
  try subject.add(0, at: 1, cluster)
  cluster.advance(by: .milliseconds(50))
  cluster.kill(0)
  try subject.add(1, at: 1, cluster)
  cluster.stop(1)
  try expect(2, at: 2, subject, cluster)
}

private func stopsInTime(_ subject: Subject) throws {
  let cluster = try subject.cluster()
  cluster.partition([[0], [1, 2]])
  _ = try? subject.add(0, at: 0, cluster)
  let start = cluster.now
  cluster.stop(0)
  expectAtMost(cluster.now - start, .seconds(3))
}

private func rejectsWhileStopping(_ subject: Subject) throws {
  let host = try NodeOnDisk(subject)
  host.sync()
  host.node.stop(at: host.node.now)
  host.send(subject.update(0))
  expectEqual(host.replies.map { $0["code"] }, [nil, 11])
}

private func survivesCrashesInTurn(_ subject: Subject) throws {
  let cluster = try subject.cluster()
  for node in 0..<3 {
    try subject.add(node, at: node, cluster)
    cluster.restart(node)
    try expect(node + 1, at: node, subject, cluster)
  }
}

private func survives(_ subject: Subject, crashOf nodes: [Int], hasDisks: Bool) throws {
  let cluster = try subject.cluster(hasDisks: hasDisks)
  for number in 0..<5 { try subject.add(number, at: 1, cluster) }
  nodes.forEach(cluster.cutPower)
  nodes.forEach(cluster.restart)
  try expect(5, at: 2, subject, cluster)
}

private func replacesDisks(_ subject: Subject) throws {
  let cluster = try subject.cluster(hasDisks: true)
  for node in 0..<3 {
    try subject.add(node, at: node, cluster)
    cluster.stop(node)
    cluster.wipe(node)
    cluster.restart(node)
    cluster.advance(by: .seconds(10))
  }
  expectEmpty(cluster.traffic { cluster.advance(by: .seconds(10)) })
  (0..<3).forEach(cluster.restart)
  try expect(3, at: 0, subject, cluster)
}

// MARK: - The data directory and admission

private func checksOwner(_ subject: Subject) throws {
  let first = try NodeOnDisk(subject, cluster: ["n0", "n1"])
  expectEmpty(first.replies, "init_ok waits until the owner is durable")
  first.sync()
  first.send(subject.update(0))
  first.sync()
  var old = first.disk
  old.records.removeAll { $0.starts(with: #"{"owner":"#.utf8) }
  let upgraded = try NodeOnDisk(subject, old, cluster: ["n0", "n1"])
  upgraded.sync()
  let others = Subject.durable.filter { $0.name != subject.name }.map { ($0, "n0", ["n0", "n1"]) }
  for owner in [first, upgraded] {
    expectEqual(owner.replies.first?["type"], "init_ok")
    for (workload, name, cluster) in others + [
      (subject, "n1", ["n0", "n1"]), (subject, "n0", ["n0"]), (subject, "n0", ["n1", "n0"]),
    ] {
      let stranger = try NodeOnDisk(workload, owner.disk, name: name, cluster: cluster)
      stranger.sync()
      expectEqual(stranger.replies.map { $0["code"] }, [13])
      expectTrue(stranger.node.hasStopped)
      expectEqual(stranger.disk, owner.disk)
    }
  }
}

private func waitsForDisk(_ subject: Subject) throws {
  let host = try NodeOnDisk(subject)
  host.sync()
  host.isFull = true
  for number in 0..<3 {
    host.send(subject.update(number))
    host.sync()
  }
  expectEqual(host.replies.map { $0["code"] }, [nil, 11, 11])
  expectEqual(host.node.takeLog().count { $0.hasPrefix("error") }, 1)
  host.isFull = false
  host.sync()
  expectEqual(host.replies.map { $0["code"] }, [nil, 11, 11, nil])
}

private func boundsQueue(_ subject: Subject) throws {
  let host = try NodeOnDisk(subject)
  host.sync()
  for number in 0...8192 { host.send(subject.update(number)) }
  expectEqual(host.replies.map { $0["code"] }, [nil, 11])
}

private func rejectsOrKeeps(_ subject: Subject) throws {
  let cluster = try subject.cluster(hasDisks: true, line: 8192)
  let nested = (250...257).map { depth in (0..<depth).reduce(1 as JSONValue) { inner, _ in [inner] } }
  var codes: [JSONValue?] = []
  for (number, value) in (nested + [.string(String(repeating: "x", count: 7950))]).enumerated() {
    var (type, fields) = subject.update(number, value: value)
    fields["client"] = "a"
    fields["seq"] = JSONValue(number)
    let id = cluster.post("n1", type, fields)
    cluster.advance(by: .seconds(1))
    codes.append(try require(cluster.reply(to: id)).body["code"])
  }
  let deepest = ["kafka": 251, "txn-rw-register": 254][subject.name] ?? 256
  expectEqual(codes, (250...257).map { $0 <= deepest ? nil : 12 } + [12])
  (0..<3).forEach(cluster.restart)
  try expect(codes.count { $0 == nil }, at: 2, subject, cluster)
}
