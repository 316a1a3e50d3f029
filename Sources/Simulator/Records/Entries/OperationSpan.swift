package import EddyTiming

/// A client's operation: its invocation with its completion. Without texts, so that a pass over a million allocates nothing.
package struct OperationSpan {
  /// Indices in the history.
  package let invocation: Int
  package let completion: Int?
  package let start: Instant
  package let end: Instant?
  /// `info` if it never completed.
  package let outcome: Operation.Kind
  /// Function, node and client of its last entry; an index of `History.entryLabels`.
  package let label: Int
}

extension History {
  /// The operations of clients, in the order of their invocations.
  package var spans: Spans { Spans(history: self) }

  /// The operation that begins at an index. O(1).
  @inline(__always)
  package func span(at invocation: Int) -> OperationSpan {
    let first = outline(of: invocation)
    let last = first.partner.map(outline)
    return OperationSpan(
      invocation: invocation, completion: first.partner, start: first.time, end: last?.time,
      outcome: last?.kind ?? .info,
      label: (last ?? first).label)
  }

  package struct Spans: Sequence, IteratorProtocol {
    let history: History
    var index = 0

    package mutating func next() -> OperationSpan? {
      while index < history.count {
        let entry = history.outline(of: index)
        index += 1
        if entry.isClient, entry.kind == .invoke { return history.span(at: index - 1) }
      }
      return nil
    }
  }
}
