import EddyHistory
import EddyNetwork
import EddyNode
import EddyReport
import EddyRun
import EddySimulatedRuns
import EddyStore
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

/// Pictures and exports say what the history says: boxes, names, times, colours and faults.
@Suite(.threaded) struct DiagramAgreementTests {
  /// By operation: the types of the messages that begin or end in its box.
  private func boxes(_ recording: Recording) throws -> [[String]] {
    let svg = try parse(xml: LamportDiagram(recording).svg)
    return svg.elements("g", style: "op").filter { $0.title != nil }.map { operation in
      let box = ["x", "y", "width", "height"].compactMap {
        operation.children.last?.attributes[$0].flatMap(Double.init)
      }
      return svg.elements("g", style: "m").filter { message in
        let outline = message.elements("path", style: "hit").first?.attributes["d"] ?? ""
        let ends = outline.split { "ML ".contains($0) }.compactMap { Double($0) }
        return stride(from: 0, to: ends.count, by: 2).contains {
          (box[0]...box[0] + box[2]).contains(ends[$0]) && (box[1]...box[1] + box[3]).contains(ends[$0 + 1])
        }
      }.map { String(($0.title ?? "").prefix { $0 != " " }) }
    }
  }

  /// A recording of one thread, whose operations follow one another.
  private func sequence(_ operations: [(client: String, span: Span)], _ trips: [Trip]) -> Recording {
    var recording = Recording(nodes: ["n0"], trips)
    recording.history = History(
      operations.flatMap { client, span in
        History(span).map { entry in
          var entry = entry
          entry.client = client
          return entry
        }
      })
    return recording
  }

  @Test func anOperationThatBeginsWhenTheLastTimesOutHasItsOwnMessages() throws {
    let recording = sequence(
      [("c0", op("read", 0...1000, .fail, error: "net-timeout")), ("c0", op("write", "1", 1000...1000))],
      [
        message("c0", "n0", "read", 0, 0), message("c0", "n0", "write", 1000, 1000),
        message("n0", "c0", "write_ok", 1000, 1000),
      ])
    try expectEqual(boxes(recording), [["read"], ["write", "write_ok"]])
  }

  @Test func anOperationThatSendsNothingHasAnEmptyBox() throws {
    let recording = sequence(
      [("c0", op("assign", "[1]", 5...5)), ("c0", op("poll", 5...5)), ("c0", op("send", "1", 5...5))],
      ["poll", "commit", "send"].flatMap {
        [message("c0", "n0", $0, 5, 5), message("n0", "c0", "\($0)_ok", 5, 5)]
      }
    )
    try expectEqual(
      boxes(recording), [[], ["poll", "poll_ok", "commit", "commit_ok"], ["send", "send_ok"]])
  }

