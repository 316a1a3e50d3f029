import EddyNode
import EddyTiming

/// One node's part of a counter, kept in `seq-kv` under a key that nobody else writes.
///
/// Every write is a compare-and-set from the last stored state to one with a greater version, so no state
/// occurs twice. A request that arrives late, twice, or from a previous incarnation does not find the state
/// that it expects, and does nothing. This is the purpose of the version: there is no other writer.
///
/// A node that starts reads its shard. `seq-kv` may answer with an old state, so the node then writes the same total with
/// the next version, which succeeds only on the newest state. Only the reply to this write proves that the node has the newest
/// state: a state does not say who wrote it, and an earlier process may have written the same one. From then on no earlier
/// process can write, so after a write without an answer a read shows whether the write happened. The node writes to no other
/// key.
///
/// A value that no node of this counter has written is not replaced, because it may be the damaged sum of
/// acknowledged adds. Until the key holds a state again, adds are refused with a definite error, and the key
/// is read repeatedly.
final class CounterShard {
  /// The stored value: `[version, total]`.
  struct State: Equatable {
    var version = 0
    var total = 0

    /// The versions that can be written. Each has a next one.
    static let versions = 1..<(1 << 62)
  }

  /// An add that waits to be stored.
  private struct Add {
    var delta: Int
    var request: Message
  }

  /// A write of unknown outcome: it may have been carried out, or may be carried out later.
  private struct Attempt {
    var state: State
    /// The number of waiting adds that it stores.
    var addCount: Int
  }

  static let store = KeyValueStore.sequential
  /// The time until the key is read again after an error. It doubles while errors continue.
  private static let retryInterval = (first: Duration.milliseconds(500), longest: Duration.seconds(2))
  /// The number of consecutive rejected writes that are repeated without a pause. Each shows a newer state of `seq-kv`.
  private static let immediateRetries = 8

  private let flush: Duration
  /// Called with every state that is known to be stored.
  private let stored: (State, Node) -> Void

  /// The state that was read or stored last; version 0 if there was none.
  private var base = State()
  /// Whether `base` is known to be the newest state.
  private var isCurrent = false
  private var waiting: [Add] = []
  /// The sum of the waiting adds.
  private var waitingSum: Int128 = 0
  private var admission = Admission()
  /// The callers of ``synchronize(on:then:)`` that wait for the next write.
  private var synchronizing: [(Node) -> Void] = []
  private var attempts: [Attempt] = []
  /// The number of writes that have failed since the last one that succeeded.
  private var failures = 0
  private var backoff = Backoff()
  /// Whether a request to the store is pending.
  private var isBusy = false
  /// Whether the last read found a value that is not a state.
  private var isForeign = false
  private var lastFlush: Instant?
  private var timer: TimerID?
  private var groupCommit: GroupCommit

  init(flush: Duration, stored: @escaping (State, Node) -> Void) {
    self.flush = flush
    self.stored = stored
    groupCommit = GroupCommit(memory: flush * 2)
  }

  func start(on node: Node) { recover(on: node) }

  func stop(on node: Node) { scheduleFlush(on: node) }

  var hasWaitingAdds: Bool { !waiting.isEmpty }
}

// MARK: - Gathering

extension CounterShard {
  /// Adds a number, and acknowledges the request when it is stored. Throws if the key holds no state, or too many adds wait.
  func add(_ delta: Int, for request: Message, on node: Node) throws(RPCError) {
    if isForeign { throw Self.foreign }
    try admission.checkRoom()
    waiting.append(Add(delta: delta, request: request))
    admission.add(request)
    waitingSum += Int128(delta)
    notice(request.source, on: node)
    scheduleFlush(on: node)
  }

  /// Whether `sum`, all waiting adds and `delta` together fit into 64 bits.
  func fits(_ delta: Int, onto sum: Int) -> Bool {
    Int(exactly: Int128(sum) + Int128(delta) + waitingSum) != nil
  }

  /// Runs `then` after the next write. Reads of `seq-kv` then see all that was stored before that write, of any key.
  func synchronize(on node: Node, then: @escaping (Node) -> Void) {
    synchronizing.append(then)
    scheduleFlush(on: node)
  }

  /// Notes a client, which may add something soon.
  func notice(_ client: String, on node: Node) { groupCommit.hear(client, at: node.now) }

  /// Writes when ``flush`` has passed since the last write, so that the adds of several clients share a
  /// write; or at once, when every recently heard client waits.
  private func scheduleFlush(on node: Node) {
    guard !isBusy, !waiting.isEmpty || !synchronizing.isEmpty else { return }
    let due = lastFlush.map { $0 + flush } ?? node.now
    if due <= node.now || node.isStopping || changesNothing
      || groupCommit.isComplete(at: node.now, admission.isWaiting)
    {
      return write(on: node)
    }
    guard timer == nil else { return }
    timer = node.after(due - node.now) {
      self.timer = nil
      self.write(on: $0)
    }
  }

  /// The numbers that wait to be stored, in the order in which they came.
  var pendingDeltas: [Int] { waiting.map(\.delta) }

