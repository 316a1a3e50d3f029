import EddyCheckers
import EddyHistory
import EddyNode
import EddyTiming
import TesterSupport
import Testing

/// Histories right and wrong, after the definitions of Jepsen's `set-full`.
@Suite(.threaded) struct SetFullCheckerTests {
  private func check(_ spans: Span...) -> CheckResult { SetFullChecker(add: "add").check(History(spans)) }

  @Test func aLostValueThatWasOnlyReadIsAnotherAnomaly() {
    let result = check(
      add("1", 0...5, .info), add("2", 0...5), add("3", 0...20), read("[1,2,3]", 10...12), read("[]", 30...32)
    )
    expectEqual(result.anomalies.map(\.countedName), ["2 lost values", "1 unacknowledged value lost"])
    expectEqual(result.anomalies.map(\.name), ["lost", "lost-unacknowledged"])
    expectContains(result.anomalies.last?.examples.first?.explanation, "It was never acknowledged")
    expectEqual(result.detail("lost"), "[1,2,3]")
  }

  @Test func acceptingUnacknowledgedLossesAcceptsNoOtherLoss() {
    let signatures = ["lost", "lost-unacknowledged"].map { FailureSignature(name: $0) }
    expectEqual(signatures.map { $0.matches(known: "lost-unacknowledged") }, [false, true])
    expectEqual(signatures.map { $0.matches(known: "lost") }, [true, true])
  }

  // MARK: Right

