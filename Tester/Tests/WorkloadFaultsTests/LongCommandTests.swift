import EddyNode
import EddyRaft
import EddyTiming
import TesterSupport
import Testing

@testable import EddyWorkloads
@testable import WorkloadsTests

/// Values up to the longest line in the workloads that Raft replicates.
@Suite(.threaded) struct LongCommandTests {
  enum Workload: CaseIterable {
    case linKV, listAppend

    /// A node that takes a snapshot after so many bytes of log, and splits commands above a length.
    func handler(threshold: Int = 1 << 22, pieceLength: Int = 1 << 20) -> any Handler {
      var options = ConsensusOptions()
      (options.compactionThreshold, options.pieceLength) = (threshold, pieceLength)
      return self == .linKV ? LinKV(options) : TxnListAppend(options)
    }

    func write(_ key: Int, _ value: String) -> String {
      self == .linKV
        ? #""type":"write","key":\#(key),"value":\#(value)"#
        : #""type":"txn","txn":[["append",\#(key),\#(value)]]"#
    }

    /// The text of the value of a key that was written once at most; nil if it has none.
    func read(_ key: Int, at node: Int, of cluster: ShortLineCluster) throws -> String? {
      let fields =
        self == .linKV ? #""type":"read","key":\#(key)"# : #""type":"txn","txn":[["r",\#(key),null]]"#
      let reply = try require(cluster.ask(fields, to: node), "no answer from node \(node)")
      guard self == .listAppend else { return (try? reply.raw("value"))?.description }
      let list = try reply.value("txn", as: [[RawJSON]].self)[0][2]
      return list == .null
        ? nil : try list.decoded(as: [RawJSON].self).map(\.description).joined(separator: " ")
    }
  }

  private static let names = ["n0", "n1", "n2"]

  private static func string(_ length: Int, of unit: String = "x") -> String {
    "\"" + String(repeating: unit, count: max(0, length - 2) / unit.utf8.count) + "\""
  }

