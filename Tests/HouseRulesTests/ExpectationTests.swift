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

  // The caller's line is part of the issue, so it must not contain the values that the issue should show.
  private let low = 41
  private let high = 42
  private let verdict = "Invalid"
  private let comment: Comment = "seed 7"

  @Test func unequalValuesFailAtTheCallerAndAreShown() {
    expectIssue("41", "42", "seed 7") { expectEqual(41, 42, "seed 7") }
    expectIssue("[1, 2]", "[2, 1]", "seed 7") { expectEqual([1, 2], [2, 1], "seed 7") }
    expectIssue("[1]", "nil") { expectEqual([1], nil) }
  }

  @Test func aComparisonFailsAtItsBound() {
    expectIssue("both are \(low)", "\(comment)") { expectNotEqual(low, low, comment) }
    expectIssue("\(low) is not less") { expectLess(low, low) }
    expectIssue("\(high) is not less") { expectLess(high, low) }
    expectIssue("\(low) does not exceed \(high)") { expectGreater(low, high) }
    expectIssue("\(high) exceeds \(low)") { expectAtMost(high, low) }
    expectIssue("\(low) does not exceed") { expectGreater(low, low) }
    expectIssue("\(low) is less than \(high)") { expectAtLeast(low, high) }
    expectIssue("\(low) is not nil") { expectNil([low].first) }
  }

  @Test func aFalseConditionIsShownAsItIsWritten() {
    expectIssue("expectTrue(low " + "> high") { expectTrue(low > high) }
  }

  @Test func aRequirementFailsAndThrows() {
    var hasGoneOn = false
    expectIssue("\(comment)") { hasGoneOn = (try? require(low > high, comment)) != nil }
    #expect(!hasGoneOn)
    expectIssue("it is \(Int?.none as Any)") { hasGoneOn = (try? require(Int(verdict))) != nil }
    #expect(!hasGoneOn)
  }

  @Test func aWrongTextFailsAtTheCallerAndIsShown() {
    expectIssue(verdict, "\(comment)") { expectContains(verdict, "Unknown", comment) }
    expectIssue("the " + "empty text") { expectContains(verdict, "") }
    expectIssue(verdict) { expectLacks(verdict, "valid") }
    expectIssue(verdict) { expectPrefix(verdict, "valid") }
    expectIssue(verdict) { expectSuffix(verdict, "In") }
  }

  @Test func aWrongCollectionFailsAtTheCallerAndIsShown() {
    expectIssue("\([low])") { expectContains([low], high) }
    expectIssue("\([low, high])") { expectLacks([low, high], high) }
    expectIssue("\([low])") { expectEmpty([low]) }
    expectIssue("for \(high)") { expectEach([low, high]) { $0 < high } }
    expectIssue("\([low])") { expectAny([low]) { $0 > low } }
  }
}