  private var pending: Int { Int(truncatingIfNeeded: waitingSum) }

  /// Whether the waiting adds leave the stored sum as it is.
  private var changesNothing: Bool { isCurrent && attempts.isEmpty && pending == 0 && synchronizing.isEmpty }
}

// MARK: - Storing

extension CounterShard {
  static func key(of name: String) -> String { "counter/\(name)" }

  private func key(_ node: Node) -> String { Self.key(of: node.id) }

  /// Reads the stored state, and continues from there.
  private func recover(on node: Node) {
    isBusy = true
    Self.store.read(key(node), on: node) { result, node in
      switch result {
      case .success(nil): self.resume(from: State(), on: node)
      case .success(let value?):
        if let state = State(value) {
          self.resume(from: state, on: node)
        } else {
          self.refuse(value, on: node)
        }
      case .failure(let error): self.recoverLater("\(error)", on: node)
      }
    }
  }

  private func recoverLater(_ reason: String, on node: Node) {
    node.log(.warning, "cannot use its shard", ["key": key(node), "reason": reason])
    let delay = backoff.next(timeout: Self.retryInterval.first, longest: Self.retryInterval.longest)
    node.after(delay) { self.recover(on: $0) }
  }

  private static var foreign: RPCError {
    .temporarilyUnavailable("the store holds something else than this node's part of the counter")
  }

  /// Refuses the adds that are certainly not stored, and reads again later.
  private func refuse(_ value: RawJSON, on node: Node) {
    isForeign = true
    let uncertain = attempts.map(\.addCount).max() ?? 0
    for add in remove(uncertain..<waiting.count) { node.reply(to: add.request, error: Self.foreign) }
    recoverLater("it holds \(value.description.prefix(120)), which is no state", on: node)
  }

  private func resume(from state: State, on node: Node) {
    isForeign = false
    base = state
    if let attempt = attempts.first(where: { $0.state == state }) {
      complete(attempt, on: node)
    } else {
      write(on: node)
    }
  }

  private func write(on node: Node) {
    if let timer { node.cancel(timer) }
    timer = nil
    if changesNothing { return acknowledge(waiting.count, on: node) }
    isBusy = true
    lastFlush = node.now
    let attempt = Attempt(
      state: State(version: base.version + 1, total: base.total &+ (isCurrent ? pending : 0)),
      addCount: isCurrent ? waiting.count : 0)
    // Attempts to store the same state count as one, so there are at most as many attempts as waiting adds.
    attempts.removeAll { $0.state == attempt.state }
    if isCurrent { attempts.append(attempt) }
    Self.store.compareAndSet(
      key(node), from: base.version == 0 ? nil : base, to: attempt.state,
      createIfNotExists: base.version == 0,
      on: node
    ) { result, node in
      switch result {
      case .success: self.complete(attempt, on: node)
      // Not even a definite error proves that the write did not happen: it may answer a duplicate of the
      // request.
      case .failure(let error): self.retry(after: error, on: node)
      }
    }
  }

  /// Reads the key again after a failed write: at once if the write has waited for its timeout or met a newer state.
  private func retry(after error: RPCError, on node: Node) {
    failures += 1
    let isStale = [RPCError.Code.preconditionFailed, RPCError.Code.keyDoesNotExist].contains(error.code)
    guard error == .noReply || isStale && failures <= Self.immediateRetries else {
      return recoverLater("\(error)", on: node)
    }
    recover(on: node)
  }

  /// Notes that a write was carried out. No other attempt can be carried out any more.
  private func complete(_ attempt: Attempt, on node: Node) {
    // An empty new shard need not be reported, and a new version of the same total only after a start.
    let isNews = attempt.addCount > 0 || !isCurrent && attempt.state.version > 1
    if !isCurrent { lastFlush = nil }
    (base, isCurrent, isBusy, attempts, failures) = (attempt.state, true, false, [], 0)
    backoff.reset()
    acknowledge(attempt.addCount, on: node)
    if isNews { stored(attempt.state, node) }
    let callers = synchronizing
    synchronizing = []
    for then in callers { then(node) }
    scheduleFlush(on: node)
  }

  /// Replies to the adds that have waited longest.
  private func acknowledge(_ count: Int, on node: Node) {
    for add in remove(0..<count) { node.reply(to: add.request, type: "add_ok") }
  }

  private func remove(_ range: Range<Int>) -> [Add] {
    let adds = Array(waiting[range])
    waiting.removeSubrange(range)
    for add in adds {
      admission.remove(add.request)
      waitingSum -= Int128(add.delta)
    }
    return adds
  }
}

extension CounterShard.State: JSONEncodable {
  func encode(into writer: inout JSONWriter) { writer.value([version, total]) }

  /// Nil if the value is no state.
  init?(_ value: RawJSON) {
    var reader = value.reader
    guard let numbers = try? [Int](reading: &reader),
      numbers.count == 2, Self.versions.contains(numbers[0])
    else { return nil }
    self.init(version: numbers[0], total: numbers[1])
  }
}
