public import EddyTiming

/// A node of a cluster, without IO: bytes and instants go in, bytes come out.
///
/// **Driver's side.** A driver (the event loop, a simulation) passes lines to the node, fires its timers when they are
/// due, and takes its output and its log after each call. The node reads no clock, no file and no entropy: the same
/// calls with the same seed give the same bytes.
///
/// **Handler's side.** A ``Handler`` replies, sends, calls and sets timers through the node that its
/// callbacks are passed, and only within them.
///
/// Not thread-safe: a node belongs to one thread. It is `Sendable` for its own tasks, which run on that thread and share
/// it. A `Task { … }` runs on another thread: if it uses the node, the process ends with a message that says so.
public final class Node: @unchecked Sendable {
  // Every message uses these properties, and checking each access at run time would cost more than writing a reply does
  // (`make budget`). Only a body that calls its node while it writes could violate exclusivity, and `isWriting` catches that.
  // Other modules would check the accesses anyway, so they get computed properties.
  @exclusivity(unchecked) var name = ""
  @exclusivity(unchecked) private var time = Instant.zero
  @exclusivity(unchecked) var phase = Phase.new
  @exclusivity(unchecked) var lineLimit: Int = 64 << 20
  @exclusivity(unchecked) private var messageStorage: MessageStorage?
  @exclusivity(unchecked) @usableFromInline var outbox = JSONWriter()
  /// Whether a message's body is being written.
  @exclusivity(unchecked) @usableFromInline var isWriting = false
  /// The beginning of all messages of this node.
  @exclusivity(unchecked) var messageStart = JSONWriter(messagesFrom: "")
  /// The thread that may use the node; nil if its driver does not say.
  @exclusivity(unchecked) package var thread: NodeThread?
  /// The reason why the node takes no part any more: its disk cannot be used, or ``stopTakingPart(_:)`` was
  /// called; nil if it does.
  @exclusivity(unchecked) package internal(set) var storageFailure: String?

  /// This node's name; empty before `init`.
  public var id: String { name }

  /// The names of all nodes of the cluster, including this one, in the order that `init` gave.
  public var cluster: [String] { place.cluster }

  /// This node's index in ``cluster``.
  public var index: Int { place.index }

  /// What `init` has said beside the node's name.
  var place = (cluster: [String](), index: 0, isRestart: false)

  /// The instant of the event being handled.
  public var now: Instant { time }

  /// The only source of randomness that a handler may use.
  public var random: SeededGenerator

  /// Random bits from the driver that differ between two processes with the same seed. Set them before the first call.
  package var entropy: UInt64 = 0 {
    didSet { calls = PendingCalls(seed: entropy) }
  }

  /// The state machine that runs on this node.
  ///
  /// An existential, so that nodes of all workloads have one type. It costs one indirect call per message.
  package let handler: any Handler

  /// The length in bytes of the longest line that this node and its peers read: 64 MiB, or the daemon's `--max-line`.
  ///
  /// A longer line is dropped by its receiver, so a handler must cut what it sends. The driver sets it before `init`.
  public var maximumLineLength: Int {
    get { lineLimit }
    set { lineLimit = newValue }
  }

  /// The node's disk; nil if it has none. A handler that needs a disk must check for it when it starts.
  public let storage: NodeStorage?

  /// Whether this node was killed and is started again in this run, as the workbench's `init` says.
  ///
  /// Without a disk such a node has lost what it promised before, such as its vote. Under Maelstrom it is always
  /// false: Maelstrom does not say.
  public var isRestart: Bool { place.isRestart }

  /// The `init` message while the handler starts; nil at other times.
  package internal(set) var initMessage: Message?

  /// Whether the driver of a stopping node goes on passing it input.
  package var awaitsAnswers = false
  /// The `init` that has no reply yet, and the lines that the handler sent when it started.
  var unansweredInit: (request: Message, output: [UInt8])?
  /// Whether the handler calls ``answerInit()`` itself, when it has stored what the reply promises.
  package var postponesInitReply = false

  /// Whether the handler has called ``stopTakingPart(_:)``. The driver then ends the process with a failure.
  package internal(set) var hasStopped = false

  /// Whether an `init` has been answered with ``storageFailure``.
  package internal(set) var hasRefusedInit = false

