import Expectations
import TestThreads
import Testing

/// Most tests could not fail if these functions did not.
@Suite(.threaded) struct ExpectationTests {
  /// Fails unless `body` records an issue at the caller's line, with all of these texts.
  private func expectIssue(_ texts: String..., line: Int = #line, _ body: () -> Void) {
    withKnownIssue {
      body()
    } matching: { issue in
      issue.sourceLocation?.line == line && issue.sourceLocation?.fileID == #fileID
        && texts.allSatisfy("\(issue)".contains)
    }
  }

  @Test func unequalValuesFailAtTheCallerAndAreShown() {
    expectIssue("41", "42", "seed 7") { expectEqual(41, 42, "seed 7") }
    expectIssue("[1, 2]", "[2, 1]", "seed 7") { expectEqual([1, 2], [2, 1], "seed 7") }
    expectIssue("[1]", "nil") { expectEqual([1], nil) }
  }

  @Test func aMissingTextFailsAtTheCallerAndIsShown() {
    expectIssue("Invalid", "Unknown", "seed 7") { expectContains("Invalid", "Unknown", "seed 7") }
    expectIssue("empty") { expectContains("Invalid", "") }
  }
}
