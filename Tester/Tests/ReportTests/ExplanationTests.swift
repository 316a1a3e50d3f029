import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import TesterSupport
import Testing

@testable import EddyDiagnosis
@testable import EddyReport

/// What the faults and the messages tell of an anomaly.
@Suite(.threaded) struct ExplanationTests {
  /// The value 29, taken by n0 at 20 ms, and missed by n1 at 200 ms.
  ///
  /// - Parameter omitted: How many messages before these are not recorded.
  private func circumstances(
    _ trips: [Trip], nemesis: [Operation] = [], omitted: Int = 0
  ) -> [String] {
    var recording = Recording(
      nodes: ["n0", "n1", "n2"],
      [op("broadcast", "29", 10...20), op("read", result: "[]", 200...210, on: "n1")], trips,
      nemesis: nemesis)
    for index in recording.messages.indices { recording.messages[index].id += omitted }
    let results = Results(
      history: recording.history, network: NetworkStatistics(), workload: SetFullChecker(add: "broadcast")
    ).explained(by: recording)
    expectEqual(results.validity, .invalid)
    return results.anomalies.first?.examples.first?.circumstances ?? []
  }

  private let cutOff: [Operation] = [
    .nemesis(
      "start-partition", 5,
      #"{"kind":"one","isolated":{"n0":["n1","n2"],"n1":["n0"],"n2":["n0"]}}"#),
    .nemesis("stop-partition", 100),
  ]

  private func gossip(_ sent: Int, to destination: String = "n1", _ payload: String = "[29]") -> Trip {
    var trip = lost("n0", destination, "gossip", sent, at: sent + 1, .partition)
    trip.payload = payload
    return trip
  }

  @Test func aPartitionWithoutSidesListsItsBlockedLinks() {
    func scope(_ isolated: [CutLinks.Isolation]) -> String {
      FaultRecord(.partition, links: CutLinks(isolated: isolated)).scope(among: ["a", "b", "c"])
    }
    expectEqual(
      scope([.init(node: "b", unheard: ["a"]), .init(node: "c", unheard: ["a"])]), "a → b, c blocked")
    expectEqual(scope([.init(node: "a", unheard: ["b"]), .init(node: "b", unheard: ["a"])]), "a | b")
  }

  @Test func thePartitionAndTheLostMessagesAreNamed() {
    expectEqual(
      circumstances([gossip(30), gossip(40), gossip(50, to: "n2")], nemesis: cutOff),
      [
        "From 0.005 s to 0.100 s, n0 was cut off from n1 and n2 by a partition (fault 0).",
        "The last steps of value 29:",
        "At 0.030 s, n0 sent `gossip` to n1, but a partition dropped it (message 0).",
        "At 0.040 s, n0 sent `gossip` to n1, but a partition dropped it (message 1).",
        "No message that contained value 29 reached n1.",
      ])
  }

  @Test func whatWasNeverSentIsSaidToBe() {
    expectEqual(
      circumstances([gossip(30, "[30]")], nemesis: []),
      [
        "No message between nodes contained value 29 as a separate number or string."
      ])
  }

  /// Of a run of Maelstrom no message is recorded, and of a long run not every one.
  @Test func whatNoMessageDidIsSaidOnlyIfAllAreRecorded() {
    expectEmpty(circumstances([]))
    expectEmpty(circumstances([gossip(30, "[30]")], omitted: 1))
    expectEqual(
      circumstances([message("n0", "n2", "gossip", 30, 35, payload: "29")], omitted: 1).last,
      "At 0.035 s, n2 got `gossip` from n0 (message 1).")
    expectEqual(
      circumstances([gossip(30)], omitted: 1),
      [
        "The last steps of value 29:",
        "At 0.030 s, n0 sent `gossip` to n1, but a partition dropped it (message 1).",
      ])
  }

  /// Servers have protocols of their own, in which a value may have any form.
  @Test func whatServersDidNotSayIsNotKnown() {
    var segment = message("n0", "n1", "tcp", 30, 35)
    segment.body = #"{"type":"tcp","tcp":"data","bytes":"AAAA"}"#
    expectEmpty(circumstances([segment]))
  }

  @Test func whatArrivedAndWasForgottenIsSaidToHaveArrived() {
    expectEqual(
      circumstances([message("n0", "n1", "gossip", 30, 35, payload: #"{"x":[1,{"29":true}]}"#)]),
      ["The last steps of value 29:", "At 0.035 s, n1 got `gossip` from n0 (message 0)."])
    expectEqual(
      circumstances([message("n0", "n2", "gossip", 30, 35, payload: #"["29"]"#)]),
      [
        "The last steps of value 29:", "At 0.035 s, n2 got `gossip` from n0 (message 0).",
        "No message that contained value 29 reached n1.",
      ])
  }

  /// The protocol has three names in the envelope and three in the body. Elsewhere they are names as any other.
  @Test(arguments: [
    #""id":29"#, #""src":29"#, #""dest":[29]"#, #""job":{"id":29}"#, #""job":{"type":29}"#,
    #""jobs":[{"msg_id":29}]"#,
  ])
  func aValueUnderANameOfTheProtocolIsSeen(field: String) {
    var trip = message("n0", "n1", "gossip", 30, 35)
    trip.body = #"{"type":"gossip",\#(field)}"#
    expectEqual(
      circumstances([trip]),
      ["The last steps of value 29:", "At 0.035 s, n1 got `gossip` from n0 (message 0)."])
  }

  /// Numbers of messages are not what they carry, and clients' messages are no gossip. What was sent before
  /// the value was added means something else, so that nothing is said.
  @Test func whatCannotBeTheValueIsNotTakenForIt() {
    var trip = message("n0", "n1", "gossip", 30, 35)
    trip.body = #"{"type":"gossip","msg_id":29,"in_reply_to":29}"#
    expectEqual(
      circumstances([trip]), ["No message between nodes contained value 29 as a separate number or string."])
    expectEmpty(circumstances([message("n0", "n1", "gossip", 3, 4, payload: "[29]"), gossip(30)]))
    expectEqual(
      circumstances([message("c0", "n0", "broadcast", 11, 12, payload: "29")]),
      ["No message between nodes contained value 29 as a separate number or string."])
  }

  @Test(arguments: [
    (Operation.nemesis("kill", 50, #"["n0"]"#), "n0 was down (killed, fault 0)"),
    (.nemesis("pause", 50, #"["n0","n1"]"#), "n0 and n1 were paused (fault 0)"),
    (
      .nemesis("start-loss", 50, #""12 %""#),
      "messages between nodes were lost at random (loss 12 %, fault 0)"
    ),
  ])
  func otherFaultsAreNamed(start: Operation, effect: String) {
    expectEqual(circumstances([], nemesis: [start]).first, "From 0.050 s to the end, \(effect).")
  }

  /// Two nodes that say nothing to each other return the same id, one of them twice.
  @Test func aPartitionThatTookNoMessageIsNoCause() {
    let clients = [
      message("c0", "n0", "generate", 10, 10), message("n0", "c0", "generate_ok", 20, 20),
      message("c1", "n1", "generate", 30, 30), message("n1", "c1", "generate_ok", 40, 40),
      message("c2", "n1", "generate", 50, 50), message("n1", "c2", "generate_ok", 60, 60),
    ]
    let recording = Recording(
      nodes: ["n0", "n1", "n2"],
      [op("generate", result: "7", 10...20), op("generate", result: "7", 30...40, on: "n1")], clients,
      nemesis: cutOff)
    let results = Results(
      history: recording.history, network: NetworkStatistics(), workload: UniqueIDsChecker()
    ).explained(by: recording)
    expectEqual(
      results.anomalies.first?.examples.first?.circumstances,
      [
        """
        n1 could not have known about operation 2 when it answered operation 4: no message had been \
        sent to it since that operation.
        """
      ])
  }

  /// The value 29 is lost in a run with a partition and a pause. `lost` says whether it is lost without some of them too.
  /// `whenDelivered` says it of the run in which its message arrives.
  private func faultsNamed(
    skipped: Set<Int> = [], whenDelivered: Bool? = nil, more: [Operation] = [],
    lost: @escaping (Set<Int>) -> Bool?
  ) -> [String] {
    let spans = [op("broadcast", "29", 10...20), op("read", result: "[]", 200...210, on: "n1")]
    var recording = Recording(
      nodes: ["n0", "n1", "n2"], spans, [gossip(30)],
      nemesis: cutOff + [.nemesis("pause", 110, #"["n1"]"#), .nemesis("resume", 120, #"["n1"]"#)] + more)
    recording.skippedFaults = skipped
    func results(_ history: History) -> Results {
      Results(history: history, network: NetworkStatistics(), workload: SetFullChecker(add: "broadcast"))
    }
    let valid = results(History([spans[0], op("read", result: "[29]", 200...210, on: "n1")]))
    let invalid = results(recording.history)
    func results(_ isLost: Bool?) -> Results? { isLost.map { $0 ? invalid : valid } }
    let all = Set(recording.history.faults.indices)
    let explained = invalid.explained(
      by: recording,
      reruns: FakeReruns { results($0.deliveries == [0] ? whenDelivered : lost(all.subtracting($0.faults))) })
    return explained.anomalies.first?.examples.first?.circumstances.filter { !$0.contains("value 29") }.map {
      String($0.suffix(24))
    } ?? []
  }

  private let loss = "a partition dropped it (message 0)."

  @Test func aFaultIsNamedIfTheAnomalyGoesWithIt() {
    let (partition, pause) = ("by a partition (fault 0).", ", n1 was paused (fault 1).")
    func named(_ sentences: String...) -> [String] { sentences.map { String($0.suffix(24)) } }
    expectEqual(faultsNamed { _ in nil }, named(partition, loss), "what took the message")
    expectEqual(faultsNamed { !$0.contains(0) }, named(partition, loss))
    expectEqual(faultsNamed { !$0.contains(1) }, named(pause, loss))
    expectEqual(faultsNamed { $0.count < 2 }, named(partition, loss), "each suffices")
    expectEqual(faultsNamed { _ in true }, named("This failure also occurs without faults."))
  }

  @Test func anExampleWithoutAValueNamesTheFaultOfItsOwnTime() {
    let kills: [Operation] = [5, 120].flatMap {
      [Operation.nemesis("kill", $0, #"["n0"]"#), .nemesis("start", $0 + 5, #"["n0"]"#)]
    }
    let recording = Recording(nodes: ["n0"], [op("read", result: "1", 100...200)], [], nemesis: kills)
    let stale = Anomaly("stale", "The read is stale.", operations: [recording.history.count - 1])
    func results(_ result: CheckResult) -> Results {
      Results(history: recording.history, workload: FixedResult(result))
    }
    let (valid, invalid) = (results(CheckResult(.valid)), results(CheckResult(.invalid, anomalies: [stale])))
    let text = invalid.explained(by: recording, reruns: FakeReruns { $0.faults.isEmpty ? valid : invalid })
      .consoleText
    expectContains(text, "(killed, fault 1)")
    expectContains(text, "also with only the later faults")
  }

  /// The leader, for example, which no operation of the anomaly asked.
  @Test func aFaultOfAnotherNodeIsNamedToo() {
    let other: [Operation] = [
      .nemesis("pause", 130, #"["n2"]"#), .nemesis("resume", 140, #"["n2"]"#),
    ]
    let named = faultsNamed(more: other) { !$0.contains(1) && !$0.contains(2) }
    let sentences = [", n2 was paused (fault 2).", ", n1 was paused (fault 1)."]
    expectEqual(Array(named.prefix(2)), sentences.map { String($0.suffix(24)) })
  }

  /// Fault 3 starts during fault 2, which loses the value only in a rerun that ends with it.
  @Test func aFaultThatDoesHarmOnlyAfterTheCutIsNotNamed() {
    let later: [Operation] = [
      .nemesis("pause", 130, #"["n2"]"#), .nemesis("start-split", 140, #""10 %""#),
      .nemesis("stop-split", 150, #""10 %""#), .nemesis("resume", 160, #"["n2"]"#),
      .nemesis("pause", 170, #"["n0"]"#), .nemesis("resume", 180, #"["n0"]"#),
    ]
    let named = faultsNamed(more: later) { !$0.contains(4) || !$0.contains(2) && $0.contains(3) }
    expectSuffix(named.first, "(fault 4).", "\(named)")
  }

  @Test func aLossIsNamedIfTheAnomalyGoesWhenTheMessageArrives() {
    let partition = "by a partition (fault 0)."
    func named(_ sentences: String...) -> [String] { sentences.map { String($0.suffix(24)) } }
    func faults(_ whenDelivered: Bool?) -> [String] {
      faultsNamed(whenDelivered: whenDelivered) { !$0.contains(0) }
    }
    expectEqual(faults(nil), named(partition, loss))
    expectEqual(
      faults(false), named(partition, loss, "The failure disappears in a rerun that delivers message 0."))
    expectEqual(faults(true), named(partition))
  }

  /// The number is that of `--without-faults`, which counts those that were left out.
  @Test(arguments: [([0], 1), ([1], 0), ([0, 1, 3], 2), ([0, 2], 1)] as [(Set<Int>, Int)])
  func aFaultKeepsItsNumberWhenOthersAreLeftOut(skipped: Set<Int>, number: Int) {
    expectSuffix(faultsNamed(skipped: skipped) { !$0.contains(0) }.first, "(fault \(number)).")
  }

  /// Each message has a number of its own, which may be that of a value.
  @Test func aNumberThatIsNoValueIsNotTakenForOne() {
    var trips: [Trip] = []
    var spans: [Span] = []
    for value in 0..<8 {
      let (node, other) = value % 2 == 0 ? ("n0", "n1") : ("n1", "n0")
      let time = 10 + 10 * value
      spans.append(op("broadcast", "\(value)", time...time + 1, on: node))
      var trip =
        value == 3
        ? lost(node, other, "push", time, at: time + 2, .loss)
        : message(node, other, "push", time, time + 2)
      trip.payload = #"{"value":\#(value),"number":\#(value / 2)}"#
      trips.append(trip)
    }
    spans.append(op("read", result: "[0,1,2,4,5,6,7]", 200...210))
    let recording = Recording(nodes: ["n0", "n1"], spans, trips)
    let results = Results(
      history: recording.history, network: NetworkStatistics(), workload: SetFullChecker(add: "broadcast")
    ).explained(by: recording)
    expectEqual(
      results.anomalies.first?.examples.first?.circumstances,
      [
        "The last steps of value 3:", "At 0.040 s, n1 sent `push` to n0, but it was lost (message 3).",
        "No message that contained value 3 reached n0.",
      ])
  }

  private let counter = op("add", "1", 10...20)

  /// Two nodes read 0 and write 1: the second write replaces the first unseen. A node that knows its own write loses
  /// nothing, nor does one that compares.
  @Test(arguments: [
    ("write", [(0, "n0", 0, 20), (1, "n1", 0, 30)], 1), ("write", [(0, "n0", 0, 20), (1, "n0", 22, 30)], 0),
    ("cas", [(0, "n0", 0, 20), (1, "n1", 0, 30)], 0),
  ])
  func aWriteThatReplacesWhatItsNodeHasNotReadIsNamed(
    type: String, writes: [(number: Int, node: String, readAt: Int, writtenAt: Int)], lost: Int
  ) {
    var trips: [Trip] = []
    func call(_ node: String, _ kind: String, _ number: Int, _ start: Int, _ body: String, _ reply: String) {
      var request = message(node, "seq-kv", kind, start, start + 1)
      request.body = #"{"type":"\#(kind)","msg_id":\#(number),"key":"sum"\#(body)}"#
      var answer = message("seq-kv", node, "\(kind)_ok", start + 1, start + 2)
      answer.body = #"{"type":"\#(kind)_ok","in_reply_to":\#(number)\#(reply)}"#
      trips += [request, answer]
    }
    call("n2", "write", 1, 1, #","value":0"#, "")
    for write in writes where write.readAt == 0 {
      call(write.node, "read", 2, 4 + write.number, "", #","value":0"#)
    }
    for write in writes {
      call(write.node, type, 3 + write.number, write.writtenAt, #","from":0,"to":1,"value":1"#, "")
    }
    let recording = Recording(nodes: ["n0", "n1", "n2"], [counter], trips)
    let sentences = LostUpdates(Trace(recording), ServiceCalls(recording)).sentences
    expectEqual(sentences.count, lost)
    if lost > 0 {
      expectEqual(
        sentences[0],
        "n1 wrote 1 to \"sum\" in seq-kv at 0.030 s (message 8), but the last value it had seen was 0. "
          + "The write overwrote 1, written by n0 at 0.020 s (message 6).")
    }
  }

  /// A node may write to a key only so that a later read of another key is new.
  @Test func aKeyThatNobodyReadsLosesNothing() {
    let writes = ["n0", "n1"].enumerated().map { index, node in
      var request = message(node, "seq-kv", "write", 10 + index, 11 + index)
      request.body = #"{"type":"write","msg_id":1,"key":"mark","value":\#(index)}"#
      return request
    }
    let recording = Recording(nodes: ["n0", "n1"], [counter], writes)
    expectEmpty(LostUpdates(Trace(recording), ServiceCalls(recording)).sentences)
  }

  @Test func faultsOfOthersAndOfOtherTimesAreNot() {
    let faults: [Operation] = [
      .nemesis("kill", 50, #"["n2"]"#), .nemesis("start", 60, #"["n2"]"#), .nemesis("pause", 1, #"["n0"]"#),
      .nemesis("resume", 2, #"["n0"]"#), .nemesis("kill", 300, #"["n0"]"#),
    ]
    expectEmpty(circumstances([], nemesis: faults))
  }

  @Test func aValidRunIsLeftAsItIs() {
    let run = Recording.broadcast(faults: [])
    expectEqual(run.results.explained(by: run.recording).json, run.results.json)
  }

  @Test func circumstancesAreInTheFileAndOnTheConsole() {
    let recording = Recording(
      nodes: ["n0", "n1"],
      [op("broadcast", "29", 10...20), op("read", result: "[]", 200...210, on: "n1")],
      [message("c0", "n0", "broadcast", 10, 10, payload: "29")])
    let results = Results(
      history: recording.history, network: NetworkStatistics(), workload: SetFullChecker(add: "broadcast")
    ).explained(by: recording)
    let example = results.json["workload"]?["anomalies"]?[0]?["examples"]?[0]
    expectEqual(
      example?["circumstances"],
      [
        "No message between nodes contained value 29 as a separate number or string."
      ])
    expectContains(
      results.consoleText,
      "No read ever returned it.\n  No message between nodes contained value 29 as a separate number")
  }
}
