import EddyNode

/// A workload's data directory: who owns it, how much of it is durable, and the retries while the disk is full.
///
/// One record names the owner. Directories of version 0.3 and earlier lack it, and get it when they are first opened.
///
///     {"owner":{"workload":"lin-kv","node":"n0","nodes":["n0","n1","n2"]}}
///
/// A new directory has that record before the node answers `init`. So an empty directory after a restart is a lost disk.
final class DurableLog {
  private static let ownerPrefix = Array(#"{"owner":"#.utf8)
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
    var writer = JSONWriter()
    writer.object { record in
      record.field("owner") { value in
        value.object {
          $0.field("workload", workload)
          $0.field("node", node.id)
          $0.field("nodes", node.cluster)
        }
      }
    }
    owner = writer.bytes
    let stored = storage.recovered.records.first { $0.starts(with: Self.ownerPrefix) }
    wasClaimed = stored != nil
    wasEmpty = storage.recovered.snapshot == nil && storage.recovered.records.isEmpty
    guard let stored else { return }
    let fields = try Message(fields: stored.dropFirst(Self.ownerPrefix.count + 1).dropLast(2), of: "a record")
    let found = try fields.string("workload")
    guard found == workload else { throw .crash("it holds the data of another workload, \(found)") }
    try Self.checkOwner(fields, is: node)
  }

  /// Throws unless the fields `node` and `nodes` are those of this node.
  static func checkOwner(_ fields: Message, is node: Node) throws(RPCError) {
    let name = try fields.string("node")
    let cluster = try fields.strings("nodes")
    guard name == node.id, cluster == node.cluster else {
      throw .crash("it belongs to node \(name) of the cluster \(cluster.joined(separator: ", "))")
    }
  }

  /// What the workload has stored. Only available while the node starts.
  var recovered: RecoveredStorage {
    RecoveredStorage(
      snapshot: storage.recovered.snapshot,
      records: storage.recovered.records.filter { !$0.starts(with: Self.ownerPrefix) })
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
