import EddyHistory
import EddyTiming
import EddyWire
import TesterSupport
import Testing

@testable import EddyRun
@testable import RunTests

extension PowerLossTests {
  @Suite(.long) struct Long {
    private let suite = PowerLossTests()

    @Test(arguments: [3, 5, 6]) func inHalfOfTheRunsAMajorityForgetsAndOnlyAMinorityLosesPower(
      nodes: Int
    )
      throws
    {
      func majority(_ fault: FaultInterval) -> Set<String> {
        let names = TestOptions.nodeNames(nodes)
        let parts = fault.record.links.partition(of: Dictionary(uniqueKeysWithValues: zip(names, 0...)))
          .components
        return Set(parts.filter { $0.count == nodes / 2 + 1 }.joined().map { names[$0] })
      }
      let count = try (1...40).count { (seed: UInt64) in
        let faults = Bench(try suite.options([.partition, .powerLoss], nodes: nodes, seed: seed)).run(for: 7)
        guard faults.prefix(3).map(\.fault) == [.partition, .powerLoss, .partition] else { return false }
        let (before, loss, after) = (faults[0], faults[1], faults[2])
        return before.end == after.start && loss.overlaps(after.start...after.start)
          && majority(before).intersection(majority(after)) == Set(loss.record.victims)
          && faults.allSatisfy { 2 * $0.record.victims.count < nodes }
      }
      expectContains((12...28), count)
    }
  }
}
