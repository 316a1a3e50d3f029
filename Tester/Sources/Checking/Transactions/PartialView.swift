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
  /// Calls `body` with every partial view.
  ///
  /// - Complexity: O(accesses), as long as transactions are short.
  func forEachPartialView(_ body: (PartialView) -> Void) {
    for (id, transaction) in transactions.enumerated() where transaction.status == .committed {
      let accesses = accesses(of: id)
      guard accesses.count > 1 else { continue }
      for (place, access) in zip(accesses.indices, accesses) where !access.isWrite && access.isExternal {
        guard let writer = committedWriter(of: access.version), writer != id,
          !versions[access.version].isIntermediate
        else { continue }
        for write in self.accesses(of: writer) where write.isWrite && write.isExternal {
          forEachRead(of: key(of: write.version), accesses, by: id) { read, version in
            guard versions[version].writer != writer, read > place || write.version != access.version
            else { return }
            body(
              PartialView(
                reader: id, writer: writer, seen: access.version, read: version, written: write.version,
                isLater: read > place))
          }
        }
      }
    }
  }

  /// Calls `body` with the places and versions of a transaction's reads of what others wrote to a key.
  private func forEachRead(
    of key: Int, _ accesses: ArraySlice<Access>, by reader: Int,
    _ body: (_ place: Int, _ version: Int) -> Void
  ) {
    for (place, access) in zip(accesses.indices, accesses) where self.key(of: access.version) == key {
      if !access.isWrite, versions[access.version].writer != reader { body(place, access.version) }
    }
  }
}
