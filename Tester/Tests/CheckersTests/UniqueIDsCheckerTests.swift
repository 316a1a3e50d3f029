import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

@Suite(.threaded) struct UniqueIDsCheckerTests {
  private func check(_ ids: String...) -> CheckResult {
    UniqueIDsChecker().check(
      History(ids.enumerated().map { op("generate", result: $1, $0 * 10...$0 * 10 + 5, on: "n\($0 % 3)") }))
  }

  @Test func distinctIDsAreValid() {
    let result = check("1", "3", "2")
    expectEqual(result.validity, .valid)
    expectEqual(result.detail("attempted-count"), "3")
    expectEqual(result.detail("acknowledged-count"), "3")
    expectEqual(result.detail("duplicated-count"), "0")
    expectEqual(result.detail("range"), "[1,3]")
  }

  /// One id is unique whatever the node does.
  @Test func fewerThanTwoIDsAreUnknownAndNoneHaveNoRange() {
    expectEqual(check().validity, .unknown)
    expectEqual(check("1").validity, .unknown)
    expectEqual(check().detail("range"), "[null,null]")
  }

  @Test func onlyAcknowledgedIDsCount() {
    let result = UniqueIDsChecker().check(
      History(
        op("generate", result: "1", 0...1), op("generate", result: "1", 2...3, .info),
        op("generate", result: "1", 2...3, .fail), op("generate", 2...3, nil)))
    expectEqual(result.validity, .unknown)
    expectEqual(result.detail("attempted-count"), "4")
    expectEqual(result.detail("acknowledged-count"), "1")
  }

  @Test func valuesThatOnlyLookAlikeAreDistinct() {
    let result = check(
      "1", "1.0", #""1""#, "[1]", "true", "null", "18446744073709551616", "18446744073709551617",
      #""\u00e9""#, #""e\u0301""#)
    expectEqual(result.validity, .valid)
  }

  @Test func theRangeHasNumbersBeforeStringsAndCountsThemExactly() {
    expectEqual(check(#""a""#, "10", "9", "[0]", #""Z""#).detail("range"), "[9,[0]]")
    expectEqual(
      check("9007199254740993", "9007199254740992").detail("range"), "[9007199254740992,9007199254740993]")
    expectEqual(
      check("-9007199254740993", "-9007199254740992").detail("range"), "[-9007199254740993,-9007199254740992]"
    )
    expectEqual(check("-5", "-50", "2.5").detail("range"), "[-50,2.5]")
  }

  @Test func anIDGivenOutTwiceIsADuplicate() {
    let result = oneDuplicate
    expectEqual(result.validity, .invalid)
    expectEqual(result.names, ["duplicated"])
    expectEqual(result.detail("duplicated"), #"[{"id":7,"count":2}]"#)
    expectEqual(result.countsOfAnomalies, [1])
    expectEqual(result.anomalies[0].operations, [5, 1])
  }

  @Test func aDuplicateIsFoundHoweverItIsWritten() {
    expectEqual(check(#""a-\u0031""#, #""a-1""#).names, ["duplicated"])
    expectEqual(check(#"{"a":1,"b":2}"#, #"{"b": 2, "a": 1}"#).names, ["duplicated"])
    expectEqual(check("null", "null").names, ["duplicated"])
  }

  @Test func theMostRepeatedIDComesFirst() {
    let result = check("1", "1", "2", "2", "2")
    expectEqual(result.detail("duplicated"), #"[{"id":2,"count":3},{"id":1,"count":2}]"#)
  }

  @Test func anIDRepeatedForEverIsExplainedOnce() {
    let result = constantID
    expectEqual(result.anomalies.count, 1)
    expectEqual(result.operationsOfExamples, [[107, 106, 105, 104, 103, 102, 101, 100]])
    expectEqual(result.detail("duplicated"), #"[{"id":0,"count":100}]"#)
  }
}

// MARK: - Wording

extension UniqueIDsCheckerTests {
  private var oneDuplicate: CheckResult {
    check("7", "8", "7")
  }

  private var constantID: CheckResult {
    UniqueIDsChecker().check(History((0..<100).map { _ in op("generate", result: "0", 0...1) }))
  }

  @Test func explanationsMatchTheTranscript() throws {
    var wording = TitledExplanations()
    wording.add("One duplicate", oneDuplicate)
    wording.add("Always the same ID", constantID)
    for ids in SumAndSetExplanationTests.collidingIDs {
      wording.add("Collisions: \(ids)", SumAndSetExplanationTests.collisions(of: ids))
    }
    wording.add("Only one ID", check("1"))
    let expected = try GoldenFile.text(of: "unique-ids", now: wording.text)
    expectEqual(wording.text, expected)
  }
}
