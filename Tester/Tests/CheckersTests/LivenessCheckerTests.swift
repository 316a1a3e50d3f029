import EddyCheckers
import EddyHistory
import EddyNode
import EddyTiming
import TesterSupport
import Testing

/// What is demanded of nodes when all faults have healed.
@Suite(.threaded) struct LivenessCheckerTests {
  /// A history that demands an answer of two nodes from 100 ms on, within two seconds.
  private func check(_ spans: [Span], bound: String = "2.0") throws -> CheckResult? {
    let demand =
      #"{"index":0,"time":100000000,"process":"nemesis","type":"info","f":"liveness","#
      + #""value":{"bound":\#(bound),"nodes":["n0","n1"],"functions":["generate"]}}"#
    var history = try HistoryFile.decode(Array(demand.utf8))
    for operation in History(spans) {
      history.append(operation)
    }
    return LivenessChecker().check(history)
  }

  private func timeOut(_ milliseconds: ClosedRange<Int>, on node: String) -> Span {
    op("generate", milliseconds, on: node, .info, error: "net-timeout")
  }

  @Test func nodesThatAnswerInTimeAreValid() throws {
    let result = try check([
      timeOut(110...1110, on: "n0"), op("generate", 1200...2100, on: "n0"),
      op("generate", 110...120, on: "n1"),
    ])
    expectEqual(result?.validity, .valid)
    expectEqual(result?.details["slowest-answer"], 2000.0)
  }

  /// Requests of alternating types time out for six seconds, before the demand.
  private func outage(fullDisks: [FullDisk]) -> CheckResult? {
    let functions = ["read", "write", "cas"]
    var history = History(
      (0..<6).map {
        op(functions[$0 % 3], (1000 * $0)...(1000 * $0 + 999), on: "n0", .info, error: "net-timeout")
      })
    history.append(
      LivenessChecker.demand(
        functions, of: ["n0"], within: .seconds(4), at: .zero + .seconds(7), fullDisks: fullDisks))
    for entry in History(functions.map { op($0, 7100...7200, on: "n0") }) { history.append(entry) }
    return LivenessChecker().check(history)
  }

  @Test func `an outage counts across request types, unless a disk is full`() {
    expectEqual(outage(fullDisks: [])?.names, ["unresponsive"])
    let times = Instant.zero..<Instant(nanoseconds: 6_000_000_000)
    expectEqual(outage(fullDisks: [FullDisk(times, excusing: nil)])?.validity, .valid)
    expectEqual(outage(fullDisks: [FullDisk(times, excusing: "n0")])?.validity, .valid)
    expectEqual(outage(fullDisks: [FullDisk(times, excusing: "n1")])?.names, ["unresponsive"])
  }

  /// Requests fail at the given milliseconds. The first probe fails too, at 7 s, and the second succeeds.
  private func validity(failingAt starts: [Int]) -> Validity? {
    var history = History(starts.map { timeOut($0...($0 + 100), on: "n0") })
    history.append(
      LivenessChecker.demand(["generate"], of: ["n0"], within: .seconds(4), at: .zero + .seconds(7)))
    let probes = [timeOut(7000...7100, on: "n0"), op("generate", 7200...7300, on: "n0")]
    for entry in History(probes) { history.append(entry) }
    return LivenessChecker().check(history)?.validity
  }

  @Test func `an outage spans gaps between requests up to the bound`() {
    expectEqual(validity(failingAt: [0, 3000, 6000]), .invalid)
    expectEqual(validity(failingAt: [0, 1000, 6000]), .valid)
  }

  @Test func `an outage ends with the load`() {
    expectEqual(validity(failingAt: [2500, 4000, 5500]), .valid)
  }

  @Test func aNodeWhoseAttemptsTimeOutIsNamed() throws {
    let result = try timeouts()
    expectEqual(result?.validity, .invalid)
    expectEqual(result?.names, ["unresponsive"])
    expectEqual(result?.countsOfAnomalies, [1])
    expectEqual(result?.operationsOfExamples, [[4, 6]])
  }

  @Test func refusalsAreQuotedAndLateAnswersCounted() throws {
    let result = try mixedFailures()
    expectEqual(result?.names, ["unresponsive"])
    expectEqual(result?.countsOfAnomalies, [1])
    expectEqual(result?.operationsOfExamples, [[3, 6, 8]])
  }

  @Test func aNodeThatNobodyAskedHasNotAnswered() throws {
    let result = try check([op("generate", 110...120, on: "n1")])
    expectEqual(result?.validity, .invalid)
  }

  @Test func aHistoryThatDemandsNothingIsNotJudged() {
    expectNil(LivenessChecker().check(History(op("generate", 0...1))))
  }

  @Test(arguments: ["0", "-1", "1e300", "\"2\"", "null"]) func aDemandThatMakesNoSenseIsNone(bound: String)
    throws
  {
    expectNil(try check([], bound: bound))
  }
}

// MARK: - Wording

extension LivenessCheckerTests {
  private func timeouts() throws -> CheckResult? {
    try check([
      timeOut(110...910, on: "n0"), timeOut(1000...1800, on: "n0"), op("generate", 110...120, on: "n1"),
    ])
  }

  private func mixedFailures() throws -> CheckResult? {
    try check([
      op("generate", 110...120, on: "n0", .fail, error: "temporarily-unavailable"),
      timeOut(130...900, on: "n0"), op("generate", 1500...2101, on: "n0"),
      op("generate", 110...120, on: "n1"),
    ])
  }

  @Test func explanationsMatchTheTranscript() throws {
    var wording = TitledExplanations()
    wording.add("Every attempt times out", try timeouts())
    wording.add("An error, a timeout and a late answer", try mixedFailures())
    let expected = try GoldenFile.text(of: "liveness", now: wording.text)
    expectEqual(wording.text, expected)
  }
}
