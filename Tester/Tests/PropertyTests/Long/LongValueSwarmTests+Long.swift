import EddyCheckers
import EddyHistory
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import EddyWorkloads
import TesterSupport
import Testing

@testable import PropertyTests

extension LongValueSwarmTests {
  private static let workloads = [
    "broadcast", "echo", "g-set", "kafka", "lin-kv", "txn-list-append", "txn-rw-register",
  ]

  @Suite(.long) struct Long {
    private let suite = LongValueSwarmTests()

    @Test(arguments: workloads) func noSeedViolatesTheWorkload(workload: String) throws {
      let makeHandler = try require(try HandlerRegistry.factory(workload, arguments: []))
      var refused = 0
      for seed in 1...12 as ClosedRange<UInt64> {
        let outcome = try require(try suite.plan(workload, seed: seed).run { _ in makeHandler() })
        expectEqual(outcome.symptom, nil, "\(outcome.plan.command)")
        expectEqual(outcome.log.count { $0.text.contains("dropped a line") }, 0, "\(outcome.plan.command)")
        refused += outcome.run.history.count { $0.error?.text?.contains("limit") == true }
      }
      // A value of lin-kv fills only half of a line, because a cas has two.
      if !["echo", "lin-kv"].contains(workload) { expectGreater(refused, 0) }
    }
  }
}