  var timers = TimerQueue<TimerAction>()
  var calls: PendingCalls
  private var log: Log
  /// The node's tasks; nil while it has never had any.
  package var tasks: (any NodeTasks)?
  /// Storage for ``fireTimers(at:)``, reused so that it allocates nothing.
  private var dueTimers: [TimerID] = []

  /// A node before its `init`.
  ///
  /// - Parameters:
  ///   - handler: The behaviour of the node.
  ///   - seed: Determines ``random``. Each node of a cluster needs a seed of its own.
  ///   - logLevel: The minimum level of lines that are logged.
  ///   - storage: The node's disk, with what was read from it; nil for none.
  package init(
    _ handler: any Handler, seed: UInt64, logLevel: LogLevel = .info, storage: NodeStorage? = nil
  ) {
    self.handler = handler
    self.storage = storage
    random = SeededGenerator(seed: seed)
    calls = PendingCalls(seed: seed)
    log = Log(level: logLevel)
  }
}

// MARK: - Driver's side

extension Node {
  /// Handles one line of input, without its newline.
  ///
  /// A line that is not a message is dropped, and logged with the offset and the reason. The bytes need to
  /// be valid during the call only.
  ///
  /// - Complexity: O(length of the line), without an allocation in the steady state, and the handler's work.
  package func receive(_ line: UnsafeRawBufferPointer, at now: Instant) {
    move(to: now)
    let message = Message(reusing: messageStorage.take())
    defer { messageStorage = message.storage }
    do {
      try message.parse(line)
    } catch {
      let shown = String(decoding: line.prefix(Self.loggedPrefixLength), as: UTF8.self)
      log(.warning, "dropped a line", ["offset": "\(error.offset)", "reason": error.reason, "line": shown])
      return
    }
    handle(message)
  }

  /// Handles one line of input, without its newline.
  package func receive(_ line: String, at now: Instant) {
    var line = line
    line.withUTF8 { receive(UnsafeRawBufferPointer($0), at: now) }
  }

  /// Logs that the driver has dropped a line of input.
  package func reportDroppedInput(_ reason: String, at now: Instant) {
    move(to: now)
    log(.warning, "dropped a line", ["reason": reason])
  }

  /// The instant at which ``fireTimers(at:)`` is due next; nil if no timer is set. O(1).
  package var nextDeadline: Instant? { storageFailure == nil ? timers.nextDeadline : nil }

  /// Runs every timer that is due at `now`, in the order of their deadlines; those of one deadline in the
  /// order in which they were set.
  ///
  /// A timer that one of them sets runs in a later call, even if it is due at once: a timer that re-arms
  /// itself without delay cannot starve input.
  package func fireTimers(at now: Instant) {
    move(to: now)
    guard storageFailure == nil else { return }
    timers.collectDue(at: self.now, into: &dueTimers)
    for timer in dueTimers { fire(timer) }
  }

  /// Sets the node's time, which never goes back.
  func move(to now: Instant) { time = max(time, now) }

  /// Releases what a node that is not called any more still waits for. A driver that goes on without the node calls it
  /// last.
  package func discard() { tasks?.end() }

  /// The number of bytes of output that wait to be drained.
  package var outputCount: Int { outbox.count }

  /// Whether output waits to be drained.
  package var hasOutput: Bool { outputCount > 0 }

  /// Calls `body` with all output since the last call: whole lines, each with its newline. Does not call it
  /// if there is none.
  package func drainOutput(_ body: (UnsafeRawBufferPointer) -> Void) {
    guard hasOutput else { return }
    outbox.withUnsafeBytes(body)
    outbox.removeAll(keepingCapacity: true)
  }

  /// Writes what the node knows as one JSON object. It is empty if the handler offers nothing, and before `init`.
  ///
  /// - Complexity: the handler's work.
  package func writeState(into writer: inout JSONWriter) {
    // A handler that sends something meanwhile is stopped, as in the body of a message.
    isWriting = true
    writer.object { if !id.isEmpty { handler.writeState(to: &$0, on: self) } }
    isWriting = false
  }

  /// Returns all log lines since the last call, without newlines.
  package func takeLog() -> [String] { log.take() }
}

// MARK: - Handler's side

extension Node {
  /// The names of all other nodes in the order of ``cluster``. O(size of the cluster).
  public var peers: [String] { cluster.filter { $0 != id } }

