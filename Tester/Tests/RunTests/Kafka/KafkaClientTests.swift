import EddyHistory
import EddyNode
import EddyRun
import EddyTiming
import TesterSupport
import Testing

/// The client's side of the protocol, message by message.
@Suite(.threaded) struct KafkaClientTests {
  private struct Talk {
    var client: any Client

    /// What an invocation makes the client send; nil if it completes at once.
    mutating func invoke(_ function: String, _ value: String? = nil, isFinal: Bool = false) -> String {
      Self.describe(client.invoke(Invocation(function, value?.json, isFinal: isFinal)))
    }

    /// What a reply makes the client do.
    mutating func receive(_ body: String) throws -> String {
      Self.describe(client.receive(try Message(parsing: #"{"src":"n0","dest":"c0","body":\#(body)}"#)))
    }

    private static func describe(_ step: ClientStep) -> String {
      switch step {
      case .send(let request):
        var writer = JSONWriter()
        writer.object { request.fields(&$0) }
        return "\(request.type) \(String(decoding: writer.bytes, as: UTF8.self))"
      case .complete(.ok(let value)): return "ok \(value.map(\.description) ?? "")"
      case .complete(.fail(let error)): return "fail \(error.name)"
      case .complete(.info(let error)): return "info \(error.name)"
      }
    }
  }

  private func talk(_ start: KafkaStart = .beginning) -> Talk {
    var options = TestOptions(workload: "kafka", nodes: ["n0"])
    options.kafkaStart = start
    let workload = KafkaWorkload(options)
    var other = Talk(client: workload.makeClient(process: 1, node: "n0"))
    _ = other.invoke("commit-offsets", #"{"1":9,"2":9}"#)
    return Talk(client: workload.makeClient(process: 0, node: "n0"))
  }

  /// Keys 1 and 2 are committed up to 9.
  @Test(arguments: [
    (#"{"1":9,"3":0}"#, true), (#"{"1":10}"#, true), (#"{"2":20}"#, true), (#"{"3":1000}"#, true),
    (#"{"1":11}"#, false), (#"{"2":21}"#, false), (#"{"3":1001}"#, false),
  ])
  func aListedOffsetMustNotSkipAnUncommittedRecord(offsets: String, isLegal: Bool) throws {
    var talk = talk()
    for (key, offset) in [(1, 9), (1, 10), (2, 20), (3, 1000)] {
      _ = talk.invoke("send", #"[["send","\#(key)",\#(offset)]]"#)
      _ = try talk.receive(#"{"type":"send_ok","offset":\#(offset)}"#)
    }
    _ = talk.invoke("assign", #"["1","3"]"#)
    let outcome = try talk.receive(#"{"type":"list_committed_offsets_ok","offsets":\#(offsets)}"#)
    expectEqual(outcome, (isLegal ? #"ok ["1","3"]"# : "fail uncommitted-offset"))
  }

  @Test func aSendIsCompletedByItsOffset() throws {
    var talk = talk()
    expectEqual(talk.invoke("send", #"[["send","7",3]]"#), #"send {"key":"7","msg":3}"#)
    try expectEqual(
      talk.receive(#"{"type":"send_ok","offset":12,"in_reply_to":1}"#), #"ok [["send","7",[12,3]]]"#)
  }

  /// Maelstrom's client asks as well, and does not use the answer.
  @Test(arguments: [(KafkaStart.beginning, 0), (.committed, 5)])
  func anAssignAsksForTheCommittedOffsets(start: KafkaStart, offset: Int) throws {
    var talk = talk(start)
    expectEqual(talk.invoke("assign", #"["3","1"]"#), #"list_committed_offsets {"keys":["3","1"]}"#)
    try expectEqual(
      talk.receive(#"{"type":"list_committed_offsets_ok","offsets":{"1":5}}"#), #"ok ["3","1"]"#)
    expectEqual(talk.invoke("poll", #"[["poll"]]"#), #"poll {"offsets":{"1":\#(offset),"3":0}}"#)
  }

  /// The last offset that an integer holds: there is none to poll from next.
  @Test func aRecordThatNoneCanFollowIsIndefinite() throws {
    var talk = talk()
    expectEqual(talk.invoke("poll", #"[["poll"]]"#), #"poll {"offsets":{}}"#)
    let last = "9223372036854775807"
    try expectEqual(talk.receive(#"{"type":"poll_ok","msgs":{"1":[[\#(last),1]]}}"#), "info malformed-reply")
  }

  @Test func aPollIsFollowedByACommitAndMovesOn() throws {
    var talk = talk()
    _ = talk.invoke("assign", #"["1"]"#)
    _ = try talk.receive(#"{"type":"list_committed_offsets_ok","offsets":{}}"#)
    expectEqual(talk.invoke("poll", #"[["poll"]]"#), #"poll {"offsets":{"1":0}}"#)
    let commit = try talk.receive(#"{"type":"poll_ok","msgs":{"1":[[0,9],[4,8]]}}"#)
    expectEqual(commit, #"commit_offsets {"offsets":{"1":4}}"#)
    try expectEqual(talk.receive(#"{"type":"commit_offsets_ok"}"#), #"ok [["poll",{"1":[[0,9],[4,8]]}]]"#)
    expectEqual(talk.invoke("poll", #"[["poll"]]"#), #"poll {"offsets":{"1":5}}"#)
  }

  /// The client does not see the error with which the operation fails.
  @Test func aPollWhoseCommitFailedIsRepeated() throws {
    var talk = talk()
    _ = talk.invoke("assign", #"["1"]"#)
    _ = try talk.receive(#"{"type":"list_committed_offsets_ok","offsets":{}}"#)
    _ = talk.invoke("poll", #"[["poll"]]"#)
    try expectPrefix(talk.receive(#"{"type":"poll_ok","msgs":{"1":[[0,9]]}}"#), "commit_offsets")
    expectEqual(talk.invoke("poll", #"[["poll"]]"#), #"poll {"offsets":{"1":0}}"#)
  }

  @Test func anEmptyPollCommitsNothing() throws {
    var talk = talk()
    expectEqual(talk.invoke("poll", #"[["poll"]]"#), #"poll {"offsets":{}}"#)
    try expectEqual(talk.receive(#"{"type":"poll_ok","msgs":{}}"#), #"ok [["poll",{}]]"#)
    expectEqual(talk.invoke("poll", #"[["poll"]]"#), #"poll {"offsets":{}}"#)
    try expectEqual(talk.receive(#"{"type":"poll_ok","msgs":{"1":[]}}"#), #"ok [["poll",{"1":[]}]]"#)
    // As Go writes a slice that was never assigned.
    expectEqual(talk.invoke("poll", #"[["poll"]]"#), #"poll {"offsets":{"1":0}}"#)
    try expectEqual(talk.receive(#"{"type":"poll_ok","msgs":{"1":null}}"#), #"ok [["poll",{"1":null}]]"#)
  }

  @Test func keysThatStayAssignedKeepTheirPlace() throws {
    var talk = talk(.committed)
    _ = talk.invoke("assign", #"["1"]"#)
    _ = try talk.receive(#"{"type":"list_committed_offsets_ok","offsets":{"1":7}}"#)
    _ = talk.invoke("assign", #"["1","2"]"#)
    _ = try talk.receive(#"{"type":"list_committed_offsets_ok","offsets":{"1":9,"2":9}}"#)
    expectEqual(talk.invoke("poll", #"[["poll"]]"#), #"poll {"offsets":{"1":7,"2":9}}"#)
  }

  @Test func afterRecoveryAnAssignStartsAtTheBeginning() {
    var talk = talk()
    expectEqual(talk.invoke("assign", #"["1","2"]"#, isFinal: true), #"ok ["1","2"]"#)
    expectEqual(talk.invoke("poll", #"[["poll"]]"#, isFinal: true), #"poll {"offsets":{"1":0,"2":0}}"#)
  }

  @Test func aCrashEndsTheProcess() {
    var talk = talk()
    expectEqual(talk.invoke("crash"), "info crash")
  }

  @Test func onlyAnAssignCanBeTakenAsFailed() {
    let talk = talk()
    expectTrue(talk.client.isIdempotent(Invocation("assign")))
    expectTrue(!talk.client.isIdempotent(Invocation("poll")))
    expectTrue(!talk.client.isIdempotent(Invocation("send")))
  }

  @Test(arguments: [
    ("send", #"[["send","1",1]]"#, #"{"type":"send_ok"}"#),
    ("send", #"[["send","1",1]]"#, #"{"type":"send_ok","offset":"1"}"#),
    ("send", #"[["send","1",1]]"#, #"{"type":"send_ok","offset":1,"key":"1"}"#),
    ("send", #"[["send","1",1]]"#, #"{"type":"send_ok","offset":1.0}"#),
    ("send", #"[["send","1",1]]"#, #"{"type":"send_ok","offset":1e0}"#),
    ("poll", #"[["poll"]]"#, #"{"type":"poll_ok","msgs":{"1":[[0.0,2]]}}"#),
    ("assign", #"["1"]"#, #"{"type":"list_committed_offsets_ok","offsets":{"1":0.0}}"#),
    ("poll", #"[["poll"]]"#, #"{"type":"poll_ok"}"#),
    ("poll", #"[["poll"]]"#, #"{"type":"poll_ok","msgs":[]}"#),
    ("poll", #"[["poll"]]"#, #"{"type":"poll_ok","msgs":{"1":[[1]]}}"#),
    ("poll", #"[["poll"]]"#, #"{"type":"poll_ok","msgs":{"1":[[1,2,3]]}}"#),
    ("poll", #"[["poll"]]"#, #"{"type":"poll_ok","msgs":{"1":[[null,2]]}}"#),
    ("poll", #"[["poll"]]"#, #"{"type":"poll_ok","msgs":{"1":[5]}}"#),
    ("assign", #"["1"]"#, #"{"type":"list_committed_offsets_ok","offsets":{"1":null}}"#),
    ("assign", #"["1"]"#, #"{"type":"list_committed_offsets_ok"}"#),
  ])
  func aReplyThatBreaksTheSchemaIsIndefinite(function: String, value: String, reply: String) throws {
    var talk = talk()
    _ = talk.invoke(function, value)
    try expectEqual(talk.receive(reply), "info malformed-reply")
  }
}

@Suite(.threaded) struct KafkaMicroOperationTests {
  @Test(arguments: [
    (#"[["poll"]]"#, 1), (#"[["poll"],["send","1",2]]"#, 2), (#"[["send"],["send","1"]]"#, 2), (#"[[]]"#, 1),
    (#"[["poll",{"1":[[],[5]]}],["poll"]]"#, 2), ("[]", 0),
  ])
  func shortOnesAreRead(_ text: String, count: Int) {
    expectEqual(KafkaMicroOperation.list(text.json).count, count)
  }
}
