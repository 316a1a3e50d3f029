import EddyCheckers
import TesterSupport
import Testing

@testable import EddyRaftLab

@Suite(.threaded) struct StateLineTests {
  private static let plain = "n0 role=leader term=3 vote=n1 log=5:1,9:3 commit=7"

  @Test func aLineGivesTheState() throws {
    let state = try require(TraceScript(Self.plain).lastState)
    expectTrue(state.leads(3))
    expectEqual(state.vote, .node(1))
    expectEqual(state.commit, 7)
    expectEqual([5, 6, 9, 10].map { state.log?.term(at: $0) }, [1, 3, 3, nil])
  }

  @Test(arguments: [
    #"role=StateLeader term=3: vote=Some("n1") log=5:1,9:3 commit=7, 2 peers"#,
    "commit=7 log=9:3,5:1 vote=n1 term=3 role=leader\r",
    "INFO:root:role=leader,term=3,vote=n1,log=5:1,9:3,commit=7",
    "Role=Role.LEADER Term=3 Vote='n1' Log=[5:1, 9:3] Commit=7",
    "\u{FEFF}role=:leader term=3 vote=n1 log=0:0,5:1,9:3, commit=7",
    #"{"msg":"role=leader term=3 vote=n1 log=5:1,9:3 commit=7"}"#,
    #"{"msg":"role=\"leader\" term=3 vote=\"n1\" log=\"5:1,9:3\" commit=7"}"#,
    "\u{1B}[32mrole\u{1B}[0m=leader term=3 vote=n1 log=\"5:1,9:3\" commit=7 last_term=9 prev-term=8 m.term=1",
  ])
  func theStyleOfALoggerDoesNotMatter(line: String) {
    expectEqual(TraceScript("n0 \(line)").lastState, TraceScript(Self.plain).lastState)
  }

