import EddyNetwork
import EddyTraffic
import TesterSupport
import Testing

@Suite(.threaded) struct CallIndexTests {
  /// Each line has a sender, a receiver and the fields of a body.
  private func index(_ lines: String...) throws -> CallIndex {
    var records: [MessageRecord] = []
    for (id, line) in lines.enumerated() {
      let parts: [Substring] = line.split(separator: " ", maxSplits: 2)
      let record: String = """
        {"id":\(id),"sent":\(id),"received":[\(id)],\
        "message":{"src":"\(parts[0])","dest":"\(parts[1])","body":{"type":"x",\(parts[2])}}}
        """
      records.append(try MessageRecord(parsing: Array(record.utf8)))
    }
    return CallIndex(records)
  }

  @Test func repliesAnswerTheLatestRequestOnTheirLink() throws {
    let calls: CallIndex = try index(
      #"a b "msg_id":1"#, #"a b "msg_id":1"#, #"a c "msg_id":1"#, #"b a "in_reply_to":1"#,
      #"b a "in_reply_to":1"#, #"a b "in_reply_to":1"#)
    expectEqual((0..<3).map(calls.replies), [[], [3, 4], []])
    expectEqual((3..<6).map(calls.request), [1, 1, nil])
    expectEqual((0..<6).filter(calls.isRequest), [0, 1, 2])
  }

  @Test func aReplyCanBeAnsweredButHidesNoOpenRequest() throws {
    let calls: CallIndex = try index(
      #"a b "msg_id":1"#, #"b a "msg_id":1"#, #"a b "msg_id":1,"in_reply_to":1"#,
      #"b a "msg_id":2,"in_reply_to":1"#, #"a b "in_reply_to":2"#)
    expectEqual((2..<5).map(calls.request), [1, 0, 3])
  }

  @Test func aTCPCallHasItsBytesWithoutRetransmissions() throws {
    let (out, back) = (#"a b "from":"a:1","to":"b:2","tcp":"#, #"b a "from":"b:2","to":"a:1","tcp":"#)
    let request: String = out + #""data","number":1,"text":"GET /a HTTP/1.1\n\n""#
    let calls: [TCPCall] = try index(
      out + #""connect""#, back + #""accept""#, request, request,
      back + #""data","number":1,"text":"HTTP/1.1 200 OK\n\n""#, back + #""data","number":2,"bytes":"AAE=""#
    ).tcpCalls()
    try requireEqual(calls.map(\.messages), [[2, 4, 5]])
    expectEqual(calls[0].requestBytes, Array("GET /a HTTP/1.1\n\n".utf8))
    expectEqual(calls[0].body, [0, 1])
  }
}
