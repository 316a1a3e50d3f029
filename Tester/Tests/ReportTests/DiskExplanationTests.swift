import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddyTiming
import EddyTraffic
import TesterSupport
import Testing

@testable import EddyDiagnosis
@testable import EddyReport

/// A change that a disk lost, as a test writes it: made at a millisecond, with a text.
func change(
  _ file: String, _ time: Int, _ text: String = "\u{1}\u{2}", _ kind: LostChange.Kind = .write,
  _ cause: LostChange.Cause = .unsynced, from former: String? = nil, isTorn: Bool = false
) -> LostChange {
  LostChange(
    kind, cause, time: time.ms, file: file, formerName: former, range: 100..<100 + text.utf8.count,
    bytes: Array(text.utf8), isTorn: isTorn)
}

func powerLoss(_ changes: LostChange..., at time: Int = 4900, on node: Int = 0, omitted: Int = 0) -> DiskEvent
{
  DiskEvent(node: node, time: time.ms, .loss(changes, omitted: omitted))
}

func sync(
  _ file: String, _ span: ClosedRange<Int>, _ outcome: DiskEvent.SyncOutcome = .done, on node: Int = 0
) -> DiskEvent {
  DiskEvent(
    node: node, time: span.upperBound.ms, .sync(file: file, start: span.lowerBound.ms, outcome: outcome))
}

extension Recording {
  /// A recording of three nodes with events of their disks.
  init(_ spans: [Span], disks events: [DiskEvent], nemesis: [Operation] = [], trips: [Trip] = []) {
    self.init(nodes: ["n0", "n1", "n2"], spans, trips, nemesis: nemesis)
    for event in events { disks.append(event) }
    disks = disks.since(.zero)
  }
}

/// What the disks tell of an anomaly.
@Suite(.threaded) struct DiskExplanationTests {
  private static let lostElement = [add("17", 4100...4200), finalRead("[]", 9000...9010)]

  private func explained(_ recording: Recording, by checker: some Checker = SetFullChecker(add: "add"))
    -> Results
  {
    let results = Results(history: recording.history, workload: checker).explained(by: recording)
    expectEqual(results.validity, .invalid)
    return results
  }

  /// The console's text, if the value is not lost in the reruns for which `isCured` holds.
  private func text(_ events: [DiskEvent], isCured: (([String]) -> Bool)? = nil) -> String {
    let recording = Recording(Self.lostElement, disks: events)
    let results = Results(history: recording.history, workload: SetFullChecker(add: "add"))
    let valid = Results(history: recording.history, workload: FixedResult(CheckResult(.valid)))
    let reruns = isCured.map { isCured in FakeReruns { isCured($0.keptWrites.map(\.text)) ? valid : results }
    }
    return results.explained(by: recording, reruns: reruns).consoleText
  }

  @Test func aDiscardedWriteWithTheValueAccusesItsFile() {
    let recording = Recording(
      Self.lostElement,
      disks: [
        sync("wal", 3000...3001),
        powerLoss(change("a", 4110), change("a", 4120), change("wal", 4150, "17\n")),
      ])
    let results = explained(recording)
    expectEqual(results.summary.likelyCauses, ["n0 did not fsync `wal` before the power loss at 4.900 s."])
    expectEqual(
      results.anomalies[0].examples[0].circumstances,
      [
        "The last steps of value 17:", "At 4.900 s, a power loss on n0 discarded it from `wal`.",
        "On n0, power was lost at 4.900 s, and `wal` lost 1 write (3 bytes), made at 4.150 s (the file was not fsynced).",
        "n0 last fsynced the file at 3.001 s.",
      ])
    expectEqual(
      results.briefCause(in: recording.disks, recording.history, nodes: recording.nodes),
      "a power loss on n0 discarded the value from wal")
  }

  @Test func withoutRerunsAllFilesWithTheValueAreNamed() {
    let loss = powerLoss(change("spool", 4110, "17\n"), change("other", 4120), change("wal", 4150, "17\n"))
    let recording = Recording(
      Self.lostElement, disks: [loss, powerLoss(change("copy", 5000, "17\n"), at: 6000)])
    let cause = explained(recording).briefCause(
      in: recording.disks, recording.history, nodes: recording.nodes)
    expectEqual(cause, "a power loss on n0 discarded the value from spool and wal")
  }

