import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension DaemonPowerLossTests {
  @Suite(.long) struct Long {
    private let suite = DaemonPowerLossTests()

    @Test(arguments: ["tear,fail,full,strict"])
    func whatItHasAcknowledgedSurvivesEveryFaultOfItsDisk(faults: String) throws {
      try suite.whatItHasAcknowledgedSurvivesEveryFaultOfItsDisk(faults: faults)
    }

    @Test func aShrunkRunSaysThatKillsAloneLoseNothing() throws {
      let (code, text) = try suite.simulate(
        "early", "--time-limit 1 --rate 5 --seed 4 --shrink", "--fault", "power-loss n0 0.8..0.9")
      expectEqual(code, 1, "\(text)")
      expectContains(text, "in a rerun that keeps the")
    }
  }
}
