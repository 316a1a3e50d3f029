import EddyBasics

/// The view of a committed transaction that saw one write of another one, but read another version of a key that the
/// other wrote: of another key, or later of the same one.
///
/// The model read-atomic demands that the version read instead is newer.
struct PartialView {
  var reader: Int
  var writer: Int
  /// The write that the reader saw.
  var seen: Int
  /// The version of the other key that it read.
  var read: Int
  /// The version of that key that the writer wrote.
  var written: Int
  /// Whether the reader had seen the write before it read the other key.
  var isLater: Bool
}

extension TransactionHistory {
  /// The most accesses that are cheaper to scan than to index.
  private static let shortLimit: Int = 64

  /// Calls `body` with every partial view.
  func forEachPartialView(_ body: (PartialView) -> Void) {
    var longWriters: [Int: [Int: Access]] = [:]
    for (id, transaction) in transactions.enumerated() where transaction.status == .committed {
      let accesses = accesses(of: id)
      guard accesses.count > 1 else { continue }
      // A long transaction looks at each writer once, and finds its own reads by their keys.
      let isLong: Bool = accesses.count > Self.shortLimit
      let places: [Int: [Int]] =
        isLong ? Dictionary(grouping: accesses.indices) { key(of: accesses[$0].version) } : [:]
      var writers: Set<Int> = []
      for (place, access) in zip(accesses.indices, accesses) where !access.isWrite && access.isExternal {
        guard let writer = committedWriter(of: access.version), writer != id,
          !versions[access.version].isIntermediate, !isLong || writers.insert(writer).inserted
        else { continue }
        for write in writes(of: writer, readBy: accesses, &longWriters) {
          let key: Int = key(of: write.version)
          func visit(_ read: Int) {
            let version: Int = accesses[read].version
            guard !accesses[read].isWrite, self.key(of: version) == key, versions[version].writer != id,
              versions[version].writer != writer, read > place || write.version != access.version
            else { return }
            body(
              PartialView(
                reader: id, writer: writer, seen: access.version, read: version, written: write.version,
                isLater: read > place))
          }
          if isLong {
            for read in places[key] ?? [] { visit(read) }
          } else {
            for read in accesses.indices { visit(read) }
          }
        }
      }
    }
  }

  /// The last writes of a transaction, at least those of the keys of some accesses. A value that was written twice is left
  /// out, because it does not tell which write is meant.
  ///
  /// - Parameter cache: The writes of long transactions by key. One that loads the initial data has most others as readers.
  private func writes(of writer: Int, readBy reads: ArraySlice<Access>, _ cache: inout [Int: [Int: Access]])
    -> [Access]
  {
    func all() -> [Access] {
      accesses(of: writer).filter { $0.isWrite && $0.isExternal && !versions[$0.version].isAmbiguous }
    }
    guard accesses(of: writer).count > Self.shortLimit else { return all() }
    let byKey: [Int: Access] = cache[writer] ?? Dictionary(all().map { (key(of: $0.version), $0) }) { $1 }
    cache[writer] = byKey
    return reads.map { key(of: $0.version) }.uniqued().compactMap { byKey[$0] }
  }
}
