import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@testable import EddyCommandLine

/// A slow or failed answer is not reported as lost data.
@Suite(.threaded) struct SlowAnswerTests {
  /// A correct node that makes round trips to `lin-kv` before it serves a request, and gives up after 500 ms.
  private final class SlowNode: Handler {
    let inner: LazyNode
    let trips: (Message, Node) -> Int

    init(_ inner: LazyNode, trips: @escaping (Message, Node) -> Int) {
      self.inner = inner
      self.trips = trips
    }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      serve(message, after: trips(message, node), until: node.now + .milliseconds(500), on: node)
    }

    private func serve(_ request: Message, after trips: Int, until deadline: Instant, on node: Node) {
      if node.now > deadline { return node.reply(to: request, error: .crash("deadline exceeded")) }
      guard trips > 0 else { return (try? inner.receive(request, on: node)) ?? () }
      KeyValueStore.linearizable.read("\(trips)", on: node) { _, node in
        self.serve(request, after: trips - 1, until: deadline, on: node)
      }
    }
  }

  /// Generates IDs. It answers the third request after the client's timeout, or never.
  private final class StarvedNode: Handler {
    let replies: Bool
    var count = 0

    init(replies: Bool) { self.replies = replies }

    func receive(_ message: Message, on node: Node) {
      count += 1
      let id = count
      guard id != 3 || replies else { return }
      node.after(.seconds(id == 3 ? 6 : 0)) { node in
        node.reply(to: message, type: "generate_ok") { $0.field("id", id) }
      }
    }
  }

  private func plan(_ workload: String, _ flags: [String: String] = [:]) throws -> SimulationPlan {
    let common = [
      "workload": workload, "seed": "1", "node-count": "1", "time-limit": "2", "rate": "30", "latency": "20",
      "consistency-models": "read-committed", "challenge-rules": "yes",
    ]
    return try SimulationPlan(common.merging(flags) { $1 })
  }

  private func run(_ plan: SimulationPlan, trips: @escaping (Message, Node) -> Int) throws -> Results {
    let node = LazyNode(plan.options.workload, .nothing, LazyNode.State())
    let outcome = plan.run(makeHandler: { _ in SlowNode(node, trips: trips) })
    return try require(outcome).results
  }

  private func longFinalReads(_ request: Message, _ node: Node) -> Int {
    node.now > Instant.zero + .seconds(10) ? 100 : 0
  }

  @Test(arguments: ["broadcast", "g-counter", "kafka", "txn-rw-register"])
  func drawnDelaysEndBeforeTheFinalReads(workload: String) throws {
    var plan = try plan(workload, ["latency": "0"])
    plan.drawTiming()
    try plan.apply(["latency": "20", "slow-nodes": "1", "processing-delay": "20"])
    expectContains(plan.command, " --final-latency 0 ")
    let results = try run(plan, trips: longFinalReads)
    expectEqual(results.validity, .valid, "\(results.consoleText)")
  }

  @Test func aGivenLatencyDoesNotEnd() throws {
    var plan = try plan("broadcast", ["latency": "100"])
    plan.drawTiming()
    try expectEqual(run(plan, trips: longFinalReads).validity, .unknown)
  }

  @Test(arguments: ["broadcast", "g-counter", "kafka", "txn-rw-register"])
  func aFailedFinalReadIsReportedWithItsError(workload: String) throws {
    let results = try run(plan(workload), trips: longFinalReads)
    let text = results.consoleText
    expectNotEqual(results.validity, .valid, "\(text)")
    expectContains(text, "deadline exceeded")
    if workload == "kafka" {
      #expect(text.contains(/(\d+) of \1 final polls failed/), "\(text)")
      #expect(text.contains(/asked for \d+ keys/), "\(text)")
    }
  }

  @Test func failedFinalListingsAreReportedOnceUnderTheNameOfTheirRequest() throws {
    let results = try run(plan("kafka", ["rate": "1000", "concurrency": "2"])) {
      $0.type == "list_committed_offsets" ? longFinalReads($0, $1) : 0
    }
    let reason = try require(results.reason, "\(results.consoleText)")
    expectContains(reason, "no final `list_committed_offsets` succeeded on n0 (crash: deadline exceeded)")
  }

  /// The slowest success takes 300 ms. `failures` are latencies in ascending order.
  @Test(
    arguments: [
      (["rarely-ok"], [40], false, true), (["unavailable"], [500, 600], false, true),
      (["unavailable"], [40, 500], false, false), (["unavailable"], [500, 5000], false, false),
      (["unavailable"], [500], true, false), (["rarely-ok", "lost"], [500], false, false),
      ([], [500], false, false),
    ] as [([String], [Int], Bool, Bool)])
  func onlySlowNodesEarnARerunWithoutDelays(names: [String], failures: [Int], hangs: Bool, earnsIt: Bool) {
    let anomalies: [JSONValue] = names.map { ["name": .string($0)] }
    let quantiles: JSONValue = ["0": JSONValue(failures.first!), "1": JSONValue(failures.last!)]
    let latencies: JSONValue = ["ok": ["quantiles": ["1": 300]], "info": ["quantiles": quantiles]]
    var results: JSONObject = [
      "stats": ["anomalies": .array(anomalies)], "perf": ["latencies": ["txn": latencies]],
      "liveness": ["valid?": true],
    ]
    if hangs { results["silence"] = ["valid?": true] }
    expectEqual(RunFigures(results: .object(results)).mayOnlyBeSlow, earnsIt)
  }

  /// The other requests take no time, as those of a client that wins every race for a key.
  @Test(arguments: [true, false]) func aTimeoutEarnsARerunOnlyIfTheReplyWasLate(replies: Bool) throws {
    let plan = try plan("unique-ids", ["availability": "total", "final-latency": "0"])
    let results = try require(plan.run(makeHandler: { _ in StarvedNode(replies: replies) })).results
    expectEqual(results.anomalies.map(\.name), ["unavailable"])
    expectEqual(RunFigures(results: results.json).mayOnlyBeSlow, replies)
  }

  /// Without any success, a cluster that needs a majority has not elected a leader.
  @Test(arguments: ["txn-rw-register", "txn-list-append"])
  func aLongOutageEarnsARerunUnlessNodesNeedAMajority(workload: String) throws {
    let flags = ["final-latency": "20", "time-limit": "15", "concurrency": "5"]
    let results = try run(plan(workload, flags)) { _, node in node.now < Instant.zero + .seconds(20) ? 100 : 0
    }
    expectContains(results.anomalies.map(\.name), "rarely-ok", "\(results.consoleText)")
    expectEqual(RunFigures(results: results.json).mayOnlyBeSlow, workload == "txn-rw-register")
  }

  @Test(.needsPtrace) func aSlowNodePassesInTheRerunWithoutDelays() throws {
    try checkRerun(command: "grade plan.json", deadline: "0.001", planFlags: ["--time-limit", "2"])
  }

  /// Expects that the node passes only with a deadline of 0.001 s, which it meets if nothing is delayed.
  func checkRerun(command: String, deadline: String, planFlags: [String] = []) throws {
    let project = try ProjectFolder(services: "")
    let challenge = #"{"challenge": "3a", "points": 1, "flags": \#(planFlags)}"#
    try project.write("plan.json", #"{"runs": 1, "time": \#(hangLimit), "challenges": [\#(challenge)]}"#)
    let (code, text) = try project.eddy("\(command) --bin '\(Files.node("impatient"))' -- \(deadline)")
    let hasPassed = command.hasPrefix("grade") ? text.contains("1 of 1") : code == 0
    expectEqual(hasPassed, deadline == "0.001", "\(text)")
  }

  @Test func aNodeThatPollsWithoutPauseDoesNotStopTheClock() throws {
    func poll(on node: Node) {
      KeyValueStore.sequential.read("sum", on: node) { _, node in poll(on: node) }
    }
    var isPolling = false
    let results = try run(plan("g-counter", ["final-latency": "0"])) { _, node in
      if !isPolling { poll(on: node) }
      isPolling = true
      return 0
    }
    expectEqual(results.validity, .valid, "\(results.consoleText)")
    let warnings = results.warnings.filter { $0.text.hasPrefix("--final-latency was undone") }
    expectEqual(warnings.count, 1)
  }
}
