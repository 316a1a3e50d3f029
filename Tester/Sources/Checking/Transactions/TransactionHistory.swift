import EddyHistory
import EddyWire

/// An index of a history of transactions: the accesses of each, and the writer and the readers of each version.
///
/// A key and a value identify a version: for a register the value written, for a list the last element. Nobody can
/// tell who wrote a version that several transactions wrote, so it has no writer here and nothing follows from it.
///
/// Versions and accesses are kept in one array each, with ranges into them: a million transactions take a few allocations instead of millions.
struct TransactionHistory {
  enum Status: UInt8 {
    /// Acknowledged: it took effect, and its reads are known.
    case committed
    case aborted
    /// Of unknown outcome, and no acknowledged transaction read its writes.
    case indeterminate
    /// Of unknown outcome, but an acknowledged transaction read one of its writes: it took effect at some
    /// time after its invocation. Its reads are unknown.
    case observed
  }

  struct Transaction {
    /// The index of its completion in the history, or of its invocation if it never completed.
    var operation: Int32
    /// The index of its invocation; -1 if the history has only the completion.
    var invocation: Int32
    fileprivate var firstAccess: Int
    var status: Status
  }

  struct Access {
    private let id: Int32
    let isWrite: Bool
    /// Whether other transactions can observe or influence it. External are a transaction's last write of a
    /// key, and the first read of each version that the transaction did not write itself.
    let isExternal: Bool

    init(version: Int, isWrite: Bool, isExternal: Bool) {
      id = Int32(version)
      self.isWrite = isWrite
      self.isExternal = isExternal
    }

    var version: Int { Int(id) }
  }

  /// A state of a key.
  struct Version {
    private let keyID: Int32
    private let valueID: Int32
    private var writerID: Int32 = -1
    /// Whether its writer wrote the key again in the same transaction.
    fileprivate(set) var isIntermediate = false
    /// Whether several transactions wrote it, or one wrote the initial state.
    fileprivate(set) var isAmbiguous = false
    /// Whether one transaction wrote it several times.
    fileprivate(set) var isRewritten = false

    fileprivate init(key: Int, value: Int?) {
      keyID = Int32(key)
      valueID = value.map { Int32($0) } ?? -1
    }

    var key: Int { Int(keyID) }
    /// The number of the value; nil for the initial state of the key.
    var value: Int? { isInitial ? nil : Int(valueID) }
    var isInitial: Bool { valueID < 0 }
    var writer: Int? { writerID < 0 ? nil : Int(writerID) }

    /// Takes note of a write. Returns false if that makes the version ambiguous.
    fileprivate mutating func noteWrite(
      by transaction: Int, isFinal: Bool, _ type: TransactionReader.DataType
    )
      -> Bool
    {
      // A second write of a register's value by one transaction changes nothing, a second append does.
      let isRepeated = writer.map { $0 != transaction || type == .list } ?? false
      if writer == transaction { isRewritten = true }
      isAmbiguous = isAmbiguous || isInitial || isRepeated
      writerID = isAmbiguous ? -1 : Int32(transaction)
      isIntermediate = !isAmbiguous && !isFinal
      return !isAmbiguous
    }
  }

  private(set) var reader: TransactionReader
  private(set) var transactions: [Transaction] = []
  private var allAccesses: [Access] = []
  private(set) var versions: [Version] = []
  /// By version: the committed transactions with an external read of it.
  private var readers = Groups()
  /// The completions whose micro-operations are not those requested. Their transactions count as
  /// indeterminate.
  private(set) var altered: [Int] = []
  /// The versions that are ambiguous, in the order in which they became so.
  private(set) var rewritten: [Int] = []
  /// The entries that are not transactions of this data type, or lack what was read. They are left out.
  private(set) var unreadable: [Int] = []

  /// The steps of the last invocation.
  private var requested: [TransactionReader.Step] = []
  private var versionIDs = ByteTable()

  init(_ type: TransactionReader.DataType) { reader = TransactionReader(type) }
}

// MARK: - Building

extension TransactionHistory {
  /// Reads the transactions of a history, in the order of their completions, those without one at their
  /// invocations.
  ///
  /// - Parameter add: Adds the accesses of the last transaction, whose micro-operations are the reader's steps.
  mutating func load(_ history: History, add: (inout TransactionHistory) -> Void) {
    for index in history.indices {
      let entry = history.outline(of: index)
      let partner = entry.partner
      guard entry.isClient, entry.kind != .invoke || partner == nil else { continue }
      // Some programs record the transaction only where it is complete.
      let request = partner.flatMap { history.withValue(of: $0) { $0?.isNull == false } ? $0 : nil } ?? index
      guard read(request, of: history) else {
        unreadable.append(index)
        continue
      }
      let status = status(of: index, request, history)
      transactions.append(
        Transaction(
          operation: Int32(index),
          invocation: Int32(partner ?? (entry.kind == .invoke ? index : -1)),
          firstAccess: allAccesses.count, status: status))
      add(&self)
    }
  }

  /// The status of a transaction whose invocation was just read. Afterwards ``reader`` has the steps of the
  /// reply if it was acknowledged, else those of the invocation.
  private mutating func status(of entry: Int, _ request: Int, _ history: History) -> Status {
    switch history.outline(of: entry).kind {
    case .fail: return .aborted
    case .invoke, .info: return .indeterminate
    case .ok:
      requested.removeAll(keepingCapacity: true)
      requested += reader.steps
      let isTransaction = read(entry, of: history)
      if isTransaction, reader.answers(requested), !reader.hasOpenReads { return .committed }
      if isTransaction, reader.hasOpenReads { unreadable.append(entry) } else { altered.append(entry) }
      _ = read(request, of: history)
      return .indeterminate
    }
  }

