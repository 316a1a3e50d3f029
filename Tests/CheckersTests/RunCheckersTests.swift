import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddyTiming
import GoldenFiles
import HistoryScripts
import TestThreads
import Testing

/// The checkers that every run goes through, whatever its workload.
@Suite(.threaded) struct StatsCheckerTests {
  @Test func operationsAreCountedByOutcomeAndFunction() {
    let result = StatsChecker().check(
      History(
        add("1", 0...1), add("2", 2...3, .fail), add("3", 4...5, .info), add("4", 6...7, nil),
        read("[1]", 8...9)))
    #expect(result.validity == .valid)
    #expect(
      result.json.description
        == #"{"count":5,"ok-count":2,"fail-count":1,"info-count":2,"by-f":{"#
        + #""add":{"count":4,"ok-count":1,"fail-count":1,"info-count":2,"valid?":true},"#
        + #""read":{"count":1,"ok-count":1,"fail-count":0,"info-count":0,"valid?":true}},"valid?":true}"#)
  }

  @Test func anEmptyHistoryIsUnknown() { #expect(StatsChecker().check(History()).validity == .unknown) }

  @Test func whatWasNotAnsweredWhenTheHistoryEndsIsNoMistake() {
    let result = unansweredAtEnd
    #expect(result.validity == .valid)
    #expect(result.details["by-f"]?["read"]?["info-count"] == 1)
    #expect(result.anomalies.isEmpty && result.remark != nil)
  }

  @Test func malformedRepliesAreCalledSo() {
    let result = mixedFailures
    #expect(result.names == ["never-ok"])
    #expect(result.operationsOfExamples == [[3, 4, 5]])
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
    #expect(alone.validity == .unknown && alone.anomalies.isEmpty)
    #expect(alone.reason != nil && alone.remark == nil)
    let beside = legalFailuresAndAWrite
    #expect(beside.validity == .valid && beside.remark != nil)
    #expect(StatsChecker().check(History(failures + [cas("not-supported")])).names == ["never-ok"])
    #expect(
      StatsChecker().check(History(add("1", 0...1), op("read", 0...1, .fail, error: "key-does-not-exist")))
        .names
        == ["never-ok"], "a counter has no keys")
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
      for entry in History(late).operations {
        var entry = entry
        entry.process = .client(7)
        history.append(entry)
      }
      var checker = StatsChecker()
      checker.latency = latency
      return checker.check(history).validity
    }
    #expect(verdict("net-timeout", at: 20_000) == .invalid)
    #expect(verdict("net-timeout", at: 20_000, latency: 500) == .valid)
    #expect(verdict("net-timeout", at: 20_000, fault: 12_000...15_000) == .valid)
    #expect(verdict("net-timeout", at: 20_000, fault: 2_000...5_000) == .invalid)
    #expect(verdict("temporarily-unavailable", at: 2_000) == .valid, "no leader yet")
    #expect(verdict("temporarily-unavailable", at: 12_000) == .invalid)
    #expect(verdict("not-supported", at: 20_000, fault: 12_000...15_000) == .invalid)
  }

  @Test func aTimeoutIsExcusedOnlyBeforeTheFirstAnswerOfItsNode() {
    func verdict(answer: ClosedRange<Int>, on node: String) -> Validity {
      let timeout = op("cas", "[0,[1,2]]", 100...1_100, on: "n1", .info, error: "net-timeout")
      let missing = op("cas", "[0,[1,2]]", answer, on: node, .fail, error: "key-does-not-exist")
      return StatsChecker().check(History(timeout, missing)).validity
    }
    #expect(verdict(answer: 1_200...1_600, on: "n1") == .unknown)
    #expect(verdict(answer: 0...50, on: "n1") == .invalid)
    #expect(verdict(answer: 1_200...1_600, on: "n0") == .invalid)
  }

  /// The place of a defect in a poll's JSON says little without the shape that the reply must have.
  @Test(arguments: [("poll", true), ("echo", false)])
  func aMalformedPollTellsTheShapeOfItsRecords(function: String, isTold: Bool) {
    var poll = op(function, #"[["poll"]]"#, 0...1, .info)
    poll.error = OperationError(name: "malformed-reply", text: "expected an array at byte 71")
    let text = Results(history: History(poll), network: nil, workload: EchoChecker()).consoleText
    #expect(text.contains("expected an array at byte 71.\n\(isTold ? "  The `msgs` field" : "\n")"))
    #expect(text.contains("arrays of [offset, message]") == isTold)
  }

  @Test func aValidRunTellsOfItsMalformedReplies() throws {
    let results = twoMalformedReplies
    #expect(results.validity == .valid)
    let lines = results.consoleText.split(separator: "\n")
    let remark = try #require(results.malformedReplies)
    let block = remark.replacing(". ", with: ".\n  ")
    #expect(results.consoleText.hasPrefix("note: \(block)\n"))
    #expect(results.exceptions.details["exceptions"]?[0]?["count"] == 2)
    #expect(lines.last == "Valid: all checks passed.")
  }

  @Test func theNemesisDoesNotCount() {
    var history = History(add("1", 0...1))
    history.append(Operation(time: 5.ms, process: .nemesis, kind: .info, function: "start-partition"))
    #expect(StatsChecker().check(history).detail("count") == "1")
  }

  private func readTimesOut(_ outcome: Operation.Kind) -> CheckResult {
    StatsChecker().check(History(add("1", 0...1), op("read", 2...9, on: "n2", outcome, error: "net-timeout")))
  }

  @Test(arguments: [Operation.Kind.fail, .info])
  func aFunctionThatNeverSucceedsIsInvalid(outcome: Operation.Kind) {
    let result = readTimesOut(outcome)
    #expect(result.validity == .invalid)
    #expect(result.names == ["never-ok"])
    #expect(result.details["by-f"]?["read"]?["valid?"] == false)
    #expect(result.details["by-f"]?["add"]?["valid?"] == true)
    #expect(result.countsOfAnomalies == [1])
    #expect(result.anomalies[0].operations == [3])
  }

  @Test(arguments: ["crash", "debug-topic-partitions"])
  func whatExistsToFailMayAlwaysFail(function: String) {
    let history = History(op("send", "1", 0...1), op(function, 2...3, .info))
    #expect(StatsChecker().check(history).validity == .valid)
    #expect(StatsChecker().check(history).details["by-f"]?[function]?["valid?"] == false)
    #expect(StatsChecker(exempt: []).check(history).names == ["never-ok"])
  }
}

