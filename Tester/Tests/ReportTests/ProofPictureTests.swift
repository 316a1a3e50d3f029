import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyReport
import EddyRun
import EddyTiming
import Foundation
import TesterSupport
import Testing

/// The picture of an anomaly has the cited operations with all their messages, and counts the rest.
@Suite(.threaded) struct ProofPictureTests {
  /// A message with these members beside its type.
  private func call(
    _ source: String, _ destination: String, _ type: String, _ sent: Int, _ received: Int?, _ members: String
  ) -> Trip {
    Trip(
      source: source, destination: destination, type: type, sent: sent, received: received.map { [$0] } ?? [],
      dropped: received == nil ? [(sent, .loss)] : [], body: #"{"type":"\#(type)",\#(members)}"#)
  }

  /// A read from 100 to 900 ms, with these messages between its request and its reply, and gossip all the time.
  private func recording(_ own: [Trip], _ spans: [Span] = []) -> Recording {
    let gossip = (0..<100).map { message("n2", "n0", "gossip", 10 * $0 + 1, 10 * $0 + 2) }
    let all =
      [call("c0", "n0", "read", 100, 100, #""msg_id":1,"key":4"#)] + own
      + [call("n0", "c0", "read_ok", 900, 900, #""in_reply_to":1"#)] + gossip
    return Recording(
      nodes: ["n0", "n1", "n2"], [op("read", 100...900)] + spans, all.sorted { $0.sent < $1.sent })
  }

  /// The types of the messages that belong to the read, without its request and its reply.
  private func ownTypes(_ recording: Recording, named: [Int] = []) throws -> [String] {
    var filter = DiagramFilter(around: [0], messages: named, limit: 1)
    filter.isNarrow = true
    let types = try parse(xml: LamportDiagram(recording, filter: filter).svg).messageNames.map {
      String($0.prefix { $0 != " " })
    }
    expectContains(types, "read")
    expectContains(types, "read_ok")
    return types.filter { !$0.hasPrefix("read") }
  }

  @Test func noLimitCutsTheCallsOfAnOperation() throws {
    let calls = (0..<40).flatMap { number in
      let time = 100 + 20 * number
      return [
        call("n0", "lin-kv", "cas", time, time + 10, #""msg_id":\#(number)"#),
        call("lin-kv", "n0", "error", time + 10, time + 20, #""in_reply_to":\#(number)"#),
      ]
    }
    let recording = recording(calls)
    try expectEqual(ownTypes(recording), calls.map(\.type))
    let around = try parse(xml: LamportDiagram(recording, filter: DiagramFilter(around: [0], limit: 5)).svg)
    expectEqual(around.messages.count, 82)
    expectAny(around.texts) { $0.hasPrefix("82 of 182 messages and 1 operation shown") }
  }

  @Test func aLostCallIsFollowedThroughItsRepetitions() throws {
    let trips = [
      call("n0", "n1", "ask", 100, nil, #""msg_id":1,"key":4"#),
      call("n0", "n1", "ask", 200, nil, #""msg_id":2,"key":4"#),
      call("n0", "n1", "ask", 250, 260, #""msg_id":3,"key":5"#),
    ]
    try expectEqual(ownTypes(recording(trips)), ["ask", "ask"])
  }

  @Test func whatTheAnswerWaitedForIsShownThoughATimerBeganIt() throws {
    let trips = [
      call("n0", "n1", "tick", 300, 310, #""msg_id":1"#), call("n0", "n1", "flush", 880, 890, #""msg_id":2"#),
      call("n1", "n0", "flush_ok", 890, 900, #""in_reply_to":2"#),
    ]
    try expectEqual(ownTypes(recording(trips)), ["flush", "flush_ok"])
  }

  @Test func ofTwoRequestsAtOneInstantEachHasItsOwnForward() throws {
    let trips = [
      call("c1", "n0", "write", 100, 100, #""msg_id":1,"key":7,"value":8"#),
      call("n0", "n1", "mine", 100, 110, #""key":4"#),
      call("n0", "n1", "theirs", 100, 110, #""key":7,"to":8"#),
    ]
    try expectEqual(ownTypes(recording(trips, [op("write", "8", 100...950)])), ["mine"])
  }

  @Test func aMessageThatAnAccountNamesComesWithItsReplyAndTheCallBeforeIt() throws {
    let trips = [
      call("n1", "lin-kv", "get", 10, 20, #""msg_id":1"#),
      call("lin-kv", "n1", "get_ok", 20, 30, #""in_reply_to":1"#),
      call("n1", "lin-kv", "put", 30, 40, #""msg_id":2"#),
      call("lin-kv", "n1", "put_ok", 40, 50, #""in_reply_to":2"#),
    ]
    let recording = recording(trips)
    let put = try require(recording.messages.first { $0.type == "put" }).id
    try expectEqual(ownTypes(recording, named: [put]), trips.map(\.type))
  }
}
