import EddyNode

/// A node's ``GossipLog`` on its disk, and the replies that wait for it to be durable.
///
/// The snapshot is a JSON object: a header, and the entries that were kept, in the form of a ``GossipMessage``. Each record is
/// such an object without the header, and holds what became known since the previous record:
///
///     {"format":"eddy-gossip-1","content":"set","node":"n0","nodes":["n0","n1"],"entries":[[0,81726,0,"a"]]}
///     {"entries":[[1,29181,0,"b"]],"forgotten":[[0,81726,1,1]]}
///
/// A record is the difference between two states of the log, so it holds the entries that supersede its forgotten ones. With
/// `--ack replicated`, the field `unconfirmed` of the last record lists the node's own entries that no peer had yet.
final class GossipJournal {
  private static let format: String = "eddy-gossip-1"
  /// The bytes of records after which a snapshot is taken, unless the last snapshot is longer.
  private static let snapshotInterval = 1 << 20

  private let disk: DurableLog
  /// What the entries are: `set` or `registers`. A node must not take the entries of another workload for its own.
  private let content: String
  /// The entries that were handed to the disk.
  private var written = VersionVector()
  /// The bytes of the snapshot, and of the records after it. There is no snapshot before the first write.
  private var length: (snapshot: Int?, records: Int) = (nil, 0)
  /// The replies that wait for a revision to be durable, oldest first.
  private var waiting: ArraySlice<(revision: Int, request: Message?, send: (Node) -> Void)> = []
  private var admission = Admission()
  private let replicas: Replicas?
  private var confirmations: Int = 0

  init(_ disk: DurableLog, content: String, replicas: Replicas?) {
    (self.disk, self.content, self.replicas) = (disk, content, replicas)
    disk.didSync = { [unowned self] in sendReplies(on: $0) }
  }

  /// Passes the stored runs to `apply`, in order. Throws if the disk is not this node's, or `apply` rejects a run.
  /// Returns the number of the first unconfirmed entry of each origin that has one.
  func read(on node: Node, apply: (GossipLog.Run) -> Bool) throws(RPCError) -> [Origin: Int] {
    var unconfirmed: [Origin: Int] = [:]
    let stored = disk.recovered
    guard stored.snapshot != nil || !stored.records.isEmpty else { return unconfirmed }
    guard let snapshot = stored.snapshot, let header = try? Self.fields(of: snapshot),
      (try? header.string("format")) == Self.format, (try? header.string("content")) == content
    else { throw .crash("it holds the data of another workload") }
    try DirectoryOwner.check(header, is: node)
    func replay(_ record: Message) throws(RPCError) {
      let runs = try record.runs(nodes: node.cluster.count)
      guard runs.allSatisfy(apply) else { throw .crash("a record is missing") }
      unconfirmed = [:]
      for list in record.contains("unconfirmed") ? try record.value("unconfirmed", as: [[Int]].self) : [] {
        guard list.count >= 4 else { throw Message.outOfRange("unconfirmed") }
        unconfirmed[Origin(node: list[0], incarnation: list[1])] = list[2]
      }
    }
    try replay(header)
    for record in stored.records { try replay(Self.fields(of: record)) }
    length = (snapshot.count, stored.records.reduce(0) { $0 + $1.count })
    return unconfirmed
  }

  /// Notes that the log holds exactly what the disk holds.
  func noteRecovered(_ log: GossipLog, on node: Node) {
    written = log.versions
    disk.claim(at: revision(of: log), on: node)
  }

  private static func fields(of object: [UInt8]) throws(RPCError) -> Message {
    try Message(fields: object.dropFirst().dropLast(), of: "a record")
  }

  /// The disk counts changes by the revisions of the log, and the confirmations.
  private func revision(of log: GossipLog) -> Int { log.revision + confirmations }

  /// Makes replies wait for another record. After a restart, reads must show what was acknowledged, and nothing unconfirmed.
  func noteConfirmation() { confirmations += 1 }

  func isDurable(_ log: GossipLog) -> Bool { disk.durable == revision(of: log) }

  var isFull: Bool { disk.failure != nil }

  /// Throws error 11 if a request cannot wait for the disk now.
  func checkRoom() throws(RPCError) { try admission.checkRoom(on: disk) }

  /// Runs `reply` when everything that the log holds now is durable. The log must not be durable yet.
  func hold(_ reply: @escaping (Node) -> Void, to request: Message?, for log: GossipLog, on node: Node) {
    waiting.append((revision(of: log), request, reply))
    if let request { admission.add(request) }
    store(log, on: node)
  }

  /// Writes what is new in the log, and asks for a sync. Syncs that are requested in one turn share one fsync.
  func store(_ log: GossipLog, on node: Node) {
    guard disk.written < revision(of: log), disk.failure == nil else { return }
    var writer = JSONWriter()
    if let snapshot = length.snapshot, length.records < max(Self.snapshotInterval, snapshot) {
      writer.object { write(log, beyond: written, to: &$0, of: node.index) }
      disk.append(writer.bytes)
      length.records += writer.count
    } else {
      writer.object {
        $0.field("format", Self.format)
        $0.field("content", content)
        $0.field("node", node.id)
        $0.field("nodes", node.cluster)
        write(log, beyond: VersionVector(), to: &$0, of: node.index)
      }
      disk.replaceAll(snapshot: writer.bytes)
      length = (writer.count, 0)
    }
    written.merge(log.versions)
    disk.sync(through: revision(of: log))
  }

  private func write(_ log: GossipLog, beyond known: VersionVector, to record: inout JSONWriter, of node: Int)
  {
    log.slice(beyond: known).runs.write(to: &record)
    guard let confirmed = replicas?.confirmed else { return }
    let own: [[Int]] = log.origins.enumerated().compactMap { index, origin in
      guard origin.node == node, confirmed[index] < log.versions[index] else { return nil }
      return [origin.node, origin.incarnation, confirmed[index], log.versions[index]]
    }
    record.field("unconfirmed", own)
  }

  private func sendReplies(on node: Node) {
    while waiting.first?.revision ?? .max <= disk.durable, let reply = waiting.popFirst() {
      if let request = reply.request { admission.remove(request) }
      reply.send(node)
    }
    // A slice keeps the elements before its start alive.
    if waiting.startIndex > waiting.count { waiting = ArraySlice(Array(waiting)) }
  }
}