  static let mistakes: [(DiskEvent, String)] = [
    (powerLoss(change("a", 10), change("b", 4800, "16 17")), "n0 did not fsync `b`"),
    (powerLoss(change("wal", 4150, "17", .write, .syncRunning)), "n0 did not finish the fsync of `wal`"),
    (
      powerLoss(change("wal", 4150, "17", .write, .syncFailed)),
      "n0 did not rewrite `wal` after a failed fsync"
    ),
    (
      powerLoss(change("d/wal", 10, "17", .creation, .directoryUnsynced)),
      "n0 did not fsync the directory of `d/wal`"
    ),
    (
      powerLoss(
        change("new", 4150, "[17]", .creation, .directoryUnsynced),
        change("set", 4170, "[17]", .renaming, .directoryUnsynced, from: "new")),
      "n0 did not fsync the directory of `set`"
    ),
    (powerLoss(change("map", 4150, "17", .mappedWrite)), "n0 did not fsync `map`"),
    (
      powerLoss(change("wal", 4150, "17", isTorn: true)),
      "n0 did not fsync `wal` before the power loss at 4.900 s, which tore a write"
    ),
    (powerLoss(change("wal", 4150, "17"), on: 1), "n1 did not fsync `wal`"),
  ]

  @Test(arguments: mistakes.indices) func eachMistakeIsNamed(row: Int) {
    expectContains(text([Self.mistakes[row].0]), "Likely cause: " + Self.mistakes[row].1)
  }

  @Test func aLaterCopyOfTheValueIsNotAccusedIfItsOwnWriteWasLostToo() {
    expectLacks(text([powerLoss(change("a", 4150), change("b", 4800, "16 17"))]), "did not fsync")
  }

  @Test(arguments: ["\u{1}\u{2}", "170 n17 1.17 08:17", "12:00:04 added 17"])
  func withoutEvidenceTheFilesAreOnlyListed(content: String) {
    let text = text([powerLoss(change("server.log", 4150, content))])
    expectContains(text, "discarded unsynced changes to `server.log`.")
    expectLacks(text, "Likely cause")
  }

  @Test(arguments: [4000, 9500]) func aPowerLossAtAnotherTimeIsNotMentioned(time: Int) {
    expectLacks(text([powerLoss(change("wal", time - 100, "17"), at: time)]), "wal")
  }

  @Test(arguments: ["a", "b", "table"]) func aRerunDecidesAmongTheFiles(file: String) {
    let events = [
      powerLoss(at: 100), powerLoss(change("a", 4150), change("b", 4150), change("table", 4300, "17")),
    ]
    let text = text(events) { $0.contains("n0@2") || $0.contains("n0@2:\(file)") }
    expectContains(text, "Likely cause: n0 did not fsync `\(file)`")
    expectContains(text, "disappears in a rerun that keeps the writes to that file")
  }

  @Test func aFailureMayNeedTwoFilesKept() {
    let text = text([powerLoss(change("a", 4150), change("b", 4150), change("c", 4150))]) {
      $0 == ["n0"] || $0.starts(with: ["n0:a", "n0:b"])
    }
    expectContains(text, "Likely cause: n0 did not fsync `a`")
    expectContains(text, "keeps the writes to `a` and `b`.")
  }