  @Test func anElementThatEveryLaterReadHasIsStable() {
    let result = check(add("1", 0...5), add("2", 6...9), read("[1,2]", 10...12), read("[2,1]", 20...22))
    expectEqual(result.validity, .valid)
    expectEqual(result.detail("stable-count"), "2")
    expectEqual(result.detail("attempt-count"), "2")
    expectEqual(result.detail("stable-latencies"), #"{"0":0,"0.5":0,"0.95":0,"0.99":0,"1":0}"#)
    expectEqual(result.detail("lost-latencies"), "absent")
    expectEmpty(result.anomalies)
  }

  /// A valid history, and some details of its result as JSON.
  struct RightHistory: Sendable, CustomTestStringConvertible {
    var testDescription: String
    var history: History
    var details: [String: String]

    init(_ name: String, _ spans: Span..., details: [String: String]) {
      (testDescription, history, self.details) = (name, History(spans), details)
    }
  }

  static let rightHistories: [RightHistory] = [
    RightHistory(
      "stable latency runs from the acknowledgement to the last read that missed",
      add("1", 0...10), read("[]", 250...260, on: "n1"), read("[]", 110...300, on: "n2"),
      read("[1]", 400...410, on: "n1"),
      details: [
        "stable-latencies": #"{"0":240,"0.5":240,"0.95":240,"0.99":240,"1":240}"#, "stale": "[1]",
        "stale-count": "1", "worst-stale": #"[{"element":1,"stable-latency":240,"known":1,"last-absent":3}]"#,
      ]),
    RightHistory(
      "an indefinite or failed add may be missing",
      add("1", 0...5, .info), add("2", 0...5, .fail), add("3", 0...5, nil), add("4", 0...5),
      read("[4]", 10...12),
      details: ["never-read": "[1,2,3]", "never-read-count": "3"]),
    RightHistory(
      "a read that overlaps the add may miss it",
      add("1", 0...10), add("2", 0...3), read("[2]", 5...12),
      details: ["never-read": "[1]"]),
    RightHistory(
      "what was missed and came back is stale and not lost",
      add("1", 0...5), read("[1]", 10...12), read("[]", 20...22), read("[1]", 30...32),
      details: ["lost-count": "0", "stale-count": "1"]),
    // The read that missed it ends last but began before the one that had it.
    RightHistory(
      "reads count by their invocation and not by their end",
      add("1", 0...5), read("[]", 10...100), read("[1]", 20...30),
      details: ["stable-count": "1"]),
    RightHistory(
      "elements are the same however they are written",
      add(#"{"a":1,"b":[true,null]}"#, 0...1), add(#""é""#, 2...3), add("-0", 4...5), add("1.50", 6...7),
      add("340282366920938463463374607431768211455", 8...9),
      read(
        #" [ 15e-1, {"b" : [ true , null ], "a":1}, "\u00e9", 0, 340282366920938463463374607431768211455 ] "#,
        10...11),
      details: ["stable-count": "5"]),
    RightHistory(
      "the same element in two reads is no duplicate",
      add("1", 0...5), read("[1]", 10...12), read("[1]", 10...12),
      details: ["duplicated-count": "0"]),
  ]

  @Test(arguments: rightHistories) func aRightHistoryIsValid(row: RightHistory) {
    let result = SetFullChecker(add: "add").check(row.history)
    expectEqual(result.validity, .valid)
    for (key, value) in row.details { expectEqual(result.detail(key), value, "\(key)") }
  }

  /// An element is stable a nanosecond after the last invocation that missed it.
  @Test(arguments: [(2_999_998, "1"), (2_999_999, "2")] as [(Int, String)])
  func stableLatencyIsCutToWholeMilliseconds(lastMissed: Int, latency: String) {
    var history = History()
    func entry(_ time: Int, _ client: Int, _ kind: Operation.Kind, _ function: String, _ value: String?) {
      history.append(
        Operation(
          time: Instant(nanoseconds: time), process: .client(client), kind: kind, function: function,
          value: value?.json))
    }
    entry(0, 0, .invoke, "add", "1")
    entry(1_000_000, 0, .ok, "add", "1")
    entry(lastMissed, 1, .invoke, "read", nil)
    entry(3_000_000, 1, .ok, "read", "[]")
    entry(4_000_000, 2, .invoke, "read", nil)
    entry(5_000_000, 2, .ok, "read", "[1]")
    let result = SetFullChecker(add: "add").check(history)
    expectPrefix(result.detail("stable-latencies"), #"{"0":\#(latency),"#)
  }

  @Test func anAddOfWhichNobodyKnowsIsKnownFromItsFirstRead() {
    let result = check(
      add("1", 0...5000, .info), read("[1]", 100...200), read("[]", 300...310), read("[1]", 400...410))
    expectEqual(result.validity, .valid)
    expectPrefix(result.detail("stable-latencies"), #"{"0":100,"#)
  }

  @Test func withoutAnythingStableNothingCanBeTold() {
    expectEqual(check().validity, .unknown)
    expectEqual(check(add("1", 0...5)).validity, .unknown)
    expectEqual(check(read("[]", 0...5)).validity, .unknown)
    expectEqual(check(add("1", 0...5), read("[1]", 10...5000, .info)).validity, .unknown)
  }

  @Test func theWorstStaleAreTheEightSlowestSlowestFirst() {
    let adds = (0..<10).map { add("\($0)", $0...$0 + 1) }
    let result = SetFullChecker(add: "add").check(
      History(
        adds + [
          read("[]", 100...101), read("[0,1,2,3,4,5,6,7,8,9]", 200...201),
        ]))
    guard case .array(let worst)? = result.details["worst-stale"] else {
      Issue.record("no worst-stale")
      return
    }
    expectEqual(worst.map { $0["element"] }, [0, 1, 2, 3, 4, 5, 6, 7])
    expectEqual(worst.map { $0["stable-latency"] }, [99, 98, 97, 96, 95, 94, 93, 92])
  }

  // MARK: Wrong

  @Test func anAcknowledgedElementThatNoReadHasIsLost() {
    let result = neverRead
    expectEqual(result.validity, .invalid)
    expectEqual(result.names, ["lost"])
    expectEqual(result.detail("lost"), "[1]")
    expectEqual(result.detail("lost-latencies"), #"{"0":0,"0.5":0,"0.95":0,"0.99":0,"1":0}"#)
    expectEqual(result.countsOfAnomalies, [1])
    expectEqual(result.anomalies[0].operations, [6, 2, 0])
  }

  @Test func anElementThatIsReadAndThenNeverAgainIsLost() {
    let result = readOnce
    expectEqual(result.validity, .invalid)
    expectEqual(result.names, ["lost-unacknowledged"])
    expectEqual(result.countsOfAnomalies, [1])
    expectEqual(result.operationsOfExamples, [[5, 4, 0, 3]])
  }

  @Test func anElementThatTheLastReadMissesIsLostThoughEarlierOnesHadIt() {
    let result = check(
      add("1", 0...5), read("[1]", 10...20), read("[1]", 400...450), read("[]", 500...510))
    expectEqual(result.names, ["lost"])
    // From when it was known to the last invocation that saw it.
    expectPrefix(result.detail("lost-latencies"), #"{"0":395,"#)
  }

  @Test func aDuplicateInOneReadIsAnError() {
    let result = duplicate
    expectEqual(result.validity, .invalid)
    expectEqual(result.names, ["duplicated"])
    expectEqual(result.detail("duplicated-count"), "1")
    expectEqual(result.detail("duplicated"), #"[{"element":1,"copies":3}]"#)
    expectEqual(result.operationsOfExamples, [[5, 0]])
  }

  @Test func aDuplicateInAnotherSpellingIsAnError() {
    let result = check(add(#""a""#, 0...5), read(#"["a","\u0061"]"#, 10...12))
    expectEqual(result.names, ["duplicated"])
  }

  @Test func anElementNobodyAddedIsUnexpected() {
    let result = neverAdded
    expectEqual(result.validity, .invalid)
    expectEqual(result.names, ["unexpected"])
    expectEqual(result.detail("unexpected"), "[99]")
    expectEqual(result.operationsOfExamples, [[3]])
  }

  @Test func anElementReadBeforeItsAddIsUnexpected() {
    let result = addedLater
    expectEqual(result.names, ["unexpected"])
    expectEqual(result.operationsOfExamples, [[3, 4]])
  }

  @Test func anElementChangedOnItsWayIsBothUnexpectedAndLost() {
    let result = check(add("1", 0...5), add("2", 0...5), read("[1.0,2]", 10...12))
    expectEqual(result.names, ["unexpected", "lost"])
  }

  /// The cause comes first, and says what it is like.
  @Test func aNumberThatBecameAStringIsCalledSoBeforeItIsCalledLost() {
    let result = numberAsString
    expectEqual(result.names, ["unexpected", "lost"])
    expectEqual(result.operationsOfExamples, [[3], [2, 1, 0]])
  }

  static let changedTypes: [(String, String)] = [("0", "0.0"), (#""7""#, "7")]

  private func changedType(added: String, returned: String) -> CheckResult {
    check(add(added, 0...5), read("[\(returned)]", 10...12))
  }

  @Test(arguments: SetFullCheckerTests.changedTypes)
  func anElementInAnotherTypeIsUnexpected(added: String, returned: String) {
    let result = changedType(added: added, returned: returned)
    expectEqual(result.names, ["unexpected", "lost"])
    expectEqual(result.anomalies[0].operations, [3])
  }

  /// A read before the adds of 2 and 3.
  private func earlyRead(_ returned: String) -> CheckResult {
    check(add("1", 0...5), read(returned, 10...12), add("2", 20...25), add("3", 20...25))
  }

  /// What the read returns, and the operations that each example cites.
  static let earlyReads: [(String, [[Int]])] = [
    ("[1,98,99]", [[3], [3]]), ("[1,2,3]", [[3, 4], [3, 5]]), ("[1,2,99]", [[3, 4], [3]]),
  ]

  @Test(arguments: SetFullCheckerTests.earlyReads)
  func unexpectedValuesAreToldApartByWhetherTheyWereAddedLater(returned: String, cited: [[Int]]) {
    let result = earlyRead(returned)
    expectEqual(result.names, ["unexpected"])
    expectEqual(result.countsOfAnomalies, [2])
    expectEqual(result.operationsOfExamples, cited)
  }

  static let nonArrays: [String] = [#"{"1":true}"#, "7", "false"]

  private func malformedRead(_ value: String) -> CheckResult {
    check(add("1", 0...5), read("[1]", 10...12), read(value, 20...22))
  }

  @Test(arguments: SetFullCheckerTests.nonArrays)
  func aReadOfSomethingElseThanAnArrayIsMalformed(value: String) {
    let result = malformedRead(value)
    expectEqual(result.names, ["malformed-read"])
    expectEqual(result.operationsOfExamples, [[5]])
  }

  private var manyLosses: CheckResult {
    let adds = (0..<2000).map { add("\($0)", 0...5) }
    return SetFullChecker(add: "add").check(History(adds + [read("[0]", 10...12)]))
  }

  @Test func manyLossesAreOneAnomalyWithACountAndFewExamples() {
    let result = manyLosses
    expectEqual(result.detail("lost-count"), "1999")
    expectEqual(result.names, ["lost"])
    expectEqual(result.countsOfAnomalies, [1999])
    expectEqual(result.anomalies[0].examples.count, 3)
  }

  @Test func lostValuesAreToldApartByHowFarTheyCame() {
    let result = lostAtThreeStages
    expectEqual(result.names, ["lost"])
    expectEqual(result.countsOfAnomalies, [3])
    expectEqual(result.detail("lost"), "[0,1,2]")
  }

  // MARK: Final reads

  /// The last read of all has the element, which is enough for Jepsen's checker.
  @Test func whatTheFinalReadOfOneNodeLacksIsLostThere() {
    let result = lostOnOneNode
    expectEqual(result.validity, .invalid)
    expectEqual(result.names, ["lost"])
    expectEqual(result.detail("lost"), "[1]")
    expectEqual(result.detail("stable-count"), "1")
    expectEqual(result.countsOfAnomalies, [1])
    expectEqual(result.anomalies[0].operations, [4, 2, 0, 5])
  }

  @Test func theDiagnosisNamesTheNodesWhoseFinalReadsLackValues() {
    let result = lostOnTwoNodes
    expectEqual(result.names, ["lost"])
    expectEqual(result.countsOfAnomalies, [2])
    expectEqual(result.detail("lost"), "[1,2]")
  }

  /// Nobody acknowledged it, but a node had it at the end and another did not.
  @Test func whatOnlyAFinalReadReturnsMustBeInTheOthers() {
    let result = check(
      add("1", 0...5), add("2", 0...5, on: "n1", .info), finalRead("[1]", 10...12),
      finalRead("[1,2]", 10...12, on: "n1")
    )
    expectEqual(result.detail("lost"), "[2]")
  }

  @Test(arguments: [Operation.Kind.fail, .info])
  func aFailedFinalReadDoesNotTurnAStaleReadIntoALostValue(outcome: Operation.Kind) {
    var last = read("null", 10_000...15_000, outcome)
    last.isFinal = true
    let result = check(add("1", 0...5), add("2", 0...5), read("[1]", 6...7), last)
    expectEqual(result.validity, .unknown)
    expectEqual(result.detail("lost-count"), "0")
  }

  @Test func theLastFinalReadOfANodeCounts() {
    let result = check(add("1", 0...5), finalRead("[]", 10...12), finalRead("[1]", 13...14))
    expectEqual(result.validity, .valid)
  }

  /// Maelstrom marks no read of a g-set, and waits for 10 s before the last ones.
  @Test(arguments: [(6000, Validity.invalid), (600, .valid)])
  func readsAfterARestAreFinalIfNoneIsMarked(time: Int, verdict: Validity) {
    let result = check(
      add("1", 0...5), read("[]", time...time + 1, on: "n1"), read("[1]", time + 2...time + 3, on: "n2"))
    expectEqual(result.validity, verdict)
  }

  @Test func theFunctionThatAddsHasAnyName() {
    let history = History(op("broadcast", "1", 0...5), read("[]", 10...12))
    expectEqual(SetFullChecker(add: "broadcast").check(history).names, ["lost"])
    expectEqual(SetFullChecker(add: "add").check(history).validity, .unknown)
  }
}

// MARK: - Wording

extension SetFullCheckerTests {
  private var neverRead: CheckResult {
    check(
      add("1", 0...5, on: "n1"), add("2", 0...5), read("[2]", 1000...1100, on: "n2"),
      read("[2]", 1200...1300, on: "n3"))
  }

  private var readOnce: CheckResult {
    check(
      add("1", 0...5000, .info), add("2", 0...5), read("[1,2]", 100...110), read("[2]", 300...310))
  }

  private var duplicate: CheckResult {
    check(add("1", 0...5), add("2", 0...5), read("[1,2,1,1]", 10...12, on: "n4"))
  }

  private var neverAdded: CheckResult {
    check(add("1", 0...5), read("[1,99]", 10...12, on: "n4"))
  }

  private var addedLater: CheckResult {
    check(add("1", 0...5), read("[1,2]", 10...12), add("2", 20...25), read("[1,2]", 30...32))
  }

  private var numberAsString: CheckResult {
    check(add("0", 0...5), read(#"["0"]"#, 10...12))
  }

  private var lostAtThreeStages: CheckResult {
    check(
      add("0", 0...5, on: "n1"), add("1", 0...5, on: "n1"), add("2", 0...5, on: "n1"),
      read("[1,2]", 10...11, on: "n1"), read("[2]", 12...13, on: "n2"), read("[]", 20...21, on: "n2"))
  }

  private var lostOnOneNode: CheckResult {
    check(
      add("1", 0...5, on: "n1"), add("2", 0...5, on: "n2"), finalRead("[2]", 10...12, on: "n0"),
      finalRead("[1,2]", 11...13, on: "n1"))
  }

  private var lostOnTwoNodes: CheckResult {
    check(
      add("1", 0...5, on: "n2"), add("2", 0...5, on: "n2"), finalRead("[]", 10...12, on: "n0"),
      finalRead("[1]", 10...12, on: "n1"), finalRead("[1,2]", 11...13, on: "n2"))
  }

  @Test func explanationsMatchTheTranscript() throws {
    var wording = TitledExplanations()
    wording.add("An acknowledged value is never read", neverRead)
    wording.add("A value is read once", readOnce)
    wording.add("A duplicate", duplicate)
    wording.add("A value that no client added", neverAdded)
    wording.add("A value is read before its add", addedLater)
    wording.add("A number comes back as a string", numberAsString)
    wording.add("Lost values that spread to different extents", lostAtThreeStages)
    wording.add("One node's final read lacks a value", lostOnOneNode)
    wording.add("Two nodes' final reads lack values", lostOnTwoNodes)
    wording.add("Many lost values", manyLosses)
    for (added, returned) in Self.changedTypes {
      wording.add("\(added) comes back as \(returned)", changedType(added: added, returned: returned))
    }
    for (returned, _) in Self.earlyReads {
      wording.add("An early read returns \(returned)", earlyRead(returned))
    }
    for value in Self.nonArrays {
      wording.add("A read returns \(value)", malformedRead(value))
    }
    wording.add(
      "The node without the value reads last", SumAndSetExplanationTests.lostOnOneNode(isLast: true))
    wording.add("The node with the value reads last", SumAndSetExplanationTests.lostOnOneNode(isLast: false))
    let expected = try GoldenFile.text(of: "set-full", now: wording.text)
    expectEqual(wording.text, expected)
  }
}
