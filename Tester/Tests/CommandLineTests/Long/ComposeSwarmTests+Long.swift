import TesterSupport
import Testing

@testable import CommandLineTests

extension ComposeSwarmTests {
  @Suite(.long) struct Long {
    private let suite = ComposeSwarmTests()

    @Test(arguments: ["--time-limit 4"])
    func driversRunAgainAfterALongPause(limits: String) throws {
      try suite.driversRunAgainAfterALongPause(limits: limits)
    }

    @Test func anIdleServiceGetsItsFaultsWithoutACall() throws {
      let project = try suite.expectOptionalKillsAtCalls()
      try expectEqual(project.eddy("replay").code, 0)
      let strict = try project.simulate("--nemesis kill --at-calls 0.15 --time-limit 4 --seed 3")
      expectEqual(strict.code, 2, "\(strict.text)")
      expectContains(strict.text, "no system call was chosen")
    }
  }
}
