import EddyHistory
import EddyTiming
import EddyVerdicts

/// The explanation of one anomaly while it is written. It names and cites each transaction that a sentence mentions.
final class TransactionProof {
  let explainer: TransactionExplainer
  var steps: [String] = []
  /// The transactions in the order of their names, from T1 on.
  private var cited: [Int] = []
  private var numbers: [Int: Int] = [:]
  /// The transactions whose operations a step has named.
  private var introduced: Set<Int> = []
  /// The lost append that the steps begin with.
  private var loss: (claim: String, reader: Int)?

  var index: TransactionHistory { explainer.index }

  init(_ explainer: TransactionExplainer) { self.explainer = explainer }

  /// The example with these steps, and one for each transaction of unknown outcome.
  ///
  /// - Parameter wrong: The transaction whose answer is wrong, unless a lost append is the cause.
  func example(_ claim: String?, wrong: Int) -> Anomaly.Example {
    for transaction in cited where index.transactions[transaction].status == .observed {
      addCommit(of: transaction)
    }
    return Anomaly.Example(
      [loss?.claim, claim].compactMap(\.self).joined(separator: " "), steps: steps,
      operations: ([loss?.reader ?? wrong] + cited).uniqued().map(explainer.entry))
  }

  private func addCommit(of transaction: Int) {
    let writes = index.accesses(of: transaction).map(\.version).filter {
      explainer.firstReader(of: $0) != nil
    }
    guard let version = writes.first(where: { citedReader(of: $0) != nil }) ?? writes.first,
      let reader = witness(of: version)
    else { preconditionFailure("a read shows that the transaction took effect") }
    steps.append(
      "The client never learned the outcome of \(mention(transaction)). "
        + "The transaction must have committed, because \(saw(reader, version))."
    )
  }
}

// MARK: - Names

extension TransactionProof {
  /// A short name, such as `T1`. The transaction is cited from now on.
  @discardableResult
  func name(_ transaction: Int) -> String {
    if numbers[transaction] == nil {
      cited.append(transaction)
      numbers[transaction] = cited.count
    }
    return "T\(numbers[transaction] ?? 0)"
  }

  /// The name, the first time with index and node: "T1 (operation 12 on n1)".
  func mention(_ transaction: Int) -> String {
    guard introduced.insert(transaction).inserted else { return name(transaction) }
    let operation = explainer.operation(transaction)
    return "\(name(transaction)) (operation \(operation.index)\(operation.node.map { " on \($0)" } ?? ""))"
  }

  /// A transaction that saw a version: one that is cited already if there is one, else the first.
  func witness(of version: Int, near transactions: [Int] = []) -> Int? {
    transactions.first { explainer.saw($0, version) } ?? citedReader(of: version)
      ?? explainer.firstReader(of: version)
  }

  /// Only the latest are asked, so that the time for a cycle grows linearly.
  private func citedReader(of version: Int) -> Int? { cited.suffix(32).first { explainer.saw($0, version) } }
}

// MARK: - Facts

extension TransactionProof {
  /// "T1 appended 3 to key 1", or "T1 wrote 3 to key 1".
  ///
  /// - Parameter transaction: The writer, where several may have written the version.
  func wrote(_ version: Int, by transaction: Int? = nil) -> String {
    "\(transaction.map(mention) ?? writer(of: version)) \(explainer.wrote) \(explainer.value(version)) to \(explainer.key(version))"
  }

  /// The mention of a version's writer.
  func writer(of version: Int) -> String {
    index.versions[version].writer.map(mention) ?? "another transaction"
  }

  /// "T1 read [1, 2] from key 1".
  ///
  /// - Parameter shown: The elements that a long list keeps.
  func read(_ reader: Int, list: [Int], of key: Int, showing shown: [Int] = []) -> String {
    "\(mention(reader)) read \(explainer.list(list, showing: shown)) from \(explainer.keyName(key))"
  }

  /// The read that returned a version: a value of a register, or a list that ends with the element.
  ///
  /// - Parameter shown: The versions whose elements a long list keeps.
  func read(_ reader: Int, _ version: Int, showing shown: [Int] = []) -> String {
    read(reader, version, shown) { $0.last == index.versions[version].value }
  }

  /// A read that holds a version.
  func read(_ reader: Int, holding version: Int, showing shown: [Int] = []) -> String {
    read(reader, version, shown + [version]) { $0.contains { $0 == index.versions[version].value } }
  }

  private func read(_ reader: Int, _ version: Int, _ shown: [Int], where isMeant: ([Int]) -> Bool) -> String {
    guard index.type == .list else {
      return "\(mention(reader)) read \(explainer.value(version)) from \(explainer.key(version))"
    }
    let key = index.key(of: version)
    guard let list = explainer.lists(of: key, readBy: reader).first(where: isMeant) else {
      preconditionFailure("the index has only what was read")
    }
    return read(reader, list: list, of: key, showing: shown.compactMap { index.versions[$0].value })
  }

  /// "T2 read [1, 3] from key 1, including element 3, which T1 appended", or "T2 read 3 from key 1, which T1 wrote".
  func saw(_ reader: Int, _ version: Int) -> String {
    let read = read(reader, holding: version)
    return index.type == .list
      ? "\(read), including element \(explainer.value(version)), which \(writer(of: version)) appended"
      : "\(read), which \(writer(of: version)) wrote"
  }

  /// "T1 completed at 0.010 s, before T2 began at 0.020 s".
  func completed(_ first: Int, before second: Int) -> String {
    guard explainer.history.hasTimes else {
      return "\(mention(first)) completed before \(mention(second)) began"
    }
    let began = explainer.history[Int(index.transactions[second].invocation)].time.seconds
    return
      "\(mention(first)) completed at \(explainer.operation(first).time.seconds), before \(mention(second)) began at \(began)"
  }

  /// "No read of key 1 contains 3."
  func unread(_ version: Int) -> String {
    "No read of \(explainer.key(version)) contains \(explainer.value(version))."
  }
}

// MARK: - Lost appends

extension TransactionProof {
  /// Begins the explanation with the first of some appends that is lost, if one is.
  func addLoss(among versions: [Int]) {
    if let lost = versions.lazy.compactMap(explainer.loss).first { add(lost, isCertain: true) }
  }

  /// - Parameter isCertain: Whether the read cannot be merely stale.
  func add(_ lost: DirectAnomalies.LostAppend, isCertain: Bool) {
    let (version, key) = (lost.version, index.key(of: lost.version))
    guard let writer = index.versions[version].writer,
      let list = explainer.lists(of: key, readBy: lost.reader).max(by: { $0.count < $1.count })
    else { preconditionFailure("a lost append has a writer and a later read") }
    let claim =
      "An append to \(explainer.key(version)) is \(isCertain ? "lost" : "missing"). "
      + "The append of \(explainer.value(version)) was acknowledged, "
      + "but a later read returned \(explainer.list(list, showing: []))."
    loss = (claim, lost.reader)
    steps.append("\(wrote(version)). \(completed(writer, before: lost.reader)).")
    let lacking =
      "\(read(lost.reader, list: list, of: key)), without element \(explainer.value(version)), "
      + "which \(mention(writer)) appended."
    let earlier = explainer.firstReader(of: version).map {
      "Earlier, \(read($0, holding: version)). "
        + "No read that began after the acknowledgment contains the element."
    }
    steps.append("\(lacking) \(earlier ?? unread(version))")
  }
}
