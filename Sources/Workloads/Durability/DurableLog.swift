import EddyNode

/// A workload's data directory: who owns it, how much of it is durable, and the retries while the disk is full.
///
/// A new directory has its ``DirectoryOwner`` before the node answers `init`. So an empty directory after a restart is a lost
/// disk. An old directory without an owner gets one when it is first opened.
final class DurableLog {
  private static let fullDiskDelay = Duration.milliseconds(100)

  private let storage: NodeStorage
  private let owner: [UInt8]
  /// Whether the directory named its owner when it was opened, and whether it held nothing at all.
  let wasClaimed: Bool
  let wasEmpty: Bool

  /// The workload's own count of its changes, at the latest request for a sync and at the latest successful sync.
  private(set) var written = 0
  private(set) var durable = 0
  /// The error of the latest sync; nil if it succeeded.
  private(set) var failure: StorageError?
  private var isRetryScheduled = false
  /// Called after each successful sync.
  var didSync: (Node) -> Void = { _ in }

  /// Opens the disk of a starting node; nil if it has none. Throws if the disk belongs to another workload, node or cluster.
  init?(of node: Node, workload: String) throws(RPCError) {
    guard let storage = node.storage else { return nil }
    self.storage = storage
    owner = DirectoryOwner.record(of: node, workload: workload)
    let fields: Message? = try DirectoryOwner.fields(in: storage.recovered)
    wasClaimed = fields != nil
    wasEmpty = storage.recovered == RecoveredStorage()
    guard let fields else { return }
    let found = try fields.string("workload")
    guard found == workload else { throw .crash("it holds the data of another workload, \(found)") }
    try DirectoryOwner.check(fields, is: node)
  }

  /// What the workload has stored. Only available while the node starts.
  var recovered: RecoveredStorage {
    RecoveredStorage(
      snapshot: storage.recovered.snapshot,
      records: storage.recovered.records.filter { !$0.starts(with: DirectoryOwner.prefix) })
  }

  /// Records the owner. Call it once the workload has accepted what is stored.
  ///
  /// - Parameter position: The workload's count of the stored changes.
  func claim(at position: Int = 0, on node: Node) {
    written = position
    durable = position
    guard !wasClaimed else { return }
    if !wasEmpty {
      node.log(.info, "records itself as the owner of a data directory from an earlier version")
    }
    storage.append(owner)
    node.postponesInitReply = wasEmpty
    requestSync()
  }

  func append(_ record: [UInt8]) { storage.append(record) }

  func replaceAll(snapshot: [UInt8], records: [[UInt8]] = []) {
    storage.replaceAll(snapshot: snapshot, records: [owner] + records)
  }

  /// Makes all changes so far durable. The calls of one turn of the loop share one fsync.
  func sync(through position: Int) {
    precondition(position >= written, "the count of changes only grows")
    guard position > written else { return }
    written = position
    if !isRetryScheduled { requestSync() }
  }

  func requestSync() {
    storage.sync { [unowned self, written] error, node in
      failure = error
      if let error { return retry(after: error, on: node) }
      durable = written
      node.answerInit()
      didSync(node)
    }
  }

  private func retry(after error: StorageError, on node: Node) {
    guard !node.owesInitReply else { return node.stopTakingPart(error.reason) }
    guard !isRetryScheduled else { return }
    isRetryScheduled = true
    node.after(Self.fullDiskDelay) { [unowned self] _ in
      isRetryScheduled = false
      requestSync()
    }
  }
}
