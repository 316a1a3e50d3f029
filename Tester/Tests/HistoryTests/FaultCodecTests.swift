import EddyHistory
import EddyNode
import EddyRun
import EddyStore
import EddyTiming
import Foundation
import TesterSupport
import Testing

@Suite(.threaded) struct FaultCodecTests {
  /// Faults of one kind in clusters of up to nine nodes, each written as an entry for its start and one for
  /// its end.
  func drawn(_ fault: Fault, count: Int = 60) -> [(
    record: FaultRecord, entries: [EddyHistory.Operation]
  )] {
    var random = SeededGenerator(seed: 7)
    return (0..<count).map { number in
      let cluster = RandomFaults(nodes: TestOptions.nodeNames(1 + random.below(9)))
      let record = cluster.draw(fault, &random)
      let start = 10 * number
      return (
        record, [FaultCodec.start(of: record, at: start.ms), FaultCodec.stop(of: record, at: (start + 5).ms)]
      )
    }
  }

  /// A history has shares in whole per cent.
  func expectSame(_ record: FaultRecord, _ other: FaultRecord) {
    let share = record.share.map { ($0 * 100).rounded() / 100 }
    expectEqual(other, FaultRecord(record.fault, links: record.links, victims: record.victims, share: share))
  }

  @Test(arguments: Fault.recorded) func aFaultIsReadAsItWasWritten(fault: Fault) {
    let codec = FaultCodec()
    for (record, entries) in drawn(fault) {
      if case .start(let read) = codec.decode(entries[0]) {
        expectSame(record, read)
      } else {
        Issue.record("\(entries[0].function) starts nothing")
      }
      if case .stop(let read, _) = codec.decode(entries[1]) {
        expectEqual(read, fault)
      } else {
        Issue.record("\(entries[1].function) ends nothing")
      }
    }
  }

  @Test(arguments: Fault.recorded) func aHistoryHasEveryFaultFromItsStartToItsEnd(fault: Fault) {
    let drawn = drawn(fault)
    let faults = History(drawn.flatMap(\.entries)).faults
    expectEqual(faults.count, drawn.count)
    for (read, (record, entries)) in zip(faults, drawn) {
      expectSame(record, read.record)
      expectEqual(read.fault, fault)
      #expect((read.start, read.end) == (entries[0].time, entries[1].time))
    }
  }

