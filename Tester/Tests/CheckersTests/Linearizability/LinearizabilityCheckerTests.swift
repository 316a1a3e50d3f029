import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

@testable import EddyLinearizability

/// Histories planted with one violation each, and right ones that look alike.
@Suite(.threaded) struct LinearizabilityCheckerTests {
  private func check(_ spans: Span...) -> CheckResult { LinearizabilityChecker().check(History(spans)) }

  /// The invocation and completion of the operation that has no place.
  private func offender(_ result: CheckResult) -> [Int] {
    Array((result.anomalies.first?.operations ?? []).prefix(2))
  }

  @Test func operationsInOrderAreLinearizable() {
    let result = check(
      op("write", "[1,2]", 0...1), op("read", "[1,null]", result: "[1,2]", 2...3),
      op("cas", "[1,[2,3]]", 4...5),
      op("read", "[1,null]", result: "[1,3]", 6...7), op("read", "[2,null]", result: "[2,null]", 8...9))
    expectEqual(result.validity, .valid)
    expectEqual(result.detail("failures"), "[]")
    expectEqual(result.detail("key-count"), "2")
  }

  @Test func overlappingOperationsTakeEffectInEitherOrder() {
    expectEqual(
      check(
        op("write", "[1,1]", 0...10), op("write", "[1,2]", 1...9),
        op("read", "[1,null]", result: "[1,1]", 11...12)
      ).validity, .valid)
    expectEqual(
      check(
        op("write", "[1,1]", 0...10), op("write", "[1,2]", 1...9),
        op("read", "[1,null]", result: "[1,2]", 11...12)
      ).validity, .valid)
  }

  @Test func aStaleReadIsNamedWithTheWriteThatItMissed() {
    let result = RegisterCases.staleRead
    expectEqual(result.validity, .invalid)
    expectEqual(result.detail("failures"), "[7]")
    expectEqual(result.proofOutlines, [ProofOutline("nonlinearizable", citing: [5, 4, 3, 1])])
  }

  @Test func aReadOfNullAfterAWriteIsStale() {
    expectEqual(RegisterCases.staleNull.proofOutlines, [ProofOutline("nonlinearizable", citing: [3, 2, 1])])
  }

  @Test func aReadThatFindsNoKeyAfterAWriteIsStale() {
    let absent = op("read", "[1,null]", 2...3, .fail, error: "key-does-not-exist")
    expectEqual(RegisterCases.missingKey.proofOutlines, [ProofOutline("nonlinearizable", citing: [3, 2, 1])])
    expectNotEqual(check(op("write", "[1,4]", 0...3), absent).validity, .invalid)
    expectNotEqual(check(op("write", "[1,4]", 4...5), absent).validity, .invalid)
  }

  @Test func aReadOfNullDuringTheFirstWriteIsRight() {
    expectEqual(
      check(op("write", "[1,4]", 0...3), op("read", "[1,null]", result: "[1,null]", 1...2)).validity, .valid)
  }

  @Test func aCompareAndSetThatLosesAnUpdateIsNamed() {
    expectEqual(
      RegisterCases.lostUpdate.proofOutlines, [ProofOutline("nonlinearizable", citing: [5, 3, 4, 1])])
  }

  @Test func aReadOfAValueThatNobodyWroteIsNamed() {
    let result = RegisterCases.unwrittenValues
    expectEqual(result.detail("failures"), "[1,2]")
    expectEqual(result.proofOutlines, [ProofOutline("nonlinearizable", count: 2, citing: [3, 2], [6, 4])])
  }

  @Test func aReadOfAWriteThatFailedIsNamed() {
    expectEqual(
      RegisterCases.failedWrite.proofOutlines, [ProofOutline("nonlinearizable", citing: [5, 4, 3])])
  }

  @Test func aReadThatFailedClaimsNothing() {
    expectEqual(
      check(
        op("write", "[1,3]", 0...1), op("read", "[1,null]", result: "[1,3]", 4...5),
        op("read", "[1,null]", 2...3, .fail, error: "net-timeout"),
        op("read", "[1,null]", 2...3, .fail, error: "temporarily-unavailable")
      ).validity, .valid)
  }

  @Test func aSplitBrainIsNotLinearizable() {
    // Two nodes take writes, and each serves its own.
    let result = check(
      op("write", "[1,1]", 0...1, on: "n0"), op("write", "[1,2]", 2...3, on: "n1"),
      op("read", "[1,null]", result: "[1,2]", 4...5, on: "n1"),
      op("read", "[1,null]", result: "[1,1]", 6...7, on: "n0"),
      op("read", "[1,null]", result: "[1,2]", 8...9, on: "n1"))
    expectEqual(offender(result), [7, 6])
  }

  // MARK: Unknown outcomes

  @Test func anIndefiniteWriteMayTakeEffectLate() {
    let result = check(
      op("write", "[1,1]", 0...1), op("write", "[1,2]", 2...3, .info, error: "net-timeout"),
      op("read", "[1,null]", result: "[1,1]", 4...5), op("write", "[1,3]", 6...7),
      op("read", "[1,null]", result: "[1,2]", 8...9))
    expectEqual(result.validity, .valid)
  }

  /// The write of 2 takes effect first, then the one of unknown outcome, whose value the compare-and-set needs.
  @Test func anIndefiniteWriteOfTheSameValueMayHideAnotherWrite() {
    expectEqual(
      check(
        op("write", "[1,1]", 0...1), op("write", "[1,2]", 2...7),
        op("write", "[1,1]", 3...3, .info, error: "net-timeout"), op("cas", "[1,[1,3]]", 4...6),
        op("read", "[1,null]", result: "[1,3]", 8...9)
      ).validity, .valid)
  }

