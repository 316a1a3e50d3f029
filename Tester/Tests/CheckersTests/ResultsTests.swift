import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import TesterSupport
import Testing

@Suite(.threaded) struct ResultsTests {
  private func results(_ spans: Span..., availability: Availability? = nil) -> Results {
    var network = NetworkStatistics()
    network.sent(involvingClient: false)
    network.received(involvingClient: false)
    return Results(
      history: History(spans), network: network, availability: availability,
      workload: SetFullChecker(add: "add"))
  }

  @Test func aCustomCheckersReasonsDifferByMoreThanCounts() {
    func cause(_ reason: String) -> String { CheckResult(.unknown, reason: reason).cause }
    expectEqual(cause("Only 2 tickets were sold."), cause("Only 3 tickets were sold."))
    expectNotEqual(cause("Only 2 tickets were sold."), cause("No ticket was returned."))
  }

  @Test func everyPartStandsUnderMaelstromsName() {
    guard case .object(let object) = results(add("1", 0...5), read("[1]", 10...12)).json else {
      Issue.record("results are an object")
      return
    }
    expectEqual(
      object.keys,
      [
        "perf", "timeline", "exceptions", "stats", "availability", "net", "workload", "valid?",
      ])
    expectEqual(object["valid?"], true)
    expectEqual(object["workload"]?["stable-count"], 1)
    expectEqual(object["net"]?["servers"]?["msgs-per-op"], 0.5)
  }

  @Test func repliesThatMakeNoSenseAreCountedByClassWithTheFirstOfThem() throws {
    let results = results(
      add("1", 0...5), op("add", "2", 6...7, .info, error: "malformed-reply"),
      op("add", "3", 8...9, .info, error: "net-timeout"),
      op("add", "4", 8...9, .info, error: "malformed-reply"), read("[1]", 10...12))
    let found = try require(results.json["exceptions"])
    expectEqual(found["valid?"], true)
    expectEqual(found["exceptions"]?[0]?["count"], 2)
    expectEqual(found["exceptions"]?[0]?["class"], "malformed-reply")
    expectEqual(found["exceptions"]?[0]?["example"]?["value"], 2)
    expectEqual(found["exceptions"]?[1], nil, "a timeout is no exception")
    let others = self.results(add("1", 0...5), read("[1]", 10...12))
    expectEqual(others.json["exceptions"], ["valid?": true])
  }

  @Test func theTextReadsBackAsTheSameResults() throws {
    let results = results(add("1", 0...5), add("[{}, []]", 0...5), read("[1, 1]", 10...12))
    try expectEqual(JSONValue(parsing: results.text), results.json)
  }

  @Test func theTextIsLaidOutForPeople() {
    let text = results(add("1", 0...5), add("2", 0...5), read("[]", 10...12)).text
    expectPrefix(text, "{\n  \"perf\": {\n    \"latencies\": {\n      \"add\": {\n")
    expectContains(text, "\n    \"lost\": [1, 2],\n")
    expectSuffix(text, ",\n  \"valid?\": false\n}\n")
  }

  @Test func theWorstPartDecides() {
    expectEqual(results(add("1", 0...5), read("[1]", 10...12)).validity, .valid)
    expectEqual(results(add("1", 0...5)).validity, .unknown)
    expectEqual(results(add("1", 0...5), read("[]", 10...12)).validity, .invalid)
    // The workload alone would be unknown.
    expectEqual(results(add("1", 0...5, .info)).validity, .invalid)
    expectEqual(
      results(add("1", 0...5), read("[1]", 10...12), read("[]", 13...14, .info), availability: .total)
        .validity, .invalid)
  }

  @Test func theVerdictOfAValidRunSumsItUp() {
    expectEqual(
      results(add("1", 0...5), read("[1]", 10...12)).consoleText,
      """
      2 operations, 2 ok; 0.5 messages per operation between servers; stable after 0 ms (median), \
      0 ms (longest).
      Valid: all checks passed.

      """)
  }

  @Test func oneOperationIsInTheSingular() {
    expectPrefix(results(add("1", 0...5)).consoleText, "1 operation, 1 ok; ")
  }

  @Test func theVerdictOfAnInvalidRunSaysFirstWhatIsWrong() {
    let lines = results(
      add("1", 0...5), add("2", 0...5, .fail), read("[]", 10...12), availability: .total
    ).consoleText.split(separator: "\n")
    expectEqual(lines.first, "FAILED  lost: Value 1 was lost.")
    expectPrefix(lines.dropFirst().first, "  It was acknowledged on n0 at 0.005 s")
    expectContains(lines, "FAILED  unavailable: Only 2 of 3 operations succeeded.")
    expectContains(lines, "  The availability check requires every operation to succeed.")
    expectEqual(lines.last, "Invalid: 1 lost value, 1 unsuccessful operation.")
  }

  @Test func theVerdictOfAnUnknownRunSaysSo() {
    expectSuffix(

      results(add("1", 0...5)).consoleText, "Unknown: no read returned a value that a client had submitted.\n"
    )
  }

  @Test func theVerdictCountsWhatIsWrongAndNotTheExamples() {
    let adds = (0..<1990).map { add("\($0)", 0...5) }
    let text = Results(
      history: History(adds + [read("[1990,1991,1992]", 10...12)]), network: NetworkStatistics(),
      workload: SetFullChecker(add: "add")
    ).consoleText
    expectSuffix(text, "Invalid: 3 unexpected values, 1,990 lost values.\n")
    // Two anomalies with three examples each, a remark on Maelstrom, the statistics and the verdict.
    expectEqual(text.split(separator: "\n").count, 18)
  }

  @Test func aRunWithoutOperationsIsUnknownWhateverTheWorkload() {
    let checkers: [any Checker] = [
      EchoChecker(), UniqueIDsChecker(), CounterChecker(), KafkaChecker(), SetFullChecker(add: "add"),
      RWRegisterChecker([.strictSerializable]),
    ]
    for checker in checkers {
      let results = Results(history: History(), network: NetworkStatistics(), workload: checker)
      expectEqual(results.validity, .unknown)
      expectContains(results.consoleText, "\nUnknown: no operation was invoked.\n")
      expectNotNil(results.json["stats"]?["reason"])
    }
  }

  @Test func anomaliesAreWrittenDownWithTheirOperations() {
    let workload = results(add("1", 0...5), read("[]", 10...12)).json["workload"]
    expectEqual(workload?["anomalies"]?[0]?["name"], "lost")
    expectEqual(workload?["anomalies"]?[0]?["count"], 1)
    expectEqual(workload?["anomalies"]?[0]?["operations"], [2, 1, 0])
    expectEqual(workload?["anomalies"]?[0]?["examples"]?[0]?["operations"], [2, 1, 0])
    expectEqual(results(add("1", 0...5), read("[1]", 10...12)).json["workload"]?["anomalies"], nil)
  }
}
