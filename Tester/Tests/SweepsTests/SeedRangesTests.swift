import TesterSupport
import Testing

@testable import EddySweeps

/// Which seeds a process of a sweep is to run.
@Suite(.threaded) struct SeedRangesTests {
  @Test func partsOfASweepHaveEachSeedOnce() throws {
    for (first, count, parts) in [(1, 1000, 7), (0, 3, 3), (5, 2, 4)] {
      let all = UInt64(first)...UInt64(first + count - 1)
      let ranges = try (1...parts).compactMap {
        try require(SweepPart("\($0)/\(parts)")).seeds(of: SeedRanges([all]))?.contiguous
      }
      expectEqual(ranges.flatMap(\.self), Array(all))
      let (fewest, most): (Int, Int) = (ranges.map(\.count).min() ?? 0, ranges.map(\.count).max() ?? 0)
      expectAtMost(most - fewest, 1)
    }
    for text in ["0/3", "4/3", "1/0", "1", "1/2/3", "a/2", "-1/2", ""] {
      expectEqual(SweepPart(text), nil, "\(text)")
    }
  }

  @Test func whatIsDoneIsNotRunAgain() {
    let done = SeedRanges([7...9, 2...3, 4...4, 12...20])
    expectEqual(done.ranges, [2...4, 7...9, 12...20])
    expectEqual(done.count, 15)
    var missing = done.missing(from: 1...15)
    expectEqual(missing.ranges, [1...1, 5...6, 10...11])
    expectEqual(missing.takeFirst(5), 1...1)
    expectEqual(missing.takeFirst(1), 5...5)
    expectEqual(missing.takeFirst(1), 6...6)
    expectEqual(missing.takeFirst(2), 10...11)
    expectEqual(missing.takeFirst(2), nil)
    expectEqual(
      SeedRanges([0...UInt64.max - 1]).missing(from: 5...UInt64.max).ranges, [UInt64.max...UInt64.max])
    expectEqual(
      SeedRanges([0...UInt64.max - 1, UInt64.max...UInt64.max]).missing(from: 5...UInt64.max).ranges, [])
    expectEqual(SeedRanges([0...UInt64.max]).count, .max)
    expectEqual(SeedRanges([0...5, 7...UInt64.max]).count, .max)
  }
}
