import TesterSupport
import Testing

@testable import CommandLineTests

extension SlowAnswerTests {
  @Suite(.long) struct Long {
    /// With a deadline of -1, the node fails at any latency. With `stays-broken`, it fails after its first late reply.
    @Test(
      .needsPtrace, arguments: ["challenge 3a --simulate --seeds 1..2", "grade plan.json"],
      ["0.001", "-1", "0.001 stays-broken"])
    func aRerunWithoutDelaysDecidesAboutTimeouts(command: String, deadline: String) throws {
      try SlowAnswerTests().checkRerun(command: command, deadline: deadline)
    }
  }
}
