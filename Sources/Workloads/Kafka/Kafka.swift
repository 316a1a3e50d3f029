public import EddyNode
import EddyTiming

/// Maelstrom's `kafka`: append-only logs. Each record of a key gets the next offset; none is lost.
///
/// **The log of segments.** All that is acknowledged is in lin-kv, in segments numbered from 0. A slot is written
/// once, by a compare-and-set that succeeds only while its key does not exist. Of two nodes that write to it one
/// fails, and reads what the other has written. Every node derives the same logs from the sequence of segments: a
/// record's offset is the number of its key's records before it. There are no gaps, and nothing can come before
/// what was once read. Segments never change, so each node keeps those it knows and serves polls from memory.
///
/// **Exactly once.** Every node numbers the records that it is sent. A record counts where it comes first, and only
/// after those of lower numbers. So a node may forward its records again, to any node, and requests may be lost,
/// late or duplicated: at worst a segment repeats records of another.
///
/// **The owner.** If every node wrote, they would contend for slots. So one node writes for all: the owner,
/// which is the node that wrote the latest segment, and at first the first node. The others forward to it the
/// records that they have gathered (`append`). The owner writes one segment and, when it is stored, sends it
/// to all nodes. This one message acknowledges the records, replicates them, and confirms the owner. A batch
/// is sent when every recently heard client waits in it, or when its first record has waited for the window
/// (`GroupCommit`).
///
/// **Take-over.** Ownership is a hint that saves writes; no promise rests on it. A node that does not hear of its
/// records in time reads lin-kv, and if they are not there writes them itself. What the former owner writes then
/// goes to a slot that is taken: it is fenced off, reads what it missed, and continues after that. When both are
/// heard again, all nodes follow the one that wrote last.
///
/// **Fairness.** A node that keeps losing slots leaves its records in lin-kv for the winner (`SlotContention`).
///
/// **Catching up** means to read lin-kv from the first unknown slot to the first empty one. A node does so after its
/// start before anything else, when a gap does not close, before it rejects an offset, and when clients read but no
/// segment has come for a second. An idle cluster is silent.
///
/// **Limits.** Requests that wait for lin-kv are bounded (`Admission`); further requests get error 11. A node that does not
/// answer the owner gets no segments until it does (`SegmentAudience`).
///
/// **Lines.** An append and a segment hold a part of the longest line, or one record; what is left waits for the next. A
/// record that would not fit alone is refused. A poll returns what fits into a line.
///
/// **Committed offsets** never fall. They travel in the same batches as records, and are acknowledged when a segment has them.
///
/// The log of write-once slots is from CORFU (Balakrishnan et al., "CORFU: A Shared Log Design for Flash Clusters",
/// 2012), the numbers of records from Kafka's idempotent producers.
public final class Kafka: Handler {
  public struct Options: Sendable {
    /// The maximum time that a record waits for others to share a write with. A longer window saves writes.
    public var window: Duration

    /// Whether the window counts from the previous batch, so that a record after a pause leaves at once.
    package var countsFromLastBatch = false

    public init(window: Duration = .milliseconds(50)) { self.window = window }
  }

  let options: Options
  /// This node's identity: the origin of the records that clients send to it.
  var localOrigin = Origin(node: 0, incarnation: 0)
  var logs = KafkaLogs()
  private(set) var budget = LineBudget()

  let store = SegmentStore()
  var backlog = KafkaBacklog()
  var groupCommit: GroupCommit

  var owner = KafkaOwner()
  var flushTimer: TimerID?
  var lastFlush: Instant?
  var contention = SlotContention()
  /// The requests `commit_offsets` whose offsets are not all stored.
  private var waitingCommits: [(request: Message, offsets: [ByteString: Int])] = []

  /// Requests that wait for the node to catch up after its start; nil from then on.
  private var earlyRequests: [Message]? = []
  /// Requests that wait for the next read of lin-kv.
  var staleReads = StaleReads()
  var admission = Admission()
  var audience = SegmentAudience(nodes: 0)

  /// The bytes of records and offsets in one segment, append or chunk.
  var segmentRoom: Int { budget.part(atMost: 4 << 20) }

