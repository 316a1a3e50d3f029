import EddyHistory

/// The poll that shows best that a log lacks a record: one that has another at its offset, else one that passes it, else the
/// last one that asked for it.
struct MissedOffset {
  enum Kind {
    /// The poll has this record at the offset.
    case replaced(by: Int)
    /// The poll has these offsets, and none between.
    case between(Int, Int)
    /// The client had not reached the offset, and the poll begins at this later one.
    case behind(Int)
    /// The poll ends before the offset: at this one, or it has no record.
    case short(Int?)

    fileprivate var weight: Int {
      switch self {
      case .replaced: 3
      case .between: 2
      case .behind: 1
      case .short: 0
      }
    }
  }

  /// Where a client stands in a key: at the highest offset of a poll, or without an offset after an assign.
  typealias Place = (operation: Int, offset: Int?)

  private(set) var kind: Kind
  private(set) var operation: Int
  /// What shows that the client asked for the offset; nil if the poll shows it by itself, or the history has no assign.
  private(set) var previous: Place?

  /// Nil if no poll asked for the offset. Of equal polls the last one is taken.
  ///
  /// - Complexity: O(size of the history).
  init?(_ offset: Int, of key: Int, sentBy send: Int, _ history: KafkaHistory) {
    var places: [Operation.Process: Place] = [:]
    var best: MissedOffset?
    for (index, operation) in history.operations.enumerated() where operation.outcome == .ok {
      if case .assign(let keys) = operation.function {
        places[operation.process] = keys.contains(key) ? places[operation.process] ?? (index, nil) : nil
      }
      let place = places[operation.process]
      let sightings = operation.reads.first { $0.key == key }?.sightings
      if sightings == nil { guard case .poll = operation.function, place != nil else { continue } }
      if let highest = sightings?.compactMap(\.offset).max() { places[operation.process] = (index, highest) }
      let isLater = operation.invocation > history.operations[send].index
      if let found = MissedOffset(offset, in: sightings ?? [], of: index, after: place),
        isLater || found.kind.weight > 0, found.kind.weight >= best?.kind.weight ?? 0
      {
        best = found
      }
    }
    guard let best else { return nil }
    self = best
  }

  private init?(_ offset: Int, in sightings: [KafkaHistory.Sighting], of operation: Int, after place: Place?)
  {
    self.operation = operation
    let offsets = sightings.compactMap(\.offset)
    let (below, above) = (offsets.filter { $0 < offset }.max(), offsets.filter { $0 > offset }.min())
    if let other = sightings.first(where: { $0.offset == offset }) {
      kind = .replaced(by: other.record)
    } else if let below, let above {
      kind = .between(below, above)
    } else if below != nil {
      kind = .short(below)
    } else if place?.offset ?? -1 < offset {
      kind = above.map { .behind($0) } ?? .short(nil)
      previous = place
    } else {
      return nil
    }
  }
}
