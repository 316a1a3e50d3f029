import EddyNode
import EddyTiming

/// The segments in lin-kv: writes them, reads them, and delivers them in order, each once.
///
/// The node that writes the last of ``chunkLength`` segments stores a copy of all of them under one key: a
/// **chunk**, from which nodes that start read them at once. A chunk may be missing; the segments are authoritative.
/// Segments that are too long for one message together have no chunk.
final class SegmentStore {
  /// The result of an attempt to write a segment.
  enum Outcome {
    case stored
    /// The slot is taken: by another segment, or by this one if the request was duplicated.
    case taken
    /// It may have been stored, or may be stored later.
    case unknown
  }

  /// The number of segments in a chunk.
  static let chunkLength = 64
  /// The maximum number of slots that are read at the same time.
  private static let maximumParallelReads = 64
  /// The bytes that these slots are expected to have at most.
  private static let maximumParallelBytes = 8 << 20
  /// The number of reads of a chunk without a reply after which its slots are read. It may be too long for this node.
  private static let chunkAttempts = 3
  /// The minimum number of slots for which a chunk is read first. Fewer slots are usually at the end of the
  /// log.
  private static let minimumChunkRead = 8
  /// The time for which a segment may be missing before it is read from the store: messages can overtake each other.
  private static let gapTimeout = Duration.milliseconds(200)
  /// The pause after an error of lin-kv. It doubles while errors continue.
  private static let retryInterval = (first: Duration.milliseconds(200), longest: Duration.seconds(2))

  private let store = KeyValueStore.linearizable
  private let reader = SlotReader()
  /// The bytes that a chunk has at most.
  var chunkRoom = 0
  /// Called with each segment, slot by slot.
  var deliver: (KafkaSegment, Node) -> Void = { _, _ in }
  /// Called when segments have been delivered, and when reading has reached the end.
  var flushed: (Node) -> Void = { _ in }

  /// The first slot whose segment has not been delivered.
  private(set) var nextSlot = 0
  /// The last time at which this node knew that it had delivered all segments.
  private(set) var lastUpToDate = Instant.zero
  /// Segments that came before an earlier slot's segment.
  private var ahead: [Int: KafkaSegment] = [:]
  private var gapTimer: TimerID?
  private var backoff = Backoff()
  /// The segments delivered since the last whole chunk.
  private var unchunked: [KafkaSegment] = []
  /// The slot after the last chunk that was read.
  private var chunksEnd = 0
  /// The last chunk that was read and did not exist.
  private var missingChunk = -1
  /// The mean length of the segments that were read last, in bytes.
  private var meanLength = 0
  /// Called when reading has reached the end; nil while nothing is being read.
  private(set) var waiters: [(Node) -> Void]?

  static func key(of slot: Int) -> String { "kafka/segment/\(slot)" }
  static func key(ofChunk chunk: Int) -> String { "kafka/chunk/\(chunk)" }

  /// Writes a segment to its slot, unless that is taken.
  func write(_ segment: KafkaSegment, on node: Node, then: @escaping (Outcome, Node) -> Void) {
    // No segment is null, so an existing one is never replaced.
    store.compareAndSet(
      Self.key(of: segment.slot), from: Int?.none, to: segment, createIfNotExists: true, on: node
    ) { [unowned self] result, node in
      switch result {
      case .success: then(.stored, node)
      case .failure(let error) where error.code == RPCError.preconditionFailed().code: then(.taken, node)
      case .failure(let error):
        // A request without a reply has backed off already.
        node.after(error == .noReply ? Self.retryInterval.first : nextPause()) { then(.unknown, $0) }
      }
    }
  }

  private func nextPause() -> Duration {
    backoff.next(timeout: Self.retryInterval.first, longest: Self.retryInterval.longest)
  }

  /// Takes a segment that is known to be stored; delivers it when all before it have been.
  func take(_ segment: KafkaSegment, on node: Node) {
    guard segment.slot >= nextSlot else { return }
    ahead[segment.slot] = segment
    deliverAhead(on: node)
    watchGap(on: node)
  }

  private func deliverAhead(on node: Node) {
    let first = nextSlot
    while let segment = ahead.removeValue(forKey: nextSlot) {
      nextSlot += 1
      backoff.reset()
      addToChunk(segment, on: node)
      deliver(segment, node)
    }
    if nextSlot > first, !isCatchingUp { flushed(node) }
  }

  private func addToChunk(_ segment: KafkaSegment, on node: Node) {
    unchunked.append(segment)
    guard unchunked.count == Self.chunkLength else { return }
    defer { unchunked = [] }
    guard segment.writer == node.index, nextSlot > chunksEnd else { return }
    var writer = JSONWriter()
    writer.array { for segment in unchunked where $0.count <= chunkRoom { $0.value(segment) } }
    guard writer.count <= chunkRoom else { return }
    // Segments never change, so every writer of a chunk writes the same value.
    let chunk = Self.key(ofChunk: segment.slot / Self.chunkLength)
    store.write(chunk, RawJSON(written: writer), on: node) { _, _ in }
  }