  @Test(arguments: ["}", #","node":"n0"}"#, ""])
  func theLastFieldOfAQuotedMessageMayBeEmpty(end: String) {
    for fields in ["vote=- log=", "log=- vote="] {
      expectEqual(
        TraceScript(#"n0 {"msg":"role=follower term=1 \#(fields)"\#(end)"#).lastState,
        TraceScript("n0 role=follower term=1 vote=- log=-").lastState)
    }
  }

  @Test(arguments: [
    #"{"k": [1], "v": X}"#, "[[1], [X]]", "map[k:1 v:X]", "Counter({'k': X})", "(1, X)", #""{\"k\": X}""#,
    "Store { k: X }", "Map(1) { 1 => X }", #"{"k": ":(", "v": X}"#, "{'k': ':)', 'v': X}", "map[it's:X]",
    #"%{"k" => X}"#, "[Object: null prototype] { k: X }", "KV { k: X }", "FSM { k: X }",
    #"{\"k\": \":)\", \"v\": X}"#, #"\"abcX\""#, #"\"a\\\"X\""#, #"Map(8) {\n  1 => X\n}"#,
  ])
  func aStateMachineIsComparedAsAWhole(text: String) {
    func violation(_ other: String) -> String? {
      let lines = [("n0", "7"), ("n1", other)].map {
        "\($0) applied=1 state=\(text.replacing("X", with: $1)) role=\($0 == "n0" ? "leader" : "follower")\n"
      }
      return TraceScript(TraceScript.election + lines.joined()).violation?.name
    }
    expectEqual(violation("7"), nil)
    expectEqual(violation("8"), "applied-differs")
  }

  @Test(arguments: [true, false])
  func appliedAndStateMayHaveSeparateLines(isStateFirst: Bool) {
    func violation(lastState: String) -> String? {
      // n1 applies two entries in separate handlers at the same time.
      let steps = [(100, "n0", 1, "a"), (110, "n0", 3, "c"), (120, "n1", 1, "a"), (120, "n1", 2, "b")]
      let script = (steps + [(130, "n1", 3, lastState)]).flatMap { time, node, index, state in
        let lines = ["\(time) \(node) state=\(state)\n", "\(time) \(node) applied=\(index)\n"]
        return isStateFirst ? lines : lines.reversed()
      }
      return TraceScript(TraceScript.election + script.joined()).violation?.name
    }
    expectEqual(violation(lastState: "c"), nil)
    expectEqual(violation(lastState: "d"), "applied-differs")
  }

  @Test(arguments: [
    #"role=follower applied=1 state=Beef {"node": "X"}"#, "role=follower applied=1 state=AB12 { node: 'X' }",
    #"{"msg": "role=follower applied=1 state={\"k\": 1}", "node": "X"}"#,
    #"{"msg": "role=follower applied=1 state={\"k\": \":(\"}", "node": "X"}"#,
    #"{"msg": "role=follower applied=1 state={\"k\": \"\\\\\"}", "node": "X"}"#,
    "role=follower applied=1 state=FA { node: 'X' }",
  ])
  func aLoggersSuffixIsNotPartOfTheChecksum(line: String) {
    let lines = ["n0", "n1"].map { "\($0) \(line.replacing("X", with: $0))\n" }
    let script = TraceScript(TraceScript.election + lines.joined())
    expectNotNil(script.lastState?.checksum)
    expectEqual(script.results().validity, .valid)
  }

  /// In real time, lines have the same time if Eddy reads them at once, even if they come from different handlers.
  @Test func inRealTimeSeparateLinesAreNotPaired() {
    let lines = "100 n0 applied=1\n110 n0 state=a\n110 n0 applied=2\n120 n0 state=b\n"
    let script = TraceScript(TraceScript.election + lines, isOrdered: false)
    expectEqual(script.results().validity, .valid)
    expectContains(script.results().conclusion, "state= was not compared")
    let trace = script.trace
    expectEqual(RaftTrace(header: trace.header, changes: trace.changes, nodes: trace.nodes), trace)
  }

  @Test func aVerdictSaysThatInferredLogsWereNotCompared() {
    let script = TraceScript.election + "n0 log=1:1"
    let inferred = TraceScript(script.replacing("log=", with: "last="))
    expectContains(inferred.results().conclusion, "logs-do-not-match was not checked")
    expectLacks(TraceScript(script).results().conclusion, "logs-do-not-match")
    let trace = inferred.trace
    expectEqual(RaftTrace(header: trace.header, changes: trace.changes, nodes: trace.nodes), trace)
  }

  @Test func aFieldKeepsItsValueUntilARestart() {
    let script = Self.plain + " [main]\nn0 12:00:01 INFO [main] n0 commit=8"
    expectEqual(TraceScript(script).lastState.map { $0.leads(3) && $0.commit == 8 }, true)
    expectEqual(TraceScript(script + "\nn0 restarts\nn0 role=follower term=3").lastState?.log, nil)
  }

  @Test func anyThreadMayLogAField() {
    expectEqual(TraceScript(Self.plain + "\nn0 INFO [Thread-2] commit=8").lastState?.commit, 8)
    expectEqual(TraceScript(Self.plain + "\nn0 [apply] commit=8").trace.ignoredLine, "[apply] commit=8")
  }

  @Test func theFirstLineMayHaveAnotherRole() {
    expectEqual(TraceScript("n0 role=recovering term=3 vote=n1").lastState?.term, 3)
  }

  @Test func otherLinesAreNotStates() {
    for line in [
      "rejected a request, term=2", "[append from n1] term=1", "过期 term=1",
      "[role=leader term=3] stale term=1",
    ] {
      expectEqual(TraceScript(Self.plain + "\nn0 \(line)").trace.changes.count, 1, "\(line)")
    }
    #expect(TraceScript("n0 role=admin term=xterm\nn0 commit=ab12f\nn0 role=leader").trace.isEmpty)
  }

  @Test(arguments: [
    "term=three", "vote=n7", "log=5", "commit=99999999999999999999", "snapshot=4",
    "log=9223372036854775807:1", "applied=1 state={1: 2", "applied=1 state=Store {",
    "applied=1 state=Map(8) {",
  ])
  func anUnreadableValueMakesTheVerdictUnknown(field: String) {
    let results = TraceScript("\(TraceScript.election)n0 role=leader \(field)").results()
    expectEqual(results.validity, .unknown)
    expectContains(results.reason, "n0 logged `role=leader \(field)`")
  }

  @Test func aLogThatNeverHasTheCommittedEntriesMakesTheVerdictUnknown() {
    expectContains(TraceScript(TraceScript.election + "n0 commit=9").results().reason, "commit=9")
  }

  @Test func tooManyStatesMakeTheVerdictUnknown() {
    expectEqual(TraceScript(TraceScript.election, stateLimit: 3).results().validity, .unknown)
    expectEqual(TraceScript(TraceScript.election, stateLimit: 4).results().validity, .valid)
  }

  @Test func theLeaderHasTheHighestTerm() {
    expectEqual(TraceScript("n1 role=leader term=2\nn0 role=leader term=1").recorder.leader, 1)
    expectEqual(TraceScript("n1 role=leader\nn0 role=leader").recorder.leader, 0)
    expectEqual(TraceScript("n1 role=leader term=2\nn1 restarts").recorder.leader, nil)
  }

  @Test func changesAreEvents() {
    let script =
      "n2 vote=n0\nn0 log=2:1 commit=1\nn1 log=2:1 commit=1\nn1 snapshot=1:1\nn2 restarts\nn2 role=follower term=1 vote=n0"
    expectEqual(
      TraceScript(TraceScript.election + script).events.suffix(4),
      [
        "leader n0", "vote n2", "commit n0", "snapshot n1",
      ])
  }

  @Test func aTraceSurvivesItsFile() {
    let trace = TraceScript(
      TraceScript.election + "n0 snapshot=2:1 log=4:1 applied=2 state=a\n50 n0 sends\nn0 sends\nn1 restarts"
    )
    .trace
    let changes = trace.changes.compactMap {
      RaftTrace.Change($0.json(nodes: trace.nodes), nodes: trace.nodes)
    }
    expectEqual(RaftTrace(header: trace.header, changes: changes, nodes: trace.nodes), trace)
    expectNotNil(RaftTrace(header: trace.header, changes: changes.dropLast(), nodes: trace.nodes).gap)
  }
}
