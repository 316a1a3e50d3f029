import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

/// Histories after Maelstrom's `workload/pn_counter.clj`.
@Suite(.threaded) struct CounterCheckerTests {
  private func check(_ spans: Span...) -> CheckResult { CounterChecker().check(History(spans)) }

  @Test func finalReadsOfTheSumAreValid() {
    let result = check(
      add("3", 0...5), add("-1", 0...5), finalRead("2", 10...12), finalRead("2", 10...12, on: "n1"))
    expectEqual(result.validity, .valid)
    expectEqual(result.detail("final-reads"), "[2,2]")
    expectEqual(result.detail("acceptable"), "[[2,2]]")
    expectEqual(result.detail("errors"), "[]")
  }

  @Test func anIndefiniteAddMayHaveHappenedOrNot() {
    for sum in ["5", "15"] {
      let result = check(add("5", 0...5), add("10", 0...5000, .info), finalRead(sum, 6000...6001))
      expectEqual(result.validity, .valid)
      expectEqual(result.detail("acceptable"), "[[5,5],[15,15]]")
    }
    expectEqual(check(add("5", 0...5), add("10", 0...5, nil), finalRead("15", 10...11)).validity, .valid)
  }

  @Test func neighbouringSumsMergeToOneRange() {
    let result = check(
      add("1", 0...5, .info), add("2", 0...5, .info), add("-4", 0...5, .info), finalRead("0", 10...11))
    expectEqual(result.detail("acceptable"), "[[-4,3]]")
  }

  @Test func readsBeforeTheFinalOnesMayBeAnything() {
    expectEqual(check(add("1", 0...5), read("0", 6...7), finalRead("1", 10...11)).validity, .valid)
  }

  @Test func withoutAFinalReadNothingCanBeTold() {
    let result = noFinalRead
    expectEqual(result.validity, .unknown)
    expectEmpty(result.anomalies)
    expectTrue(!result.needsMore)
  }

  @Test func theLastReadOfANodeIsFinalIfNoneIsMarked() {
    expectEqual(check(add("1", 0...5), read("0", 6...7), read("1", 8...9)).validity, .valid)
    let result = check(add("1", 0...5), read("1", 6...7), read("0", 6...8, on: "n1"))
    expectEqual(result.names, ["wrong-sum"])
    expectEqual(result.detail("final-reads"), "[1,0]")
  }

  @Test func aFinalReadThatFailedLeavesNoOtherFinal() {
    var failed = finalRead("0", 10...12)
    failed.outcome = .fail
    expectEqual(check(add("1", 0...5), read("1", 6...7), failed).validity, .unknown)
  }

