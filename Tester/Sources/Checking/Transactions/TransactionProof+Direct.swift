import EddyHistory
import EddyVerdicts
import EddyWire

// The explanations of anomalies without a cycle of transactions.

// MARK: - Both data types

extension TransactionProof {
  func explainRead(_ kind: TransactionAnomaly, _ found: DirectAnomalies.Read) -> Anomaly.Example {
    let (reader, version) = (found.reader, found.version)
    let (value, write, wrote) = (explainer.value(version), explainer.write, explainer.wrote)
    switch kind {
    case .garbageRead:
      let what =
        index.type == .list
        ? "including element \(value), which no transaction appended" : "which no transaction wrote"
      let hint =
        index.type == .register && Self.defaults.contains(value)
        ? " A read of a key that was never written must return null." : ""
      return example("\(read(reader, holding: version)), \(what).\(hint)", wrong: reader)
    case .g1a:
      steps = [failure(of: version), saw(reader, version) + "."]
      return example("A transaction read what a failed transaction \(wrote).", wrong: reader)
    case .g1b:
      guard let writer = index.versions[version].writer,
        let last = writes(of: writer, index.key(of: version)).last
      else { preconditionFailure("an intermediate version has a later one") }
      addLoss(among: [last])
      steps.append("\(self.wrote(version)) and then \(wrote) \(explainer.value(last)).")
      steps.append("\(read(reader, version)), the intermediate state between these two \(write)s.")
      return example("A transaction saw another transaction's intermediate state.", wrong: reader)
    case .futureRead:
      steps = [content(of: reader), "\(read(reader, version)), but wrote that value itself only later."]
      return example(Self.futureClaim, wrong: reader)
    default:
      let expected = found.expected.map(explainer.value) ?? "null"
      steps = [
        content(of: reader),
        "\(read(reader, version)), although it had already read or written \(expected) for that key.",
      ]
      return example(Self.internalClaim, wrong: reader)
    }
  }

  /// The values that programs get from a map that lacks the key.
  private static let defaults = ["0", "0.0", "-1", "\"\"", "false", "[]", "{}"]
  private static let futureClaim = "A transaction read a value before writing that value itself."
  private static let internalClaim =
    "A read contradicts an earlier read or write in the same transaction."

  /// Two of the transactions are the proof.
  func explainLostUpdate(_ version: Int, _ transactions: [Int]) -> Anomaly.Example {
    let updates = transactions.prefix(2).map { (reader: $0, writes: writes(of: $0, index.key(of: version))) }
    for update in updates { name(update.reader) }
    addLoss(among: updates.flatMap(\.writes))
    for (reader, writes) in updates {
      steps.append("\(read(reader, version)), and \(wrote(writes[writes.count - 1], by: reader)).")
    }
    return example(
      "Two transactions read the same version of \(explainer.key(version)), "
        + "\(explainer.wrote) to that key, and committed. "
        + "The second transaction should have seen the first transaction's \(explainer.write) or aborted.",
      wrong: transactions[1])
  }

  /// The versions of a key that a transaction wrote, in its order.
  private func writes(of transaction: Int, _ key: Int) -> [Int] {
    index.accesses(of: transaction).filter { $0.isWrite && index.key(of: $0.version) == key }.map(\.version)
  }

  /// "T1 executed `append 3 12, r 3 [10,11]`."
  private func content(of transaction: Int) -> String {
    "\(mention(transaction)) executed \(explainer.operation(transaction).phrase)."
  }

  private func failure(of version: Int) -> String {
    let error = index.versions[version].writer.flatMap { explainer.operation($0).error }
    return "\(wrote(version)), but the transaction failed\(error.map { " with \($0.name)" } ?? "")."
  }
}

// MARK: - Registers

extension TransactionProof {
  /// - Parameter versions: Versions of a key that precede each other. The explanation has a shortest cycle through the first.
  func explainCyclicVersions(_ versions: [Int]) -> Anomaly.Example {
    var successors: [Int: [Int]] = [:]
    for writer in versions.compactMap({ index.versions[$0].writer }).uniqued() {
      VersionOrder.order(index.accesses(of: writer), index) {
        if $0 != $1 { successors[$0, default: []].append($1) }
      }
    }
    var origins: [Int: Int] = [:]
    var queue = versions[..<1]
    while let version = queue.popFirst() {
      for next in successors[version] ?? [] where origins[next] == nil {
        origins[next] = version
        queue.append(next)
      }
    }
    let cycle = Array(
      sequence(first: versions[0]) { origins[$0] == versions[0] ? nil : origins[$0] }.reversed())
    let writers = cycle.compactMap { index.versions[$0].writer }
    for (place, next) in cycle.enumerated() {
      let version = cycle[(place + cycle.count - 1) % cycle.count]
      steps.append(
        "\(explainer.value(version)) is older than \(explainer.value(next)): \(updated(writers[place], version, to: next))."
      )
    }
    return example(
      "\(cycle.count) values of \(explainer.key(cycle[0])) were written in a cyclic order, which is impossible.",
      wrong: writers.min() ?? 0)
  }
}