  /// Reads the missing segments before a later one, unless they come within ``gapTimeout``.
  private func watchGap(on node: Node) {
    if ahead.isEmpty {
      lastUpToDate = node.now
      if let timer = gapTimer.take() { node.cancel(timer) }
    } else if gapTimer == nil {
      gapTimer = node.after(Self.gapTimeout) { [unowned self] node in
        gapTimer = nil
        catchUp(known: (ahead.keys.min() ?? nextSlot) - nextSlot, on: node)
      }
    }
  }
}

// MARK: - Catching up

extension SegmentStore {
  /// Whether slots are being read. Then the known end may not be the end.
  var isCatchingUp: Bool { waiters != nil }

  /// Reads and delivers from the first unknown slot to the first empty one, then runs `then`.
  ///
  /// - Parameter known: The number of next slots that are known to be taken.
  func catchUp(known: Int = 0, on node: Node, then: ((Node) -> Void)? = nil) {
    // A caller without `then` adds no waiter: polls may go on for as long as the store does not answer.
    if let waiters {
      self.waiters = waiters + (then.map { [$0] } ?? [])
      return
    }
    waiters = then.map { [$0] } ?? []
    read(min(known, Self.maximumParallelReads - 1) + 1, on: node)
  }

  /// Reads the next `count` slots or a whole chunk. If no slot is empty, continues after them.
  private func read(_ count: Int, on node: Node) {
    let chunk = nextSlot / Self.chunkLength
    guard count >= Self.minimumChunkRead, chunk != missingChunk, meanLength * Self.chunkLength <= chunkRoom
    else {
      return readSlots(min(count, max(1, Self.maximumParallelBytes / max(1, meanLength))), on: node)
    }
    reader.read(Self.key(ofChunk: chunk), attempts: Self.chunkAttempts, on: node) {
      [unowned self] result, node in
      if case .success(let value?) = result, let segments = Self.segments(value, chunk: chunk) {
        chunksEnd = (chunk + 1) * Self.chunkLength
        for segment in segments where segment.slot >= nextSlot { ahead[segment.slot] = segment }
        deliverAhead(on: node)
      } else {
        missingChunk = chunk
      }
      read(count, on: node)
    }
  }

  /// Reads the next `count` slots at the same time. If none is empty, continues with twice as many.
  private func readSlots(_ count: Int, on node: Node) {
    var awaited = Array(nextSlot..<(nextSlot + count))
    var (foundEnd, failed) = (false, false)
    var bytes = 0
    for slot in awaited {
      reader.read(Self.key(of: slot), attempts: .max, on: node) { [unowned self] result, node in
        guard awaited.contains(slot) else { return }
        switch result {
        case .success(let value?):
          bytes += value.bytes.count
          if slot >= nextSlot { ahead[slot] = Self.segment(value, slot: slot) }
        case .success(nil):
          foundEnd = true
          // Replies for slots past the end are not worth waiting for.
          awaited.removeAll { $0 > slot }
        case .failure(let error):
          if !failed {
            node.log(.warning, "cannot read a segment", ["slot": "\(slot)", "reason": "\(error)"])
          }
          failed = true
        }
        awaited.removeAll { $0 == slot }
        guard awaited.isEmpty else { return }
        meanLength = bytes / count
        deliverAhead(on: node)
        if failed {
          node.after(nextPause()) { [unowned self] in read(1, on: $0) }
        } else if foundEnd {
          finish(on: node)
        } else {
          read(min(count * 2, Self.maximumParallelReads), on: node)
        }
      }
    }
  }

  private func finish(on node: Node) {
    lastUpToDate = node.now
    watchGap(on: node)
    for waiter in waiters.take() ?? [] { waiter(node) }
    flushed(node)
  }

  /// The segments of a chunk; nil if it is malformed.
  private static func segments(_ value: RawJSON, chunk: Int) -> [KafkaSegment]? {
    let segments = try? value.decoded(as: [KafkaSegment].self)
    let slots = (chunk * chunkLength)..<((chunk + 1) * chunkLength)
    return segments?.map(\.slot) == Array(slots) ? segments : nil
  }

  /// The segment of a slot. A malformed value counts as an empty segment, on every node alike.
  private static func segment(_ value: RawJSON, slot: Int) -> KafkaSegment {
    guard let segment = try? value.decoded(as: KafkaSegment.self), segment.slot == slot else {
      return KafkaSegment(slot: slot, writer: 0, batches: [], commits: [:])
    }
    return segment
  }
}