@Suite(.threaded) struct AvailabilityCheckerTests {
  private let history = History(
    add("1", 0...1), add("2", 2...3, .info), add("3", 4...5), add("4", 6...7, on: "n3", .fail))

  @Test func withoutADemandEveryHistoryIsValid() {
    let result = AvailabilityChecker().check(history)
    #expect(result.validity == .valid)
    #expect(result.detail("ok-fraction") == "0.5")
  }

  @Test func aFractionIsALowerBound() {
    #expect(AvailabilityChecker(.fraction(0.4)).check(history).validity == .valid)
    #expect(AvailabilityChecker(.fraction(0.5)).check(history).validity == .valid)
    let result = fraction
    #expect(result.validity == .invalid)
    #expect(result.names == ["unavailable"])
    #expect(result.anomalies[0].count == 2)
    #expect(result.anomalies[0].examples.map(\.operations) == [[2, 3], [6, 7]])
  }

  @Test func totalAvailabilityMeansEveryOperation() {
    let result = total
    #expect(result.validity == .invalid)
    #expect(result.names == ["unavailable"])
    #expect(result.countsOfAnomalies == [2])
    #expect(result.operationsOfExamples == [[2, 3], [6, 7]])
    #expect(AvailabilityChecker(.total).check(History(add("1", 0...1))).validity == .valid)
  }

  @Test func anOperationThatNeverEndsDidNotSucceed() {
    #expect(AvailabilityChecker(.total).check(History(add("1", 0...1, nil))).names == ["unavailable"])
  }

  @Test func anEmptyHistoryIsFullyAvailable() {
    #expect(AvailabilityChecker(.total).check(History()).validity == .valid)
    #expect(AvailabilityChecker(.total).check(History()).detail("ok-fraction") == "1.0")
  }
}

@Suite(.threaded) struct LatencyCheckerTests {
  @Test func latenciesAreGivenByFunctionAndOutcome() {
    let adds = (1...20).map { add("\($0)", 0...$0 * 10) }
    let result = LatencyChecker().check(
      History(adds + [add("0", 0...5000, .info), read("[]", 0...3), read("[]", 1...9, nil)]))
    #expect(result.validity == .valid)
    let latencies = result.details["latencies"]?["add"]
    #expect(
      latencies?["ok"]?.description
        == #"{"count":20,"quantiles":{"0":10.0,"0.5":110.0,"0.95":200.0,"0.99":200.0,"1":200.0}}"#)
    #expect(latencies?["info"]?["count"] == 1)
    #expect(latencies?["info"]?["quantiles"]?["0.5"] == 5000.0)
    #expect(latencies?["fail"] == nil)
    #expect(result.details["latencies"]?["read"]?["ok"]?["count"] == 1)
  }
}

@Suite(.threaded) struct QuantilesTests {
  @Test func eachIsAMeasuredValueAtTheRankBelow() {
    let quantiles = Quantiles((0..<100).reversed())
    #expect(quantiles?.minimum == 0)
    #expect(quantiles?.median == 50)
    #expect(quantiles?.p95 == 95)
    #expect(quantiles?.p99 == 99)
    #expect(quantiles?.maximum == 99)
  }

  @Test func oneValueIsEveryQuantile() {
    let quantiles = Quantiles([7])
    #expect([quantiles?.minimum, quantiles?.median, quantiles?.p99, quantiles?.maximum] == [7, 7, 7, 7])
  }

  @Test func nothingHasNoQuantiles() { #expect(Quantiles([Int]()) == nil as Quantiles<Int>?) }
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
    #expect(
      NetworkChecker(statistics).check(history).json.description
        == #"{"all":{"send-count":15,"recv-count":13,"msg-count":15,"msgs-per-op":5.0},"#
        + #""clients":{"send-count":6,"recv-count":6,"msg-count":6},"#
        + #""servers":{"send-count":9,"recv-count":7,"msg-count":9,"msgs-per-op":3.0},"valid?":true}"#)
  }

  @Test func withoutOperationsThereIsNoRatio() {
    let result = NetworkChecker(NetworkStatistics()).check(History())
    #expect(result.details["all"]?["msgs-per-op"] == nil)
    #expect(result.validity == .valid)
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
    #expect(wording.text == expected)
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
    #expect(wording.text == expected)
  }
}
