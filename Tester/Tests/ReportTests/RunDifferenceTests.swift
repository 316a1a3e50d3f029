import EddyCheckers
import EddyNetwork
import EddyNode
import EddyReport
import EddyRun
import EddySimulatedRuns
import EddyStore
import EddyTiming
import EddyWorkloads
import Foundation
import TesterSupport
import Testing

@Suite(.threaded) struct RunDifferenceTests {
  private func recording(_ trips: [Trip], _ spans: [Span] = [op("write", "7", 10...40)]) -> Recording {
    Recording(nodes: ["n0", "n1"], spans, trips)
  }

  private let trips = [
    message("c0", "n0", "write", 10, 10), message("n0", "n1", "gossip", 12, 20),
    message("n0", "c0", "write_ok", 40, 40),
  ]

  @Test func equalRunsHaveNoDifference() {
    let difference = RunDifference(recording(trips), recording(trips))
    expectTrue(difference.isEmpty, "\(difference)")
    expectNil(difference.time)
    expectEqual(difference.words(("A", "B")), "The runs are identical (8 steps each).")
  }

  @Test func aLostMessageIsADifferenceWhereItIsLostAndNotWhereItIsSent() {
    var changed = trips
    changed[1] = lost("n0", "n1", "gossip", 12, at: 20, .request)
    let difference = RunDifference(recording(trips), recording(changed))
    expectEqual(difference.time, 20.ms)
    expectEqual(
      difference.words(("A", "B")).split(separator: "\n"),
      [
        "The runs are identical for 4 steps. Last in common: 0.012 s, n0 sends n1 gossip (message 1): "
          + #"{"src":"n0","dest":"n1","body":{"type":"gossip","payload":{}}}."#,
        "Next in run A: 0.020 s, n1 receives gossip (message 1) from n0.",
        "Next in run B: 0.020 s, gossip (message 1) from n0 to n1 is dropped (requested with --drop).",
      ])
  }

  @Test func anotherBodyIsADifference() {
    var changed = trips
    changed[1].payload = "1"
    expectEqual(RunDifference(recording(trips), recording(changed)).time, 12.ms)
  }

  @Test func longContentIsCutAroundItsDifference() {
    let padding = String(repeating: "0,", count: 200)
    var (first, second) = (trips, trips)
    first[1].payload = "[\(padding)111,\(padding)0]"
    second[1].payload = "[\(padding)222,\(padding)0]"
    let ofMessages = RunDifference(recording(first), recording(second))
    let ofEntries = RunDifference(
      recording([], [op("write", "[\(padding)111]", 10...40)]),
      recording([], [op("write", "[\(padding)222]", 10...40)]))
    for difference in [ofMessages, ofEntries] {
      let texts: [String] = difference.sides.map { $0.next ?? "" }
      expectContains(texts[0], "111", "\(texts)")
      expectContains(texts[1], "222", "\(texts)")
      expectLess(texts[0].count, 200, "\(texts)")
    }
  }

  @Test func aLongerSetupDoesNotMakeItsFirstStepsDiffer() {
    let first = recording([message("n0", "n1", "hello", -20, -19), message("n1", "n0", "ready", -2, -1)], [])
    let second = recording(
      [message("n0", "n1", "hello", -23, -22), message("n1", "n0", "ready", -2, -2)], [])
    let comparison = Comparison(
      stored(first, ["replay": "", "origin": 30_000_000]),
      stored(second, ["replay": "", "origin": 33_000_000]))
    expectEqual(comparison.difference.commonCount, 3)
  }

  @Test func anEntryIsADifference() {
    let difference = RunDifference(recording(trips), recording(trips, [op("write", "8", 10...40)]))
    expectEqual(difference.time, 10.ms)
    expectEqual(difference.sides[0].next, "0.010 s, process 0 invokes write 7 (history entry 0)")
  }

  @Test func oneRunMayEndBeforeTheOther() {
    let difference = RunDifference(recording(trips), recording(Array(trips.dropLast())))
    expectContains(difference.words(("A", "B")), "Next in run A: 0.040 s, n0 sends c0 write_ok (message 2)")
    let nothing = RunDifference(recording(trips), recording([], []))
    expectPrefix(nothing.words(("A", "B")), "The runs differ from the start.")
    expectSuffix(nothing.words(("A", "B")), "Run B ends there.")
  }

  private func stored(_ recording: Recording, _ options: JSONObject) -> Comparison.Run {
    Comparison.Run(name: "run", recording: recording, options: options, results: .null)
  }

