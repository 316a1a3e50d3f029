import EddyCheckers
import EddyHistory
import EddyNode
import EddyRaftLab
import EddyRun
import EddySimulatedRuns
import EddyWorkloads
import TesterSupport
import Testing

@testable import PropertyTests

extension RaftScheduleTests {
  @Suite(.long) struct Long {
    private let suite = RaftScheduleTests()

    @Test(arguments: 0..<7)
    func everyScheduleIsPassed(step: Int) throws {
      for schedule in RaftStep.all[step].schedules { try suite.expectToPass(schedule) }
    }
  }
}
