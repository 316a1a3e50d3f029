import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyReport
import EddyRun
import EddyTiming
import EddyWire
import TesterSupport
import Testing

/// The account and the page of a run with assertions and commands.
@Suite(.threaded) struct SelfDrivenReportTests {
  static let nodes = ["ledger", "till", "client"]

  func command(_ name: String, _ start: Int, _ end: Int, code: Int = 0) -> CommandRun {
    var run = CommandRun(node: 2, name: name, start: start.ms)
    (run.end, run.ending, run.output) = (end.ms, .exited(code: code), ["<b>said</b>"])
    return run
  }

  private func kill(_ node: String, _ start: Int, _ end: Int) -> [Operation] {
    [(start, "kill"), (end, "start")].map {
      Operation(time: $0.ms, process: .nemesis, kind: .info, function: $1, value: RawJSON(encoding: [node]))
    }
  }

  /// The ledger is down twice. During the first time the till asks again, and later the client sees two charges.
  private var recording: Recording {
    var recording = Recording(
      nodes: Self.nodes, [],
      [
        lost("till", "ledger", "POST /", 1100, at: 1101, .down),
        message("till", "ledger", "POST /", 2100, 2101),
        message("ledger", "client", "HTTP 200", 4990, 5000),
      ], nemesis: kill("ledger", 1000, 2000) + kill("ledger", 3000, 4000))
    var broken = Assertion(.always, id: "<once>", message: "<once>", condition: false)
    (broken.file, broken.line) = ("orders.py", 26)
    recording.testRecord.commands = [
      command("first_fill", -900, -100), command("serial_driver_clean", 100, 200),
      command("serial_driver_clean", 300, 400), command("parallel_driver_pay", 4000, 6000),
      command("anytime_ledger", 4900, 5000), command("finally_all", 7000, 7100),
    ]
    recording.testRecord.observations = [
      Observation(
        .assertion(Assertion(.sometimes, id: "rare", message: "rare", condition: nil)), time: .zero, node: 1),
      Observation(
        .assertion(Assertion(.reachable, id: "again", message: "again", condition: true)), time: 1600.ms,
        node: 1),
      Observation(.assertion(broken), time: 5000.ms, node: 2, command: 4),
    ]
    return recording
  }

  private func judged(_ recording: Recording) -> Results {
    Results(
      selfDriven: recording.history, record: recording.testRecord, nodes: recording.nodes, network: nil,
      checker: NoChecker())
  }

  /// The circumstances of the failure, if it occurs in those repetitions for which `fails` says so.
  private func account(fails: @escaping (Set<Int>) -> Bool?) -> [String] {
    let (failed, passed) = (judged(recording), judged(Recording(nodes: Self.nodes, [])))
    let reruns = FakeReruns { variant in
      let removed = Set(0..<2).subtracting(variant.faults)
      return fails(removed).map { $0 ? failed : passed }
    }
    return failed.explained(by: recording, reruns: reruns).anomalies[0].examples[0].circumstances
  }

  func files(_ recording: Recording) -> [String: String] {
    let report = Report(
      recording, results: judged(recording).explained(by: recording), options: [:], command: "")
    return Dictionary(uniqueKeysWithValues: report.files.map { ($0.name, $0.text) })
  }

  @Test func anAccountHasTheFaultThatIsNeededAndWhatCameBefore() {
    expectEqual(
      account { !$0.contains(0) },
      [
        "Starting at 1.100 s, 1 message between till and ledger was lost: `POST /` to ledger (message 0).",
        "At 1.600 s, till reached \"again\" (event 1).",
        "Earlier test commands: serial_driver_clean 2 times, most recently from 0.300 s to 0.400 s (command 2); "
          + "first_fill from -0.900 s to -0.100 s (command 0).",
        "Test commands still running: parallel_driver_pay since 4.000 s (command 3).",
        "The failure disappears in a rerun without faults.", "It still occurs with only fault 0.",
        "It follows the fault under 3 other timings too.",
      ])
  }

  @Test func anAccountClaimsOnlyWhatRepetitionsHaveShown() {
    let needless = account { _ in true }
    expectEqual(needless.last, "This failure also occurs without faults.")
    expectNone(needless) { $0.hasPrefix("From") || $0.hasPrefix("Starting at") }
    expectEqual(account { _ in nil }.last, "It is unknown whether the failure depends on a fault.")
    expectContains(
      account { $0.count < 2 }, "It still occurs with only fault 0.")
    expectSuffix(account { $0.count < 2 ? nil : false }.last, "It is unknown which faults it depends on.")
  }

