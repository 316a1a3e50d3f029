import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// Whole runs with `--no-heal`, `--idle`, `--read-only-nodes`, `--capacity`, `--bandwidth` and `--stale-seq-kv`.
@Suite(.threaded) struct LastingFaultRunTests {
  func run(
    _ workload: String, _ flags: [String: String], handler: (() -> any Handler)? = nil
  ) throws -> SimulationOutcome {
    let standard = [
      "workload": workload, "node-count": "3", "rate": "20", "time-limit": "10", "latency": "20",
    ]
    let plan = try SimulationPlan(standard.merging(flags) { $1 })
    let makeHandler = try handler ?? require(try HandlerRegistry.factory(workload, arguments: []))
    return try require(plan.run { _ in makeHandler() })
  }

  /// Sends its values straight to all other nodes, again and again, and never relays.
  private final class DirectSender: Handler {
    private var (own, all): ([Int], Set<Int>) = ([], [])

    func start(on node: Node) {
      node.every(.milliseconds(500)) { [unowned self] node in
        for peer in node.peers { node.send(to: peer, type: "values") { $0.field("values", own) } }
      }
    }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      switch message.type {
      case "values": all.formUnion(try message.value("values", as: [Int].self))
      case "read": node.reply(to: message, type: "read_ok") { $0.field("value", all.union(own).sorted()) }
      default:
        own.append(try message.integer("element"))
        node.reply(to: message, type: "add_ok")
      }
    }
  }

  @Test(arguments: [
    ("partition n0|n2 2..", false, true), ("partition n0|n2 2..", true, false),
    ("partition n0>n2 2..", true, false),
    ("partition n0,n1|n2 2..", true, true),
  ])
  func onlyALastingCutWithADetourShowsThatANodeDoesNotRelay(fault: String, lasts: Bool, isValid: Bool) throws
  {
    let outcome = try run("g-set", ["fault": fault].merging(lasts ? ["no-heal": "yes"] : [:]) { $1 }) {
      DirectSender()
    }
    expectEqual(outcome.results.validity, isValid ? .valid : .invalid, "\(outcome.results.consoleText)")
  }

  @Test(arguments: [
    [:], ["fault": "partition n0|n2 2..99"], ["fault": "loss 50% 2.."], ["nemesis": "duplicate"],
    ["nemesis": "pause", "node-count": "1"],
  ])
  func withoutALastingFaultTheVerdictIsUnknown(flags: [String: String]) throws {
    let results = try run("g-set", flags.merging(["no-heal": "yes"]) { $1 }) { DirectSender() }.results
    expectEqual(results.validity, .unknown)
    expectContains(results.reason, "no fault was left active for --no-heal")
  }

  @Test func aNodeWithoutClientsIsReadAtTheEnd() throws {
    let flags = ["fault": "partition n0|n2 2..", "no-heal": "yes", "concurrency": "1"]
    try expectEqual(run("g-set", flags) { DirectSender() }.results.validity, .invalid)
  }

  /// Final polls begin with a crash, which usually moves a client to another node.
  @Test(arguments: ["1", "7"]) func theFinalPollsOfKafkaStayOnTheirNodes(concurrency: String) throws {
    let flags = ["fault": "kill n1 2..", "no-heal": "yes", "node-count": "5", "concurrency": concurrency]
    let outcome = try run("kafka", flags)
    let polls = outcome.run.history.filter { $0.isFinal && $0.function == "poll" }
    expectEqual(Set(polls.compactMap(\.node)), ["n0", "n2", "n3", "n4"])
    expectEqual(outcome.results.validity, .valid)
  }

  /// A third of three nodes, rounded down, is no node.
  @Test func aPartitionThatCutsNothingIsReplaced() throws {
    for seed in 1...20 {
      let flags = ["nemesis": "partition", "no-heal": "yes", "seed": "\(seed)"]
      try expectEqual(LastingFaults(run("echo", flags).run.history)?.isEmpty, false, "seed \(seed)")
    }
  }

  @Test(arguments: [("stale-seq-kv", "yes", "g-counter"), ("capacity", "1000", "g-set")])
  func aFlagThatTheNodesDoNotNoticeIsReported(flag: String, value: String, affected: String) throws {
    func isReported(_ workload: String) throws -> Bool {
      let outcome = try run(workload, [flag: value, "fault": "kill n0 2..3"])
      return (outcome.run.remarks + outcome.results.evidence.items.compactMap(\.gap)).contains {
        $0.hasPrefix("--\(flag) had no effect")
      }
    }
    expectTrue(try isReported("echo"))
    expectTrue(try !isReported(affected))
  }

  @Test func onlyNodesThatReachAMajorityMustAnswerUnderConsensus() throws {
    let outcome = try run("lin-kv", ["fault": "partition n0,n1|n2 2..", "no-heal": "yes"])
    expectEqual(outcome.results.liveness?.validity, .valid)
    let operations = Array(outcome.run.history)
    let probes = operations[try require(operations.firstIndex { $0.function == "liveness" })...]
    expectEqual(Set(probes.compactMap(\.node)), ["n0", "n1"])
  }

  /// Five of nine nodes run, and only n7 reaches them all. Most relays that a candidate could choose are dead.
  @Test func aBareMajorityAroundOneHubElectsALeaderQuickly() throws {
    for seed in [13, 30, 66, 91] {
      let flags = [
        "node-count": "9", "concurrency": "9", "rate": "5", "latency": "200", "latency-dist": "exponential",
        "receivers": "independent", "fault": "kill n0,n2,n4,n8 9..; partition n1,n3|n5,n6 9..",
        "no-heal": "yes",
        "liveness": "6", "seed": "\(seed)",
      ]
      try expectEqual(run("lin-kv", flags).results.liveness?.validity, .valid, "seed \(seed)")
    }
  }

  @Test func withoutAMajorityTheVerdictOfConsensusIsUnknown() throws {
    let results = try run("lin-kv", ["fault": "kill n0,n1 5..", "no-heal": "yes"]).results
    expectEqual(results.validity, .unknown)
    expectContains(results.reason, "no node with direct links to a majority")
  }

  @Test func theProbesOfKafkaAreFunctionsOfItsHistory() throws {
    let history = try run("kafka", ["fault": "kill n0 5..", "no-heal": "yes"]).run.history
    let functions = Set(history.filter(\.isClient).map(\.function))
    expectContains(functions, "commit-offsets")
    #expect(functions.isSubset(of: WorkloadRegistry.functions(of: "kafka")))
  }

  @Test func anIdlePeriodLongerThanTheRunBeginsInItsFirstHalf() throws {
    let history = try run("echo", ["idle": "1000"]).run.history
    try expectAtMost(require(history.last { $0.kind == .invoke }).time, .zero + .seconds(5))
  }

  @Test func clientsPauseForTheIdlePeriod() throws {
    let history = try run("echo", ["idle": "3", "time-limit": "30"]).run.history
    let times = history.filter { $0.kind == .invoke }.map(\.time)
    let pauses = zip(times, times.dropFirst()).map { $1 - $0 }.filter { $0 > .milliseconds(100) }
    expectAtLeast(pauses.count, 4)
    expectEach(pauses) { (.seconds(3) ... .milliseconds(3100)).contains($0) }
  }

  @Test(arguments: ["broadcast", "pn-counter", "kafka", "lin-kv", "txn-list-append"])
  func clientsOfReadOnlyNodesDoNotWrite(workload: String) throws {
    let outcome = try run(workload, ["read-only-nodes": "1", "concurrency": "3n"])
    let invocations = outcome.run.history.filter { $0.kind == .invoke }
    let writes = invocations.filter {
      ["broadcast", "add", "send", "write", "cas"].contains($0.function)
        || "\($0.value ?? .null)".contains("append")
    }
    expectEqual(Set(writes.compactMap(\.node)), ["n0", "n1"])
    expectGreater(invocations.count { $0.node == "n2" }, 20)
    expectEqual(outcome.results.validity, .valid)
  }

  @Test func aNetworkCarriesNoMoreThanItsCapacity() throws {
    // The nodes send 12 messages a second.
    let outcome = try run("g-set", ["capacity": "4", "receivers": "independent"]) { DirectSender() }
    let arrivals = outcome.run.network.journal.records(since: .zero).filter { $0.type == "values" }.flatMap(
      \.received)
    expectGreater(arrivals.count, 70)
    expectEach(zip(arrivals, arrivals.dropFirst())) { $1 - $0 == .milliseconds(250) }
    expectEqual(outcome.results.validity, .invalid)
    expectAny(outcome.run.remarks) { $0.contains("still overloaded") }
  }

  @Test(arguments: [("0.5 Mbit/s", Validity.valid), ("500bit", .invalid)])
  func aLinkCarriesNoMoreThanItsBandwidth(bandwidth: String, validity: Validity) throws {
    let outcome = try run("g-set", ["bandwidth": bandwidth]) { DirectSender() }
    expectEqual(outcome.results.validity, validity)
    expectEqual(outcome.run.remarks.contains { $0.contains("still overloaded") }, validity == .invalid)
  }

  @Test(arguments: [("same", "n0"), ("next", "n1")]) func aRetryGoesToTheChosenNode(
    choice: String, node: String
  ) throws {
    let flags = ["client-retries": "yes", "retry-node": choice, "concurrency": "1", "fault": "kill n0 0..3"]
    let outcome = try run("g-set", flags.merging(["disk": "yes"]) { $1 })
    let late = outcome.run.history.first { $0.kind == .ok && $0.time > .zero + .seconds(4) }
    expectEqual(late?.node, node)
  }

  @Test(arguments: ["power-loss", "kill"]) func onlyAPowerLossRestartsANodesClock(fault: String) throws {
    final class Recorder: Handler {
      var uptimes: [Int] = []
      func start(on node: Node) { uptimes.append(node.now.nanoseconds / 1_000_000_000) }
      func receive(_ message: Message, on node: Node) throws(RPCError) {
        throw .notSupported(type: message.type)
      }
    }
    let recorder = Recorder()
    _ = try run("echo", ["uptime": "90", "fault": "\(fault) n0 2..5"]) { recorder }
    expectEqual(Set(recorder.uptimes.prefix(3).filter { $0 > 3600 }).count, 3)
    expectEqual(recorder.uptimes.last, fault == "kill" ? recorder.uptimes[0] + 5 : 0)
  }

  @Test(arguments: [true, false]) func seqKVForgetsARestartedNodeOnRequest(isStale: Bool) throws {
    let flags = ["node-count": "1", "nemesis": "kill", "nemesis-interval": "0.5", "concurrency": "20"]
    let outcome = try run("g-counter", flags.merging(isStale ? ["stale-seq-kv": "yes"] : [:]) { $1 })
    expectEqual(outcome.run.network.journal.records(since: .zero).contains(where: \.isFromOldState), isStale)
    expectEqual(outcome.results.validity, .valid)
  }

  @Test(arguments: ["broadcast", "g-counter", "kafka", "lin-kv"], [UInt64(1)...1])
  func noSeedOfASwarmWithLastingFaultsFails(workload: String, seeds: ClosedRange<UInt64>) throws {
    let makeHandler = try require(try HandlerRegistry.factory(workload, arguments: []))
    for seed in seeds {
      let plan = try SimulationPlan.drawn(workload, ["no-heal": "yes"], seed: seed)
      let outcome = try require(plan.run { _ in makeHandler() })
      expectEqual(outcome.symptom, nil, "seed \(seed): \(outcome.results.consoleText)")
      expectEqual(LastingFaults(outcome.run.history)?.isEmpty, false, "seed \(seed)")
    }
  }
}
