import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts
import EddyWire
import TesterSupport
import Testing

@testable import EddyRaftLab
@testable import EddyReport

func state(_ role: RaftState.Role, _ term: Int, log: [(Int, Int)]? = nil, commit: Int? = nil)
  -> RaftState
{
  var state = RaftState()
  (state.role, state.term, state.commit) = (role, term, commit)
  state.log = log.map { LogOutline(ends: $0.map { LogPosition(index: $0.0, term: $0.1) }) }
  return state
}

func change(_ time: Int, _ node: Int, _ state: RaftState) -> RaftTrace.Change {
  RaftTrace.Change(time: time.ms, node: node, kind: .state(state))
}

@Suite(.threaded) struct RaftReportTests {
  private let moment = Anomaly.Moment(time: 710.ms, node: 1, change: 6)

  /// n1 becomes the leader at 710 ms without the entries that n0 has committed, and appends an entry at once.
  var recording: Recording {
    var recording = Recording(
      nodes: ["n0", "n1", "<n2>"],
      [
        message("n0", "n1", "beat", 100, 105), message("n1", "n0", "beat_ok", 105, 110),
        lost("n0", "n1", "beat", 200, at: 200, .partition),
        lost("n0", "n1", "beat", 300, at: 300, .partition),
        message("n1", "n0", "vote", 700, 705), message("n0", "n1", "vote_ok", 705, 710),
        message("n0", "n1", "forward", 800, 805),
      ])
    let (short, long) = ([(60, 1)], [(60, 1), (88, 2)])
    recording.raft = RaftTrace(nodes: recording.nodes)
    recording.raft.isOrdered = true
    recording.raft.changes = [
      change(0, 0, state(.leader, 2, log: long, commit: 88)), change(0, 1, state(.follower, 2, log: short)),
      change(0, 2, state(.follower, 2)), RaftTrace.Change(time: 50.ms, node: 2, kind: .stopped),
      change(700, 1, state(.candidate, 3, log: short)),
      change(705, 0, state(.follower, 3, log: long, commit: 88)),
      change(710, 1, state(.leader, 3, log: short)),
      change(710, 1, state(.leader, 3, log: short + [(61, 3)])),
    ]
    return recording
  }

  private func diagram() throws -> Element {
    try parse(
      xml: LamportDiagram(recording, filter: DiagramFilter(proof: [], messages: [], moment: moment)).svg)
  }

  func page(_ recording: Recording) -> String {
    Report(recording, results: nil, options: [:], command: "eddy").files[0].text
  }

  @Test func theDiagramShowsTheMessagesAndRolesThatLeadToTheMoment() throws {
    let svg = try diagram()
    expectEqual(svg.messages.count, 2)
    expectEach(svg.messageNames) { $0.contains("vote") }
    let labels = svg.elements("text", style: "role").map(\.text)
    #expect(Set(labels).isSuperset(of: ["leader, term 2", "candidate, term 3", "leader, term 3"]))
    expectEqual(svg.elements("rect", style: "role-leader").compactMap(\.title).count, 2)
  }

  @Test func theLogsAreThoseOfTheChangeThatBrokeTheRule() throws {
    let rows = try diagram().elements("g", style: "member").map { $0.texts.joined(separator: " ") }
    expectEqual(
      rows, ["n0 follower, term 3 1 … 1 2 … 2 commit 88", "n1 leader, term 3 1 … 1", "<n2> down, term 2"])
  }

  @Test func aVoteKeepsItsLabelIfTheNodeCrashesAtOnce() throws {
    var (recording, voter) = (recording, state(.follower, 3))
    voter.vote = .node(1)
    recording.raft.changes[5...5] = [
      change(705, 0, voter), RaftTrace.Change(time: 705.ms, node: 0, kind: .stopped),
    ]
    let labels = try parse(xml: LamportDiagram(recording).svg).elements("text", style: "where").map(\.text)
    expectContains(labels, "voted for n1")
    expectContains(labels, "down, term 3")
  }

  @Test func heartbeatsAreIdleExceptForTheFirstLoss() {
    expectEqual(RaftTraffic(Trace(recording)).idleHeartbeats, [true, true, false, true, false, false, false])
  }

  @Test func aHeartbeatWhoseReplyChangesAStateIsNotIdle() {
    var recording = recording
    recording.raft.changes.insert(change(110, 0, state(.leader, 2, commit: 89)), at: 4)
    expectEqual(RaftTraffic(Trace(recording)).idleHeartbeats.prefix(2), [false, false])
  }

  @Test func longLogsKeepTheirFirstConflictAndTheirEnds() {
    let long: [(Int, Int)] = (1...500).map { ($0 * 10, $0) }
    let columns = LogColumns.of([
      state(.leader, 500, log: long, commit: 777), state(.follower, 1, log: [(Int.max, 1)]),
    ])
    expectAtMost(columns.count, LogColumns.limit)
    expectEqual(columns[0].lowerBound, 1)
    expectEach(zip(columns, columns.dropFirst())) { $0.upperBound + 1 == $1.lowerBound }
    for index in [10, 11, 777, 5000, Int.max] { expectContains(columns, index...index) }
  }

  @Test func crashesWithoutStatesLeaveThePageAsItIs() {
    var (crashed, plain) = (recording, recording)
    crashed.raft.changes.removeAll { $0.state != nil }
    plain.raft = RaftTrace()
    expectEqual(page(crashed), page(plain))
  }

  @Test func storedResultsLeadToTheMoment() throws {
    let example: JSONValue = ["moment": ["time": 710_000_000, "node": 1, "change": 6]]
    let raft: JSONValue = ["anomalies": [["name": "two-leaders", "examples": [example]]]]
    let summary = RunSummary(["workload": ["anomalies": [["name": "stale-read"]]], "raft": raft])
    expectEqual(summary.anomalies.map(\.moment), [moment, nil])
    let failure = try require(recording.failurePoint(operations: [], moment: moment))
    expectEqual(failure.time, moment.time)
    expectEqual(failure.node, 1)
    expectEqual(
      recording.mergedLog(failure: failure).map(\.text), ["the anomaly shows in the Raft state of n1"])
    expectNil(recording.failurePoint(operations: [], moment: Anomaly.Moment(time: .zero, node: 3)))
  }
}