  @Test func thePowerLossThatTheRerunsNeedIsNamed() {
    let faults: [Operation] = [100, 4900].flatMap {
      [Operation.nemesis("kill", $0, #"["n0"]"#), .nemesis("start", $0 + 5, #"["n0"]"#)]
    }
    let recording = Recording(
      [add("3", 4100...4200), finalRead("0", 9000...9010)],
      disks: [powerLoss(change("sum", 50), at: 100), powerLoss(change("sum", 4150))], nemesis: faults)
    let results = Results(history: recording.history, workload: CounterChecker())
    let valid = Results(history: recording.history, workload: FixedResult(CheckResult(.valid)))
    let reruns = FakeReruns { $0.faults.contains(1) && $0.keptWrites.isEmpty ? results : valid }
    expectContains(
      results.explained(by: recording, reruns: reruns).consoleText, "`sum` before the power loss at 4.900 s")
  }

  @Test func aLostDeletionIsNoMissingFsync() {
    expectContains(
      text([powerLoss(change("lock", 4150, "", .removal))]) { !$0.isEmpty },
      "Likely cause: n0 had deleted `lock`, but")
  }

  @Test func aRerunClearsAFileThatHasTheValue() {
    let text = text([powerLoss(change("wal", 4150, "17"))]) { _ in false }
    expectContains(text, "also occurs in a rerun that keeps the unsynced writes")
    expectLacks(text, "fsync ")
  }

  @Test func aDigitInBinaryDataIsNoProof() {
    let noise = [UInt8](repeating: 1, count: 4000)
    expectTrue(!Token("7").occurs(in: noise + "7\u{2}".utf8))
    expectTrue(Token("789").occurs(in: noise + "789\u{2}".utf8))
  }

  static let workloads: [(String, [Span], String)] = [
    (
      "unique-ids", [op("generate", result: "17", 4100...4200), op("generate", result: "17", 6000...6010)],
      "value 17"
    ),
    (
      "lin-kv",
      [
        op("write", "[0,1]", 4110...4120), op("write", "[0,17]", 4130...4200),
        op("read", "[0,null]", result: "[0,1]", 6000...6010),
      ],
      "value 17 of key 0"
    ),
    (
      "txn-list-append",
      [
        op("txn", #"[["append",3,17]]"#, 4100...4200),
        op("txn", #"[["r",3,null]]"#, result: #"[["r",3,[]]]"#, 6000...6010),
      ],
      "value 17 of key 3"
    ),
    (
      "txn-list-append",
      [
        op("txn", #"[["append",3,17]]"#, 4100...4200),
        op("txn", #"[["r",3,null]]"#, result: #"[["r",3,[17]]]"#, 4300...4310),
        op("txn", #"[["append",3,18]]"#, 6000...6010),
        op("txn", #"[["r",3,null]]"#, result: #"[["r",3,[18]]]"#, 6100...6110),
      ], "value 17 of key 3"
    ),
    (
      "kafka",
      [
        op("send", #"[["send","k",17]]"#, result: #"[["send","k",[0,17]]]"#, 4100...4200),
        op("send", #"[["send","k",18]]"#, result: #"[["send","k",[0,18]]]"#, 6000...6010),
      ], "record 17 of key k"
    ),
  ]

  @Test(arguments: workloads.indices) func eachWorkloadNamesTheWriteThatWasLost(index: Int) throws {
    let (workload, spans, label) = Self.workloads[index]
    let checker = try require(WorkloadRegistry.workload(TestOptions(workload: workload, nodes: ["n0"])))
      .checker
    let recording = Recording(spans, disks: [powerLoss(change("wal", 4115, "1"), change("wal", 4150, "17"))])
    let results = explained(recording, by: checker)
    let cause = results.likelyCauses.first?.explanation ?? ""
    expectContains(cause, "n0 did not fsync `wal`")
    expectEqual(results.anomalies[0].examples[0].circumstances.first, "The last steps of \(label):")
  }

  @Test func aValueThatNobodyAddedMayComeFromAnyEarlierLoss() {
    let recording = Recording(
      [finalRead("[0]", 9000...9010)], disks: [powerLoss(change("wal", 4150, isTorn: true))])
    expectContains(
      explained(recording).consoleText, "power was lost at 4.900 s, which discarded unsynced changes to `wal`"
    )
  }

  @Test func theTroublesOfANodeAreToldInTheOrderOfTime() {
    let events = [
      DiskEvent(node: 1, time: 100.ms, .full(until: 200.ms)), sync("wal", 300...301, .failed, on: 1),
      powerLoss(
        change("a.log", 1, "12:00:00 up"), change("wal", 5, "", .creation), change("wal", 4150), on: 1),
    ]
    let recording = Recording([], disks: events)
    expectEqual(recording.disks.troubles(of: ["n0"], among: recording.nodes), nil)
    expectEqual(
      recording.disks.troubles(of: ["n0", "n1"], among: recording.nodes),
      """
      The disk of n1 was full from 0.100 s to 0.200 s.
      On n1, an fsync of `wal` failed at 0.301 s.
      On n1, power was lost at 4.900 s, and its disk lost 3 changes:
        wal: its creation and 1 write (2 bytes), from 0.005 s to 4.150 s; the data directory was not fsynced; the file was not fsynced
        a.log: 1 write (11 bytes), at 0.001 s; the file was not fsynced
      """)
  }

  @Test func aNodeThatStopsAnsweringHasItsDiskAmongTheCauses() {
    var read = op("read", 9000...14000, .info, error: "net-timeout")
    read.isFinal = true
    let recording = Recording([add("1", 10...20), read], disks: [powerLoss(change("wal", 4150))])
    let results = Results(history: recording.history, workload: SetFullChecker(add: "add")).explained(
      by: recording)
    expectContains(results.consoleText, "stopped answering.\n  On n0, power was lost at 4.900 s")
  }

  @Test func thePageAndTheDiagramShowTheDisks() throws {
    func files(_ events: [DiskEvent]) -> [String] {
      let recording = Recording(
        Self.lostElement, disks: events, trips: [message("c0", "n0", "add", 4100, 4100)])
      return Report(recording, results: explained(recording), options: [:], command: "").files.prefix(2).map(
        \.text)
    }
    let dense = (0..<2000).map { sync("db", 4300 + $0 / 10...4301 + $0 / 10) }
    let shown = files(dense + [sync("<b>", 4800...4801, .failed), powerLoss(change("<b>", 4150, "17"))])
    expectContains(shown[0], ##"<a href="#loss-4.900">power was lost at 4.900 s</a>"##)
    expectContains(shown[0], #"<tr id="loss-4.900">"#)
    expectContains(shown[0], "<code>&lt;b&gt;</code>")
    expectContains(shown[1], "fsync of db, 4.300 s to 4.500 s, 2,000 times")
    expectContains(shown[1], "failed fsync of &lt;b&gt;")
    expectContains(shown[1], "power loss, 1 change lost")
    expectLacks(files([])[0], #"id="disks""#)
    expectLacks(files([])[0], #""disks":"#)
  }
}
