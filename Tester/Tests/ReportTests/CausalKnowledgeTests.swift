import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyRun
import TesterSupport
import Testing

@testable import EddyDiagnosis
@testable import EddyReport

/// What nodes could know when they answered.
@Suite(.threaded) struct CausalKnowledgeTests {
  /// What is said of a write on n0 from 10 to 20 ms, and of a compare-and-set on n1 from 30 to 40 ms, or whenever `second` is.
  private func account(_ trips: [Trip], second: ClosedRange<Int> = 30...40) -> [String] {
    let clients = [
      message("c0", "n0", "write", 10, 10), message("n0", "c0", "write_ok", 20, 20),
      message("c1", "n1", "cas", second.lowerBound, second.lowerBound),
      message("n1", "c1", "cas_ok", second.upperBound, second.upperBound),
    ]
    let recording = Recording(
      nodes: ["n0", "n1", "n2"], [op("write", "1", 10...20), op("cas", "[0,2]", second, on: "n1")],
      (clients + trips).sorted { $0.sent < $1.sent })
    let example = Anomaly.Example("", operations: [recording.history.count - 1, 0])
    return CausalKnowledge(Trace(recording)).account(of: example).sentences
  }

  @Test func theMessageThatCouldHaveToldIsNamed() {
    let could = "operation 0 when it answered operation 3: "
    expectEqual(
      account([]),
      [
        "n1 could not have known about \(could)no message had been sent to it since that operation."
      ])
    expectEqual(
      account([message("n0", "n1", "update", 15, 55)]),
      [
        "n1 could not have known about \(could)message 1 (`update`) arrived at 0.055 s."
      ])
    expectEqual(
      account([lost("n0", "n1", "update", 15, at: 16, .partition)]),
      [
        "n1 could not have known about \(could)message 1 (`update`) was lost (partition)."
      ])
    expectEqual(account([message("n0", "n1", "update", 15, 35)]), [])
  }

  /// What n0 sent before the write says nothing of it; what n2 sends after it has heard from n0 may.
  @Test func onlyMessagesAfterTheOperationCount() {
    expectSuffix(

      account([message("n0", "n1", "update", 5, 35)])[0],
      "no message had been sent to it since that operation.")
    let passedOn = [message("n0", "n2", "update", 15, 20), message("n2", "n1", "update", 25, 48)]
    expectSuffix(account(passedOn)[0], "message 3 (`update`) arrived at 0.048 s.")
  }

  @Test func aReplyThatWasSentBeforeAnOperationIsNotItsAnswer() {
    let trips = [message("n0", "c0", "read_ok", 5, 15), message("c0", "n0", "read", 10, 10)]
    let trace = Trace(Recording(nodes: ["n0"], [op("read", 10...20, .fail, error: "net-timeout")], trips))
    expectEqual(trace.exchange(of: 0).map { $0.answer == nil }, true)
  }

