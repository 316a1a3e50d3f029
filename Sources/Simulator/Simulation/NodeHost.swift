package import EddyNetwork
package import EddyNode
package import EddyRecords
package import EddyTiming
import EddyWire

/// Hosts nodes in virtual time: passes lines to them, fires their timers and takes their output.
///
/// Each node has its own clock, which may have an offset and a drift. A node can be paused, killed and
/// started again, it can be slow to process its input, and it can have a disk, which survives its kills.
package final class NodeHost: TimedNodes {
  /// Unread lines and their total length in bytes.
  struct Inbox {
    var lines: [[UInt8]] = []
    var bytes = 0
  }

  /// A node, or a node that is down, with the conditions it runs under.
  struct Slot {
    /// Nil while the node is down.
    var node: Node?
    /// The number of starts. Lines for one incarnation do not reach the next.
    var incarnation = 0
    var clock = SkewedClock()
    var power: PowerSupply
    /// The maximum delay before the node processes a line.
    var processingDelay = Duration.zero
    /// Whether a fault has stopped the node.
    var isPaused = false
    /// Whether a busy processor does not run it.
    var isStalled = false
    /// Whether its input and its timers wait.
    var isWaiting: Bool { isPaused || isStalled }
    /// Lines that arrived while the node was waiting.
    var inbox = Inbox()
    /// Whether SIGTERM arrived while the node was waiting.
    var hasPendingSignal = false
    /// When a stopping node must exit, on its own clock.
    var stopDeadline: Instant?
    /// The sync that ended while the node was waiting.
    var endedSync: Sync?
    var wakeUp: TimerID?
    /// The number of timer expiries at one instant, and that instant.
    var expiries = (count: 0, at: Instant.zero)
  }

  /// A sync of a node's disk; with the reason if it fails.
  struct Sync {
    var position: Int
    var error: StorageError?
  }

  enum Event {
    case timers(node: Int)
    case line([UInt8], node: Int, incarnation: Int)
    case sync(Sync, node: Int, incarnation: Int)
    /// A processor stops to run a node, or runs it again.
    case stall(node: Int)
  }

  /// The largest number of timer expiries of a node at one instant. A timer that sets itself again without
  /// delay would otherwise keep the clock from advancing.
  private static let expiryLimit = 10_000

  // Every event uses the properties marked `exclusivity(unchecked)`, and checking their accesses takes a tenth of a run.
  // No access is open while a node runs: it is taken from its slot before.

  private let makeHandler: (Int) -> any Handler
  private let logLevel: LogLevel
  package let watch: StepWatch
  @exclusivity(unchecked) var slots: [Slot]
  /// The nodes' disks; empty if they have none.
  @exclusivity(unchecked) var disks: [SimulatedDisk] = []
  @exclusivity(unchecked) var events = TimerQueue<Event>()
  private var random: SeededGenerator
  /// When processors do not run nodes; nil if they always do.
  var stalls: StallTimes?
  /// Called with each line that a node prints, without its newline.
  @exclusivity(unchecked) package var printed: (UnsafeRawBufferPointer, _ node: Int) -> Void = { _, _ in }
  @exclusivity(unchecked) package var logged: ((UnsafeRawBufferPointer, _ node: Int) -> Void)?
  /// Called when a node exceeds a limit. After too many expiries at one instant its timers do not fire any
  /// more.
  package var failed: (NodeFailure, _ node: Int) -> Void = { _, _ in }
  /// Called when a node has ended because its disk has refused a sync.
  var gaveUp: (_ node: Int) -> Void = { _ in }
  package var terminated: (_ node: Int) -> Void = { _ in }
  /// The nodes' log lines with their virtual instants, in order.
  package var log: [LogLine] { logs.lines }
  @exclusivity(unchecked) private var logs: NodeLogs

  /// Counts the calls into the nodes' code; nil if nobody wants to know.
  @exclusivity(unchecked) package var calls: NodeCalls?
  /// When operations began: the zero of the times in failures.
  package var origin: () -> Instant = { .zero }

  /// Records the nodes' states; nil if they are not recorded.
  @exclusivity(unchecked) package var stateRecorder: StateRecorder?

  /// The length of the longest line that nodes read, from their next start on; nil for their default.
  package var maximumLineLength: Int?

  /// Limits on unread input and logs.
  @exclusivity(unchecked) package var limits = ResourceLimits()

  package init(
    count: Int, seed: UInt64, logLevel: LogLevel, disks: DiskConditions? = nil, watch: StepWatch,
    makeHandler: @escaping (Int) -> any Handler
  ) {
    self.watch = watch
    self.makeHandler = makeHandler
    self.logLevel = logLevel
    slots = (0..<count).map { Slot(power: PowerSupply(seed: seed &+ UInt64($0))) }
    logs = NodeLogs(nodeCount: count)
    random = SeededGenerator(seed: seed)
    guard let disks else { return }
    var random = SeededGenerator(seed: seed, stream: .disk)
    self.disks = watch.names.map { SimulatedDisk(disks.of(node: $0), random.split()) }
  }

  package func makeDiskErrorsLikely() { for node in disks.indices { disks[node].owesErrors = (true, true) } }

  deinit { for node in slots.indices { discard(node) } }

  /// Takes a node from its slot. Its tasks are cancelled, and may take their last steps.
  private func discard(_ index: Int) {
    guard let node = slots[index].node.take() else { return }
    watch.step(of: node, index, at: node.now) { node.discard() }
    _ = watch.takePrinted()
  }

  package func hint(on node: Int) -> String? { watch.hint(on: slots[node].node, node) }

  package var states: RecordedStates { stateRecorder?.takeAll() ?? RecordedStates() }

  /// The time of the next event of any node; nil if there is none. O(1).
  package var nextDeadline: Instant? { events.nextDeadline }

  /// Handles all events of the nodes that are due by `now`.
  package func advance(to now: Instant) {
    while let due = events.popDue(at: now) {
      switch due.element {
      case .timers(let node):
        slots[node].wakeUp = nil
        guard !slots[node].isWaiting, mayExpire(node, at: now) else { continue }
        call(node, at: now) { $0.fireTimers(at: $1) }
        drain(node, at: now)
      case .line(let line, let node, let incarnation):
        if incarnation == slots[node].incarnation { receive(line, node, at: now) }
      case .sync(let sync, let node, let incarnation):
        if incarnation == slots[node].incarnation { end(sync, of: node, at: now) }
      case .stall(let node): changeStall(of: node, at: now)
      }
    }
  }

  /// Counts an expiry of a node's timers, or a sync. Returns false, and reports a failure, if there were too many at
  /// this instant.
  func mayExpire(_ node: Int, at now: Instant) -> Bool {
    if slots[node].expiries.at != now { slots[node].expiries = (0, now) }
    slots[node].expiries.count += 1
    guard slots[node].expiries.count > Self.expiryLimit else { return true }
    failed(.endlessTimers(count: Self.expiryLimit), node)
    return false
  }

  /// Delivers a line to a node. A slow node processes it after a random delay, so that lines may overtake
  /// each other.
  package func deliver(_ line: [UInt8], to node: Int, at now: Instant) {
    guard slots[node].processingDelay > .zero else { return receive(line, node, at: now) }
    let delay = Duration.nanoseconds(Int(random.unit() * Double(slots[node].processingDelay.nanoseconds)))
    events.insert(.line(line, node: node, incarnation: slots[node].incarnation), at: now + delay)
  }

  private func receive(_ line: [UInt8], _ node: Int, at now: Instant) {
    if slots[node].isWaiting {
      slots[node].inbox.lines.append(line)
      slots[node].inbox.bytes += line.count
      let unread = slots[node].inbox.bytes
      if unread > limits.unreadInput / slots.count,
        slots.reduce(0, { $0 + $1.inbox.bytes }) > limits.unreadInput
      {
        failed(.unreadInput(bytes: unread), node)
      }
    } else {
      call(node, at: now) { node, now in
        guard line.count <= node.maximumLineLength else {
          return node.reportLongLine(length: line.count, at: now)
        }
        line.withUnsafeBytes { node.receive($0, at: now) }
      }
      drain(node, at: now)
    }
  }

  /// Calls into a node's code, with the time of its clock. Does nothing if the node is down.
  func call(_ index: Int, at now: Instant, _ body: (Node, Instant) -> Void) {
    guard let node = slots[index].node else { return }
    if let trap = calls?.begin() { return crash(index, trap.reason, at: now) }
    watch.step(of: node, index, at: now) { body(node, slots[index].clock.local(now)) }
    calls?.end()
  }

  /// Ends a node that has ended by itself, and reports it.
  private func crash(_ node: Int, _ reason: String, at now: Instant) {
    discard(node)
    let time = Double((now - origin()).nanoseconds / 1_000_000) / 1000
    failed(.crashed(status: "\(reason), at \(time) s"), node)
  }

  func drain(_ index: Int, at now: Instant) {
    if let wakeUp = slots[index].wakeUp.take() { events.remove(wakeUp) }
    guard let node = slots[index].node else { return }
    let stopDeadline = slots[index].stopDeadline
    let deadline = stopDeadline.map { min($0, node.nextDeadline ?? $0) } ?? node.nextDeadline
    slots[index].wakeUp = deadline.map {
      events.insert(.timers(node: index), at: max(now, slots[index].clock.virtual($0)))
    }
    for text in watch.takePrinted() { appendToLog(text, of: index, at: now) }
    for text in node.takeLog() { appendToLog(text, of: index, at: now) }
    node.drainOutput { output in _ = output.forEachLine { printed($0, index) } }
    if node.hasStopped { return crash(index, node.storageFailure ?? "", at: now) }
    passStorageWork(of: index, at: now)
    if node.isReadyToExit || stopDeadline.map({ node.now >= $0 }) == true { return exit(index, at: now) }
    guard stateRecorder != nil else { return }
    calls?.resume()
    watch.step(of: node, index, at: now) { stateRecorder?.noteStep(node, index, at: now) }
    // A run is the same whether it is recorded or not.
    _ = watch.takePrinted()
    calls?.end()
  }

  private func appendToLog(_ text: String, of node: Int, at now: Instant) {
    var text = text
    if let logged { text.withUTF8 { logged(UnsafeRawBufferPointer($0), node) } }
    logs.append(LogLine(time: now, node: node, text: text), limit: limits.logsInMemory)
  }
}

