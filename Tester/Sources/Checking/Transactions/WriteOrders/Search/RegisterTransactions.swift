import EddyHistory

/// Transactions over registers, reduced to the accesses that concern other transactions.
///
/// A transaction of unknown outcome precedes nothing, so it can come last. That is as good as an abort. It has no reads,
/// unless it is a compare-and-set, which writes its one key only if its read is right.
struct RegisterTransactions {
  struct Transaction {
    /// Its number in the ``TransactionHistory``.
    let id: Int
    let client: Int
    /// Its places in the history. The invocation is negative if the history lacks it.
    let invocation, completion: Int
    let isAcknowledged: Bool
    /// Ranges of ``RegisterTransactions/accesses``.
    fileprivate(set) var reads: Range<Int> = 0..<0
    fileprivate(set) var writes: Range<Int> = 0..<0
  }

  /// A read of a key before any write of it, or the last write of a key.
  struct Access {
    private let numbers: (transaction: Int32, key: Int32, version: Int32)

    var transaction: Int { Int(numbers.transaction) }
    var key: Int { Int(numbers.key) }
    var version: Int { Int(numbers.version) }

    fileprivate init(_ transaction: Int, key: Int, version: Int) {
      numbers = (Int32(transaction), Int32(key), Int32(version))
    }
  }

  typealias Step = (key: Int, version: Int)

  /// In the order of their completions.
  private(set) var all: [Transaction] = []
  private(set) var accesses: [Access] = []
  /// By key: the version that it begins with, if any transaction has read or written that.
  private(set) var initialVersions: [Int?] = []
  /// By version: the transactions that leave it.
  private(set) var writers = Groups()

  var keyCount: Int { initialVersions.count }

  /// The steps of a search: a few seconds for a short history, and more for each read and write.
  var budget: Int { 300_000_000 + 3_000 * accesses.count }

  mutating func append(_ transaction: Transaction, reads: [Step], writes: [Step]) {
    var transaction: Transaction = transaction
    let start: Int = accesses.count
    for step in reads { accesses.append(Access(all.count, key: step.key, version: step.version)) }
    transaction.reads = start..<accesses.count
    for step in writes { accesses.append(Access(all.count, key: step.key, version: step.version)) }
    transaction.writes = transaction.reads.upperBound..<accesses.count
    all.append(transaction)
  }

  /// Call it after the last transaction.
  mutating func complete(initialVersions: [Int?], versionCount: Int) {
    self.initialVersions = initialVersions
    var pairs: [(Int, Int)] = []
    for transaction in all {
      for write in accesses[transaction.writes] { pairs.append((write.version, write.transaction)) }
    }
    writers = Groups(count: versionCount, pairs)
  }

  func isInitial(_ access: Access) -> Bool { initialVersions[access.key] == access.version }

  /// Some of the transactions, without the reads that may have seen another one. If these have no order, nor have all.
  ///
  /// - Parameter members: Indices of ``all``, ascending.
  func restricted(to members: [Int]) -> RegisterTransactions {
    var (keys, versions): ([Int: Int], [Int: Int]) = ([:], [:])
    var writerCounts: [Int: Int] = [:]
    for member in members {
      for write in accesses[all[member].writes] { writerCounts[write.version, default: 0] += 1 }
    }
    var initial: [Int?] = []
    func renumber(_ access: Access) -> Step {
      let step: Step = (keys[access.key] ?? keys.count, versions[access.version] ?? versions.count)
      (keys[access.key], versions[access.version]) = step
      if step.key == initial.count { initial.append(nil) }
      if isInitial(access) { initial[step.key] = step.version }
      return step
    }
    var part = RegisterTransactions()
    for transaction in members.map({ all[$0] }) {
      let reads: [Access] = accesses[transaction.reads].filter {
        writerCounts[$0.version, default: 0] == writers[$0.version].count
      }
      part.append(transaction, reads: reads.map(renumber), writes: accesses[transaction.writes].map(renumber))
    }
    part.complete(initialVersions: initial, versionCount: versions.count)
    return part
  }
}
