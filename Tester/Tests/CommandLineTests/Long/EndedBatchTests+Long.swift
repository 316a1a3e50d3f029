import TesterSupport
import Testing

@testable import CommandLineTests

extension EndedBatchTests {
  @Suite(.long) struct Long {
    @Test(arguments: [16]) func aSweepGoesOnBehindTheSeedWhoseProcessHasEnded(seeds: Int) throws {
      try EndedBatchTests().aSweepGoesOnBehindTheSeedWhoseProcessHasEnded(seeds: seeds)
    }
  }
}
