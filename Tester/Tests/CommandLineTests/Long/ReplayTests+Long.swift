import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension ReplayTests {
  @Suite(.long) struct Long {
    private let suite = ReplayTests()

    @Test(
      arguments: [
        [], ["--node-count", "3"], ["--nodes", "left,right"],
        ["--latency", "20", "--latency-dist", "exponential", "--receivers", "independent", "--rate", "50"],
        ["--clock-skew", "100", "--clock-drift", "50", "--slow-nodes", "1", "--processing-delay", "30"],
        ["--availability", "total", "--time-limit", "0.1"], ["--without", "0-2,5"],
        ["--swarm", "--rate", "20"], ["--swarm", "--rate", "20", "--max-line", "2048"],
        [
          "--drop", "40", "--drop", "50-52,54", "--deliver", "45,47-48", "--delay", "60:250", "--delay",
          "61-62:5.5", "--without-faults",
          "0",
          "--nemesis", "partition", "--fault", "kill n2 at 0.5, restart at 1", "--fault",
          "partition n1>n2 1..1.5",
        ],
      ])
    func theCommandGivesTheSameRun(flags: [String]) throws {
      try suite.theCommandGivesTheSameRun(flags: flags)
    }

    @Test(arguments: ["g-counter", "kafka", "lin-kv"], 1...4)
    func theCommandOfADrawnPlanHasOnlyFlagsThatApply(workload: String, seed: Int) throws {
      try suite.theCommandOfADrawnPlanHasOnlyFlagsThatApply(workload: workload, seed: seed)
    }
  }
}
