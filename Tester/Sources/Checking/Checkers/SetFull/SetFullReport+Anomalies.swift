import EddyHistory
import EddyVerdicts
import EddyWire

// The anomalies of a set, in sentences.

extension SetFullReport {
  /// The anomalies found. One that may cause others comes first: a value that a node changed is both
  /// unexpected and lost, and only the former shows how it was changed.
  var anomalies: [Anomaly] {
    let unexpected = sorted(timelines.unexpected.keys)
    let duplicated = sorted(timelines.duplicates.keys)
    let acknowledged: [Int] = lost.map(\.id).filter { timelines.elements[$0].isAcknowledged }
    let onlyRead: [Int] = lost.map(\.id).filter { !timelines.elements[$0].isAcknowledged }
    return Anomaly.group(
      "malformed-read", .malformed, timelines.malformed,
      "\(timelines.malformed.count.grouped) reads did not return an array.", explain: explainMalformed)
      + Anomaly.group(
        "unexpected", .fabricated, unexpected, unexpectedInAll(unexpected), explain: explainUnexpected
      ).beyondMaelstrom(in: history)
      + Anomaly.group("lost", .lost, acknowledged, lostInAll(acknowledged), explain: explainLost)
      + Anomaly.group(
        FailureSignature.unacknowledgedLoss, .lost, onlyRead,
        "\(onlyRead.count.grouped) values were read and then lost. No client had got an acknowledgment for them.",
        explain: explainLost)
      + Anomaly.group(
        "duplicated", .duplicated, duplicated,
        "\(duplicated.count.grouped) values occurred more than once in one read.",
        explain: explainDuplicate
      ).beyondMaelstrom(in: history)
  }

  private func name(_ id: Int) -> String { timelines.interner.values[id].excerpt }

  private func whereAndWhen(_ index: Int) -> String { history[index].whereAndWhen }

  /// The number of values read that were not in the set, and of those how many were added later.
  private func unexpectedInAll(_ ids: [Int]) -> String {
    let later = ids.count { timelines.elements.indices.contains($0) }
    let values = "Reads returned \(ids.count.grouped) values"
    if case let failed = ids.count(where: { failedAdd(of: $0) != nil }), failed > 0 {
      return "\(values) that were not in the set. For \(failed.grouped) of them, the add had failed."
    }
    if later == 0 { return "\(values) that no client ever submitted." }
    if later == ids.count { return "\(values) before any client submitted them." }
    return
      "\(values) that no client had submitted. \(later.grouped) of them \(later == 1 ? "was" : "were") "
      + "submitted later."
  }

  /// The completion of the failed add that began before an unexpected value was read; nil if no add had begun.
  private func failedAdd(of id: Int) -> Operation? {
    guard id < timelines.elements.count, timelines.elements[id].add < timelines.unexpected[id] ?? 0 else {
      return nil
    }
    return history.completion(of: history[timelines.elements[id].add])
  }

  private func explainUnexpected(_ id: Int) -> Anomaly.Example {
    let read = timelines.unexpected[id] ?? 0
    if let add = failedAdd(of: id) {
      return Anomaly.Example(
        "The read that completed \(whereAndWhen(read)) returned value \(name(id)), but the `\(add.function)` of that "
          + "value failed \(add.whereAndWhen)\(add.error.map { " with \($0)" } ?? ""). "
          + "A definite failure means that the operation must have no effect.",
        operations: [read, add.index])
    }
    let add = timelines.elements.indices.contains(id) ? timelines.elements[id].add : nil
    let why =
      add.map { "which a client submitted only later, \(whereAndWhen($0))" }
      ?? "which no client ever submitted\(similarElement(id))"
    return Anomaly.Example(
      "The read that completed \(whereAndWhen(read)) returned value \(name(id)), \(why).",
      operations: [read] + (add.map { [$0] } ?? []))
  }

  /// The end of a sentence about a value that is an added element in another type; empty for any other value.
  private func similarElement(_ id: Int) -> String {
    guard let (type, element) = timelines.interner.values[id].inOtherType else { return "" }
    let meaning = CanonicalJSON(element)
    let isAdded = timelines.interner.canonical[..<timelines.elements.count].contains(meaning)
    return isAdded ? ". The returned value is \(type), but the client submitted \(element.excerpt)" : ""
  }

  private func explainDuplicate(_ id: Int) -> Anomaly.Example {
    let duplicate = timelines.duplicates[id] ?? .init(copies: 0, read: 0)
    return Anomaly.Example(
      "The read that completed \(whereAndWhen(duplicate.read)) returned \(duplicate.copies) copies of "
        + "value \(name(id)).",
      operations: [duplicate.read] + (id < timelines.elements.count ? [timelines.elements[id].add] : []))
  }

