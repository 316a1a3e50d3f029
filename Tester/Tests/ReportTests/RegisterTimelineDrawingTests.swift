import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyReport
import EddyRun
import Foundation
import TesterSupport
import Testing

/// Pictures of operations on a register that no order explains.
@Suite(.threaded) struct RegisterTimelineDrawingTests {
  private func picture(_ spans: [Span]) throws -> Element {
    let recording = Recording(nodes: ["n0"], spans, [])
    let results = Results(
      history: recording.history, network: NetworkStatistics(), workload: LinearizabilityChecker())
    let report = Report(recording, results: results, options: [:], command: "eddy")
    let file = try require(report.files.first { $0.name == "figure-1.svg" })
    let page = try require(report.files.first { $0.name == "index.html" })
    expectContains(page.text, ") cannot be linearized")
    return try parse(xml: file.text)
  }

  private let staleRead = [
    op("write", "[7,1]", 0...1), op("write", "[7,2]", 2...3),
    op("write", "[7,5]", 2...3, .info, error: "net-timeout"), op("read", "[7,null]", result: "[7,1]", 4...6),
  ]

  private func number(_ element: Element, _ name: String) -> Double {
    element.attributes[name].flatMap { Double($0) } ?? .nan
  }

  @Test func theOffenderIsRedAndTheOthersHaveTheirPlaces() throws {
    let picture = try picture(staleRead)
    let offenders = picture.elements("rect", style: "wrong")
    expectEqual(offenders.count, 1)
    expectEqual(
      offenders.first?.title,
      "r 1, process 3 on n0, invoked at 0.004 s (operation 6), completed at 0.006 s (operation 7)")
    expectEqual(picture.elements("rect", style: "known").count, 2)
    expectEqual(picture.elements("text", style: "rank").map(\.text), ["1", "2"])
    expectContains(picture.texts, "key 7: the red operation (r 1) cannot be linearized")
    for label in ["w 1", "w 2", "r 1"] { expectContains(picture.texts, label) }
    expectLacks(picture.texts, "w 5")
  }

  /// Circles stand within the bars, in the order of their numbers.
  @Test func everyOperationTakesEffectWithinItsTime() throws {
    let picture = try picture(staleRead)
    let circles = picture.elements("circle", style: "point").map { number($0, "cx") }
    let bars = picture.elements("rect", style: "known")
    expectEqual(circles, circles.sorted())
    for (circle, bar) in zip(circles, bars) {
      expectGreater(circle, number(bar, "x"))
      expectLess(circle, number(bar, "x") + number(bar, "width"))
    }
  }

  @Test func theRegistersValuesStandBelow() throws {
    let picture = try picture(staleRead)
    let states = picture.elements("rect", style: "state")
    expectEqual(states.map(\.title), ["key 7 is null", "key 7 is 1", "key 7 is 2"])
    // During the offender's time it is another than the one needed.
    let offender = try require(picture.elements("rect", style: "wrong").first)
    let last = try require(states.last)
    expectLess(number(last, "x"), number(offender, "x"))
    expectAtLeast(
      number(last, "x") + number(last, "width"), number(offender, "x") + number(offender, "width"))
  }

  @Test func anOperationOfUnknownOutcomeNeverEnds() throws {
    let picture = try picture([
      op("write", "[7,1]", 0...1, .info, error: "net-timeout"),
      op("read", "[7,null]", result: "[7,1]", 2...3),
      op("write", "[7,2]", 4...5), op("read", "[7,null]", result: "[7,1]", 6...7),
    ])
    let unknown = try require(picture.elements("rect", style: "unknown").first)
    let offender = try require(picture.elements("rect", style: "wrong").first)
    expectGreater(
      number(unknown, "x") + number(unknown, "width"), number(offender, "x") + number(offender, "width"))
    expectContains(unknown.title, "outcome unknown")
  }

  @Test func ofALongHistoryOnlyTheProofIsDrawn() throws {
    var spans = (0..<100).map { op("write", "[1,\($0)]", (2 * $0)...(2 * $0 + 1)) }
    spans.append(op("read", "[1,null]", result: "[1,50]", 300...301))
    let picture = try picture(spans)
    expectEqual(picture.elements("rect", style: "known").count, 2)
    expectEqual(picture.elements("rect", style: "state").first?.title, "key 1 is ?")
    expectAny(picture.texts) { $0.contains("are shown (3 of 101)") }
  }
}
