import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddyTiming
import Foundation
import TesterSupport
import Testing

@testable import EddyDiagnosis
@testable import EddyReport

@Suite(.threaded) struct ReportTests {
  private func report(_ recording: Recording, _ results: Results?, failure: String? = nil) -> [String: String]
  {
    let report = Report(
      recording, results: results, failure: failure, options: ["workload": "broadcast", "rate": 20],
      command: "eddy simulate -w broadcast --seed 5")
    return Dictionary(uniqueKeysWithValues: report.files.map { ($0.name, $0.text) })
  }

  /// A run that lost the value 1.
  private var failing: (recording: Recording, results: Results) {
    let recording = Recording(
      nodes: ["n0", "n1"], [op("broadcast", "1", 10...20), op("read", result: "[]", 30...45, on: "n1")],
      [
        message("c0", "n0", "broadcast", 10, 12), message("n0", "c0", "broadcast_ok", 13, 20),
        lost("n0", "n1", "gossip", 14, at: 14, .loss), message("c1", "n1", "read", 30, 31),
        message("n1", "c1", "read_ok", 40, 45, payload: #""</title><script>alert(1)</script>""#),
      ],
      logs: [["info 1.000 ms n0 <started> & well"], ["error 2.000 ms n1 lost its mind"]])
    let results = Results(
      history: recording.history, network: NetworkStatistics(), workload: SetFullChecker(add: "broadcast"))
    return (recording, results)
  }

  @Test func aFailingRunSaysWhatIsWrongFirst() throws {
    let (recording, results) = failing
    let page = try require(report(recording, results)["index.html"])
    // The numbers in it are links.
    let explanation = try require(
      results.anomalies.first?.explanation.components(separatedBy: "operation").first)
    let wrong = try require(page.range(of: explanation))
    let diagram = try require(page.range(of: "class=\"lamport\""))
    let plot = try require(page.range(of: "id=\"operations-over-time\""))
    expectContains(page, ">Invalid</p>")
    expectLess(wrong.lowerBound, diagram.lowerBound)
    expectLess(diagram.lowerBound, plot.lowerBound)
    expectContains(page, "eddy simulate -w broadcast --seed 5")
    expectContains(page, "&lt;started&gt; &amp; well")
  }

  /// The operations that prove an anomaly stand with what they returned; of a long list with what matters of it.
  @Test func anAnomalyHasItsOperationsWithTheirResults() throws {
    let (recording, results) = failing
    let page = try require(report(recording, results)["index.html"])
    expectContains(page, "<td><code>broadcast 1</code></td><td>ok</td>")
    expectContains(page, "<td><code>read</code></td><td>ok <code>[]</code></td>")
    expectContains(page, ##"<a href="#story-0">"##)
    expectContains(page, #""stories":[{"name":"lost","value":"1""#)

    let adds = (0..<20).map { op("broadcast", "\($0)", 10...20) }
    let rest = "\((0..<19).map { $0 })"
    let long = Recording(nodes: ["n0"], adds + [op("read", result: rest, 30...45)], [])
    let lost = Results(
      history: long.history, network: NetworkStatistics(), workload: SetFullChecker(add: "broadcast"))
    try expectContains(require(report(long, lost)["index.html"]), "ok 19 values, without 19</td>")
  }

  @Test func manyCasesOfOneAnomalyAreOneCard() throws {
    let adds = (0..<1990).map { op("broadcast", "\($0)", 10...20) }
    let recording = Recording(nodes: ["n0"], adds + [op("read", result: "[1990]", 30...45)], [])
    let results = Results(
      history: recording.history, network: NetworkStatistics(), workload: SetFullChecker(add: "broadcast"))
    let page = try require(report(recording, results)["index.html"])
    expectEqual(page.components(separatedBy: "<article class=\"anomaly\">").count, 3)
    expectContains(page, "Invalid: 1 unexpected value, 1,990 lost values.")
    expectContains(page, "<h3>lost: 1,990 lost values</h3>")
    expectContains(page, "1,990 of the 1,990 values that clients submitted were lost.")
  }

  /// The values that became stable say nothing of the others.
  @Test func aRunThatLostValuesHasNoTimeUntilStable() throws {
    let recording = Recording(
      nodes: ["n0"], [op("broadcast", "1", 10...20), op("broadcast", "2", 10...20), read("[1]", 30...45)], [])
    let results = Results(
      history: recording.history, network: NetworkStatistics(), workload: SetFullChecker(add: "broadcast"))
    let page = try require(report(recording, results)["index.html"])
    expectLacks(page, "until stable")
    expectContains(page, "<dt>value lost</dt><dd>1</dd>")
    expectLacks(results.consoleText, "stable after")
    expectContains(results.consoleText, "; 1 value lost.")
  }

  @Test func aPassingRunSaysSo() throws {
    let (recording, results, _) = Recording.broadcast(faults: [])
    expectEqual(results.validity, .valid)
    let page = try require(report(recording, results)["index.html"])
    expectContains(page, ">Valid</p>")
    expectContains(page, "Valid: all checks passed.")
  }

  @Test func aRunThatBrokeOffSaysWhy() throws {
    let recording = Recording(nodes: ["n0"], [message("c0", "n0", "init", 0, 0)])
    let page = try require(report(recording, nil, failure: "node n0 crashed: exit <1>")["index.html"])
    expectContains(page, ">Aborted</p>")
    expectContains(page, "node n0 crashed: exit &lt;1&gt;")
  }

  @Test func thePageNeedsNothingBesideItself() throws {
    let (recording, results) = failing
    let page = try require(report(recording, results)["index.html"])
      .replacingOccurrences(of: "\"http://www.w3.org/2000/svg\"", with: "")
    for outside in ["<script src", "src=\"", "http:", "https:", "@import", "url(", "<link"] {
      expectLacks(page, outside, "\(outside)")
    }
  }

  /// A text of the run can end neither the data nor the script that stands after it.
  @Test func theEmbeddedDataHasNoMarkup() throws {
    let (recording, results) = failing
    let page = try require(report(recording, results)["index.html"])
    let data = try require(
      page.components(separatedBy: #"id="run-data">"#).last?.components(separatedBy: "</script>").first)
    expectContains(data, #"\u003c/title>\u003cscript>alert(1)"#)
    expectLacks(data, "<")
    expectEqual(page.components(separatedBy: "<script").count, 3)
  }

  /// Of a long run the page has a stretch around the first anomaly, whole messages, and says which.
  @Test func aLongRunIsEmbeddedInPart() throws {
    let trips = (0..<50).map { message("n0", "n1", "gossip", 10 * $0, 10 * $0 + 25) }
    let recording = Recording(
      nodes: ["n0", "n1"], [op("broadcast", "29", 400...401), op("read", result: "[]", 410...420, on: "n1")],
      trips)
    let results = Results(
      history: recording.history, network: NetworkStatistics(), workload: SetFullChecker(add: "broadcast"))
    let report = Report(recording, results: results, options: [:], command: "eddy simulate")
    let trace = Trace(recording)
    let whole = EmbeddedWindow(trace, around: 0, limit: 50)
    expectEqual(whole.excerpt, nil)
    expectEqual(whole.messages.count, 50)
    expectEqual(whole.events.count, trace.events.count)
    let focus = try require(trace.events.lastIndex { $0.kind == .complete })
    let window = EmbeddedWindow(trace, around: focus, limit: 10)
    expectLess(window.messages.count, 20)
    expectContains(window.events, focus)
    let embedded = Set(window.events)
    for message in window.messages {
      expectContains(embedded, trace.sends[message])
      expectEmpty(Set(trace.arrivals[message].map { Int($0) }).subtracting(embedded))
    }
    let json = String(decoding: EmbeddedRun(report, trace, messageLimit: 10).json, as: UTF8.self)
    expectContains(json, #""excerpt":["#)
    expectContains(json, #""messageCount":50"#)
  }

  @Test func everyPictureIsWellFormed() throws {
    let run = Recording.broadcast()
    for (recording, results) in [failing, (run.recording, run.results)] {
      let pictures = report(recording, results).filter { $0.key.hasSuffix(".svg") }
      expectContains(pictures.keys, "messages.svg")
      expectContains(pictures.keys, "message-links.svg")
      for (name, svg) in pictures { #expect(throws: Never.self, "\(name)") { try parse(xml: svg) } }
    }
  }

  @Test func theSameRunMakesTheSameBytes() {
    let (first, second) = (Recording.broadcast(), Recording.broadcast())
    expectEqual(report(first.recording, first.results), report(second.recording, second.results))
  }

  @Test func faultsAreShadedAndListed() throws {
    let run = Recording.broadcast(faults: [.partition])
    let files = report(run.recording, run.results)
    let faults = run.recording.history.count { $0.function == "start-partition" }
    let rate = try parse(xml: try require(files["rate.svg"]))
    expectGreater(faults, 0)
    expectEqual(rate.elements("rect", style: "fault").filter { $0.title != nil }.count, faults)
  }

  @Test func latencyPlotsShowEveryOutcome() throws {
    let recording = Recording(
      nodes: ["n0"],
      [
        op("read", result: "[]", 0...3), op("read", 4...9, .fail, error: "net-timeout"),
        op("broadcast", "1", 10...5010, .info, error: "net-timeout"),
      ], [])
    let results = Results(
      history: recording.history, network: NetworkStatistics(), workload: SetFullChecker(add: "broadcast"))
    let plot = try parse(xml: try require(report(recording, results)["latency-raw.svg"]))
    let marks = plot.children.filter { $0.style.contains("dot") }.flatMap(\.children).compactMap {
      $0.attributes["class"]
    }
    expectEqual(marks, ["ok", "info", "fail"])
    expectContains(plot.texts, "failed")
    expectContains(plot.texts, "indeterminate")
  }

  @Test func aMatrixOfManyNodesKeepsTheBusiest() throws {
    let nodes = TestOptions.nodeNames(60)
    let recording = Recording(
      nodes: nodes, nodes.dropFirst().enumerated().map { message($1, "n0", "gossip", $0, $0 + 5) })
    let matrix = try parse(xml: try require(report(recording, nil)["message-links.svg"]))
    expectContains(matrix.texts, "10 others")
    expectAny(matrix.all) { $0.title == "10 others → n0: 10 messages" }
  }
}