  /// Whether this node has caught up since its start.
  var isReady: Bool { earlyRequests == nil }

  public init(_ options: Options = Options()) {
    self.options = options
    groupCommit = GroupCommit(memory: options.window * 4)
    store.deliver = { [unowned self] in apply($0, on: $1) }
    store.flushed = { [unowned self] in flushIfDue(on: $0) }
  }

  public func start(on node: Node) {
    localOrigin = Origin(node: node.index, incarnation: node.drawName(bits: 31))
    budget = LineBudget(node)
    audience = SegmentAudience(nodes: node.cluster.count)
    store.chunkRoom = segmentRoom
    store.catchUp(on: node) { [unowned self] node in
      for request in earlyRequests.take() ?? [] {
        admission.remove(request)
        do throws(RPCError) { try receive(request, on: node) } catch { node.reply(to: request, error: error) }
      }
    }
  }

  /// All that is acknowledged is in lin-kv. The node stays only to answer the requests that it has accepted.
  public func stop(on node: Node) { flushIfDue(on: node) }

  public func isReadyToExit(on node: Node) -> Bool { backlog.isEmpty }

  public func receive(_ message: Message, on node: Node) throws(RPCError) {
    switch message.type {
    case "segment": return try receiveSegment(message, on: node)
    case "append": return try receiveAppend(message, on: node)
    case "ping", "pong": return try receivePing(message, on: node)
    default: break
    }
    guard isReady else {
      try admission.checkRoom()
      admission.add(message)
      earlyRequests?.append(message)
      return
    }
    if message.type == "send" { try send(message, on: node) } else { try readOrCatchUp(message, on: node) }
  }
}

extension Kafka {
  public func writeState(to state: inout JSONWriter, on node: Node) {
    logs.writeState(to: &state)
    state.field("pending") {
      $0.array { pending in
        for send in backlog.sends { pending.value([RawJSON(string: send.record.key), send.record.message]) }
      }
    }
    state.field("owner", node.cluster[owner.index])
  }
}

extension Kafka {
  /// Appends a segment's records to the logs, and acknowledges those that this node was sent.
  private func apply(_ segment: KafkaSegment, on node: Node) {
    let known = logs.count(from: localOrigin)
    logs.apply(segment) { origin, number, offset in
      // Another node may have drawn the same incarnation, however unlikely that is.
      guard origin == localOrigin, backlog.sends.indices.contains(number - known) else { return }
      node.reply(to: backlog.sends[number - known].request, type: "send_ok") { $0.field("offset", offset) }
    }
    let stored = logs.count(from: localOrigin) - known
    for send in backlog.sends.prefix(stored) { admission.remove(send.request) }
    backlog.removeStored(segment, own: stored, logs: logs)
    if !segment.commits.isEmpty { acknowledgeCommits(on: node) }
    noteAnswer(stored: stored, on: node)
    // After its start a node asks the last writer, until a node sends a segment.
    if !isReady, owner.slot < 0, node.cluster.indices.contains(segment.writer) {
      owner.index = segment.writer
    }
  }
}

// MARK: - Requests

extension Kafka {
  /// The time without a segment after which a client's read makes the node read lin-kv.
  private static let staleAfter = Duration.seconds(1)

  /// Answers a request other than `send` from this node's memory.
  func read(_ request: Message, on node: Node) throws(RPCError) {
    switch request.type {
    case "poll": try poll(request, on: node)
    case "commit_offsets": try commitOffsets(request, on: node)
    case "list_committed_offsets": try listCommittedOffsets(request, on: node)
    default: throw .notSupported(type: request.type)
    }
  }

  /// Answers a request other than `send`, after a read of lin-kv if this node may be too stale to answer it.
  private func readOrCatchUp(_ request: Message, on node: Node) throws(RPCError) {
    if request.type == "list_committed_offsets", node.now - store.lastUpToDate > Self.staleAfter {
      return try holdUntilCaughtUp(request, on: node)
    }
    do {
      try read(request, on: node)
    } catch {
      // The client may have seen the offset on another node.
      guard error.code == RPCError.Code.preconditionFailed else { throw error }
      try holdUntilCaughtUp(request, on: node)
    }
  }

