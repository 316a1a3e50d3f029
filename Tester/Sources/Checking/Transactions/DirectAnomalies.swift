import EddyHistory

/// The anomalies that are found without a dependency graph.
struct DirectAnomalies {
  /// An occurrence of an anomaly.
  enum Finding {
    /// A committed transaction read a version that it should not have, instead of another one if that is
    /// known. For lists, the read may show later elements too.
    case read(Read)
    /// A committed transaction read a list that disagrees with its own micro-operations.
    case list(ListHistory.Read)
    /// Committed transactions read the same version of a key and each wrote the key.
    case lostUpdate(version: Int, transactions: [Int])
    /// Versions of one key precede each other.
    case cyclicVersions([Int])
    case duplicate(ListOrders.Duplicate)
    case contradiction(ListOrders.Contradiction)
    /// The longest list has the later one of two appends of a transaction first, or has only that one.
    case reversal(earlier: Int, later: Int)
    /// A committed version follows an aborted one, with only versions of unknown outcome between them.
    case dirtyUpdate(aborted: Int, committed: Int)
    case lostAppend(LostAppend)
    /// A committed transaction saw one write of another and missed another.
    case partialView(PartialView)
    case missedConflict(MissedConflict)
  }

  struct Read {
    var reader: Int
    var version: Int
    /// The version that the transaction should have read, if known.
    var expected: Int?
  }

  /// An acknowledged append that a later read lacks.
  struct LostAppend {
    var version: Int
    /// A transaction that began after the acknowledgement and read a list without the element.
    var reader: Int
  }

  /// A committed transaction wrote a key after another transaction, but read a key as it was before the other wrote
  /// that one.
  struct MissedConflict {
    var transaction: Int
    var other: Int
    /// The versions of the first key that the two wrote.
    var written: (own: Int, other: Int)
    /// The version read, and the one that the other wrote of that key.
    var read: Int
    var missed: Int
  }

  private(set) var findings: [TransactionAnomaly: [Finding]] = [:]

  // Any order: the caller makes a set of it.
  var kinds: [TransactionAnomaly] { Array(findings.keys) }

  mutating func add(_ finding: Finding, _ kind: TransactionAnomaly) {
    findings[kind, default: []].append(finding)
  }
}

// MARK: - Both data types

extension DirectAnomalies {
  /// Adds reads of versions that their writer overwrote in the same transaction.
  private mutating func findIntermediateReads(_ index: TransactionHistory) {
    forEachRead(index) { anomalies, reader, access in
      let version = index.versions[access.version]
      guard version.isIntermediate, version.writer != reader else { return }
      anomalies.add(.read(Read(reader: reader, version: access.version)), .g1b)
    }
  }

  private mutating func forEachRead(
    _ index: TransactionHistory,
    _ body: (inout DirectAnomalies, _ reader: Int, TransactionHistory.Access) -> Void
  ) {
    for (id, transaction) in index.transactions.enumerated() where transaction.status == .committed {
      for access in index.accesses(of: id) where !access.isWrite { body(&self, id, access) }
    }
  }

  private mutating func findLostUpdates(_ index: TransactionHistory) {
    var lastWrites: TransactionNotes<Int> = TransactionNotes()
    var updates: [(Int, Int)] = []
    for (id, transaction) in index.transactions.enumerated() where transaction.status == .committed {
      let accesses: ArraySlice<TransactionHistory.Access> = index.accesses(of: id)
      for (place, write) in zip(accesses.indices, accesses) where write.isWrite {
        lastWrites[index.key(of: write.version), in: id] = place
      }
      for (place, read) in zip(accesses.indices, accesses) where !read.isWrite && read.isExternal {
        let version: TransactionHistory.Version = index.versions[read.version]
        guard let write: Int = lastWrites[version.key, in: id], !version.isAmbiguous else { continue }
        // What a register was set to before the read may be older than the version read.
        if write > place || index.type == .list || version.isInitial { updates.append((read.version, id)) }
      }
    }
    let updaters: Groups = Groups(count: index.versions.count, updates)
    for version in index.versions.indices where updaters[version].count > 1 {
      add(.lostUpdate(version: version, transactions: updaters[version].map(Int.init)), .lostUpdate)
    }
  }
}

// MARK: - Registers

extension DirectAnomalies {
  /// - Parameter isSought: Whether to look for an anomaly that only some models forbid.
  /// - Complexity: O(accesses).
  init(
    registers index: TransactionHistory, _ versions: VersionOrder, isSought: (TransactionAnomaly) -> Bool
  ) {
    for cycle in versions.cycles { add(.cyclicVersions(cycle), .cyclicVersions) }
    forEachRead(index) { $0.checkRead(by: $1, $2, index) }
    findFutureReads(index)
    findIntermediateReads(index)
    findInconsistentReads(index)
    findLostUpdates(index)
    for kind in [CycleKind.vanishedWrites, .fracturedRead] where isSought(.cycle(kind, .data)) {
      findPartialViews(index, kind) { read, written in
        let state = index.versions[read]
        if state.isInitial { return !state.isAmbiguous }
        return index.versions[written].writer.map { versions.successors(of: read).contains(Int32($0)) }
          ?? false
      }
    }
  }

