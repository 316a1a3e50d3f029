import EddyHistory
package import EddyWire

/// A set of integers as disjoint closed ranges, ascending, with a gap between any two.
///
/// The integers have 128 bits, twice the width of those in a history, so that no sum overflows.
///
/// The sums of n numbers can be 2ⁿ ranges. So there is a limit: beyond it the set also has the integers of the narrowest
/// gaps.
package struct IntegerRanges: Hashable, CustomStringConvertible {
  /// The maximum number of ranges.
  private let limit: Int

  private(set) var ranges: [ClosedRange<Int128>]

  package init(_ integer: Int128, limit: Int = 512) { self.init(integer...integer, limit: limit) }

  package init(_ range: ClosedRange<Int128>, limit: Int) {
    ranges = [range]
    self.limit = limit
  }

  /// From the least integer to the greatest.
  package var bounds: ClosedRange<Int128> { ranges[0].lowerBound...ranges[ranges.count - 1].upperBound }

  /// Whether the set contains the integer. O(log n).
  package func contains(_ integer: Int) -> Bool {
    let integer = Int128(integer)
    let index = ranges.partitioningIndex { $0.upperBound >= integer }
    return index < ranges.count && ranges[index].contains(integer)
  }

  /// Forms the union with a copy of the set in which every integer is greater by `delta`. O(n log n).
  package mutating func formUnion(shiftedBy delta: Int) {
    guard delta != 0 else { return }
    // One range that overlaps its shifted copy only grows.
    if ranges.count == 1, ranges[0].upperBound - ranges[0].lowerBound + 1 >= Int128(delta.magnitude) {
      ranges[0] = ranges[0].lowerBound + Int128(min(delta, 0))...ranges[0].upperBound + Int128(max(delta, 0))
    } else {
      formUnion(shifted(by: Int128(delta)))
    }
  }

  /// The set in which every integer is greater by `delta`. O(n).
  package func shifted(by delta: Int128) -> IntegerRanges {
    var shifted = self
    shifted.ranges = ranges.map { $0.lowerBound + delta...$0.upperBound + delta }
    return shifted
  }

  /// Adds the integers of another set. O(n log n).
  package mutating func formUnion(_ other: IntegerRanges) {
    if other.ranges.count == 1, ranges.count == 1, ranges[0].overlaps(other.ranges[0]) {
      ranges[0] =
        min(
          ranges[0].lowerBound, other.ranges[0].lowerBound)...max(
          ranges[0].upperBound, other.ranges[0].upperBound)
      return
    }
    let sorted = (ranges + other.ranges).sorted { $0.lowerBound < $1.lowerBound }
    ranges = Self.joined(sorted, acrossGapsUpTo: 0)
    guard ranges.count > limit else { return }
    let gaps = zip(ranges, ranges.dropFirst()).map { $1.lowerBound - $0.upperBound - 1 }.sorted()
    ranges = Self.joined(ranges, acrossGapsUpTo: gaps[gaps.count - limit / 2])
  }

  /// Joins ranges that overlap or have at most `width` integers between them. They are ordered by their lower bounds.
  private static func joined(
    _ ranges: [ClosedRange<Int128>], acrossGapsUpTo width: Int128
  ) -> [ClosedRange<Int128>] {
    var joined = [ranges[0]]
    for range in ranges.dropFirst() {
      let last = joined[joined.count - 1]
      if range.lowerBound <= last.upperBound + 1 + width {
        joined[joined.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
      } else {
        joined.append(range)
      }
    }
    return joined
  }

  /// Maelstrom's form: an array of pairs, each a range's bounds.
  package var json: JSONValue {
    .array(
      ranges.map {
        [.integer(Int(clamping: $0.lowerBound)), .integer(Int(clamping: $0.upperBound))]
      })
  }

  /// The ranges in words, such as "5, 7 or from 9 to 12".
  package var description: String {
    let runs = ranges.map {
      $0.lowerBound == $0.upperBound ? "\($0.lowerBound)" : "from \($0.lowerBound) to \($0.upperBound)"
    }
    guard let last = runs.last, runs.count > 1 else { return runs[0] }
    return runs.dropLast().joined(separator: ", ") + " or " + last
  }
}
