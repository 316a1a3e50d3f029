import TesterSupport
import Testing

@testable import CommandLineTests

extension LogsCommandTests {
  @Suite(.long) struct Long {
    private let suite = LogsCommandTests()

    @Test func `a transcript has the service of each line`() throws {
      let text = try suite.makeRun().simulate("--transcript").text
      expectContains(text, "# a: hello")
      expectContains(text, "# client: hello")
    }
  }
}
