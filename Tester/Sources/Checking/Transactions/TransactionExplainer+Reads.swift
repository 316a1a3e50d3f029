import EddyHistory

// The reads that bear witness to a version, or to its absence.

extension TransactionExplainer {
  /// Whether a version that was read is another one, or a longer list of a key whose lists show an order.
  func holds(_ read: Int, _ version: Int) -> Bool {
    guard read != version else { return true }
    let key = index.key(of: version)
    guard index.key(of: read) == key, let orders, orders.isConsistent(key),
      let place = orders.place(of: version)
    else { return false }
    return orders.place(of: read) ?? -1 > place
  }

  /// Whether a read of a transaction holds a version.
  func saw(_ transaction: Int, _ version: Int) -> Bool {
    index.accesses(of: transaction).contains { !$0.isWrite && holds($0.version, version) }
  }

  /// The first committed transaction that saw a version of another one, or of a list its own; nil if none did.
  func firstReader(of version: Int) -> Int? {
    orders?.witness(of: version) ?? index.readers(of: version).first.map { Int($0) }
  }

  /// The lists that a committed transaction read from a key, as numbers of elements.
  ///
  /// - Complexity: O(length of its reply). The index keeps only the last element of each list.
  func lists(of key: Int, readBy transaction: Int) -> [[Int]] {
    var reader = index.reader
    guard let reply = operation(transaction).value, reader.read(reply) else { return [] }
    return reader.steps.filter { !$0.isWrite && $0.key == key }.compactMap {
      reader.list($0).map { Array($0) }
    }
  }

  /// Whether a transaction was acknowledged before another began.
  func isOver(_ first: Int, before second: Int) -> Bool {
    index.transactions[first].status == .committed && entry(of: first) < index.transactions[second].invocation
  }

  /// The loss of an acknowledged append that no read shows; nil if the reads that lack it may all be stale.
  ///
  /// A read is not stale if it has an append that began after the acknowledgement, or if it is a final read.
  ///
  /// - Complexity: O(length of the key's longest list).
  func loss(of version: Int) -> DirectAnomalies.LostAppend? {
    let key = index.key(of: version)
    guard let orders, orders.isConsistent(key), orders.witness(of: version) == nil,
      let writer = index.versions[version].writer
    else { return nil }
    let order = orders.order(of: key)
    let overtaking = order.filter { index.versions[$0].writer.map { isOver(writer, before: $0) } == true }
    let last = (order.last ?? index.initialVersion(of: key)).flatMap { index.readers(of: $0).last }.map {
      Int($0)
    }
    let readers =
      overtaking.compactMap(orders.witness) + [last].compactMap(\.self).filter { operation($0).isFinal }
    return readers.first { isOver(writer, before: $0) }.map { .init(version: version, reader: $0) }
  }
}
