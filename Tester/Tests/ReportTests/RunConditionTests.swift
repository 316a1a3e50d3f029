import EddyCheckers
import EddyDiagnosis
import EddyHistory
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyStore
import TesterSupport
import Testing

/// Explanations and shrinking know the same conditions.
@Suite(.threaded) struct RunConditionTests {
  private final class Generator: Handler {
    private let step: Int
    private var last: Int = 0

    init(step: Int) { self.step = step }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      last += step
      let id: Int = last
      node.reply(to: message, type: "generate_ok") { $0.field("id", id) }
    }
  }

  @Test(arguments: RunCondition.table.indices)
  func aFailureIsAttributedAndShrunkToTheConditionThatItNeeds(row: Int) throws {
    let condition: RunCondition = RunCondition.table[row]
    let plain = try SimulationPlan([
      "workload": "unique-ids", "node-count": "1", "time-limit": "1", "rate": "20",
    ])
    var plan: SimulationPlan = plain
    try plan.apply([
      "clock-jump": "100", "switch-at-locks": "yes", "thread-priorities": "yes", "clock-skew": "5",
      "clock-drift": "5",
      "slow-nodes": "1", "stalls": "5", "disk-faults": "slow", "capacity": "1000", "stale-seq-kv": "yes",
      "link-spread": "40", "uptime": "1", "bandwidth": "1mbit", "delay-threads": "yes",
    ])
    try requireEqual(RunCondition.all(in: plan), RunCondition.table)
    var failed: SimulationOutcome = try require(plan.run(makeHandler: { _ in Generator(step: 0) }))
    failed.delays.add(program: "node", hasSites: true)
    let passed: SimulationOutcome = try require(plain.run(makeHandler: { _ in Generator(step: 1) }))

    let trials = FaultTrials(of: failed) { condition.isSet(in: $0) ? failed : passed }
    let results = failed.results.explained(
      by: Recording(failed.run, log: failed.log), reruns: trials, mistakes: [])
    let line: String? = results.anomalies.first?.examples.first?.cause?.line
    expectEqual(line, "Cause: The failure needs no fault, only \(condition.name(in: plan)).")

    var shrinker = Shrinker { condition.isSet(in: $0) }
    let smallest: SimulationPlan = shrinker.shrink(plan)
    expectEqual(RunCondition.all(in: smallest), [condition])
    expectEqual(smallest.conditions.linkSpread, 0)
  }

  @Test(arguments: 1...4) func theSameNodeIsSlowInARerunWithoutClockSkew(seed: Int) throws {
    var plan = try SimulationPlan([
      "workload": "unique-ids", "time-limit": "1", "rate": "50", "clock-skew": "5", "slow-nodes": "1",
      "seed": "\(seed)",
    ])
    let first: UInt64? = plan.run(makeHandler: { _ in Generator(step: 1) })?.digest
    let skew: RunCondition = RunCondition.all(in: plan)[0]
    skew.remove(&plan)
    let second: UInt64? = plan.run(makeHandler: { _ in Generator(step: 1) })?.digest
    expectEqual(plan.conditions.clockSkew, 0)
    expectEqual(first, second)
  }
}
