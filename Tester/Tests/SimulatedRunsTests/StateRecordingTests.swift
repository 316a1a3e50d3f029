import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// What a simulated run records of a handler of a user's own.
@Suite(.threaded) struct StateRecordingTests {
  /// Counts the requests, and the ticks of a timer.
  private final class Counting: Handler {
    private var requests = 0
    private var ticks = 0

    func start(on node: Node) { node.every(.milliseconds(700)) { [unowned self] _ in ticks += 1 } }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      requests += 1
      node.reply(to: message, type: "echo_ok") { $0.field("echo", (try? message.raw("echo")) ?? .null) }
    }

    func writeState(to state: inout JSONWriter, on node: Node) {
      state.field("name", node.id)
      state.field("requests", requests)
      state.field("ticks", ticks)
      state.field("text", "</script>\u{0}\u{202e}\"")
    }
  }

  /// Offers no state.
  private final class Silent: Handler {
    func receive(_ message: Message, on node: Node) throws(RPCError) {
      node.reply(to: message, type: "echo_ok") { $0.field("echo", (try? message.raw("echo")) ?? .null) }
    }
  }

  private static func options(_ faults: [Fault] = []) -> TestOptions {
    TestOptions(
      workload: "echo", nodes: ["n0", "n1"], timeLimit: .seconds(5), rate: 10, latency: Latency(mean: 20),
      faults: faults, nemesisInterval: .milliseconds(600), seed: 5)
  }

  private static func cluster(
    _ options: TestOptions, records: Bool = true, _ limit: (inout ResourceLimits) -> Void = { _ in },
    _ make: @escaping () -> any Handler
  ) throws -> SimulatedRun {
    let run = TestRun(options, workload: try require(WorkloadRegistry.workload(options)))
    limit(&run.limits)
    let cluster = SimulatedRun(run, recordsStates: records) { _ in make() }
    cluster.runToEnd()
    return cluster
  }

  /// The states as the records make them.
  private static func states(_ records: [StateRecord]) throws -> [(node: Int, state: JSONValue)] {
    var texts: [[UInt8]] = [[], []]
    return try records.map { record in
      record.apply(to: &texts[record.node])
      return (record.node, try JSONValue(parsing: String(decoding: texts[record.node], as: UTF8.self)))
    }
  }

  @Test func eachStepOfAHandlerOfAUsersOwnIsRecorded() throws {
    let cluster = try Self.cluster(Self.options()) { Counting() }
    let records = cluster.states.records
    expectEqual(cluster.states.end, nil)
    expectEach(zip(records, records.dropFirst())) { $0.time <= $1.time }
    for node in 0...1 {
      let states = try Self.states(records).filter { $0.node == node }.map(\.state)
      expectEach(states) { $0["name"] == .string("n\(node)") }
      expectEach(states) { $0["text"] == "</script>\u{0}\u{202e}\"" }
      // A record for each message and for each tick: none is skipped, and none is there twice.
      let counts = states.map { ($0["requests"], $0["ticks"]) }
      let received = cluster.run.network.journal.messages.count {
        $0.message.destination == "n\(node)" && $0.message.type == "echo"
      }
      expectGreater(received, 10)
      expectAtLeast(counts.count { $0.0 == counts[0].0 }, 1)
      expectEqual(states.last?["requests"], .integer(received))
      expectEqual(Set(counts.map { "\($0.0 ?? .null)/\($0.1 ?? .null)" }).count, counts.count)
      let ticks = (states.last?["ticks"]).flatMap { if case .integer(let count) = $0 { count } else { nil } }
      expectEqual(states.count, 1 + received + Int(ticks ?? -1))
    }
  }

  @Test func theFirstStateAfterAStartStandsOnItsOwn() throws {
    let cluster = try Self.cluster(Self.options([.kill])) { Counting() }
    let starts = cluster.run.network.journal.messages.count { $0.message.type == "init" }
    let fresh = try zip(cluster.states.records, Self.states(cluster.states.records)).filter {
      $0.1.state["requests"] == 0 && $0.1.state["ticks"] == 0
    }
    expectGreater(starts, 3)
    expectEqual(fresh.count, starts)
    expectEach(fresh) { $0.0.prefix == 0 && $0.0.suffix == 0 }
  }

  @Test func aHandlerWithoutStateHasNoRecords() throws {
    let states = try Self.cluster(Self.options([.kill, .pause])) { Silent() }.states
    expectEqual(states.records, [])
    expectEqual(states.end, nil)
  }

  @Test func nothingIsRecordedUnlessAsked() throws {
    try expectEqual(Self.cluster(Self.options(), records: false) { Counting() }.states.records, [])
    let plan = SimulationPlan(Self.options())
    expectEqual(plan.run { _ in Counting() }?.states.records, [])
    expectNotEqual(plan.run(recordsStates: true) { _ in Counting() }?.states.records, [])
  }

  @Test func recordingStopsAtTheLimitOfMemory() throws {
    let whole = try Self.cluster(Self.options()) { Counting() }.states
    let cut = try Self.cluster(Self.options()) {
      $0.statesInMemory = 2000
    } _: {
      Counting()
    }.states
    let end = try require(cut.end)
    expectTrue(!cut.records.isEmpty)
    expectEqual(cut.records, Array(whole.records.prefix(cut.records.count)))
    expectEqual(end, whole.records[cut.records.count].time)
    expectContains(cut.omission(since: .zero), "only before \(end)")
  }
}

