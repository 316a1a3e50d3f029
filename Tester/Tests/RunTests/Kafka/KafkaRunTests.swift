import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// Whole runs against nodes that are right, and against nodes of well-known wrong designs.
@Suite(.threaded) struct KafkaRunTests {
  func run(_ design: ToyLog.Design, nodes: Int = 3, seed: UInt64 = 3) throws -> SimulationOutcome {
    let options = TestOptions(
      workload: "kafka", nodes: TestOptions.nodeNames(nodes), concurrency: 2 * nodes, timeLimit: .seconds(10),
      rate: 100, latency: Latency(mean: 20, distribution: .exponential), seed: seed)
    let outcome = try require(SimulationPlan(options).run { _ in ToyLog(design) })
    expectEqual(outcome.run.phase, .finished)
    return outcome
  }

  @Test func oneNodeThatGivesOutAllOffsetsIsRight() throws {
    let outcome = try run(.leader)
    expectEqual(outcome.results.validity, .valid, "\(outcome.results.consoleText)")
    expectEqual(outcome.results.stats.details["by-f"]?["send"]?["valid?"], true)
    let history = Array(outcome.run.history)
    expectAny(history) { $0.function == "assign" && $0.isFinal }
    expectAny(history) { $0.function == "poll" && $0.isFinal && $0.kind == .ok }
  }

  static let wrongDesigns: [(String, ToyLog.Design, String)] = [
    ("a counter on each node gives offsets out twice", .counterOnEachNode, "inconsistent-offsets"),
    ("a record that is acknowledged and forgotten is lost", .forgetful, "lost-write"),
    ("a poll that starts at the newest records skips", .newestOnly, "poll-skip"),
    ("a send that is retried blindly is duplicated", .retrying, "duplicate"),
    ("a poll in the order of arrival is out of order", .unsorted, "int-nonmonotonic-poll"),
    ("a send that is refused and yet stored is aborted", .refusing, "G1a"),
  ]

  @Test(arguments: wrongDesigns.suffix(2))
  func aWrongDesignIsInvalid(mistake: String, design: ToyLog.Design, anomaly: String) throws {
    let results = try run(design).results
    expectEqual(results.workload.validity, .invalid)
    expectContains(results.workload.names, anomaly)
  }

  /// Assignments count, too, of which a client needs one before it polls.
  @Test(
    arguments: [
      (.counterOnEachNode, "inconsistent-offsets")
    ] as [(ToyLog.Design, String)])
  func aWrongDesignIsTakenDownToAFewOperations(design: ToyLog.Design, symptom: String) throws {
    func shown(_ plan: SimulationPlan) -> Symptom? { plan.run { _ in ToyLog(design) }?.symptom }

    // The lightest runs first: the lighter the failing run, the less there is to shrink.
    let plans = (1...100 as ClosedRange<UInt64>).map { seed in
      var plan = SimulationPlan.swarm(workload: "kafka", faults: [.partition], seed: seed)
      plan.conditions.clockSkew = 5_000
      return plan
    }.sorted { Self.load($0.options) < Self.load($1.options) }
    let failing = try require(plans.first { shown($0)?.contains(symptom) == true }, "no seed found it")
    let whole = shown(failing)
    var shrinker = Shrinker { shown($0) == whole }
    let smallest = shrinker.shrink(failing)
    let outcome = try require(smallest.run { _ in ToyLog(design) })
    expectEqual(outcome.symptom, whole)
    expectAtMost(smallest.options.nodes.count, 5)
    expectAtMost(outcome.run.history.count { $0.kind == .invoke && !$0.isFinal }, 15)
  }

  /// Grows with what a run costs; more than five nodes count as more than any number of operations.
  private static func load(_ options: TestOptions) -> Double {
    options.rate * (options.timeLimit / .seconds(1)) + (options.nodes.count > 5 ? 1e6 : 0)
  }

  @Test func theWorkloadsOwnCrashesAreCounted() throws {
    let options = TestOptions(
      workload: "kafka", nodes: ["n0"], concurrency: 4, timeLimit: .seconds(30), rate: 50)
    let run = try require(SimulationPlan(options).run { _ in ToyLog(.leader) }).run
    let crashes = run.history.count { $0.function == "crash" && $0.kind == .info }
    expectGreater(crashes, 0)
    expectEqual(run.progress.crashed, crashes)
  }

  @Test func theSameSeedGivesTheSameRun() throws {
    try expectEqual(run(.leader).digest, run(.leader).digest)
  }
}
