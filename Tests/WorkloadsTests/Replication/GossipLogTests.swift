import EddyNode
import TestSupport
import Testing

@testable import EddyWorkloads

@Suite(.threaded) struct GossipLogTests {
  private let origin = Origin(node: 3, incarnation: 99)

  private func run(_ first: Int, _ entries: Int...) -> GossipLog.Run {
    GossipLog.Run(origin: origin, first: first, count: entries.count, values: entries.map { RawJSON($0) })
  }

  /// The new entries of a run, or nil if it is beyond a gap.
  private func apply(_ run: GossipLog.Run, to log: inout GossipLog) -> [String]? {
    log.apply(run).map { run.values.suffix($0.numbers.count).map(\.description) }
  }

  /// Such as `0: "e0" "e1", 2: 3 forgotten`.
  private func text(_ runs: [GossipLog.Run]) -> String {
    runs.map {
      "\($0.first): "
        + ($0.isForgotten ? "\($0.count) forgotten" : $0.values.map(\.description).joined(separator: " "))
    }.joined(separator: ", ")
  }

  private func lacking(_ log: GossipLog, beyond count: Int) -> String {
    var known = VersionVector()
    known.raise(0, to: count)
    return text(log.slice(beyond: known).runs)
  }

  @Test func runsApplyOnceHoweverTheyOverlap() {
    var log = GossipLog()
    expectEqual(apply(run(0, 10, 11), to: &log), ["10", "11"])
    expectEqual(apply(run(0, 10, 11), to: &log), [])
    expectEqual(apply(run(1, 11, 12), to: &log), ["12"])
    expectEqual(log.versions[0], 3)
    expectEqual(lacking(log, beyond: 1), "1: 11 12")
  }

  @Test func runBeyondAGapIsRefused() {
    var log = GossipLog()
    expectEqual(apply(run(1, 11), to: &log), nil)
    expectEqual(log.versions[0], 0)
  }

  // MARK: Forgetting

  /// A log with entries "e0", "e1" and so on of which some are forgotten.
  private func log(of count: Int, without forgotten: Int...) -> GossipLog {
    var log = GossipLog()
    let index = log.index(of: origin)
    for number in 0..<count { _ = log.append(RawJSON(string: "e\(number)"), origin: index) }
    for number in forgotten { log.forget(EntryID(origin: index, number: number), isSuperseded: true) }
    return log
  }

  @Test func forgottenEntriesAreCountedRatherThanSent() {
    expectEqual(lacking(log(of: 5), beyond: 3), #"3: "e3" "e4""#)
    expectEqual(
      lacking(log(of: 6, without: 0, 1, 4), beyond: 0),
      #"0: 2 forgotten, 2: "e2" "e3", 4: 1 forgotten, 5: "e5""#)
    expectEqual(
      lacking(log(of: 6, without: 1, 2, 3, 5), beyond: 2), #"2: 2 forgotten, 4: "e4", 5: 1 forgotten"#)
    expectEqual(lacking(log(of: 3, without: 0, 1, 2), beyond: 0), "0: 3 forgotten")
  }

  @Test func whoeverLacksThemKnowsThemByTheirNumber() {
    var other = log(of: 1)
    let sent = log(of: 6, without: 0, 1, 4).slice(beyond: VersionVector()).runs
    expectEqual(sent.flatMap { apply($0, to: &other) ?? ["gap"] }, [#""e2""#, #""e3""#, #""e5""#])
    expectEqual(other.versions[0], 6)
    expectEqual(lacking(other, beyond: 1), #"1: 1 forgotten, 2: "e2" "e3", 4: 1 forgotten, 5: "e5""#)
    expectEqual(sent.flatMap { apply($0, to: &other) ?? ["gap"] }, [])
  }

  @Test func whatIsForgottenTakesNoMemory() {
    var log = log(of: 0)
    for number in 0..<10_000 {
      let id = log.append(RawJSON(string: "x"), origin: 0)
      if number > 0 { log.forget(EntryID(origin: 0, number: id.number - 1), isSuperseded: true) }
    }
    expectLess("\(log)".count, 1000)
    expectEqual(lacking(log, beyond: 0), #"0: 9999 forgotten, 9999: "x""#)
  }

  @Test func runBeyondAllNumbersIsRefused() {
    var log = log(of: 2)
    let endless = GossipLog.Run(origin: origin, first: 2, count: (1 << 50) - 2)
    expectEqual(apply(endless, to: &log), nil)
    expectEqual(log.versions[0], 2)
  }

  // MARK: Incarnations

  private func run(incarnation: Int, _ first: Int, _ entries: Int...) -> GossipLog.Run {
    .init(
      origin: Origin(node: 3, incarnation: incarnation), first: first,
      count: entries.count, values: entries.map { RawJSON($0) })
  }

  @Test func incarnationsOfANodeAreDifferentOrigins() {
    var log = GossipLog()
    expectEqual(apply(run(0, 10), to: &log), ["10"])
    expectEqual(apply(run(incarnation: 100, 0, 10), to: &log), ["10"])
    expectEqual(log.origins.count, 2)
  }

  @Test func aSliceEndsWithTheEntryThatFillsIt() {
    let slices = [1, 42, 43, 999].map { log(of: 9).slice(beyond: VersionVector(), room: $0) }
    expectEqual(slices.map { $0.reach[0] }, [1, 2, 3, 9])
    expectEqual(slices.map(\.isComplete), [false, false, false, true])
  }
}