  @Test(arguments: [
    (
      FaultRecord(
        .partition,
        links: CutLinks(
          kind: "one", isolated: [.init(node: "n0", unheard: ["n1"]), .init(node: "n1", unheard: ["n0"])])),
      #"start-partition {"kind":"one","isolated":{"n0":["n1"],"n1":["n0"]}}"#, "stop-partition"
    ),
    (FaultRecord(.kill, victims: ["n0", "n2"]), #"kill ["n0","n2"]"#, #"start ["n0","n2"]"#),
    (FaultRecord(.pause, victims: ["n1"]), #"pause ["n1"]"#, #"resume ["n1"]"#),
    (FaultRecord(.loss, share: 0.1249), #"start-loss "12 %""#, "stop-loss"),
    (FaultRecord(.duplicate, share: 0.296), #"start-duplicate "30 %""#, "stop-duplicate"),
  ])
  func entriesAreWrittenSo(record: FaultRecord, start: String, stop: String) {
    func text(_ entry: EddyHistory.Operation) -> String {
      ([entry.function] + (entry.value.map { [$0.description] } ?? [])).joined(separator: " ")
    }
    expectEqual(text(FaultCodec.start(of: record, at: .zero)), start)
    expectEqual(text(FaultCodec.stop(of: record, at: .zero)), stop)
  }

  /// Of two kills in force each start names the nodes whose kill it ends; one of the same nodes replaces another.
  @Test func faultsOfDifferentNodesAreInForceAtOneTime() {
    func start(_ victims: String..., at time: Int) -> EddyHistory.Operation {
      FaultCodec.start(of: FaultRecord(.kill, victims: victims), at: time.ms)
    }
    func stop(_ victims: String..., at time: Int) -> EddyHistory.Operation {
      FaultCodec.stop(of: FaultRecord(.kill, victims: victims), at: time.ms)
    }
    func intervals(_ entries: [EddyHistory.Operation]) -> [String] {
      History(entries).faults.map {
        "\($0.record.label) \($0.start.nanoseconds / 1_000_000)..\(($0.end?.nanoseconds ?? 0) / 1_000_000)"
      }
    }
    expectEqual(
      intervals([start("n0", at: 1), start("n1", at: 2), stop("n0", at: 3), stop("n1", at: 4)]),
      ["kill n0 1..3", "kill n1 2..4"])
    expectEqual(
      intervals([start("n0", at: 1), start("n0", "n1", at: 2), stop("n0", "n1", at: 3)]),
      ["kill n0 1..2", "kill n0 n1 2..3"])
    // Jepsen's entry does not name them as the start did.
    expectEqual(
      intervals([start("n0", at: 1), start("n1", at: 2), stop("n0", "n1", at: 3)]),
      ["kill n0 1..3", "kill n1 2..3"])
  }

  /// Jepsen's nemeses write what was ordered, and then what came of it.
  @Test(arguments: [
    (
      "start-partition", #""majority""#, #"["isolated",{"n1":["n0"],"n0":["n1"]}]"#,
      FaultRecord(
        .partition,
        links: CutLinks(
          kind: "majority",
          isolated: [.init(node: "n1", unheard: ["n0"]), .init(node: "n0", unheard: ["n1"])]))
    ),
    ("kill", #""majority""#, #"{"n1":"killed","n2":"killed"}"#, FaultRecord(.kill, victims: ["n1", "n2"])),
    ("kill", #"["n1"]"#, #"{"n1":"killed"}"#, FaultRecord(.kill, victims: ["n1"])),
    ("pause", "null", #"{"n3":""}"#, FaultRecord(.pause, victims: ["n3"])),
  ])
  func jepsensTwoEntriesAreOneFault(
    function: String, order: String, outcome: String, record: FaultRecord
  ) throws {
    let stop = FaultCodec.stop(of: record, at: 3.ms).function
    let faults = History([
      .nemesis(function, 1, order), .nemesis(function, 2, outcome), .nemesis(stop, 3), .nemesis(stop, 4),
    ]).faults
    expectEqual(faults.count, 1)
    let fault = try require(faults.first)
    expectSame(record, fault.record)
    #expect((fault.start, fault.end) == (1.ms, 3.ms))
  }

  @Test func aFaultThatStartsAgainTakesTheOthersPlace() {
    let faults = History([.nemesis("kill", 1, #"["n0"]"#), .nemesis("kill", 2, #"["n0","n1"]"#)]).faults
    expectEqual(faults.map(\.record.label), ["kill n0", "kill n0 n1"])
    expectEqual(faults.map(\.end), [2.ms, nil])
  }

  @Test(arguments: [
    ("start-partition", "7"), ("start-partition", "[]"), ("start-partition", #"{"kind":3,"isolated":[1]}"#),
    ("kill", "null"), ("kill", "[1,2]"), ("start-loss", "0.5"), ("start-loss", #""very much""#),
  ])
  func whatAnEntryDoesNotSayStaysEmpty(function: String, value: String) throws {
    let fault = try require(History([.nemesis(function, 1, value)]).faults.first)
    expectEqual(fault.record.title, fault.fault.rawValue)
    expectEqual(fault.record.label, fault.record.title)
  }

  @Test func clientsStartNoFaults() {
    expectEmpty(History([op("kill", #"["n0"]"#, 1...2), op("start", 3...4)]).faults)
  }

  /// An entry is found by its function alone.
  @Test func noTwoFaultsShareANameOrAFunction() {
    let faults = Fault.recorded
    expectEqual(Set(faults.map { $0.rawValue }).count, faults.count)
    expectEqual(Set(faults.flatMap { [$0.entries.start, $0.entries.stop] }).count, 2 * faults.count)
    for fault in Fault.allWithDisks { expectEqual(Fault(rawValue: fault.rawValue), fault) }
  }
}
