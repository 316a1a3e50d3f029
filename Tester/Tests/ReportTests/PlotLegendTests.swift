import EddyTiming
import TesterSupport
import Testing

@testable import EddyDiagnosis
@testable import EddyReport

/// The legends of plots, which a workload with many functions makes long.
@Suite(.threaded) struct PlotLegendTests {
  private func keys(_ count: Int) throws -> (height: Double, keys: [(x: Double, y: Double, text: String)]) {
    let frame = PlotFrame(
      title: "Latency of each operation", unit: "ms", duration: 10, value: .linear(upTo: 5), faults: [])
    let names = (0..<count).map {
      PlotFrame.Key("replicate-and-acknowledge-\($0)") { svg in svg.raw("<circle/>") }
    }
    let svg = frame.picture("latency", keys: names) { _ in }.svg
    let places = svg.matches(of: /translate\(([\d.]+),([\d.]+)\)"><circle\/><text[^>]*>([^<]*)</).map {
      (Double($0.1)!, Double($0.2)!, String($0.3))
    }
    return (Double(try require(svg.firstMatch(of: /height="([\d.]+)"/)).1)!, places)
  }

  @Test func aShortLegendStandsBesideTheTitle() throws {
    let (height, keys) = try keys(2)
    expectEqual(keys.map(\.y), [14, 14])
    expectEqual(height, PlotFrame.height)
  }

  @Test func aLongLegendHasRowsAndNothingOfItIsCutOff() throws {
    let (height, keys) = try keys(12)
    expectEqual(keys.count, 12)
    expectEach(keys) { $0.x + 14 + textWidth($0.text, size: 12) <= PlotFrame.width }
    let rows = Set(keys.map(\.y)).sorted()
    expectGreater(rows.count, 1)
    expectEqual(height, PlotFrame.height + (rows.last ?? 0) - 14)
  }
}
