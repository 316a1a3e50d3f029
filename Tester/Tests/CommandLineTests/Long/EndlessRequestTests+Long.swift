import TesterSupport
import Testing

@testable import CommandLineTests

extension EndlessRequestTests {
  @Suite(.long) struct Long {
    /// Without latency, the loop stops the virtual clock until Eddy restores the latency.
    @Test(arguments: [["final-latency": "0"]]) func aLoopNeedsNoPause(flags: [String: String]) throws {
      try EndlessRequestTests().aLoopNeedsNoPause(flags: flags)
    }
  }
}