  /// Acknowledged when the record is stored. Refused if it is too long for a segment.
  private func send(_ request: Message, on node: Node) throws(RPCError) {
    let record = KafkaBatch.Record(key: try request.string("key"), message: try request.raw("msg"))
    // A network may spell the key again as the request does.
    let length = max(record.length, try request.raw("key").bytes.count + record.message.bytes.count)
    try Admission.checkLength(
      length, of: "the record, with quotes and backslashes escaped,", limit: budget.longestValue, in: budget)
    // The store takes a whole chunk as one value: segments, batches and records.
    try Admission.checkNesting(of: record.message, called: "the field \"msg\"", envelope: 5)
    try admission.checkRoom()
    admission.add(request)
    groupCommit.hear(request.source, at: node.now)
    backlog.add(.init(request: request, record: record, arrival: node.now))
    flushIfDue(on: node)
  }

  private func poll(_ request: Message, on node: Node) throws(RPCError) {
    let offsets = try checkedOffsets(request)
    for (key, offset) in offsets where offset > logs.end(of: key) {
      throw .preconditionFailed("the key \"\(key)\" ends at offset \(logs.end(of: key)), before \(offset)")
    }
    groupCommit.hear(request.source, at: node.now)
    var room = Room(budget.longestValue)
    node.reply(to: request, type: "poll_ok") { body in
      body.field("msgs") {
        $0.object { keys in
          for (key, offset) in offsets {
            guard let records = logs.records(of: key, from: offset, within: &room) else { continue }
            keys.field(key: key) { $0.array { $0.encoded(records) } }
          }
        }
      }
    }
    if node.now - store.lastUpToDate > Self.staleAfter { store.catchUp(on: node) }
  }

  /// Acknowledged when the offsets are stored.
  private func commitOffsets(_ request: Message, on node: Node) throws(RPCError) {
    let offsets = try checkedOffsets(request)
    for (key, offset) in offsets where offset >= logs.end(of: key) {
      throw .preconditionFailed("the key \"\(key)\" has no record at offset \(offset)")
    }
    let all = [ByteString: Int](offsets.map { (ByteString($0.key), $0.value) }, uniquingKeysWith: max)
    let new: [ByteString: Int] = logs.uncommitted(of: all)
    guard !new.isEmpty else { return node.reply(to: request, type: "commit_offsets_ok") }
    try admission.checkRoom()
    admission.add(request)
    groupCommit.hear(request.source, at: node.now)
    waitingCommits.append((request, new))
    backlog.commit(new, since: node.now)
    flushIfDue(on: node)
  }

  private func acknowledgeCommits(on node: Node) {
    for (request, offsets) in exchange(&waitingCommits, with: []) {
      if logs.uncommitted(of: offsets).isEmpty {
        admission.remove(request)
        node.reply(to: request, type: "commit_offsets_ok")
      } else {
        waitingCommits.append((request, offsets))
      }
    }
  }

  private func listCommittedOffsets(_ request: Message, on node: Node) throws(RPCError) {
    let keys = try request.strings("keys")
    node.reply(to: request, type: "list_committed_offsets_ok") { body in
      body.field("offsets") {
        $0.object { offsets in
          for key in keys {
            if let offset = logs.committedOffset(of: key) { offsets.field(key: key, offset) }
          }
        }
      }
    }
  }

  /// The field `offsets`, all of whose values must be offsets.
  private func checkedOffsets(_ request: Message) throws(RPCError) -> [(key: String, value: Int)] {
    var reader = try request.reader("offsets")
    let offsets: [(key: String, value: Int)]
    do throws(JSONError) {
      offsets = try reader.readIntegersByKey()
    } catch {
      throw .malformedRequest("the field \"offsets\" must map keys to offsets: \(error.reason)")
    }
    for (key, offset) in offsets where offset < 0 {
      throw .malformedRequest("the key \"\(key)\" has no offset \(offset)")
    }
    return offsets
  }
}
