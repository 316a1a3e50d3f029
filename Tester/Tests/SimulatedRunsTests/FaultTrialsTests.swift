import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// Runs that are repeated without some of their faults, or with messages that were lost.
@Suite(.threaded) struct FaultTrialsTests {
  /// Tells each value once, so that a partition loses it.
  private final class Flood: Handler {
    private var values: [RawJSON] = []

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      switch message.type {
      case "push": values.append(try message.raw("message"))
      case "broadcast":
        let value = try message.raw("message")
        values.append(value)
        for other in node.peers {
          node.send(to: other, type: "push") { $0.field("message", value) }
        }
        node.reply(to: message, type: "broadcast_ok")
      case "read": node.reply(to: message, type: "read_ok") { $0.field("messages", values) }
      default: node.reply(to: message, type: "topology_ok")
      }
    }
  }

  /// A partition, and two pauses, which lose nothing.
  private func plan(skipping skipped: Set<Int> = []) throws -> SimulationPlan {
    var options = TestOptions(
      workload: "broadcast", nodes: ["n0", "n1"], timeLimit: .seconds(2), rate: 20,
      latency: Latency(mean: 10),
      seed: 1)
    options.script = try ["pause n0 0.1..0.2", "partition n0|n1 0.5..1", "pause n1 1.5..1.6"].map {
      try ScriptedFault(parsing: $0)
    }
    options.skippedFaults = skipped
    return SimulationPlan(options)
  }

  private func carryOut(_ plan: SimulationPlan) -> SimulationOutcome? { plan.run { _ in Flood() } }

  @Test func aRunIsRepeatedWithoutTheFaultsThatItsHistoryNumbers() throws {
    for skipped in [[], [0]] as [Set<Int>] {
      let outcome = try require(carryOut(plan(skipping: skipped)))
      expectEqual(outcome.results.validity, .invalid)
      let trials = FaultTrials(of: outcome, carryOut: carryOut)
      let partition = 1 - skipped.count
      let all = Set(outcome.run.faultNumbers.indices)
      expectEqual(trials.fails(withFaults: all.subtracting([partition])), false)
      expectEqual(trials.fails(withFaults: all.subtracting([partition + 1])), true)
    }
  }

  @Test func aVariantHasOnlyItsFaultsAndConditions() throws {
    var skewed = try plan()
    skewed.conditions.clockSkew = 5
    let outcome = try require(carryOut(skewed))
    var skews: [Int] = []
    let trials = FaultTrials(of: outcome) { changed in
      skews.append(changed.conditions.clockSkew)
      return carryOut(changed)
    }
    expectEqual(trials.conditionNames, ["clock skew (--clock-skew)"])
    expectEqual(trials.rerun(RunVariant(faults: [0, 2]), next: [])?.signatures.isEmpty, true)
    var variant = RunVariant(faults: [1])
    variant.removedConditions = [0]
    expectEqual(trials.rerun(variant, next: [])?.signatures.isEmpty, false)
    expectEqual(skews, [5, 0])
    let withOtherFaults = FaultTrials(of: outcome) { _ in outcome }
    expectNil(withOtherFaults.rerun(variant, next: []))
  }

  @Test func aFaultThatWaitsLongerInARerunIsTheSameFault() throws {
    let outcome = try require(carryOut(plan()))
    let later = try ScriptedFault(parsing: "partition n0|n1 0.9..1.4")
    let trials = FaultTrials(of: outcome) { changed in
      var moved = changed
      moved.options.script[1] = later
      return carryOut(moved)
    }
    expectEqual(trials.rerun(RunVariant(faults: [1]), next: [])?.signatures.isEmpty, false)
  }

  @Test func aRunIsRepeatedWithMessagesThatWereLost() throws {
    let outcome = try require(carryOut(plan()))
    let trials = FaultTrials(of: outcome, carryOut: carryOut)
    let lost = outcome.run.network.journal.records(since: .zero).filter { !$0.dropped.isEmpty }
      .map(\.id)
    try #require(lost.count > 1)
    expectEqual(trials.fails(withFaults: [0, 1, 2], delivering: Set(lost)), false)
    expectEqual(
      trials.fails(withFaults: [0, 1, 2], delivering: [lost[0]]), true, "the other values are still missing")
  }

  /// The budget suffices for two of the three runs, which have fewer messages than the whole one or as many.
  @Test func noTrialBeginsThatWouldExceedTheBudget() throws {
    let outcome = try require(carryOut(plan()))
    var runs = 0
    func counted(_ plan: SimulationPlan) -> SimulationOutcome? {
      runs += 1
      return carryOut(plan)
    }
    let messages = outcome.run.network.journal.messageCount
    let trials = FaultTrials(of: outcome, within: messages * 5 / 2, carryOut: counted)
    expectNotNil(trials.fails(withFaults: [1, 2]))
    expectNotNil(trials.fails(withFaults: [0, 2]))
    expectTrue(!trials.isCutShort)
    expectNil(trials.fails(withFaults: [0, 1]))
    expectTrue(trials.isCutShort)
    expectNotNil(trials.fails(withFaults: [0, 2]), "known already")
    expectEqual(runs, 2)
  }
}