  /// Reads the value of an entry into ``reader``. Returns false if it is not a transaction.
  private mutating func read(_ entry: Int, of history: History) -> Bool {
    history.withValue(of: entry) { $0.map { reader.read($0) } ?? false }
  }

  /// Adds an access to the last transaction.
  mutating func append(_ access: Access) {
    let id = transactions.count - 1
    if access.isWrite {
      let isClear = versions[access.version].noteWrite(by: id, isFinal: access.isExternal, type)
      if !isClear { rewritten.append(access.version) }
    }
    allAccesses.append(access)
  }

  /// The number of a version, which is added if it is new.
  mutating func version(key: Int, value: Int?) -> Int {
    let id = versionIDs.number(of: key, value ?? -1)
    if id == versions.count { versions.append(Version(key: key, value: value)) }
    return id
  }

  /// Marks the writer of a version that an acknowledged transaction read.
  mutating func noteObserved(_ version: Int) {
    guard let writer = versions[version].writer, transactions[writer].status == .indeterminate else { return }
    transactions[writer].status = .observed
  }

  /// Completes the index after the last transaction.
  mutating func noteReaders() {
    var pairs: [(Int, Int)] = []
    for (id, transaction) in transactions.enumerated() where transaction.status == .committed {
      for access in accesses(of: id) where !access.isWrite && access.isExternal {
        pairs.append((access.version, id))
      }
    }
    readers = Groups(count: versions.count, pairs)
  }
}

extension TransactionReader {
  /// Whether the steps are the requested ones, except for the values read.
  fileprivate func answers(_ requested: [Step]) -> Bool {
    steps.elementsEqual(requested) {
      $0.isWrite == $1.isWrite && $0.key == $1.key && (!$0.isWrite || $0.value == $1.value)
    }
  }
}

// MARK: - Views

extension TransactionHistory {
  var type: TransactionReader.DataType { reader.type }

  /// The reads and writes of a transaction, in order. Only committed transactions have reads.
  func accesses(of transaction: Int) -> ArraySlice<Access> {
    let next = transaction + 1
    let end = next < transactions.count ? transactions[next].firstAccess : allAccesses.count
    return allAccesses[transactions[transaction].firstAccess..<end]
  }

  /// The committed transactions with an external read of a version, each once, ascending.
  func readers(of version: Int) -> ArraySlice<Int32> { readers[version] }

  /// Whether a transaction is known to have committed.
  func hasTakenEffect(_ transaction: Int) -> Bool {
    switch transactions[transaction].status {
    case .committed, .observed: true
    case .aborted, .indeterminate: false
    }
  }

  /// The committed writer of a version; nil if there is none.
  func committedWriter(of version: Int) -> Int? {
    versions[version].writer.flatMap { hasTakenEffect($0) ? $0 : nil }
  }

  func key(of version: Int) -> Int { versions[version].key }

  /// The initial version of a key; nil if no transaction read it.
  func initialVersion(of key: Int) -> Int? { versionIDs.find(key, -1) }

  var keyCount: Int { reader.keys.count }
}

extension TransactionHistory {
  /// An index of a history of transactions over registers.
  ///
  /// - Parameter infersCommits: Whether a transaction of unknown outcome counts as committed if an
  ///   acknowledged one read one of its writes. That is sound where the models forbid G1a: either it
  ///   committed, or the read is an anomaly.
  /// - Complexity: O(micro-operations).
  init(registers history: History, infersCommits: Bool) {
    self.init(.register)
    var (lastWrites, known): (TransactionNotes<Int>, TransactionNotes<Bool>) = (.init(), .init())
    load(history) { $0.addAccessesOfRegisters(&lastWrites, &known) }
    if infersCommits { noteObservedRegisters() }
    noteReaders()
  }

  /// - Parameters:
  ///   - lastWrites: By key: the number of a step.
  ///   - known: The versions that the transaction writes, or has read.
  private mutating func addAccessesOfRegisters(
    _ lastWrites: inout TransactionNotes<Int>, _ known: inout TransactionNotes<Bool>
  ) {
    let (steps, id): ([TransactionReader.Step], Int) = (reader.steps, transactions.count - 1)
    let isCommitted: Bool = transactions[id].status == .committed
    let start: Int = allAccesses.count
    for (index, step) in steps.enumerated() where step.isWrite { lastWrites[step.key, in: id] = index }
    for (index, step) in steps.enumerated() where step.isWrite || isCommitted {
      let value: Int? = if case .single(let value) = step.value { value } else { nil }
      let version: Int = version(key: step.key, value: value)
      if step.isWrite { known[version, in: id] = true }
      append(
        Access(version: version, isWrite: step.isWrite, isExternal: lastWrites[step.key, in: id] == index))
    }
    for place in start..<allAccesses.count where !allAccesses[place].isWrite {
      let version: Int = allAccesses[place].version
      allAccesses[place] = Access(version: version, isWrite: false, isExternal: known[version, in: id] == nil)
      known[version, in: id] = true
    }
  }

  /// Marks the transactions of unknown outcome whose writes an acknowledged transaction read.
  private mutating func noteObservedRegisters() {
    for (id, transaction) in transactions.enumerated() where transaction.status == .committed {
      for access in accesses(of: id) where !access.isWrite { noteObserved(access.version) }
    }
  }
}