// MARK: - Faults

extension NodeHost {
  package func carryOut(_ order: NodeOrder, on node: Int, at now: Instant) {
    switch order {
    case .start: start(node, at: now)
    case .kill:
      end(node)
      if !disks.isEmpty { disks[node].kill(at: now) }
    case .cutPower:
      end(node)
      slots[node].power.cut()
      if !disks.isEmpty { disks[node].losePower(at: now) }
    case .wipe:
      end(node)
      if !disks.isEmpty { disks[node].wipe() }
    case .terminate: terminate(node, at: now)
    case .recreate: break
    case .pause: pause(node)
    case .resume: resume(node, at: now)
    }
  }

  private func terminate(_ node: Int, at now: Instant) {
    guard slots[node].node != nil else { return terminated(node) }
    slots[node].hasPendingSignal = slots[node].isWaiting
    guard !slots[node].isWaiting else { return }
    call(node, at: now) { $0.stop(at: $1, awaitsAnswers: true) }
    if slots[node].stopDeadline == nil {
      slots[node].stopDeadline = slots[node].node.map { $0.now + Node.stopTimeout }
    }
    drain(node, at: now)
  }

  private func exit(_ node: Int, at now: Instant) {
    call(node, at: now) { node, _ in node.reportDataLoss() }
    for text in slots[node].node?.takeLog() ?? [] { appendToLog(text, of: node, at: now) }
    end(node)
    if !disks.isEmpty { disks[node].close(at: now) }
    terminated(node)
  }

