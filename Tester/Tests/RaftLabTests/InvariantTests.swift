import EddyCheckers
import EddyText
import TesterSupport
import Testing

@testable import EddyRaftLab

@Suite(.threaded) struct InvariantTests {
  /// Entries 1 to 3 are committed, and n2 lacks them.
  private static let committed = TraceScript.election + "n0 log=3:1\nn1 log=3:1\nn0 commit=3\n"

  @Test(arguments: [
    (
      "n1 restarts\nn1 role=follower term=0", RaftRule.termWentBack,
      "n1 forgot its term in a restart, and went back from term 1 to term 0 at 0.090 s."
    ),
    (
      "n1 restarts\nn1 role=follower term=1 vote=n2", .twoVotes,
      "n1 forgot its vote in a restart, and voted twice in term 1: for n0 at 0.020 s, and for n2"
    ),
    (
      "100 n2 role=candidate term=2 vote=n2\n100 n2 role=follower vote=n1", .twoVotes,
      "n2 voted twice in term 2"
    ),
    ("n1 restarts\nn2 role=leader", .twoLeaders, "n2 became the leader of term 1 at 0.090 s, but n0"),
    ("n2 role=leader", .twoLeaders, "at 0.080 s with 1 of the 2 votes that it needs, but n0"),
    ("n1 role=leader term=2 vote=n1", .leaderWithoutVotes, "with 1 of the 2 votes"),
    ("n1 log=3:1,4:2\nn2 log=2:1,4:2", .logsDoNotMatch, "entries of term 2 start at index 3"),
    ("n2 log=9:1,5:2", .logsDoNotMatch, "entries of term 1 start at index 6"),
    ("n0 log=5:1\nn0 log=4:1", .leaderRewroteLog, "n0 removed entry 5"),
    ("n0 log=4:1 commit=4", .committedWithoutMajority, "when only n0 had logged the entry"),
    (
      "n1 log=1:1", .committedWithoutMajority,
      "without a conflict with the leader's log: it removed entries 2 to 3 of term 1"
    ),
    (
      "n1 restarts\nn1 role=follower term=1 log=2:1", .committedWithoutMajority,
      "n1 restarted without entry 3"
    ),
    (
      "n0 log=4:1\nn1 term=2 vote=n0\nn0 role=leader term=2\nn1 log=4:1\nn0 commit=4", .oldTermCommitted,
      "entry 4 of the earlier term 1"
    ),
    ("n2 log=2:1,3:2 commit=3", .appliedDiffers, "match the leader's log: it committed entry 3 of term 2"),
    ("n1 snapshot=3:2 log=", .appliedDiffers, "the committed entry 3 has term 1"),
    ("n0 applied=3 state=a\nn1 applied=3 state=b", .appliedDiffers, "n1 had `state=b`"),
    (
      "n0 applied=3 state=a\nn1 restarts\nn1 role=follower term=1 snapshot=3:1 log= applied=3 state=b",
      .appliedDiffers, "n1 had a different state machine after it restarted"
    ),
    (
      "n2 term=2 vote=n1\nn1 role=leader term=3 vote=n1", .leaderWithoutVotes, "n2 was for the earlier term 2"
    ),
    ("n2 snapshot=3:1\nn2 snapshot=2:1", .snapshotWentBack, "older snapshot of entry 2"),
  ])
  func theFirstSentenceNamesTheBug(script: String, rule: RaftRule, words: String) throws {
    let finding = try require(TraceScript(Self.committed + script).violation)
    expectEqual(finding.name, rule.rawValue, "\(finding.facts)")
    expectContains(finding.facts[0], words, "\(finding.facts)")
  }

  @Test(arguments: ["log=", "last="])
  func anExplanationShowsTheLogs(field: String) {
    let script = Self.committed + "n2 log=1:1\nn1 term=2 vote=n2\nn2 role=leader term=2 vote=n2"
    expectPrefix(

      TraceScript(script.replacing("log=", with: field)).results().consoleText,
      """
      FAILED  leader-lacks-committed: n1 voted for n2, whose log was less up to date than its own (last entry 1:1 against 3:1).
        n2 became the leader of term 2 at 0.100 s without entries 2 to 3 of term 1, which n0 had committed.
        Does a voter compare the candidate's log with its own, the last term first?
        See section 5.4.1 of the Raft paper.
        | index  1   2-3
        | n0     t1  t1   leader of term 1, commit 3
        | n1     t1  t1   follower in term 2, voted for n2
        | n2     t1       leader of term 2

      """)
  }

  @Test(arguments: [
    // Lines from the middle of a handler.
    "100 n0 term=2\n100 n0 role=follower\n100 n0 vote=-\n100 n0 vote=n1", "100 n1 log=1:1\n100 n1 log=3:1",
    // A vote that the node left behind at once still counts.
    "100 n2 term=2 vote=n1\n100 n2 term=3 vote=-\nn1 role=leader term=2 vote=n1",
    // A leader logs a new term before it steps down, and a follower leaves out its vote.
    "n0 role=leader term=2 vote=-\nn0 role=follower", "n1 term=2\nn1 vote=n2",
    // A restarted node may have stored more than it had logged.
    "n2 restarts\nn0 log=4:1 commit=4",
    // Every node has the entry of the earlier term.
    "n0 log=4:1\nn1 term=2 vote=n0 log=4:1\nn2 log=4:1\nn0 role=leader term=2\nn0 commit=4",
    "n1 snapshot=3:1 log=\nn0 log=5:1\nn1 log=5:1\nn0 commit=5 snapshot=5:1",
  ])
  func correctBehaviorBreaksNoRule(script: String) {
    expectEqual(TraceScript(Self.committed + script).violation?.facts, nil)
  }

  @Test(arguments: ["1:0", ""])
  func aLogMayStartWithASentinel(first: String) {
    let start = (0..<3).map { "n\($0) role=follower term=0 log=\(first) commit=1\n" }.joined()
    let script = start + "n0 role=leader term=1 log=\(first),2:1\n"
    expectEqual(TraceScript(script).violation?.facts, nil)
    expectEqual(TraceScript(script + "n0 commit=2").violation?.name, "committed-without-majority")
  }

  @Test func inRealTimeTheOrderOfNodesDoesNotCount() {
    let script =
      TraceScript.election + "n1 role=leader term=2 vote=n1 log=1:2 commit=1\nn2 term=2 vote=n1 log=1:2\n"
    expectNotNil(TraceScript(script).violation)
    expectPrefix(

      TraceScript(script, isOrdered: false).results().conclusion,
      "Valid: all checks passed. Only eddy simulate")
    expectEqual(
      TraceScript(script + "n0 role=leader term=2", isOrdered: false).violation?.name, "two-leaders")
  }

  @Test func servicesThatLogNoVotesAreOnlyUnknown() {
    let results = TraceScript("n0 role=leader term=1\nn1 role=leader term=1").results {
      $0.hasServices = true
    }
    expectEqual(results.validity, .unknown)
    expectContains(results.reason, "two-leaders")
    // The other services do not count for the majority.
    expectEqual(TraceScript(Self.committed, nodes: 7).results { $0.hasServices = true }.validity, .valid)
    expectEqual(
      TraceScript(Self.committed + "n1 log=", nodes: 7).results { $0.hasServices = true }.validity, .invalid)
  }
}
