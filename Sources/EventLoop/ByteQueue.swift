/// A queue of bytes for a descriptor that takes only some of them at a time.
package struct ByteQueue {
  /// The capacity in bytes up to which an empty queue keeps its storage. Larger storage, left by a burst, is
  /// released.
  private static let retainedCapacity = 256 << 10

  /// The first `written` of these bytes have been written; the others are queued.
  private var bytes: [UInt8] = []
  private var written = 0

  /// An empty queue.
  package init() {}

  /// The number of bytes queued.
  package var count: Int { bytes.count - written }

  /// Whether nothing is queued.
  package var isEmpty: Bool { count == 0 }

  /// The capacity of the storage in bytes. For tests.
  package var capacity: Int { bytes.capacity }

  /// Queues a copy of `new`.
  package mutating func append(_ new: UnsafeRawBufferPointer) {
    // The written bytes are removed once they outnumber the queued ones. So each byte is copied less than
    // once on average, and the storage stays below twice the number of queued bytes.
    if written > count {
      bytes.removeSubrange(..<written)
      written = 0
    }
    bytes.append(contentsOf: new)
  }

  /// Calls `write` once with all queued bytes, and removes those that it has written. `write` returns their
  /// number, or nil if it can write none now. This function returns the same.
  ///
  /// One attempt only: after a short write the next one would block, and a fast reader must not keep the loop
  /// busy.
  @discardableResult
  package mutating func flush(
    _ write: (UnsafeRawBufferPointer) throws(Errno) -> Int?
  ) throws(Errno) -> Int? {
    let count = try bytes.span.bytes.extracting(written...).withUnsafeBytes(write)
    written += count ?? 0
    if isEmpty { removeAll() }
    return count
  }

  /// Removes what is queued.
  package mutating func removeAll() {
    bytes.removeAll(keepingCapacity: bytes.capacity <= Self.retainedCapacity)
    written = 0
  }
}