  @Test(arguments: Workload.allCases)
  func aRequestThatJustFitsIsRefusedWithTheLimitAndOneAtTheLimitIsReplicated(workload: Workload) throws {
    let cluster = ShortLineCluster(names: Self.names, line: 4096) { workload.handler() }
    let value = Self.string(4096 - cluster.request(workload.write(1, ""), to: 0).utf8.count)
    let refusal = RPCError(reply: try require(cluster.ask(workload.write(1, value), to: 0)))
    expectEqual(refusal.code, 12)
    expectContains(refusal.text, "the limit of 3704: a line between nodes has at most 4096 bytes")
    let longest = 3704 - (workload == .linKV ? #"["write",1,]"# : #"[["append",1,]]"#).count
    for node in 0..<3 {
      expectEqual(cluster.ask(workload.write(node + 2, Self.string(longest + 1)), to: node)?.type, "error")
      expectSuffix(cluster.ask(workload.write(node + 2, Self.string(longest)), to: node)?.type, "_ok")
      try expectEqual(workload.read(node + 2, at: (node + 1) % 3, of: cluster), Self.string(longest))
      try expectEqual(workload.read(1, at: node, of: cluster), nil)
    }
    expectEqual(cluster.overlong, [])
    expectEqual(cluster.counts["entry_part"], nil)
  }

  @Test(arguments: Workload.allCases) func aSingleNodeTakesWhateverItReads(workload: Workload) throws {
    let cluster = ShortLineCluster(names: ["n0"], line: 4096) { workload.handler() }
    expectSuffix(cluster.ask(workload.write(1, Self.string(3990)), to: 0)?.type, "_ok")
  }

  @Test func aListThatIsLongerThanALineIsReadWholeAtEveryNode() throws {
    let cluster = ShortLineCluster(names: Self.names, line: 2048) {
      Workload.listAppend.handler(threshold: 5_000)
    }
    let value = Self.string(1500, of: #"\""#)
    cluster.kill(2)
    for _ in 0..<20 { expectEqual(cluster.ask(Workload.listAppend.write(1, value), to: 1)?.type, "txn_ok") }
    cluster.start(2)
    for node in 0..<3 {
      let reply = cluster.ask(#""type":"txn","txn":[["r",1,null],["append",2,0]]"#, to: node)
      let list = try reply?.value("txn", as: [[RawJSON]].self)[0][2].decoded(as: [RawJSON].self)
      expectEqual(list?.map(\.description), Array(repeating: value, count: 20))
    }
    expectEqual(cluster.overlong, [])
    expectGreater(cluster.counts["snapshot", default: 0], 50)
  }

  /// The node that is away is sent a snapshot that has the first pieces of the command.
  @Test(arguments: Workload.allCases) func aLongCommandTravelsInPiecesThatSnapshotsKeep(workload: Workload)
    throws
  {
    let cluster = ShortLineCluster(names: Self.names, line: 4096) {
      workload.handler(threshold: 100, pieceLength: 500)
    }
    let value = Self.string(3600, of: #"é\""#)
    cluster.kill(2)
    cluster.advance(1_000)
    let id = cluster.post(workload.write(1, value), to: 1)
    for _ in 0..<5_000 where !cluster.hasSnapshot(0, beginningWith: #"{"state":"#) { cluster.advance(1) }
    expectTrue(cluster.hasSnapshot(0, beginningWith: #"{"state":"#))
    expectNil(cluster.replies[id])
    for node in [0, 2] { cluster.start(node) }
    expectSuffix(cluster.ask(workload.write(2, "1"), to: 1)?.type, "_ok")
    for node in 0..<3 { try expectEqual(workload.read(1, at: node, of: cluster), value) }
  }

  @Test func noLineBetweenNodesHasManyMegabytes() throws {
    let cluster = ShortLineCluster(names: Self.names, line: 64 << 20) { LinKV() }
    let value = Self.string(3 << 20)
    expectEqual(cluster.ask(Workload.linKV.write(1, value), to: 1)?.type, "write_ok")
    try expectEqual(Workload.linKV.read(1, at: 2, of: cluster), value)
    expectLess(cluster.longestLine, 300_000)
  }

  @Test(arguments: Workload.allCases) func entriesFromATimeOfLongerLinesTravelInParts(workload: Workload)
    throws
  {
    let cluster = ShortLineCluster(names: Self.names, line: 65_536) { workload.handler() }
    let value = Self.string(20_000, of: "é\\n")
    cluster.kill(2)
    for key in 0..<3 {
      expectSuffix(cluster.ask(workload.write(key, value), to: 0)?.type, "_ok")
    }
    (cluster.line, cluster.loss) = (2048, 0.2)
    for node in 0..<3 { cluster.start(node) }
    for key in 0..<3 { try expectEqual(workload.read(key, at: 2, of: cluster), value) }
    expectEqual(cluster.overlong, [])
    expectNotNil(cluster.counts["entry_part"])
  }

  @Test(arguments: [#""part":[1,1],"data":"""#, #""part":[0,1],"data":"?""#, #""part":[0,1],"data":"e30=""#])
  func aMalformedPartIsRefused(fields: String) {
    let node = Node(LinKV(), seed: 1)
    node.receive(
      #"{"src":"c0","dest":"n0","body":{"type":"init","node_id":"n0","node_ids":["n0","n1"]}}"#, at: .zero)
    let append = #""type":"entry_part","term":1,"after":[0,0],"commit":0,"at":1"#
    node.receive(#"{"src":"n1","dest":"n0","body":{\#(append),\#(fields)}}"#, at: .zero)
    expectAny(node.takeLog()) { $0.contains("malformed-request") }
  }

  /// Messages with all fields and the greatest numbers, as full as the engine makes them.
  @Test(arguments: [(3, 1024), (3, 4096), (150, 8192)]) func theLongestMessagesFit(count: Int, line: Int) {
    let names = (0..<count).map { "a \"long\" name \($0)" }
    let budget = CommandBudget(line: line, cluster: names)
    let (most, last) = (Int.max / 2, count - 1)
    let place = Position(term: most, index: most)
    func entry(_ length: Int) -> Entry {
      Entry(
        term: most,
        batch: Batch(origin: last, session: most, first: most, commands: [Array(Self.string(length).utf8)]))
    }
    func append(_ entries: [Entry]) -> RaftMessage.Body {
      .append(
        .init(
          previous: place, entries: entries, commit: most, stamp: most, confirmedRead: most,
          isQuiet: true))
    }
    var report = RaftMessage.Report(
      outcome: .differs(at: most, hint: place), echo: most, stamp: most,
      batch: entry(budget.commandLimit).batch,
      isComplete: true, read: most, isActive: true, isLearner: true)
    report.hasMoreCommands = true
    let piece = RaftMessage.SnapshotPiece(
      position: place, sessions: Array(repeating: most, count: count), offset: most, total: most,
      bytes: Array(repeating: UInt8(ascii: "\""), count: budget.messageLimit), stamp: most)
    let shortest = #"["write",1,1]"#.count
    let many = Array(repeating: entry(shortest), count: budget.messageLimit / (shortest + 17))
    let node = Node(Echo(), seed: 1)
    node.receive(
      #"{"src":"c","dest":"n","body":{"type":"init","node_id":\#(RawJSON(string: names[last])),"node_ids":\#(RawJSON(encoding: names))}}"#,
      at: .zero)
    for body in [append([entry(budget.commandLimit)]), append(many), .report(report), .snapshot(piece)] {
      var message = RaftMessage(term: most, body)
      (message.route, message.hearing) = (.init(origin: last, destination: last), .nothing)
      message.send(to: names[last], on: node)
      guard case .append = body else { continue }
      let part = EntryParts.Part(
        index: most, count: most, bytes: Array(repeating: 0, count: budget.partLimit))
      message.send(part, to: names[last], on: node)
    }
    var lengths: [Int] = []
    node.drainOutput { lengths = $0.split(separator: 10).map(\.count) }
    expectGreater(budget.commandLimit, line / 2)
    expectEqual(lengths.count, 6, "\(lengths)")
    expectEach(lengths, "\(lengths)") { $0 <= line }
  }
}

// MARK: - The property

extension LongCommandTests {
  /// A value of up to `limit` bytes: often short, or about as long as may be; with what grows in a snapshot's escapes.
  private static func value(upTo limit: Int, _ random: inout SeededGenerator) -> String {
    let length = [8, 8, random.below(limit), limit - random.below(min(limit, 600))][random.below(4)]
    guard random.chance(0.8) else { return "[" + String(repeating: "\t", count: max(0, length - 3)) + "1]" }
    return string(length, of: random.pick(["x", #"\""#, #"\\"#, #"\u0001"#, "é", "😀"])!)
  }

  private func strike(_ cluster: ShortLineCluster) {
    let nodes = Array(cluster.names.indices)
    let victim = cluster.random.pick(nodes)!
    switch cluster.random.below(8) {
    case 0: cluster.blocked = Set(nodes.flatMap { [[victim, $0], [$0, victim]] })
    case 1: cluster.blocked.insert([victim, cluster.random.pick(nodes)!])
    case 2: cluster.blocked = []
    case 3: cluster.loss = cluster.random.pick([0, 0.1])!
    case 4: cluster.latency = cluster.random.pick([2, 20, 100])!
    case 5 where cluster.nodes.count(where: { $0 == nil }) < nodes.count / 2: cluster.kill(victim)
    case 6: cluster.start(victim)
    default: break
    }
  }

  /// No line between nodes is too long. In the end every node has what was acknowledged, none has what was refused, and all
  /// agree about the rest.
  @Test(arguments: UInt64(2)...5) func valuesUpToTheLineSurviveFaults(seed: UInt64) throws {
    var random = SeededGenerator(seed: seed)
    let workload = Workload.allCases[Int(seed % 2)]
    let (line, threshold) = (random.pick([1024, 2048, 4096])!, random.pick([4_000, 20_000, 1 << 22])!)
    let pieceLength = seed % 4 < 2 ? 300 : 1 << 20
    let names = (0..<random.pick([3, 3, 5])!).map { "node \"\($0)\"" }
    let cluster = ShortLineCluster(names: names, line: line, seed: seed) {
      workload.handler(threshold: threshold, pieceLength: pieceLength)
    }
    var writes: [(id: Int, value: String)] = []
    for _ in 0..<25 {
      strike(cluster)
      let node = random.below(names.count)
      for _ in 0..<random.pick([1, 2, 12])! {
        let room = line - cluster.request(workload.write(writes.count, ""), to: node).utf8.count
        let value = Self.value(upTo: room, &random)
        writes.append((cluster.post(workload.write(writes.count, value), to: node), value))
      }
      cluster.advance(random.below(800))
    }
    (cluster.blocked, cluster.loss) = ([], 0)
    for node in names.indices where cluster.nodes[node] == nil { cluster.start(node) }
    // A node's commands are executed in order, so none is under way after these.
    for node in names.indices {
      expectSuffix(cluster.ask(workload.write(-1, "1"), to: node)?.type, "_ok")
    }
    for (key, write) in writes.enumerated() {
      let found = Set(try names.indices.map { try workload.read(key, at: $0, of: cluster) })
      switch cluster.replies[write.id]?.type {
      case nil: #expect(found == [nil] || found == [write.value], "key \(key)")
      case "error": expectEqual(found, [nil], "key \(key)")
      default: expectEqual(found, [write.value], "key \(key)")
      }
    }
    expectEqual(cluster.overlong, [])
    expectEqual(cluster.counts["entry_part"], nil)
    let answers = writes.compactMap { cluster.replies[$0.id] }
    expectAny(answers) { $0.type != "error" }
    expectAny(answers) { (try? $0.integer("code")) == 12 }
  }
}
