import EddyHistory
import EddyVerdicts
import EddyWire

extension TransactionExplainer {
  /// A cycle as a figure.
  ///
  /// - Parameter witnesses: By edge: the transaction whose read shows the order of its versions.
  func figure(_ name: String, _ edges: [Edge], _ witnesses: [Int?]) -> Figure {
    let transactions = edges.enumerated().map { number, edge in
      let incoming = edges[(number + edges.count - 1) % edges.count]
      var seen: RawJSON?
      if case .wr(let version, _) = incoming.reason {
        seen = index.versions[version].value.map { index.reader.values.values[$0] }
      }
      let (operation, read) = (operation(edge.source), steps(of: incoming).1)
      return TransactionCycle.Transaction(
        name: "T\(number + 1)", place: operation.whereAndWhen,
        steps: statement(of: edge.source).microOperations { $0 == read && $1 == seen } ?? [])
    }
    let dependencies = zip(edges, witnesses).map { edge, witness in
      TransactionCycle.Dependency(
        relation: edge.name,
        label: label(edge) + (witness.map { " (order in operation \(entry(of: $0)))" } ?? ""),
        steps: steps(of: edge))
    }
    return .cycle(TransactionCycle(name: name, transactions: transactions, dependencies: dependencies))
  }

  /// The entry that has the micro-operations of a transaction: the reply if it committed, else the request.
  private func statement(of transaction: Int) -> Operation {
    let operation = operation(transaction)
    guard index.transactions[transaction].status != .committed,
      let request = history.invocation(of: operation),
      request.transactionText != nil
    else { return operation }
    return request
  }

  /// The places of the micro-operations that make an edge.
  private func steps(of edge: Edge) -> (Int?, Int?) {
    let (a, b) = (edge.source, edge.target)
    return switch edge.reason {
    case .process, .realtime: (nil, nil)
    case .wr(let version, let read): (step(of: version, isWrite: true, a), step(of: read, isWrite: false, b))
    case .ww(let version, let next, _):
      (step(of: version, isWrite: true, a), step(of: next, isWrite: true, b))
    case .rw(let version, let next, _):
      (step(of: version, isWrite: false, a), step(of: next, isWrite: true, b))
    }
  }

  /// The place of the micro-operation that accesses a version; nil if it is unknown.
  private func step(of version: Int, isWrite: Bool, _ transaction: Int) -> Int? {
    let accesses = index.accesses(of: transaction)
    let access = accesses.firstIndex { $0.version == version && $0.isWrite == isWrite }
    guard let access else { return nil }
    let place = access - accesses.startIndex
    // Of a transaction of unknown outcome the reads are not known.
    guard index.transactions[transaction].status == .observed else { return place }
    let writes = (statement(of: transaction).microOperations() ?? []).enumerated().filter {
      !$1.hasPrefix("r ")
    }
    return place < writes.count ? writes[place].offset : nil
  }
}

// MARK: - Labels

extension TransactionExplainer.Edge {
  fileprivate var name: String {
    switch reason {
    case .process: "process"
    case .realtime: "realtime"
    case .wr: "wr"
    case .ww: "ww"
    case .rw: "rw"
    }
  }
}

extension TransactionExplainer {
  private func label(_ edge: Edge) -> String {
    switch edge.reason {
    case .process: return history.clientName(of: entry(of: edge.source))
    case .realtime: return "completed before the next began"
    case .wr(let version, _): return "\(key(version)): \(value(version)), then read"
    case .ww(let version, let next, _):
      let isUnread = index.type == .list && firstReader(of: next) == nil
      return "\(key(version)): \(value(version))\(isUnread ? " is read, and never" : ", then") \(value(next))"
    case .rw(let version, let next, _):
      if index.type == .list { return "\(key(version)): read without \(value(next))" }
      if index.versions[version].isInitial { return "\(key(version)): read before \(value(next))" }
      return "\(key(version)): read \(value(version)), before \(value(next))"
    }
  }
}
