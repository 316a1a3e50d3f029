import EddyCheckers
import EddyHistory
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// Nodes that stop answering violate nothing that is read of them; a swarm has to see it all the same.
@Suite(.threaded) struct LivenessTests {
  static let workloads = HandlerRegistry.all.map { $0.workload }

  /// When a node goes silent.
  enum Trigger: CaseIterable, Sendable {
    /// When it has not heard from another node for some time, and then does.
    case afterAPartition
    /// When it is started for the second time.
    case afterARestart
    /// When it has been asked so often.
    case afterTwentyMessages

    /// The faults that provoke it.
    var faults: [Fault] {
      switch self {
      case .afterAPartition: [.partition]
      case .afterARestart: [.kill]
      case .afterTwentyMessages: []
      }
    }
  }

  /// An echo node. The second node fails all requests for some time after second 2.
  private final class Absent: Handler {
    let seconds: Int
    let sendsErrors: Bool

    init(for seconds: Int, sendsErrors: Bool) { (self.seconds, self.sendsErrors) = (seconds, sendsErrors) }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      let echo = try message.raw("echo")
      guard node.index == 1, (Duration.seconds(2) ..< .seconds(2 + seconds)).contains(node.now - .zero) else {
        return node.reply(to: message, type: "echo_ok") { $0.field("echo", echo) }
      }
      if sendsErrors { throw .temporarilyUnavailable("busy") }
    }
  }

  @Test(
    arguments: [
      ([:], 20, false), ([:], 9, true), (["fault": "partition n0|n1 1..25"], 20, true),
      (["fault": "kill n0 8..9; kill n0 15..16; partition n0|n1 25..", "no-heal": "yes"], 20, false),
      (["fault": "stop n1 1..1.5"], 17, false),
      (["fault": "partition n0|n1 1..", "no-heal": "yes"], 20, false),
      (["fault": "partition n0|n1 1..; pause n1 1..25", "no-heal": "yes"], 20, true),
    ] as [([String: String], Int, Bool)], [true, false])
  func `an outage under load is found unless a fault excuses it`(
    run: ([String: String], Int, Bool), sendsErrors: Bool
  ) throws {
    let flags = ["workload": "echo", "node-count": "2", "time-limit": "30", "liveness": "10"]
    let outcome = try SimulationPlan(flags.merging(run.0) { $1 }).run { _ in
      Absent(for: run.1, sendsErrors: sendsErrors)
    }
    let results = try require(outcome).results
    expectEqual(results.liveness?.validity, run.2 ? .valid : .invalid)
    #expect(
      run.2
        || results.consoleText.contains(
          /n1 completed none of the \d+ `echo` requests that clients sent/),
      "\(results.consoleText)")
  }

  @Test(arguments: ["echo"], Trigger.allCases)
  func aNodeThatGoesSilentIsFound(workload: String, trigger: Trigger) throws {
    var (found, bound): (Anomaly?, Duration?)
    for seed in 1...30 as ClosedRange<UInt64> where found == nil {
      let plan = try SimulationPlan.promised(workload, faults: trigger.faults, seed: seed)
      bound = plan.options.livenessBound
      found = try run(plan, trigger).results.liveness?.anomalies.first
    }
    let anomaly = try require(found, "no seed found it")
    expectEqual(anomaly.name, "unresponsive")
    let example = try require(anomaly.examples.first).explanation
    let said = try require(
      example.firstMatch(
        of: /(n\d) completed no `(\w+)` request successfully within (\d+) s/))
    expectEqual(Int(said.3).map { .seconds($0) }, bound)
    // Of several unanswered requests the summary names nodes, functions and the bound as well.
    #expect(anomaly.explanation.contains(said.1))
    expectContains(anomaly.explanation, "`\(said.2)`")
    let period = trigger.faults.isEmpty ? "at the end of the test" : "after all faults had healed"
    expectContains(anomaly.explanation, "within \(said.3) s \(period)")
  }

  /// The nodes of a plan with a planted bug.
  private func run(_ plan: SimulationPlan, _ trigger: Trigger) throws -> SimulationOutcome {
    let makeHandler = try require(try HandlerRegistry.factory(plan.options.workload, arguments: []))
    var starts: [Int: Int] = [:]
    let outcome = plan.run { node in
      starts[node, default: 0] += 1
      return Mute(makeHandler(), trigger, starts: starts[node]!)
    }
    return try require(outcome)
  }

  /// Nobody answers anything, from the start.
  private final class Deaf: Handler {
    func receive(_ message: Message, on node: Node) throws(RPCError) {
      if message.type == "topology" { node.reply(to: message, type: "topology_ok") }
    }
  }

  @Test(arguments: workloads)
  func nodesThatNeverAnswerFailFromEverySeed(workload: String) throws {
    for seed in 1...4 as ClosedRange<UInt64> {
      let plan = try SimulationPlan.promised(workload, faults: [], seed: seed)
      let outcome = try require(plan.run { _ in Deaf() })
      expectNotNil(outcome.symptom, "seed \(seed)")
      expectEqual(outcome.results.validity, .invalid)
      let functions = Set(outcome.run.history.filter(\.isClient).map(\.function))
      let unanswered = outcome.results.liveness?.anomalies.count ?? 0
      expectGreater(unanswered, 0)
      expectEqual(functions.isEmpty, false)
    }
  }

  /// What is asked then is asked of every node, and is part of the history.
  @Test(arguments: workloads)
  func everyNodeIsAskedEveryFunction(workload: String) throws {
    let makeHandler = try require(try HandlerRegistry.factory(workload, arguments: []))
    var options = TestOptions(
      workload: workload, nodes: TestOptions.nodeNames(4), concurrency: 1, timeLimit: .seconds(2),
      faults: [.partition], nemesisInterval: .seconds(10), seed: 7)
    options.consistencyModels = [.readAtomic]
    options.livenessBound = .seconds(3)
    let outcome = try require(SimulationPlan(options).run { _ in makeHandler() })
    expectEqual(outcome.results.liveness?.validity, .valid)
    expectEqual(outcome.symptom, nil)
    let operations = Array(outcome.run.history)
    let start = try require(operations.firstIndex { $0.function == "liveness" })
    expectEqual(operations[start - 1].function, "stop-partition", "all faults have healed")
    let asked = operations[start...].filter { $0.kind == .ok && !$0.isFinal }
    for function in try require(WorkloadRegistry.workload(options)).probedFunctions.joined() {
      expectEqual(Set(asked.filter { $0.function == function }.compactMap(\.node)), Set(options.nodes))
    }
    let invoked = operations.filter { $0.kind == .invoke }.map(\.process)
    let crashed = operations.filter { $0.isClient && $0.kind == .info }
    for crash in crashed {
      expectEach(operations[(crash.index + 1)...]) { $0.process != crash.process }
    }
    expectEqual(invoked.count, operations.filter { $0.isClient && $0.kind != .invoke }.count)
  }
}

/// A node that does what another does until it goes silent.
private final class Mute: Handler {
  private let inner: any Handler
  private let trigger: LivenessTests.Trigger
  private var isMute: Bool
  private var received = 0
  private var heard: [String: Instant] = [:]

  /// - Parameter starts: How often the node has been started.
  init(_ inner: any Handler, _ trigger: LivenessTests.Trigger, starts: Int) {
    self.inner = inner
    self.trigger = trigger
    isMute = trigger == .afterARestart && starts > 1
  }

  func start(on node: Node) {
    if !isMute { inner.start(on: node) }
    guard trigger == .afterAPartition else { return }
    node.every(.milliseconds(250)) { node in
      for peer in node.peers { node.send(to: peer, type: "alive") }
    }
  }

  func receive(_ message: Message, on node: Node) throws(RPCError) {
    if message.type == "alive" { return hear(message.source, node) }
    received += 1
    if trigger == .afterTwentyMessages, received > 20 { isMute = true }
    if !isMute { try inner.receive(message, on: node) }
  }

  private func hear(_ peer: String, _ node: Node) {
    if let last = heard[peer], node.now - last > .seconds(1) { isMute = true }
    heard[peer] = node.now
  }
}
