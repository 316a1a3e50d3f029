import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddyTiming
import Expectations
import HistoryScripts
import TestThreads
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
@Suite(.threaded) struct DiskAccountTests {
  private static let lostElement = [add("17", 4100...4200), finalRead("[]", 9000...9010)]
  private static let head = "n0 acknowledged add 17 at 4.200 s (operation 1)"

  private func explained(_ recording: Recording, by checker: some Checker = SetFullChecker(add: "add"))
    -> Results
  {
    let results = Results(history: recording.history, workload: checker).explained(by: recording)
    expectEqual(results.validity, .invalid)
    return results
  }

  private func sentences(_ events: DiskEvent..., isStrict: Bool = false, nemesis: [Operation] = [])
    -> [String]
  {
    var recording = Recording(Self.lostElement, disks: events, nemesis: nemesis)
    recording.disks.isStrict = isStrict
    return explained(recording).anomalies[0].examples[0].circumstances
  }

  @Test func aValueThatWasNotSyncedIsTheLikelyCauseEverywhere() {
    let recording = Recording(Self.lostElement, disks: [powerLoss(change("wal/0001", 4150, "17\n"))])
    let results = explained(recording)
    let sentence =
      "\(Self.head). n0 wrote the data to `wal/0001` but did not fsync the file. On n0, power was lost at 4.900 s."
    let cause = """
      An acknowledged write was not fsynced before a power loss. n0 wrote the data of operation 1 to \
      `wal/0001` but did not fsync the file. On n0, power was lost at 4.900 s.
      """
    let block = cause.replacing(". ", with: ".\n  ")
    expectContains(results.consoleText, "\nLikely cause: \(block)\n")
    expectEqual(results.summary.likelyCauses, [cause])
    expectEqual(
      results.anomalies[0].examples[0].circumstances,
      [
        sentence, "n0 had not fsynced a file with that name since the workload started.",
      ])
    expectEqual(
      results.briefCause(in: recording.disks, recording.history, nodes: recording.nodes),
      "n0 did not fsync wal/0001")
  }

  static let variants: [([DiskEvent], String)] = [
    (
      [sync("wal", 3000...3001), powerLoss(change("wal", 4150, "17"))],
      "n0 last fsynced the file at 3.001 s."
    ),
    ([powerLoss(change("wal", 4150))], ". n0 probably wrote the data to `wal` but did not fsync the file."),
    ([powerLoss(change("wal", 4150, "170 n17 1.17 08:17"))], ". n0 probably wrote the data to `wal`"),
    (
      [powerLoss(change("a", 4150), change("b", 4800, "16 17"))],
      ". n0 wrote the data to `b` only after the acknowledgment, at 4.800 s, but did not"
    ),
    (
      [sync("b", 4300...4301), powerLoss(change("b", 4800, "17"))],
      ". n0 wrote the data to `b` later, at 4.800 s, but did not"
    ),
    ([powerLoss(change("wal", 4300))], ". n0 probably wrote the data to `wal` only after the acknowledgment"),
    (
      [sync("wal", 4890...4900, .cut), powerLoss(change("wal", 4150, "17", .write, .syncRunning))],
      " but the fsync, started at 4.890 s, was still running."
    ),
    (
      [sync("wal", 4160...4170, .failed), powerLoss(change("wal", 4150, "17", .write, .syncFailed))],
      " but continued after the fsync had failed at 4.170 s."
    ),
    (
      [sync("wal", 4160...4170), powerLoss(change("wal", 3000, "9", .write, .syncFailed))],
      "after a failed fsync of its write at 3.000 s. On n0, power was lost at 4.900 s. That left a hole at byte 100"
    ),
    (
      [sync("d/wal", 4160...4170), powerLoss(change("d/wal", 10, "\u{1}", .creation, .directoryUnsynced))],
      " and fsynced the file, but not the directory `d` after creating `d/wal` at 0.010 s."
    ),
    (
      [
        sync("new", 4150...4160),
        powerLoss(change("set", 4170, "[17]", .renaming, .directoryUnsynced, from: "new")),
      ],
      ". n0 wrote the data to `set` and fsynced the file, but not the data directory after renaming `new` to `set`."
    ),
    (
      [powerLoss(change("map", 4150, "17", .mappedWrite))],
      ". n0 wrote the data to `map` through a memory map but did not fsync the file."
    ),
    (
      [powerLoss(change("wal", 4150, "17", isTorn: true))],
      "part of that write (a torn write), which can happen"
    ),
    (
      [powerLoss(change("server.log", 4110, "12:00:04 added 17"), change("data", 4150))],
      "probably wrote the data to `data` but"
    ),
    (
      [powerLoss()],
      ". n0 had no pending disk write for this operation. On n0, power was lost at 4.900 s. The value was only in memory"
    ),
    ([sync("wal", 4150...4160), powerLoss(change("wal", 4300))], ". n0 had fsynced `wal` by then."),
    (
      [sync("wal", 4150...4160), powerLoss(change("x.log", 4110, "we have added 17"))],
      "the bug is in recovery or replication"
    ),
    ([sync("wal", 4150...4160, on: 1), powerLoss(), powerLoss(on: 1)], ". n1 had fsynced `wal` by then."),
    ([sync("wal", 4500...4501), powerLoss()], "Either the value was still only in memory"),
    (
      [powerLoss(change("wal", 4150, "17"), on: 1)],
      ". n1 wrote the data to `wal` but did not fsync the file. On n1, power was lost"
    ),
    (
      [
        powerLoss(change("wal", 4150, "17")), powerLoss(change("wal", 4150, "17"), on: 1),
        powerLoss(change("b", 4190, "17"), at: 5000, on: 2),
      ],
      "n1 and n2 (in `b` at 5.000 s) lost the data too."
    ),
  ]

