import EddyCheckers
import EddyHistory
import EddyRun
import TesterSupport
import Testing

@testable import EddyRaftLab

/// What a finding says first, and which lines it rests on.
@Suite(.threaded) struct ExplanationTests {
  /// Every line is complete. n0 leads term 2.
  private static let complete = """
    n0 role=follower term=0 vote=-
    n1 role=follower term=0 vote=-
    n2 role=follower term=0 vote=-
    n0 role=candidate term=2 vote=n0
    n1 role=follower term=2 vote=n0
    n0 role=leader term=2 vote=n0

    """

  private func text(_ script: String, end: Int? = nil) -> String {
    TraceScript(script, end: end).results(.elections).anomalies.first?.explanation ?? ""
  }

  @Test(arguments: [
    "n1 rejecting append from n2 with term=1, my role=follower", "n1 DEBUG term=1",
    "n1 role=follower got a pre-vote for term=3", "n1 heartbeat from n0 role=leader term=2",
    "n1 reply role=follower term=2 vote=True", "n1 stale request: role=candidate term=1 vote=n2",
    "n0 role=leader saw term=5", "n0 role=leader sends log=[{'op': 1}]", "n0 accepted role=client",
  ])
  func aDebuggingLineChangesNothing(line: String) {
    let script = TraceScript(Self.complete + line)
    expectEqual(script.trace.changes.count, 6)
    expectEqual(script.trace.gap, nil)
    expectEqual(script.recorder.leader, 0)
  }

  @Test func theVerdictQuotesAnIgnoredLineThatContradictsTheState() {
    let harmless = Self.complete + "n1 granted vote=n0\n"
    expectEqual(TraceScript(harmless).trace.ignoredChange, nil)
    let line = "stepping down role=follower term=1"
    let script = TraceScript(harmless + "n1 asked for vote=n2\nn1 \(line)")
    expectEqual(script.results().validity, .valid)
    expectContains(script.results().raft?.remark, line)
    expectEqual(RaftTrace(header: script.trace.header, changes: [], nodes: []).ignoredChange, line)
  }

  @Test func stateLinesMayHaveWords() {
    let events = "n0 role=follower term=0 vote=-\nn0 timeout role=candidate term=1\nn0 won role=leader"
    expectEqual(TraceScript(events).lastState?.leads(1), true)
    expectEqual(
      TraceScript(Self.complete + "n2 role=follower term=2 vote=- leader=n0").trace.changes.count, 7)
  }

  @Test func theNextStateLineCorrectsAnEarlyDebuggingLine() {
    let line = "n0 role=follower term=0 vote=-\n"
    expectEqual(TraceScript(line + "n0 pre-vote term=1 role=follower\n" + line).violation?.name, nil)
  }

  @Test func aFindingQuotesItsLines() {
    let quotes = """
      | n1 logged at 0.050 s: role=follower term=2 vote=n0
      | n1 logged at 0.070 s: INFO role=follower term=1 vote=-
      """
    expectSuffix(text(Self.complete + "n1 INFO role=follower term=1 vote=-"), quotes)
  }

  @Test func aLateLineIsToldFromAnEarlyCommit() {
    let start = TraceScript.election + "n0 log=1:1\n"
    let end = "n0 commit=1\n200 n1 log=1:1\n"
    expectPrefix(text(start + "n1 sends\n" + end), "A state line of n1 came late")
    expectLacks(text(start + end), "late")
    let unclear = text(start + "n1 sends\n" + end + "200 n1 sends")
    expectPrefix(unclear, "n0 committed entry 1")
    expectContains(unclear, "could also be late")
  }

  @Test func omittedAndBufferedLinesAreNamed() {
    let rounds: [String] = (1...30).map { "n0 log=\($0 + 1):1 commit=\($0)\nn1 log=\($0):1 commit=\($0)\n" }
    expectContains(text(TraceScript.election + "n1 sends\n" + rounds.joined()), "only its log has grown")
    let burst: [String] = (1...30).map { "100 n0 role=leader term=1 vote=n0 log=\($0):1\n" }
    let voters = "n1 role=follower term=1 vote=n0\nn2 role=follower term=1 vote=n0"
    expectPrefix(text(burst.joined() + voters), "The first 30 state lines of n0 all arrived")
  }

  @Test(arguments: [
    ("role=follower vote=- log=5:1", "n1 logged no vote for n0 in term 3"),
    ("role=follower vote=- log=1:1,3:2", "n1 never became a candidate"),
    ("role=follower vote=n0", "n0 did not become the leader of term 3"),
    ("role=candidate vote=n1", "n0 and n1 split the vote"), ("role=2 vote=n1", "n1 logged `role=2`"),
  ])
  func aMissingLeaderHasACause(fields: String, start: String) throws {
    let terms: [String] = (3...5).map {
      "n0 role=candidate term=\($0) vote=n0 log=1:1,2:2\nn1 term=\($0) \(fields)\n"
    }
    let results = TraceScript(terms.joined(), nodes: 2, end: 4000).results(.elections)
    let anomaly = try require(results.anomalies.first)
    expectEqual(anomaly.name, "no-leader", "\(anomaly.explanation)")
    expectPrefix(anomaly.explanation, start)
  }

  @Test(arguments: [("n1", "before the leader n1 had committed"), ("n2", "whose leader n0 was deposed")])
  func aStaleReadHasACause(node: String, words: String) {
    let lines = "n0 log=3:1\nn1 log=3:1\nn0 commit=3\nn1 role=leader term=2 vote=n1"
    let history = History(op("read", "[0,null]", 200...210, on: node))
    let causes = ReadCauses(trace: TraceScript(TraceScript.election + lines).trace, history: history)
    let anomaly = causes.explaining(Anomaly("nonlinearizable", "It was stale.", operations: [1]))
    expectPrefix(anomaly.explanation, "\(node) answered a read")
    expectContains(anomaly.explanation, words)
    let other = causes.explaining(Anomaly("incompatible-order", "The lists differ.", operations: [1]))
    expectEqual(other.explanation, "The lists differ.")
  }

  @Test func aLeaderThatStepsDownDuringAStaleReadIsNamed() {
    let lines = "n1 role=leader term=2 vote=n1\n205 n0 role=follower term=2 vote=-"
    let history = History(op("read", "[0,null]", 200...210, on: "n0"))
    let causes = ReadCauses(trace: TraceScript(TraceScript.election + lines).trace, history: history)
    let anomaly = causes.explaining(Anomaly("nonlinearizable", "It was stale.", operations: [1]))
    expectContains(anomaly.explanation, "whose leader n0 was deposed")
  }

  @Test func periodicLinesAreNamedWhenAFollowerPrintsFirst() {
    let rounds: [String] = (1...30).map { "n1 log=\($0):1 commit=\($0)\nn0 log=\($0):1 commit=\($0)\n" }
    expectContains(text(TraceScript.election + rounds.joined()), "only at intervals")
  }

  @Test func theOptionsOfAScheduleNameItsStep() throws {
    for step in RaftStep.all {
      let schedule = try require(step.schedules.last)
      var texts = schedule.optionTexts(electionTimeout: 600)
      let stored = try TestOptions(json: SimulationPlan(texts).options.json)
      expectEqual(stored.raftStepTitle, "\(step.name) (\(schedule.name))")
      texts["time-limit"] = "777"
      let changed = try SimulationPlan(texts).options
      expectEqual(changed.raftStepTitle, nil)
    }
  }
}
