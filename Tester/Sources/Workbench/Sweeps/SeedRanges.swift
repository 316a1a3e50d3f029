import EddyHistory

/// Seeds that were run, or are to be run: ranges in ascending order that neither meet nor overlap.
package struct SeedRanges: Equatable, Sendable {
  package private(set) var ranges: [ClosedRange<UInt64>] = []

  package init(_ ranges: some Sequence<ClosedRange<UInt64>> = []) {
    for range in ranges.sorted(by: { $0.lowerBound < $1.lowerBound }) {
      if let last = self.ranges.last,
        range.lowerBound <= last.upperBound || range.lowerBound == last.upperBound + 1
      {
        self.ranges[self.ranges.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
      } else {
        self.ranges.append(range)
      }
    }
  }

  /// The number of seeds, or the largest number that there is.
  package var count: Int {
    ranges.reduce(0) { total, range in
      let (sum, isTooLarge) = total.addingReportingOverflow(
        Int(clamping: range.upperBound - range.lowerBound))
      return isTooLarge || sum == .max ? .max : sum + 1
    }
  }

  /// From the first seed to the last. There must be a seed.
  package var bounds: ClosedRange<UInt64> { ranges[0].lowerBound...ranges[ranges.count - 1].upperBound }

  /// The only range; nil if there are gaps.
  var contiguous: ClosedRange<UInt64>? { ranges.count == 1 ? ranges[0] : nil }

  /// Those of the seeds that are in a range.
  package func within(_ limits: ClosedRange<UInt64>) -> SeedRanges {
    let parts: [ClosedRange<UInt64>] = ranges.filter { $0.overlaps(limits) }.map { $0.clamped(to: limits) }
    return SeedRanges(parts)
  }

  func adding(_ seeds: [UInt64]) -> SeedRanges { SeedRanges(ranges + seeds.map { $0...$0 }) }

  /// O(log n).
  package func contains(_ seed: UInt64) -> Bool { first(endingAtOrAfter: seed).first?.contains(seed) == true }

  func overlaps(_ other: SeedRanges) -> Bool { missing(from: other) != other }

  private func first(endingAtOrAfter seed: UInt64) -> ArraySlice<ClosedRange<UInt64>> {
    ranges[ranges.partitioningIndex { $0.upperBound >= seed }...]
  }

  /// The seeds of other ranges that are not among these.
  func missing(from others: SeedRanges) -> SeedRanges {
    SeedRanges(others.ranges.flatMap { missing(from: $0).ranges })
  }

  /// The seeds of a range that are not among these.
  func missing(from range: ClosedRange<UInt64>) -> SeedRanges {
    var missing: [ClosedRange<UInt64>] = []
    var next: UInt64? = range.lowerBound
    for known in first(endingAtOrAfter: range.lowerBound).prefix(while: range.overlaps) {
      if let start = next, start < known.lowerBound { missing.append(start...(known.lowerBound - 1)) }
      next = known.upperBound < range.upperBound ? known.upperBound + 1 : nil
    }
    if let start = next { missing.append(start...range.upperBound) }
    return SeedRanges(missing)
  }

  /// Removes and returns the first seeds, at most `count` of them and without a gap.
  mutating func takeFirst(_ count: UInt64) -> ClosedRange<UInt64>? {
    guard let first = ranges.first else { return nil }
    guard first.upperBound - first.lowerBound >= count else { return ranges.removeFirst() }
    ranges[0] = (first.lowerBound + count)...first.upperBound
    return first.lowerBound...(first.lowerBound + (count - 1))
  }
}

/// A part of a sweep, such as 2/8: the second of eight parts of about the same length.
package struct SweepPart: Equatable, Sendable {
  package let number: Int
  package let count: Int

  /// Nil unless the text is a part.
  package init?(_ text: String) {
    let numbers = text.split(separator: "/", omittingEmptySubsequences: false).map { Int($0) }
    guard numbers.count == 2, let number = numbers[0], let count = numbers[1], number >= 1, number <= count
    else {
      return nil
    }
    (self.number, self.count) = (number, count)
  }

  /// The seeds of this part; nil if there are fewer seeds than parts, and none for this one.
  package func seeds(of all: SeedRanges) -> SeedRanges? {
    let (size, rest) = all.count.quotientAndRemainder(dividingBy: count)
    var skipped = (number - 1) * size + min(number - 1, rest)
    var left = size + (number <= rest ? 1 : 0)
    var own: [ClosedRange<UInt64>] = []
    for range in all.ranges {
      let start = min(skipped, range.count)
      let length = min(left, range.count - start)
      (skipped, left) = (skipped - start, left - length)
      if length > 0 {
        own.append((range.lowerBound + UInt64(start))...(range.lowerBound + UInt64(start + length - 1)))
      }
    }
    return own.isEmpty ? nil : SeedRanges(own)
  }
}