  @Test func aClientHasItsOwnNameAfterATimeOut() throws {
    let recording = sequence(
      [("c12", op("write", "1", 0...1000, .info, error: "net-timeout")), ("c29", op("read", 1000...1010))],
      [message("c12", "n0", "write", 0, 0), message("c29", "n0", "read", 1000, 1000)])
    try expectContains(parse(xml: LamportDiagram(recording).svg).texts, "c29")
    expectContains(MermaidDiagram(recording).text, "participant p1 as c29\n")
    expectContains(String(decoding: TraceEventFile(recording).json, as: UTF8.self), #"{"name":"c29"}"#)
  }

  @Test func theRequestsOfAUnitTestAtTimeZeroAreInTheirBoxes() throws {
    let cluster = Simulation(nodes: 3, seed: 1) { Broadcast() }
    try cluster.request("n0", "broadcast", ["message": 1])
    cluster.restart(1)
    try cluster.request("n1", "read")
    try expectEqual(boxes(recording(cluster)), [["broadcast", "broadcast_ok"], ["read", "read_ok"]])
  }

  private func recording(_ cluster: Simulation) -> Recording {
    Recording(
      nodes: cluster.nodes, concurrency: 1, history: cluster.history,
      messages: Array(cluster.journal.records(since: .zero)))
  }

  @Test func theFaultsAndTimeOutsOfAUnitTestAreDrawn() throws {
    let cluster = Simulation(nodes: 3, seed: 1) { Broadcast() }
    cluster.partition([[0]])
    cluster.pause(1)
    cluster.pause(2)
    #expect(throws: RPCError.self) { try cluster.request("n1", "read", timeout: .seconds(1)) }
    cluster.resume(0)
    cluster.resume(1)
    cluster.loss = 0.5
    cluster.advance(by: .seconds(1))
    cluster.heal()
    cluster.kill(0)
    cluster.advance(by: .seconds(1))
    cluster.restart(0)
    try cluster.request("n0", "read")
    let svg = try parse(xml: LamportDiagram(recording(cluster)).svg)
    let bars = svg.elements("g", style: "faults").flatMap(\.children).filter { $0.name == "g" }
    expectEqual(
      bars.map { $0.title?.prefix { $0 != "\n" } },
      [
        "partition, 0.000 s to 2.000 s", "pause n1, 0.000 s to 1.000 s", "pause n2, 0.000 s to the end",
        "loss 50 %, 1.000 s to the end", "kill n0, 2.000 s to 3.000 s",
      ])
    // Two pauses at once do not share a bar.
    expectEqual(Set(bars.flatMap { $0.elements("rect", style: "bar") }.map { $0.attributes["x"] }).count, 5)
    expectContains(svg.operations.first, "info 1.000 s")
  }

  @Test func theAxisTruncatesTimesAsAccountsDo() throws {
    var recording = Recording(nodes: ["n0", "n1"], [message("n0", "n1", "gossip", 355, 2000)])
    recording.messages[0].sent = Instant(nanoseconds: 355_900_000)
    try expectContains(parse(xml: LamportDiagram(recording).svg).texts, "0.355 s")
  }

  @Test(arguments: [
    ("cas", "precondition-failed", "legal"), ("read", "key-does-not-exist", "legal"),
    ("txn", "txn-conflict", "legal"), ("write", "key-does-not-exist", "fail"),
    ("read", "net-timeout", "fail"),
  ])
  func onlyAFailureThatIsNoLegalAnswerIsRed(function: String, error: String, style: String) throws {
    let recording = Recording(nodes: ["n0"], [op(function, 0...5, .fail, error: error)], [])
    let files = Report(recording, results: nil, options: [:], command: "").files
    for (name, element) in [("messages.svg", "g"), ("rate.svg", "path")] {
      let svg = try parse(xml: try require(files.first { $0.name == name }).text)
      expectEqual(["legal", "fail"].filter { !svg.elements(element, style: $0).isEmpty }, [style])
    }
  }

  @Test func aTransactionIsLabelledWithItsSteps() {
    let steps = op(
      "txn", #"[["append",3,12],["r",3,null]]"#, result: #"[["append", 3, 12], ["r", 3, [10, 11]]]"#, 0...5)
    let recording = Recording(nodes: ["n0"], [steps], [])
    expectContains(
      LamportDiagram(recording, filter: DiagramFilter(around: [0])).svg, "append 3 12, r 3 [10,11]</text>")
  }

  @Test func aTalkativeNodeKeepsItsWarningsAndItsLastWords() throws {
    let lines = (0..<50).map { "\($0 == 9 ? "warning" : "info") \($0).000 ms n0 line \($0)" }
    let recording = Recording(
      nodes: ["n0", "n1"], [message("n0", "n1", "gossip", 0, 60)], logs: [lines, []])
    let diagram = LamportDiagram(recording)
    try expectEqual(parse(xml: diagram.svg).texts.filter { $0.hasPrefix("line ") }, ["line 9", "line 49"])
    expectEqual(diagram.omissions.map(\.count), [48])
  }

  @Test func thePictureOfAnAbortedRunEndsWithItsLastMessagesAndTheReason() throws {
    let trips = (0..<100).map { message("n0", "n1", $0 == 99 ? "last" : "gossip", $0, $0 + 1) }
    let report = Report(
      Recording(nodes: ["n0", "n1"], trips), results: nil, failure: "node n1 crashed\nIts log", options: [:],
      command: "")
    let svg = try parse(xml: try require(report.files.first { $0.name == "messages.svg" }).text)
    expectEqual(svg.messageNames.last, "last  n0 → n1")
    expectContains(svg.texts, "0.100 s, aborted: node n1 crashed")
  }

  /// The clock of real processes does not begin at zero.
  @Test func timesOfARunThatFailsInSetupCountFromItsBeginning() {
    let options = TestOptions(workload: "broadcast", nodes: ["n0"])
    let run = TestRun(options, workload: BroadcastWorkload(options))
    run.begin(at: 5_237_863.ms)
    run.fail(RunFailure(.ended, node: "n0"))
    expectEqual(Recording(run, log: []).messages.map(\.sent), [.zero])
  }
}
