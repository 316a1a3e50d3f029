package import EddyTiming

// The driver's side of a node's disk.

extension Node {
  /// Whether ``takeStorageWork()`` would return something. O(1).
  package var hasStorageWork: Bool { storage?.hasWork ?? false }

  /// Removes and returns what the node's handler has asked of its disk since the last call; nil if nothing.
  ///
  /// Work with a sync is followed by one call of ``storageDidSync(through:at:)``, ``storageDidFail(_:through:at:)``
  /// or ``storageHasFailed(_:at:)``. Until then no other work has a sync.
  package func takeStorageWork() -> StorageWork? { storage?.takeWork() }

  /// Everything up to the sync `position` of the work is durable: calls the handler back.
  package func storageDidSync(through position: Int, at now: Instant) {
    endSync(through: position, nil, at: now)
  }

  /// The disk is full: tells the handler. The driver keeps all operations that are not durable, in order, and
  /// tries them again with the next sync.
  package func storageDidFail(_ error: StorageError, through position: Int, at now: Instant) {
    move(to: now)
    if storage?.isFull != true { log(.error, "cannot write to the disk", ["reason": error.reason]) }
    endSync(through: position, error, at: now)
  }

  /// The disk cannot be used any more, so the node stops taking part. It answers an `init` with error 13 and
  /// this reason, ignores every other message, and fires no timer.
  ///
  /// The driver calls it when it cannot open the disk, before any input, or when a write or a sync has
  /// failed. A node that continued could report data as durable that is not.
  package func storageHasFailed(_ reason: String, at now: Instant) {
    move(to: now)
    log(.error, "cannot use the disk", ["reason": reason])
    storage?.abandon()
    storageFailure = reason
    answerInit()
  }

  /// Stops the node, because what its disk holds is not its own or cannot be read.
  package func rejectStorage(_ reason: String) {
    stopTakingPart("cannot use its data directory\(storage?.path.map { " \($0)" } ?? ""): \(reason)")
  }

  private func endSync(through position: Int, _ error: StorageError?, at now: Instant) {
    guard let storage, storageFailure == nil else { return }
    move(to: now)
    storage.isFull = error != nil
    for then in storage.endSync(through: position) { then(error, self) }
  }
}
