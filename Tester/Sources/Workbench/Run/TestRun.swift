public import EddyHistory
package import EddyNetwork
public import EddyTiming
package import EddyWire

/// One run of a workload against a cluster, without IO: the network, the clients, the faults and the history.
/// A driver hosts the nodes.
///
/// The driver calls ``begin(at:)`` once, then ``receive(_:from:at:)`` with every line that a node prints, and
/// ``advance(to:)`` no later than ``nextDeadline``. After each call it delivers ``takeDeliveries()``. The run
/// is over when ``isFinished`` is true. The same options and the same inputs at the same instants give the
/// same actions and the same history.
///
/// A load driver generates the load and moves the run from phase to phase, and `FaultInjector` proposes faults to the
/// `FaultTable`. Each has its own state, and the run passes events to them.
public final class TestRun {
  /// A phase of a run.
  package enum Phase: Sendable, Equatable {
    /// Phases in order. A run without final operations has neither a `recovering` nor a `final` phase; one without a
    /// liveness bound has no `liveness` phase.
    case initializing, setup, running, draining, liveness, recovering, final, finished
    /// The run was ended by this failure.
    case failed(RunFailure)
  }

  // Every message goes through these properties, and dynamic exclusivity checks would take a tenth of its
  // time. They are safe without: no access is open during a call into a workload or a service, except to the
  // workload or service itself and the random generator passed to it, and neither knows the run.

  /// The current phase.
  @exclusivity(unchecked) package internal(set) var phase = Phase.initializing
  /// Whether the run has failed because a node exited or stayed silent instead of answering its first `init`.
  package private(set) var hasFailedAtStart = false
  @exclusivity(unchecked) var context: RunContext
  let driver: any LoadDriver
  /// The same object if the load comes from Eddy's clients, whose replies and timers skip the protocol.
  let workloadDriver: WorkloadDriver?
  let faults: FaultTable
  /// Nil during the setup, unless faults start there.
  @exclusivity(unchecked) var nemesis: FaultInjector?
  var nemesisTimer: TimerID?
  var hostFaults = HostFaults.off
  /// The disks of programs, if they give errors. To be set before the run begins.
  package var failingDisks: DiskConditions?
  var diskErrors: DiskErrors = DiskErrors()
  /// Empty unless the options ask for it.
  package internal(set) var census: CallCensus = CallCensus()
  /// The history entries for the ends of stops whose nodes have yet to restart.
  var pendingRestarts: [Operation] = []
  /// The nodes that had written nothing to their simulated disks when the run ended.
  var unusedDisks: Set<Int> = []
  /// The nodes' disks; nil if they have none. To be set before the run begins.
  package var diskProbe: DiskProbe?
  /// Storage of the last message parsed, reused for the next one unless a message still refers to it.
  @exclusivity(unchecked) var storage: MessageStorage?
  /// Limits on the memory and disk that nodes use.
  @exclusivity(unchecked) package var limits = ResourceLimits()
  /// The number of messages that nodes have sent at the current instant.
  @exclusivity(unchecked) private var messagesAtThisInstant = 0
  /// Whether the nodes are programs, which a run treats as Maelstrom does: see ``OddLines``, and each message that they are
  /// given has its number as `id`. To be set before the run begins.
  @exclusivity(unchecked) package var hasPrograms = false
  @exclusivity(unchecked) private var storms: StormWatch = StormWatch()
  @exclusivity(unchecked) var oddLines = OddLines()
  var loggedFailures = LoggedFailures()
  /// A sentence about a node whose last line is a reply without a newline; nil if there is none.
  var unfinishedReply: Diagnostic?
  /// A sentence of the driver about a node, which may explain requests without replies.
  package var hintOnNodes: String?
  /// Whether the nodes are the services of a Compose test.
  package var hasServices = false
  /// For each service, the services to which it has sent a packet.
  package private(set) var contacts: [Int: Set<Int>] = [:]

  /// Creates a run. It begins with ``begin(at:)``.
  public convenience init(_ options: TestOptions, workload: any Workload) {
    self.init(
      options,
      driver: WorkloadDriver(workload))
  }

  package init(_ options: TestOptions, driver: any LoadDriver) {
    precondition(
      options.rate <= TestOptions.highestRate, "the rate must not exceed one operation per nanosecond")
    precondition(
      options.nemesisInterval >= TestOptions.shortestNemesisInterval,
      "the nemesis interval must not be below its minimum")
    var random = SeededGenerator(seed: options.randomSeed)
    var network = Network(
      nodes: options.nodes.count, latency: options.latency, deliveryOrder: options.deliveryOrder,
      random: random.split())
    network.changes = options.messageChanges
    network.queue = options.capacity.map(SharedQueue.init)
    network.links = options.bandwidth.map(LinkQueues.init)
    for fault in Fault.scriptable {
      if case .messages(let fate) = fault.effect { network.spared[fate] = options.nodes(sparedBy: fault) }
    }
    faults = FaultTable(options)
    network.noteEffect = faults.credit(_:at:)
    network.isOwed = faults.owes
    context = RunContext(options, network: network, random: random)
    self.driver = driver
    workloadDriver = driver as? WorkloadDriver
  }
}

