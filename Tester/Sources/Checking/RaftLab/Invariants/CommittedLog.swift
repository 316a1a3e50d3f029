import EddyHistory
import EddyTiming

/// The entries that any node has committed, as far as their terms are known.
struct CommittedLog {
  /// Entries of one term that one node was the first to commit.
  struct Part {
    var span: LogOutline.Span
    let committer: String
    /// The index of the committer.
    let node: Int
    /// The committer's term.
    let commitTerm: Int
    /// When the last of the entries was committed.
    var time: Instant
  }

  /// Ordered by index. Entries that were only seen inside a snapshot are missing.
  private(set) var parts: [Part] = []
  /// The last committed index.
  private(set) var end: Int

  /// - Parameter start: The index of a sentinel that every log starts with.
  init(after start: Int) { end = start }

  /// Adds the entries that a node is the first to commit. Returns whether there are any.
  mutating func extend(by step: Transition) -> Bool {
    let index = step.new.committedIndex
    guard let log = step.new.log, index > end else { return false }
    for span in log.knownSpans where span.term > 0 && span.indices.overlaps((end + 1)...index) {
      var new = LogOutline.Span(indices: span.indices.clamped(to: (end + 1)...index), term: span.term)
      if let last = parts.last, last.span.term == new.term, last.commitTerm == step.new.term,
        last.committer == step.name
      {
        new.indices = parts.removeLast().span.indices.lowerBound...new.indices.upperBound
      }
      parts.append(
        Part(span: new, committer: step.name, node: step.node, commitTerm: step.new.term, time: step.time))
    }
    end = index
    return true
  }

  /// The first index of a span, up to `limit`, at which another term was committed.
  func conflict(with span: LogOutline.Span, through limit: Int) -> (index: Int, part: Part)? {
    let start = parts.partitioningIndex { $0.span.indices.upperBound >= span.indices.lowerBound }
    for part in parts[start...] {
      let index = max(part.span.indices.lowerBound, span.indices.lowerBound)
      if index > min(limit, span.indices.upperBound) { break }
      if part.span.term != span.term { return (index, part) }
    }
    return nil
  }
}

extension LogOutline {
  /// The end of a span whose last entry the log lacks.
  func missingPart(of span: Span) -> Span {
    let kept = max(snapshot.index, spans.last { $0.term == span.term }?.last.index ?? 0)
    let first = min(max(kept + 1, span.indices.lowerBound), span.indices.upperBound)
    return Span(indices: first...span.indices.upperBound, term: span.term)
  }
}