  @Test func aPageHasTablesAndNothingAboutClients() throws {
    let files = files(recording)
    let page = try require(files["index.html"])
    let text = try require(page.split(separator: "<main>").last?.split(separator: "</main>").first)
    #expect(
      text.contains("<td>&lt;once&gt;</td><td>always</td><td>1</td><td>1</td><td><code>orders.py:26</code>"))
    #expect(
      text.contains("<td>serial_driver_clean in client</td><td>2</td><td>0</td><td><code>&lt;b&gt;said"))
    for link in ["event-2", "event-1", "command-2", "story-0"] { #expect(text.contains("href=\"#\(link)\"")) }
    for word in [" clients", ">clients", "operation", "latency"] { #expect(!text.contains(word), "\(word)") }
    expectLacks(page, "<once>")
    expectLacks(page, "<b>said")
    expectEqual(files.keys.sorted().filter { !$0.hasPrefix("message") }, ["index.html"])
  }

  @Test func thePictureShowsTheFailureAndWhatItsAccountNames() throws {
    let picture = try require(files(recording)["messages.svg"])
    for text in [">false: &lt;once&gt;</text>", ">reached: again</text>", "POST /", "class=\"command ok\""] {
      expectContains(picture, text, "\(text)")
    }
    expectLacks(picture, "finally_all")
  }

  @Test func aFailureOfTheSetUpNeedsNeitherMessagesNorFaults() throws {
    var recording = Recording(nodes: Self.nodes, [])
    recording.testRecord.commands = [command("first_fill", -900, -100, code: 1)]
    try expectContains(require(files(recording)["messages.svg"]), ">first_fill exited with code 1</text>")
  }

  @Test func aRecordWithoutInstantsHasNoStory() throws {
    var recording = Recording(nodes: [], [])
    recording.testRecord.observations = [
      Observation(
        .assertion(Assertion(.always, id: "a", message: "a", condition: false)), time: .zero, node: 0)
    ]
    try expectLacks(require(files(recording)["index.html"]), "href=\"#story-0")
  }

  @Test func anAccountHasWhatWaitedAtAPausedNode() {
    let pause = [(1000, "pause"), (3000, "resume")].map {
      Operation(
        time: $0.ms, process: .nemesis, kind: .info, function: $1, value: RawJSON(encoding: ["ledger"]))
    }
    var paused = Recording(
      nodes: Self.nodes, [], [message("till", "ledger", "GET /", 1100, 1101)], nemesis: pause)
    paused.testRecord = recording.testRecord
    expectEqual(
      judged(paused).explained(by: paused).anomalies[0].examples[0].circumstances[1],
      "Starting at 1.100 s, 1 message between till and ledger reached a paused node: `GET /` to ledger (message 0)."
    )
  }

  @Test func operationsWithoutMessagesAreDrawnAndBlameNoMessage() throws {
    let entries = [Operation.Kind.invoke, .ok].map {
      Operation(time: 5.ms, process: .client(7), kind: $0, function: "read", value: RawJSON(1))
    }
    let recording = Recording(nodes: Self.nodes, concurrency: 1, history: History(entries), messages: [])
    let results = Results(
      selfDriven: recording.history, record: TestRecord(), nodes: Self.nodes, network: nil, checker: Refusal()
    ).explained(by: recording)
    expectEmpty(results.anomalies[0].examples[0].circumstances)
    expectEmpty(results.likelyCauses)
    expectContains(
      Report(recording, results: results, options: [:], command: "").files[0].text, "href=\"#story-0")
  }

  private struct Refusal: Checker {
    func check(_ history: History) -> CheckResult {
      var anomaly = Anomaly("lost", "It is wrong.", operations: [1])
      anomaly.examples[0].value = RawJSON(1)
      return CheckResult(.invalid, anomalies: [anomaly])
    }
  }

  @Test func runsPartAtACommand() {
    var other = recording
    other.testRecord.commands[1].ending = .exited(code: 2)
    expectEqual(
      RunDifference(recording, other).sides[1].next,
      "0.200 s, in client: serial_driver_clean exited with code 2")
  }
}