// MARK: - Lists

extension TransactionProof {
  func explainList(_ kind: TransactionAnomaly, _ found: ListHistory.Read) -> Anomaly.Example {
    name(found.reader)
    let missing = found.expected.filter { !found.list.contains($0) }
    addLoss(
      among: writes(of: found.reader, found.key).filter { missing.contains(index.versions[$0].value ?? -1) })
    let shown =
      kind == .futureRead ? found.expected : found.isWhole ? difference(found.list, found.expected) : []
    let expected = explainer.list(found.expected, showing: shown)
    let what =
      kind == .futureRead
      ? "it appended \(index.reader.values.values[found.expected[0]].excerpt) only later"
      : found.isWhole
        ? "its earlier reads and appends imply \(expected)"
        : "the list must end with its own earlier appends, \(expected)"
    steps.append(content(of: found.reader))
    steps.append("\(read(found.reader, list: found.list, of: found.key, showing: shown)), although \(what).")
    return example(kind == .futureRead ? Self.futureClaim : Self.internalClaim, wrong: found.reader)
  }

  /// The first elements in which two lists differ; none if one is the beginning of the other.
  private func difference(_ first: [Int], _ second: [Int]) -> [Int] {
    zip(first, second).first { $0 != $1 }.map { [$0, $1] } ?? []
  }

  func explainDuplicate(_ duplicate: ListOrders.Duplicate) -> Anomaly.Example {
    let key = index.key(of: duplicate.version)
    for list in explainer.lists(of: key, readBy: duplicate.reader)
    where list.last == index.versions[duplicate.version].value {
      var seen: Set<Int> = []
      guard let element = list.first(where: { !seen.insert($0).inserted }) else { continue }
      return example(
        "\(read(duplicate.reader, list: list, of: key, showing: [element])), which contains "
          + "\(index.reader.values.values[element].excerpt) more than once.", wrong: duplicate.reader)
    }
    preconditionFailure("a list has an element twice")
  }

  func explainContradiction(_ found: ListOrders.Contradiction) -> Anomaly.Example {
    let reads = [(found.readers.longest, found.lists.longest), (found.readers.other, found.lists.other)]
      .map { (reader: $0, list: $1.map { Int($0) }) }.sorted { $0.reader < $1.reader }
    let shown = difference(reads[0].list, reads[1].list)
    let place = zip(reads[0].list, reads[1].list).prefix { $0 == $1 }.count + 1
    for (found, element) in zip(
      reads.map { read($0.reader, list: $0.list, of: found.key, showing: shown) }, shown)
    {
      steps.append(
        "\(found), with \(index.reader.values.values[element].excerpt) at position \(place).")
    }
    return example(
      "Two reads of \(explainer.keyName(found.key)) disagree. Neither list is a prefix of the other.",
      wrong: reads[1].reader)
  }

  func explainReversal(_ earlier: Int, _ later: Int) -> Anomaly.Example {
    let key = index.key(of: later)
    let (first, second) = (index.versions[earlier].value ?? -1, index.versions[later].value ?? -1)
    guard let writer = index.versions[later].writer, let longest = explainer.orders?.longestReader(of: key)
    else {
      preconditionFailure("a list has the later append")
    }
    name(writer)
    addLoss(among: [earlier])
    steps.append("\(wrote(earlier)) and then appended \(explainer.value(later)).")
    // If lists contradict each other, only the longest is known to show it.
    for reader in [witness(of: earlier), witness(of: later), longest].compactMap(\.self) {
      let lists = explainer.lists(of: key, readBy: reader)
      guard let list = lists.first(where: { $0.first { $0 == first || $0 == second } == second }) else {
        continue
      }
      let hasBoth = list.contains(first)
      steps.append(
        "\(read(reader, list: list, of: key, showing: [first, second])), with \(explainer.value(later)) "
          + "\(hasBoth ? "before" : "and without") \(explainer.value(earlier)).")
      return example(
        hasBoth
          ? "A read returned two appends from one transaction in the wrong order."
          : "A read returned a transaction's later append without its earlier append.", wrong: reader)
    }
    preconditionFailure("the longest list has the later append first")
  }

  func explainDirtyUpdate(_ aborted: Int, _ committed: Int) -> Anomaly.Example {
    steps = [failure(of: aborted), "\(wrote(committed)) and committed."]
    let (order, witness) = order(aborted, committed)
    steps.append(order)
    return example("A transaction appended after an element from a failed transaction.", wrong: witness ?? 0)
  }

  func explainLostAppend(_ lost: DirectAnomalies.LostAppend) -> Anomaly.Example {
    let certain = explainer.loss(of: lost.version)
    add(certain ?? lost, isCertain: certain != nil)
    return example(nil, wrong: lost.reader)
  }
}