  @Test func anIndefiniteWriteMayNeverTakeEffect() {
    expectEqual(
      check(
        op("write", "[1,1]", 0...1), op("write", "[1,2]", 2...3, nil),
        op("read", "[1,null]", result: "[1,1]", 4...5)
      ).validity, .valid)
  }

  @Test func anIndefiniteWriteTakesEffectAtMostOnce() {
    expectEqual(
      RegisterCases.indefiniteWriteSeenTwice.proofOutlines,
      [
        ProofOutline("nonlinearizable", citing: [7, 6, 5, 3, 0])
      ])
  }

  @Test func anIndefiniteCompareAndSetTakesEffectOnlyOnItsValue() {
    expectEqual(RegisterCases.indefiniteCompareAndSet(after: 1).validity, .valid)
    let result = RegisterCases.indefiniteCompareAndSet(after: 3)
    expectEqual(result.proofOutlines, [ProofOutline("nonlinearizable", citing: [5, 4, 2, 1])])
  }

  @Test func anIndefiniteWriteDoesNotTakeEffectBeforeItsInvocation() {
    let result = check(
      op("write", "[1,1]", 0...1), op("read", "[1,null]", result: "[1,2]", 2...3),
      op("write", "[1,2]", 4...5, .info, error: "net-timeout"))
    expectEqual(offender(result), [3, 2])
  }

  @Test func hundredsOfIndefiniteOperationsThatNobodySawCostNothing() {
    var spans: [Span] = []
    for time in 0..<300 {
      let at = time * 10
      spans.append(op("write", "[1,\(1000 + time)]", at...(at + 1), .info, error: "net-timeout"))
      spans.append(op("cas", "[1,[\(time),\(2000 + time)]]", at...(at + 1), .info, error: "net-timeout"))
      spans.append(op("write", "[1,\(time)]", (at + 2)...(at + 3)))
      spans.append(op("read", "[1,null]", result: "[1,\(time)]", (at + 4)...(at + 5)))
    }
    expectEqual(LinearizabilityChecker(configurationLimit: 2000).check(History(spans)).validity, .valid)
  }

  // MARK: Limits and forms

  @Test func tooManyPossibleStatesAreUnknownWithTheReason() {
    expectEqual(RegisterCases.manyStates(limit: nil).validity, .invalid)
    let result = RegisterCases.manyStates(limit: 10)
    expectEqual(result.validity, .unknown)
    expectNotNil(result.reason)
    expectEqual(result.detail("undecided"), "[1]")
  }

  @Test func aValueThatNobodyHadWrittenIsFoundAmongTooManyPossibleStates() {
    let result = RegisterCases.unwrittenValueAmongManyStates
    expectEqual(result.validity, .invalid)
    expectEqual(result.proofOutlines, [ProofOutline("nonlinearizable", citing: [39, 38, 40])])
  }

  @Test func aKeyThatIsInvalidCountsMoreThanOneThatIsUndecided() {
    var spans = [op("read", "[2,null]", result: "[2,5]", 0...1)]
    for value in 1...6 { spans.append(op("cas", "[1,[null,\(min(value, 5))]]", 2...100)) }
    let result = LinearizabilityChecker(configurationLimit: 3).check(History(spans))
    expectEqual(result.validity, .invalid)
    expectEqual(result.detail("failures"), "[2]")
    expectEqual(result.detail("undecided"), "[1]")
  }

  @Test func aHistoryWithoutOperationsIsUnknown() {
    expectEqual(check().validity, .unknown)
    expectEqual(check(op("read", "[1,null]", 2...3, .fail, error: "abort")).validity, .unknown)
  }

  @Test func aSingleRegisterNeedsNoKeys() {
    expectEqual(
      check(op("write", "3", 0...1), op("cas", "[3,4]", 2...3), op("read", result: "4", 4...5)).validity,
      .valid)
    expectEqual(
      RegisterCases.singleRegister.proofOutlines, [ProofOutline("nonlinearizable", citing: [3, 2])])
  }

  @Test func keysAndValuesAreComparedAsJSON() {
    expectEqual(
      check(
        op("write", #"["a",{"x":1,"y":[ 2 ]}]"#, 0...1),
        op("read", #"["a",null]"#, result: #"["\u0061",{"y":[2],"x":1}]"#, 2...3)
      ).validity, .valid)
    expectEqual(
      check(op("write", "[1,1]", 0...1), op("read", "[1,null]", result: "[1,1.0]", 2...3)).validity, .invalid)
  }

  @Test func anAcknowledgedOperationWithoutAKeyIsMalformed() {
    let result = check(
      op("write", "[1,3]", 0...1), op("read", "[1,null]", result: "3", 2...3), op("cas", "[1,3]", 4...5))
    expectEqual(result.names, ["malformed-value"])
    expectEqual(result.anomalies[0].count, 2)
  }

  /// A write that could not be read may explain any read of its key, and of no other.
  @Test(arguments: [Operation.Kind.ok, .info])
  func aMalformedWriteIsTheOnlyAnomalyOfItsKey(outcome: Operation.Kind) {
    let malformed = [
      op("write", #"["k",1]"#, 0...1), op("cas", #"["k",1,2]"#, 2...3, outcome),
      op("read", #"["k",null]"#, result: #"["k",2]"#, 4...5),
    ]
    expectEqual(LinearizabilityChecker().check(History(malformed)).names, ["malformed-value"])
    let other = [op("write", #"["j",1]"#, 6...7), op("read", #"["j",null]"#, result: #"["j",3]"#, 8...9)]
    expectEqual(
      LinearizabilityChecker().check(History(malformed + other)).names,
      ["malformed-value", "nonlinearizable"])
  }
}
