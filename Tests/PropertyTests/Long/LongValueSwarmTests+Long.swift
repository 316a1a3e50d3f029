import EddyCheckers
import EddyHistory
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulation
import EddyWorkloads
import Expectations
import Skipping
import TestThreads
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
      // Registers have few values. With the last seed one of them is beyond the limit.
      for seed in Array(1...12) + [1076] as [UInt64] {
        let outcome = try require(try suite.plan(workload, seed: seed).run { _ in makeHandler() })
        expectEqual(outcome.symptom, nil, "\(outcome.plan.command)")
        // A compare-and-set with two long values is longer than a line itself.
        if workload != "lin-kv" {
          expectEqual(outcome.log.count { $0.text.contains("dropped a line") }, 0, "\(outcome.plan.command)")
        }
        refused += outcome.run.history.operations.count { $0.error?.text?.contains("limit") == true }
      }
      #expect(refused > 0 || workload == "echo", "\(workload) rejected nothing")
    }
  }
}
