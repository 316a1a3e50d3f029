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
    return Anomaly.group(
      "malformed-read", timelines.malformed,
      "\(timelines.malformed.count.grouped) reads returned no array.", explain: explainMalformed)
      + Anomaly.group("unexpected", unexpected, unexpectedInAll(unexpected), explain: explainUnexpected)
      + Anomaly.group("lost", lost.map(\.id), lostInAll, explain: explainLost)
      + Anomaly.group(
        "duplicated", duplicated,
        "\(duplicated.count.grouped) values occurred more than once in one read.",
        explain: explainDuplicate)
  }

  private func name(_ id: Int) -> String { timelines.interner.values[id].excerpt }

  private func whereAndWhen(_ index: Int) -> String { history[index].whereAndWhen }

  /// The number of values read that were not in the set, and of those how many were added later.
  private func unexpectedInAll(_ ids: [Int]) -> String {
    let later = ids.count { timelines.elements.indices.contains($0) }
    let values = "\(ids.count.grouped) values were read"
    if later == 0 { return "\(values) that no client ever tried to add." }
    if later == ids.count { return "\(values) before any client tried to add them." }
    return
      "\(values) that no client had tried to add. \(later.grouped) of them \(later == 1 ? "was" : "were") "
      + "added later."
  }

  private func explainUnexpected(_ id: Int) -> Anomaly.Example {
    let read = timelines.unexpected[id] ?? 0
    let add = timelines.elements.indices.contains(id) ? timelines.elements[id].add : nil
    let why =
      add.map { "which was added only later, \(whereAndWhen($0))" }
      ?? "which no client ever tried to add\(similarElement(id))"
    return Anomaly.Example(
      "The read that completed \(whereAndWhen(read)) returned \(name(id)), \(why).",
      operations: [read] + (add.map { [$0] } ?? []))
  }

  /// The end of a sentence about a value that is an added element in another type; empty for any other value.
  private func similarElement(_ id: Int) -> String {
    guard let (type, element) = Self.inOtherType(timelines.interner.values[id]) else { return "" }
    let meaning = CanonicalJSON(element)
    let isAdded = timelines.interner.canonical[..<timelines.elements.count].contains(meaning)
    return isAdded ? ": it is \(type), and the element added is \(element.excerpt)" : ""
  }

  /// The type of a value, and the value of another type that a node may have made it from: nodes turn integers into
  /// strings and floating-point numbers, and strings into numbers. Nil if there is none.
  private static func inOtherType(_ value: RawJSON) -> (type: String, original: RawJSON)? {
    switch value.decoded() {
    case .string(let text):
      guard let spelled = try? RawJSON(parsing: text) else { return nil }
      return ("a string", spelled)
    case .double(let number):
      guard let integer = Int(exactly: number) else { return nil }
      return ("a floating-point number", RawJSON(integer))
    case .integer: return ("an integer", RawJSON(string: value.description))
    default: return nil
    }
  }

  private func explainDuplicate(_ id: Int) -> Anomaly.Example {
    let duplicate = timelines.duplicates[id] ?? .init(copies: 0, read: 0)
    return Anomaly.Example(
      "The read that completed \(whereAndWhen(duplicate.read)) returned \(duplicate.copies) copies of "
        + "\(name(id)).",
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
    // Other nodes still have it.
    let isLocal = element.isReturnedLast
    guard let known = element.known, let missed = isLocal ? timelines.absentAtEnd[id] : element.lastAbsent
    else { preconditionFailure("a read missed a lost element after it was known") }
    let isAcknowledged = history[known].function == history[element.add].function
    let since = isAcknowledged ? "was acknowledged" : "was first read"
    let seen =
      element.lastPresent.map { "The last read that returned it was invoked \(whereAndWhen($0))." }
      ?? "No read ever returned it."
    let place = isLocal ? " on \(history[missed].node ?? "one node")" : ""
    let note = isLocal && lost.count == 1 ? " \(Self.noteOnMaelstrom)" : ""
    return Anomaly.Example(
      "\(name(id)) is lost\(place): it \(since) \(whereAndWhen(known)), but the \(isLocal ? "final " : "")read "
        + "invoked \(whereAndWhen(missed)) did not return it. \(seen)\(note)",
      operations: [missed, known, element.add] + (element.lastPresent.map { [$0] } ?? []),
      value: timelines.interner.values[id])
  }

  private static let noteOnMaelstrom =
    "Maelstrom looks only at the last read of all, so it would not call this a loss."

  /// The number of lost values, and of those how many were read nowhere, only on their origin, or elsewhere.
  private var lostInAll: String {
    let attempts = timelines.elements.count.grouped
    var sentences = ["\(lost.count.grouped) of the \(attempts) values that clients tried to add are lost."]
    let neverRead = lost.count { timelines.elements[$0.id].lastPresent == nil }
    let stuck = timelines.countReadOnlyOnOrigin(lost.map(\.id), history)
    if neverRead > 0 { sentences.append(counted(neverRead, "never read anywhere")) }
    if stuck > 0 { sentences.append(counted(stuck, "read only on the node that received the add")) }
    let vanished = lost.count - neverRead - stuck
    if vanished > 0 {
      sentences.append(counted(vanished, "read on other nodes too"))
    }
    return (sentences + lostOnSomeNodes).joined(separator: " ")
  }

  /// Sentences on the values that some nodes lack at the end while others have them; empty if there are none.
  private var lostOnSomeNodes: [String] {
    let count = lost.count { timelines.elements[$0.id].isReturnedLast }
    guard count > 0 else { return [] }
    let nodes = timelines.incompleteReads.compactMap { history[$0].node }.uniqued()
    let place = nodes.isEmpty ? "some nodes" : nodes.sorted().enumerated(limit: 4)
    let which = count == lost.count ? "them" : "\(count.grouped) of them"
    return ["The final reads of \(place) lack \(which), though other nodes have them."]
      + (count == lost.count ? [Self.noteOnMaelstrom] : [])
  }

  /// A sentence about some of the lost values, such as "3 of them were never read anywhere."
  private func counted(_ count: Int, _ what: String) -> String {
    "\(count == lost.count ? "All" : count.grouped) of them \(count == 1 ? "was" : "were") \(what)."
  }
}