  /// Draws a number that tells this process from the node's other processes, even if they have the same seed.
  package func drawName(bits: Int) -> Int {
    // The time helps only under a driver that repeats a seed and has no entropy.
    (random.below(1 << bits) ^ Int(truncatingIfNeeded: entropy) ^ now.nanoseconds) & ((1 << bits) - 1)
  }

  /// Runs `action` once, `delay` after ``now``. O(log n) for n timers.
  @discardableResult
  public func after(_ delay: Duration, _ action: @escaping (Node) -> Void) -> TimerID {
    thread?.check()
    return timers.insert(.once(action), at: now + delay)
  }

  /// Runs `action` at ``now`` plus every multiple of `interval`, without drift. O(log n) for n timers.
  ///
  /// Multiples that pass while the process is stalled are skipped.
  @discardableResult
  public func every(_ interval: Duration, _ action: @escaping (Node) -> Void) -> TimerID {
    precondition(interval > .zero, "a repeating timer needs a positive interval")
    thread?.check()
    return timers.insert(.repeating(interval, action), at: now + interval)
  }

  /// Cancels a timer. Does nothing if it has run or been cancelled. O(log n) for n timers.
  public func cancel(_ timer: TimerID) {
    thread?.check()
    timers.remove(timer)
  }

  /// Writes a line to the log if `level` is at least the minimum level. Otherwise evaluates no argument.
  ///
  /// - Parameters:
  ///   - level: The importance of the line.
  ///   - event: The event in a few words, such as `dropped a line`.
  ///   - fields: Details, written as `key=value`.
  public func log(
    _ level: LogLevel, _ event: @autoclosure () -> String,
    _ fields: @autoclosure () -> KeyValuePairs<String, String> = [:]
  ) {
    guard level >= log.level else { return }
    thread?.check()
    log.append(level, at: now.description, node: id, event(), fields())
  }

  /// Writes a line with fields of any type, such as `["term": term, "leader": leader]`.
  @_disfavoredOverload
  public func log(
    _ level: LogLevel, _ event: @autoclosure () -> String,
    _ fields: @autoclosure () -> KeyValuePairs<String, Any?>
  ) {
    guard level >= log.level else { return }
    log(level, event(), fields: fields().map { (key: $0.key, value: $0.value.map { "\($0)" } ?? "nil") })
  }

  /// Writes a line whose fields are known at run time only.
  package func log(_ level: LogLevel, _ event: String, fields: [(key: String, value: String)]) {
    guard level >= log.level else { return }
    thread?.check()
    log.append(level, at: now.description, node: id, event, fields)
  }

  /// The minimum level of lines that are logged.
  public var logLevel: LogLevel { log.level }
}

// MARK: - Dispatch

extension Node {
  /// The number of bytes of a dropped line that the log shows.
  private static let loggedPrefixLength = 120

  /// The `msg_id` of the next call.
  package var nextCallID: Int { calls.nextID }

  private func handle(_ message: Message) {
    if storageFailure != nil { return refuse(message) }
    if let callID = message.inReplyTo { return complete(callID, with: message) }
    if message.isInit { return initialize(message) }
    if phase != .serving, let error = reasonToReject(message) { return reject(message, error) }
    do { try handler.receive(message, on: self) } catch { reject(message, error) }
  }

  /// Replies with an error, and logs it.
  @inline(never)
  package func reject(_ message: Message, _ error: RPCError) {
    log(
      .warning, "rejected a message",
      [
        "type": message.type, "src": message.source, "error": error.name ?? "\(error.code)",
        "text": error.text,
      ])
    reply(to: message, error: error)
  }

  @inline(never)
  private func complete(_ callID: Int, with message: Message) {
    guard let call = calls.remove(callID) else {
      calls.timeouts.noteLateReply(to: callID, at: now)
      log(.debug, "ignored a reply to no pending call", ["in_reply_to": "\(callID)", "src": message.source])
      return
    }
    timers.remove(call.timer)
    if message.type == "error" {
      call.then(.failure(RPCError(reply: message)), self)
    } else {
      call.then(.success(message), self)
    }
  }

  private func fire(_ timer: TimerID) {
    let due = timers.popDue(timer, at: now) {
      if case .repeating(let interval, _) = $0 { interval } else { nil }
    }
    switch due {
    case .once(let action), .repeating(_, let action): action(self)
    case .callTimeout(let callID): calls.remove(callID)?.then(.failure(.noReply), self)
    case nil: break  // An earlier timer of the batch has cancelled or postponed this one.
    }
  }
}
