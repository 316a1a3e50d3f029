import EddyCheckers
import EddyHistory
import EddyNode
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

/// The messages per operation in whole runs of the challenges.
@Suite(.threaded) struct MessageCountTests {
  /// Challenge 5c: two nodes, two clients each, a thousand operations a second.
  @Test(arguments: [UInt64(1)])
  func challenge5cTakesFewMessages(seed: UInt64) throws {
    let options = TestOptions(
      workload: "kafka", nodes: TestOptions.nodeNames(2), concurrency: 4, timeLimit: .seconds(3), rate: 1_000,
      seed: seed)
    let outcome = try require(SimulationPlan(options).run { _ in Kafka() })
    expectEqual(outcome.results.validity, .valid, "\(outcome.results.consoleText)")
    expectGreater(outcome.run.progress.ok, 2_500)
    guard case .double(let cost)? = outcome.results.net.details["servers"]?["msgs-per-op"] else {
      throw RPCError.crash("the run's messages were counted")
    }
    expectLess(cost, 0.6)
  }

  /// Challenge 6c: two nodes under partitions.
  @Test(arguments: [UInt64(1)], [10])
  func challenge6cIsAlwaysAvailableForAFifthOfAMessageAnOperation(seed: UInt64, seconds: Int) throws {
    var options = TestOptions(
      workload: "txn-rw-register", nodes: TestOptions.nodeNames(2), concurrency: 4,
      timeLimit: .seconds(seconds),
      rate: 100, faults: [.partition], availability: .total, seed: seed)
    options.consistencyModels = [.readCommitted]
    let outcome = try require(SimulationPlan(options).run { _ in TxnRegister() })
    expectEqual(outcome.results.validity, .valid, "\(outcome.results.consoleText)")
    guard case .double(let cost)? = outcome.results.net.details["servers"]?["msgs-per-op"] else {
      throw RPCError.crash("the run's messages were counted")
    }
    expectAtMost(cost, 0.2)
  }
}