// MARK: - State

extension TestRun {
  /// The options of the run.
  public var options: TestOptions { context.options }

  package var policy: RunPolicy { context.policy }

  /// The network, with its statistics and its journal.
  package var network: Network {
    get { context.network }
    _modify { yield &context.network }
  }

  /// The operations of clients and nemesis so far.
  public var history: History { context.history }

  /// The instant at which operations began: the zero of the history's times.
  public var origin: Instant { context.origin }

  /// The driver's time at its last call.
  public var now: Instant { context.now }

  /// Counts of the client operations so far.
  package var progress: Progress { workloadDriver?.clients.progress ?? Progress() }

  /// The active faults.
  package var activeFaults: [Fault] {
    faults.activeRows.filter(\.source.isInjected).map(\.record.fault).uniqued()
  }

  /// Whether it has finished or failed.
  public var isFinished: Bool {
    switch phase {
    case .finished, .failed: true
    default: false
    }
  }

  /// The failure that ended the run early; nil if there was none.
  package var failure: RunFailure? { if case .failed(let failure) = phase { failure } else { nil } }

  /// When the driver must next call ``advance(to:)``; nil once the run is over.
  public var nextDeadline: Instant? {
    guard !isFinished else { return nil }
    let next = Instant.earliest(context.timers.nextDeadline, context.network.nextDeadline)
    return workloadDriver == nil ? .earliest(next, driver.nextDeadline) : next
  }
}

// MARK: - The driver's side

extension TestRun {
  /// Starts all nodes and sends them `init`.
  public func begin(at now: Instant) {
    // Times of a run that fails before its operations count from here.
    (context.now, context.origin) = (now, now)
    beginSetupFaults()
    driver.begin(self)
    pump()
  }

  /// Takes a line that a node has printed, given without its newline. A line that is not a valid message to a
  /// known receiver ends the run with a failure, unless the node is a program; see `OddLines`.
  public func receive(_ line: UnsafeRawBufferPointer, from node: Int, at now: Instant) {
    guard !isFinished, oddLines.unread.isEmpty || !oddLines.unread.contains(node) else { return }
    move(to: now)
    messagesAtThisInstant += 1
    guard messagesAtThisInstant <= limits.messagesPerInstant else {
      return fail(RunFailure(.endlessExchange(count: limits.messagesPerInstant), node: options.nodes[node]))
    }
    do throws(RunFailure) {
      let parsed = try parse(line, from: node)
      let kind = MessageTally.Kind(parsed.message)
      // The source is only checked: the actual sender is known.
      guard kind.source == context.options.nodes[node] || endpoint(kind.source) != nil else {
        throw RunFailure(.unknownSource(kind.source, Array(line)), node: options.nodes[node])
      }
      guard let receiver = endpoint(kind.destination) else {
        if driver.discardsMessages(to: kind.destination) { return }
        throw RunFailure(.unknownDestination(kind.destination, Array(line)), node: options.nodes[node])
      }
      if context.raft.countsUsage {
        context.raft.noteMessage(from: node, to: receiver, length: line.count, at: context.now)
      }
      if case .node = receiver, workloadDriver != nil, !faults.hasOpenRows,
        let sentence = storms.add(parsed.message, at: context.now, operations: progress.invoked)
      {
        return fail(RunFailure(.messageStorm(sentence), node: options.nodes[node]))
      }
      context.loops?.noteSent(
        parsed.message, number: context.network.nextID, by: options.nodes[node], at: context.now)
      context.network.send(
        parsed.line, parsed: parsed.message, kind: kind, from: .node(node), to: receiver, at: context.now)
      pump()
    } catch {
      refuse(error, from: node)
    }
    checkLoad(by: node)
  }

  /// Takes what a node's host sends to another one's.
  package func transmit(_ transmission: SocketTransmission, at now: Instant) {
    guard !isFinished else { return }
    if transmission.isDiscarded { return context.network.transmit(transmission, isLost: true, at: now) }
    move(to: now)
    if hasServices { contacts[transmission.source, default: []].insert(transmission.destination) }
    let isLost: Bool = driver.intercept(transmission, id: context.network.nextID)
    context.network.transmit(transmission, isLost: isLost, at: now)
    if nemesis?.notePacket(from: transmission.source, at: now) == true { scheduleNemesis() }
    pump()
    checkLoad(by: transmission.source)
  }

