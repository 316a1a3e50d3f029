import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

@Suite(.threaded) struct EchoCheckerTests {
  private func echo(_ payload: String, _ reply: String) -> CheckResult {
    EchoChecker().check(History(op("echo", payload, result: reply, 0...5, on: "n1")))
  }

  @Test(arguments: [
    (#""Please echo 7""#, #""Please echo 7""#),
    (#"{"a":[1,2.50],"b":null}"#, #"{ "b": null, "a": [1, 2.5] }"#),
    (#""\u00fc\/\ud83d\ude00""#, "\"ü/😀\""),
    ("1e3", "1000.0"),
    ("null", "null"),
  ])
  func aPayloadMayComeBackInAnotherSpelling(payload: String, reply: String) {
    expectEqual(echo(payload, reply).validity, .valid)
    expectEqual(echo(payload, reply).detail("errors"), "[]")
  }

  static let changedPayloads: [(String, String)] = [
    ("1", "1.0"), (#""a""#, #""b""#), ("[1,2]", "[2,1]"), (#"{"a":1}"#, #"{"a":1,"b":2}"#),
    ("18446744073709551617", "18446744073709551616"), (#""é""#, #""e\u0301""#), ("null", "false"),
  ]

  @Test(arguments: EchoCheckerTests.changedPayloads)
  func aChangedPayloadIsAnError(payload: String, reply: String) {
    let result = echo(payload, reply)
    expectEqual(result.validity, .invalid)
    expectEqual(result.names, ["changed"])
    expectEqual(result.anomalies[0].operations, [0, 1])
    expectEqual(result.countsOfAnomalies, [1])
  }

  @Test func errorsSayWhatWasExpectedAndReceived() {
    expectEqual(echo("1", "2").detail("errors"), #"[{"operation":0,"expected":1,"received":2,"error":null}]"#)
  }

  @Test func anEchoThatIsRefusedIsAnError() {
    let result = failedEcho
    expectEqual(result.validity, .invalid)
    expectEqual(result.names, ["refused"])
    expectEqual(result.countsOfAnomalies, [1])
    expectEqual(result.operationsOfExamples, [[0, 1]])
  }

  /// As in Maelstrom, for whose checker such an echo may have come back.
  @Test(arguments: ["net-timeout", "crash", "malformed-reply"])
  func anEchoOfUnknownOutcomeIsNoError(error: String) {
    let history = History(op("echo", "1", 0...5000, .info, error: error), op("echo", "2", result: "2", 0...1))
    expectEqual(EchoChecker().check(history).validity, .valid)
  }

  @Test func anEchoThatNeverEndsIsNoError() {
    expectEqual(EchoChecker().check(History(op("echo", "1", 0...5, nil))).validity, .valid)
  }

  @Test func everyEchoIsComparedWithItsOwnInvocation() {
    let result = EchoChecker().check(
      History(
        op("echo", "1", result: "2", 0...10), op("echo", "2", result: "1", 1...9),
        op("echo", "3", result: "3", 2...8)))
    expectEqual(result.anomalies.map(\.count), [2])
    expectEqual(result.anomalies[0].examples.map(\.operations), [[0, 5], [1, 4]])
  }

  @Test func noEchoesAreValid() { expectEqual(EchoChecker().check(History()).validity, .valid) }
}

// MARK: - Wording

extension EchoCheckerTests {
  private var failedEcho: CheckResult {
    EchoChecker().check(History(op("echo", "1", 0...5, .fail, error: "abort")))
  }

  @Test func explanationsMatchTheTranscript() throws {
    var wording = TitledExplanations()
    wording.add("An echo fails", failedEcho)
    for (payload, reply) in Self.changedPayloads {
      wording.add("\(payload) comes back as \(reply)", echo(payload, reply))
    }
    let expected = try GoldenFile.text(of: "echo", now: wording.text)
    expectEqual(wording.text, expected)
  }
}
