import EddyHistory
import EddyVerdicts

// Why one transaction precedes another, in words.

extension TransactionProof {
  typealias Edge = TransactionExplainer.Edge

  /// The sentences that prove an edge, and the transaction whose reads show the order of its versions, if it needs one.
  func reason(_ edge: Edge) -> (text: String, witness: Int?) {
    let (a, b) = (edge.source, edge.target)
    switch edge.reason {
    case .process: return (executed(a, before: b) + ".", nil)
    case .realtime: return (completed(a, before: b) + ".", nil)
    case .wr(let version, _): return (saw(b, version) + ".", nil)
    case .ww(let version, let next, _) where index.type == .list:
      let appends = "\(wrote(version)), and \(wrote(next))."
      let (order, witness) = order(version, next, near: [a, b])
      return ("\(appends) \(order)", witness)
    case .rw(let version, let next, _) where index.type == .list:
      let missed =
        "\(read(a, version)), without element \(explainer.value(next)), which \(mention(b)) appended."
      // The empty list precedes all others.
      guard !index.versions[version].isInitial else { return (missed, nil) }
      guard explainer.firstReader(of: next) != nil else { return ("\(missed) \(unread(next))", nil) }
      let (order, witness) = order(version, next, near: [a, b])
      return ("\(missed) \(order)", witness)
    case .ww(let version, let next, let order):
      return (overwrite(wrote(version), version, next, b, order), order?.reader)
    case .rw(let version, let next, let order?) where order.basis == .rereads:
      return (
        "\(saw(a, version)), and \(saw(a, next)). "
          + "Assume that \(explainer.value(version)) is the older value (otherwise, swap the two writers). "
          + "Then \(name(a)) missed \(name(b))'s write.", nil
      )
    case .rw(let version, let next, let order):
      return (overwrite(read(a, version), version, next, b, order), order?.reader)
    }
  }

  /// The read that shows the order of two elements: it has both, or only the first if no read has the second.
  func order(_ version: Int, _ next: Int, near transactions: [Int] = []) -> (text: String, witness: Int?) {
    let (older, newer) = (explainer.value(version), explainer.value(next))
    if let witness = witness(of: next, near: transactions) {
      return ("\(read(witness, holding: next, showing: [version])), with \(older) before \(newer).", witness)
    }
    guard let witness = witness(of: version, near: transactions) else {
      preconditionFailure("a read shows the older element")
    }
    return (
      "\(read(witness, holding: version)), with \(older) and without \(newer), so \(newer) cannot come first.",
      witness
    )
  }

  /// "T2 read 1 from key 3 and then wrote 2".
  func updated(_ transaction: Int, _ version: Int, to next: Int) -> String {
    let isOwn = index.versions[version].writer == transaction && !explainer.saw(transaction, version)
    return "\(isOwn ? wrote(version) : read(transaction, version)) and then wrote \(explainer.value(next))"
  }

  func executed(_ first: Int, before second: Int) -> String {
    "\(explainer.history.clientName(of: explainer.entry(of: first))) executed \(mention(first)) before \(mention(second))"
  }

  /// An access to a version of a register, the write of a newer one, and why that is newer.
  private func overwrite(_ access: String, _ version: Int, _ next: Int, _ writer: Int, _ order: AssumedOrder?)
    -> String
  {
    if let order {
      return "\(access), and \(wrote(next)). "
        + "Value \(explainer.value(version)) is the older value: \(reason(order))."
    }
    return index.versions[version].isInitial
      ? "\(access), the initial state before \(wrote(next))."
      : "\(access). \(updated(writer, version, to: next))."
  }

  /// Why a model implies the order of two versions.
  private func reason(_ order: AssumedOrder) -> String {
    let (first, second) = order.witnesses
    if order.reader != nil {
      let seen = index.accesses(of: first).first {
        !$0.isWrite && index.versions[$0.version].writer == second
          && !index.versions[$0.version].isIntermediate
      }
      guard let seen = seen?.version else { preconditionFailure("the reader saw a write") }
      let other =
        seen == order.older
        ? "" : " \(wrote(order.older)) as well, so \(name(first)) cannot read an older value."
      return
        "\(saw(first, seen)).\(other) \(order.basis == .laterReads ? "Later," : "In addition,") \(read(first, order.newer))"
    }
    let accesses = [(first, order.older), (second, order.newer)].map { transaction, version in
      index.versions[version].writer == transaction ? wrote(version) : read(transaction, version)
    }
    let sequence =
      order.basis == .process ? executed(first, before: second) : completed(first, before: second)
    return "\(accesses[0]), \(accesses[1]), and \(sequence)"
  }
}