  /// Checks that a version read was written and committed.
  private mutating func checkRead(
    by reader: Int, _ access: TransactionHistory.Access, _ index: TransactionHistory
  ) {
    let version = index.versions[access.version]
    let read = Finding.read(Read(reader: reader, version: access.version))
    guard let writer = version.writer else {
      if !version.isInitial, !version.isAmbiguous { add(read, .garbageRead) }
      return
    }
    if index.transactions[writer].status == .aborted { add(read, .g1a) }
  }

  /// Adds the first read of each committed transaction that returned what it wrote only later.
  private mutating func findFutureReads(_ index: TransactionHistory) {
    var isWritten: TransactionNotes<Bool> = TransactionNotes()
    for (id, transaction) in index.transactions.enumerated() where transaction.status == .committed {
      for access in index.accesses(of: id) where index.versions[access.version].writer == id {
        if access.isWrite { isWritten[access.version, in: id] = true }
        guard isWritten[access.version, in: id] == nil else { continue }
        add(.read(Read(reader: id, version: access.version)), .futureRead)
        break
      }
    }
  }

  /// Adds the first read of each committed transaction that disagrees with its previous access of the key.
  private mutating func findInconsistentReads(_ index: TransactionHistory) {
    var latest: TransactionNotes<Int> = TransactionNotes()
    for (id, transaction) in index.transactions.enumerated() where transaction.status == .committed {
      for access in index.accesses(of: id) {
        let previous: Int? = exchange(&latest[index.key(of: access.version), in: id], with: access.version)
        guard !access.isWrite, let previous, previous != access.version else { continue }
        add(.read(Read(reader: id, version: access.version, expected: previous)), .internal)
        break
      }
    }
  }
}

// MARK: - Lists

extension DirectAnomalies {
  /// - Parameter isSought: Whether to look for an anomaly that only some models forbid.
  /// - Complexity: O(accesses + versions), with lost appends O(n log n) in the accesses of a key.
  init(lists: ListHistory, isSought: (TransactionAnomaly) -> Bool) {
    let (index, orders) = (lists.index, lists.orders)
    for duplicate in orders.duplicates { add(.duplicate(duplicate), .duplicateElements) }
    for contradiction in orders.contradictions { add(.contradiction(contradiction), .incompatibleOrder) }
    for id in index.transactions.indices where index.hasTakenEffect(id) {
      findReversals(in: id, index, orders)
    }
    for read in lists.futureReads { add(.list(read), .futureRead) }
    for read in lists.internalReads { add(.list(read), .internal) }
    for (id, version) in index.versions.enumerated() {
      guard let witness = orders.witness(of: id) else { continue }
      let read = Finding.read(Read(reader: witness, version: id))
      if let writer = version.writer {
        if index.transactions[writer].status == .aborted { add(read, .g1a) }
      } else {
        add(read, .garbageRead)
      }
    }
    // Without aborted versions there are no dirty updates.
    if findings[.g1a] != nil {
      for key in 0..<index.keyCount where orders.isConsistent(key) {
        findDirtyUpdates(orders.order(of: key), index)
      }
    }
    findIntermediateReads(index)
    findLostUpdates(index)
    if isSought(.lostAppend) { for lost in LostAppends(lists).all { add(.lostAppend(lost), .lostAppend) } }
    for kind in [CycleKind.vanishedWrites, .fracturedRead] where isSought(.cycle(kind, .data)) {
      findPartialViews(index, kind, isOlder: lists.isOlder)
    }
    if isSought(.missedConflict) || findings[.lostUpdate] == nil && isSought(.lostUpdate) {
      findMissedConflicts(lists, acrossKeys: isSought(.missedConflict))
    }
  }

  /// Compares the order in which a transaction appended to a list with that of the list, in which the earlier append
  /// may be missing. No cycle shows it: a transaction does not precede itself.
  private mutating func findReversals(in transaction: Int, _ index: TransactionHistory, _ orders: ListOrders)
  {
    let appends = index.accesses(of: transaction).filter(\.isWrite).map(\.version)
    for (number, later) in appends.enumerated() {
      let earlier = appends[..<number].last { index.key(of: $0) == index.key(of: later) }
      guard let earlier, let next = orders.place(of: later), next < orders.place(of: earlier) ?? .max
      else { continue }
      add(.reversal(earlier: earlier, later: later), .incompatibleOrder)
    }
  }

  private mutating func findDirtyUpdates(_ order: [Int], _ index: TransactionHistory) {
    var aborted: Int?
    for version in order {
      guard let writer = index.versions[version].writer else { continue }
      switch index.transactions[writer].status {
      case .committed:
        if let aborted { add(.dirtyUpdate(aborted: aborted, committed: version), .dirtyUpdate) }
        aborted = nil
      case .aborted: aborted = aborted ?? version
      case .indeterminate, .observed: break
      }
    }
  }
}
