import EddyHistory
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@testable import PropertyTests

extension NemesisTests {
  @Suite(.long) struct Long {
    /// For how many seconds of 20 a fault is in force in a run of each seed, at a mean interval of 10 s.
    private func faultySeconds(_ fault: Fault, seeds: ClosedRange<UInt64>) throws -> [Double] {
      let makeHandler = try require(try HandlerRegistry.factory("echo", arguments: []))
      return try seeds.map { seed in
        let options = TestOptions(
          workload: "echo", nodes: TestOptions.nodeNames(3), timeLimit: .seconds(20), rate: 0,
          faults: [fault], nemesisInterval: .seconds(10), seed: seed)
        // A named fault would wait for traffic.
        var plan = SimulationPlan(options)
        plan.options.optionalFaults = [.random(fault)]
        let outcome = try require(plan.run { _ in makeHandler() })
        expectEqual(outcome.failure, nil)
        let acts = outcome.run.history.filter { $0.process == .nemesis }.map(\.time)
        expectEqual(acts.first, .zero, "the first fault starts with the operations")
        var (seconds, since) = (0.0, Instant?.none)
        for time in acts + [.zero + .seconds(20)] {
          if let start = since.take() {
            seconds += (time - start).milliseconds / 1000
          } else {
            since = time
          }
        }
        return seconds
      }
    }

    /// Jepsen: 12.6 s on average, with a standard deviation of 4.8 s; less than 2 s in 1.3 % of all runs.
    @Test(arguments: Fault.allCases)
    func faultsAreInForceForAsLongAsWithJepsen(fault: Fault) throws {
      let seconds = try faultySeconds(fault, seeds: 1...600)
      let mean = seconds.reduce(0, +) / Double(seconds.count)
      // Three standard errors either way.
      #expect((12.0...13.2).contains(mean))
      expectLess(seconds.count { $0 < 2 }, 18)
    }
  }
}
