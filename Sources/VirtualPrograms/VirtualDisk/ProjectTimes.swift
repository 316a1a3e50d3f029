import EddyText

/// Moves the modification times of a project's files before the simulated date, so that what a run writes is newer.
///
/// The files keep their order, on which `make` relies. They all fall into one second, so that a run does not depend on when
/// the project was checked out. Other files keep their times, because Python and Java validate their caches with them.
package struct ProjectTimes: Sendable {
  /// More than any clock skew, in nanoseconds.
  private static let margin: Int = 3_600_000_000_000
  package static let mostFiles: Int = 200_000

  /// Real times in nanoseconds since 1970, in ascending order.
  private var times: [Int] = []
  private var scanTime: Int = .max

  package init() {}

  /// - Parameter scanTime: When the times were read. A file that has changed since is the newest.
  package init(_ times: [Int], scanTime: Int) {
    precondition(times.count <= Self.mostFiles, "each time needs a microsecond of one second")
    (self.times, self.scanTime) = (Set(times).sorted(), scanTime)
  }

  /// - Parameter start: The simulated date.
  func shown(_ real: Int, start: Int) -> Int {
    let base: Int = start - Self.margin
    guard real > base else { return real }
    let index: Int = times.partitioningIndex { $0 >= real }
    if index == times.count || times[index] != real {
      return real < scanTime ? real : base + (Self.mostFiles + 1) * 1_000
    }
    return base + (index - times.partitioningIndex { $0 > base } + 1) * 1_000
  }
}
