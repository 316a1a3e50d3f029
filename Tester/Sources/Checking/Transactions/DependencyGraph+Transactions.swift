import EddyHistory

extension DependencyGraph {
  /// The dependencies between the transactions of a history that took effect, with the given orders.
  ///
  /// - Complexity: O(accesses + length of the history).
  init(_ index: TransactionHistory, _ versions: VersionOrder, _ orders: [CycleOrder], of history: History) {
    self.init(transactionCount: index.transactions.count)
    for version in index.versions.indices {
      if !versions.clashingKeys.isEmpty, versions.clashingKeys[index.key(of: version)] { continue }
      linkReaders(of: version, index)
      linkSuccessors(of: version, index, versions)
    }
    for order in versions.assumed { link(order, index) }
    for sequence in versions.sequences { linkLaterWriters(in: sequence, index) }
    if orders.contains(.process) { linkProcesses(index, history) }
    if orders.contains(.realtime) { linkRealtime(index, history) }
    sortEdges()
  }

  /// Adds `wr` edges from the writer of a version to its readers.
  private mutating func linkReaders(of version: Int, _ index: TransactionHistory) {
    guard let writer = index.committedWriter(of: version), !index.versions[version].isIntermediate
    else { return }
    for reader in index.readers(of: version) { link(writer, Int(reader), .wr) }
  }

  /// Adds `ww` and `rw` edges from the writer and the readers of a version to the writers of later versions.
  private mutating func linkSuccessors(of version: Int, _ index: TransactionHistory, _ versions: VersionOrder)
  {
    let successors = versions.successors(of: version)
    if let writer = index.committedWriter(of: version) {
      for successor in successors { link(writer, Int(successor), .ww) }
    }
    // A read of an intermediate version is reported as G1b and adds no dependency.
    guard !index.versions[version].isIntermediate else { return }
    link(all: index.readers(of: version), toAll: successors, .rw)
  }

  /// Adds `rw` edges from the readers of each version to the writers of all later ones, not only of the next.
  ///
  /// Junctions lead from a version to all later ones: O(versions) edges. They would lead a transaction that wrote the
  /// key itself back to it, so such a one gets an edge to each of the next writers before it.
  private mutating func linkLaterWriters(in sequence: VersionOrder.Sequence, _ index: TransactionHistory) {
    guard sequence.versions.contains(where: { !index.readers(of: $0).isEmpty }) else { return }
    let writers = sequence.versions.map { index.committedWriter(of: $0) }
    var later = addJunction()
    for writer in sequence.unseenWriters { link(later, writer, .through) }
    for (place, version) in sequence.versions.enumerated().reversed() {
      for reader in index.readers(of: version) where !index.versions[version].isIntermediate {
        let isWriter = index.accesses(of: Int(reader)).contains {
          $0.isWrite && index.key(of: $0.version) == sequence.key
        }
        guard isWriter else {
          link(Int(reader), later, .rw)
          continue
        }
        let next = writers[(place + 1)...].prefix(Self.laterWriterLimit).prefix { $0 != Int(reader) }
        for case let writer? in next { link(Int(reader), writer, .rw) }
      }
      let junction = addJunction()
      link(junction, later, .through)
      if let writer = writers[place] { link(junction, writer, .through) }
      later = junction
    }
  }

  private static let laterWriterLimit = 64

  /// Adds the edges of an order of two versions that only some models demand.
  private mutating func link(_ order: AssumedOrder, _ index: TransactionHistory) {
    guard let next = index.committedWriter(of: order.newer) else { return }
    // Of others it tells nothing.
    if order.basis == .rereads { return link(order.witnesses.first, next, .rw, order.basis) }
    if let writer = index.committedWriter(of: order.older) { link(writer, next, .ww, order.basis) }
    for reader in index.readers(of: order.older) { link(Int(reader), next, .rw, order.basis) }
  }

  /// Adds an edge from each transaction to the next one of its process.
  private mutating func linkProcesses(_ index: TransactionHistory, _ history: History) {
    var latest: [Operation.Process: Int] = [:]
    for (id, transaction) in index.transactions.enumerated() where index.hasTakenEffect(id) {
      let process = history.process(of: Int(transaction.operation))
      if let previous = latest[process] { link(previous, id, .process) }
      // A transaction of unknown outcome may take effect after its process's next transaction.
      if transaction.status == .committed { latest[process] = id }
    }
  }

  /// Adds edges from each committed transaction to those invoked after its completion.
  ///
  /// Each completion has a junction. The junctions form a chain in the order of the completions, and every
  /// invoked transaction follows the latest junction at its invocation: O(n) edges instead of O(n²). A
  /// transaction without an `ok` completion precedes none in real time.
  private mutating func linkRealtime(_ index: TransactionHistory, _ history: History) {
    // By entry of the history: the transaction that is invoked or completed there.
    var entries = Array(repeating: Int32(-1), count: history.count)
    for (id, transaction) in index.transactions.enumerated() where index.hasTakenEffect(id) {
      if transaction.invocation >= 0 { entries[Int(transaction.invocation)] = Int32(id) }
      entries[Int(transaction.operation)] = Int32(id)
    }
    var latest: Int?
    for (entry, id) in entries.enumerated() where id >= 0 {
      let transaction = index.transactions[Int(id)]
      if entry == transaction.invocation {
        if let latest { link(latest, Int(id), .through) }
      } else if transaction.status == .committed {
        let junction = addJunction()
        if let latest { link(latest, junction, .through) }
        link(Int(id), junction, .realtime)
        latest = junction
      }
    }
  }
}
