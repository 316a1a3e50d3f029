/// A node's disk as its handler sees it: an append-only log of records and a snapshot, without IO.
///
/// The handler appends records and asks for a sync. It sends a reply that depends on a record in the callback
/// of that sync. The driver carries the operations out in order, after the handler's callback has returned,
/// as it does with the output.
///
///     storage.append(vote)
///     storage.sync { error, node in
///       guard error == nil else { return }
///       node.reply(to: request, type: "vote_ok")
///     }
///
/// **Group commit.** At most one sync is in progress. Syncs that are requested meanwhile share the next one.
///
/// **A full disk** fails a sync, and changes nothing else: what was appended stays queued in its order, and the
/// next sync tries all of it again.
public final class NodeStorage {
  /// The disk's content from earlier incarnations of the node. Empty once `Handler.start(on:)` has returned, so
  /// that a large log does not stay in memory.
  public private(set) var recovered: RecoveredStorage

  /// The operations that the driver has not taken.
  private var operations: [StorageOperation] = []
  /// The number of operations so far: the position of the next one.
  private var position = 0
  /// The callbacks of syncs, each with the position through which it asks, in ascending order.
  private var waiting: [(through: Int, then: (StorageError?, Node) -> Void)] = []
  /// The position of the sync in progress; nil if there is none.
  private var underWay: Int?
  /// Whether the latest sync has failed.
  var isFull = false
  /// The directory, for messages; nil for a simulated disk.
  private(set) var path: String?

  /// The disk of a node that is about to start.
  ///
  /// - Parameter recovered: The content that the driver has read from the disk.
  package init(_ recovered: RecoveredStorage = RecoveredStorage()) { self.recovered = recovered }
}

// MARK: - Handler's side

extension NodeStorage {
  /// Adds a record at the end of the log. It may be lost before a later ``sync(_:)`` has called back without an
  /// error. O(1).
  public func append(_ record: [UInt8]) { add(.append(record)) }

  /// Replaces the snapshot and all records.
  ///
  /// It takes its place in the order of the appends, and the disk is never in between: it holds either all that
  /// was there before, or `snapshot`, `records` and what is appended later.
  ///
  /// - Parameters:
  ///   - snapshot: The new snapshot.
  ///   - records: The records that the new log begins with: those that the snapshot does not cover.
  public func replaceAll(snapshot: [UInt8], records: [[UInt8]] = []) {
    add(.replaceAll(snapshot: snapshot, records: records))
  }

  /// Calls `then` once: with nil when everything appended before this call is durable, or with the reason why it
  /// is not.
  ///
  /// It is never called within this call, and callbacks run in the order of the calls. The closure is released
  /// as soon as it has run.
  public func sync(_ then: @escaping (StorageError?, Node) -> Void) { waiting.append((position, then)) }

  private func add(_ operation: StorageOperation) {
    operations.append(operation)
    position += 1
  }
}

// MARK: - Node's side

extension NodeStorage {
  /// Whether ``takeWork()`` would return something.
  var hasWork: Bool { !operations.isEmpty || (underWay == nil && !waiting.isEmpty) }

  var isSyncing: Bool { !waiting.isEmpty }

  func takeWork() -> StorageWork? {
    guard hasWork else { return nil }
    defer { operations.removeAll() }
    guard underWay == nil, !waiting.isEmpty else { return StorageWork(operations: operations, sync: nil) }
    underWay = position
    return StorageWork(operations: operations, sync: position)
  }

  /// Ends the sync through `position`. Returns the callbacks that waited for it, in order.
  func endSync(through position: Int) -> [(StorageError?, Node) -> Void] {
    precondition(underWay == position, "no sync through this position is under way")
    underWay = nil
    let count = waiting.prefix { $0.through <= position }.count
    defer { waiting.removeFirst(count) }
    return waiting.prefix(count).map(\.then)
  }

  /// Takes the content of a directory. To be called before the node handles its `init`.
  package func recover(_ content: RecoveredStorage, from path: String) {
    (recovered, self.path) = (content, path)
  }

  /// Forgets what was recovered.
  func releaseRecovered() { recovered = RecoveredStorage() }

  /// Drops all operations, and all callbacks without calling them: the disk is gone.
  func abandon() {
    operations = []
    waiting = []
  }
}

/// The content of a disk when a node starts.
public struct RecoveredStorage: Hashable, Sendable {
  /// The latest snapshot; nil if there was none.
  public var snapshot: [UInt8]?
  /// The records after it, in the order of the appends.
  public var records: [[UInt8]]

  /// By default, an empty disk.
  package init(snapshot: [UInt8]? = nil, records: [[UInt8]] = []) {
    self.snapshot = snapshot
    self.records = records
  }
}

/// An operation that a driver carries out on a disk.
package enum StorageOperation: Hashable, Sendable {
  /// Adds a record at the end of the log.
  case append([UInt8])
  /// Replaces the snapshot and all records, in one step.
  case replaceAll(snapshot: [UInt8], records: [[UInt8]])
}

/// A driver's work on a node's disk: the operations in order, and then a sync if there is one.
package struct StorageWork: Sendable {
  /// The operations, in order. The driver may carry them out at once or with the next sync.
  package var operations: [StorageOperation]
  /// Asks to make everything so far durable, and then to call ``Node/storageDidSync(through:at:)`` with this
  /// number; nil if no sync is asked for.
  package var sync: Int?

  /// Work, as a test of a driver makes it.
  package init(operations: [StorageOperation], sync: Int?) {
    self.operations = operations
    self.sync = sync
  }
}

/// The error of a sync: the disk is full. Nothing is lost, and a later sync tries again.
public struct StorageError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The reason in words, such as `the disk is full`.
  public let reason: String

  /// An error with a reason in words: a clause without a full stop.
  package init(_ reason: String) { self.reason = reason }

  /// The reason.
  public var description: String { reason }
}
