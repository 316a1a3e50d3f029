import EddyCheckers
import EddyHistory
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import EddyWorkloads
import TesterSupport
import Testing

/// Swarms whose nodes have a small longest line, and whose clients send values that fill it.
@Suite(.threaded) struct LongValueSwarmTests {
  func plan(_ workload: String, seed: UInt64) throws -> SimulationPlan {
    var plan = try SimulationPlan.promised(workload, seed: seed)
    plan.options.maximumLineLength = 2048
    plan.drawLongValues()
    return plan
  }

  /// Under their faults nothing of some function succeeds, and one of its operations is refused for its length.
  @Test(arguments: [("txn-list-append", 1311)] as [(String, UInt64)])
  func theRefusalOfALongValueIsNoMistake(workload: String, seed: UInt64) throws {
    let makeHandler = try require(try HandlerRegistry.factory(workload, arguments: []))
    let outcome = try require(try plan(workload, seed: seed).run { _ in makeHandler() })
    expectAny(outcome.run.history) { $0.error?.name == "too-long" }
    expectEqual(outcome.symptom, nil)
  }

  @Test(arguments: ["lin-kv", "txn-list-append", "kafka"]) func everyRequestFitsIntoALine(workload: String)
    throws
  {
    let makeHandler = try require(try HandlerRegistry.factory(workload, arguments: []))
    var plan = SimulationPlan(
      TestOptions(workload: workload, nodes: ["n0"], concurrency: 4, timeLimit: .seconds(3), rate: 100))
    plan.options.maximumLineLength = 2048
    plan.drawLongValues()
    let outcome = try require(plan.run { _ in makeHandler() })
    expectNone(outcome.run.history) { $0.kind == .info && $0.function != "crash" }
  }

  @Test func aQuarterOfThePlansHaveLongValuesAndAreOtherwiseTheSame() throws {
    var count = 0
    for seed in 1...200 as ClosedRange<UInt64> {
      let plain = try SimulationPlan.promised("kafka", seed: seed)
      var plan = plain
      plan.drawLongValues()
      guard let line = plan.options.maximumLineLength, let size = plan.options.valueSize else { continue }
      count += 1
      expectContains(plan.command, "--value-size \(size) --max-line \(line)")
      (plan.options.maximumLineLength, plan.options.valueSize) = (nil, nil)
      expectEqual(plan, plain)
    }
    expectContains((30...70), count)
  }

  /// The history has the short values whether or not they are padded, also for nodes that compare them.
  @Test(arguments: ["echo", "lin-kv", "txn-list-append"]) func paddingChangesNoHistory(workload: String)
    throws
  {
    let makeHandler = try require(try HandlerRegistry.factory(workload, arguments: []))
    var options = TestOptions(
      workload: workload, nodes: ["n0"], concurrency: 4, timeLimit: .seconds(3), rate: 50)
    let plain = try require(SimulationPlan(options).run { _ in makeHandler() })
    options.valueSize = 3000
    let padded = try require(SimulationPlan(options).run { _ in makeHandler() })
    expectEqual(padded.run.history.map(\.value), plain.run.history.map(\.value))
    expectEqual(padded.symptom, nil)
  }

  /// Cuts long payloads short.
  private final class Truncating: Handler {
    func receive(_ message: Message, on node: Node) throws(RPCError) {
      let payload = try message.string("echo")
      node.reply(to: message, type: "echo_ok") { $0.field("echo", String(payload.prefix(100))) }
    }
  }

  @Test func aDamagedValueIsFound() throws {
    var options = TestOptions(workload: "echo", nodes: ["n0"], timeLimit: .seconds(3), rate: 50)
    options.valueSize = 3000
    let outcome = try require(SimulationPlan(options).run { _ in Truncating() })
    expectEqual(outcome.results.validity, .invalid)
  }
}
