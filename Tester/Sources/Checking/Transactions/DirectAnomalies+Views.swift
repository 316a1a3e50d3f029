// Anomalies that weak models forbid and no search for stronger ones finds: a transaction sees a part of another one.

extension DirectAnomalies {
  /// Adds the transactions that saw one write of another and missed another of its writes, each once.
  ///
  /// - Parameters:
  ///   - kind: Whether earlier reads may miss what later ones see.
  ///   - isOlder: Whether the first version of a key is known to precede the second.
  mutating func findPartialViews(
    _ index: TransactionHistory, _ kind: CycleKind, isOlder: (_ read: Int, _ written: Int) -> Bool
  ) {
    var latest: Int?
    index.forEachPartialView { view in
      guard view.reader != latest, view.isLater || kind == .fracturedRead, isOlder(view.read, view.written)
      else { return }
      latest = view.reader
      add(.partialView(view), .cycle(kind, .data))
    }
  }

  /// Adds the transactions that appended to a key after another one, and read a key as it was before the other
  /// appended to that, each once.
  ///
  /// - Parameter acrossKeys: Whether the two keys may differ. Then the time grows with the square of the appends to a
  ///   key.
  mutating func findMissedConflicts(_ lists: ListHistory, acrossKeys: Bool) {
    let (index, orders) = (lists.index, lists.orders)
    let places = { (version: Int) in orders.place(of: version) ?? .max }
    let versions = (0..<index.keyCount).map { orders.isConsistent($0) ? orders.order(of: $0) : [] }
    for (id, transaction) in index.transactions.enumerated() where transaction.status == .committed {
      let accesses = index.accesses(of: id)
      let reads = accesses.filter { !$0.isWrite && $0.isExternal && lists.isInOrder($0.version) }
      guard !reads.isEmpty else { continue }
      let writes = accesses.filter(\.isWrite).map(\.version)
      conflicts: for own in writes {
        let key = index.key(of: own)
        let reads = acrossKeys ? reads : reads.filter { index.key(of: $0.version) == key }
        guard !reads.isEmpty else { continue }
        let earlier = versions[key].prefix { places($0) < places(own) }
        for version in earlier.reversed() {
          guard let other = index.committedWriter(of: version), other != id else { continue }
          for read in reads.map(\.version) {
            let missed = index.accesses(of: other).first {
              $0.isWrite && index.key(of: $0.version) == index.key(of: read)
                && (index.versions[read].isInitial || places($0.version) > places(read))
            }
            guard let missed else { continue }
            let conflict = MissedConflict(
              transaction: id, other: other, written: (own, version), read: read, missed: missed.version)
            add(.missedConflict(conflict), index.key(of: read) == key ? .lostUpdate : .missedConflict)
            break conflicts
          }
          if !acrossKeys { break }
        }
      }
    }
  }
}

extension ListHistory {
  /// Whether the longest list of a version's key has it, or it is the initial one; false if lists of the key contradict
  /// each other.
  func isInOrder(_ version: Int) -> Bool {
    orders.isConsistent(index.key(of: version))
      && (index.versions[version].isInitial || orders.place(of: version) != nil)
  }

  /// Whether a version that was read precedes one that was appended.
  func isOlder(_ read: Int, _ appended: Int) -> Bool {
    guard isInOrder(read) else { return false }
    return index.versions[read].isInitial || orders.place(of: read)! < orders.place(of: appended) ?? .max
  }
}
