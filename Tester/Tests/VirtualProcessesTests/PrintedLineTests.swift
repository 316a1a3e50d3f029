import EddyTiming
import TesterSupport
import Testing

@testable import EddyVirtualProcesses

/// How `--verify` shows where two runs part.
@Suite(.threaded) struct PrintedLineTests {
  private func difference(_ texts: [String], _ nanoseconds: [Int]) -> [Substring] {
    let runs = zip(texts, nanoseconds).map {
      [PrintedLine(time: Instant(nanoseconds: $1), node: 0, text: Array($0.utf8), calls: [])]
    }
    return PrintedLine.firstDifference(runs[0], runs[1], nodes: ["n0"])?.split(separator: "\n") ?? []
  }

  @Test func aLongLineIsShownWhereItDiffers() throws {
    let start = String(repeating: "x", count: 1000)
    let lines = difference([start + "17", start + "18"], [5, 5])
    try requireEqual(lines.count, 3)
    expectSuffix(lines[1], "x17")
    expectSuffix(lines[2], "x18")
  }

  @Test func aLineAtAnotherNanosecondIsCalledSo() throws {
    let lines = difference(["a", "a"], [1_000_000_001, 1_000_000_002])
    try requireEqual(lines.count, 3)
    #expect(lines[0].contains("the same output at a different time"))
    expectContains(String(lines[1]), "1,000,000,001 ns")
    expectContains(String(lines[2]), "1,000,000,002 ns")
  }
}
