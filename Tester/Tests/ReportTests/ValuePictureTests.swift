import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyTiming
import TesterSupport
import Testing

@testable import EddyDiagnosis
@testable import EddyReport

/// Where values got to, and what a counter may be.
@Suite(.threaded) struct ValuePictureTests {
  private func texts(_ recording: Recording) throws -> [[String?]] {
    let spread = try require(ValueSpread(recording, hasLosses: false))
    return recording.nodes.indices.map { node in
      spread.values.indices.map { value -> String? in
        guard let delay = spread.fate(of: value, on: node).delay else { return "never" }
        return "\(Int(delay.milliseconds))"
      }
    }
  }

  /// Value 1 reaches all nodes, and 2 stays on n0. The add of 3 fails.
  @Test func aRunWithoutLossesHasAPlot() throws {
    let recording = Recording(
      nodes: ["n0", "n1", "n2"],
      [
        op("broadcast", "1", 0...10), read("[1]", 90...100, on: "n1"), read("[1]", 190...200, on: "n2"),
        op("broadcast", "2", 300...310), op("broadcast", "3", 400...410, .fail),
      ], [])
    let spread = try require(ValueSpread(recording, hasLosses: false))
    let plot = try parse(xml: spread.picture.svg)
    let paths: [String] = plot.children.filter { $0.style.contains("dot") }.compactMap {
      $0.children.first?.attributes["d"]
    }
    expectEqual(paths, ["M64 162h0", "M64 62h0", "M711 62m0 -5l5 9h-10z"])
    expectContains(plot.texts, "not seen on all nodes")
  }

  @Test func messagesAndReadsTellWhenAValueReachedANode() throws {
    let recording = Recording(
      nodes: ["n0", "n1", "n2"],
      [op("broadcast", "29", 10...20), op("read", result: "[29]", 200...210, on: "n2")],
      [
        message("n0", "n1", "gossip", 30, 95, payload: "[29]"),
        message("n0", "n1", "other", 30, 35, payload: "[2]"),
        message("n1", "n2", "counts", 40, 100, payload: "[29]"),
      ])
    try expectEqual(texts(recording), [["10"], ["85"], ["200"]])
  }

  /// The node has the value even if its acknowledgement never comes.
  @Test func theRequestOfAClientBringsItsValue() throws {
    let recording = Recording(
      nodes: ["n0", "n1"], [op("broadcast", "29", 10...20, nil), op("read", result: "[29]", 200...210)],
      [message("c0", "n0", "broadcast", 10, 15, payload: "29")])
    try expectEqual(texts(recording), [["5"], ["never"]])
  }

  @Test func whatNeverArrivesIsMarked() throws {
    let recording = Recording(
      nodes: ["n0", "n1"], [op("broadcast", "29", 10...20), op("read", result: "[]", 200...210, on: "n1")],
      [lost("n0", "n1", "gossip", 30, at: 31, .partition)])
    let matrix = try require(ValueSpread(recording)?.losses)
    expectEqual(matrix.rows[1].cells[0]?.tone, .bad)
    expectNotEqual(matrix.rows[0].cells[0]?.tone, .bad)
  }

  /// n1 receives 1 and forgets it. The add of 2 fails, that of 3 times out without a trace. n2 has no final read.
  @Test func theColourFollowsTheFinalRead() throws {
    let recording = Recording(
      nodes: ["n0", "n1", "n2"],
      [
        op("broadcast", "1", 10...20), op("broadcast", "2", 30...40, .fail),
        op("broadcast", "3", 50...60, .info),
        read("[1]", 70...80, on: "n1"), finalRead("[1]", 200...210), finalRead("[]", 200...210, on: "n1"),
      ], [message("n0", "n1", "gossip", 20, 25, payload: "[1]")])
    let rows = try require(ValueSpread(recording)?.losses).rows
    let cells = rows.map { $0.cells.map { $0?.tone } }
    expectEqual(cells, [[.good], [.bad], [.plain]])
    expectEqual(rows[1].cells.map { $0?.text }, ["lost"])
  }

