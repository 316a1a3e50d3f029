import EddyText

/// Moves the modification times of files before the simulated date, so that what a run writes is newer.
///
/// **Design.** Files keep their order, on which `make` and `javac` rely, but a run must not depend on when the project was
/// checked out. So the project's files that were written together, as by a checkout, form a batch. Batches are shown 2 s
/// apart, and the files of one batch 1 ns apart. Any other file falls into the second after the batch that precedes it.
package struct ProjectTimes: Sendable {
  /// Tells a file from those of other batches, and from most of its own.
  package struct Stamp: Hashable, Sendable {
    let time: Int
    let size: Int

    package init(time: Int, size: Int) { (self.time, self.size) = (time, size) }
  }

  package static let mostFiles: Int = 200_000
  private static let second: Int = 1_000_000_000
  private static let longestGapInBatch: Int = second / 10
  /// More than any clock skew.
  private static let margin: Int = 3_600 * second

  /// Real times in nanoseconds since 1970, in ascending order.
  private let times: [Int]
  /// For each time, the number of its batch, and its place in that.
  private var places: [(batch: Int, rank: Int)] = []
  private let movedSources: Set<Stamp>

  /// - Parameters:
  ///   - times: Those of the project's regular files.
  ///   - movedSources: Its Python files, except those whose cached bytecode must stay valid.
  package init(_ times: [Int], movedSources: Set<Stamp>) {
    precondition(times.count <= Self.mostFiles, "each batch needs two seconds")
    (self.times, self.movedSources) = (Set(times).sorted(), movedSources)
    for (index, time) in self.times.enumerated() {
      let last: (batch: Int, rank: Int) = places.last ?? (0, 0)
      let isInBatch: Bool = index > 0 && time - self.times[index - 1] <= Self.longestGapInBatch
      places.append(isInBatch ? (last.batch, last.rank + 1) : (last.batch + 1, 0))
    }
  }

  /// - Parameters:
  ///   - start: The simulated date.
  ///   - name: Returns the file's name or path.
  func shown(_ file: Stamp, isDirectory: Bool, start: Int, name: () -> String) -> Int {
    let end: Int = start - Self.margin
    let base: Int = end - 2 * (Self.mostFiles + 1) * Self.second
    guard file.time > base else { return file.time }
    // Any run may have changed a directory, by storing its results there.
    if isDirectory { return end }
    // Python and Java validate their caches with these times.
    let path: String = name()
    if path.hasSuffix(".py") && !movedSources.contains(file) { return file.time }
    let later: Int = times.partitioningIndex { $0 > file.time }
    let old: Int = times.partitioningIndex { $0 > base }
    let batch: Int = later > old ? places[later - 1].batch - places[old].batch + 1 : 0
    let batchStart: Int = base + 2 * batch * Self.second
    if later > old, times[later - 1] == file.time { return batchStart + places[later - 1].rank }
    return path.hasSuffix(".jar")
      ? file.time : batchStart + Self.second + min((file.time - base) / Self.second, Self.second - 1)
  }
}