  /// Starts a new incarnation of a node, with nothing of the previous one but its disk.
  func start(_ node: Int, at now: Instant) {
    if let uptime = slots[node].power.restore() { slots[node].clock.set(to: uptime, at: now) }
    stateRecorder?.end(node)
    slots[node].node = Node(
      makeHandler(node), seed: random.next(), logLevel: logLevel, storage: recoverStorage(of: node))
    if let maximumLineLength { slots[node].node?.maximumLineLength = maximumLineLength }
    slots[node].incarnation += 1
    slots[node].isPaused = false
    slots[node].inbox = Inbox()
    slots[node].endedSync = nil
    slots[node].stopDeadline = nil
  }

  /// Ends a node, if it runs.
  func end(_ node: Int) {
    stateRecorder?.end(node)
    discard(node)
    slots[node].hasPendingSignal = false
    slots[node].inbox = Inbox()
    if let wakeUp = slots[node].wakeUp.take() { events.remove(wakeUp) }
  }

  func pause(_ node: Int) { slots[node].isPaused = true }

  /// Resumes a paused node. It processes the input that has arrived meanwhile and its overdue timers.
  func resume(_ node: Int, at now: Instant) {
    guard slots[node].isPaused else { return }
    slots[node].isPaused = false
    catchUp(node, at: now)
  }

  /// Processes what a node was not run for.
  func catchUp(_ node: Int, at now: Instant) {
    guard !slots[node].isWaiting else { return }
    if let sync = slots[node].endedSync.take() { report(sync, to: node, at: now) }
    let inbox = slots[node].inbox
    slots[node].inbox = Inbox()
    for line in inbox.lines { receive(line, node, at: now) }
    if slots[node].hasPendingSignal { terminate(node, at: now) }
    drain(node, at: now)
  }

  package func setClock(_ clock: SkewedClock, of node: Int) { slots[node].clock = clock }

  package func setUptime(_ uptime: Duration, of node: Int) { slots[node].clock.set(to: uptime, at: .zero) }

  package func setProcessingDelay(_ delay: Duration, of node: Int) { slots[node].processingDelay = delay }
}
