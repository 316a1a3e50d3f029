import EddyCheckers
import EddyHistory
import EddyNode
import GoldenFiles
import HistoryScripts
import TestThreads
import Testing

@Suite(.threaded) struct UniqueIDsCheckerTests {
  private func check(_ ids: String...) -> CheckResult {
    UniqueIDsChecker().check(
      History(ids.enumerated().map { op("generate", result: $1, $0 * 10...$0 * 10 + 5, on: "n\($0 % 3)") }))
  }

  @Test func distinctIDsAreValid() {
    let result = check("1", "3", "2")
    #expect(result.validity == .valid)
    #expect(result.detail("attempted-count") == "3")
    #expect(result.detail("acknowledged-count") == "3")
    #expect(result.detail("duplicated-count") == "0")
    #expect(result.detail("range") == "[1,3]")
  }

  /// One id is unique whatever the node does.
  @Test func fewerThanTwoIDsAreUnknownAndNoneHaveNoRange() {
    #expect(check().validity == .unknown && check("1").validity == .unknown)
    #expect(check().detail("range") == "[null,null]")
  }

  @Test func onlyAcknowledgedIDsCount() {
    let result = UniqueIDsChecker().check(
      History(
        op("generate", result: "1", 0...1), op("generate", result: "1", 2...3, .info),
        op("generate", result: "1", 2...3, .fail), op("generate", 2...3, nil)))
    #expect(result.validity == .unknown)
    #expect(result.detail("attempted-count") == "4")
    #expect(result.detail("acknowledged-count") == "1")
  }

  @Test func valuesThatOnlyLookAlikeAreDistinct() {
    let result = check(
      "1", "1.0", #""1""#, "[1]", "true", "null", "18446744073709551616", "18446744073709551617",
      #""\u00e9""#, #""e\u0301""#)
    #expect(result.validity == .valid)
  }

  @Test func theRangeHasNumbersBeforeStringsAndCountsThemExactly() {
    #expect(check(#""a""#, "10", "9", "[0]", #""Z""#).detail("range") == "[9,[0]]")
    #expect(
      check("9007199254740993", "9007199254740992").detail("range") == "[9007199254740992,9007199254740993]")
    #expect(
      check("-9007199254740993", "-9007199254740992").detail("range")
        == "[-9007199254740993,-9007199254740992]")
    #expect(check("-5", "-50", "2.5").detail("range") == "[-50,2.5]")
  }

  @Test func anIDGivenOutTwiceIsADuplicate() {
    let result = oneDuplicate
    #expect(result.validity == .invalid)
    #expect(result.names == ["duplicated"])
    #expect(result.detail("duplicated") == #"[{"id":7,"count":2}]"#)
    #expect(result.countsOfAnomalies == [1])
    #expect(result.anomalies[0].operations == [5, 1])
  }

  @Test func aDuplicateIsFoundHoweverItIsWritten() {
    #expect(check(#""a-\u0031""#, #""a-1""#).names == ["duplicated"])
    #expect(check(#"{"a":1,"b":2}"#, #"{"b": 2, "a": 1}"#).names == ["duplicated"])
    #expect(check("null", "null").names == ["duplicated"])
  }

  @Test func theMostRepeatedIDComesFirst() {
    let result = check("1", "1", "2", "2", "2")
    #expect(result.detail("duplicated") == #"[{"id":2,"count":3},{"id":1,"count":2}]"#)
  }

  @Test func anIDRepeatedForEverIsExplainedOnce() {
    let result = constantID
    #expect(result.anomalies.count == 1)
    #expect(result.operationsOfExamples == [[107, 106, 105, 104, 103, 102, 101, 100]])
    #expect(result.detail("duplicated") == #"[{"id":0,"count":100}]"#)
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
    for ids in AccountsOfSumsAndSetsTests.collidingIDs {
      wording.add("Collisions: \(ids)", AccountsOfSumsAndSetsTests.collisions(of: ids))
    }
    wording.add("Only one ID", check("1"))
    let expected = try GoldenFile.text(of: "unique-ids", now: wording.text)
    #expect(wording.text == expected)
  }
}
