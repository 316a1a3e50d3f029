import EddyBasics
import EddyTiming
package import EddyWire

/// The effect of the fault `late`: a share of the messages takes longer.
package struct Lateness: Equatable, Sendable {
  package let share: Double
  package let delay: ClosedRange<Duration>
  /// Nil for all links.
  package let links: Partition?
}

extension ClosedRange<Duration> {
  /// Reads `0.5..2`, `500ms..2s` or `0.5`; nil for any other text.
  package init?(secondsText text: some StringProtocol) {
    let ends = text.split(separator: "..", maxSplits: 1, omittingEmptySubsequences: false)
      .map { TimeText.number(String($0)) }
    guard let first = ends[0], let last = ends[ends.count - 1], 0 <= first, first <= last, last <= 1e6 else {
      return nil
    }
    self =
      Duration.nanoseconds(Int((first * 1e9).rounded()))...Duration.nanoseconds(Int((last * 1e9).rounded()))
  }

  package var secondsText: String {
    [lowerBound, upperBound].uniqued().map { (Double($0.nanoseconds) / 1e9).shortest }.joined(separator: "..")
  }

  package func randomValue(_ random: inout SeededGenerator) -> Duration {
    lowerBound + .nanoseconds(random.below((upperBound - lowerBound).nanoseconds + 1))
  }
}
