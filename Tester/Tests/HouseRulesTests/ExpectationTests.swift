import TesterSupport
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
    expectIssue("it is \(Int?.none as Any)", "\(comment)") { expectNotNil(Int(verdict), comment) }
    expectIssue("\(high) is not in \(low..<high)") { expectWithin(high, low..<high) }
  }

  @Test func aFalseConditionIsShownAsItIsWritten() {
    expectIssue("expectTrue" + "(verdict.isEmpty") { expectTrue(verdict.isEmpty) }
  }

  @Test func aRequirementFailsAndThrows() {
    var hasGoneOn = false
    expectIssue("\(comment)") { hasGoneOn = (try? require(verdict.isEmpty, comment)) != nil }
    #expect(!hasGoneOn)
    expectIssue("it is \(Int?.none as Any)") { hasGoneOn = (try? require(Int(verdict))) != nil }
    #expect(!hasGoneOn)
    expectIssue("\(low) is not \(high)") { hasGoneOn = (try? requireEqual(low, high)) != nil }
    #expect(!hasGoneOn)
  }

  @Test func aWrongTextFailsAtTheCallerAndIsShown() {
    expectIssue(verdict, "\(comment)") { expectContains(verdict, "Unknown", comment) }
    expectIssue("the " + "empty text") { expectContains(verdict, "") }
    expectIssue(verdict) { expectLacks(verdict, "valid") }
    expectIssue(verdict) { expectPrefix(verdict, "valid") }
    expectIssue(verdict) { expectSuffix(verdict, "In") }
    let nothing: String? = nil
    expectIssue("it is \(nothing as Any)") { expectContains(nothing, "valid") }
    expectIssue("it is \(nothing as Any)") { expectLacks(nothing, "valid") }
    expectIssue("it is \(nothing as Any)") { expectPrefix(nothing, "") }
    expectIssue("it is \(nothing as Any)") { expectSuffix(nothing, "") }
  }

  @Test func aWrongCollectionFailsAtTheCallerAndIsShown() {
    expectIssue("\([low])") { expectContains([low], high) }
    expectIssue("\([low, high])") { expectLacks([low, high], high) }
    expectIssue("\([low])") { expectEmpty([low]) }
    expectIssue("for \(high)") { expectEach([low, high]) { $0 < high } }
    expectIssue("\([low])") { expectAny([low]) { $0 > low } }
    expectIssue("for \(high)") { expectNone([low, high]) { $0 > low } }
  }

  @Test func aWrongPathFailsAtTheCallerAndIsShown() {
    expectIssue("\(#filePath) exists") { expectNoFile(#filePath) }
    expectIssue("\(#filePath)/a does not exist") { expectFile(#filePath + "/a") }
  }

  /// The calls of `expectTrue` and `require` whose failure would hide the values of a comparison, search or conjunction.
  private func hiddenValues(in source: String) throws -> [String] {
    let call = try Pattern(#"(?<![#\w])(?:expectTrue|require)\((?=((?s:.{1,400})))"#)
    let hiding = try Pattern(
      #"\s(?:[=!]==?|[<>]=?|~=|&&|\|\|)\s|\.(?:contains|allSatisfy|hasPrefix|hasSuffix) ?[({][)}]$"#)
    return call.matches(in: source, group: 1).map(firstArgument).filter(hiding.isFound)
  }

  /// Without the contents of its brackets and strings.
  private func firstArgument(of arguments: String) -> String {
    var (argument, depth, isInString) = ("", 0, false)
    for character in arguments.replacing(#"\""#, with: "") {
      if character == "\"" { isInString.toggle() }
      guard !isInString else { continue }
      if depth == 0, ",)".contains(character) { break }
      if ")]}".contains(character) { depth -= 1 }
      if depth == 0 { argument.append(character) }
      if "([{".contains(character) { depth += 1 }
    }
    return argument
  }

  @Test(arguments: [
    ("a == b", true), ("try f(1, 2)\n  && b", true), ("!a.contains { $0 }", true),
    (#"a.hasPrefix(")")"#, true),
    ("a.first { $0 == b }", false), (#"isUp, "a < b""#, false), ("a.b(c: d > 1)", false),
  ])
  func aConditionThatHidesValuesIsRecognized(condition: String, hides: Bool) throws {
    for function in ["expectTrue", "require"] {
      try expectEqual(hiddenValues(in: "\(function)(\(condition))").count, hides ? 1 : 0)
    }
  }

  @Test func noConditionHidesItsValues() throws {
    for file in try SourceTree.files(SourceTree.tests) {
      try expectEqual(hiddenValues(in: file.text), [], "\(file.path)")
    }
  }
}
