import EddyProgramOutput
import EddyText
import TesterSupport
import Testing

@testable import RunTests

extension FailureSignatureTests {
  @Suite(.long) struct Long {
    private let suite = FailureSignatureTests()

    @Test func checksBeyondTheLimitAreNeverKnown() {
      let known: String = (0..<FailedTests.lineLimit).map { "FAIL: test_\($0) is late\n" }.joined()
      suite.expectOnlyTheOverflowIsNew(in: known + "FAIL: lost")
    }
  }
}