/// What is recorded of states that are too long to be written after each step.
@Suite(.threaded) struct StateSamplingTests {
  /// Knows all requests, and counts what it writes of them.
  private final class Remembering: Handler {
    final class Work { var bytes = 0 }
    private let work: Work
    private var requests: [Int] = []

    init(_ work: Work) { self.work = work }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      requests.append(requests.count)
      node.reply(to: message, type: "echo_ok") { $0.field("echo", (try? message.raw("echo")) ?? .null) }
    }

    func writeState(to state: inout JSONWriter, on node: Node) {
      let before = state.count
      state.field("requests", requests)
      work.bytes += state.count - before
    }
  }

  private static func run(
    operations: Int, _ work: Remembering.Work, faults: [Fault] = [], budget: Int = 4000
  ) throws -> SimulatedRun {
    let options = TestOptions(
      workload: "echo", nodes: ["n0", "n1", "n2"], timeLimit: .seconds(operations / 100), rate: 100,
      faults: faults, nemesisInterval: .seconds(1), seed: 5)
    let run = TestRun(options, workload: try require(WorkloadRegistry.workload(options)))
    (run.limits.statesWritten, run.limits.statesWrittenPerStep) = (budget, 50)
    let cluster = SimulatedRun(run, recordsStates: true) { _ in Remembering(work) }
    cluster.runToEnd()
    return cluster
  }

  /// By node, the states with their times.
  private static func states(_ records: [StateRecord]) -> [[(time: Instant, text: String)]] {
    var texts = [[UInt8]](repeating: [], count: 3)
    var states = [[(time: Instant, text: String)]](repeating: [], count: 3)
    for record in records {
      record.apply(to: &texts[record.node])
      states[record.node].append((record.time, String(decoding: texts[record.node], as: UTF8.self)))
    }
    return states
  }

  /// Ten times the operations would take a hundred times the work if each step wrote its state.
  @Test func theWorkGrowsWithTheStepsAndNotWithTheStates() throws {
    let (short, long) = (Remembering.Work(), Remembering.Work())
    _ = try Self.run(operations: 500, short).states
    _ = try Self.run(operations: 5000, long).states
    expectGreater(long.bytes, 2 * short.bytes)
    expectLess(long.bytes, 12 * short.bytes)
  }

  @Test(arguments: [[], [Fault.kill, .pause]])
  func sampledStatesAreThoseOfTheirInstantsUpToTheEnd(faults: [Fault]) throws {
    let whole = try Self.run(operations: 1000, .init(), faults: faults, budget: .max / 2).states
    let sampled = try Self.run(operations: 1000, .init(), faults: faults).states
    expectEqual(whole.omissions(since: .zero), [])
    expectEqual(sampled.end, nil)
    expectLess(sampled.records.count, whole.records.count / 2)
    for (all, some) in zip(Self.states(whole.records), Self.states(sampled.records)) {
      expectEqual(some.last?.text, all.last?.text)
      for state in some {
        // A node that goes on after a pause takes many steps at one instant.
        let next = zip(all, all.dropFirst().map(\.time) + [state.time])
        expectAny(next) { $0.text == state.text && $0.time <= state.time && $1 >= state.time }
      }
    }
  }

  /// Otherwise a node would seem to lack what it had only not been asked for.
  @Test func allNodesAreRecordedAtTheSameInstants() throws {
    let records = try Self.run(operations: 2000, .init()).states.records
    let first = try require(records.firstIndex { $0.skippedSteps > 10 })
    let nodes = Dictionary(grouping: records[first...], by: \.time).values.map { Set($0.map(\.node)) }
    expectGreater(nodes.count, 3)
    expectEach(nodes) { $0.count == 3 }
  }

  @Test func aSentenceSaysSinceWhenStatesAreSampled() throws {
    let states = try Self.run(operations: 1000, .init()).states
    let first = try require(states.records.firstIndex { $0.skippedSteps > 0 })
    let time = states.records[first - 1].time
    expectEqual(states.omissions(since: .zero).count, 1)
    expectPrefix(states.omissions(since: .zero).first, "From \(time) on, node states are sampled ")
  }
}