  /// Ends the run if too much is on its way.
  private func checkLoad(by node: Int) {
    guard context.network.load.exceeds(limits.inFlight) else { return }
    fail(
      RunFailure(.messagesInFlight(context.network.load, limit: limits.inFlight), node: options.nodes[node]))
  }

  /// Removes and returns what the hosts of nodes are to receive, in order. To be asked for after ``takeDeliveries()``.
  package func takeSegments() -> [(line: [UInt8], node: Int)] {
    defer { context.segments.removeAll(keepingCapacity: true) }
    return context.segments
  }

  /// Delivers all messages and fires all timers that are due by `now`.
  public func advance(to now: Instant) {
    guard !isFinished else { return }
    move(to: now)
    pump()
    while !isFinished, let timer = context.popDueTimer() {
      fire(timer)
      pump()
    }
    if workloadDriver == nil, !isFinished { driver.advance(self) }
  }

  /// Takes the start or the end of a program.
  package func take(_ event: HostEvent, from node: Int, at now: Instant) {
    move(to: now)
    if case .tcpFault(let fate, let peer) = event {
      faults.credit(.fate(fate, on: NodeLink(from: node, to: peer)), at: now)
    }
    if case .slowLookup(let name) = event { noteSlowLookup(of: name, by: node) }
    driver.take(event, from: node, self)
  }

  /// Starts the remaining test commands later than they were drawn.
  package func delayCommands(by delay: Duration) { driver.delayCommands(by: delay) }

  /// Adds a command for the hosts of the nodes.
  package func perform(_ command: Command) { context.perform(command) }

  /// Removes and returns the commands for the driver, in order.
  package func takeCommands() -> [Command] { context.takeCommands() }

  /// Makes `writeRecords` write messages as they complete, so that the run does not keep them in memory.
  /// Call this before the run begins. The driver must then call `writeRecords` regularly.
  ///
  /// - Parameter keepsRecentEvents: Whether the driver also calls ``takeRecentEvents()`` regularly.
  package func streamMessages(keepsRecentEvents: Bool = false) {
    precondition(phase == .initializing && progress.invoked == 0, "the run has begun")
    context.network.journal = Journal(isStreamed: true, keepsRecentEvents: keepsRecentEvents)
  }

  /// Removes the records of messages that have completed since the last call, and writes them as lines of
  /// `messages.jsonl`. Writes none before operations begin, because times count from that instant.
  package func writeRecords(into writer: inout JSONWriter) {
    if phase == .initializing || phase == .setup { return }
    context.network.journal.writeRecords(since: origin, into: &writer)
  }

  /// Writes the history's entries from index `start` on as lines of `history.jsonl`.
  package func writeHistory(from start: Int, into writer: inout JSONWriter) {
    context.history.write(from: start, into: &writer)
  }

  /// Removes and returns the events of messages since the last call; see
  /// ``streamMessages(keepsRecentEvents:)``.
  package func takeRecentEvents() -> [(event: Journal.Event, line: [UInt8])] {
    context.network.journal.takeRecentEvents()
  }

  /// Releases the memory of the messages of a run that is over and whose messages are in their file.
  package func releaseMessages() { context.network.journal.releaseMessages() }

  /// Ends the run with a failure. Does nothing once the run is over.
  public func fail(_ failure: RunFailure) {
    guard !isFinished else { return }
    var failure = failure
    failure.traffic = traffic(of: failure.cause)
    failure.isService = hasServices
    switch failure.cause {
    case .notStarted, .crashed, .ended, .closed, .noAnswer: hasFailedAtStart = phase == .initializing
    default: break
    }
    phase = .failed(failure)
  }
}

// MARK: - Messages

extension TestRun {
  /// Takes the driver's time. A driver calls it when a node fails, which may be long after the node's last line.
  package func move(to now: Instant) {
    guard now > context.now else { return }
    context.now = now
    messagesAtThisInstant = 0
  }

  private func pump() {
    while !isFinished, let delivery = context.serviceNetwork.nextDelivery(at: context.now) {
      switch delivery {
      case .line(let line, let id, let node):
        context.loops?.noteDelivered(line)
        context.perform(.deliver(line: hasPrograms ? Self.numbered(line, id) : line, node: node))
      case .segment(let line, let node): context.segments.append((line, node))
      case .message(let message, let client):
        workloadDriver?.receive(message, for: client, self)
        workloadDriver?.enterNextPhase(self)
      }
    }
  }

  /// The node, service or client with this name; nil if there is none.
  private func endpoint(_ name: String) -> Network.Endpoint? {
    // Most messages go to nodes and clients. A node may have a client's name.
    if !context.serviceNetwork.hasNamesOfClients, let client = context.clients.client(named: name) {
      return .client(client)
    }
    return context.serviceNetwork.endpoints[name]
      ?? context.clients.client(named: name).map { .client($0) }
  }
}