  @Test(arguments: variants.indices) func eachWayToLoseAValueHasItsWords(variant: Int) {
    let (events, words) = Self.variants[variant]
    let text = explained(Recording(Self.lostElement, disks: events)).anomalies[0].examples[0].text
    expectContains(text, words)
  }

  @Test func sharedMemoryAndTablesBehindALogOfWritesAreNotBlamed() {
    let map = LostChange(.mappedWrite, .unsynced, start: 0.ms, time: 4900.ms, file: "shm", bytes: [1])
    let lost = powerLoss(map, change("table", 4300))
    expectContains(sentences(lost)[0], "probably wrote the data to `shm`")
    let text = sentences(sync("wal", 3000...3001), sync("wal", 3200...3201), sync("wal", 3400...3401), lost)[
      0]
    #expect(
      text.hasSuffix("The value was probably only in memory, so a process crash would also lose it."),
      "\(text)")
  }

  @Test func nothingIsClaimedThatDoesNotFollow() {
    #expect(sentences(powerLoss(change("wal", 100, "17"), at: 4000)).isEmpty)
    #expect(sentences(powerLoss(change("wal", 4150, "17"), at: 9500)).isEmpty)
    #expect(sentences(powerLoss(omitted: 5)).isEmpty)
    #expect(sentences(powerLoss(change("wal", 6000), at: 7000)).isEmpty)
  }

  @Test func aDigitInBinaryDataIsNoProof() {
    let noise = String(repeating: "\u{1}", count: 4000)
    #expect(!change("f", 0, noise + "7\u{2}").has(Array("7".utf8)))
    #expect(change("f", 0, noise + "789\u{2}").has(Array("789".utf8)))
  }

  @Test func whatOnlyPOSIXLosesIsSaid() {
    let (synced, lost) = (
      sync("wal", 4160...4170), powerLoss(change("wal", 10, "17", .creation, .directoryUnsynced))
    )
    expectEqual(
      sentences(synced, lost, isStrict: true).last,
      "POSIX allows losing this change, but ext4 would have kept it.")
    #expect(!sentences(powerLoss(change("wal", 4150, "17")), isStrict: true).joined().contains("POSIX"))
  }

  @Test func aMajorityThatForgotIsNamed() {
    func cut(_ node: String, _ others: [String], _ time: Int) -> Operation {
      let rest = others.map { #""\#($0)":["\#(node)"]"# }.joined(separator: ",")
      return .nemesis("start-partition", time, #"{"kind":"one","isolated":{"\#(node)":\#(others),\#(rest)}}"#)
    }
    let nemesis = [
      cut("n2", ["n0", "n1"], 3000), cut("n1", ["n0", "n2"], 5000), .nemesis("stop-partition", 8000),
    ]
    let lost = powerLoss(change("wal", 4150, "17"))
    expectEqual(
      sentences(lost, nemesis: nemesis)[1],
      """
      n2 had been partitioned away or down since before the operation. n0 and n2 formed a majority \
      without the data. n1, which may still have had the data, was partitioned away from 5.000 s to \
      8.000 s.
      """)
    #expect(!sentences(lost, nemesis: Array(nemesis[1...])).joined().contains("majority"))
  }

  @Test func aDiskIsNotBlamedForWhatHappensWithoutLosses() {
    let recording = Recording(Self.lostElement, disks: [powerLoss(change("wal", 4150, "17"))])
    let results = Results(history: recording.history, workload: SetFullChecker(add: "add"))
    let explained = results.explained(
      by: recording, reruns: FakeReruns { _ in results })
    #expect(!explained.consoleText.contains("wal"))
  }

  static let workloads: [(String, [Span], String)] = [
    ("g-counter", [add("2", 10...20), add("3", 4100...4200), finalRead("2", 9000...9010)], "add 3"),
    (
      "unique-ids", [op("generate", result: "17", 4100...4200), op("generate", result: "17", 6000...6010)],
      "the ID 17"
    ),
    (
      "lin-kv",
      [
        op("write", "[0,1]", 4110...4120), op("write", "[0,17]", 4130...4200),
        op("read", "[0,null]", result: "[0,1]", 6000...6010),
      ],
      "write 17 to key 0"
    ),
    (
      "txn-list-append",
      [
        op("txn", #"[["append",3,17]]"#, 4100...4200),
        op("txn", #"[["r",3,null]]"#, result: #"[["r",3,[]]]"#, 6000...6010),
      ],
      "append 17 to key 3"
    ),
    (
      "txn-list-append",
      [
        op("txn", #"[["append",3,17]]"#, 4100...4200),
        op("txn", #"[["r",3,null]]"#, result: #"[["r",3,[17]]]"#, 4300...4310),
        op("txn", #"[["append",3,18]]"#, 6000...6010),
        op("txn", #"[["r",3,null]]"#, result: #"[["r",3,[18]]]"#, 6100...6110),
      ], "append 17 to key 3"
    ),
    (
      "kafka",
      [
        op("send", #"[["send","k",17]]"#, result: #"[["send","k",[0,17]]]"#, 4100...4200),
        op("send", #"[["send","k",18]]"#, result: #"[["send","k",[0,18]]]"#, 6000...6010),
      ], "send 17 to key k"
    ),
  ]

  @Test(arguments: workloads.indices) func eachWorkloadNamesTheWriteThatWasLost(index: Int) throws {
    let (workload, spans, label) = Self.workloads[index]
    let checker = try #require(WorkloadRegistry.workload(TestOptions(workload: workload, nodes: ["n0"])))
      .checker
    let recording = Recording(spans, disks: [powerLoss(change("wal", 4115, "1"), change("wal", 4150, "17"))])
    let results = explained(recording, by: checker)
    let cause = results.likelyCauses.first?.explanation ?? ""
    #expect(
      cause.hasPrefix("An acknowledged write was ") && cause.contains(" to `wal` but did not"), "\(cause)")
    let story = results.anomalies[0].examples[0].circumstances.first ?? ""
    #expect(story.hasPrefix("n0 acknowledged \(label) at 4.200 s"), "\(story)")
  }

  @Test(arguments: [true, false]) func aValueThatNobodyAddedPointsToATornFileOrToZeros(isTorn: Bool) {
    let recording = Recording(
      [finalRead("[0]", 9000...9010)], disks: [powerLoss(change("wal", 4150, isTorn: isTorn))])
    expectContains(
      explained(recording).consoleText, "power was lost at 4.900 s, which may have corrupted `wal`")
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
    expectContains(results.consoleText, "perhaps because of its disk.\n  On n0, power was lost at 4.900 s")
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
    #expect(shown[0].contains(#"<tr id="loss-4.900">"#) && shown[0].contains("<code>&lt;b&gt;</code>"))
    expectContains(shown[1], "fsync of db, 4.300 s to 4.500 s, 2,000 times")
    #expect(shown[1].contains("failed fsync of &lt;b&gt;") && shown[1].contains("power loss, 1 change lost"))
    #expect(!files([])[0].contains(#"id="disks""#) && !files([])[0].contains(#""disks":"#))
  }
}