  @Test func aSumThatNoAddsHaveIsWrongAtAnyTime() {
    let result = impossibleSum
    expectEqual(result.names, ["impossible-sum"])
    expectEqual(result.countsOfAnomalies, [1])
    expectEqual(result.operationsOfExamples, [[5, 2]])
    expectEqual(result.detail("errors"), #"[{"operation":5,"value":7}]"#)
  }

  /// Every add may be missing on a node that has not heard of it, or be there before it is acknowledged.
  @Test func aReadBeforeTheEndMayReturnTheSumOfAnyAdds() {
    for sum in ["-3", "-2", "0", "1", "3", "4"] {
      let result = check(
        add("1", 0...5), add("-3", 0...9), add("3", 0...9), read(sum, 6...7), finalRead("1", 10...11))
      expectEqual(result.validity, .valid, "\(sum)")
    }
  }

  /// Sixty powers of two have 2⁶⁰ sums.
  @Test func manyAddsWithUnknownOutcomeAreJudgedSoon() {
    let adds = (0..<60).map { add("\(1 << $0)", 0...5, .info) }
    let check = { CounterChecker().check(History(adds + [finalRead($0, 10...11)])) }
    expectEqual(check("\((1 << 60) - 1)").validity, .valid)
    expectEqual(check("\(1 << 60)").names, ["wrong-sum"])
  }

  @Test func aLostAddIsAWrongSum() {
    let result = lostAdd
    expectEqual(result.validity, .invalid)
    expectEqual(result.names, ["wrong-sum"])
    expectEqual(result.detail("errors"), #"[{"operation":7,"value":3}]"#)
    expectEqual(result.countsOfAnomalies, [1])
    expectEqual(result.operationsOfExamples, [[7, 2, 3]])
  }

  /// Two nodes that write the whole counter over each other's, each keeping its own adds only.
  @Test func aLastWriteWinsCounterHasAWrongSum() {
    let result = lastWriteWins
    expectEqual(result.names, ["wrong-sum"])
    expectEqual(result.anomalies.map(\.count), [2])
    expectEqual(result.operationsOfExamples, [[6, 2, 3], [7, 2, 3]])
  }

  @Test func anAddCountedTwiceIsAWrongSum() {
    let result = addCountedTwice
    expectEqual(result.names, ["wrong-sum"])
    expectEqual(result.operationsOfExamples, [[5, 2, 1]])
    expectEqual(result.detail("acceptable"), "[[1,1],[3,3]]")
  }

  @Test func aFailedAddMustNotCountAndTheExplanationSaysThatItDid() {
    let result = failedAddCounted
    expectEqual(result.names, ["wrong-sum"])
    expectEqual(result.operationsOfExamples, [[5, 2, 3]])
    let other = failedAddIrrelevant
    expectEqual(other.operationsOfExamples, [[5, 2]])
  }

  @Test func whatIsNoIntegerComesBeforeTheSumsThatAreWrong() {
    let result = check(add("1", 0...5), finalRead("5", 10...12), finalRead("1.0", 10...13))
    expectEqual(result.names, ["malformed-read", "wrong-sum"])
  }

  @Test func withoutAnAddNothingCanBeTold() {
    let result = noAdd
    expectEqual(result.validity, .unknown)
    expectEmpty(result.anomalies)
    expectTrue(result.needsMore)
  }

  /// A history file may hold any integers.
  @Test func sumsBeyondTheRangeOfIntegersDoNotOverflow() {
    let great = "\(Int.max)"
    let result = check(
      add(great, 0...5), add(great, 0...5), add(great, 0...5, .info), add("\(Int.min)", 0...5, .info),
      finalRead("\(Int.max - 1)", 10...12))
    #expect(result.validity == .valid || result.names == ["wrong-sum"], "\(result.validity) \(result.names)")
  }

  @Test func aSumBetweenTheRangesIsWrong() {
    let result = check(add("0", 0...5), add("10", 0...5, .info), finalRead("5", 10...12))
    expectEqual(result.names, ["wrong-sum"])
  }

  @Test(arguments: ["1.5", "1.0", #""1""#, "null", "[1]"])
  func aReadOfNoIntegerIsMalformed(value: String) {
    let result = check(add("1", 0...5), finalRead(value, 10...12))
    expectEqual(result.validity, .invalid)
    expectEqual(result.names, ["malformed-read"])
  }
}

// MARK: - Wording

extension CounterCheckerTests {
  private var noFinalRead: CheckResult {
    check(add("1", 0...5), read("1", 6...7), add("1", 8...9))
  }

  private var noAdd: CheckResult {
    check(finalRead("0", 10...12))
  }

  private var impossibleSum: CheckResult {
    check(
      add("1", 0...5), add("2", 0...5, .fail), read("7", 6...7, on: "n1"), add("6", 8...9),
      finalRead("7", 10...11))
  }

  private var lostAdd: CheckResult {
    check(
      add("3", 0...5), add("4", 0...5), finalRead("7", 10...12), finalRead("3", 10...13, on: "n2"))
  }

  private var lastWriteWins: CheckResult {
    check(
      add("5", 0...5, on: "n0"), add("8", 0...5, on: "n1"), finalRead("8", 10...12, on: "n0"),
      finalRead("8", 10...12, on: "n1"))
  }

  private var addCountedTwice: CheckResult {
    check(add("1", 0...5), add("2", 0...5, .info), finalRead("5", 10...12))
  }

  private var failedAddCounted: CheckResult {
    check(add("1", 0...5), add("2", 0...5, .fail), finalRead("3", 10...12))
  }

  private var failedAddIrrelevant: CheckResult {
    check(add("1", 0...5), add("2", 0...5, .fail), finalRead("2", 10...12))
  }

  @Test func explanationsMatchTheTranscript() throws {
    var wording = TitledExplanations()
    wording.add("No final read", noFinalRead)
    wording.add("No add", noAdd)
    wording.add("An impossible sum", impossibleSum)
    wording.add("A lost add", lostAdd)
    wording.add("Last write wins", lastWriteWins)
    wording.add("An add counted twice", addCountedTwice)
    wording.add("A failed add was counted", failedAddCounted)
    wording.add("A failed add does not explain the sum", failedAddIrrelevant)
    wording.add("An impossible sum, with an add of unknown outcome", SumAndSetExplanationTests.impossibleSum)
    for (amount, node, count) in SumAndSetExplanationTests.missingAddsCases {
      let result = SumAndSetExplanationTests.missingAdds(of: amount, on: node, count: count)
      wording.add("Missing adds: \(count) of \(amount) on \(node)", result)
    }
    let expected = try GoldenFile.text(of: "counter", now: wording.text)
    expectEqual(wording.text, expected)
  }
}
