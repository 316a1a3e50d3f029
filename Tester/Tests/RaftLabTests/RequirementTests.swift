import EddyCheckers
import EddyHistory
import EddyTiming
import TesterSupport
import Testing

@testable import EddyRaftLab

/// The words of `--raft`, with an election timeout of 300 ms.
@Suite(.threaded) struct RequirementTests {
  private static let followers = (0..<3).map { "0 n\($0) role=follower term=0 vote=-\n" }.joined()
  private static let isolation = History([
    .nemesis("start-partition", 100, #"{"kind":"one","isolated":{"n0":["n1","n2"],"n1":["n0"],"n2":["n0"]}}"#)
  ])

  private func names(_ results: Results) -> [String] { results.anomalies.map(\.name) }

  @Test func aConnectedMajorityNeedsALeaderWithinTenTimeouts() {
    expectEqual(names(TraceScript(Self.followers, end: 3001).results(.elections)), ["no-leader"])
    expectEqual(names(TraceScript(Self.followers, end: 3000).results(.elections)), [])
    let stale = TraceScript(TraceScript.election, end: 4000)
    expectEqual(stale.results(.elections).validity, .valid)
    expectPrefix(

      stale.results(.elections, history: Self.isolation).consoleText,
      "FAILED  no-leader: n1 and n2 had no common leader from 0.100 s")
  }

  @Test(arguments: [
    ("start-loss", #""20 %""#), ("kill", #"["n0","n1"]"#),
    ("start-partition", #"{"kind":"one","isolated":{"n0":["n1"]}}"#),
  ])
  func noLeaderIsRequiredWhileRaftCannotGuaranteeOne(function: String, value: String) {
    expectEqual(
      names(
        TraceScript(Self.followers, end: 9000).results(
          .elections, history: History([.nemesis(function, 0, value)]))), [])
  }

  @Test func aMinorityCannotGetVotes() {
    let script = TraceScript(Self.followers + "1000 n1 term=1 vote=n0\nn0 role=leader term=1")
    expectEqual(names(script.results(.elections, history: Self.isolation)), ["leader-in-minority"])
  }

  @Test func aFollowerMustCatchUp() {
    let script = TraceScript.election + "n0 log=3:1\nn1 log=3:1\n"
    expectEqual(names(TraceScript(script + "3100 n2 log=3:1").results(.replication)), ["follower-behind"])
    expectEqual(TraceScript(script + "3000 n2 log=3:1", end: 9000).results(.replication).validity, .valid)
  }

  @Test(arguments: ["3:1", "0:0"])
  func aLostSnapshotExplainsWhyAFollowerIsBehind(snapshot: String) {
    let script = """
      n0 log=3:1
      n1 log=3:1
      n0 commit=3
      n2 role=follower term=1 vote=- log= commit=0 snapshot=\(snapshot)
      n2 restarts
      n2 role=follower term=1 vote=- log= commit=0 snapshot=0:0
      """
    let results = TraceScript(TraceScript.election + script, end: 9000).results(.replication)
    expectEqual(names(results), ["follower-behind"])
    expectEqual(results.consoleText.contains("n2 lost one in a restart"), snapshot == "3:1")
  }

  @Test func aSlowFollowerDoesNotHideAMissingLeader() {
    let script = TraceScript(TraceScript.election + "n0 log=3:1\n4000 n0 role=follower", end: 9000)
    expectEqual(names(script.results(.replication)), ["no-leader", "follower-behind"])
  }

  @Test func unansweredRequestsComeBeforeASlowFollower() {
    let script = TraceScript(TraceScript.election + "n0 log=3:1\nn1 log=3:1\n3100 n2 log=3:1")
    let history = History(op("read", "[0,null]", 1000...1900, .fail, error: "net-timeout"))
    expectEqual(
      names(script.results(.replication, .answers, history: history)),
      [
        "requests-unanswered", "follower-behind",
      ])
  }

  @Test func aMalformedReplyComesFirst() {
    let history = History(op("read", "[0,null]", 1000...1010, .info, error: "malformed-reply"))
    let results = TraceScript(TraceScript.election, end: 2000).results(.answers, history: history)
    expectPrefix(results.anomalies.first?.explanation, "n0 sent a malformed reply to a `read`")
  }

  @Test func timeoutsMustVary() {
    func findings(_ timeouts: [Int], lastDelay: Int = 0) -> [String] {
      var script = ""
      for term in 1...6 {
        for (node, timeout) in timeouts.enumerated() {
          let time: Int = term * timeout + (term == 6 ? lastDelay : 0)
          script += "\(time) n\(node) role=candidate term=\(term) vote=n\(node)\n"
        }
      }
      return names(TraceScript(script).results(.elections))
    }
    expectEqual(findings([310, 320, 330]), ["constant-timeout"])
    expectEmpty(findings([310, 320, 330], lastDelay: 20))
    expectEmpty(findings([310, 310, 330]))
  }

  @Test func missingFieldsAndSituationsMakeTheVerdictUnknown() {
    expectContains(TraceScript("").results(.elections).reason, "logged no state line")
    expectContains(TraceScript(Self.followers).results(.replication).reason, "logged no log=")
    for requirement in RaftSituations.all.map(\.situation) + [
      .snapshots, .answers, .smallDirectory, .logFreeReads,
    ] {
      expectEqual(TraceScript(TraceScript.election).results(requirement).validity, .unknown, "\(requirement)")
    }
  }

  @Test(arguments: [
    (RaftRequirement.leaderChange, "n2 term=2 vote=n1\nn1 role=leader term=2 vote=n1"),
    (.rivalCandidates, "n1 role=candidate\nn2 role=candidate"), (.truncation, "n1 log=2:1\nn1 log=1:1"),
    (.recovery, "n1 restarts\nn1 role=follower term=1"),
    (.installation, "n1 log=2:1\nn0 log=2:1\nn0 snapshot=2:1\nn2 snapshot=2:1"),
  ])
  func aSituationIsRecognized(situation: RaftRequirement, script: String) {
    expectEqual(TraceScript(TraceScript.election + script).results(situation).validity, .valid)
  }

  @Test func limitsAreEnforced() {
    let script = TraceScript(TraceScript.election, end: 2000)
    let reads = History((0..<50).map { op("read", "[0,null]", 1000 + $0...1010 + $0) })
    expectEqual(
      script.results(.quiet, .efficient, .logFreeReads, .answers, history: reads) {
        $0.usage.busiestLink = 40
      }.validity, .valid)
    expectEqual(names(script.results(.quiet) { $0.usage.busiestLink = 41 }), ["too-many-messages"])
    expectEqual(
      names(script.results(.efficient, history: reads) { $0.usage.messages = 500 }), ["too-many-messages"])
    expectEqual(
      names(script.results(.efficient, history: reads) { $0.usage.bytes = 500_000 }), ["too-many-bytes"])
    expectEqual(
      names(script.results(.efficient, history: History(op("read", "[0,null]", 1000...1200)))), ["too-slow"])
    expectEqual(
      names(
        script.results(
          .answers, history: History(op("read", "[0,null]", 1000...1900, .fail, error: "net-timeout")))),
      [
        "requests-unanswered"
      ])
    expectEqual(
      names(script.results(.smallDirectory) { $0.usage.directorySize = 40_000 }), ["directory-too-large"])
    expectEqual(
      names(TraceScript(TraceScript.election + "n0 log=50:1").results(.logFreeReads, history: reads)),
      [
        "reads-in-log"
      ])
    expectEqual(
      names(TraceScript(TraceScript.election + "1500 n1 role=candidate term=2 vote=n1").results(.quiet)),
      [
        "needless-election"
      ])
  }

  @Test func anAcknowledgedWriteNeedsACommit() {
    let script = TraceScript(TraceScript.election + "n1 log=1:1\n200 n0 log=1:1 commit=1", end: 1000)
    expectEqual(
      names(
        script.results(history: History(op("write", "[0,1]", 100...200), op("write", "[0,1]", 300...400)))),
      [])
    expectEqual(
      names(script.results(history: History(op("write", "[0,1]", 300...350)))),
      [
        "acknowledged-without-commit"
      ])
  }

  @Test func fsyncsMayDelayTheLineOfACommit() {
    let history = History(op("write", "[0,1]", 100...200), op("write", "[0,2]", 300...350))
    func findings(after line: String, fsyncs: ClosedRange<Int>...) -> [String] {
      let script = TraceScript(
        TraceScript.election + "n1 log=2:1\n200 n0 log=2:1 commit=1\n" + line, end: 1000)
      var disks = DiskRecord()
      for fsync in fsyncs {
        let start = Instant.zero + Duration.milliseconds(fsync.lowerBound)
        let end = Instant.zero + Duration.milliseconds(fsync.upperBound)
        disks.append(DiskEvent(node: 0, time: end, .sync(file: "log", start: start, outcome: .done)))
      }
      return names(script.results(history: history, disks: disks))
    }
    let late = ["acknowledged-without-commit"]
    expectEqual(findings(after: "390 n0 commit=2"), late)
    expectEqual(findings(after: "390 n0 snapshot=2:1 log=- commit=2"), [])
    expectEqual(findings(after: "500 n0 snapshot=2:1 log=- commit=2"), late)
    expectEqual(findings(after: "600 n0 commit=2", fsyncs: 340...450, 455...595), [])
    expectEqual(findings(after: "600 n0 commit=2", fsyncs: 0...340, 400...600), late)
  }

  @Test func onlyTheFirstWriteMayBeAtIndexZero() {
    let script = TraceScript(TraceScript.election, end: 1000)
    let writes = [op("write", "[0,1]", 100...200), op("write", "[0,2]", 300...400)]
    expectEqual(names(script.results(history: History([writes[0]]))), [])
    expectEqual(names(script.results(history: History(writes))), ["acknowledged-without-commit"])
  }

  @Test func aFailedCASMustAgreeWithTheWrites() throws {
    let write = op("write", "[0,1]", 0...10)
    let refused = op("cas", "[0,[1,2]]", 20...30, .fail, error: "precondition-failed")
    #expect(throws: RaftFinding.self) { try FailedCASRule.check(History(write, refused)) }
    #expect(throws: RaftFinding.self) {
      try FailedCASRule.check(
        History(write, op("cas", "[0,[3,2]]", 20...30, .fail, error: "key-does-not-exist")))
    }
    try FailedCASRule.check(History(op("write", "[0,1]", 0...25), refused))
    for other in [
      op("write", "[0,3]", 25...40), op("write", "[0,3]", 2...5), op("write", "[0,3]", 0...1, .info),
    ] {
      try FailedCASRule.check(History(other, write, refused))
    }
  }
}