  private func explainMalformed(_ read: Int) -> Anomaly.Example {
    Anomaly.Example(
      "The read that completed \(whereAndWhen(read)) returned \(history[read].shortValue), which is "
        + "not an array.",
      operations: [read])
  }
}

// MARK: - Lost values

extension SetFullReport {
  private func explainLost(_ id: Int) -> Anomaly.Example {
    let element = timelines.elements[id]
    let (lacking, having) = timelines.finalReads(of: id, history)
    guard let missed = timelines.absentAtEnd[id] ?? element.lastAbsent,
      let known = timelines.witness(of: id, forRead: missed, history)
    else { preconditionFailure("a read missed a lost element after it was known") }
    let isAcknowledged = history[known].function == history[element.add].function
    let read: String = element.isAcknowledged ? "was first read" : "was never acknowledged. It was first read"
    let since: String = isAcknowledged ? "was acknowledged" : read
    let witness = having.last ?? element.lastPresent
    let seen =
      having.last.map { "The final read invoked \(whereAndWhen($0)) did return it." }
      ?? witness.map { "The last read that returned it was invoked \(whereAndWhen($0))." }
      ?? "No read ever returned it."
    let place = having.isEmpty ? "" : " on \(nodes(of: lacking))"
    let isAcrossFaults = timelines.components != nil && history[known].node != history[missed].node
    let note =
      isAcrossFaults
      ? " Despite the unhealed faults, there was a network path between \(nodes(of: [known, missed]))."
      : element.isReturnedLast && lost.count == 1 && mentionsMaelstrom ? " \(Self.noteOnMaelstrom)" : ""
    return Anomaly.Example(
      "Value \(name(id)) was lost\(place). It \(since) \(whereAndWhen(known)), but the "
        + "\(timelines.absentAtEnd[id] == nil ? "" : "final ")read invoked \(whereAndWhen(missed)) did not return it. "
        + "\(seen)\(note)",
      operations: [missed, known, element.add] + (witness.map { [$0] } ?? []),
      value: timelines.interner.values[id])
  }

  /// The nodes of some reads, in words.
  private func nodes(of reads: [Int]) -> String {
    let nodes = reads.compactMap { history[$0].node }.uniqued()
    return nodes.isEmpty ? "some nodes" : nodes.sorted().enumerated(limit: 4)
  }

  /// A user's own file has nothing to do with Maelstrom.
  private var mentionsMaelstrom: Bool { history.source.places.isEmpty }

  private static let noteOnMaelstrom =
    "Maelstrom checks only the last read in the history, so it would not report a lost value here."

  /// The number of lost values, and of those how many were read nowhere, only on their origin, or elsewhere.
  private func lostInAll(_ lost: [Int]) -> String {
    let attempts = timelines.elements.count.grouped
    var sentences = ["\(lost.count.grouped) of the \(attempts) values that clients submitted were lost."]
    let neverRead = lost.count { timelines.elements[$0].lastPresent == nil }
    let stuck = timelines.countReadOnlyOnOrigin(lost, history)
    if neverRead > 0 { sentences.append(counted(neverRead, of: lost, "missing from every read")) }
    // With one node, there is nowhere else to read a value.
    let hasSeveralNodes = Set(history.entryLabels.compactMap(\.node)).count > 1
    if stuck > 0, hasSeveralNodes {
      sentences.append(counted(stuck, of: lost, "read only on the node that received the value"))
    }
    let vanished = lost.count - neverRead - stuck
    if vanished > 0, hasSeveralNodes {
      sentences.append(
        counted(vanished, of: lost, "replicated to another node, but still missing from a read"))
    }
    return (sentences + lostOnSomeNodes(lost)).joined(separator: " ")
  }

  /// Sentences on the values that some nodes lack at the end while others have them; empty if there are none.
  private func lostOnSomeNodes(_ lost: [Int]) -> [String] {
    let count = lost.count { timelines.presentAtEnd.contains($0) }
    guard count > 0, timelines.components == nil else { return [] }
    let which = count == lost.count ? "the lost values" : "\(count.grouped) of the lost values"
    let place = nodes(of: timelines.incompleteReads)
    let sentence =
      count > 1 && timelines.incompleteReads.count > 1
      ? "Some nodes still have \(which) at the end, but the final reads on \(place) are each missing at least one."
      : "The final reads on \(place) are missing \(which), which other nodes still have."
    return [sentence]
      + (mentionsMaelstrom && lost.allSatisfy { timelines.elements[$0].isReturnedLast }
        ? [Self.noteOnMaelstrom] : [])
  }

  /// A sentence about some of the lost values, such as "3 of them were missing from every read."
  private func counted(_ count: Int, of lost: [Int], _ what: String) -> String {
    "\(count == lost.count ? "All" : count.grouped) of them \(count == 1 ? "was" : "were") \(what)."
  }
}
