/// An entry of a Raft log, without its command.
package struct LogPosition: Hashable, Sendable, CustomStringConvertible {
  package var index: Int
  package var term: Int

  /// The position before the first entry.
  package static let zero = LogPosition(index: 0, term: 0)

  package init(index: Int, term: Int) {
    self.index = index
    self.term = term
  }

  /// Whether a log that ends here is more up to date than a log that ends with another entry.
  func isAhead(of other: LogPosition) -> Bool { (term, index) > (other.term, other.index) }

  package var description: String { "\(index):\(term)" }
}

/// The terms of a Raft log's entries. Its size depends on the number of terms, not on the number of entries.
package struct LogOutline: Equatable, Sendable {
  /// Consecutive entries of one term.
  package struct Span: Equatable, Sendable {
    package var indices: ClosedRange<Int>
    package var term: Int

    var last: LogPosition { LogPosition(index: indices.upperBound, term: term) }
  }

  /// The last entry in the snapshot; zero without a snapshot.
  package let snapshot: LogPosition
  /// The entries after the snapshot, in order and without gaps.
  package private(set) var spans: [Span] = []

  /// - Parameter ends: The last entry of each term, ordered by index. Entries that the snapshot covers are ignored.
  package init(snapshot: LogPosition = .zero, ends: [LogPosition] = []) {
    self.snapshot = snapshot
    for end in ends where end.index > last.index {
      let first = spans.last?.term == end.term ? spans.removeLast().indices.lowerBound : last.index + 1
      spans.append(Span(indices: first...end.index, term: end.term))
    }
  }

  package var last: LogPosition { spans.last?.last ?? snapshot }

  /// All entries whose term is known: the snapshot's last entry, and ``spans``.
  var knownSpans: [Span] {
    snapshot.index > 0 ? [Span(indices: snapshot.index...snapshot.index, term: snapshot.term)] + spans : spans
  }

  /// The term of an entry; nil if the log ends before the index, or if the snapshot hides the term.
  package func term(at index: Int) -> Int? {
    if index <= snapshot.index { return index == snapshot.index ? snapshot.term : nil }
    return index > last.index ? nil : spans.last { $0.indices.lowerBound <= index }?.term
  }

  /// Whether the log or its snapshot contains an entry. Entries of term 0 are sentinels, which every log contains.
  func contains(_ entry: LogPosition) -> Bool {
    entry.term == 0 || entry.index < snapshot.index || term(at: entry.index) == entry.term
  }
}

extension LogOutline: CustomStringConvertible {
  /// The log as in a state line, with only the last few terms.
  package var description: String {
    let shown = spans.suffix(8)
    let ends = (shown.count < spans.count ? ["…"] : []) + shown.map(\.last.description)
    return (snapshot.index > 0 ? "snapshot=\(snapshot) " : "")
      + "log=\(ends.isEmpty ? "-" : ends.joined(separator: ","))"
  }
}
