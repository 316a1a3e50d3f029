import EddyHistory
import EddyVerdicts
import EddyWire

extension TransactionExplainer {
  /// The anomaly of cycles of one kind, each from another strongly connected component.
  func explain(_ cycles: [DependencyCycle]) -> [Anomaly] {
    guard let first = cycles.first else { return [] }
    return Anomaly.group(
      TransactionAnomaly.cycle(first.kind, first.order).name, cycles,
      "\(cycles.count.grouped) sets of transactions have cyclic dependencies.", explain: explain
    ).map { $0.remarking(isAssumed(first) || first.kind.general != nil ? Self.notInMaelstrom : nil) }
  }

  /// Whether a cycle shows only in an order of versions that a model implies.
  private func isAssumed(_ cycle: DependencyCycle) -> Bool {
    cycle.steps.indices.contains { place in
      let next = cycle.steps[(place + 1) % cycle.steps.count].transaction
      return dependency(cycle.steps[place].relation, cycle.steps[place].transaction, next).assumed != nil
    }
  }

  /// A cycle in Elle's style, such as "T1 < T2, because T1 set key 1 to 2, which T2 read; but T2 < T1,
  /// because … Here T1 is …" Only the beginning of a long cycle is shown.
  private func explain(_ cycle: DependencyCycle) -> Anomaly.Example {
    let count = cycle.steps.count
    let shown = cycle.steps.indices.prefix(Anomaly.operationLimit)
    let dependencies = shown.map { index in
      let next = cycle.steps[(index + 1) % count].transaction
      return dependency(cycle.steps[index].relation, cycle.steps[index].transaction, next)
    }
    var reasons = zip(shown, dependencies).map { index, dependency in
      let next = (index + 1) % count
      let (a, b) = ("T\(index + 1)", "T\(next + 1)")
      return "\(next == 0 ? "but " : "")\(a) < \(b), because " + reason(dependency, a, b)
    }
    if shown.count < count { reasons.append("and so on to T\(count), but T\(count) < T1") }
    let legend = shown.map { "T\($0 + 1) is \(name(cycle.steps[$0].transaction))" }
    let witnesses = dependencies.compactMap { $0.assumed?.witnesses }.flatMap { [$0.first, $0.second] }
    let transactions = shown.map { cycle.steps[$0].transaction } + witnesses
    var example = Anomaly.Example(
      reasons.joined(separator: "; ") + ". Here " + legend.joined(separator: "; ") + ".",
      operations: transactions.map(entry).uniqued())
    example.figure = figure(cycle, dependencies)
    return example
  }
}

// MARK: - Dependencies

extension TransactionExplainer {
  /// Why a transaction precedes another.
  enum Dependency {
    case process(Operation.Process)
    /// The indices of the completion of the first and of the invocation of the second.
    case realtime(completion: Int, invocation: Int)
    /// The second read the version that the first wrote.
    case wr(Int)
    /// The second wrote the version `next` directly after one that the first wrote.
    /// For registers it may be that only a model implies their order.
    case ww(Int, next: Int, AssumedOrder? = nil)
    /// The first read a version without `next`, which the second wrote directly after it.
    case rw(Int, next: Int, AssumedOrder? = nil)

    /// The order of versions that only a model implies; nil if the reads and writes show it.
    var assumed: AssumedOrder? {
      switch self {
      case .ww(_, _, let order), .rw(_, _, let order): order
      case .process, .realtime, .wr: nil
      }
    }
  }

  func dependency(_ relation: DependencyGraph.Relations, _ a: Int, _ b: Int) -> Dependency {
    switch relation {
    case .process: return .process(operation(a).process)
    case .realtime:
      return .realtime(completion: entry(of: a), invocation: Int(index.transactions[b].invocation))
    default: break
    }
    let accesses = index.accesses(of: a).filter { orders?.isConsistent(index.key(of: $0.version)) != false }
    for isDirect in [true, false] {
      for access in accesses {
        let version = access.version
        if relation == .wr, access.isWrite, access.isExternal, reads(b, version) { return .wr(version) }
        guard access.isWrite == (relation == .ww), let next = overwrite(of: version, by: b, isDirect)
        else { continue }
        if access.isWrite { return .ww(version, next: next) }
        if access.isExternal { return .rw(version, next: next) }
      }
    }
    return assumedDependency(relation, a, b)
  }

  private func assumedDependency(_ relation: DependencyGraph.Relations, _ a: Int, _ b: Int) -> Dependency {
    let order = versions.assumed.first { order in
      if order.basis == .rereads, relation != .rw || order.witnesses.first != a { return false }
      let isFirst =
        relation == .ww
        ? index.committedWriter(of: order.older) == a : index.readers(of: order.older).contains(Int32(a))
      return isFirst && index.committedWriter(of: order.newer) == b
    }
    guard let order else { preconditionFailure("every dependency has a reason") }
    return relation == .ww
      ? .ww(order.older, next: order.newer, order) : .rw(order.older, next: order.newer, order)
  }

