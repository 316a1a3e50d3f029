import EddyNode
import EddyTiming

/// The owner as this node knows it, and the pending request to it.
struct KafkaOwner {
  /// The records that the owner has been asked to write.
  struct Appended {
    /// The number after the last record.
    var end: Int
    /// The time at which the owner was asked, or last wrote some of these records.
    var since: Instant
    /// Whether the owner was asked only once. Only then is the time to its answer a valid sample (Karn's
    /// rule).
    var isMeasured = true
    /// Whether later records wait for the answer, because the append has no room for them.
    var isFull = false
    var timer: TimerID
  }

  /// The index of the owner, as far as this node knows.
  var index = 0
  /// The latest slot that this node wrote or received from its writer; −1 if there is none.
  var slot = -1
  /// Whether this node is writing a slot.
  var isWriting = false
  /// Whether the segments that are being applied have come in a message, and not from lin-kv.
  var isHeard = false
  /// The pending request; nil if the owner has written everything that it was asked to.
  var appended: Appended?
  /// The time that the owner takes to answer.
  var answers = RoundTripEstimator()
}

/// The owner writes segments and sends them to all nodes. The others follow the node that wrote last.
extension Kafka {
  /// Writes what waits to the next slot, as much as a segment holds, and sends the segment to all nodes.
  func write(on node: Node) {
    abandonAppend(on: node)
    let portion = backlog.takePortion(of: segmentRoom, origin: localOrigin, withForwarded: true, logs: logs)
    let batches = (portion.own.records.isEmpty ? [] : [portion.own]) + portion.forwarded
    let segment = KafkaSegment(
      slot: store.nextSlot, writer: node.index, batches: batches, commits: portion.commits)
    owner.isWriting = true
    if contention.beginWrite(at: node.now) { readMailboxes(on: node) }
    let isContested = contention.hasLost
    if isContested { fillMailbox(with: segment, on: node) }
    store.write(segment, on: node) { [unowned self] outcome, node in
      owner.isWriting = false
      if outcome == .taken, !contention.hasLost { fillMailbox(with: segment, on: node) }
      contention.endWrite(hasLost: outcome == .taken, at: node.now)
      guard outcome == .stored else {
        let known = outcome == .taken && segment.slot == store.nextSlot ? 1 : 0
        return store.catchUp(known: known, on: node)
      }
      announce(segment, isContested: isContested, on: node)
      follow(node.index, since: segment.slot, on: node)
      store.take(segment, on: node)
      flushIfDue(on: node)
    }
  }

  /// Takes a segment from the node that wrote it, which becomes the owner unless another one has written
  /// later.
  func receiveSegment(_ message: Message, on node: Node) throws(RPCError) {
    guard let writer = node.cluster.firstIndex(of: message.source), writer != node.index else {
      throw .malformedRequest("a segment must come from another node of the cluster")
    }
    let segment = try message.segment()
    audience.hear(writer, at: node.now)
    follow(writer, since: segment.slot, on: node)
    owner.isHeard = true
    store.take(segment, on: node)
    owner.isHeard = false
    // The writer did not get the missing segments in time either, so waiting for them would only delay clients.
    if message.contains("contested"), segment.slot > store.nextSlot {
      store.catchUp(known: segment.slot - store.nextSlot, on: node)
    }
    flushIfDue(on: node)
  }

  /// Makes the writer of a slot the owner, unless another node has written later.
  private func follow(_ writer: Int, since slot: Int, on node: Node) {
    guard slot > owner.slot else { return }
    owner.slot = slot
    guard owner.index != writer else { return }
    owner.index = writer
    // The previous owner will not write what it was asked to.
    abandonAppend(on: node)
  }
}

extension Message {
  fileprivate func segment() throws(RPCError) -> KafkaSegment {
    var reader = try reader("segment")
    do throws(JSONError) {
      return try KafkaSegment(reading: &reader)
    } catch {
      throw .malformedRequest("the field \"segment\" is malformed: \(error.reason)")
    }
  }
}
