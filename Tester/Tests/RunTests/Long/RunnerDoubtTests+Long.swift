import TesterSupport
import Testing

@testable import RunTests

extension RunnerDoubtTests {
  @Suite(.long) struct Long {
    private let suite = RunnerDoubtTests()

    @Test(
      arguments: [
        "pytest", "unittest", "go", "cargo", "jest", "mocha", "node", "rspec", "tap", "maven", "gradle",
        "prove", "phpunit",
      ], [0, 5, 20])
    func knownTestsExcuseOnlyWhatTheyAccountFor(runner: String, count: Int) throws {
      try suite.knownTestsExcuseOnlyWhatTheyAccountFor(runner: runner, count: count)
    }
  }
}