  /// A checker of one's own may use the name, and cite no operation of a client.
  @Test func aWrongSumThatCitesOnlyAFaultIsExplained() {
    struct Blaming: Checker {
      func check(_ history: History) -> CheckResult {
        CheckResult(.invalid, anomalies: [Anomaly("wrong-sum", "It is wrong.", operations: [0])])
      }
    }
    let recording = Recording(
      nodes: ["n0"], [add("1", 10...20)], [], nemesis: [.nemesis("kill", 1, #"["n0"]"#)])
    let results = Results(history: recording.history, workload: Blaming()).explained(by: recording)
    expectEqual(results.anomalies.first?.explanation, "It is wrong.")
  }

  @Test(arguments: [3, 4])
  func anAnswerThatRestsOnAMinorityIsNamed(count: Int) {
    let trips = [
      message("c0", "n0", "write", 10, 10), message("n0", "c0", "write_ok", 20, 20),
      message("c1", "n1", "cas", 30, 30),
      message("n1", "n2", "ask", 30, 32), message("n2", "n1", "yes", 32, 34),
      message("n1", "c1", "cas_ok", 40, 40),
    ]
    let recording = Recording(
      nodes: (0..<count).map { "n\($0)" },
      [op("write", "1", 10...20), op("cas", "[0,2]", 30...40, on: "n1")], trips)
    let headline = CausalKnowledge(Trace(recording)).account(of: Anomaly.Example("", operations: [3, 0]))
      .headline
    expectEqual((headline?.contains("from only n2 (2 of 4 nodes is not a majority)") ?? false), (count == 4))
    // If the second has asked a majority, the first should have.
    expectEqual(
      (headline?.hasPrefix("n0 acknowledged the `write` request (operation 0) from its local state") ?? false),
      (count == 3))
  }

  @Test(arguments: ["error", "tcp reset", "tcp accept"])
  func aMessageWithoutContentTellsNothing(type: String) throws {
    expectEmpty(account([message("n0", "n1", type, 15, 25)]))
    let both = account([message("n0", "n1", type, 15, 45), message("n0", "n1", "update", 16, 55)])
    try requireEqual(both.count, 1)
    expectContains(both[0], "(`update`) arrived")
  }

  @Test func ofOperationsAtTheSameTimeTheWrongOnesIgnoranceIsTold() {
    expectEqual(
      account([], second: 15...25).map { $0.prefix(42) }, ["n1 could not have known about operation 0 "])
    let both = [message("n0", "n1", "ask", 16, 17), message("n1", "n0", "ask", 16, 17)]
    expectEqual(
      account(both, second: 15...25), ["From 0.015 s to 0.020 s, operation 0 and operation 3 overlapped."])
  }

  @Test func anOperationWithAGreaterNumberIsSaidToHaveBegunBeforeTheAnswer() {
    let recording = Recording(
      nodes: ["n0", "n1"], [op("cas", "[0,2]", 10...20, on: "n1"), op("write", "1", 15...25)],
      [
        message("c0", "n1", "cas", 10, 10), message("c1", "n0", "write", 15, 15),
        message("n1", "c0", "cas_ok", 20, 20), message("n0", "c1", "write_ok", 25, 25),
      ])
    let sentences = CausalKnowledge(Trace(recording)).account(of: Anomaly.Example("", operations: [2, 3]))
      .sentences
    expectEqual(
      sentences.map { $0.prefix { $0 != ":" } },
      [
        "n1 could not have known about operation 3, which started at 0.015 s, when it answered operation 2"
      ])
  }

  /// The reply to what the client asked before is not the reply to this.
  @Test func anOperationWithoutAReplyIsNotExplained() {
    let recording = Recording(
      nodes: ["n0", "n1"], [op("write", "1", 10...20), op("cas", "[0,2]", 30...40, on: "n1", .info)],
      [
        message("n1", "c1", "earlier_ok", 2, 3), message("c0", "n0", "write", 10, 10),
        message("n0", "c0", "write_ok", 20, 20), message("c1", "n1", "cas", 30, 30),
      ])
    let example = Anomaly.Example("", operations: [3, 0])
    expectEmpty(CausalKnowledge(Trace(recording)).account(of: example).sentences)
  }

  /// A read has nothing to tell.
  @Test func nobodyNeedsToKnowOfARead() {
    let recording = Recording(
      nodes: ["n0", "n1"], [read("1", 10...20), read("0", 30...40, on: "n1")],
      [
        message("c0", "n0", "read", 10, 10), message("n0", "c0", "read_ok", 20, 20),
        message("c1", "n1", "read", 30, 30), message("n1", "c1", "read_ok", 40, 40),
      ])
    let example = Anomaly.Example("", operations: [1, 3])
    expectEmpty(CausalKnowledge(Trace(recording)).account(of: example).sentences)
  }

  /// 3 on n0, of which n1 cannot know, and 2 on n1 itself.
  @Test func whatElseIsMissingIsSaidToo() {
    let clients = (0...2).flatMap { client in
      let node = client == 0 ? "n0" : "n1"
      let (start, end) = (10 + 20 * client, 20 + 20 * client)
      return [message("c\(client)", node, "x", start, start), message(node, "c\(client)", "x_ok", end, end)]
    }
    let recording = Recording(
      nodes: ["n0", "n1"],
      [add("3", 10...20), add("2", 30...40, on: "n1"), finalRead("0", 50...60, on: "n1")],
      clients)
    let results = Results(
      history: recording.history, network: NetworkStatistics(), workload: CounterChecker())
    expectEqual(
      results.explained(by: recording).anomalies.first?.examples.first?.circumstances.last,
      "Apart from those adds, its total is still short by 2.")
  }

  /// A counter without a service: n1 reads 0 after 3 was added on n0.
  @Test(arguments: [
    (
      [],
      "n1 could not have known about operation 0 when it answered operation 3: no message had been sent to it since that operation."
    ),
    (
      [lost("n0", "n1", "told", 15, at: 16, .loss), message("n0", "n1", "hello", 16, 17)],
      "1 message to n1 did not arrive: message 1 (`told`, packet loss)."
    ),
  ])
  func aMissingAddIsExplained(trips: [Trip], sentence: String) {
    let clients = [
      message("c0", "n0", "add", 10, 10), message("n0", "c0", "add_ok", 20, 20),
      message("c1", "n1", "read", 30, 30), message("n1", "c1", "read_ok", 40, 40),
    ]
    let recording = Recording(
      nodes: ["n0", "n1"], [add("3", 10...20), finalRead("0", 30...40, on: "n1")],
      (clients + trips).sorted { $0.sent < $1.sent })
    let results = Results(
      history: recording.history, network: NetworkStatistics(), workload: CounterChecker())
    expectEqual(results.explained(by: recording).anomalies.first?.examples.first?.circumstances, [sentence])
  }
}
