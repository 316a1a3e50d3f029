import EddyNode
import EddyTiming

/// Forwarding of records to the owner: `append`, sent by the other nodes and received by the owner.
extension Kafka {
  /// The length from which an append is not repeated with further records before it is answered.
  private static let longAppend = 64 << 10

  /// Asks the owner to write the waiting records, as many as a segment holds.
  func forward(on node: Node) {
    let portion = backlog.takePortion(of: segmentRoom, origin: localOrigin, withForwarded: false, logs: logs)
    node.send(to: node.cluster[owner.index], type: "append") {
      $0.field("batch", portion.own)
      if !portion.commits.isEmpty { $0.field("commits") { portion.commits.write(to: &$0) } }
    }
    if owner.appended == nil {
      owner.appended = .init(end: portion.own.end, since: node.now, timer: awaitOwner(on: node))
    } else {
      owner.appended?.end = portion.own.end
      owner.appended?.isMeasured = false
    }
    owner.appended?.isFull = portion.isCut || portion.length >= Self.longAppend
  }

  /// Takes records that another node forwards, and writes them, whether or not this node is the owner: the
  /// sender takes it for the owner. If two nodes write, the slots decide.
  func receiveAppend(_ message: Message, on node: Node) throws(RPCError) {
    guard let peer = node.cluster.firstIndex(of: message.source), peer != node.index else {
      throw .malformedRequest("an append must come from another node of the cluster")
    }
    let (batch, commits) = try message.appended()
    guard batch.origin.node == peer else {
      throw .malformedRequest("a node may append only what it was sent")
    }
    audience.hear(peer, at: node.now)
    groupCommit.hear(message.source, at: node.now)
    // A late or repeated append is already written, and does not tell who should write now.
    guard adopt([batch], commits, on: node) else { return }
    owner.index = node.index
    flushIfDue(on: node)
  }

  /// Adds another node's records and offsets to the backlog. Returns whether any is not stored yet.
  func adopt(_ batches: [KafkaBatch], _ commits: [ByteString: Int], on node: Node) -> Bool {
    let newBatches = batches.filter { $0.end > logs.count(from: $0.origin) }
    let newCommits = logs.uncommitted(of: commits)
    // Offsets without records have already waited long enough at the sender.
    let since = batches.allSatisfy(\.records.isEmpty) ? node.now - options.window : node.now
    for batch in newBatches { backlog.addForwarded(batch, at: node.now) }
    backlog.commit(newCommits, since: since)
    return !newBatches.isEmpty || !newCommits.isEmpty
  }
}

extension Message {
  fileprivate func appended() throws(RPCError) -> (batch: KafkaBatch, commits: [ByteString: Int]) {
    var batch = try reader("batch")
    var commits = try contains("commits") ? reader("commits") : nil
    do throws(JSONError) {
      return (try KafkaBatch(reading: &batch), try commits?.readOffsets() ?? [:])
    } catch {
      throw .malformedRequest("the append is malformed: \(error.reason)")
    }
  }
}
