import EddyHistory

// The order in which clients poll and send the records of each log.

extension KafkaAnomalies {
  /// A record at the offset that an operation's reply gives it.
  private struct Position {
    var record: Int
    var offset: Int
    var operation: Int
  }

  /// Where an operation saw a record. A reply without an offset has that of the log. Nil if that is unknown, or if the log has
  /// several for the record.
  private func position(_ sighting: KafkaHistory.Sighting, in operation: Int) -> Position? {
    let log = logs[history.records[sighting.record].key]
    let offset = sighting.offset ?? log.onlyOffset(of: sighting.record)
    guard let offset, log.index(ofOffset: offset) != nil else { return nil }
    return Position(record: sighting.record, offset: offset, operation: operation)
  }

  /// The first polled record whose offset no reply gives, so that nothing checks its order.
  var unplacedRecord: Int? {
    history.operations.lazy.flatMap(\.reads).flatMap(\.sightings).first {
      $0.offset == nil && logs[history.records[$0.record].key].onlyOffset(of: $0.record) == nil
    }?.record
  }

  /// Reports two consecutive records of a client that are out of order, or that have others between.
  ///
  /// Records that share an offset have no order: the shared offset is the anomaly. A record with several offsets is a
  /// duplicate, and counts as skipped nowhere.
  ///
  /// - Parameter seen: The offsets that the client got elsewhere in the same reply.
  private mutating func check(
    _ first: Position?, _ second: Position?, skip: KafkaFinding.Kind?, nonmonotonic: KafkaFinding.Kind,
    seen: () -> Set<Int> = { [] }
  ) {
    guard let first, let second, first.offset != second.offset || first.record == second.record else {
      return
    }
    let key = history.records[first.record].key
    let log = logs[key]
    guard let start = log.index(ofOffset: first.offset), let end = log.index(ofOffset: second.offset),
      end != start + 1
    else { return }
    var finding = KafkaFinding(
      kind: nonmonotonic, key: key, records: [first.record, second.record],
      operations: first.operation == second.operation
        ? [first.operation] : [first.operation, second.operation], offsets: [first.offset, second.offset],
      severity: abs(end - start))
    finding.ends = finding.offsets
    if end > start {
      guard let skip else { return }
      let seen = seen()
      finding.kind = skip
      finding.offsets = log.entries[(start + 1)..<end].filter { entry in
        !seen.contains(entry.offset) && entry.observations.contains { log.onlyOffset(of: $0.record) != nil }
      }.map(\.offset)
      if finding.offsets.isEmpty { return }
    }
    report(finding)
  }

  /// Checks each pair of consecutive records within one operation.
  mutating func findErrorsWithinOperations() {
    for (index, operation) in history.operations.enumerated() {
      for (_, sightings) in operation.reads {
        check(sightings, in: index, skip: .internalPollSkip, nonmonotonic: .internalNonmonotonicPoll)
      }
      for (_, sightings) in operation.sendsByKey(history) {
        check(sightings, in: index, skip: .internalSendSkip, nonmonotonic: .internalNonmonotonicSend)
      }
    }
  }

  private mutating func check(
    _ sightings: [KafkaHistory.Sighting], in operation: Int, skip: KafkaFinding.Kind,
    nonmonotonic: KafkaFinding.Kind
  ) {
    var seen: Set<Int>?
    for (first, second) in zip(sightings, sightings.dropFirst()) {
      check(
        position(first, in: operation), position(second, in: operation), skip: skip,
        nonmonotonic: nonmonotonic
      ) {
        seen = seen ?? Set(sightings.compactMap(\.offset))
        return seen ?? []
      }
    }
  }

  /// Checks where a process's operation ended and where its next one began, for keys that stay assigned to the process. A poll
  /// reaches from its lowest offset to its highest, in whatever order it has them.
  mutating func findErrorsBetweenOperations() {
    var polled: [Operation.Process: [Int: Position]] = [:]
    var sent: [Operation.Process: [Int: Position]] = [:]
    for (index, operation) in history.operations.enumerated() {
      switch operation.function {
      case .assign(let keys) where operation.outcome != .fail:
        polled[operation.process] = polled[operation.process]?.filter { keys.contains($0.key) }
        sent[operation.process] = sent[operation.process]?.filter { keys.contains($0.key) }
      case .assign, .other: break
      case .send, .poll, .txn:
        for (key, sightings) in operation.reads {
          let lowest = sightings.min { $0.offset ?? 0 < $1.offset ?? 0 }
          let highest = sightings.reversed().max { $0.offset ?? 0 < $1.offset ?? 0 }
          check(
            polled[operation.process]?[key], lowest.flatMap { position($0, in: index) }, skip: .pollSkip,
            nonmonotonic: .nonmonotonicPoll)
          guard operation.outcome == .ok else { continue }
          polled[operation.process, default: [:]][key] = highest.flatMap { position($0, in: index) }
        }
        guard operation.outcome != .fail else { continue }
        for (key, sightings) in operation.sendsByKey(history) {
          check(
            sent[operation.process]?[key], position(sightings[0], in: index), skip: nil,
            nonmonotonic: .nonmonotonicSend)
          sent[operation.process, default: [:]][key] = position(sightings[sightings.count - 1], in: index)
        }
      }
    }
  }
}

extension KafkaHistory.ClientOperation {
  /// The records sent, by key, in order.
  fileprivate func sendsByKey(_ history: KafkaHistory) -> [(key: Int, sightings: [KafkaHistory.Sighting])] {
    var keys: [(key: Int, sightings: [KafkaHistory.Sighting])] = []
    for write in writes {
      let key = history.records[write.record].key
      if let index = keys.firstIndex(where: { $0.key == key }) {
        keys[index].sightings.append(write)
      } else {
        keys.append((key, [write]))
      }
    }
    return keys
  }
}