  /// What the late run does next may have nothing to do with the message.
  @Test(arguments: [("7:1,0-1:5", "delayed by --delay"), ("7:1", "late")])
  func aLateMessageIsADifferenceWhereItArrivesInTheOtherRun(delay: String, reason: String) {
    var changed = trips
    changed[1] = message("n0", "n1", "gossip", 12, 45)
    let first = stored(recording(trips), ["origin": 0])
    let second = stored(recording(changed), ["origin": 0, "delay": .string(delay)])
    let difference = Comparison(first, second).difference
    expectEqual(difference.time, 20.ms)
    expectEqual(difference.sides[0].next, "0.020 s, n1 receives gossip (message 1) from n0")
    let late = "0.020 s, gossip (message 1) from n0 to n1 is \(reason): it arrives at 0.045 s"
    expectEqual(difference.sides[1].next, late)
  }

  /// Instants and the order of messages differ each time.
  @Test func ofRunsInRealTimeOnlyWhatClientsSawIsCompared() {
    let other = [message("c0", "n0", "write", 11, 11), message("n0", "c0", "write_ok", 45, 45)]
    func compare(_ result: String) -> Comparison {
      let second = recording(other, [op("write", "7", result: result, 11...45)])
      return Comparison(stored(recording(trips), ["origin": 3]), stored(second, ["origin": 4]))
    }
    let same = compare("7").difference
    #expect(same.isEmpty)
    expectPrefix(same.words(("A", "B")), "Real-time runs always differ in timing")
    expectSuffix(
      same.words(("A", "B")), "\nThe client histories are identical (1 operation each).")
    let different = compare("8")
    expectEqual(different.difference.time, 40.ms)
    let next = """
      0.011 s, process 0 invokes write 7 (history entry 0); \
      0.045 s, process 0 completes write 8, ok (history entry 1)
      """
    expectEqual(different.difference.sides[1].next, next)
    expectContains(different.html, "where the client histories diverge")
  }

  // MARK: The page

  private func simulated(_ drops: Set<Int>) throws -> Comparison.Run {
    var options = TestOptions(
      workload: "broadcast", nodes: TestOptions.nodeNames(3), timeLimit: .seconds(3), rate: 10,
      latency: Latency(mean: 30), seed: 5)
    options.messageChanges.drops = drops
    let plan = SimulationPlan(options)
    let outcome = try require(plan.run { _ in Broadcast() })
    var json = plan.json
    json["replay"] = .string(plan.command)
    return Comparison.Run(
      name: "store/<b>&amp;", recording: Recording(outcome.run, log: outcome.log), options: json,
      results: outcome.results.json)
  }

  @Test func thePageHasBothRunsWithTheDifferenceAtOneHeight() throws {
    let whole = try simulated([])
    let messages = whole.recording.messages
    let message = try require(
      messages.dropFirst(messages.count / 2).first { $0.type == "gossip" && $0.received.count == 1 })
    let comparison = Comparison(whole, try simulated([message.id]))
    expectEqual(comparison.difference.time, message.received[0])
    expectContains(comparison.difference.sides[1].next, "(message \(message.id))")
    expectSuffix(comparison.difference.sides[1].next, "is dropped (requested with --drop)")
    let html = comparison.html
    let marks = html.matches(of: /<path d="M0 ([0-9.]+)H/).compactMap { Double($0.1) }
    let spaces = html.matches(of: /<svg width="1" height="([0-9.]+)"/).compactMap { Double($0.1) }
    expectEqual(marks.count, 2)
    expectEqual(spaces.count, 2)
    expectLess(abs(marks[0] + spaces[0] - marks[1] - spaces[1]), 0.3)
    expectEqual(html.matches(of: /<figcaption>/).count, 2)
    // Of the options only what was dropped differs.
    let rows = html.matches(of: /<tr><th scope="row">([^<]*)<\/th>/).map { String($0.1) }
    expectEqual(
      rows, ["directory", "verdict", "anomalies", "command", "messages", "history entries", "drop"])
    expectContains(html, "store/&lt;b&gt;&amp;amp;")
    expectLacks(html, "<b>")
    expectContains(html, "--drop \(message.id)")
  }

  @Test func equalRunsHaveAPageWithoutDiagrams() throws {
    let run = try simulated([])
    let html = Comparison(run, run).html
    expectContains(html, "The runs are identical")
    expectLacks(html, "<figure>")
    expectContains(html, "None.")
  }
}