  /// Messages may have other numbers, such as times: what nodes knew is what counts if it is recorded. A number may
  /// begin before the difference, as 12 in [1,13] → [1,12,13].
  @Test func recordedStatesTellItExactly() throws {
    var recording = Recording(
      nodes: ["n0", "n1"],
      [
        op("broadcast", "13", 10...20), op("broadcast", "12", 10...20),
        op("read", result: "[]", 200...210, on: "n1"),
      ], [message("n0", "n1", "gossip", 30, 35, payload: "[12,13]")])
    var (old, time) = ("", 40)
    for new in [#"{"values":[1]}"#, #"{"values":[1,13]}"#, #"{"values":[1,12,13]}"#] {
      let difference = old.withBytes { old in
        new.withBytes { StateRecord(time: time.ms, node: 1, from: old, to: $0) }
      }
      recording.states.append(try require(difference))
      (old, time) = (new, time + 10)
    }
    try expectEqual(texts(recording)[1], ["40", "50"])
  }

  /// Between two states that are far apart the messages tell when a value came, and not before the first of them.
  @Test func messagesTellWhatStatesLeaveOpen() throws {
    var recording = Recording(
      nodes: ["n0", "n1"], [op("broadcast", "13", 10...20), op("read", result: "[]", 200...210, on: "n1")],
      [
        message("n0", "n1", "gossip", 20, 30, payload: "[13]"),
        message("n0", "n1", "gossip", 30, 60, payload: "[13]"),
      ])
    let old = #"{"values":[]}"#
    recording.states.append(StateRecord(time: 40.ms, node: 1, prefix: 0, suffix: 0, middle: old))
    var record = StateRecord(time: 90.ms, node: 1, prefix: old.utf8.count - 2, suffix: 2, middle: "13")
    recording.states.append(record)
    try expectEqual(texts(recording)[1], ["80"])
    record.skippedSteps = 3
    recording.states[1] = record
    try expectEqual(texts(recording)[1], ["50"])
  }

  @Test func otherHistoriesHaveNoSpread() {
    expectNil(ValueSpread(Recording(nodes: ["n0", "n1"], [op("echo", "1", 10...20)], [])))
    expectNil(ValueSpread(Recording(nodes: ["n0", "n1"], [op("add", "1", 10...20)], [])))
    expectNil(

      ValueSpread(
        Recording(nodes: ["n0", "n1"], [op("add", "1", 10...20), op("read", result: "1", 30...40)], [])))
  }

  @Test func aCounterHasARange() throws {
    let recording = Recording(
      nodes: ["n0"], [op("add", "5", 10...20), op("add", "-2", 15...25), op("read", result: "3", 30...40)], []
    )
    let svg = try require(CounterPlot(recording.history)).picture.svg
    expectContains(svg, "counter-range")
    expectContains(svg, "class=\"dot neutral\"")
    expectNil(CounterPlot(Recording(nodes: ["n0"], [op("broadcast", "5", 10...20)], []).history))
    expectNil(

      CounterPlot(
        Recording(nodes: ["n0"], [op("add", "5", 10...20), op("read", result: "[5]", 30...40)], []).history))
  }

  /// A wrong node may return any number. The axis of a read of 2⁶³ − 1 ends above the greatest integer.
  @Test(arguments: ["9223372036854775807", "-9223372036854775808", "1e99"])
  func aCounterMayBeAnyNumber(read: String) throws {
    let history = Recording(nodes: ["n0"], [op("add", "5", 10...20), op("read", result: read, 30...40)], [])
      .history
    try expectContains(require(CounterPlot(history)).picture.svg, "dot neutral")
  }

  @Test func numbersWithoutAFiniteSumHaveNoPlot() {
    let reads = [op("read", result: "1e308", 30...40), op("read", result: "-1e308", 50...60)]
    expectNil(CounterPlot(Recording(nodes: ["n0"], [op("add", "5", 10...20)] + reads, []).history))
  }
}

extension String {
  fileprivate func withBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
    Array(utf8).withUnsafeBytes(body)
  }
}
