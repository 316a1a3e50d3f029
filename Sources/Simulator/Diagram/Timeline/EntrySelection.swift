import EddyRecords

/// The indices of the entries of a history that are drawn: all of them, or those near the ones that matter.
///
/// A page embeds and draws ten thousand operations, so that the others need no events.
package struct EntrySelection: RandomAccessCollection {
  /// The number of entries of which all are drawn, and around the first of those that matter.
  static let limit = 100_000
  /// The number of entries around each of the others.
  private static let share = 2000

  private let indices: [Int]?
  private let all: Range<Int>

  /// - Parameter focus: The entries that matter, the most important one last; the first of all if there is none. Nil for
  ///   all entries.
  init(_ history: History, around focus: [Int]?) {
    all = history.indices
    guard let focus, history.count > Self.limit else {
      indices = nil
      return
    }
    var isChosen: [Bool] = Array(repeating: false, count: history.count)
    func choose(around entry: Int, _ count: Int) {
      let start = Swift.max(0, Swift.min(entry - count / 2, history.count - count))
      for index in start..<start + count { isChosen[index] = true }
    }
    choose(around: focus.last ?? 0, Self.limit)
    for entry in focus where history.indices.contains(entry) && !isChosen[entry] {
      choose(around: entry, Self.share)
    }
    // An operation is drawn whole.
    indices = history.indices.filter { isChosen[$0] || history.partner(of: $0).map { isChosen[$0] } == true }
  }

  package var startIndex: Int { 0 }
  package var endIndex: Int { indices?.count ?? all.count }
  package subscript(position: Int) -> Int { indices?[position] ?? position }
}
