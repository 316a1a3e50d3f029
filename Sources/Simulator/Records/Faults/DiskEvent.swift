package import EddyTiming

/// Something that happens to a node's disk. Files are named by their paths below the node's directory.
package struct DiskEvent: Equatable, Sendable {
  package enum Kind: Equatable, Sendable {
    /// A sync that ends at the event's time. The file is empty for a sync of everything, and ends with `/` for a directory.
    case sync(file: String, start: Instant, outcome: SyncOutcome)
    /// The disk takes no more data from the event's time on.
    case full(until: Instant)
    /// The power is lost, and with it these changes, in the order in which they were made. Of very many, only the first and
    /// the last ones are there.
    case loss([LostChange], omitted: Int)
    /// A fault has ended the node right after one of its calls.
    case crash(LastCalls)
  }

  package enum SyncOutcome: String, Sendable {
    case done, failed
    /// The power was lost while it ran.
    case cut
  }

  package var node: Int
  package var time: Instant
  package var kind: Kind

  package init(node: Int, time: Instant, _ kind: Kind) {
    (self.node, self.time, self.kind) = (node, time, kind)
  }

  /// The same event with other times.
  package func moved(by move: (Instant) -> Instant) -> DiskEvent {
    var event: DiskEvent = self
    event.time = move(time)
    switch kind {
    case .sync(let file, let start, let outcome):
      event.kind = .sync(file: file, start: move(start), outcome: outcome)
    case .full(let end): event.kind = .full(until: move(end))
    case .loss(var changes, let omitted):
      for index in changes.indices {
        (changes[index].start, changes[index].time) = (move(changes[index].start), move(changes[index].time))
      }
      event.kind = .loss(changes, omitted: omitted)
    case .crash: break
    }
    return event
  }
}

/// Where a program was when it crashed. The calls are in words, such as `fsync of log`.
package struct LastCalls: Equatable, Sendable {
  package var made: [String]
  /// The call that it was about to make; nil if that changes no file and sends nothing.
  package var next: String?
  package var isInSetup: Bool
  /// More of its last calls, with repetitions, each with the number of the disk's last change before it. They are not stored.
  package var steps: [Step] = []

  package struct Step: Equatable, Sendable {
    package let call: String
    package let lastChange: Int

    package init(call: String, lastChange: Int) { (self.call, self.lastChange) = (call, lastChange) }
  }

  package init(made: [String], next: String?, isInSetup: Bool) {
    (self.made, self.next, self.isInSetup) = (made, next, isInSetup)
  }
}

/// A change of a file or of a directory that a loss of power has taken back.
package struct LostChange: Equatable, Sendable {
  package enum Kind: String, Sendable {
    case write
    /// A write through a memory map. It was made between ``LostChange/start`` and ``LostChange/time``.
    case mappedWrite = "mapped-write"
    /// The file was cut or extended.
    case resizing
    case creation, renaming, removal
  }

  /// Why the disk did not have it.
  package enum Cause: String, Sendable {
    /// No sync that covers it had begun.
    case unsynced
    case syncRunning = "sync-running"
    case syncFailed = "sync-failed"
    /// The data of the file was synced, and its name was not.
    case directoryUnsynced = "directory-unsynced"
  }

  package var kind: Kind
  package var cause: Cause
  /// The earliest and the latest time at which it was made.
  package var start, time: Instant
  /// The file's name when the power was lost; for a change of a name, the name that it makes or removes.
  package var file: String
  /// The name before a renaming.
  package var formerName: String?
  /// The place of a write in the file.
  package var range: Range<Int>
  /// What was written, or what a file held whose name is lost; of many bytes, the first and the last ones.
  package var bytes: [UInt8]
  /// Whether the disk kept a part of it.
  package var isTorn: Bool
  /// Whether the disk has the size that the write gave the file, and so zeros in its place.
  package var leavesZeros: Bool
  /// Its place among all changes of the disk, from 1. It is not stored, and is 0 if it is unknown.
  package var number: Int = 0

  package init(
    _ kind: Kind, _ cause: Cause, start: Instant? = nil, time: Instant, file: String,
    formerName: String? = nil,
    range: Range<Int> = 0..<0, bytes: [UInt8] = [], isTorn: Bool = false, leavesZeros: Bool = false
  ) {
    self.leavesZeros = leavesZeros
    (self.kind, self.cause, self.start, self.time) = (kind, cause, start ?? time, time)
    (self.file, self.formerName, self.range, self.bytes, self.isTorn) = (
      file, formerName, range, bytes, isTorn
    )
  }
}

/// What a loss of power would meet on a node's disk now.
package struct DiskActivity: Equatable, Sendable {
  /// Whether there is anything to lose.
  package var hasUnsynced: Bool
  /// The end of the first running sync that has something to write; nil if there is none.
  package var syncEnd: Instant?
  /// Whether the node's programs have never changed a file on the disk.
  package var isUnused: Bool
  /// Whether a power loss would test something even with an unused disk, because it would leave connections half-open.
  package var hasExposedConnections = false
  /// The index of a service's first mount that it has written to during the test, and that is not on the disk. The index
  /// after the last stands for its root file system.
  package var missedMount: Int?
  /// Whether a change of a file has escaped the model.
  package var isInexact: Bool = false
  /// The number of states at the call of a power loss, if that has named a later one.
  package var countOfTooFewStates: Int?

  package init(hasUnsynced: Bool = false, syncEnd: Instant? = nil, isUnused: Bool = false) {
    self.hasUnsynced = hasUnsynced
    self.syncEnd = syncEnd
    self.isUnused = isUnused
  }
}
