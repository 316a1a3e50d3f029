import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddyTiming
import TesterSupport
import Testing

/// The checkers that every run goes through, whatever its workload.
@Suite(.threaded) struct StatsCheckerTests {
  @Test func operationsAreCountedByOutcomeAndFunction() {
    let result = StatsChecker().check(
      History(
        add("1", 0...1), add("2", 2...3, .fail), add("3", 4...5, .info), add("4", 6...7, nil),
        read("[1]", 8...9)))
    expectEqual(result.validity, .valid)
    expectEqual(
      result.json.description,
      #"{"count":5,"ok-count":2,"fail-count":1,"info-count":2,"by-f":{"#
        + #""add":{"count":4,"ok-count":1,"fail-count":1,"info-count":2,"valid?":true},"#
        + #""read":{"count":1,"ok-count":1,"fail-count":0,"info-count":0,"valid?":true}},"valid?":true}"#)
  }

  @Test func anEmptyHistoryIsUnknown() { expectEqual(StatsChecker().check(History()).validity, .unknown) }

  @Test func whatWasNotAnsweredWhenTheHistoryEndsIsNoMistake() {
    let result = unansweredAtEnd
    expectEqual(result.validity, .valid)
    expectEqual(result.details["by-f"]?["read"]?["info-count"], 1)
    expectEmpty(result.anomalies)
    expectNotNil(result.remark)
  }

  @Test func malformedRepliesAreCalledSo() {
    let result = mixedFailures
    expectEqual(result.names, ["never-ok"])
    expectEqual(result.operationsOfExamples, [[3, 4, 5]])
  }

  private func cas(_ error: String, _ time: ClosedRange<Int> = 0...1) -> Span {
    op("cas", "[0,[1,2]]", time, .fail, error: error)
  }

  private var legalFailures: [Span] {
    ["precondition-failed", "key-does-not-exist", "precondition-failed"].map { cas($0) }
  }

  /// In a short run it may be chance that no compare-and-set finds the value that it expects.
  @Test func legalAnswersAreNoMistake() {
    let failures = legalFailures
    let alone = onlyLegalFailures
    expectEqual(alone.validity, .unknown)
    expectEmpty(alone.anomalies)
    expectNotNil(alone.reason)
    expectNil(alone.remark)
    let beside = legalFailuresAndAWrite
    expectEqual(beside.validity, .valid)
    expectNotNil(beside.remark)
    expectEqual(StatsChecker().check(History(failures + [cas("not-supported")])).names, ["never-ok"])
    expectEqual(
      StatsChecker().check(History(add("1", 0...1), op("read", 0...1, .fail, error: "key-does-not-exist")))
        .names, ["never-ok"], "a counter has no keys")
  }

  /// What a correct node may answer, or leave unanswered, depends on when it was asked.
  @Test func silenceIsAMistakeOnlyOfNodesThatCouldAnswer() {
    func verdict(_ error: String, at start: Int, fault: ClosedRange<Int>? = nil, latency: Double = 0)
      -> Validity
    {
      var history = History(add("1", 0...1))
      func mark(_ function: String, _ time: Int) {
        history.append(Operation(time: time.ms, process: .nemesis, kind: .info, function: function))
      }
      if let fault { mark("start-loss", fault.lowerBound) }
      if let fault { mark("stop-loss", fault.upperBound) }
      let late = op("read", start...start + 5_000, on: "n1", .fail, error: error)
      for entry in History(late) {
        var entry = entry
        entry.process = .client(7)
        history.append(entry)
      }
      var checker = StatsChecker()
      checker.latency = latency
      return checker.check(history).validity
    }
    expectEqual(verdict("net-timeout", at: 20_000), .invalid)
    expectEqual(verdict("net-timeout", at: 20_000, latency: 500), .valid)
    expectEqual(verdict("net-timeout", at: 20_000, fault: 12_000...15_000), .valid)
    expectEqual(verdict("net-timeout", at: 20_000, fault: 2_000...5_000), .invalid)
    expectEqual(verdict("temporarily-unavailable", at: 2_000), .valid, "no leader yet")
    expectEqual(verdict("temporarily-unavailable", at: 12_000), .invalid)
    expectEqual(verdict("not-supported", at: 20_000, fault: 12_000...15_000), .invalid)
  }

  @Test func aTimeoutIsExcusedOnlyBeforeTheFirstAnswerOfItsNode() {
    func verdict(answer: ClosedRange<Int>, on node: String) -> Validity {
      let timeout = op("cas", "[0,[1,2]]", 100...1_100, on: "n1", .info, error: "net-timeout")
      let missing = op("cas", "[0,[1,2]]", answer, on: node, .fail, error: "key-does-not-exist")
      return StatsChecker().check(History(timeout, missing)).validity
    }
    expectEqual(verdict(answer: 1_200...1_600, on: "n1"), .unknown)
    expectEqual(verdict(answer: 0...50, on: "n1"), .invalid)
    expectEqual(verdict(answer: 1_200...1_600, on: "n0"), .invalid)
  }

  /// The place of a defect in a poll's JSON says little without the shape that the reply must have.
  @Test(arguments: [("poll", true), ("echo", false)])
  func aMalformedPollTellsTheShapeOfItsRecords(function: String, isTold: Bool) {
    var poll = op(function, #"[["poll"]]"#, 0...1, .info)
    poll.error = OperationError(name: "malformed-reply", text: "expected an array at byte 71")
    let text = Results(history: History(poll), network: nil, workload: EchoChecker()).consoleText
    expectContains(text, "expected an array at byte 71.\n\(isTold ? "  The `msgs` field" : "\n")")
    expectEqual(text.contains("arrays of [offset, message]"), isTold)
  }

  @Test func aValidRunTellsOfItsMalformedReplies() throws {
    let results = twoMalformedReplies
    expectEqual(results.validity, .valid)
    let lines = results.consoleText.split(separator: "\n")
    let remark = try require(results.malformedReplies)
    let block = remark.replacing(". ", with: ".\n  ")
    expectPrefix(results.consoleText, "note: \(block)\n")
    expectEqual(results.json["exceptions"]?["exceptions"]?[0]?["count"], 2)
    expectEqual(lines.last, "Valid: all checks passed.")
  }

  @Test func aMalformedReplyIsAGapInTheEvidence() {
    let results = twoMalformedReplies.including(TestRecord(), nodes: [], evidence: nil, History())
    expectEqual(results.validity, .unknown)
    expectContains(results.reason, "malformed")
  }

  @Test func theNemesisDoesNotCount() {
    var history = History(add("1", 0...1))
    history.append(Operation(time: 5.ms, process: .nemesis, kind: .info, function: "start-partition"))
    expectEqual(StatsChecker().check(history).detail("count"), "1")
  }

  private func readTimesOut(_ outcome: Operation.Kind) -> CheckResult {
    StatsChecker().check(History(add("1", 0...1), op("read", 2...9, on: "n2", outcome, error: "net-timeout")))
  }

  @Test(arguments: [Operation.Kind.fail, .info])
  func aFunctionThatNeverSucceedsIsInvalid(outcome: Operation.Kind) {
    let result = readTimesOut(outcome)
    expectEqual(result.validity, .invalid)
    expectEqual(result.names, ["never-ok"])
    expectEqual(result.details["by-f"]?["read"]?["valid?"], false)
    expectEqual(result.details["by-f"]?["add"]?["valid?"], true)
    expectEqual(result.countsOfAnomalies, [1])
    expectEqual(result.anomalies[0].operations, [3])
  }

  @Test(arguments: ["crash", "debug-topic-partitions"])
  func whatExistsToFailMayAlwaysFail(function: String) {
    let history = History(op("send", "1", 0...1), op(function, 2...3, .info))
    expectEqual(StatsChecker().check(history).validity, .valid)
    expectEqual(StatsChecker().check(history).details["by-f"]?[function]?["valid?"], false)
    expectEqual(StatsChecker(exempt: []).check(history).names, ["never-ok"])
  }
}

@Suite(.threaded) struct AvailabilityCheckerTests {
  private let history = History(
    add("1", 0...1), add("2", 2...3, .info), add("3", 4...5), add("4", 6...7, on: "n3", .fail))

  @Test func withoutADemandEveryHistoryIsValid() {
    let result = AvailabilityChecker().check(history)
    expectEqual(result.validity, .valid)
    expectEqual(result.detail("ok-fraction"), "0.5")
  }

  @Test func aFractionIsALowerBound() {
    expectEqual(AvailabilityChecker(.fraction(0.4)).check(history).validity, .valid)
    expectEqual(AvailabilityChecker(.fraction(0.5)).check(history).validity, .valid)
    let result = fraction
    expectEqual(result.validity, .invalid)
    expectEqual(result.names, ["unavailable"])
    expectEqual(result.anomalies[0].count, 2)
    expectEqual(result.anomalies[0].examples.map(\.operations), [[2, 3], [6, 7]])
  }

  @Test func totalAvailabilityMeansEveryOperation() {
    let result = total
    expectEqual(result.validity, .invalid)
    expectEqual(result.names, ["unavailable"])
    expectEqual(result.countsOfAnomalies, [2])
    expectEqual(result.operationsOfExamples, [[2, 3], [6, 7]])
    expectEqual(AvailabilityChecker(.total).check(History(add("1", 0...1))).validity, .valid)
  }

  @Test func anOperationThatNeverEndsDidNotSucceed() {
    expectEqual(AvailabilityChecker(.total).check(History(add("1", 0...1, nil))).names, ["unavailable"])
  }

  @Test func anEmptyHistoryIsFullyAvailable() {
    expectEqual(AvailabilityChecker(.total).check(History()).validity, .valid)
    expectEqual(AvailabilityChecker(.total).check(History()).detail("ok-fraction"), "1.0")
  }
}

@Suite(.threaded) struct LatencyCheckerTests {
  @Test func latenciesAreGivenByFunctionAndOutcome() {
    let adds = (1...20).map { add("\($0)", 0...$0 * 10) }
    let result = LatencyChecker().check(
      History(adds + [add("0", 0...5000, .info), read("[]", 0...3), read("[]", 1...9, nil)]))
    expectEqual(result.validity, .valid)
    let latencies = result.details["latencies"]?["add"]
    expectEqual(
      latencies?["ok"]?.description,
      #"{"count":20,"quantiles":{"0":10.0,"0.5":110.0,"0.95":200.0,"0.99":200.0,"1":200.0}}"#)
    expectEqual(latencies?["info"]?["count"], 1)
    expectEqual(latencies?["info"]?["quantiles"]?["0.5"], 5000.0)
    expectEqual(latencies?["fail"], nil)
    expectEqual(result.details["latencies"]?["read"]?["ok"]?["count"], 1)
  }
}

@Suite(.threaded) struct QuantilesTests {
  @Test func eachIsAMeasuredValueAtTheRankBelow() {
    let quantiles = Quantiles((0..<100).reversed())
    expectEqual(quantiles?.minimum, 0)
    expectEqual(quantiles?.median, 50)
    expectEqual(quantiles?.p95, 95)
    expectEqual(quantiles?.p99, 99)
    expectEqual(quantiles?.maximum, 99)
  }

  @Test func oneValueIsEveryQuantile() {
    let quantiles = Quantiles([7])
    expectEqual([quantiles?.minimum, quantiles?.median, quantiles?.p99, quantiles?.maximum], [7, 7, 7, 7])
  }

  @Test func nothingHasNoQuantiles() { expectEqual(Quantiles([Int]()), nil as Quantiles<Int>?) }
}

@Suite(.threaded) struct NetworkCheckerTests {
  @Test func messagesAreCountedApartForClientsAndServers() {
    var statistics = NetworkStatistics()
    for _ in 0..<6 { statistics.sent(involvingClient: true) }
    for _ in 0..<6 { statistics.received(involvingClient: true) }
    for _ in 0..<9 { statistics.sent(involvingClient: false) }
    for _ in 0..<7 { statistics.received(involvingClient: false) }
    var history = History(add("1", 0...1), read("[1]", 2...3, .info), read("[]", 2...3, nil))
    history.append(Operation(time: 5.ms, process: .nemesis, kind: .info, function: "start-partition"))
    expectEqual(
      NetworkChecker(statistics).check(history).json.description,
      #"{"all":{"send-count":15,"recv-count":13,"msg-count":15,"msgs-per-op":5.0},"#
        + #""clients":{"send-count":6,"recv-count":6,"msg-count":6},"#
        + #""servers":{"send-count":9,"recv-count":7,"msg-count":9,"msgs-per-op":3.0},"valid?":true}"#)
  }

  @Test func withoutOperationsThereIsNoRatio() {
    let result = NetworkChecker(NetworkStatistics()).check(History())
    expectEqual(result.details["all"]?["msgs-per-op"], nil)
    expectEqual(result.validity, .valid)
  }
}

// MARK: - Wording

extension StatsCheckerTests {
  private var unansweredAtEnd: CheckResult {
    StatsChecker().check(History(add("1", 0...1), read("[]", 2...9, on: "n2", nil)))
  }

  private var mixedFailures: CheckResult {
    StatsChecker().check(
      History(
        op("echo", "1", 0...1, .info, error: "malformed-reply"),
        op("echo", "2", 0...1, .fail, error: "abort"),
        op("echo", "3", 0...1, .info, error: "net-timeout")))
  }

  private var onlyLegalFailures: CheckResult {
    StatsChecker().check(History(legalFailures))
  }

  private var legalFailuresAndAWrite: CheckResult {
    StatsChecker().check(History(legalFailures + [op("write", "[0,1]", 0...1)]))
  }

  private var twoMalformedReplies: Results {
    Results(
      history: History(
        op("echo", "1", 0...1, .info, error: "malformed-reply"), op("echo", "2", 0...1),
        op("echo", "3", 0...1, .info, error: "malformed-reply"),
        op("echo", "4", 0...1, .info, error: "net-timeout")),
      network: nil, workload: EchoChecker())
  }

  @Test func explanationsMatchTheTranscript() throws {
    var wording = TitledExplanations()
    wording.add("The run ends before the answer", unansweredAtEnd)
    wording.add("A malformed reply, an error and a timeout", mixedFailures)
    wording.add("Only legal errors", onlyLegalFailures)
    wording.add("Legal errors and a successful write", legalFailuresAndAWrite)
    wording.add("Malformed replies in a valid run", text: twoMalformedReplies.malformedReplies)
    wording.add("The only read fails", readTimesOut(.fail))
    wording.add("The only read has an unknown outcome", readTimesOut(.info))
    let expected = try GoldenFile.text(of: "stats", now: wording.text)
    expectEqual(wording.text, expected)
  }
}

extension AvailabilityCheckerTests {
  private var total: CheckResult {
    AvailabilityChecker(.total).check(history)
  }

  private var fraction: CheckResult {
    AvailabilityChecker(.fraction(0.6)).check(history)
  }

  @Test func explanationsMatchTheTranscript() throws {
    var wording = TitledExplanations()
    wording.add("Total availability", total)
    wording.add("A required fraction", fraction)
    let expected = try GoldenFile.text(of: "availability", now: wording.text)
    expectEqual(wording.text, expected)
  }
}
