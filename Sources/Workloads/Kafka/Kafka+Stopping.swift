public import EddyNode

/// The committed offsets of a node that stops.
///
/// At the end of its input a node cannot retry, and several nodes may compete for the next slot. So it also leaves its
/// offsets under keys of its own, which every starting node reads. Offsets never fall, so old values do no harm.
extension Kafka {
  private static func offsetsKey(of index: Int, part: Int) -> String { "kafka/offsets/\(index)/\(part)" }

  public func stop(on node: Node) {
    // Its keys may hold offsets that it has not read yet. It has acknowledged nothing, and peers keep what they forward.
    guard isReady else { return }
    let peer = isOwner(node) ? (node.index + 1) % node.cluster.count : owner.index
    for (part, commits) in backlog.commitPortions(of: segmentRoom).enumerated() {
      let segment = KafkaSegment(slot: part, writer: node.index, batches: [], commits: commits)
      unconfirmedOffsetWrites += 1
      KeyValueStore.linearizable.write(Self.offsetsKey(of: node.index, part: part), segment, on: node) {
        [unowned self] result, _ in
        if case .success = result { unconfirmedOffsetWrites -= 1 }
      }
      guard peer != node.index else { continue }
      sendAppend(KafkaBatch(origin: localOrigin, first: 0, records: []), commits, to: peer, on: node)
    }
    // The owner may have stopped too.
    if !backlog.isEmpty { owner.index = node.index }
    abandonAppend(on: node)
    flushIfDue(on: node)
  }

  public func isReadyToExit(on node: Node) -> Bool { backlog.isEmpty }

  /// Only offsets are acknowledged before they are stored. They are safe in the log or under this node's keys.
  public func wouldLoseData(on node: Node) -> Bool {
    backlog.oldestCommit != nil && unconfirmedOffsetWrites > 0
  }

  /// Reads the log and the offsets that stopped nodes have left, and then runs `then`.
  func recover(on node: Node, then: @escaping (Node) -> Void) {
    var offsets: [ByteString: Int] = [:]
    var awaited = node.cluster.count + 1
    let finish = { [unowned self] (found: [ByteString: Int], node: Node) in
      offsets.merge(found, uniquingKeysWith: max)
      awaited -= 1
      guard awaited == 0 else { return }
      for (key, offset) in offsets.sorted(by: { $0.key < $1.key }) where offset < logs.end(of: key.string) {
        commit(offset, of: key.string, on: node)
      }
      then(node)
      flushIfDue(on: node)
    }
    store.catchUp(on: node) { finish([:], $0) }
    for index in node.cluster.indices { Self.readOffsets(of: index, on: node, then: finish) }
  }

  private static func readOffsets(
    of index: Int, part: Int = 0, found: [ByteString: Int] = [:], on node: Node,
    then: @escaping ([ByteString: Int], Node) -> Void
  ) {
    let key = offsetsKey(of: index, part: part)
    KeyValueStore.linearizable.read(key, as: KafkaSegment.self, attempts: .max, on: node) { result, node in
      if case .failure(let error) = result {
        node.log(.warning, "cannot read offsets", ["key": key, "reason": "\(error)"])
      }
      guard case .success(let segment?) = result, segment.slot == part else { return then(found, node) }
      readOffsets(
        of: index, part: part + 1, found: found.merging(segment.commits, uniquingKeysWith: max), on: node,
        then: then)
    }
  }
}
