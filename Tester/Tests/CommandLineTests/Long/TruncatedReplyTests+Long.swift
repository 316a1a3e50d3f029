import TesterSupport
import Testing

@testable import CommandLineTests

extension TruncatedReplyTests {
  @Suite(.long) struct Long {
    private let suite = TruncatedReplyTests()

    @Test func aStoredFindingStaysHiddenFromTheNextSeed() throws {
      let (_, text) = try suite.makeProject().eddy(
        "simulate --suite 'test -e out && sleep 1; python3 -S p/a.py suite' --env HEADER=Content-Length "
          + "--seeds 4..5 --jobs 1 --store out/runs")
      expectContains(text, "2 seeds, 1 failing\n")
    }

    @Test(
      arguments: [
        "--suite 'tests: python3 -S /p/a.py suite' --suite-fault 'close-in-reply api>db GET /a for GET /a' --jobs 1",
        TruncatedReplyTests.cutReplies,
      ], ["Content-Length", "Age"])
    func halfAReplyIsABugOnlyIfItHasALength(flags: String, header: String) throws {
      try suite.halfAReplyIsABugOnlyIfItHasALength(flags: flags, header: header)
    }
  }
}
