import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@testable import CommandLineTests

extension PlanOptionTests {
  @Suite(.long) struct Long {
    @Test func theTextOfEachOptionGivesItsValueBack() throws {
      var generator = PlanGenerator(seed: 2)
      for _ in 0..<500 {
        let plan = generator.plan()
        var texts: [String: String] = [:]
        for option in PlanOption.all { texts[option.name] = option.text(plan) }
        var copy = try SimulationPlan(texts)
        copy.nodeArguments = plan.nodeArguments
        expectEqual(copy, plan)
      }
    }

    @Test(arguments: [500]) func aFileOfOptionsGivesThePlanBack(plans: Int) throws {
      try PlanOptionTests().aFileOfOptionsGivesThePlanBack(plans: plans)
    }
  }
}
