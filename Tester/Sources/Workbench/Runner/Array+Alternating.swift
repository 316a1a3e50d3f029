import EddyText

extension Array where Element: Hashable {
  /// Takes turns between two lists, and leaves out repetitions.
  package func alternating(with other: [Element]) -> [Element] {
    let pairs: [Element] = zip(self, other).flatMap { [$0, $1] }
    return (pairs + self + other).uniqued()
  }
}