  /// Whether a transaction has an external read of a version.
  private func reads(_ transaction: Int, _ version: Int) -> Bool {
    index.accesses(of: transaction).contains { !$0.isWrite && $0.isExternal && $0.version == version }
  }

  /// The version with which a transaction overwrote another one, directly or, in a list, later; nil if it did not.
  private func overwrite(of version: Int, by transaction: Int, _ isDirect: Bool) -> Int? {
    let isLater = !isDirect && (index.versions[version].isInitial || orders?.place(of: version) != nil)
    guard versions.successors(of: version).contains(Int32(transaction)) || orders != nil && isLater
    else { return nil }
    let accesses = index.accesses(of: transaction)
    let isOverwriting = { (access: TransactionHistory.Access) in
      access.isWrite && index.key(of: access.version) == index.key(of: version)
    }
    if let orders {
      // The next one in the longest list, or else one that no list shows.
      let place = orders.place(of: version) ?? -1
      let later = accesses.filter { isOverwriting($0) && orders.place(of: $0.version) ?? .max > place }
      return later.map(\.version).min { orders.place(of: $0) ?? .max < orders.place(of: $1) ?? .max }
    }
    // The write that follows its read.
    let isInitial = index.versions[version].isInitial
    let read = isInitial ? nil : accesses.firstIndex { $0.version == version }
    return accesses[(read ?? accesses.startIndex)...].first(where: isOverwriting)?.version
  }
}

// MARK: - Words

extension TransactionExplainer {
  func reason(_ dependency: Dependency, _ a: String, _ b: String) -> String {
    switch dependency {
    case .process(let process): "\(process.name) executed \(a) first"
    case .realtime(let completion, let invocation):
      "\(a) completed (operation \(completion)) before \(b) was invoked (operation \(invocation))"
    default: index.type == .list ? listReason(dependency, a, b) : registerReason(dependency, a, b)
    }
  }

  private func registerReason(_ dependency: Dependency, _ a: String, _ b: String) -> String {
    switch dependency {
    case .wr(let version): return "\(a) set \(key(version)) to \(value(version)), which \(b) read"
    case .ww(let version, let next, let order?):
      return
        "\(a) set \(key(version)) to \(value(version)) before \(b) set it to \(value(next)): \(reason(order))"
    case .rw(let version, let next, let order?) where order.basis == .rereads:
      return
        "\(a) read \(key(version)) = \(value(version)), too, and whichever of it and \(value(next)) is older, \(a) "
        + "missed the other"
    case .rw(let version, let next, let order?):
      return
        "\(a) read \(key(version)) = \(value(version)), and \(b) set it to \(value(next)) later: \(reason(order))"
    case .ww(let version, let next, nil):
      return "\(a) set \(key(version)) to \(value(version)), which \(b) read and set to \(value(next))"
    case .rw(let version, let next, nil):
      let isInitial = index.versions[version].isInitial
      let seen = isInitial ? "found \(key(version)) unwritten" : "read \(key(version)) = \(value(version))"
      return "\(a) \(seen), and \(b) set it to \(value(next))"
    case .process, .realtime: preconditionFailure("an order of operations has other words")
    }
  }

  /// Why a model implies the order of two versions.
  private func reason(_ order: AssumedOrder) -> String {
    let (first, second) = order.witnesses
    guard !order.basis.isDisjoint(with: [.process, .realtime]) else {
      if reads(first, order.older) {
        return "\(name(first)) read \(value(order.older)) first, and then \(value(order.newer))"
      }
      let seen = "\(name(first)) read \(value(order.newer))"
      return "\(seen), and saw another write of the transaction that wrote \(value(order.older))"
    }
    let access = { (transaction: Int, version: Int) in
      let isWriter = index.versions[version].writer == transaction
      return "operation \(entry(of: transaction)) \(isWriter ? "wrote" : "read") \(value(version))"
    }
    let whose = order.basis == .process ? " of the same process" : ""
    return "\(access(first, order.older)) before \(access(second, order.newer))\(whose)"
  }

  private func listReason(_ dependency: Dependency, _ a: String, _ b: String) -> String {
    switch dependency {
    case .wr(let version): return "\(a) appended \(value(version)) to \(key(version)), which \(b) read"
    case .ww(let version, let next, _):
      return "\(a) appended \(value(version)) to \(key(version)), after which \(b) appended \(value(next))"
    case .rw(let version, let next, _):
      let isInitial = index.versions[version].isInitial
      let seen = isInitial ? "without elements" : "up to \(value(version))"
      return "\(a) read \(key(version)) \(seen), after which \(b) appended \(value(next))"
    case .process, .realtime: preconditionFailure("an order of operations has other words")
    }
  }
}

extension Operation.Process {
  /// The process in words, such as "process 3".
  var name: String {
    switch self {
    case .client(let number): "process \(number)"
    case .nemesis: "the nemesis"
    }
  }
}
